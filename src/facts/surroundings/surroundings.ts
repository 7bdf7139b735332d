import { isIPv4Address } from '../../model/ranges.ts';
import { KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { plainLine } from '../diagnosis/plain-line.ts';
import { KUBELET_CONF, KUBELET_CONFIG } from '../kubernetes-paths.ts';
import { OWN_DROP_IN } from '../machine/runtime-config.ts';
import { fieldsOf, linesOf } from '../observe/sections.ts';
import { PACKET_FILTER } from '../preflight/packet-filter.ts';
import { parsePreflight } from '../preflight/parse-preflight.ts';
import type { MemberFacts, PreflightFacts } from '../preflight/preflight-facts.ts';
import { ROUTES, USER_AND_LINKS } from '../preflight/preflight-script.ts';

const END = 'member|yes';
const MOST_DNS_PODS = 4;
/** ext4 keeps this many for its own metadata, so they are free even if root cannot write. */
const UNUSABLE_BLOCKS = 4096;

const QUESTIONS = shellFile('facts/surroundings/surroundings.sh', {
  values: { KUBELET_CONFIG, KUBELET_DROP_IN, RUNTIME_DROP_IN: OWN_DROP_IN },
  shell: { USER_AND_LINKS, ROUTES, PACKET_FILTER },
});

/** The cheap part of preflight's questions, for a machine that has joined. */
export const SURROUNDINGS = `if [ -e ${KUBELET_CONF} ]; then\n${QUESTIONS}\necho '${END}'\nfi`;

/** Nothing if the answer is incomplete. `more`: the output of preflight's other questions. */
export function parseSurroundings(text = '', more = ''): { readonly surroundings?: PreflightFacts } {
  const lines = linesOf(text);
  const preflight = lines.at(-1) === END ? parsePreflight(`${more}\n${text}`) : undefined;
  if (preflight === undefined) return {};
  const of = (kind: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${kind}|`) ? plainLine(line.slice(kind.length + 1)) : []));
  const member: MemberFacts = {
    proxyAgeSeconds: ageOf(of('proxystart')[0]),
    readOnly: of('readonly'),
    full: of('room').flatMap(fullOf),
    settingsOff: of('off'),
    lacksServiceRules: of('proxy').includes('read') && !of('proxy').includes('rules'),
    flannel: {
      ageSeconds: ageOf(of('flanneldstart')[0]),
      hasRoutes: of('flannel').includes('routes'),
      mac: of('flannelmac').find((each) => /^[\da-f:]{17}$/.test(each)),
      hasPlugin: !of('flannel').includes('no-plugin'),
      hasConfig: !of('flannel').includes('no-config'),
      hasSubnet: of('flannel').includes('subnet'),
    },
    dnsPods: of('dnspod').flatMap(dnsPodOf).slice(0, MOST_DNS_PODS),
  };
  return { surroundings: { ...preflight, member } };
}

function ageOf(line = ''): number {
  const [uptime, ticks] = fieldsOf(line, 2);
  return Number(uptime) - Number(ticks) / 100 || 0;
}

/** A file system without a limit has 0 of 0 free. Blocks that are reserved for root count as free. */
function fullOf(line: string): MemberFacts['full'] {
  const [freeBlocks, ofUsers, blocks, freeInodes, inodes, path = ''] = fieldsOf(line, 6);
  if (ofUsers === '0' && Number(freeBlocks) <= UNUSABLE_BLOCKS && blocks !== '0') return [{ path, lacks: 'space' }];
  return freeInodes === '0' && inodes !== '0' ? [{ path, lacks: 'inodes' }] : [];
}

function dnsPodOf(line: string): MemberFacts['dnsPods'] {
  const [address = '', ...nameservers] = line.split(' ');
  return isIPv4Address(address) ? [{ address, nameservers }] : [];
}
