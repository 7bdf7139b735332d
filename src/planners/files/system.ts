import type { HostTraits } from '../../facts/host-traits.ts';
import type { Reported } from '../../model/reported.ts';
import type { ClusterScoped } from '../../model/scope.ts';
import { INPUTS_DIR, RECORD_INPUTS } from '../../shell/remote-paths.ts';
import type { NodeFile } from '../documents/patches.ts';
import { ADOPTED_REMARK } from '../../facts/adoption/adoption-record.ts';
import { isNameLine, nameLines } from '../../facts/machine/host-names.ts';
import type { HostNames } from '../../model/node-system.ts';

/** Modules that containers and their network need. A machine that is a container uses those of its host. */
const MODULES = ['overlay', 'br_netfilter', 'nf_conntrack'] as const;

const SYSCTLS = { 'net.ipv4.ip_forward': '1', 'net.bridge.bridge-nf-call-iptables': '1' } as const;

/**
 * Drop-ins run this script at each start of a unit, also at boot.
 * It records the unit's input files, one per line (`facts/unit-inputs.ts` has the format).
 */
const RECORDER = `#!/bin/sh
# Written by kubewright. record-inputs UNIT FILE...: notes what a unit is started with.
set -eu
unit=$1; shift
mkdir -p ${INPUTS_DIR}
for file; do
  if [ -L "$file" ]; then printf '%s link:%s\\n' "$file" "$(readlink "$file")"
  elif [ -f "$file" ]; then sum=$(sha256sum < "$file"); printf '%s %s\\n' "$file" "\${sum%% *}"
  else printf '%s absent\\n' "$file"; fi
done > "${INPUTS_DIR}/$unit.new"
mv "${INPUTS_DIR}/$unit.new" "${INPUTS_DIR}/$unit"
`;

export const recorderFile: NodeFile = { path: RECORD_INPUTS, mode: '755', text: RECORDER };

export function wantedModules({ platform }: HostTraits): readonly string[] {
  return platform.container === 'none' ? MODULES : [];
}

/** All settings that an observation must read. */
export const sysctlNames = Object.keys(SYSCTLS);

/** In a container, kernel settings without a namespace are those of the host. So only existing ones are set. */
export function wantedSysctls({ platform, sysctls }: HostTraits): readonly (readonly [name: string, value: string])[] {
  return Object.entries(SYSCTLS).filter(([name]) => platform.container === 'none' || sysctls[name] !== undefined);
}

export function kernelFiles(facts: HostTraits): readonly NodeFile[] {
  const modules = wantedModules(facts);
  const sysctls = wantedSysctls(facts);
  return [
    ...(modules.length === 0
      ? []
      : [
          {
            path: '/etc/modules-load.d/kubewright.conf',
            mode: '644',
            text: `# Written by kubewright.\n${modules.join('\n')}\n`,
          },
        ]),
    {
      path: '/etc/sysctl.d/90-kubewright.conf',
      mode: '644',
      text: `# Written by kubewright.\n${sysctls.map(([name, value]) => `${name} = ${value}\n`).join('')}`,
    },
  ];
}

export const HOSTS_FILE = '/etc/hosts';
const HOSTS_MARK = "# kubewright: the API endpoint, served by this machine's own proxy";

/** The host name of the API endpoint, from a cluster file or from an existing cluster. */
export type EndpointHost = ClusterScoped<string> | Reported<'host'>;

/** Adds the endpoint's line to `/etc/hosts` and keeps everything else. The line never changes. */
export function hostsText(now: string, endpoint: { readonly host: EndpointHost }): string {
  const wanted = `127.0.0.1 ${endpoint.host} ${HOSTS_MARK}`;
  if (endpointsIn(now).length === 1 && now.split('\n').includes(wanted)) return now;
  const lines = now.split('\n').filter((line) => !line.endsWith(HOSTS_MARK));
  while (lines.at(-1) === '') lines.pop();
  return [...lines, wanted, ''].join('\n');
}

/** Gives the text the lines of `os.hosts`. They follow the machine's own, which so keep the name of each address. */
export function withNames(now: string, names: HostNames | undefined): string {
  const [lines, wanted] = [now.split('\n'), nameLines(names)];
  if (lines.filter(isNameLine).join('\n') === wanted.join('\n')) return now;
  const others = lines.filter((line) => !isNameLine(line));
  if (others.at(-1) === '') others.pop();
  return [...others, ...wanted, ''].join('\n');
}

const LOCALHOST_MARK = '# kubewright: kubeadm and the health checks need this name';
const HAS_LOCALHOST = /^[ \t]*127(\.\d+){3}([ \t]+[^\s#]+)*?[ \t]+localhost(?![^\s#])/im;

/**
 * Adds `localhost` if no line gives it an IPv4 loopback address.
 * It comes first, because the first line of an address decides its name.
 */
export function withLocalhost(now: string): string {
  return HAS_LOCALHOST.test(now) ? now : `127.0.0.1 localhost ${LOCALHOST_MARK}\n${now}`;
}

/** `/etc/hosts` without kubewright's lines. */
export function withoutEndpoint(now: string): string {
  return now
    .split('\n')
    .filter((line) => !line.endsWith(HOSTS_MARK) && !line.endsWith(LOCALHOST_MARK) && line !== ADOPTED_REMARK)
    .filter((line) => !isNameLine(line))
    .join('\n');
}

/** Endpoints of kubewright's clusters that the file names. */
export function endpointsIn(text: string): readonly string[] {
  return text.split('\n').flatMap((line) => (line.endsWith(HOSTS_MARK) ? [line.split(' ')[1] ?? ''] : []));
}
