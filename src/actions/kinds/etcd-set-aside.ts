import { fileKey, platformKey } from '../../facts/keys.ts';
import { CONTROL_PLANE_COMPONENTS, ETCD_DATA, manifestPath } from '../../facts/kubernetes-paths.ts';
import { command, quote } from '../../shell/quote.ts';
import { JOIN_MARK } from '../../shell/remote-paths.ts';
import { STILL_CONTROL_PLANE } from '../../shell/still-control-plane.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

/**
 * The control plane on this machine has stopped for good, because another member of etcd becomes the new cluster. The
 * data of its member and its manifests are kept in a directory.
 * The machine has the mark of an interrupted join, so the next `apply` cleans it and joins it again.
 */
export interface EtcdSetAsideAction {
  readonly kind: 'etcd-set-aside';
  readonly node: string;
  readonly directory: string;
}

const MANIFESTS = CONTROL_PLANE_COMPONENTS.map(manifestPath);
const hasDataKey = platformKey('data of an etcd member', ({ hasEtcdData }) => hasEtcdData);

/** `mv` copies if etcd has a disk of its own. It must not run out of space halfway. */
export const expectSpace = (directory: string): string => `if [ -d ${ETCD_DATA}/member ] \
&& [ "$(stat -c %d ${ETCD_DATA}/member)" != "$(stat -c %d ${quote(directory)})" ]; then
  needed=$(du -sk ${ETCD_DATA}/member | cut -f1); free=$(df -Pk ${quote(directory)} | awk 'END { print $4 }')
  [ "$free" -gt "$needed" ] || { printf 'the data of etcd needs %s kB in %s, \
and %s kB are free\\n' "$needed" ${quote(directory)} "$free"; exit 1; }
fi`;

export const etcdSetAsideKind: Kind<EtcdSetAsideAction> = {
  words: ({ node, directory }) =>
    `stop the control plane of ${node}, and move the data of its etcd member to ${directory}`,
  details: ({ node, directory }) => ({
    command: command('mv', `${ETCD_DATA}/member`, directory),
    restarts: `the control plane of ${node}, which stops until it joins again`,
  }),
  probes: () => MANIFESTS.map((path) => ({ probe: 'file', path, text: false }) as const),
  progress: (_action, reading) => {
    const facts = [reading.read(hasDataKey), ...MANIFESTS.map((path) => reading.read(fileKey(path)))];
    if (facts.some(({ state }) => state !== 'known')) return 'unknown';
    return facts.every(
      (fact) => fact.state === 'known' && (typeof fact.value === 'object' ? fact.value.type === 'absent' : !fact.value),
    )
      ? 'done'
      : 'absent';
  },
  script: ({ directory }) => ({
    shell: [
      STILL_CONTROL_PLANE,
      `(umask 077; mkdir -p ${command(`${directory}/manifests`)})`,
      expectSpace(directory),
      // The mark comes first. If the run dies later, the machine is still known as one that may be cleaned.
      command('kw_ledger', JOIN_MARK, 'mark'),
      `: > ${JOIN_MARK}; sync ${JOIN_MARK}`,
      'kw_still',
      `for file in ${command(...MANIFESTS)}; do ` +
        `[ ! -e "$file" ] || mv -f "$file" ${command(`${directory}/manifests/`)}; done`,
      // A copy that a power failure cut short is worth nothing. The original is still there then.
      `[ ! -d ${ETCD_DATA}/member ] || ` +
        `{ rm -rf ${quote(`${directory}/member`)}; mv ${ETCD_DATA}/member ${quote(`${directory}/`)}; }`,
      'sync',
    ].join('\n'),
    inputs: [],
  }),
  predict: (_action, view) =>
    withHost(view, ({ files }) => ({
      hasEtcdData: false,
      files: { ...files, ...Object.fromEntries(MANIFESTS.map((path) => [path, { type: 'absent' }])) },
    })),
};
