import type { LedgerItem } from '../../facts/ledger/ledger-facts.ts';

const item = (fields: Partial<LedgerItem> & Pick<LedgerItem, 'path' | 'what'>): LedgerItem => ({
  existed: false,
  backup: '',
  was: '',
  written: ['d1'],
  now: 'file 644 root:root',
  digest: 'd1',
  ...fields,
});

export const GIVEN_BACK: readonly LedgerItem[] = [
  item({ path: '/etc/crictl.yaml', what: 'file' }),
  item({ path: '/etc/hosts', what: 'file', existed: true, backup: 'd0', was: 'file 644 root:root' }),
  item({
    path: '/usr/local/bin/kubectl',
    what: 'program',
    existed: true,
    was: 'link /opt/kubectl',
    now: 'link /usr/local/lib/kubewright/store/d1/kubectl',
    digest: '',
  }),
  item({ path: '/etc/containerd', what: 'directory', now: 'directory', digest: '' }),
  item({ path: '/etc/containerd/certs.d', what: 'directory', now: 'directory', digest: '' }),
  item({
    path: '/var/lib/etcd',
    what: 'tree',
    existed: true,
    was: '0 755 root:root',
    now: '12 700 root:root',
    digest: '',
  }),
  item({ path: '/opt/cni', what: 'tree', now: '9', digest: '' }),
  item({
    path: '/usr/libexec/kubernetes',
    what: 'tree',
    existed: true,
    backup: 'd2',
    was: '0 755 root:root',
    now: '1 755 root:root',
    digest: '',
  }),
  item({ path: '/proc/sys/net/ipv4/ip_forward', what: 'sysctl', existed: true, was: '0', now: '1', digest: '' }),
  item({ path: 'kubelet.service', what: 'unit', was: 'disabled inactive', now: 'enabled inactive', digest: '' }),
  item({ path: 'containerd.service', what: 'unit', was: 'enabled active', now: 'enabled inactive', digest: '' }),
];
