import { expect, it } from 'vitest';
import { components } from '../../../catalogue/components.ts';
import { OWN_CONFIG_MAP } from '../../../facts/adoption/adoption-state.ts';
import { broken, cluster, on } from '../testing/audit-changes.ts';
import { NOW } from '../testing/audit-healthy.ts';
import { auditView } from './audit-view.ts';
import { securityFixMissing } from './releases.ts';

function adviceFor(containerd: string, runc: string, isOurs = true) {
  const snapshot = broken((draft) => {
    for (const name of ['cp-1', 'w-1']) {
      cluster(draft).nodes[name]!.runtimeVersion = `containerd://${containerd}`;
      on(draft, name).runcVersion = runc;
    }
    if (isOurs) cluster(draft).configMaps[OWN_CONFIG_MAP] ??= {};
    else delete cluster(draft).configMaps[OWN_CONFIG_MAP];
  });
  return securityFixMissing.check(auditView(snapshot, NOW)).findings.map(({ evidence, fix }) => [...evidence, fix]);
}

it('gives the line of the cluster file, once for all nodes', () =>
  expect(adviceFor('2.3.6', '1.5.2')).toEqual([
    [
      'cp-1, w-1: containerd 2.3.6 lacks the fix for CVE-2026-95839',
      expect.stringMatching(/^set spec.containerd.version: 2\.3\.\d+ in the cluster file/),
    ],
    ['cp-1, w-1: runc 1.5.2 lacks the fix for CVE-2026-119101', expect.stringContaining(' 1.5.3 ')],
  ]));

it('names no key for the cluster of another tool', () =>
  expect(adviceFor('2.3.7', '1.4.3', false)).toEqual([[expect.any(String), 'update runc to 1.4.4 or newer']]));

it("does not judge a distribution's build, and finds nothing in the defaults", () => {
  expect(adviceFor('1.7.24~ds1', '1.4.4')).toEqual([]);
  expect(adviceFor(components.containerd, components.runc)).toEqual([]);
});
