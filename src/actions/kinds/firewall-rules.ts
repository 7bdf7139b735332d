import { firewallKey } from '../../facts/machine/machine-keys.ts';
import {
  familyOfRule,
  partsOfRule,
  PROTOCOL_VALUES,
  sortedRules,
  type Firewall,
  type FirewallRule,
  type RuleParts,
} from '../../model/firewall-rules.ts';
import {
  HAS_POLICIES,
  POLICIES,
  RELOAD_FIREWALLD,
  UFW_COMMENT,
  UFW_IPV6_RULES,
  UFW_MARK,
  UFW_RULES,
  giveZone,
} from '../../shell/firewall-shell.ts';
import { recordState } from '../../shell/machine-shell.ts';
import { command, quote } from '../../shell/quote.ts';
import { count } from '../../util/count.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

/**
 * Changes kubewright's rules in a running firewall. ufw stores them itself. firewalld gets them at boot from the files
 * of its policies, which come first in the step.
 */
export interface FirewallRulesAction extends FirewallChange {
  readonly kind: 'firewall-rules';
}

export interface FirewallChange {
  readonly firewall: Firewall;
  readonly add: readonly FirewallRule[];
  readonly remove: readonly FirewallRule[];
}

const partsOf = (rules: readonly FirewallRule[]): readonly RuleParts[] =>
  rules.flatMap((rule) => partsOfRule(rule) ?? []);

const ufwPorts = (ports: string): string => ports.replace('-', ':');

/** New rules come before the user's, which may deny everything else. */
function ufwCommand(verb: 'prepend' | 'delete', rule: RuleParts): string {
  const comment = verb === 'prepend' ? ['comment', UFW_COMMENT] : [];
  if (rule.chain === 'forward') return command('ufw', 'route', verb, 'allow', rule.side, rule.range, ...comment);
  if ('to' in rule) return command('ufw', verb, 'allow', 'from', rule.range, 'to', rule.to, ...comment);
  if (rule.port === undefined) {
    const [narrow, wide] = [['proto', 'vrrp'], []].map((protocol) =>
      command('ufw', verb, 'allow', ...protocol, 'from', rule.range, ...comment),
    );
    // Old versions of ufw do not know the protocol, and take no number for it.
    return verb === 'prepend'
      ? `${narrow} || ${wide}`
      : `${narrow} || :; ! grep ` +
          `-qF ${quote(` allow any any 0.0.0.0/0 any ${rule.range} in ${UFW_MARK}`)} ${UFW_RULES} || ${wide}`;
  }
  return command(
    'ufw',
    verb,
    'allow',
    'proto',
    rule.protocol,
    'from',
    rule.range,
    'to',
    'any',
    'port',
    ufwPorts(rule.port),
    ...comment,
  );
}

/** A pattern for the rule in the file of ufw. */
function ufwTuple(rule: RuleParts, anywhere: string): string {
  if ('to' in rule) return `allow[^ ]* any any ${rule.to} any ${rule.range}`;
  const fromRange = `${anywhere} any ${rule.range}`;
  if (rule.chain === 'forward')
    return `route:allow[^ ]* any any ${rule.side === 'to' ? `${rule.range} any ${anywhere}` : fromRange}`;
  const packets = rule.port === undefined ? '(vrrp|any) any' : `${rule.protocol} ${ufwPorts(rule.port)}`;
  return `allow[^ ]* ${packets} ${fromRange}`;
}

/** ufw skips a rule without an error if it has one for the same packets with another action. */
function ufwCheck(rule: RuleParts): string {
  const [anywhere, file] = familyOfRule(rule) === 'ipv4' ? ['0.0.0.0/0', UFW_RULES] : ['::/0', UFW_IPV6_RULES];
  const tuple = ufwTuple(rule, anywhere);
  return (
    `grep -qE ${quote(`^### tuple ### ${tuple} in( |$)`)} ${file} || { echo ` +
    quote(`another rule of ufw blocks the same packets. Delete it, to make room for: ${ufwCommand('prepend', rule)}`) +
    '; exit 1; }'
  );
}

