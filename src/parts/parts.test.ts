import { describe, expect, it } from 'vitest';
import { anyClusterArtifacts } from '../artifacts/artifact.ts';
import { releases } from '../catalogue/catalogue.ts';
import { KERNEL_FEATURE_NAMES } from '../facts/preflight/kernel-features.ts';
import { ALL_FEATURES, NO_FEATURES } from '../model/features.ts';
import { portsOf } from '../model/node-ports.ts';
import { objectName, type ObjectRef } from '../model/part-lists.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { CLUSTER_CHAINS, CLUSTER_LINKS, CLUSTER_TREES } from '../shell/ledger-shell.ts';
import { builtInAddons } from './addons/built-in-addons.ts';
import { archivesOf, programsOf, watchedObjects } from './lists-of.ts';
import { mainWorkloadOf } from './part.ts';
import { allOf, everyAppliedPart } from './parts-of.ts';
import { plainLists, plainParts } from './testing/plain-parts.ts';

const { wide } = clusterOf(plainEntry);
const applied = everyAppliedPart().filter((part) => part.owner === 'kubewright' && !('isEntry' in part));
const everyPart = [...new Set([...allOf(plainParts()), ...everyAppliedPart()])];

interface Document extends Pick<ObjectRef, 'apiVersion' | 'kind'> {
  readonly metadata: Pick<ObjectRef, 'name' | 'namespace'>;
}

describe.each(applied.map((part) => [part.name, part] as const))('%s', (_name, part) => {
  it.each(releases.map((release) => [release.kubernetes, release] as const))(
    'lists exactly the objects that it applies with %s, and its workload comes last',
    (_version, release) => {
      const documents = part.documents({
        wide,
        release,
        defaults: ALL_FEATURES,
        isSingleNode: false,
      }) as unknown as readonly Document[];
      const refs = documents.map(({ apiVersion, kind, metadata: { name, namespace } }) => ({
        apiVersion,
        kind,
        name,
        namespace,
      }));
      expect(new Set(refs)).toEqual(new Set(part.objects));
      const last = refs.at(-1)!;
      expect(`${last.namespace}/${last.kind}/${last.name}`).toBe(mainWorkloadOf(part));
    },
  );

  it('is in one namespace, which is kube-system if verify needs to see its pods', () => {
    expect(new Set(part.objects?.flatMap(({ namespace }) => namespace ?? [])).size).toBe(1);
    expect(
      part.workloads?.filter(
        ({ name, check }) => ['spread', 'policies'].includes(check) && !name.startsWith('kube-system/'),
      ),
    ).toEqual([]);
  });
});

it('no two objects have the same kind and name, because facts know them without their namespace', () => {
  const names = watchedObjects().objects.map(objectName);
  expect(names).toEqual([...new Set(names)]);
});

it('preflight looks for the kernel features of all parts', () =>
  expect(new Set(everyPart.flatMap(({ kernelFeatures = {} }) => Object.keys(kernelFeatures)))).toEqual(
    new Set(KERNEL_FEATURE_NAMES),
  ));

it('the schema has the keys of the add-ons, and no others', () =>
  expect(Object.keys(wide.addons).sort()).toEqual(builtInAddons.flatMap(({ key }) => key ?? []).sort()));

it('every program and archive is an artifact', () =>
  expect(anyClusterArtifacts).toEqual(
    expect.arrayContaining([...everyPart.flatMap(programsOf), ...archivesOf(everyPart).map(({ name }) => name)]),
  ));

it.each(everyPart.map((part) => [part.name, part] as const))(
  'reset knows the leftovers of %s',
  (_name, { leftovers: { directories = [], links = [], chains = [] } = {} }) => {
    const ofLinks = new RegExp(`^(${CLUSTER_LINKS.replaceAll(' ', '').replaceAll('.', '\\.').replaceAll('*', '.*')})$`);
    const ofChains = new RegExp(`^${CLUSTER_CHAINS}$`);
    const unknown = [
      ...directories.filter((path) => !CLUSTER_TREES.some((tree) => tree === path)),
      ...links.filter((link) => !ofLinks.test(link)),
    ];
    expect([...unknown, ...chains.filter((chain) => !ofChains.test(chain))]).toEqual([]);
  },
);

it.each([
  [{}, ['metrics-server', 'network-policies']],
  [{ metricsServer: false }, ['network-policies']],
  [{ policy: 'disabled' }, ['metrics-server']],
  [{ defaults: NO_FEATURES }, ['metrics-server']],
  [{ defaults: NO_FEATURES, policy: 'enabled' }, ['metrics-server', 'network-policies']],
  [{ plugin: 'none' }, ['metrics-server']],
] as const)('a cluster with %j has the add-ons %j', (changes, names) =>
  expect(plainParts(changes).addons.map(({ name }) => name)).toEqual(names),
);

it('with their own network plugin, users own kube-proxy too, and verify requires neither', () =>
  expect(plainLists({ plugin: 'none', metricsServer: false }).workloads.map(({ name }) => name)).toEqual([
    'kube-system/Deployment/coredns',
  ]));

it.each([
  [true, 'all'],
  [false, 'control-plane'],
])('with metrics-server %s, the port of the kubelet is listed once, from %s', (metricsServer, from) =>
  expect(portsOf('worker', plainLists({ metricsServer })).filter(({ port }) => port === 10250)).toMatchObject([
    { from },
  ]),
);
