import { quote } from '../../../src/shell/quote.ts';
import { etcdctl } from '../etcd.ts';
import { askEach, read } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';

/** The administrator keeps all copies here, and the shell starts here. */
export const ASIDE = '/srv/aside';
const MANIFESTS = '/etc/kubernetes/manifests';
const MEMBER = '/var/lib/etcd/member';

const SESSION = `set -eu; mkdir -p ${ASIDE}; cd ${ASIDE}; export KUBECONFIG=/etc/kubernetes/admin.conf
await() { end=$(($(date +%s) + 90)); until eval "$1"; do [ "$(date +%s)" -lt "$end" ] || exit 1; sleep 1; done; }`;

/** Runs shell as the administrator. `await CONDITION` waits there. */
export const shell = (machine: Machine, ...lines: readonly string[]): Promise<string> =>
  read(machine, [SESSION, ...lines].join('\n'));

export type Nodes = Readonly<Record<'cp1' | 'cp2' | 'cp3' | 'worker', Machine>>;

/** A task from a manual. Its second half does not know that anything has run after the first. */
export interface Procedure {
  readonly name: string;
  readonly manual: string;
  readonly begin: (nodes: Nodes) => Promise<unknown>;
  /** Shell for cp-1 that prints what the first half has written into the API. */
  readonly edits?: string;
  readonly finish: (nodes: Nodes) => Promise<unknown>;
}

const TASKS = 'https://kubernetes.io/docs/tasks/administer-cluster';
const SYSTEM = 'kubectl -n kube-system';
/** The kernel keeps 15 letters of a name. */
const STOP_CONTROL_PLANE = `mv ${MANIFESTS}/*.yaml .
await '! pgrep -x "etcd|kube-apiserver|kube-controller|kube-scheduler"'`;
const START_CONTROL_PLANE = `mv ./*.yaml ${MANIFESTS}`;

const peerURL = ({ address }: Machine): string => `https://${address}:2380`;
const peersOf = ({ cp1, cp2, cp3 }: Nodes): string =>
  [cp1, cp2, cp3].map((machine) => `${machine.name}=${peerURL(machine)}`).join(',');

const COREFILE = `${SYSTEM} get configmap coredns -o 'jsonpath={.data.Corefile}'`;

const stubDomain: Procedure = {
  name: 'add a stub domain',
  manual: `${TASKS}/dns-custom-nameservers/`,
  begin: async ({ cp1 }) => {
    const Corefile = `${await shell(cp1, COREFILE)}\nshop.test:53 {\n    forward . 127.0.0.1:8600\n}\n`;
    await shell(
      cp1,
      `${SYSTEM} patch configmap coredns -p ${quote(JSON.stringify({ data: { Corefile } }))}`,
      `${SYSTEM} get pods -l k8s-app=kube-dns -o name > pods`,
      `${SYSTEM} delete --wait=false $(head -n 1 pods)`,
    );
  },
  edits: COREFILE,
  finish: ({ cp1 }) => shell(cp1, `${SYSTEM} delete --ignore-not-found $(cat pods)`),
};

function selectForProxy(value: string | null): string {
  const patch = { spec: { template: { spec: { nodeSelector: { 'non-calico': value } } } } };
  return `${SYSTEM} patch daemonset kube-proxy -p ${quote(JSON.stringify(patch))}`;
}

/** The lab has no Calico that could take over, so the second half starts kube-proxy again. */
const parkedProxy: Procedure = {
  name: 'park kube-proxy',
  manual: 'https://docs.tigera.io/calico/latest/operations/ebpf/enabling-ebpf',
  begin: ({ cp1 }) =>
    shell(cp1, selectForProxy('true'), `await '[ -z "$(${SYSTEM} get pods -l k8s-app=kube-proxy -o name)" ]'`),
  edits: `${SYSTEM} get daemonset kube-proxy -o 'jsonpath={.spec.template.spec.nodeSelector}'`,
  finish: ({ cp1 }) => shell(cp1, selectForProxy(null), `${SYSTEM} rollout status daemonset/kube-proxy --timeout=90s`),
};

const renewal: Procedure = {
  name: 'renew certificates with kubeadm',
  manual: `${TASKS}/kubeadm/kubeadm-certs/`,
  begin: ({ cp2 }) => shell(cp2, 'kubeadm certs renew all', STOP_CONTROL_PLANE),
  finish: ({ cp2 }) => shell(cp2, START_CONTROL_PLANE),
};

const KUBELET_CONF = '/etc/kubernetes/kubelet.conf';
const KUBELET_PEM = '/var/lib/kubelet/pki/kubelet-client-current.pem';

const kubeletLogin: Procedure = {
  name: 'replace the certificate of a kubelet',
  manual: 'https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/troubleshooting-kubeadm/',
  begin: ({ worker }) => shell(worker, `mv ${KUBELET_CONF} /var/lib/kubelet/pki/kubelet-client* .`),
  finish: async ({ cp1, worker }) => {
    const localAPIEndpoint = { advertiseAddress: cp1.address };
    const init = JSON.stringify({ apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'InitConfiguration', localAPIEndpoint });
    const kubeconfig = await shell(
      cp1,
      `${SYSTEM} get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' > config`,
      `printf '\\n---\\n%s\\n' ${quote(init)} >> config`,
      `kubeadm kubeconfig user --config config --org system:nodes --client-name system:node:${worker.name}`,
    );
    await read(worker, `umask 077; printf %s ${quote(kubeconfig)} > ${KUBELET_CONF}`, { isSecret: true });
    await shell(
      worker,
      `sed -i "s|server: .*|$(grep -o 'server: .*' kubelet.conf)|" ${KUBELET_CONF}`,
      `systemctl restart kubelet; await '[ -s ${KUBELET_PEM} ]'`,
      `sed -i -E 's#(client-certificate|client-key)-data: .*#\\1: ${KUBELET_PEM}#' ${KUBELET_CONF}`,
      'systemctl restart kubelet',
    );
  },
};

