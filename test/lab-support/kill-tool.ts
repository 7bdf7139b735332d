import { pollUntil } from '../../src/util/poll.ts';
import { startKubewright } from './kubewright.ts';
import { ask, readLines } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

const REACHED_DEADLINE_MS = 600_000;
const LOOK_EVERY_MS = 200;

/** When to kill: when apply prints such a line, or when a look at the machines succeeds. */
export type Moment = { readonly line: (line: string) => boolean } | { readonly look: () => Promise<boolean> };

/**
 * Starts apply and kills only its own process at the given moment. Programs on machines and connections continue.
 * Throws if apply ends before.
 */
export async function killApplyAt(clusterFile: string, moment: Moment, words: readonly string[] = []): Promise<void> {
  const lines: string[] = [];
  const kill = (): boolean => child.kill('SIGKILL');
  const onLine = (line: string): void => {
    lines.push(line);
    if ('line' in moment && moment.line(line)) kill();
  };
  const { child, ended } = startKubewright(
    ['apply', '-f', clusterFile, '--yes', '--no-verify', '-o', 'json', ...words],
    { onLine },
  );
  const isOver = (): boolean => child.exitCode !== null || child.signalCode !== null;
  const look = async (): Promise<true | undefined> => {
    if (!isOver() && 'look' in moment && (await moment.look())) kill();
    return isOver() ? true : undefined;
  };
  await pollUntil(look, {
    what: 'the moment to kill the tool',
    deadlineMs: REACHED_DEADLINE_MS,
    everyMs: LOOK_EVERY_MS,
  });
  const { exitCode, stderr } = await ended;
  if (exitCode !== null)
    throw new Error(
      `apply ended with ${exitCode} before the moment to kill it:\n${stderr}\n${lines.slice(-5).join('\n')}`,
    );
}

/** Whether a kubeadm with this verb is running on the machine. */
export async function runsKubeadm(machine: Machine, verb: 'init' | 'join'): Promise<boolean> {
  const { stdout } = await ask(machine, 'ps -C kubeadm -o args=');
  return stdout.split('\n').some((line) => line.includes(`kubeadm ${verb} `));
}

/** How often systemd has started the script of a step on a machine, in any run. */
export async function timesStarted(machine: Machine, step: string): Promise<number> {
  const unit = `${step.replaceAll('/', '_2f')}.service`;
  const lines = await readLines(
    machine,
    "journalctl --no-pager --output cat --identifier systemd | grep '^Starting kubewright-' || true",
  );
  return lines.filter((line) => line.includes(unit)).length;
}

/** How often a member with this peer address was added, according to the log of this etcd member. */
export async function timesAdded(observer: Machine, joined: Machine): Promise<number> {
  const lines = await readLines(
    observer,
    `cat /var/log/pods/kube-system_etcd-*/etcd/*.log | grep '"msg":"added member"' || true`,
  );
  return lines.filter((line) => line.includes(`https://${joined.address}:2380`)).length;
}

/** Digest of the cluster's CA on this machine. It identifies the cluster. */
export async function authorityOf(machine: Machine): Promise<string> {
  const [line = ''] = await readLines(
    machine,
    'openssl x509 -noout -fingerprint -sha256 -in /etc/kubernetes/pki/ca.crt',
  );
  return line;
}
