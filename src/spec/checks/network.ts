import { testedOnlyUpTo } from '../../catalogue/plugin-versions.ts';
import { presetCharts } from '../../catalogue/presets.ts';
import { IPVS_DEPRECATED } from '../../model/kube-proxy-mode.ts';
import { plainVersion } from '../../util/plain-version.ts';
import { isLocalChart } from '../presets.ts';
import type { SpecFinding } from '../problem.ts';
import type { PartlyClusterFile } from '../salvage.ts';
import type { Check } from './check.ts';

/** IPv6 needs 1280 bytes, and vxlan over IPv6 takes 70. */
const LEAST_FOR_IPV6 = 1350;

export const checkMtu: Check = ({ spec }) => {
  const { mtu, plugin, ipv6 } = spec?.network ?? {};
  const finding = { code: 'mtu-unusable', path: ['spec', 'network', 'mtu'] } as const;
  if (mtu === undefined) return [];
  if (plugin === 'addon' || plugin === 'none')
    return [{ ...finding, message: 'kubewright sets the MTU only for flannel, cilium and calico' }];
  if (ipv6 === undefined || mtu >= LEAST_FOR_IPV6) return [];
  return [
    {
      ...finding,
      message: `mtu ${mtu} is too small for IPv6`,
      why: 'the kernel turns IPv6 off on the interfaces of pods',
      fix: `at least ${LEAST_FOR_IPV6}`,
    },
  ];
};

const NAMES = { calico: 'Calico', cilium: 'Cilium' } as const;

/** The makers of a preset's network plugin should test it with the Kubernetes of the file. */
export const checkPluginVersion: Check = ({ spec }, { minor }) => {
  const plugin = spec?.network?.plugin;
  if (minor === undefined || (plugin !== 'calico' && plugin !== 'cilium')) return [];
  const written = spec?.addons?.charts?.[plugin] ?? {};
  const isOpen = written.version === undefined;
  if (isOpen && isLocalChart(written)) return [];
  const version = plainVersion(written.version ?? presetCharts[plugin].version);
  const tested = testedOnlyUpTo({ plugin: NAMES[plugin], version }, minor.minor);
  if (tested === undefined) return [];
  const which = `${NAMES[plugin]} ${version}${isOpen ? ', which new clusters get,' : ''}`;
  return [
    {
      code: 'plugin-untested',
      path: ['spec', 'kubernetes', 'version'],
      message: `${which} is not tested with Kubernetes after ${tested}`,
    },
  ];
};

/** Cilium and Calico enforce policies themselves. Preflight finds out whether the user's own plugin is flannel. */
export const checkPolicy: Check = (file) => {
  const network = file.spec?.network;
  if ((network?.plugin !== 'cilium' && network?.plugin !== 'calico') || network.policy !== 'enabled') return [];
  return [
    {
      code: 'policy-without-flannel',
      path: ['spec', 'network', 'policy'],
      message: `policy: enabled needs flannel, but spec.network has plugin: ${network.plugin}`,
    },
  ];
};

/** Groups of KubeProxyConfiguration, with the modes that read them. */
const READ_BY: ReadonlyMap<string, readonly string[]> = new Map([
  ['iptables', ['iptables', 'ipvs']],
  ['ipvs', ['ipvs']],
  ['nftables', ['nftables']],
]);

const DEPRECATED: SpecFinding = {
  code: 'ipvs-deprecated',
  path: ['spec', 'kubeProxy', 'mode'],
  message: IPVS_DEPRECATED.title,
};

/** Something must implement services, and the settings must fit the mode. */
export const checkKubeProxy: Check = (file, { isRefused }) => {
  if (isRefused(['spec', 'kubeProxy', 'mode'])) return [];
  const { mode = 'iptables', config = {} } = file.spec?.kubeProxy ?? {};
  const needed: readonly SpecFinding[] =
    mode === 'none' && file.spec?.network?.plugin === 'flannel'
      ? [
          {
            code: 'kube-proxy-needed',
            path: ['spec', 'kubeProxy', 'mode'],
            message: 'mode: none needs a CNI plugin that replaces kube-proxy, and flannel does not',
          },
        ]
      : [];
  const unused = Object.keys(config).filter((field) => mode === 'none' || READ_BY.get(field)?.includes(mode) === false);
  return [
    ...needed,
    ...(mode === 'ipvs' ? [DEPRECATED] : []),
    ...(mode === 'none' ? calicoFindings(file) : []),
    ...unused.map((field): SpecFinding => ({
      code: 'kube-proxy-config-unused',
      path: ['spec', 'kubeProxy', 'config', field],
      at: 'key',
      message: `${field} has no effect with mode: ${mode}`,
    })),
  ];
};

/**
 * The operator of Calico 3.31 has one address of the API for pods in the node's network and for other pods
 * (pkg/controller/k8sapi).
 */
function calicoFindings({ spec }: PartlyClusterFile): readonly SpecFinding[] {
  if (
    spec?.network?.plugin !== 'calico' ||
    spec.addons?.charts?.['calico']?.values?.['kubernetesServiceEndpoint'] !== undefined
  )
    return [];
  return [
    {
      code: 'calico-endpoint-local',
      path: ['spec', 'kubeProxy', 'mode'],
      message: 'with mode: none, calico-kube-controllers cannot reach the API',
    },
  ];
}
