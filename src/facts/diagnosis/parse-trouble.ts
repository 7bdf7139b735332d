import { NO_ADMIN } from '../api/api-login.ts';
import { fieldsOf, linesOf, sectionsOf, type Sections } from '../observe/sections.ts';
import { parseListeners } from '../preflight/parse-preflight.ts';
import { plainLine } from './plain-line.ts';
import type {
  BadCondition,
  ClusterWarning,
  DiskRoom,
  EndedContainer,
  KubeletFlagSource,
  ServiceState,
  TroubleFacts,
} from './trouble-facts.ts';
import { UNANSWERED } from './trouble-script.ts';

const KIBIBYTE = 1024;

const OF_NODE = {
  services: 'services',
  kubeletlog: 'kubelet log',
  runtimelog: 'containerd log',
  containers: 'containers',
  disks: 'disks',
  inodes: 'inodes',
  sockets: 'ports',
  kubeletflags: 'kubelet flags',
};
const OF_CLUSTER = { warnings: 'Warning events', conditions: 'node conditions' };

/**
 * Reads the answer to `TROUBLE_SCRIPT` and `TROUBLE_READS`. If a question has no answer, its fact is empty.
 * Throws `remote-failed` if the text is not such an answer.
 */
export function parseTrouble(answer: string, fromApi?: Sections): TroubleFacts {
  const sections = sectionsOf(answer, fromApi);
  const lines = (name: string): readonly string[] => linesOf(sections.get(name) ?? '');
  const sockets = lines('sockets');
  const isLate = (name: string): boolean => lines(`${name}.error`).includes(UNANSWERED);
  const isUnread = (name: string): boolean => lines(`${name}.error`).some((why) => why !== NO_ADMIN);
  const late = Object.entries(OF_NODE).flatMap(([name, words]) => (isLate(name) ? [words] : []));
  const unread = Object.entries(OF_CLUSTER).flatMap(([name, words]) => (isUnread(name) ? [words] : []));
  const [since = ''] = lines('since');
  return {
    services: Object.fromEntries((sections.get('services') ?? '').split('\n\n').flatMap(parseService)),
    kubeletLog: lines('kubeletlog').map(plainLine),
    runtimeLog: lines('runtimelog').map(plainLine),
    ended: parseContainers(lines('containers')),
    disks: lines('disks').flatMap(parseDisk),
    withoutInodes: lines('inodes')
      .flatMap(parseDisk)
      .flatMap(({ mountPoint, availableBytes, sizeBytes }) =>
        sizeBytes > 0 && availableBytes === 0 ? [mountPoint] : [],
      ),
    listeners: parseListeners((kind) =>
      sockets.filter((line) => line.startsWith(`${kind}|`)).map((line) => line.slice(kind.length + 1)),
    ),
    kubeletFlags: lines('kubeletflags').flatMap(parseFlag),
    warnings: lines(isUnread('warnings') ? 'systemwarnings' : 'warnings')
      .filter((line) => line >= since)
      .map(parseWarning),
    conditions: lines('conditions').map(parseCondition).filter(isReported),
    ...(late.length > 0 && { late }),
    ...(unread.length > 0 && { unread }),
  };
}

function parseService(block: string): readonly (readonly [name: string, state: ServiceState])[] {
  const fields = new Map(
    linesOf(block).map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  );
  const of = (name: string): string => fields.get(name) ?? '';
  if (of('Id') === '') return [];
  return [
    [
      of('Id'),
      {
        load: of('LoadState'),
        // During a boot, a unit is inactive until its job has its turn. Nobody has stopped it.
        active: of('ActiveState') === 'inactive' && of('Job') !== '' ? 'activating' : of('ActiveState'),
        sub: of('SubState'),
        result: of('Result'),
        restarts: Number(of('NRestarts')) || 0,
      },
    ],
  ];
}

/**
 * Lines are `running|NAME`, or `ended|NAME|EXIT|REASON|LOG` followed by `log|LINE`. The newest container comes first.
 */
function parseContainers(lines: readonly string[]): readonly EndedContainer[] {
  const seen = new Set(
    lines.filter((line) => line.startsWith('running|')).map((line) => line.slice('running|'.length)),
  );
  return lines.flatMap((line, index) => {
    const [kind, name = '', exitCode = '', reason = ''] = fieldsOf(line, 5);
    if (kind !== 'ended' || seen.has(name)) return [];
    seen.add(name);
    const rest = lines.slice(index + 1);
    const end = rest.findIndex((next) => !next.startsWith('log|'));
    const log = rest.slice(0, end < 0 ? rest.length : end).map((said) => plainLine(said.slice('log|'.length)));
    return [{ name: plainLine(name), exitCode: Number(exitCode) || 0, reason: plainLine(reason), log }];
  });
}

/** `df -P`: DEVICE SIZE USED AVAILABLE PERCENT MOUNTPOINT, sizes in KiB or numbers of files. */
function parseDisk(line: string): readonly DiskRoom[] {
  const [, size, available, mountPoint = ''] = /^\S+\s+(\d+)\s+\d+\s+(\d+)\s+\S+\s+(\/.*)$/.exec(line) ?? [];
  return mountPoint === ''
    ? []
    : [{ mountPoint, availableBytes: Number(available) * KIBIBYTE, sizeBytes: Number(size) * KIBIBYTE }];
}

function parseFlag(line: string): readonly KubeletFlagSource[] {
  const [, file = '', flag = ''] = /^(\/[^:]*):(--[a-z0-9-]+)$/.exec(line) ?? [];
  return file === '' ? [] : [{ file, flag }];
}

function parseWarning(line: string): ClusterWarning {
  const [, object = '', reason = '', message = ''] = fieldsOf(line, 4);
  return { object: plainLine(object), reason: plainLine(reason), message: unquoted(message) };
}

/**
 * If a kubelet is silent, the cluster sets all its conditions to Unknown. That says nothing about its disk or memory.
 */
const isReported = ({ type, reason }: BadCondition): boolean =>
  type === 'Ready' || !['NodeStatusUnknown', 'NodeStatusNeverUpdated'].includes(reason);

function parseCondition(line: string): BadCondition {
  const [node = '', type = '', reason = '', message = ''] = fieldsOf(line, 4);
  return { node, type, reason: plainLine(reason), message: unquoted(message) };
}

/** Removes the quoting from a text. */
function unquoted(text: string): string {
  return plainLine(
    text
      .replace(/^"|"$/g, '')
      .replaceAll(/\\[nrt]/g, ' ')
      .replaceAll(/\\(["\\])/g, '$1'),
  );
}
