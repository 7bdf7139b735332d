import * as z from 'zod';
import { SETTINGS_VARIABLE } from '../../../actions/kinds/kube-vip.ts';
import { KUBE_VIP_MANIFESTS, kubeVipEnvIn } from '../../../facts/adoption/kube-vip.ts';
import { ADMIN_CONF, SUPER_ADMIN_CONF } from '../../../facts/kubernetes-paths.ts';
import { NODE_ADDRESS, isKubeVipSecret, whyKubeVipStays, type KubeVipEnv } from '../../../model/kube-vip.ts';
import { readYaml } from '../../../facts/read-yaml.ts';
import { controlPlanesOf, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';
import { spread } from './spread.ts';

const KEY = ['spec', 'endpoint', 'kubeVip'];

const any = z.unknown().optional();
const variable = z.union([
  z.strictObject({ name: z.string(), value: any }),
  z.object({ name: z.literal('vip_nodename') }),
]);
const container = z.strictObject({
  name: any,
  image: z.string(),
  imagePullPolicy: any,
  args: z.tuple([z.literal('manager')]),
  env: z.array(variable),
  ports: any,
  resources: z.strictObject({}).optional(),
  securityContext: z.strictObject({ capabilities: any, privileged: any }).optional(),
  volumeMounts: z.tuple([z.object({ mountPath: z.literal(ADMIN_CONF) })]),
});
/** What Kubespray and `kube-vip manifest pod` write. A pod with more would lose it in kubewright's manifest. */
const usualPod = z.object({
  spec: z.strictObject({
    containers: z.tuple([container]),
    hostAliases: z.tuple([z.object({ ip: z.literal('127.0.0.1') })]).optional(),
    hostNetwork: z.literal(true),
    volumes: z.tuple([z.object({ hostPath: z.object({ path: z.enum([ADMIN_CONF, SUPER_ADMIN_CONF]) }) })]),
  }),
});

interface FoundKubeVip {
  readonly node: FoundNode;
  readonly image: string;
  readonly plain: KubeVipEnv;
  readonly secrets: KubeVipEnv;
}

function kubeVipOn(node: FoundNode): FoundKubeVip | undefined {
  const [text = '', ...others] = KUBE_VIP_MANIFESTS.flatMap((path) => node.survey.texts.get(path) ?? []);
  const [image, env] = [usualPod.safeParse(readYaml(text)).data?.spec.containers[0].image, kubeVipEnvIn(text)];
  if (image === undefined || env === undefined || others.length > 0) return undefined;
  const entries = Object.entries(env).filter(([name]) => name !== 'vip_nodename' && name !== SETTINGS_VARIABLE);
  const plain = entries
    .filter((entry) => !isKubeVipSecret(...entry))
    .map(([name, value]) => [name, value === node.address ? NODE_ADDRESS : value] as const);
  return {
    node,
    image,
    plain: Object.fromEntries(plain),
    secrets: Object.fromEntries(entries.filter((entry) => isKubeVipSecret(...entry))),
  };
}

/** The pods that the cluster file takes. None, unless every control plane has a usual one with the same image. */
export function kubeVipsOf(found: Pick<FoundCluster, 'nodes'>): readonly FoundKubeVip[] {
  const controlPlanes = controlPlanesOf(found);
  const pods = controlPlanes.flatMap((node) => kubeVipOn(node) ?? []);
  return pods.length === controlPlanes.length && new Set(pods.map(({ image }) => image)).size === 1 ? pods : [];
}

/** Reads kube-vip into the cluster file. `hasSecret`: whether the file names a source with this value. */
export function readKubeVip(
  found: FoundCluster,
  hasSecret: (name: string, value: string) => boolean,
  notes: Notes,
): void {
  const pods = kubeVipsOf(found);
  const [first] = pods;
  if (first === undefined) return notes.set(KEY, undefined);
  notes.set([...KEY, 'image'], first.image);
  spread(notes, new Map(pods.map(({ node, plain }) => [node.name, plain])), {
    shared: [...KEY, 'env'],
    own: ['kubeVip', 'env'],
    mayShare: () => true,
  });
  for (const { node, secrets } of pods)
    for (const [name] of Object.entries(secrets).filter((entry) => !hasSecret(...entry)))
      notes.reject(
        'adopt-setting',
        `kube-vip has a password in ${name}, and the cluster file names no source with that value`,
        {
          node: node.name,
          why: 'new control planes need it, and a cluster file must not contain secrets',
          fix: `write spec.endpoint.kubeVip: { image: "${first.image}", secretEnv: { ${name}: { fromFile: PATH } } }`,
        },
      );
  notes.converts(
    "kube-vip gets kubewright's manifest, with admin.conf, and later control planes get it too. Its pods restart one after another, and its address may move. --undo keeps that manifest",
  );
  const why = whyKubeVipStays(first.plain);
  notes.keeps(
    why === undefined
      ? 'the version of kube-vip. After adopt --finish, spec.endpoint.virtualAddress with its address replaces it'
      : `the version of kube-vip, which ${why}`,
  );
}
