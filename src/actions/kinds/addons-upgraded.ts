import { clusterKey } from '../../facts/keys.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import type { Content } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { doneIf, inputsOf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { dnsImageWrite, upgradeCoreDns } from './coredns-shell.ts';
import { kubeadmConfigShell } from './kubeadm-config-shell.ts';
import { TIMED_KUBEADM } from './kubeadm-shell.ts';
import { resourceOf } from './wait.ts';
import { PATIENCE_SECONDS } from '../../addons/actions/addon-rollouts-shell.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { awaitRollout, rolloutShell, OLD_PODS_DELETED, type FollowsRollouts } from './rollout-shell.ts';
import { workloadRef } from '../../facts/writes/api-write.ts';
import { named, planned } from '../writes/write-parts.ts';
import { patch, newImage } from '../writes/script-writes.ts';
import { newPods, KUBE_PROXY_PHASE, DNS_ROLES_RECONCILED } from '../writes/other-senders.ts';
import type { ScriptWrite } from '../effects.ts';

/** kubeadm's add-ons, CoreDNS and kube-proxy, have the images of this release. */
export interface AddonsUpgradedAction extends FollowsRollouts {
  readonly kind: 'addons-upgraded';
  /** The image of each workload that exists, by `namespace/Kind/name`. */
  readonly images: Readonly<Record<string, string>>;
  /** An UpgradeConfiguration. */
  readonly config: Content;
  /** The configuration with which kubeadm prints the objects of CoreDNS. */
  readonly dnsConfig: Content;
  /**
   * A strategic patch for the DaemonSet of kube-proxy. kubeadm takes none for it, so it follows at once, before the new
   * pods reach a second node.
   */
  readonly kubeProxyPatch?: Content;
  /** kube-proxy gets only its image. kubeadm would take that of the control planes, which are still newer. */
  readonly isRollback?: true;
}

const COREDNS = KUBEADM_ADDONS.coredns.workload;
const KUBE_PROXY = KUBEADM_ADDONS['kube-proxy'].workload;

const PHASE = 'upgrade node phase addon';

const imageOf = (workload: string): string => {
  const [namespace, resource] = resourceOf(workload);
  return kubectl('-n', namespace, 'get', resource, '-o', 'jsonpath={.spec.template.spec.containers[0].image}');
};

/** Such a wait only protects clients. The last step of the run judges the add-ons. */
const awaitOrWarn = (workload: string, words: string): string =>
  `${awaitRollout(workload, PATIENCE_SECONDS)} || echo ${quote(`${OWN_WARNING}${words}`)}`;

const AWAIT_DNS = awaitOrWarn(COREDNS, 'not all replicas of CoreDNS are ready, so lookups of names may fail');
const AWAIT_PROXY = awaitOrWarn(
  KUBE_PROXY,
  'kube-proxy is not ready on all nodes, so services there may lead to pods that have moved',
);

/** The script's own writes for kube-proxy. They follow kubeadm's phase, which a rollback skips. */
function proxyWrites({ images, kubeProxyPatch, isRollback }: AddonsUpgradedAction): readonly ScriptWrite[] {
  const image = isRollback && images[KUBE_PROXY];
  return [
    ...(image === undefined ? [] : [newImage(KUBE_PROXY, 'kube-proxy', image)]),
    ...(kubeProxyPatch === undefined
      ? []
      : [patch(named(workloadRef(KUBE_PROXY)), 'strategic', planned(kubeProxyPatch))]),
  ];
}

function upgradeShell(action: AddonsUpgradedAction): string {
  const { images, config, dnsConfig, isRollback } = action;
  const rollsProxyBack = isRollback === true && KUBE_PROXY in images;
  return [
    rolloutShell(action),
    kubeadmConfigShell(config),
    ...(images[COREDNS] === undefined ? [] : [upgradeCoreDns(dnsConfig, images[COREDNS]), AWAIT_DNS]),
    ...(isRollback ? [] : [`${TIMED_KUBEADM} ${PHASE} kube-proxy --config "$KW_IN/kubeadm.yaml"`]),
    // Pods that fail already do not hold up a rollback.
    ...(rollsProxyBack ? [`note_pods ${KUBE_PROXY}`] : []),
    ...proxyWrites(action).map(({ command }) => command),
    // No API server may go below kube-proxy.
    rollsProxyBack ? awaitRollout(KUBE_PROXY, PATIENCE_SECONDS) : AWAIT_PROXY,
    // kubeadm succeeds without a change if it takes a control plane for an old one.
    ...Object.entries(images).map(
      ([workload, image]) =>
        `[ "$(${imageOf(workload)})" = ${quote(image)} ] || ` +
        `{ echo ${quote(`${workload} does not have the image ${image}`)}; exit 1; }`,
    ),
  ].join('\n');
}

export const addonsUpgradedKind: Kind<AddonsUpgradedAction> = {
  words: ({ images, isRollback }) =>
    `${isRollback ? 'roll back' : 'upgrade'} CoreDNS and kube-proxy: ${Object.values(images).join(', ')}`,
  effects: {
    newImagesOf: ({ images }) => Object.keys(images),
    // An upgrade changes little besides the image, so the present pod stands for the next one.
    rewritesPodsOf: ({ isRollback }) => (isRollback ? [KUBE_PROXY] : []),
    writes: (action) => [
      ...(action.images[COREDNS] === undefined ? [] : [DNS_ROLES_RECONCILED, dnsImageWrite(action.images[COREDNS])]),
      ...(action.isRollback ? [] : [KUBE_PROXY_PHASE]),
      ...proxyWrites(action),
      newPods([COREDNS, KUBE_PROXY]),
      OLD_PODS_DELETED,
    ],
  },
  details: ({ config, isRollback }) =>
    isRollback
      ? { command: 'kubectl -n kube-system set image deployment/coredns daemonset/kube-proxy' }
      : {
          command: `kubectl -n kube-system set image deployment/coredns; kubeadm ${PHASE} kube-proxy --config kubeadm.yaml`,
          file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
        },
  progress: ({ images }, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          `add-ons without ${Object.values(images).join(' ')}`,
          ({ workloads }) =>
            Object.entries(images).flatMap(([name, image]) =>
              workloads[name] === undefined || workloads[name].images?.includes(image) === true ? [] : [name],
            ),
          (names) => names.join(' ') || 'none',
        ),
      ),
      (value) => value.length === 0,
    ),
  lasts: () => ({ followsProgress: true }),
  script: (action) => ({
    shell: upgradeShell(action),
    inputs: [action.config, action.dnsConfig, action.kubeProxyPatch ?? []].flatMap(inputsOf),
  }),
  // kubeadm replaces the whole DaemonSet of kube-proxy, so kubewright's annotation on it is lost.
  predict: ({ images, isRollback }, view) =>
    withCluster(view, ({ workloads }) => {
      const upgraded = Object.entries(images).flatMap(([name, image]) => {
        const now = workloads[name];
        return now === undefined
          ? []
          : [
              [
                name,
                {
                  ...now,
                  annotations: name === COREDNS || isRollback ? now.annotations : {},
                  isRolledOut: false,
                  images: [image],
                },
              ] as const,
            ];
      });
      return { workloads: { ...workloads, ...Object.fromEntries(upgraded) } };
    }),
};
