import { mustKubewright } from '../kubewright.ts';
import { read } from '../on-machine.ts';
import { kubectl, type OperatorKubectl } from '../operator-kubectl.ts';
import type { Machine } from '../test-lab.ts';
import { PATCHES } from './machine-files.ts';
import type { Story } from './story.ts';

const DEADLINE_MS = 300_000;

/** The command that kubeadm prints for a machine that joins. */
async function joinCommand(observer: Machine): Promise<string> {
  return (await read(observer, 'kubeadm token create --print-join-command', { isSecret: true })).trim();
}

async function join(machine: Machine, words: string): Promise<void> {
  await read(
    machine,
    `${words} --node-name ${machine.name} --ignore-preflight-errors=SystemVerification --patches ${PATCHES}`,
    { deadlineMs: DEADLINE_MS, isSecret: true },
  );
}

/**
 * kubeadm may end before the kubelet creates the Node object.
 * Waiting for a condition of a missing object fails at once.
 */
async function awaitReady(operator: OperatorKubectl, { name }: Machine): Promise<void> {
  for (const what of ['create', 'condition=Ready'])
    await kubectl(operator, 'wait', `--for=${what}`, `node/${name}`, '--timeout=120s');
}

/** Removes the worker, and joins it again with the command that a remaining control plane prints. */
export async function joinWorkerAgain({ worker, observer, operator }: Story): Promise<void> {
  await kubectl(operator, 'drain', worker.name, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout=120s');
  await kubectl(operator, 'delete', 'node', worker.name);
  await read(worker, 'kubeadm reset --force', { deadlineMs: DEADLINE_MS });
  await join(worker, await joinCommand(observer));
  await awaitReady(operator, worker);
}

/** Starts the removed control plane and joins it again, with its own address like the first time. */
export async function joinFirstAgain({ first, observer, operator }: Story): Promise<void> {
  await mustKubewright(['lab', 'start', '--name', first.lab, first.name]);
  const uploaded = await read(observer, 'kubeadm init phase upload-certs --upload-certs', { isSecret: true });
  const certificateKey = uploaded.trim().split('\n').at(-1);
  await join(
    first,
    `${await joinCommand(observer)} --control-plane ` +
      `--certificate-key ${certificateKey} --apiserver-advertise-address ${first.address}`,
  );
  await awaitReady(operator, first);
}