/** The new disk gets the path of the old one. `mv -T` fails if something has made new data there. */
const movedData: Procedure = {
  name: 'move the data folder of etcd',
  manual: 'https://etcd.io/docs/v2.3/admin_guide/#member-migration',
  begin: ({ cp1 }) =>
    shell(cp1, 'systemctl stop kubelet', 'kill $(pgrep -x etcd)', "await '! pgrep -x etcd'", `mv ${MEMBER} .`),
  finish: ({ cp1 }) =>
    shell(cp1, `mv -T member ${MEMBER}`, 'pkill -KILL -x kube-apiserver || :', 'systemctl start kubelet'),
};

const replacedMember: Procedure = {
  name: 'replace an etcd member',
  manual: `${TASKS}/configure-upgrade-etcd/#replacing-a-failed-etcd-member`,
  begin: async ({ cp1, cp3 }) => {
    const id = await etcdctl(cp1, `member list | grep -F ${peerURL(cp3)} | cut -d, -f1`);
    // The manual first stops the API server that has only this member.
    await shell(cp3, `mv ${MANIFESTS}/kube-apiserver.yaml .`, "await '! pgrep -x kube-apiserver'");
    await shell(cp3, `mv ${MANIFESTS}/etcd.yaml .`, "await '! pgrep -x etcd'", `mv ${MEMBER} .`);
    await etcdctl(cp1, `member remove ${id}`);
  },
  finish: async (nodes) => {
    await etcdctl(nodes.cp1, `member add ${nodes.cp3.name} --peer-urls=${peerURL(nodes.cp3)}`);
    const flags = `\\1--initial-cluster=${peersOf(nodes)}\\n\\1--initial-cluster-state=existing`;
    await shell(
      nodes.cp3,
      `sed -i -E '/--initial-cluster-state=/d; s#^( *- )--initial-cluster=.*#${flags}#' etcd.yaml`,
      START_CONTROL_PLANE,
    );
  },
};

/** Nodes have etcdutl only in the image of etcd. */
const COPY_ETCDUTL = 'cp "/proc/$(pgrep -x etcd)/root/usr/local/bin/etcdutl" .';

const restore: Procedure = {
  name: 'restore a snapshot of etcd',
  manual: 'https://etcd.io/docs/v3.6/op-guide/recovery/',
  begin: async ({ cp1, cp2, cp3 }) => {
    await etcdctl(cp1, `snapshot save ${ASIDE}/snapshot.db`);
    const packed = await shell(cp1, 'gzip -1 < snapshot.db | base64');
    const unpack = `printf %s '${packed}' | base64 -d | gzip -d > ${ASIDE}/snapshot.db`;
    await askEach([cp2, cp3], (machine) => read(machine, unpack, { isSecret: true }));
    await askEach([cp1, cp2, cp3], (machine) => shell(machine, COPY_ETCDUTL, STOP_CONTROL_PLANE, `mv ${MEMBER} .`));
  },
  finish: (nodes) =>
    askEach([nodes.cp1, nodes.cp2, nodes.cp3], (machine) =>
      shell(
        machine,
        `./etcdutl snapshot restore snapshot.db --data-dir restored --name ${machine.name} \\`,
        `  --initial-cluster ${peersOf(nodes)} --initial-advertise-peer-urls ${peerURL(machine)} \\`,
        '  --initial-cluster-token restored --bump-revision 1000000000 --mark-compacted',
        `mv -T restored/member ${MEMBER}`,
        START_CONTROL_PLANE,
        'systemctl restart kubelet',
      ),
    ),
};

const [KUBELET_CONFIG, CPU_STATE] = ['/var/lib/kubelet/config.yaml', '/var/lib/kubelet/cpu_manager_state'];
const FORGET_POLICY = `systemctl stop kubelet; rm ${CPU_STATE}`;

/** The cluster file has the old policy, so the same steps bring that one back before `verify`. */
const cpuPolicy: Procedure = {
  name: 'change the policy of the CPU manager',
  manual: `${TASKS}/cpu-management-policies/`,
  begin: async ({ cp1, worker }) => {
    // The add-ons stay, which saves the time of their restarts.
    await shell(cp1, `kubectl drain ${worker.name} --pod-selector shop --timeout=90s`);
    await shell(worker, `cp ${KUBELET_CONFIG} .`, FORGET_POLICY);
  },
  edits: "kubectl get nodes -o 'jsonpath={.items[*].spec.unschedulable}'",
  finish: async ({ cp1, worker }) => {
    await shell(
      worker,
      `printf '%s\\n' 'cpuManagerPolicy: static' 'reservedSystemCPUs: "0"' >> ${KUBELET_CONFIG}`,
      `systemctl start kubelet; await '[ -s ${CPU_STATE} ]'`,
      `grep -q static ${CPU_STATE} || { echo 'the kubelet was started too early, with the old policy'; exit 1; }`,
    );
    await shell(worker, FORGET_POLICY, `cp config.yaml ${KUBELET_CONFIG}`, 'systemctl start kubelet');
    await shell(cp1, `kubectl uncordon ${worker.name}`);
  },
};

export const PROCEDURES = [
  stubDomain,
  parkedProxy,
  kubeletLogin,
  renewal,
  movedData,
  replacedMember,
  restore,
  cpuPolicy,
];
