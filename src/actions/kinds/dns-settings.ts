import {
  COREDNS_OBJECT,
  coreDnsStateOf,
  differsIn,
  DNS_FIELDS_ANNOTATION,
  type Resources,
} from '../../facts/coredns-state.ts';
import { clusterKey } from '../../facts/keys.ts';
import { KUBEADM_ADDONS, DNS_SERVICE } from '../../facts/kubeadm-addons.ts';
import type { DnsPlacement } from '../../model/dns.ts';
import { foreign } from '../../model/foreign.ts';
import type { Content, TextRef } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, DRIFTED_EXIT, inputsOf, inputWords, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { coreDnsCreations, createMissingCoreDns } from './coredns-shell.ts';
import { deleting } from '../deleting.ts';
import { workloadRef, coreRef } from '../../facts/writes/api-write.ts';
import { named, planned, entriesFrom, type Body } from '../writes/write-parts.ts';
import { deletion, patch, untried } from '../writes/script-writes.ts';
import { newPods } from '../writes/other-senders.ts';
import type { ScriptWrite } from '../effects.ts';

/**
 * CoreDNS runs with the settings of `spec.dns`. It reads a changed Corefile by itself, but ignores a broken one until
 * its next start. So its pods restart, and if the new ones do not become ready, the old settings come back.
 */
export interface DnsSettingsAction {
  readonly kind: 'dns-settings';
  /** What changes, in words. */
  readonly changes: readonly string[];
  /**
   * `was`: the text that the plan saw. If the cluster has another one, the action fails as drifted.
   * Absent if kubeadm writes it in this run.
   */
  readonly corefile?: { readonly text: string; readonly content: TextRef; readonly was?: string };
  /** A strategic patch for the Deployment, as JSON. */
  readonly patch: TextRef;
  readonly replicas?: number;
  readonly resources?: Resources;
  readonly placement?: DnsPlacement;
  /** The value of the annotation that lists the fields of the file. */
  readonly fields: string;
  /** CoreDNS serves now, so the action waits for its new pods. Otherwise the end of the run does. */
  readonly isProven: boolean;
}

const { workload: WORKLOAD, configMap: CONFIG_MAP } = KUBEADM_ADDONS.coredns;
/** Time for each further pod to become ready. */
const POD_SECONDS = 120;

const system = (...words: readonly Word[]): string => kubectl('-n', 'kube-system', ...words);
const patchWith = (body: Body): ScriptWrite => patch(named(workloadRef(WORKLOAD)), 'strategic', body);

/** Gives the entry the text of the file `$1`. Other entries stay. */
const corefileWrite = (text: string): ScriptWrite =>
  patch(
    named(coreRef('ConfigMap', CONFIG_MAP)),
    'merge',
    entriesFrom(CONFIG_MAP, { Corefile: '"$1"' }, { Corefile: text }),
  );

