import { KUBELET_CLIENT_CERTIFICATE } from '../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { memberFact } from '../../facts/testing/fact-arbitraries.ts';
import { known } from '../../plan/fact.ts';
import { withCluster, withHost } from './running.ts';

const LEDGER = {
  items: [
    {
      path: '/etc/kubernetes',
      what: 'tree',
      existed: false,
      backup: '',
      was: '',
      written: [],
      now: '9 755 root:root',
      digest: '',
    },
  ],
  containers: 2,
  others: [],
} as const;

/** A cluster of three control planes. The machine of one has all facts that its removal needs. */
export function departing(running: Snapshot, node: string): Snapshot {
  const certificate = {
    subject: `CN=system:node:${node}`,
    issuer: '',
    names: [],
    addresses: [],
    notAfter: '',
    fingerprint: '',
  };
  const members = known(['cp-1', 'cp-2', 'cp-3'].map((name) => memberFact(name)));
  return withHost(
    withCluster(running, () => ({ etcdMembers: members })),
    node,
    () => ({ ledger: LEDGER, certificates: { [KUBELET_CLIENT_CERTIFICATE]: certificate } }),
  );
}
