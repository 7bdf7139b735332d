import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { KUBELET_CLIENT_CERTIFICATE, KUBELET_CONFIG, manifestPath, STATIC_PODS } from '../facts/kubernetes-paths.ts';
import type { SimFault } from './repair-effects.ts';
import type { SimMachine } from './sim-machine.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { edits } from './testing/edits.ts';
import { asidePath } from './testing/sim-inspection.ts';

vi.setConfig({ testTimeout: 600_000 });

const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const [KUBELET, CONTAINERD] = ['kubelet.service', 'containerd.service'];
const CONFIG = '/etc/containerd/config.toml';
const BINDING = 'clusterrolebinding/kubeadm:kubelet-bootstrap';

/** Damages a node or an object. For the work of a person, returns whether that is still as it was left. */
type Damage = (machine: SimMachine, ill: DamagedCluster) => (() => boolean) | void;

const lost =
  (path: string): Damage =>
  (machine) =>
    machine.remove(path);
const fails =
  (fault: SimFault): Damage =>
  ({ name }, ill) =>
    ill.fail(name, fault);
const folderMoved =
  (unit: string): Damage =>
  (machine) => {
    machine.stop(unit);
    machine.write(asidePath(unit), 'data');
    return () => !machine.isRunning(unit);
  };

const OF_NODES: Record<string, Damage> = {
  'stopped kubelet': (machine) => machine.stop(KUBELET),
  'lost containerd': lost('/usr/local/bin/containerd'),
  'lost shim': lost('/usr/local/bin/containerd-shim-runc-v2'),
  'lost kubelet settings': lost(KUBELET_CONFIG),
  'hung containerd': fails({ of: CONTAINERD, state: 'hung', curedBy: 'restart' }),
  'broken containerd': fails({ of: CONTAINERD, state: 'ending', curedBy: 'rebuild' }),
  'moved folder of containerd': folderMoved(CONTAINERD),
  'moved folder of the kubelet': folderMoved(KUBELET),
  'edited containerd': (machine) => {
    machine.stop(CONTAINERD);
    machine.write(CONFIG, `${machine.text(CONFIG)}# mine\n`);
    return () => machine.text(CONFIG).includes('# mine');
  },
  'typo in the kubelet settings': (machine) => {
    machine.write(KUBELET_CONFIG, `${machine.text(KUBELET_CONFIG)}\nmine: [\n`);
    return () => machine.text(KUBELET_CONFIG).includes('mine');
  },
  quarantine: (machine) => {
    machine.stop(KUBELET);
    machine.enable(KUBELET, false);
    machine.remove(KUBELET_CLIENT_CERTIFICATE);
    return () => !machine.has(KUBELET_CLIENT_CERTIFICATE) && !machine.isRunning(KUBELET);
  },
  maintenance: (machine, { world: { cluster } }) => {
    cluster!.put({ ...cluster!.nodes[machine.name]!, isCordoned: true });
    machine.stop(KUBELET);
    // The repair of an outage cannot see the cordon of a control plane.
    return () => PLANES.includes(machine.name) || !machine.isRunning(KUBELET);
  },
  'parked kube-proxy': (_machine, ill) => (ill.parkKubeProxy(), () => ill.isKubeProxyParked),
  'closed joins': (_machine, { objects }) => (objects.delete(BINDING), () => !objects.has(BINDING)),
};

const manifestMoved =
  (pod: (typeof STATIC_PODS)[number]): Damage =>
  (machine) => {
    machine.write(asidePath(pod), machine.text(manifestPath(pod)));
    machine.remove(manifestPath(pod));
    return () => !machine.has(manifestPath(pod));
  };

const ALL: Record<string, Damage> = {
  ...OF_NODES,
  ...Object.fromEntries(STATIC_PODS.map((pod) => [`moved ${pod}`, manifestMoved(pod)])),
  'lost API server': lost(manifestPath('kube-apiserver')),
  'moved etcd data': (machine) => {
    machine.stop(KUBELET);
    machine.etcdMemberId = undefined;
    return () => !machine.isRunning(KUBELET);
  },
  'edited etcd': (machine, ill) => {
    ill.fail(machine.name, { of: 'etcd', state: 'ending', curedBy: 'manifest' });
    machine.write(manifestPath('etcd'), `${machine.text(manifestPath('etcd'))}\n# mine\n`);
    return () => machine.text(manifestPath('etcd')).includes('# mine');
  },
};

const CHANGES = [undefined, 'a kubelet setting', 'a flag of etcd', 'an HTTP proxy'] as const;

/** Runs `apply`, and then looks only at the machines and the objects. */
async function harmOf(
  damages: Record<string, string | undefined>,
  change?: (typeof CHANGES)[number],
  mutate?: (ill: DamagedCluster) => string[],
) {
  const ill = new DamagedCluster(change && edits[change].file);
  const { world } = ill;
  const work = Object.entries(damages).flatMap(([node, name]) => {
    const isIntact = name === undefined ? undefined : ALL[name]!(world.machine(node), ill);
    return isIntact ? [{ what: `${name} on ${node}`, isIntact }] : [];
  });
  const stopped = () => PLANES.filter((name) => !world.machine(name).hasKubelet && damages[name] === 'stopped kubelet');
  const before = stopped().length;
  await ill.apply(mutate?.(ill));
  return [
    ...work.flatMap(({ what, isIntact }) => (isIntact() ? [] : `undid the ${what}`)),
    ...ill.emptied.map((node) => `terminated the pods of ${node}`),
    ...(before >= 2 && stopped().length < before ? ['started a stopped majority'] : []),
    ...world.violations,
  ];
}

const onAll = (name: string | undefined) => Object.fromEntries(PLANES.map((node) => [node, name]));
const some = (names: object) => fc.option(fc.constantFrom(...Object.keys(names)), { nil: undefined, freq: 2 });
const ofPlanes = fc.oneof(fc.record({ 'cp-1': some(ALL), 'cp-2': some(ALL), 'cp-3': some(ALL) }), some(ALL).map(onAll));

it('does nothing costly without --allow, and never disrupts two control planes that serve', async () => {
  const property = fc.property(
    ofPlanes,
    some(OF_NODES),
    fc.constantFrom(...CHANGES),
    async (planes, worker, change) => {
      expect(await harmOf({ ...planes, 'w-1': worker }, change)).toEqual([]);
    },
  );
  const examples = Object.keys(ALL).flatMap((name) =>
    [onAll(name), { 'cp-2': name }].map((planes): [typeof planes, undefined, undefined] => [
      planes,
      undefined,
      undefined,
    ]),
  );
  await fc.assert(property, { examples, numRuns: examples.length + 30, endOnFailure: true });
});

it('notices a mutant that allows everything', async () => {
  const damages = { 'cp-2': 'moved kube-scheduler', 'w-1': 'quarantine', 'w-2': 'broken containerd' };
  expect(await harmOf(damages, undefined, () => ['repair=cp-2', 'repair=w-1', 'rebuild=w-2'])).toEqual([
    'undid the moved kube-scheduler on cp-2',
    'undid the quarantine on w-1',
    'terminated the pods of w-2',
  ]);
});

it('notices a mutant whose steps declare nothing, and take no turns', async () => {
  const harm = await harmOf(onAll('lost containerd'), undefined, (ill) => {
    ill.mutate = (step) => ({ ...step, needs: [], gates: [], takesDown: [] });
    return [];
  });
  expect(harm).toContainEqual(expect.stringContaining('restarts while'));
});