const restartAt = (time: string): object => ({
  spec: { template: { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': time } } } },
});

/**
 * Not `kubectl rollout restart`: it fails for a paused Deployment and twice in one second, and the new Corefile would
 * then stay without a proof.
 */
const RESTART = patchWith({
  printer: `printf ${quote(JSON.stringify(restartAt('%s')))} "$(date -u +%FT%T.%NZ)"`,
  tried: () => [restartAt('1970-01-01T00:00:00Z')],
});

const ROLLBACK = untried(
  'it undoes a failed action',
  patchWith({ printer: `sed 's/"template":{/&"$patch":"replace",/' "$KW_IN/undo"`, tried: () => [] }),
);

const UNDO =
  'jsonpath={"{"}"metadata":{"{"}"annotations":' +
  `{"{"}"${DNS_FIELDS_ANNOTATION}":"{.metadata.annotations.${DNS_FIELDS_ANNOTATION.replace('.', '\\.')}}"{"}}"},` +
  '"spec":{"{"}"replicas":{.spec.replicas},"template":{.spec.template}{"}}"}';
const PODS =
  'jsonpath={range .items[*]}{.metadata.name} {.status.containerStatuses[0].ready} ' +
  '{.status.containerStatuses[0].restartCount}{"\\n"}{end}';

function corefileShell({ text, content, was }: NonNullable<DnsSettingsAction['corefile']>): readonly string[] {
  const drifted = quote(`the Corefile in ConfigMap ${CONFIG_MAP} has changed since the plan was made`);
  return [
    `put_corefile() {\n${corefileWrite(text).command}\n}`,
    `${system('get', 'configmap/coredns', '-o', 'go-template={{.data.Corefile}}')} > "$KW_IN/corefile"`,
    ...(was === undefined
      ? []
      : [
          `case $(kw_sha "$KW_IN/corefile") in ${sha256(was)} | ${sha256(text)}) ;; ` +
            `*) echo ${drifted}; exit ${DRIFTED_EXIT} ;; esac`,
        ]),
    `put_corefile ${inputWords([content])}`,
  ];
}

/** Fails as soon as a new pod has ended twice. A large Deployment gets more time as long as it gains ready pods. */
const proofShell = (hasCorefile: boolean): string => {
  const failureReason = system(
    'get',
    'pod',
    '-o',
    'jsonpath={.status.containerStatuses[0].lastState.terminated.reason} ' +
      '{.status.conditions[?(@.type=="PodScheduled")].message}{"\\n"}',
  );
  return `new_pods() { ${system('get', 'pods', '-l', 'k8s-app=kube-dns', '-o', PODS)} \
| awk 'FILENAME != "-" { old[$1]; next } !($1 in old)' "$KW_IN/pods" -; }
most=-1
until ${system('rollout', 'status', COREDNS_OBJECT, timeFlag('--timeout', 3))} > /dev/null 2>&1; do
  new_pods > "$KW_IN/new-pods"
  ready=$(grep -c ' true ' "$KW_IN/new-pods" || :)
  [ "$ready" -le "$most" ] || { most=$ready; end=$(($(date +%s) + ${limit(POD_SECONDS)})); }
  failed=$(awk '$2 != "true" && $3 >= 2 { print $1; exit }' "$KW_IN/new-pods")
  [ -n "$failed" ] || [ "$(date +%s)" -ge "$end" ] || continue
  [ -n "$failed" ] || failed=$(awk '$2 != "true" { print $1; exit }' "$KW_IN/new-pods")
  echo 'CoreDNS did not become ready with the settings of spec.dns. kubewright restored the old ones.'
  if [ -n "$failed" ]; then
    { ${system('logs', '--tail=2')} "$failed"; ${failureReason} "$failed"; } 2>&1 | cut -c 1-500
  fi
  ${hasCorefile ? 'put_corefile "$KW_IN/corefile"' : ':'} > /dev/null
  ${ROLLBACK.command} > /dev/null
  exit 1
done`;
};

export const dnsSettingsKind: Kind<DnsSettingsAction> = {
  words: ({ changes }) => `change CoreDNS: ${changes.join(', ')}`,
  effects: {
    writes: ({ corefile, patch: changes, isProven }) => [
      ...(corefile === undefined ? [] : [corefileWrite(corefile.text)]),
      patchWith(planned([changes])),
      ...(corefile === undefined ? [] : [RESTART]),
      newPods([WORKLOAD]),
      ...(isProven ? [ROLLBACK] : []),
    ],
    rewritesPodsOf: ({ resources, placement }) => ((resources ?? placement) === undefined ? [] : [WORKLOAD]),
  },
  details: ({ corefile, patch: changes }) => ({
    file:
      corefile === undefined
        ? {
            path: 'kube-system/Deployment/coredns: patch',
            mode: 'Deployment',
            owner: 'of all nodes',
            content: [changes],
          }
        : {
            path: `${CONFIG_MAP}: Corefile`,
            mode: 'ConfigMap',
            owner: 'of all nodes',
            content: [corefile.content],
            ...(corefile.was !== undefined && { before: corefile.was }),
          },
  }),
  progress: (action, reading) => {
    const { corefile, replicas, resources, fields } = action;
    const isMet = clusterKey(
      `CoreDNS has the settings ${sha256(JSON.stringify([corefile?.text, replicas, resources, fields])).slice(0, 12)}`,
      (cluster) => {
        const now = coreDnsStateOf(cluster);
        if (
          now === undefined ||
          differsIn('replicas', now, action) ||
          differsIn('resources', now, action) ||
          differsIn('placement', now, action)
        )
          return false;
        return now.fields.join(',') === fields && (corefile === undefined || now.corefile === corefile.text);
      },
      String,
    );
    return doneIf(reading.read(isMet));
  },
  lasts: ({ isProven }) => (isProven ? { usualSeconds: 15 } : {}),
  script: ({ corefile, patch: changes, isProven }) => ({
    shell: [
      ...(isProven
        ? [
            `${system('get', COREDNS_OBJECT, '-o', UNDO)} > "$KW_IN/undo"`,
            `${system('get', 'pods', '-l', 'k8s-app=kube-dns', '-o', PODS)} > "$KW_IN/pods"`,
          ]
        : []),
      // A patch that the API server rejects must leave the Corefile as it is.
      ...(corefile === undefined
        ? []
        : [`${patchWith(planned([changes])).command} --dry-run=server > /dev/null`, ...corefileShell(corefile)]),
      patchWith(planned([changes])).command,
      ...(corefile === undefined ? [] : [RESTART.command]),
      ...(isProven ? [proofShell(corefile !== undefined)] : []),
    ].join('\n'),
    inputs: [changes, ...(corefile === undefined ? [] : [corefile.content])],
  }),
  predict: ({ corefile, replicas, fields }, view) =>
    withCluster(view, ({ workloads, configMaps, objects }) => {
      const now = workloads[WORKLOAD] ?? { annotations: {}, desired: 0, ready: 0, podNodes: [] };
      const after = {
        ...now,
        desired: replicas ?? now.desired,
        isRolledOut: false,
        annotations: { ...now.annotations, [DNS_FIELDS_ANNOTATION]: fields },
      };
      return {
        workloads: { ...workloads, [WORKLOAD]: after },
        ...(corefile !== undefined && {
          configMaps: { ...configMaps, [CONFIG_MAP]: { ...configMaps[CONFIG_MAP], Corefile: foreign(corefile.text) } },
        }),
        ...(objects !== undefined && {
          objects: Object.fromEntries(Object.entries(objects).filter(([name]) => name !== COREDNS_OBJECT)),
        }),
      };
    }),
};

/**
 * The service of CoreDNS has this address. kubeadm always gives it the tenth of the service range, and the address of a
 * service cannot change.
 */
export interface DnsAddressAction {
  readonly kind: 'dns-address';
  readonly address: string;
  /** kubeadm's configuration for its phase `addon coredns`. */
  readonly config: Content;
}

const SERVICE = ['-n', 'kube-system', 'service/kube-dns', '--ignore-not-found'] as const;
const OLD_SERVICE_DELETED = deletion(named(coreRef('Service', DNS_SERVICE)), '--ignore-not-found');

const dnsAddressKey = clusterKey(
  'address of the DNS service',
  ({ dnsAddress }) => dnsAddress,
  (address) => address ?? 'not known',
);

export const dnsAddressKind: Kind<DnsAddressAction> = {
  words: ({ address }) => `create the service kube-dns again, with the address ${address}`,
  effects: { writes: ({ address }) => [OLD_SERVICE_DELETED, ...coreDnsCreations(address)] },
  details: () => ({ command: `${kubectl('delete', ...SERVICE)}; ${kubectl('create', '-f', 'kube-dns.yaml')}` }),
  progress: ({ address }, reading) => doneIf(reading.read(dnsAddressKey), (value) => value === address),
  script: ({ address, config }) => ({
    shell: `now=$(${kubectl('get', ...SERVICE, '-o', 'jsonpath={.spec.clusterIP}')})
if [ "$now" != ${quote(address)} ]; then
${deleting(OLD_SERVICE_DELETED.command)}
${createMissingCoreDns(config, address)}
fi`,
    inputs: inputsOf(config),
  }),
  predict: ({ address }, view) => withCluster(view, () => ({ dnsAddress: address })),
};
