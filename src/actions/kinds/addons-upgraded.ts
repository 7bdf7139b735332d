import { clusterKey } from '../../facts/keys.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import type { Content } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { doneIf, inputWords, inputsOf, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { upgradeCoreDns } from './coredns-shell.ts';
import { kubeadmConfigShell } from './kubeadm-config-shell.ts';
import { TIMED_KUBEADM } from './kubeadm.ts';
import { resourceOf } from './wait.ts';
import { PATIENCE_SECONDS } from '../../addons/actions/addon-rollouts-shell.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { awaitRollout, rolloutShell, rolloutWrites, type FollowsRollouts } from './rollout-shell.ts';
import { entriesPatch, newPodOf, patchOf, workloadRef } from '../../facts/writes/api-write.ts';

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

/** Pods that fail already do not hold up a rollback. */
const rollBackProxy = (image: string | undefined): readonly string[] =>
  image === undefined
    ? []
    : [
        `note_pods ${KUBE_PROXY}`,
        kubectl('-n', 'kube-system', 'set', 'image', 'daemonset/kube-proxy', `kube-proxy=${image}`),
      ];

export const addonsUpgradedKind: Kind<AddonsUpgradedAction> = {
  words: ({ images, isRollback }) =>
    `${isRollback ? 'roll back' : 'upgrade'} CoreDNS and kube-proxy: ${Object.values(images).join(', ')}`,
  effects: {
    newImagesOf: ({ images }) => Object.keys(images),
    // An upgrade changes little besides the image, so the present pod stands for the next one.
    rewritesPodsOf: ({ isRollback }) => (isRollback ? [KUBE_PROXY] : []),
    writes: ({ images }, context) => [
      ...Object.keys(images).map((workload) => patchOf(workloadRef(workload))),
      entriesPatch(KUBEADM_ADDONS['kube-proxy'].configMap),
      ...[COREDNS, KUBE_PROXY].map(newPodOf),
      ...rolloutWrites(context),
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
  script: ({ images, config, dnsConfig, kubeProxyPatch, isRollback, ...rollouts }) => ({
    shell: [
      rolloutShell(rollouts),
      kubeadmConfigShell(config),
      ...(images[COREDNS] === undefined ? [] : [upgradeCoreDns(dnsConfig, images[COREDNS]), AWAIT_DNS]),
      ...(isRollback
        ? rollBackProxy(images[KUBE_PROXY])
        : [`${TIMED_KUBEADM} ${PHASE} kube-proxy --config "$KW_IN/kubeadm.yaml"`]),
      ...(kubeProxyPatch === undefined
        ? []
        : [
            `cat ${inputWords(kubeProxyPatch)} | ` +
              kubectl('-n', 'kube-system', 'patch', 'daemonset/kube-proxy', '--patch-file=/dev/stdin'),
          ]),
      // No API server may go below kube-proxy.
      isRollback && KUBE_PROXY in images ? awaitRollout(KUBE_PROXY, PATIENCE_SECONDS) : AWAIT_PROXY,
      // kubeadm succeeds without a change if it takes a control plane for an old one.
      ...Object.entries(images).map(
        ([workload, image]) =>
          `[ "$(${imageOf(workload)})" = ${quote(image)} ] || ` +
          `{ echo ${quote(`${workload} does not have the image ${image}`)}; exit 1; }`,
      ),
    ].join('\n'),
    inputs: [...inputsOf(config), ...inputsOf(dnsConfig), ...inputsOf(kubeProxyPatch ?? [])],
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
