import { CA_FILES } from '../../facts/ca-rotation.ts';
import { RENEWAL_MARK } from '../../facts/expiring-certificates.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { fileKey } from '../../facts/keys.ts';
import { KUBELET_CONFIG, KUBERNETES_DIR, manifestPath, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { configuredVersionKey, podImageKey, withConfiguredVersion } from '../../facts/node-versions.ts';
import type { Content } from '../../plan/plan.ts';
import { quote } from '../../shell/quote.ts';
import { STATE_DIR, UPGRADE_DIR } from '../../shell/remote-paths.ts';
import { restartOf } from '../disruption.ts';
import { inputsOf, type Kind } from '../kind.ts';
import { withCluster, withHost } from '../predict.ts';
import { HIDE_CLUSTER_INFO } from './cluster-info-access.ts';
import { healthShell } from './component-running.ts';
import type { CertificateTerms } from './issue-shell.ts';
import { RESTART_KUBE_VIP } from './kube-vip.ts';
import { kubeadmConfigShell } from './kubeadm-config-shell.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm-shell.ts';
import { MEMBER_PATCHES, memberPatchesShell } from './member-patches-shell.ts';
import { mirrorPodsShell, mirrorPodWrites } from './mirror-pods-shell.ts';
import { nodeWorksShell } from './node-works-shell.ts';
import { issueCertificates, STOP_OLD_CLIENTS } from './renewal-shell.ts';
import { proofShell, READY_SECONDS, watchShell, type UpgradedPod } from './upgrade-proof-shell.ts';
import { canBeWoken, wakePodShell, wakeWrite } from './wake-pod-shell.ts';
import { STATIC_POD_SHELL } from '../../shell/component-shell.ts';
import { AWAIT_LEADERS } from './await-leaders.ts';
import { deleting } from '../deleting.ts';
import { deletion, untried } from '../writes/script-writes.ts';
import { upgradeWrites } from '../writes/other-senders.ts';
import type { ScriptWrite } from '../effects.ts';

/** The static pods of this control plane have the version, and work. */
export interface KubeadmUpgradedAction {
  readonly kind: 'kubeadm-upgraded';
  /** cluster-info stays private. */
  readonly hidesClusterInfo?: true;
  /** Objects that kubeadm creates again, although somebody has deleted them. As `kind/name`. */
  readonly deletes?: readonly string[];
  readonly node: string;
  /** With its leading `v`. */
  readonly version: string;
  /** This control plane comes first. kubeadm then also changes the version that it keeps for the cluster. */
  readonly isFirst: boolean;
  /** etcd is only proven. It has its version already, and the configuration tells kubeadm to leave it alone. */
  readonly pods: readonly UpgradedPod[];
  readonly terms: CertificateTerms;
  /** The kubelet has its version already, and nothing would restart it with a rewritten configuration. */
  readonly isRollback?: true;
  /** An UpgradeConfiguration. */
  readonly config: Content;
}

/** kubeadm waits up to 5 minutes for each static pod, and as long again if it puts the old ones back. */
const MOST_SECONDS = 3000;

/**
 * Removes the copies that `kubeadm upgrade` leaves.
 * After a failed upgrade of an earlier kubewright, they contain etcd's data, and with it all Secrets.
 */
const REMOVE_COPIES = `rm -rf ${KUBERNETES_DIR}/tmp/kubeadm-*`;

const verb = ({ isFirst }: Pick<KubeadmUpgradedAction, 'isFirst'>): string =>
  isFirst ? 'upgrade apply --yes' : 'upgrade node';

/** Phases of `kubeadm upgrade` that change the static pods. */
const OF_PODS: readonly string[] = ['preflight', 'control-plane'];
/**
 * The other phases, which both commands have. `kubeconfig` runs each time, because kubeadm hides it and may drop it.
 * It does no harm.
 */
const OF_NODE: readonly string[] = ['kubelet-config', 'post-upgrade'];
/** Of the first control plane only. They change what all nodes share. */
const OF_CLUSTER: readonly string[] = ['upload-config', 'bootstrap-token'];

function kubeadmShell(action: Pick<KubeadmUpgradedAction, 'isFirst'>, skipped: readonly string[] = []): string {
  // The flag replaces the list in the configuration, which leaves the add-ons to their own step.
  const skip = skipped.length === 0 ? '' : ` --skip-phases=${[...skipped, 'addon'].join(',')}`;
  return `${CLEAN_ENVIRONMENT} kubeadm ${verb(action)} --config "$KW_IN/kubeadm.yaml"${skip}`;
}

/** Shell that runs `kubeadm upgrade` on a worker. */
export function upgradeShell(config: Content): string {
  return `${kubeadmConfigShell(config)}\n${kubeadmShell({ isFirst: false })}\n${REMOVE_COPIES}`;
}

const changed = (pods: readonly UpgradedPod[]): readonly UpgradedPod[] => pods.filter(({ name }) => name !== 'etcd');

const serversOf = ({ pods }: KubeadmUpgradedAction): readonly UpgradedPod[] =>
  pods.filter(({ name }) => name === 'kube-apiserver');

const writtenBy = ({ pods, isRollback }: KubeadmUpgradedAction): readonly string[] => [
  ...(isRollback ? [] : [KUBELET_CONFIG]),
  ...changed(pods).map(({ name }) => manifestPath(name)),
];

export const upgradeProbe = { probe: 'file', path: UPGRADE_DIR, text: false } as const;

/**
 * Keeps the old manifests on the disk. After a power cut, some are new already,
 * and their copies from the earlier run stay.
 */
function keepShell(pods: readonly UpgradedPod[]): string {
  const keep = ({ name, image }: UpgradedPod): string =>
    `f=${manifestPath(name)}; [ ! -s "$f" ] || ` +
    // The image of a release candidate starts with the name of the release's image.
    `{ grep -qwF ${quote(image)} "$f" && ! grep -qF ${quote(`${image}-rc.`)} "$f"; } || ` +
    `{ cp -p "$f" ${UPGRADE_DIR}/; sync "${UPGRADE_DIR}/\${f##*/}"; }`;
  return [`(umask 077; mkdir -p ${UPGRADE_DIR})`, ...changed(pods).map(keep), `sync ${UPGRADE_DIR} ${STATE_DIR}`].join(
    '\n',
  );
}

/**
 * kubeadm restores the old static pods only if a new one is not created.
 * It does not notice one that ends again and again.
 */
function restoreShell({ node, version, pods }: KubeadmUpgradedAction): string {
  const server = changed(pods).find(({ name }) => name === 'kube-apiserver')?.health;
  return [
    "printf '%s does not work on %s with %s. kubewright restores the old static pods, except etcd. " +
      `Its messages:\\n' "$failed" ${quote(node)} ${version}`,
    'for c in $(crictl ps -a -q -l --name "^$failed\\$"); do { crictl inspect -o go-template --template ' +
      `'{{.status.reason}} {{.status.message}}' "$c" | grep StartError || :; crictl logs --tail 200 "$c"; } 2>&1 | ` +
      "grep -E '^[EF][0-9]{4}|[Ee]rror|[Uu]nknown|[Ii]nvalid' | tail -n 4 | cut -c 1-400; done",
    `for f in ${UPGRADE_DIR}/*.yaml; do to=${manifestPath('kube-apiserver').replace(/[^/]*$/, '')}; ` +
      'beside=$to.${f##*/}.kubewright-new; cp -p "$f" "$beside"; sync -d "$beside"; mv -f "$beside" "$to${f##*/}"; done',
    ...(server === undefined
      ? []
      : [
          `is_ready() { ${healthShell(server)}; }; ` +
            `kw_until ${READY_SECONDS} 'the old API server to be ready again' is_ready`,
          'kw_withdraw_report',
        ]),
    'kw_end_renewal',
    `rm -rf ${UPGRADE_DIR}`,
    // The kubelet reports only to its own API server, so the node may be NotReady by now.
    // The next run would refuse to upgrade it.
    nodeWorksShell(node, []),
    `kw_pause=2 kw_until ${READY_SECONDS} ${quote(`${node} to be Ready again`)} works || ` +
      `printf '%s: %s\\n' ${quote(node)} "$why"`,
    'exit 1',
  ].join('\n  ');
}

const HAS_CA_KEYS = CA_FILES.map((name) => `[ -f ${PKI_DIR}/${name}.key ]`).join(' && ');

/**
 * Renews the certificates. Like kubeadm, it skips that without the keys of the CAs.
 * `kw_end_renewal` restarts their readers, unless the upgrade has done so.
 */
const renewShell = (terms: CertificateTerms): string => `if ${HAS_CA_KEYS}; then
${issueCertificates(terms)}
fi
kw_end_renewal() {
[ -e ${RENEWAL_MARK} ] || return 0
${STATIC_POD_SHELL}
${STOP_OLD_CLIENTS}
${RESTART_KUBE_VIP}
rm -f ${RENEWAL_MARK}
}`;

/**
 * Lets kubeadm replace the static pods, and watches it. kubeadm would wait five minutes for an API server that does not
 * start, and would not report why.
 */
function podsShell(action: KubeadmUpgradedAction): string {
  const servers = serversOf(action);
  return [
    ...servers.map((pod) => mirrorPodsShell(action.node, action.version, pod)),
    `${kubeadmShell(action, [...OF_NODE, ...(action.isFirst ? OF_CLUSTER : [])])} &`,
    'upgrader=$!',
    'while kill -0 "$upgrader" 2> /dev/null; do',
    ...servers.map(
      (pod) =>
        `  ${watchShell(pod)}; if kw_crashes; then kill "$upgrader" || :; ` +
        `wait "$upgrader" 2> /dev/null || :; ${REMOVE_COPIES}; kw_restore; fi\n  kw_report_pods`,
    ),
    ...action.pods.map(({ name }) => `  ${wakePodShell(name, `${name}-${action.node}`)}`),
    '  sleep 1',
    'done',
    'wait "$upgrader"',
  ].join('\n');
}

const deletionsOf = ({ hidesClusterInfo, deletes: words }: KubeadmUpgradedAction): readonly ScriptWrite[] => [
  ...(hidesClusterInfo ? [HIDE_CLUSTER_INFO] : []),
  ...(words ? [untried('its objects do not exist yet', deletion({ words, tried: [] }, '--ignore-not-found'))] : []),
];

export const kubeadmUpgradedKind: Kind<KubeadmUpgradedAction> = {
  words: ({ node, version, isRollback }) =>
    `${isRollback ? 'roll back' : 'upgrade'} the control plane of ${node} to ${version} with kubeadm`,
  effects: {
    overwrites: (action) => writtenBy(action).map((path) => ({ path, isOfUpgrade: true })),
    disrupts: ({ pods }) => restartOf(...pods.map(({ name }) => name)),
    writes: (action) => [
      upgradeWrites(action.node, action.isFirst),
      ...serversOf(action).flatMap((server) => mirrorPodWrites(action.node, server)),
      ...action.pods.flatMap(({ name }) => (canBeWoken(name) ? [wakeWrite(`${name}-${action.node}`)] : [])),
      ...deletionsOf(action),
    ],
  },
  details: (action) => ({
    command: `kubeadm ${verb(action)} --config kubeadm.yaml`,
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: action.config },
    restarts: changed(action.pods)
      .map(({ name }) => name)
      .join(', '),
  }),
  probes: ({ pods }) => [
    upgradeProbe,
    ...pods.map(({ name }) => ({ probe: 'file', path: manifestPath(name), text: true }) as const),
  ],
  progress: ({ version, isFirst, pods }, reading) => {
    const images = changed(pods).map(({ name, image }) => ({ image, fact: reading.read(podImageKey(name)) }));
    const configured = reading.read(configuredVersionKey);
    if (configured.state !== 'known' || images.some(({ fact }) => fact.state !== 'known')) return 'unknown';
    const kept = reading.read(fileKey(UPGRADE_DIR));
    if (kept.state === 'known' && kept.value.type === 'directory') return 'absent';
    // An earlier step of this plan writes a manifest without an image yet, and it will have this one.
    const areNew = images.every(
      ({ image, fact }) => fact.state === 'known' && (fact.value === image || fact.value === undefined),
    );
    return areNew && (!isFirst || configured.value === version) ? 'done' : 'absent';
  },
  lasts: () => ({ mostSeconds: MOST_SECONDS }),
  script: (action) => ({
    shell: [
      ...(action.isFirst ? [AWAIT_LEADERS] : []),
      memberPatchesShell(),
      kubeadmConfigShell(action.config),
      keepShell(action.pods),
      proofShell(action),
      `kw_restore() {\n  ${restoreShell(action)}\n}`,
      renewShell(action.terms),
      podsShell(action),
      // The copies must be gone before the proof, which may fail or be cut off.
      REMOVE_COPIES,
      'kw_works || kw_restore',
      // What all nodes share changes only now. So the version that does not work reaches no other node.
      kubeadmShell(action, [...OF_PODS, ...(action.isRollback ? ['kubelet-config'] : [])]),
      ...deletionsOf(action).map(({ command }) => deleting(command)),
      'kw_end_renewal',
      `${REMOVE_COPIES} ${MEMBER_PATCHES} ${UPGRADE_DIR}`,
    ].join('\n'),
    inputs: inputsOf(action.config),
  }),
  predict: (action, view) => {
    const { version, isFirst } = action;
    const paths = writtenBy(action);
    const after = withHost(view, ({ files }) => ({
      files: { ...writtenAgain(paths, files), [UPGRADE_DIR]: { type: 'absent' }, [RENEWAL_MARK]: { type: 'absent' } },
    }));
    return isFirst ? withCluster(after, (cluster) => withConfiguredVersion(cluster, version)) : after;
  },
};

/** The files after kubeadm has written some of them again. It keeps their modes. */
export function writtenAgain(paths: readonly string[], files: HostFacts['files']): HostFacts['files'] {
  const written = paths.map((path) => {
    const now = files[path];
    return [
      path,
      {
        type: 'later',
        after: 'kubeadm',
        ...(now !== undefined && 'mode' in now && now.mode !== undefined && { mode: now.mode }),
      },
    ] as const;
  });
  return { ...files, ...Object.fromEntries(written) };
}
