import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../../src/process/run-program.ts';
import { pollUntil } from '../../src/util/poll.ts';

/** In memory, and only in the mount namespace of the measurement. */
export const WORK = '/run/bench';
export const IDENTITY_FILE = `${WORK}/id`;
const ROUTER = '10.77.0.1';
const PER_SUBNET = 250;
const START_MS = 60_000;

/**
 * Runs in the new namespaces of a machine. `$router` is the network namespace around it. Machines are routed, because
 * on a bridge they would overflow the kernel's table of neighbours, which all namespaces share.
 */
const BOOT = `name=$1 address=$2 rootfs=$3 router=/proc/1/ns/net
ip link add eth0 type veth peer name "$name" netns $router
nsenter --net=$router sh -ec 'ip link set "$0" up; ip route add "$1" dev "$0"' "$name" "$address"
ip -batch - <<END
link set lo up
link set eth0 up
address add $address/32 dev eth0
route add default via ${ROUTER} dev eth0 onlink
END
mkdir upper work root
mount -t overlay -o "lowerdir=$rootfs,upperdir=upper,workdir=work" overlay root
mount -t proc proc root/proc
mount --bind -o ro root/proc/sys root/proc/sys
mount -t sysfs -o ro sysfs root/sys
mkdir -p root/run/sshd root/root/.ssh
cp ${IDENTITY_FILE}.pub root/root/.ssh/authorized_keys
cp key root/etc/ssh/ssh_host_ed25519_key
cp key.pub root/etc/ssh/ssh_host_ed25519_key.pub
tr -d - < /proc/sys/kernel/random/uuid > root/etc/machine-id
hostname "$name"
exec chroot root /usr/sbin/sshd -D -e -h /etc/ssh/ssh_host_ed25519_key`;

export interface BareMachine {
  readonly name: string;
  readonly address: string;
  /** All messages of its sshd so far. */
  readonly log: () => string;
}

/**
 * Makes the namespaces of this process the router and the workstation of the machines.
 * Nothing needs a removal: the kernel ends all processes, mounts and interfaces with this process.
 */
export async function prepareNamespaces(): Promise<void> {
  const { stdout: links } = await runProgram('ip', ['-oneline', 'link', 'show', 'up']);
  if (process.pid !== 1 || links !== '') throw new Error('this needs new namespaces: run scripts/bench.ts ssh-scale');
  for (const path of ['/run', '/etc/ssh', join(userInfo().homedir, '.ssh')].filter((each) => existsSync(each)))
    await runProgram('mount', ['--no-mtab', '-t', 'tmpfs', '-o', 'mode=755', 'tmpfs', path]);
  await runProgram('ip', ['-batch', '-'], { stdin: `link set lo up\naddress add ${ROUTER}/32 dev lo\n` });
  // Each network namespace has its own value.
  writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
  mkdirSync(WORK);
  await makeKey(IDENTITY_FILE);
}

/** Starts Debian's sshd with its default limits, on a private overlay of `rootfs`. The machine has no systemd. */
export async function startMachine(name: string, index: number, rootfs: string): Promise<BareMachine> {
  const address = `10.77.${1 + Math.floor(index / PER_SUBNET)}.${1 + (index % PER_SUBNET)}`;
  const cwd = join(WORK, name);
  mkdirSync(cwd);
  appendFileSync('/etc/ssh/ssh_known_hosts', `${address} ${await makeKey(join(cwd, 'key'))}`);
  const namespaces = ['--net', '--mount', '--uts', '--ipc', '--pid', '--fork'];
  const child = spawn('unshare', [...namespaces, 'sh', '-ec', BOOT, 'boot', name, address, rootfs], {
    cwd,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (log += text));
  const listens = async (): Promise<true | undefined> => {
    if (child.exitCode !== null) throw new Error(`${name} did not start: ${log}`);
    return log.includes('Server listening') || undefined;
  };
  await pollUntil(listens, { what: `the sshd of ${name}`, deadlineMs: START_MS, everyMs: 50 });
  return { name, address, log: () => log };
}

/** Returns the line of the public key. */
async function makeKey(path: string): Promise<string> {
  await runProgram('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', '', '-f', path]);
  return readFileSync(`${path}.pub`, 'utf8');
}
