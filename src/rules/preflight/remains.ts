import { winsOver } from './cni-config-first.ts';
import { defineMachineRule } from './preflight-rule.ts';

const SHOWN = 5;
const CNI = '/etc/cni/';
const IS_CONFIG = /\.(conf|conflist|json)$/;

export const remains = defineMachineRule({
  code: 'remains',
  severity: 'error',
  grades: 'if only a CNI configuration is left, it is a warning: Podman has one too',
  title: 'the machine has files of another cluster, or is a node of one',
  why:
    'kubeadm would use the old certificates, addresses and etcd members in the new cluster. ' +
    'If the other cluster still runs, it would lose a node',
  fix:
    'if you do not need them any more, run kubeadm reset, delete /etc/kubernetes, ' +
    '/var/lib/etcd and /etc/cni/net.d, and reboot. kubewright deletes only its own files',
  judgeMachine: ({ preflight, host: { hasEtcdData } }, { parts: { network } }) => {
    // These files are from an interrupted join of kubewright. The next run continues with it.
    if (preflight.isPrepared) return [];
    const cluster = [
      ...preflight.remains.filter((path) => !path.startsWith(CNI)),
      ...(hasEtcdData ? ['/var/lib/etcd/member'] : []),
    ];
    // Another rule reports a configuration that takes precedence over the plugin's.
    const cni = preflight.remains.filter(
      (path) => path.startsWith(CNI) && IS_CONFIG.test(path) && !winsOver(network, path),
    );
    if (cluster.length > 0) return [...new Set([...cluster, ...cni])].slice(0, SHOWN);
    return cni.length === 0
      ? []
      : [{ severity: 'warning', title: 'a CNI configuration exists', evidence: cni.slice(0, SHOWN) }];
  },
});
