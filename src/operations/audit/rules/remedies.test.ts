import { expect, it } from 'vitest';
import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import {
  KUBE_PROXY_CONFIG,
  broken,
  cluster,
  members,
  setConfigMap,
  setFlag,
  setSharedArg,
} from '../testing/audit-changes.ts';
import { NOW } from '../testing/audit-healthy.ts';
import { auditFindings } from './audit-rules.ts';
import type { Finding } from '../../../rules/finding.ts';

function findingOf(code: string, snapshot: AuditSnapshot): Finding {
  return auditFindings(snapshot, NOW).findings.find((finding) => finding.code === code)!;
}

const proxyField = (from: string, to: string): AuditSnapshot =>
  broken((draft) => setConfigMap(draft, KUBE_PROXY_CONFIG, (text) => text.replace(from, to)));

it('an entry of a list goes, since kube-proxy does not start with an empty one', () => {
  const { repair } = findingOf(
    'shared-kube-proxy-field',
    proxyField('nodePortAddresses: null', 'nodePortAddresses:\n- 10.88.210.11/32'),
  );
  expect(repair).toMatchObject({ kind: 'shared-value' });
  expect(repair).not.toHaveProperty('to');
});

it('members that advertise one address are mended by hand first: flags would name one member thrice', () => {
  const snapshot = broken((draft) => {
    for (const member of members(draft)) Object.assign(member, { clientURLs: ['https://10.88.210.11:2379'] });
    for (const node of ['cp-2', 'cp-3'])
      setFlag(draft, node, ['kube-apiserver', 'etcd-servers'], 'https://10.88.210.11:2379');
  });
  expect(findingOf('etcd-servers-stale', snapshot)).not.toHaveProperty('repair');
});

it('the same member named three times is one member', () => {
  const thrice = ['', '', ''].map(() => 'https://10.88.210.11:2379').join(',');
  const snapshot = broken((draft) => setFlag(draft, 'cp-2', ['kube-apiserver', 'etcd-servers'], thrice));
  expect(findingOf('etcd-servers-stale', snapshot)).toHaveProperty('repair');
});

it('no API server is given a learner', () => {
  const snapshot = broken((draft) => {
    Object.assign(
      members(draft).find(({ name }) => name === 'cp-3')!,
      { isLearner: true },
    );
    setFlag(draft, 'cp-2', ['kube-apiserver', 'etcd-servers'], 'https://10.88.210.11:2379');
  });
  expect(findingOf('etcd-servers-stale', snapshot)).toMatchObject({
    repair: { servers: ['https://10.88.210.11:2379', 'https://10.88.210.12:2379'] },
  });
});

it.each<
  readonly [what: string, isRepaired: boolean, change: (draft: Parameters<Parameters<typeof broken>[0]>[0]) => void]
>([
  ['two pods and two nodes that are ready: restarted', true, () => undefined],
  [
    'one pod alone: by hand',
    false,
    (draft) =>
      Object.assign(cluster(draft).workloads['kube-system/Deployment/coredns']!, {
        podNodes: ['w-1'],
        desired: 1,
        ready: 1,
      }),
  ],
  [
    'one node that is ready: by hand',
    false,
    (draft) =>
      Object.values(cluster(draft).nodes).forEach((node) => Object.assign(node, { isReady: node.name === 'w-1' })),
  ],
])('CoreDNS on one node, %s', (_, isRepaired, change) => {
  const snapshot = broken((draft) => {
    cluster(draft).workloads['kube-system/Deployment/coredns']!.podNodes = ['w-1', 'w-1'];
    change(draft);
  });
  expect(findingOf('coredns-on-one-node', snapshot).repair !== undefined).toBe(isRepaired);
});

it('a flag that runs on a machine it is not of is left to a person, machine by machine', () => {
  const snapshot = broken((draft) => {
    setSharedArg(draft, 'peer-advertise-ip', '10.88.210.11');
    for (const node of ['cp-1', 'cp-2']) setFlag(draft, node, ['kube-apiserver', 'peer-advertise-ip'], '10.88.210.11');
  });
  const finding = findingOf('shared-node-flag', snapshot);
  expect(finding).not.toHaveProperty('repair');
  expect(finding.fix).toMatch(/kubeadm-config; .*peer-advertise-ip=10\.88\.210\.11 from kube-apiserver on cp-2/);
});
