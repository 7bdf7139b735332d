import { describe, expect, it } from 'vitest';
import { speaksOfOneMachine } from '../model/flag-help.ts';
import {
  classifyField,
  listedFields,
  listedFlags,
  type ClassifiedComponent,
  type ConfigurationKind,
} from '../model/flag-table.ts';
import { mergedSettings } from '../model/known-settings.ts';
import {
  defaultVersion,
  everyRelease,
  findRelease,
  knownVersions,
  minorOf,
  minors,
  presumedRelease,
  release,
  releases,
} from './catalogue.ts';

describe.each(knownVersions())('release %s', (version) => {
  const found = release(version);

  it('is found by its own version and belongs to its minor', () => {
    expect(findRelease(version)).toBe(found);
    expect(found.versions.kubernetes).toBe(found.kubernetes);
    expect(found.kubernetes.startsWith(`${found.minor}.`)).toBe(true);
  });

  it('names every component with a plain version', () => {
    for (const value of Object.values(found.versions)) expect(value).toMatch(/^\d+\.\d+(\.\d+)?(-rc\.\d+)?$/);
  });

  it.each(Object.entries(found.images))('image %s carries the version of what is inside: %s', (role, name) => {
    const versions: Readonly<Record<string, string>> = found.versions;
    const versionInside = versions[role] ?? versions['kubernetes'];
    expect(name).toMatch(new RegExp(`^[a-z0-9.-]+(/[a-z0-9-]+)+:v?${versionInside?.replaceAll('.', '\\.')}(-0)?$`));
  });
});

/** The output of `kubeadm config images list` of these releases. */
it.each([
  ['1.35.12', 'v1.13.1', '3.10.1', '3.6.6-0'],
  ['1.36.3', 'v1.14.2', '3.10.2', '3.6.8-0'],
  ['1.37.2', 'v1.14.6', '3.10.2', '3.7.0-0'],
] as const)('names the images of kubeadm %s', (version, coredns, pause, etcd) => {
  expect(Object.values(release(version).images)).toEqual(
    expect.arrayContaining([
      `registry.k8s.io/kube-apiserver:v${version}`,
      `registry.k8s.io/kube-controller-manager:v${version}`,
      `registry.k8s.io/kube-scheduler:v${version}`,
      `registry.k8s.io/kube-proxy:v${version}`,
      `registry.k8s.io/coredns/coredns:${coredns}`,
      `registry.k8s.io/pause:${pause}`,
      `registry.k8s.io/etcd:${etcd}`,
    ]),
  );
});

describe('the flag table and the releases', () => {
  const known = mergedSettings(everyRelease.map(({ settings }) => settings));

  it.each(Object.keys(known.flags) as readonly ClassifiedComponent[])(
    'lists no flag of %s that no release has',
    (component) => {
      expect(listedFlags(component).filter((flag) => !known.flags[component].includes(flag))).toEqual([]);
    },
  );

  it.each(Object.keys(known.fields) as readonly ConfigurationKind[])(
    'lists no field of %s that no release has',
    (kind) => {
      expect(listedFields(kind).filter((field) => !Object.hasOwn(known.fields[kind], field))).toEqual([]);
    },
  );

  it.each(Object.keys(known.fields) as readonly ConfigurationKind[])(
    'has a decision for every field of %s that may be one machine’s',
    (kind) => {
      const speaking = Object.keys(known.fields[kind]).filter((field) =>
        speaksOfOneMachine({ name: wordsOf(field), help: '' }),
      );
      expect(speaking.length).toBeGreaterThan(5);
      expect(speaking.filter((field) => !classifyField(kind, field).listed)).toEqual([]);
    },
  );
});

it('deploys by default a release that it has', () =>
  expect(releases.map(({ kubernetes }) => kubernetes)).toContain(defaultVersion));

it('does not guess for a version it does not have', () => expect(findRelease('1.36.4')).toBeUndefined());

it('knows a release of each minor version without asking', () => {
  expect([...new Set(everyRelease.map(({ minor }) => minor))]).toEqual(minors.map(({ minor }) => minor));
});

it.each([
  ['1.36.0', '1.36'],
  ['1.37.123', '1.37'],
  ['1.3.60', undefined],
  ['1.31.14', '1.31'],
  ['1.30.12', undefined],
  ['1.36.3-rc.0', undefined],
  ['1.36.x', undefined],
])('puts %s into the minor version %s', (version, minor) => expect(minorOf(version)?.minor).toBe(minor));

it('presumes a later patch release to be like the newest known one of its minor version', () => {
  const { kubernetes, images, versions } = presumedRelease('1.36.99')!;
  expect({ kubernetes, etcd: images.etcd, proxy: images['kube-proxy'], agnhost: versions.agnhost }).toEqual({
    kubernetes: '1.36.99',
    etcd: release('1.36.3').images.etcd,
    proxy: 'registry.k8s.io/kube-proxy:v1.36.99',
    agnhost: release('1.36.3').versions.agnhost,
  });
});

/** `staticPodURLHeader` as `static Pod URL Header`. */
function wordsOf(field: string): string {
  return field.replaceAll('.', ' ').replaceAll(/[a-z0-9](?=[A-Z])|[A-Z](?=[A-Z][a-z])/g, '$& ');
}
