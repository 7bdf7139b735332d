import { expect, it } from 'vitest';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { runningSnapshot, withCluster, withFiles, withHost } from '../planners/testing/running.ts';
import { readThrough, recordBasis } from '../plan/basis.ts';
import { known } from '../plan/fact.ts';
import { toHostId } from '../plan/plan.ts';
import { foreign } from '../model/foreign.ts';
import { clientCertificate } from '../sim/client-certificate.ts';
import { certificateTextOf } from '../sim/pki-texts.ts';
import { joinState } from './join-state.ts';
import { CLUSTER_CA, KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF } from './kubernetes-paths.ts';
import { hostOf, type Snapshot } from './snapshot.ts';
import { whyUnrecognised } from './unrecognised-node.ts';

const cluster = clusterOf(plainEntry);
const plain = runningSnapshot(cluster);

/** The CA on the machine. */
function authorityOn(snapshot: Snapshot, name: string): string {
  const host = hostOf(snapshot, toHostId(name));
  const file = host.state === 'known' ? host.value.files[CLUSTER_CA] : undefined;
  return file?.type === 'file' ? (file.text ?? '') : '';
}

const published = Buffer.from(authorityOn(plain, 'cp-1')).toString('base64');
const running = withCluster(plain, ({ configMaps }) => ({
  configMaps: {
    ...configMaps,
    'kube-public/cluster-info': { kubeconfig: foreign(`- cluster:\n    certificate-authority-data: ${published}\n`) },
  },
}));

/** The kubelet of `name` has the certificate of `as`. */
const certified = (snapshot: Snapshot, name: string, as = name): Snapshot =>
  withHost(snapshot, name, () => ({
    certificates: { [KUBELET_CLIENT_CERTIFICATE]: clientCertificate(`system:node:${as}`) },
  }));
const unlisted = (snapshot: Snapshot, name: string): Snapshot =>
  withCluster(snapshot, ({ nodes }) => ({
    nodes: Object.fromEntries(Object.entries(nodes).filter(([node]) => node !== name)),
  }));

function judge(
  snapshot: Snapshot,
  name: string,
  role: 'control-plane' | 'worker',
): readonly [state: string, why: string] {
  const reading = readThrough(recordBasis(), {
    facts: { host: hostOf(snapshot, toHostId(name)), cluster: snapshot.cluster },
  });
  return [joinState(name, role, reading), whyUnrecognised(name, role, reading)];
}

it('a worker whose Node object was deleted is still the node, by its certificate and its CA', () =>
  expect(judge(certified(unlisted(running, 'w-1'), 'w-1'), 'w-1', 'worker')[0]).toBe('joined'));

it('the same while the CA of the cluster is replaced, and the machine has both', () => {
  const both = authorityOn(plain, 'w-1') + certificateTextOf('new CA');
  const file = { type: 'file', sha256: 'x', sizeBytes: 1, mode: '644', owner: 'root:root', text: both } as const;
  expect(
    judge(withFiles(certified(unlisted(running, 'w-1'), 'w-1'), 'w-1', { [CLUSTER_CA]: file }), 'w-1', 'worker')[0],
  ).toBe('joined');
});

it.each<readonly [what: string, snapshot: Snapshot, name: string, role: 'control-plane' | 'worker', why: RegExp]>([
  [
    'a node of the same name of another cluster',
    withFiles(certified(unlisted(running, 'w-1'), 'w-1'), 'w-1', {
      [CLUSTER_CA]: { type: 'file', sha256: 'x', sizeBytes: 1, mode: '644', owner: 'root:root', text: 'another CA' },
    }),
    ...(['w-1', 'worker', /node of another cluster: \/etc\/kubernetes\/pki\/ca\.crt/] as const),
  ],
  [
    'the machine of another node',
    certified(unlisted(running, 'w-1'), 'w-1', 'w-7'),
    'w-1',
    'worker',
    /certificate of another node/,
  ],
  [
    'a kubelet without its kubeconfig',
    withFiles(certified(running, 'w-1'), 'w-1', { [KUBELET_CONF]: { type: 'absent' } }),
    'w-1',
    'worker',
    /kubelet\.conf is missing/,
  ],
  [
    'a control plane whose member was removed',
    withCluster(certified(running, 'cp-2'), ({ etcdMembers }) => ({
      etcdMembers:
        etcdMembers.state === 'known' ? known(etcdMembers.value.filter(({ name }) => name !== 'cp-2')) : etcdMembers,
    })),
    ...(['cp-2', 'control-plane', /etcd has no member of this node/] as const),
  ],
  [
    'a control plane without the data of its member',
    withHost(certified(unlisted(running, 'cp-2'), 'cp-2'), 'cp-2', () => ({ hasEtcdData: false })),
    'cp-2',
    'control-plane',
    /data of its etcd member is missing/,
  ],
])('%s is told as what it is', (...[, snapshot, name, role, why]) => {
  const [state, words] = judge(snapshot, name, role);
  expect(state).not.toBe('joined');
  expect(words).toMatch(why);
});
