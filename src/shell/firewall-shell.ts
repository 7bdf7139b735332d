/** Succeeds if ufw filters packets. Its unit is "active (exited)" also while ufw is off, which is the default of Ubuntu. On Debian, it is inactive until the first boot after `ufw enable`. */
export const IS_UFW_ACTIVE = `{ grep -qsiE '^ENABLED=["'"'"']?yes' /etc/ufw/ufw.conf && { systemctl is-active -q ufw.service || iptables -S ufw-user-input > /dev/null 2>&1; }; }`;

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

/** Prints what each zone admits, one entry a line. Interfaces and rules that reject are left out, because Docker, libvirt and fail2ban set them again by themselves. */
const admitted = (flag: string): string =>
  `firewall-cmd ${flag} --list-all-zones | awk '/^[^ \\t]/ { zone = $1 } $1 ~ /^(services|ports|sources):$/ { for (i = 2; i <= NF; i++) print zone, $1, $i } $1 == "rule" && / accept/ { $1 = $1; print zone, $0 }'`;

/** A reload drops what is not permanent. That may be the rule for SSH, so the script fails instead. */
export const RELOAD_FIREWALLD = `{
  lost=$(${admitted('')} | grep -vxF "$(${admitted('--permanent')})" || :)
  [ -z "$lost" ] || { printf '%s\\n' "$lost" 'firewalld would lose these rules in a reload. Keep them with firewall-cmd --runtime-to-permanent, or drop them with firewall-cmd --reload'; exit 1; }
  firewall-cmd --reload
}`;

/** Removes all of kubewright's rules, also if ufw is off by now. A line has ACTION PROTOCOL PORT TO SOURCE-PORT FROM DIRECTION COMMENT. */
export const UFW_RULES_AWAY = `rules=$(${PRINT_UFW_RULES} | sed -n 's/^### tuple ### \\(.*\\) ${UFW_MARK}$/\\1/p')
printf '%s\\n' "$rules" | while read -r action protocol port to _ from _; do
  case $action in
    allow) if [ "$port" = any ]; then set --; else set -- port "$port"; fi; ufw delete allow proto "$protocol" from "$from" to "$to" "$@" < /dev/null ;;
    route:allow) ufw route delete allow from "$from" to "$to" < /dev/null ;;
  esac
done`;
