/** Where a preset's chart is published, and the namespace that its makers recommend. */
export interface PresetChart {
  readonly repository?: string;
  readonly chart: string;
  readonly version: string;
  readonly namespace: string;
}

export const presetCharts = {
  cilium: { repository: 'https://helm.cilium.io', chart: 'cilium', version: '1.20.6', namespace: 'kube-system' },
  calico: {
    repository: 'https://docs.tigera.io/calico/charts',
    chart: 'tigera-operator',
    version: 'v3.32.1',
    namespace: 'tigera-operator',
  },
  metallb: {
    repository: 'https://metallb.github.io/metallb',
    chart: 'metallb',
    version: '0.16.1',
    namespace: 'metallb-system',
  },
  traefik: {
    repository: 'https://traefik.github.io/charts',
    chart: 'traefik',
    version: '41.3.0',
    namespace: 'traefik',
  },
  'local-path': {
    chart: 'oci://ghcr.io/rancher/local-path-provisioner/charts/local-path-provisioner',
    version: '0.0.37',
    namespace: 'local-path-storage',
  },
} as const satisfies Readonly<Record<string, PresetChart>>;

/** The version of a chart of Calico on the workstation, unless its entry names one. Released files rely on it. */
export const LOCAL_CALICO = 'v3.31.7';

/** From 3.32 on, Calico's chart no longer contains its CRDs. Undefined for earlier versions. */
export function calicoCrdsUrl(tag: string): string | undefined {
  const [major = 0, minor = 0] = tag.slice(1).split('.').map(Number);
  const isApart = major > 3 || (major === 3 && minor >= 32);
  return isApart ? `https://github.com/projectcalico/calico/raw/${tag}/manifests/operator-crds.yaml` : undefined;
}

/** The release of the Gateway API that Traefik's chart names. */
export const GATEWAY_API_URL =
  'https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.5.1/standard-install.yaml';

/** local-path creates and removes folders with this image. Its chart names the tag `latest`. */
export const STORAGE_HELPER = { repository: 'docker.io/library/busybox', tag: '1.37.0' } as const;

/** The Gateway and the service that Traefik's chart creates. */
export const PRESET_GATEWAY = {
  namespace: presetCharts.traefik.namespace,
  name: 'traefik-gateway',
  service: 'traefik',
} as const;
