import { copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { pollUntil } from '../../../src/util/poll.ts';
import { rootOf } from '../kubeadm/install-machine.ts';
import { ask, read } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';
import { ETCD_PKI } from './kubespray-files.ts';

const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const MANIFEST = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const SECRET = { isSecret: true, deadlineMs: 300_000 };

const etcdctlOn = ({ name }: Machine): string =>
  `etcdctl --cacert ${ETCD_PKI}/ca.pem --cert ${ETCD_PKI}/member-${name}.pem --key ${ETCD_PKI}/member-${name}-key.pem`;

/** etcd accepts a change of its members only if all have been connected for some seconds. */
const untilDone = (machine: Machine, script: string): Promise<string> =>
  pollUntil(
    async () => {
      const { exitCode, stdout } = await ask(machine, script);
      return exitCode === 0 ? stdout : undefined;
    },
    { what: `${machine.name} to succeed with ${script}`, deadlineMs: 180_000, everyMs: 2000 },
  );

/** Gives a machine a member with the files of the first one. */
async function addMember(first: Machine, machine: Machine, member: string): Promise<void> {
  const own = `member-${machine.name}`;
  const files = await read(
    first,
    `set -e; cd ${ETCD_PKI}; umask 077
printf 'subjectAltName=IP:127.0.0.1,IP:${machine.address}\\nextendedKeyUsage=clientAuth,serverAuth\\n' > /run/extensions
openssl req -newkey rsa:2048 -nodes -keyout ${own}-key.pem -subj /CN=etcd-${own} |
  openssl x509 -req -CA ca.pem -CAkey ca-key.pem -days 36500 -extfile /run/extensions -out ${own}.pem
tar -c ${ETCD_PKI} /etc/etcd.env /etc/systemd/system/etcd.service | base64`,
    SECRET,
  );
  for (const program of ['etcd', 'etcdctl'])
    copyFileSync(join(rootOf(first), 'usr/local/bin', `${program}`), join(rootOf(machine), 'usr/local/bin', program));
  const added = await untilDone(
    first,
    `${etcdctlOn(first)} member add ${member} --peer-urls https://${machine.address}:2380`,
  );
  await read(
    machine,
    `set -e; base64 -d <<'END' | tar -x -C /\n${files}END
sed -i -e '/^ETCD_NAME=/d; /^ETCD_INITIAL_CLUSTER=/d; /^ETCD_INITIAL_CLUSTER_STATE=/d' \\
  -e 's|//${first.address}:|//${machine.address}:|g; s|member-${first.name}|${own}|' /etc/etcd.env
cat >> /etc/etcd.env <<'END'\n${added
      .match(/^ETCD_(NAME|INITIAL_CLUSTER)\w*=.*$/gm)!
      .join('\n')
      .replaceAll('"', '')}\nEND
systemctl daemon-reload; systemctl enable -q --now etcd`,
    SECRET,
  );
}

async function useMembers(controlPlanes: readonly Machine[], members: readonly Machine[]): Promise<void> {
  const servers = members.map(({ address }) => `https://${address}:2379`).join(',');
  for (const machine of controlPlanes) {
    await read(machine, `sed -i 's|--etcd-servers=.*|--etcd-servers=${servers}|' ${MANIFEST}`);
    const isReady = `${KUBECTL} --server https://${machine.address}:6443 get --raw /readyz`;
    await untilDone(machine, `grep -qaF '${servers}' /proc/$(pidof kube-apiserver)/cmdline && ${isReady}`);
  }
  const edits = controlPlanes.map(({ address }, index) => `s|//${address}:2379|//${members[index]!.address}:2379|`);
  const config = `${KUBECTL} -n kube-system get configmap kubeadm-config -o yaml`;
  await read(controlPlanes[0]!, `${config} | sed '${edits.join('; ')}' | ${KUBECTL} replace -f -`);
}

/**
 * Moves the members of etcd from all control planes except the first to other machines, while a cluster in Kubespray's
 * layout runs. Its owner would do that with Kubespray's group `etcd`.
 */
export async function spreadEtcd(controlPlanes: readonly Machine[], others: readonly Machine[]): Promise<void> {
  const [first, ...leaving] = controlPlanes as [Machine, ...Machine[]];
  // A life that continues on running machines may be past this point.
  if (!leaving.some((machine) => existsSync(join(rootOf(machine), 'etc/etcd.env')))) return;
  for (const [index, machine] of others.entries())
    await addMember(first, machine, `etcd${controlPlanes.length + index + 1}`);
  await useMembers(controlPlanes, [first, ...others]);
  for (const machine of leaving) {
    const id = `$(${etcdctlOn(first)} member list | grep -F //${machine.address}:2380 | cut -d, -f1)`;
    // A leader that stops hands its role over.
    await read(machine, 'systemctl disable -q --now etcd');
    await untilDone(first, `${etcdctlOn(first)} member remove ${id}`);
    await read(machine, 'rm -r /etc/systemd/system/etcd.service /etc/etcd.env /var/lib/etcd; systemctl daemon-reload');
  }
  // A kubelet of a control plane talks to its own API server, and may have missed its lease during the restart.
  await untilDone(first, `${KUBECTL} wait nodes --all --for condition=Ready --timeout 10s`);
}
