import { expect, it } from 'vitest';
import { components, etcdPatches } from './components.ts';
import { missingFixes } from './security-fixes.ts';

it.each([
  ['containerd', '2.3.6', ['CVE-2026-95839'], '2.3.7'],
  ['containerd', '2.3.1', ['CVE-2026-53488', 'CVE-2026-95839'], '2.3.7'],
  ['containerd', '2.4.1', ['CVE-2026-95839'], '2.4.2'],
  ['containerd', '1.7.27', ['CVE-2026-53488'], '1.7.33'],
  ['etcd', '3.6.8', ['CVE-2026-73500'], '3.6.14'],
  ['etcd', '3.7.0', ['CVE-2026-73500'], '3.7.1'],
  ['runc', '1.4.3', ['CVE-2026-119101'], '1.4.4'],
  ['runc', '1.5.0', ['CVE-2026-119101'], '1.5.3'],
  // Its minor version got only the first of the fixes.
  ['runc', '1.2.6', ['CVE-2025-52881', 'CVE-2026-119101'], '1.3.7'],
] as const)('%s %s lacks %j, which %s has', (component, version, advisories, fixedIn) =>
  expect(missingFixes(component, version)).toEqual({ advisories, fixedIn }),
);

it.each([
  ['containerd', '2.3.7'],
  ['containerd', '2.2.10'],
  ['containerd', '2.1.9'],
  ['containerd', '2.5.0'],
  ['runc', '1.3.7'],
  ['runc', '1.4.10'],
  ['runc', ''],
  ['runc', 'unknown'],
] as const)('%s "%s" lacks no known fix', (component, version) =>
  expect(missingFixes(component, version)).toBeUndefined(),
);

it('no default lacks a known fix', () => {
  const ofRuntime = (['containerd', 'runc'] as const).map((name) => missingFixes(name, components[name]));
  expect([...ofRuntime, ...etcdPatches.map((version) => missingFixes('etcd', version))].filter(Boolean)).toEqual([]);
});
