import { AppError } from '../../errors/app-error.ts';
import { OWN_ADDRESSES, nodeAddressesIn } from '../../facts/decisions/node-address.ts';
import type { Question } from '../../facts/question.ts';
import type { Host, HostTarget } from '../../hosts/host.ts';
import { openSshHosts, type OpenSshOptions } from '../../hosts/open-ssh-hosts.ts';
import { parseRange } from '../../model/ranges.ts';
import { fingerprintOf } from '../../util/host-key.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { AskedMachines } from '../files/init-cluster-file.ts';
import { askNode } from './ask-node.ts';

const ownAddressesQuestion = (network?: string): Question<readonly string[]> => ({
  id: 'own-addresses',
  script: OWN_ADDRESSES,
  parse: (answer) => nodeAddressesIn(answer, network),
  timeoutMs: 15_000,
});

export interface AddressQuestion extends OpenSshOptions {
  /** The range of the nodes' addresses. */
  readonly network?: string | undefined;
  readonly onProgress: OnProgress;
}

/** Asks each machine for its own address. Throws one error with the problems of all machines. */
export async function askAddresses(targets: readonly HostTarget[], question: AddressQuestion): Promise<AskedMachines> {
  const { network, signal, onProgress } = question;
  if (network !== undefined && parseRange(network) === undefined)
    throw new AppError('usage', `--node-cidr ${JSON.stringify(network)} is not a CIDR like 10.0.0.0/24`);
  await using open = openSshHosts(targets, question);
  const failures: AppError[] = [];
  const nodes = new Map<string, { address: string; hostKey: string | undefined }>();
  const jumpHostKeys: Record<string, string> = {};
  const asked = [...open.hosts].map(async ([name, host]) => {
    try {
      const address = await addressOf(host, question);
      const { own: hostKey, jumps } = host.endAccepting?.() ?? {};
      Object.assign(jumpHostKeys, jumps);
      nodes.set(name, { address, hostKey });
      onProgress(`${name} has the address ${address}`);
      if (hostKey !== undefined) onProgress(`new host key of ${name}: ${fingerprintOf(hostKey)}`);
    } catch (error) {
      if (signal.aborted || !(error instanceof AppError)) throw error;
      failures.push(error);
    }
  });
  await Promise.all(asked);
  const [first] = failures;
  if (first !== undefined)
    throw new AppError(first.code, 'kubewright did not find the address of every machine; no file was written', {
      details: failures.map(({ message }) => message),
      hint: first.hint.replace('--accept-host-keys to apply', '--accept-host-keys'),
    });
  for (const [jump, key] of Object.entries(jumpHostKeys))
    onProgress(`new host key of the jump host ${jump}: ${fingerprintOf(key)}`);
  return { nodes, jumpHostKeys };
}

async function addressOf(host: Host, { network, signal }: AddressQuestion): Promise<string> {
  const addresses = await askNode(host, ownAddressesQuestion(network), signal);
  const [only, another] = addresses;
  if (only !== undefined && another === undefined) return only;
  const found = only === undefined ? 'no IPv4 address' : `the addresses ${addresses.join(', ')}`;
  throw new AppError('usage', `${host.target.name} has ${found}${network === undefined ? '' : ` in ${network}`}`, {
    hint: 'name the network of the nodes with --node-cidr, or write ADDRESS@HOST',
  });
}
