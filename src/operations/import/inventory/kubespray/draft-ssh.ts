import { shellWords } from '../ansible/shell-words.ts';
import { isUnknown, textOf } from '../ansible/variable.ts';
import { withText, type Draft, type Setting } from './draft.ts';
import type { Found, Machine } from './machine.ts';

/** If a host has both names, Ansible's ssh plugin takes the one with `ssh`. */
const NAMES = {
  host: ['ansible_ssh_host', 'ansible_host'],
  user: ['ansible_ssh_user', 'ansible_user'],
  port: ['ansible_ssh_port', 'ansible_port'],
  identityFile: ['ansible_ssh_private_key_file', 'ansible_private_key_file'],
} as const;
const ARGUMENTS = ['ansible_ssh_args', 'ansible_ssh_common_args', 'ansible_ssh_extra_args'];
/** Options of ssh that take a value. */
const WITH_VALUE = /^-([BbcDEeFIiJLlmOoPpRSWw])(.*)$/s;

export function sshHostOf(machine: Machine): Found {
  return withText(machine.take(...NAMES.host) ?? { value: machine.name });
}

/** Writes how the workstation reaches the nodes, except for their addresses. */
export function draftSsh(draft: Draft, nodes: readonly Machine[], bastion: Machine | undefined): void {
  const throughBastion = bastion === undefined ? undefined : jumpThrough(bastion);
  const settings = nodes.map((node) => settingsOf(node, jumpOf(draft, node) ?? throughBastion));
  draft.spread(
    ['spec'],
    settings.map((ofNode, index) => [['spec', 'nodes', index], ofNode]),
  );
  if (settings.some((ofNode) => !ofNode.some(({ path }) => path.at(-1) === 'user')))
    draft.notes.push(
      'not every node has an ansible_user. kubewright logs in as root, unless you set spec.ssh.user or spec.ssh.userFromConfig',
    );
  if (
    settings
      .flat()
      .some(({ path, found }) => path.at(-1) === 'identityFile' && /^[^/~]/.test(textOf(found.value) ?? ''))
  )
    draft.notes.push('identityFile is a relative path. kubewright looks for it from the folder of the cluster file');
}

function settingsOf(node: Machine, jump: Found | undefined): readonly Setting[] {
  const port = node.take(...NAMES.port);
  const values = {
    user: node.take(...NAMES.user),
    port: port && withText(port, Number),
    jump,
    identityFile: node.take(...NAMES.identityFile),
  };
  return Object.entries(values).flatMap(([key, found]): readonly Setting[] =>
    found === undefined ? [] : [{ path: ['ssh', key], found, kind: 'needed' }],
  );
}

function jumpThrough(bastion: Machine): Found {
  const [user, host, port] = [bastion.take(...NAMES.user), sshHostOf(bastion), bastion.take(...NAMES.port)];
  const unknown = [user, host, port].find((part) => isUnknown(part?.value));
  return unknown ?? withText(host, (name) => hop(textOf(user?.value), name, textOf(port?.value)));
}

function hop(user: string | undefined, host: string, port: string | undefined): string {
  return (
    `${user === undefined ? '' : `${user}@`}${host.includes(':') ? `[${host}]` : host}` +
    (port === undefined ? '' : `:${port}`)
  );
}

/** The jump host in the arguments for ssh: `-J`, `ProxyJump`, or a `ProxyCommand` with `ssh -W`. */
function jumpOf(draft: Draft, node: Machine): Found | undefined {
  const jumps = ARGUMENTS.flatMap((name) => {
    const found = node.take(name);
    if (found === undefined) return [];
    const options = optionsOf(shellWords(textOf(found.value) ?? '') ?? []);
    const hosts = options.flatMap(([letter, value]) => jumpIn(letter, value) ?? []);
    if (isUnknown(found.value)) draft.leave(found, found.value.unknown);
    else if (hosts.length !== 1 || options.length > 1 || options.some(([, value]) => /\s-[ioF]/.test(value)))
      draft.leave(
        found,
        'kubewright takes only a jump host from it. Put other options of ssh into your ssh configuration',
      );
    return hosts.map((value) => ({ ...found, value }));
  });
  return jumps[0];
}

function jumpIn(letter: string, value: string): string | undefined {
  if (letter === 'J') return value;
  const [, keyword = '', rest = ''] =
    (letter === 'o' ? /^(ProxyJump|ProxyCommand)[=\s]+(.*)$/is.exec(value) : null) ?? [];
  if (keyword.toLowerCase() === 'proxyjump') return rest;
  const [program, ...words] = shellWords(rest) ?? [];
  const options = new Map(optionsOf(words));
  const host = options.get('');
  return program === 'ssh' && options.has('W') && !options.has('J') && host !== undefined
    ? hop(options.get('l'), host, options.get('p'))
    : undefined;
}

/** Options with their values. A word that is no option has an empty letter. */
function optionsOf(words: readonly string[]): readonly (readonly [letter: string, value: string])[] {
  const options: (readonly [string, string])[] = [];
  const rest = words[Symbol.iterator]();
  for (const word of rest) {
    const [, letter, attached = ''] = WITH_VALUE.exec(word) ?? [];
    if (letter !== undefined) options.push([letter, attached === '' ? (rest.next().value ?? '') : attached]);
    else options.push(word.startsWith('-') ? [word.slice(1), ''] : ['', word]);
  }
  return options;
}
