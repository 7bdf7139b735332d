import { textOfFile } from '../../../facts/applied-copy.ts';
import type { HostFacts } from '../../../facts/host-facts.ts';
import { fileKey } from '../../../facts/keys.ts';
import { HOSTS_FILE } from '../../../facts/kubernetes-paths.ts';
import { isNameLine, namesIn } from '../../../facts/machine/host-names.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../../facts/preflight/cloud-hosts-templates.ts';
import { systemOf, type NodeContext } from '../../../model/cluster.ts';
import type { NodeSystem } from '../../../model/node-system.ts';
import type { Fields } from '../../../util/fields.ts';
import { goal } from '../../board/step-types.ts';
import { hostsText, withLocalhost, withNames } from '../../files/system.ts';
import { hostIdOfNode, type Planning } from '../../planning/planning.ts';
import { fileOfNode, textOn } from '../file-of-node.ts';
import type { Actions } from '../step-rollback.ts';
import type { NodeSetting } from './node-setting.ts';

export const hosts: NodeSetting = {
  keys: { 'os.hosts': 'applied' },
  effect: 'changes /etc/hosts at once',
  actions: {
    names: (planning, context) => (systemOf(context.node).hosts === undefined ? [] : hostsActions(planning, context)),
  },
  wanted: (_planning, { node }) => hostKeys(Object.entries(systemOf(node).hosts ?? {})),
  found: (planning, context) =>
    hostKeys([...namesIn(textOn(planning, context, HOSTS_FILE).split('\n').filter(isNameLine))]),
  check: {
    probes: (system) => (system.hosts === undefined ? [] : [{ probe: 'file', path: HOSTS_FILE, text: true }]),
    differences: nameDifferences,
  },
};

const hostKeys = (names: readonly (readonly [string, readonly string[]])[]): Fields =>
  Object.fromEntries(names.map(([name, addresses]) => [`os.hosts[${name}]`, addresses]));

/**
 * The file is edited, not replaced. If its text was not observed (it is too long, or not text),
 * the machine is not prepared.
 */
export function isHostsFileUnseen(planning: Planning, context: NodeContext): boolean {
  const now = planning.board.read(hostIdOfNode(context), fileKey(HOSTS_FILE));
  return now === undefined || (now.type !== 'absent' && (now.type !== 'file' || now.text === undefined));
}

export function hostsActions(planning: Planning, context: NodeContext): Actions {
  const now = planning.board.read(hostIdOfNode(context), fileKey(HOSTS_FILE));
  const mode = now?.type === 'file' ? now.mode : '644';
  const text = withOwnLines(withLocalhost(textOfFile(now)), context);
  return [
    goal(fileOfNode(planning, context, { path: HOSTS_FILE, mode, text })),
    ...CLOUD_HOSTS_TEMPLATES.flatMap((path) => templateActions(planning, context, path)),
  ];
}

/** Adds the endpoint's line and those of `os.hosts`. */
export const withOwnLines = (text: string, { node, wide }: NodeContext): string =>
  withNames(hostsText(text, wide.endpoint), systemOf(node).hosts);

/** Adds the same lines to the template from which cloud-init may write `/etc/hosts` at the next boot. */
function templateActions(planning: Planning, context: NodeContext, path: string): Actions {
  const now = planning.board.read(hostIdOfNode(context), fileKey(path));
  if (now?.type !== 'file' || now.text === undefined) return [];
  return [goal(fileOfNode(planning, context, { path, mode: now.mode, text: withOwnLines(now.text, context) }))];
}

/** Distributions give the machine's own name a loopback address, which is no conflict. */
function nameDifferences({ hosts: names = {} }: NodeSystem, { files }: HostFacts): readonly string[] {
  const found = namesIn(textOfFile(files[HOSTS_FILE]).split('\n'));
  return Object.entries(names).flatMap(([name, wanted]) => {
    const addresses = found.get(name) ?? [];
    const isRival = (address: string): boolean =>
      !wanted.includes(address) &&
      !/^127\.|^::1$/.test(address) &&
      wanted.some((own) => own.includes(':') === address.includes(':'));
    return [
      ...wanted
        .filter((address) => !addresses.includes(address))
        .map((address) => `${HOSTS_FILE} lacks ${address} ${name}`),
      ...addresses
        .filter(isRival)
        .map((address) => `${HOSTS_FILE} also has ${address} ${name}. Remove that line if apply leaves it`),
    ];
  });
}
