import { randomBytes } from 'node:crypto';
import { sha256 } from '../../../src/util/sha256.ts';

export const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

export const nodeName = (index: number): string => `w-${index}`;

/** A kubelet reports up to 50 images. They are most of a Node. */
export function largeNode(index: number): object {
  const name = nodeName(index);
  const room = { cpu: '32', memory: '128Gi', pods: '110' };
  const images = times(50, (each) => {
    const image = `registry.invalid/shop/team-${each % 9}/service-${(index + each) % 200}`;
    return { names: [`${image}@sha256:${sha256(image)}`, `${image}:1.42.0`], sizeBytes: 123_456_789 };
  });
  const labels = {
    'kubernetes.io/hostname': name,
    'kubernetes.io/os': 'linux',
    'topology.kubernetes.io/zone': `z${index % 3}`,
  };
  const addresses = [{ type: 'InternalIP', address: `198.18.${index >> 8}.${index & 255}` }];
  return { metadata: { name, labels }, status: { capacity: room, allocatable: room, addresses, images } };
}

const VOLUMES = [
  { name: 'settings', configMap: { name: 'settings', optional: true } },
  { name: 'credentials', secret: { secretName: 'credentials', optional: true } },
  { name: 'scratch', emptyDir: { medium: 'Memory' } },
];

function containerOf(name: string, port: number, variables: number): object {
  const probe = { httpGet: { path: '/healthz', port } };
  return {
    name,
    image: `registry.invalid/shop/${name}:1.42.0`,
    ports: [{ name, containerPort: port }],
    env: times(variables, (each) => ({
      name: `BACKEND_${each}_URL`,
      value: `https://backend-${each}.shop.invalid:8443/v2`,
    })),
    resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '512Mi' } },
    volumeMounts: VOLUMES.map((volume) => ({ name: volume.name, mountPath: `/var/lib/shop/${volume.name}` })),
    livenessProbe: probe,
    readinessProbe: probe,
    securityContext: { allowPrivilegeEscalation: false, runAsNonRoot: true, capabilities: { drop: ['ALL'] } },
  };
}

/** With defaults, managed fields and the status, such a pod has about 10 KB. */
export function podTemplate(labels: Readonly<Record<string, string>>, spec: object = {}) {
  const containers = [containerOf('server', 8080, 24), containerOf('metrics', 9090, 6)];
  return { metadata: { labels }, spec: { containers, volumes: VOLUMES, ...spec } };
}

/** Real pods differ in their values, so they compress worse than copies of one template. */
export const noise = (length: number): string => randomBytes(length).toString('base64').slice(0, length);
