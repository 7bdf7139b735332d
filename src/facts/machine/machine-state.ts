import { partsOfRule, sortedRules, type Firewall, type FirewallRule } from '../../model/firewall-rules.ts';
import {
  IS_FIREWALLD_ACTIVE,
  IS_UFW_ACTIVE,
  POLICIES,
  PRINT_UFW_RULES,
  UFW_MARK,
  ZONED_RANGES,
} from '../../shell/firewall-shell.ts';
import { HAS_SELINUX_MODULE, PROGRAMS_DIR, SELINUX_MODE } from '../../shell/machine-shell.ts';
import { linesOf } from '../observe/sections.ts';

/** The rules of an active firewall that have the form of kubewright's. */
export interface FirewallFact {
  readonly own: readonly FirewallRule[];
  /** The user made these. kubewright neither repeats nor removes them. */
  readonly others: readonly FirewallRule[];
}

/** The parts of a machine that `spec.machines` lets kubewright change. */
export interface MachineState {
  /** Only active ones. */
  readonly firewalls: { readonly [F in Firewall]?: FirewallFact };
  readonly selinux: 'disabled' | 'permissive' | 'enforcing';
  /** kubewright's module of SELinux is installed, and all its programs have their label. */
  readonly isLabelled: boolean;
}

/**
 * One call of firewall-cmd lists all policies, because each call starts Python.
 * Only the name of a policy is not indented.
 */
const OWN_RICH_RULES =
  `awk '/^[^ \\t]/ { own = $1 ~ /^(${Object.values(POLICIES).join('|')})$/ } own && ` +
  `$1 == "rule" { $1 = $1; print "firewalld|" $0 }'`;

/** Shell that prints what `parseMachineState` reads. It changes nothing. */
export const MACHINE_STATE = `${IS_UFW_ACTIVE} \
&& { echo 'active|ufw'; ${PRINT_UFW_RULES} | sed -n 's/^### tuple ### /ufw|/p'; }
${IS_FIREWALLD_ACTIVE} && { echo 'active|firewalld'
  firewall-cmd --list-all-policies | ${OWN_RICH_RULES}; ${ZONED_RANGES} | sed 's/^/zoned|/'; }
[ -e ${SELINUX_MODE} ] && {
  printf 'selinux|%s\\n' "$(cat ${SELINUX_MODE})"
  ${HAS_SELINUX_MODULE} && [ -z "$(restorecon -inRv ${PROGRAMS_DIR})" ] && echo 'labelled|yes'
}`;

export function parseMachineState(text: string): MachineState {
  const lines = linesOf(text);
  const of = (kind: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${kind}|`) ? [line.slice(kind.length + 1)] : []));
  const isOwn = (tuple: string): boolean => tuple.endsWith(` ${UFW_MARK}`);
  const ufw = {
    own: rulesIn(of('ufw').filter(isOwn), ufwRule),
    others: rulesIn(
      of('ufw').filter((tuple) => !isOwn(tuple)),
      ufwRule,
    ),
  };
  // Without a zone for their range, the rule does not reach the packets of pods.
  const isInEffect = (rule: FirewallRule): boolean =>
    !rule.startsWith('forward from ') || of('zoned').some((range) => rule === `forward from ${range}`);
  const [mode] = of('selinux');
  return {
    firewalls: {
      ...(of('active').includes('firewalld') && {
        firewalld: { own: rulesIn(of('firewalld'), richRule).filter(isInEffect), others: [] },
      }),
      ...(of('active').includes('ufw') && { ufw }),
    },
    selinux: mode === undefined ? 'disabled' : mode === '1' ? 'enforcing' : 'permissive',
    isLabelled: of('labelled').length > 0,
  };
}

function rulesIn(lines: readonly string[], read: (line: string) => string): readonly FirewallRule[] {
  return sortedRules(lines.map(read).filter((rule) => partsOfRule(rule) !== undefined));
}

const isAnywhere = (range: string | undefined): boolean => range === '0.0.0.0/0' || range === '::/0';

/**
 * ACTION PROTOCOL PORT TO SOURCE-PORT FROM DIRECTION.
 * An action that logs has a suffix, and a rule for one interface has it in its direction.
 */
function ufwRule(tuple: string): string {
  const [action = '', protocol, port, to, sourcePort, from, direction] = tuple.split(' ');
  if (sourcePort !== 'any' || direction !== 'in') return '';
  if (/^allow(_|$)/.test(action)) {
    if (isAnywhere(to)) return `${packetsOf(protocol, port)} from ${from}`;
    return `${protocol} ${port}` === 'any any' ? `all from ${from} to ${to}` : '';
  }
  if (!/^route:allow(_|$)/.test(action) || protocol !== 'any' || port !== 'any') return '';
  if (isAnywhere(to)) return `forward from ${from}`;
  return isAnywhere(from) ? `forward to ${to}` : '';
}

/** With an old ufw, kubewright admits VRRP by a rule for all protocols. */
const packetsOf = (protocol = '', port = ''): string =>
  port === 'any' && ['vrrp', 'any'].includes(protocol) ? 'vrrp' : `${port.replace(':', '-')}/${protocol}`;

function richRule(line: string): string {
  const [, peer, carried] =
    /^rule family="ipv4" source address="([^"]+)" protocol value="(vrrp|4)" accept$/.exec(line) ?? [];
  if (peer !== undefined) return `${carried === '4' ? 'ipip' : 'vrrp'} from ${peer}`;
  const [, from, to] =
    /^rule family="ipv[46]" source address="(\S+)" destination address="(\S+)" accept$/.exec(line) ?? [];
  if (to !== undefined) return `all from ${from} to ${to}`;
  const [, side, range, port, protocol] =
    new RegExp(
      '^rule family="ipv[46]" (source|' +
        String.raw`destination) address="([^"]+)" (?:port port="([\d-]+)" protocol="(\w+)" )?accept$`,
    ).exec(line) ?? [];
  if (side === undefined) return '';
  return `${port === undefined ? 'forward' : `${port}/${protocol}`} ${side === 'source' ? 'from' : 'to'} ${range}`;
}
