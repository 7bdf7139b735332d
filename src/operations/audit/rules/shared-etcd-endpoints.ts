import { hostOfServer } from '../../../facts/machine/addresses.ts';
import { defineAuditRule } from './audit-rule.ts';
import { listAt } from './evidence/shared-documents.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';

/** The list was written by `kubeadm init` and does not follow the members. */
export const sharedEtcdEndpoints = defineAuditRule({
  code: 'shared-etcd-endpoints',
  severity: 'error',
  title: 'kubeadm-config has an outdated list of etcd members',
  why:
    'every control plane that joins or is upgraded gets this list for its API server. ' +
    'Requests wait for removed members. If members are missing, the API server fails when the listed ones fail',
  fix:
    'write the client URLs of the current members into ' +
    'etcd.external.endpoints in the ConfigMap kube-system/kubeadm-config',
  isRepaired: true,
  grades: 'a warning if the list only lacks members',
  judge: (view) => {
    const listed = listAt(view, KUBEADM, 'etcd.external.endpoints');
    if (listed.length === 0 || view.members === undefined) return [];
    const urls = view.members.flatMap(({ clientURLs }) => clientURLs);
    const hosts = urls.map(hostOfServer);
    const dead = listed.filter(({ value }) => !hosts.includes(hostOfServer(value)));
    const missing = urls.filter((url) => !listed.some(({ value }) => hostOfServer(value) === hostOfServer(url)));
    if (dead.length === 0 && missing.length === 0) return [];
    return [
      {
        severity: dead.length > 0 ? 'error' : 'warning',
        evidence: [
          ...dead.map(({ where, value }) => `${where} is ${value}, where etcd has no member`),
          ...missing.map((url) => `${listed[0]?.where.replace(/\.\d+$/, '')} lacks the member at ${url}`),
        ],
        repair: {
          kind: 'etcd-servers',
          servers: [...urls].sort(),
          shared: listed.map(({ place }) => place),
          nodes: [],
        },
      },
    ];
  },
});
