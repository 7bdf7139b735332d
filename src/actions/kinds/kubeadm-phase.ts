import { KUBEADM_ADDONS, missingParts, withAddon, type KubeadmAddon } from '../../facts/kubeadm-addons.ts';
import { clusterKey, fileKey } from '../../facts/keys.ts';
import { manifestPath, type CONTROL_PLANE_COMPONENTS } from '../../facts/kubernetes-paths.ts';
import type { Content } from '../../plan/plan.ts';
import { quote } from '../../shell/quote.ts';
import { doneIf, doneUnless, inputsOf, type Kind } from '../kind.ts';
import { withCluster, withFile } from '../predict.ts';
import { coreDnsCreations, createMissingCoreDns } from './coredns-shell.ts';
import { kubeadmConfigShell } from './kubeadm-config-shell.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm-shell.ts';
import { MANIFEST_PHASES } from '../../facts/damage/kubeadm-files.ts';
import { KUBE_PROXY_PHASE } from '../writes/other-senders.ts';

type Component = (typeof CONTROL_PLANE_COMPONENTS)[number];

/** Creates an add-on of kubeadm again, with the phase of `kubeadm init` that created it first. */
export interface KubeadmAddonAction {
  readonly kind: 'kubeadm-addon';
  readonly addon: KubeadmAddon;
  /** Address of the service of CoreDNS, if it is not kubeadm's. */
  readonly dnsAddress?: string;
  readonly config: Content;
}

/** Creates the manifest of a static pod again, with the phase of `kubeadm init` that writes it. */
export interface KubeadmManifestAction {
  readonly kind: 'kubeadm-manifest';
  readonly component: Component;
  readonly config: Content;
}

const ADDON_WORDS = { coredns: 'CoreDNS', 'kube-proxy': 'kube-proxy' } as const satisfies Readonly<
  Record<KubeadmAddon, string>
>;

const command = (phase: string, config: string): string => `kubeadm init phase ${phase} --config ${config}`;

function phaseScript(phase: string, config: Content): string {
  return `${kubeadmConfigShell(config)}\n${CLEAN_ENVIRONMENT} ${command(phase, '"$KW_IN/kubeadm.yaml"')}`;
}

const configFile = (content: Content) => ({ path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content });

export const kubeadmAddonKind: Kind<KubeadmAddonAction> = {
  words: ({ addon }) => `create ${ADDON_WORDS[addon]} again`,
  effects: {
    writes: ({ addon, dnsAddress }) => (addon === 'coredns' ? coreDnsCreations(dnsAddress) : [KUBE_PROXY_PHASE]),
    cures: () => ['no-answer'],
    // A Deployment of CoreDNS that exists stays as it is.
    rewritesPodsOf: ({ addon }) => (addon === 'coredns' ? [] : [KUBEADM_ADDONS[addon].workload]),
  },
  details: ({ addon, config }) => ({ command: command(`addon ${addon}`, 'kubeadm.yaml'), file: configFile(config) }),
  progress: ({ addon }, reading) =>
    doneIf(
      reading.read(
        clusterKey(
          `missing objects of ${addon}`,
          (cluster) => missingParts(cluster, addon),
          (names) => names.join(' ') || 'none',
        ),
      ),
      (value) => value.length === 0,
    ),
  script: ({ addon, config, dnsAddress }) => ({
    shell: addon === 'coredns' ? createMissingCoreDns(config, dnsAddress) : phaseScript(`addon ${addon}`, config),
    inputs: inputsOf(config),
  }),
  predict: ({ addon }, view) =>
    withCluster(view, (cluster) => (missingParts(cluster, addon).length === 0 ? {} : withAddon(cluster, addon))),
};

export const kubeadmManifestKind: Kind<KubeadmManifestAction> = {
  words: ({ component }) => `write ${manifestPath(component)} again; the kubelet starts ${component} with it`,
  effects: { overwrites: ({ component }) => [{ path: manifestPath(component) }] },
  details: ({ component, config }) => ({
    command: command(MANIFEST_PHASES[component], 'kubeadm.yaml'),
    file: configFile(config),
  }),
  probes: ({ component }) => [{ probe: 'file', path: manifestPath(component), text: false }],
  progress: ({ component }, reading) =>
    doneUnless(reading.read(fileKey(manifestPath(component))), (value) => value.type === 'absent'),
  // Keeps the file if somebody has put it back since the plan was made.
  script: ({ component, config }) => ({
    shell:
      `if [ ! -e ${quote(manifestPath(component))} ]; then\n` +
      `${phaseScript(MANIFEST_PHASES[component], config)}\nfi`,
    inputs: inputsOf(config),
  }),
  predict: ({ component }, view) => withFile(view, manifestPath(component), { type: 'later', after: 'kubeadm' }),
};
