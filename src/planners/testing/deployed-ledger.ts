import { type LedgerItem } from '../../facts/ledger/ledger-facts.ts';
import { sha256 } from '../../util/sha256.ts';
import { demoCluster } from '../../app/testing/demo-cluster.ts';
import { hostsText } from '../files/system.ts';

const ENDPOINT = demoCluster.wide.endpoint;
export const ORIGINAL = '127.0.0.1 localhost\n';
export const OURS = hostsText(ORIGINAL, ENDPOINT);

export const item = (fields: Partial<LedgerItem> & Pick<LedgerItem, 'path' | 'what'>): LedgerItem => ({
  existed: false,
  backup: '',
  was: '',
  written: ['d1'],
  now: 'file 644 root:root',
  digest: 'd1',
  ...fields,
});
export const tree = (path: string, now: string): LedgerItem =>
  item({ path, what: 'tree', written: [], digest: '', now });
export const HOSTS = item({
  path: '/etc/hosts',
  what: 'file',
  existed: true,
  backup: sha256(ORIGINAL),
  was: 'file 644 root:root',
  written: [sha256(OURS)],
  digest: sha256(OURS),
});

/** A short version of the ledger after a deployment. */
export const DEPLOYED: readonly LedgerItem[] = [
  tree('/etc/kubernetes', '30 755 root:root'),
  tree('/opt/cni', '9 755 root:root'),
  { ...tree('/var/lib/etcd', '6 700 root:root'), existed: true, was: '0 755 root:root' },
  item({ path: '/proc/sys/net/ipv4/ip_forward', what: 'sysctl', existed: true, was: '0', now: '1', digest: '' }),
  item({ path: 'network interfaces', what: 'links', existed: true, was: 'eth0', now: 'cni0 flannel.1', digest: '' }),
  item({ path: 'packet filter chains', what: 'chains', existed: true, now: 'KUBE-FORWARD', digest: '' }),
  item({ path: 'packet filter tables', what: 'tables', existed: true, now: '', digest: '' }),
  HOSTS,
  item({ path: '/etc/systemd/system/kubelet.service', what: 'file' }),
  item({
    path: '/opt/cni/bin/bridge',
    what: 'program',
    now: 'link /usr/local/lib/kubewright/store/d1/bridge',
    digest: '',
  }),
  item({ path: '/etc/kubernetes/super-admin.conf', what: 'secret', now: 'absent', digest: '' }),
  item({
    path: 'containerd.service',
    what: 'unit',
    existed: true,
    was: 'disabled inactive',
    now: 'enabled active',
    digest: '',
  }),
  item({
    path: 'kubelet.service',
    what: 'unit',
    existed: true,
    was: 'disabled inactive',
    now: 'enabled active',
    digest: '',
  }),
  item({ path: 'haproxy', what: 'package', now: '', digest: '' }),
];
