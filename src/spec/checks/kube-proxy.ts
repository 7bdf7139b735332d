import { IPVS_DEPRECATED } from '../../model/kube-proxy-mode.ts';
import type { SpecFinding } from '../problem.ts';
import type { PartlyClusterFile } from '../salvage.ts';
import type { Check } from './check.ts';

/**
 * Groups of KubeProxyConfiguration that only the mode of the same name reads.
 * The mode ipvs also reads the group `iptables`.
 */
const OF_ONE_MODE = ['ipvs', 'nftables'];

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
            message: 'mode: none needs a network plugin that replaces kube-proxy, and flannel does not',
          },
        ]
      : [];
  const unused = Object.keys(config).filter(
    (field) => mode === 'none' || (OF_ONE_MODE.includes(field) && field !== mode),
  );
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
