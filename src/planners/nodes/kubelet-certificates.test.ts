import { expect, it } from 'vitest';
import { KUBELET_ADDRESSES, KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { NO_FEATURES } from '../../model/features.ts';
import { foreign, type Foreign } from '../../model/foreign.ts';
import { clusterConfiguration } from '../documents/kubeadm-shared.ts';
import { sharedText } from '../documents/shared-text.ts';
import { KUBELET_APPROVER_UNIT } from '../files/kubelet-approver.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot, neverJoined, withCluster, withHost } from '../testing/running.ts';
import { sharedBytes } from '../testing/plan-bytes.ts';

const cluster = clusterOf(plainEntry);
const running = runningSnapshot(cluster);
const planOf = (snapshot: Snapshot) => planDeploy(inputFor(cluster, snapshot)).plan;
const stepsOf = (snapshot: Snapshot) => planOf(snapshot).steps.map(({ id }) => id);
const LIST = `${KUBELET_ADDRESSES.namespace}/${KUBELET_ADDRESSES.name}`;

/** A cluster with the first defaults, which recorded no version. */
const withFirstDefaults = (snapshot: Snapshot): Snapshot =>
  withCluster(snapshot, ({ configMaps }) => ({
    configMaps: {
      ...configMaps,
      'kube-system/kubeadm-config': {
        ClusterConfiguration: foreign(sharedText(clusterConfiguration(cluster.wide, NO_FEATURES))),
      },
      'kube-system/kubewright': { 'applied.json': foreign('{"networkPlugin":"flannel","kubelet":{}}') },
    },
  }));

it('has kubelets of new clusters ask for serving certificates that API servers and metrics-server verify', () => {
  const shared = sharedBytes(planOf(bareMachines(cluster)));
  expect(shared).toContain('serverTLSBootstrap: true');
  expect(shared).toContain('name: kubelet-certificate-authority');
  expect(shared).not.toContain('--kubelet-insecure-tls');
});

it('lists the addresses before nodes join, and waits for each certificate', () => {
  const { steps } = planOf(bareMachines(cluster));
  const [list] = steps.flatMap(({ actions }) =>
    actions.flatMap(({ action }) => (action.kind === 'kubelet-addresses' ? [action.addresses] : [])),
  );
  expect(list).toEqual(Object.fromEntries(cluster.nodes.map(({ name, address }) => [name, address.openFor(name)])));
  const join = steps.find(({ id }) => id === 'w-1/join');
  expect(join?.needs).toContainEqual({ step: 'cluster/addresses', when: 'succeeded' });
  expect(steps.filter(({ id }) => id.endsWith('/certificate')).map(({ id }) => id)).toEqual(
    cluster.nodes.map(({ name }) => `${name}/certificate`),
  );
});

it('plans only the wait where a run died before the certificate came', () => {
  const waiting = withHost(running, 'w-1', ({ certificates }) => ({
    certificates: Object.fromEntries(
      Object.entries(certificates).filter(([path]) => path !== KUBELET_SERVING_CERTIFICATE),
    ),
  }));
  expect(stepsOf(running)).toEqual([]);
  expect(stepsOf(waiting)).toEqual(['w-1/certificate']);
});

it('takes the address of its own node out of the list, and leaves an entry of the user', () => {
  const listing = (entries: Record<string, Foreign>): Snapshot =>
    withCluster(running, ({ configMaps }) => ({
      configMaps: { ...configMaps, [LIST]: { ...configMaps[LIST], ...entries } },
    }));
  const [address, mark] = [{ 'w-9': foreign('10.0.0.99') }, { 'own_w-9': foreign('true') }];
  expect(stepsOf(listing({ ...address, ...mark }))).toEqual(['cluster/addresses']);
  expect([stepsOf(listing(address)), stepsOf(listing(mark))]).toEqual([[], []]);
});

it('waits for metrics-server only if the list of addresses was written', () => {
  const unlisted = withCluster(running, ({ configMaps }) => ({ configMaps: { ...configMaps, [LIST]: {} } }));
  const { steps } = planOf(neverJoined(unlisted, cluster, 'w-1'));
  expect(JSON.stringify(steps.find(({ id }) => id === 'cluster/ready')?.needs)).toContain('cluster/addresses');
});

it('changes nothing of this in clusters with the first defaults, and joins nodes to them as before', () => {
  const { steps } = planOf(withFirstDefaults(neverJoined(running, cluster, 'w-1')));
  const text = JSON.stringify(steps);
  expect(steps.map(({ id }) => id)).toContain('w-1/join');
  for (const word of [KUBELET_APPROVER_UNIT, 'kubelet-certificate']) expect(text).not.toContain(word);
});
