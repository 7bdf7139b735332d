import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { labPaths } from '../../../src/lab/lab-paths.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { flannelManifest } from '../kubeadm/flannel.ts';
import { ask, askEach, read } from '../on-machine.ts';
import { cachedKubectl, kubectl, type OperatorKubectl } from '../operator-kubectl.ts';
import { slownessOf, type Machine, type TestLab } from '../test-lab.ts';

/** For a cluster in Kubespray's layout. The second worker joins after the adoption. */
export const KUBESPRAY_LAB: TestLab = { name: 'kwspray', subnet: '10.88.190.0/24', controlPlanes: 3, workers: 2 };
/**
 * For a cluster as kubeadm's documentation makes it. Two workers keep a service up while a kubelet pauses its pods.
 * The third joins after the adoption.
 */
export const DOCUMENTED_LAB: TestLab = { name: 'kwdocs', subnet: '10.88.191.0/24', controlPlanes: 1, workers: 3 };

/**
 * Installs flannel in a cluster that other software has built, and waits until it works.
 * Returns its administrator, who uses the last control plane.
 */
export async function settleForeign(machines: readonly Machine[], directory: string): Promise<OperatorKubectl> {
  const server = machines.findLast(({ role }) => role === 'control-plane')!;
  const [kubeconfig, manifest] = [join(directory, 'admin.conf'), join(directory, 'flannel.json')];
  writeFileSync(kubeconfig, await read(server, 'cat /etc/kubernetes/admin.conf', { isSecret: true }), { mode: 0o600 });
  writeFileSync(manifest, JSON.stringify(flannelManifest()));
  const operator = { program: await cachedKubectl(), kubeconfig, server: `https://${server.address}:6443` };
  await kubectl(operator, 'apply', '--filename', manifest);
  await kubectl(operator, 'create', 'secret', 'generic', 'before', '--from-literal=word=kept');
  const slowness = Math.max(...machines.map(slownessOf));
  await kubectl(operator, 'wait', '--for=condition=Ready', 'nodes', '--all', `--timeout=${180 * slowness}s`);
  await Promise.all(machines.map(untilFlannelWorks));
  await spreadDns(operator, Math.min(machines.length, 2), slowness);
  return operator;
}

/** If flannel starts before kube-proxy, its pod is ready, but exits after 30 s. That would count as a restart. */
const untilFlannelWorks = (machine: Machine): Promise<unknown> =>
  pollUntil(async () => (await ask(machine, 'test -e /run/flannel/subnet.env')).exitCode === 0 || undefined, {
    what: `flannel to get the subnet of ${machine.name}`,
    deadlineMs: 180_000 * slownessOf(machine),
    everyMs: 2000,
  });

/**
 * Both pods of CoreDNS start on the first node that is Ready. A kubelet before 1.35 would take both out of their
 * service when it restarts. The scheduler only prefers another node, and a node keeps its taint for a moment after it
 * is Ready. So a new pod may come to the same node again.
 */
async function spreadDns(operator: OperatorKubectl, nodes: number, slowness: number): Promise<void> {
  const system = (...words: readonly string[]): Promise<string> =>
    kubectl(operator, '--namespace', 'kube-system', ...words);
  const ofPods = (path: string): Promise<string> =>
    system('get', 'pods', '--selector', 'k8s-app=kube-dns', '-o', `jsonpath={.items${path}}`);
  const moveUnlessSpread = async (): Promise<true | undefined> => {
    await system('rollout', 'status', 'deployment/coredns', `--timeout=${180 * slowness}s`);
    if (new Set((await ofPods('[*].spec.nodeName')).split(' ')).size >= nodes) return true;
    await system('delete', 'pod', await ofPods('[0].metadata.name'));
    return undefined;
  };
  await pollUntil(moveUnlessSpread, { what: `CoreDNS to run on ${nodes} nodes`, deadlineMs: 240_000 * slowness });
}

/** The flags of `adopt` that find the cluster through this machine. */
export function hostFlags({ lab, address }: Machine): readonly string[] {
  const { identityFile, knownHostsFile } = labPaths(lab);
  return ['--host', `root@${address}`, '--identity-file', identityFile, '--known-hosts', knownHostsFile];
}

const LAYOUT = `cd /etc
for f in kubernetes/manifests/* systemd/system/kubelet.service* systemd/system/kubelet.service.d/* \
systemd/system/etcd.service systemd/system/kubewright* hosts; do
  [ ! -f "$f" ] || echo "$f $(sed '/--advertise-address=/d' "$f" | sha256sum)"
done
grep 'server:' kubernetes/admin.conf kubernetes/kubelet.conf kubernetes/scheduler.conf 2> /dev/null
systemctl is-active etcd kubelet kubewright-api-proxy
tr '\\0' ' ' < /proc/$(systemctl show -p MainPID --value kubelet)/cmdline`;

/** Asks with the login of the API server, because only that is in every layout. */
const MEMBER_NAMES = `flag() { sed -n "s/.*--etcd-$1=//p" /etc/kubernetes/manifests/kube-apiserver.yaml; }
curl -sSf --cacert "$(flag cafile)" --cert "$(flag certfile)" --key "$(flag keyfile)" \
-d '{}' "$(flag servers | cut -d , -f 1)/v3/cluster/member/list" | grep -o '"name":"[^"]*"'`;

/**
 * Units, manifests, servers and the names of etcd's members on each machine,
 * except the address that an API server advertises.
 */
export const layoutOf = (machines: readonly Machine[]): Promise<ReadonlyMap<string, string>> =>
  askEach(machines, (machine) => read(machine, machine.role === 'worker' ? LAYOUT : `${LAYOUT}\n${MEMBER_NAMES}`));

/** The IDs of all containers, except those of static pods and of kube-proxy. */
export async function workloadContainers(operator: OperatorKubectl): Promise<readonly string[]> {
  const fields =
    'jsonpath={range .items[*]}{.metadata.ownerReferences[0].kind} ' +
    '{.metadata.name} {.status.containerStatuses[*].containerID}{"\\n"}{end}';
  const lines = (await kubectl(operator, 'get', 'pods', '--all-namespaces', '-o', fields)).split('\n');
  return lines.filter((line) => line !== '' && !/^Node | kube-proxy-/.test(line));
}