function richRule(rule: RuleParts): string {
  if (rule.chain === 'forward')
    return (
      `rule family="${familyOfRule(rule)}" ` +
      `${rule.side === 'from' ? 'source' : 'destination'} address="${rule.range}" accept`
    );
  if ('to' in rule)
    return `rule family="${familyOfRule(rule)}" source address="${rule.range}" destination address="${rule.to}" accept`;
  if (rule.port === undefined)
    return `rule family="ipv4" source address="${rule.range}" protocol value="${PROTOCOL_VALUES[rule.protocol]}" accept`;
  return `rule family="${familyOfRule(rule)}" source address="${rule.range}" port port="${rule.port}" protocol="${rule.protocol}" accept`;
}

/** One call for each policy, because each takes half a second. A rule that is there already causes only a warning. */
function firewalldCommands(verb: 'add' | 'remove', rules: readonly FirewallRule[]): readonly string[] {
  return Object.entries(POLICIES).flatMap(([chain, policy]) => {
    const flags = partsOf(rules).flatMap((rule) =>
      rule.chain === chain ? [`--${verb}-rich-rule=${richRule(rule)}`] : [],
    );
    return flags.length === 0 ? [] : [command('firewall-cmd', '--policy', policy, ...flags)];
  });
}

const podRanges = (rules: readonly FirewallRule[]): readonly string[] =>
  partsOf(rules).flatMap((rule) => (rule.chain === 'forward' && rule.side === 'from' ? [rule.range] : []));

export function firewallCommands({ firewall, add, remove }: FirewallChange): readonly string[] {
  if (firewall === 'firewalld')
    return [
      ...firewalldCommands('add', add),
      ...podRanges(add).flatMap(giveZone),
      ...firewalldCommands('remove', remove),
    ];
  return [
    ...partsOf(add).map((rule) => ufwCommand('prepend', rule)),
    ...partsOf(remove).map((rule) => ufwCommand('delete', rule)),
  ];
}

export const firewallRulesKind: Kind<FirewallRulesAction> = {
  words: ({ firewall, add, remove }) =>
    [
      ...(add.length === 0 ? [] : [`add ${count(add.length, 'rule')}`]),
      ...(remove.length === 0 ? [] : [`remove ${count(remove.length, 'rule')}`]),
    ].join(' and ') + ` in ${firewall}`,
  effects: 'none',
  details: (action) => ({
    command: [
      ...(action.firewall === 'firewalld'
        ? ['firewall-cmd --reload   # only if it has not loaded the policies yet']
        : []),
      ...firewallCommands(action),
    ].join('\n'),
  }),
  probes: () => [{ probe: 'machine' }],
  progress: ({ firewall, add, remove }, reading) => {
    const fact = reading.read(firewallKey(firewall));
    if (fact.state !== 'known') return 'unknown';
    const own = new Set(fact.value?.own);
    return add.every((rule) => own.has(rule)) && !remove.some((rule) => own.has(rule)) ? 'done' : 'absent';
  },
  script: (action) => ({
    shell: [
      recordState(action.firewall),
      // firewalld makes new policies only at a reload. Later changes do without it.
      ...(action.firewall === 'firewalld' ? [`${HAS_POLICIES} || ${RELOAD_FIREWALLD}`] : []),
      ...firewallCommands(action),
      ...(action.firewall === 'ufw' ? partsOf(action.add).map(ufwCheck) : []),
    ].join('\n'),
  }),
  predict: ({ firewall, add, remove }, view) =>
    withHost(view, ({ machine }) => {
      if (machine === undefined) return {};
      const { own = [], others = [] } = machine.firewalls[firewall] ?? {};
      const gone = new Set(remove);
      return {
        machine: {
          ...machine,
          firewalls: {
            ...machine.firewalls,
            [firewall]: { own: sortedRules([...own.filter((rule) => !gone.has(rule)), ...add]), others },
          },
        },
      };
    }),
};
