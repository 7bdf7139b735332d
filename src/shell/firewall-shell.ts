import { command } from './quote.ts';

/**
 * Succeeds if ufw filters packets. Its unit is "active (exited)" also while ufw is off, which is the default of Ubuntu.
 * On Debian, it is inactive until the first boot after `ufw enable`.
 */
export const IS_UFW_ACTIVE =
  `{ grep -qsiE '^ENABLED=["'"'"']?yes' /etc/ufw/ufw.conf && ` +
  '{ systemctl is-active -q ufw.service || iptables -S ufw-user-input > /dev/null 2>&1; }; }';

export const IS_FIREWALLD_ACTIVE = 'systemctl is-active -q firewalld.service';

/** kubewright's rules have this comment in ufw. Its file of rules shows comments in hexadecimal. */
export const UFW_COMMENT = 'kubewright';
export const UFW_MARK = 'comment=6b756265777269676874';
export const UFW_RULES = '/etc/ufw/user.rules';
export const UFW_IPV6_RULES = '/etc/ufw/user6.rules';
/** Prints the rules of both families. */
export const PRINT_UFW_RULES = `{ cat ${UFW_RULES}; [ ! -e ${UFW_IPV6_RULES} ] || cat ${UFW_IPV6_RULES}; }`;

/** kubewright's policies in firewalld, by the packets that they see. A name has at most 17 characters. */
export const POLICIES = { input: 'kubewright-input', forward: 'kubewright-pods' } as const;

export const HAS_POLICIES = `{ ${IS_FIREWALLD_ACTIVE} && firewall-cmd --get-policies | grep -qw ${POLICIES.input}; }`;

/** Prints the ranges that belong to a zone, one a line. */
export const ZONED_RANGES =
  'firewall-cmd --get-active-zones | ' + `awk '$1 == "sources:" { for (i = 2; i <= NF; i++) print $i }'`;

/**
 * firewalld 2 applies no policy between two interfaces without a zone, such as those of pods (`_ingress_egress_zone` in
 * fw_policy.py). So their range gets the default zone, in which these interfaces are anyway.
 * A zone that the user chose stays.
 */
export const giveZone = (range: string): readonly string[] =>
  [['--permanent'], []].map(
    (when) =>
      `${command('firewall-cmd', ...when, `--get-zone-of-source=${range}`)} > /dev/null 2>&1 || ` +
      command('firewall-cmd', ...when, `--add-source=${range}`),
  );

/** Takes the ranges of pods out of the default zone. The running policy still names them. */
export const TAKE_ZONE = `for range in $(firewall-cmd --policy ${POLICIES.forward} --list-rich-rules 2> /dev/null \
| sed -n 's/.* source address="\\([0-9a-f.:/]*\\)" accept$/\\1/p'); do
  for when in --permanent ''; do ! firewall-cmd -q $when --query-source="$range" \
|| firewall-cmd $when --remove-source="$range"; done
done`;

/**
 * Prints what each zone admits, one entry a line.
 * Interfaces and rules that reject are left out, because Docker, libvirt and fail2ban set them again by themselves.
 */
const admitted = (flag: string): string =>
  `firewall-cmd ${flag} --list-all-zones | awk '/^[^ \\t]/ { zone = $1 } $1 ~ /^(services|ports|sources):$/ { for ` +
  `(i = 2; i <= NF; i++) print zone, $1, $i } $1 == "rule" && / accept/ { $1 = $1; print zone, $0 }'`;

/** A reload drops what is not permanent. That may be the rule for SSH, so the script fails instead. */
export const RELOAD_FIREWALLD = `{
  lost=$(${admitted('')} | grep -vxF "$(${admitted('--permanent')})" || :)
  [ -z "$lost" ] || { printf '%s\\n' "$lost" 'firewalld would lose these rules in a reload. \
Keep them with firewall-cmd --runtime-to-permanent, or drop them with firewall-cmd --reload'; exit 1; }
  firewall-cmd --reload
}`;

/**
 * Removes all of kubewright's rules, also if ufw is off by now.
 * A line has ACTION PROTOCOL PORT TO SOURCE-PORT FROM DIRECTION COMMENT.
 */
export const UFW_RULES_AWAY = `rules=$(${PRINT_UFW_RULES} | sed -n 's/^### tuple ### \\(.*\\) ${UFW_MARK}$/\\1/p')
printf '%s\\n' "$rules" | while read -r action protocol port to _ from _; do
  case $action in
    allow) if [ "$port" = any ]; then set --; else set -- port "$port"; fi
      ufw delete allow proto "$protocol" from "$from" to "$to" "$@" < /dev/null ;;
    route:allow) ufw route delete allow from "$from" to "$to" < /dev/null ;;
  esac
done`;
