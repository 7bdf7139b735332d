import { SETTINGS_VARIABLE } from '../../actions/kinds/kube-vip.ts';
import { ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import type { ClusterNode } from '../../model/cluster.ts';
import { NODE_ADDRESS, type KubeVip, type KubeVipEnv } from '../../model/kube-vip.ts';
import { slotId, type Slot } from '../../plan/plan.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { sha256 } from '../../util/sha256.ts';

/** The value of a variable, as a JSON string. */
export const kubeVipSlot = (name: string): Slot<'text'> => ({
  slot: slotId(`kube-vip/${name.toLowerCase()}`),
  type: 'text',
  secret: true,
  shown: `${name} of kube-vip`,
});

const SECRET_MARK = 'KUBEWRIGHT-SLOT-';

function podOf(image: string, env: KubeVipEnv): object {
  // With this method, kube-vip changes kernel settings.
  const securityContext =
    env['lb_fwdmethod'] === 'masquerade'
      ? { privileged: true }
      : { capabilities: { add: ['NET_ADMIN', 'NET_RAW'], drop: ['ALL'] } };
  const metricsPort = /:(\d+)$/.exec(env['prometheus_server'] ?? '')?.[1];
  const container = {
    name: 'kube-vip',
    image,
    args: ['manager'],
    env: Object.keys(env)
      .toSorted()
      .map((name) => ({ name, value: env[name] })),
    ...(metricsPort !== undefined && { ports: [{ name: 'metrics', containerPort: Number(metricsPort) }] }),
    securityContext,
    volumeMounts: [{ name: 'kubeconfig', mountPath: ADMIN_CONF, readOnly: true }],
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'kube-vip', namespace: 'kube-system', labels: { 'k8s-app': 'kube-vip' } },
    spec: {
      containers: [container],
      // kube-vip asks the API server of its own node under this name.
      hostAliases: [{ ip: '127.0.0.1', hostnames: ['kubernetes'] }],
      hostNetwork: true,
      volumes: [{ name: 'kubeconfig', hostPath: { path: ADMIN_CONF, type: 'File' } }],
    },
  };
}

/** The static pod of one control plane, and a digest of its settings without the secret ones. */
export function kubeVipManifest(
  { image, env, secretEnv }: KubeVip,
  { name, address, kubeVipEnv }: ClusterNode,
): { readonly parts: readonly (string | Slot<'text'>)[]; readonly settings: string } {
  const plain = Object.entries({ ...env, ...kubeVipEnv?.openFor(name), vip_nodename: name }).map(
    ([key, value]) => [key, value.replaceAll(NODE_ADDRESS, address.openFor(name))] as const,
  );
  const all = Object.fromEntries([...plain, ...secretEnv.map((key) => [key, `${SECRET_MARK}${key}`] as const)]);
  const settings = sha256(canonicalJson([image, all])).slice(0, 16);
  const text = `${JSON.stringify(podOf(image, { ...all, [SETTINGS_VARIABLE]: settings }), undefined, 2)}\n`;
  const slots = new Map(secretEnv.map((key) => [`"${SECRET_MARK}${key}"`, kubeVipSlot(key)]));
  return { parts: text.split(new RegExp(`("${SECRET_MARK}\\w+")`)).map((part) => slots.get(part) ?? part), settings };
}
