import * as z from 'zod';
import { addressOfKubeVip, whyKubeVipStays, type KubeVipEnv } from '../../model/kube-vip.ts';
import type { HostFacts } from '../host-facts.ts';
import { MANIFESTS_DIR } from '../kubernetes-paths.ts';
import { readYaml } from '../read-yaml.ts';

/** Kubespray's name, which kubewright uses too. */
export const KUBE_VIP_MANIFEST = `${MANIFESTS_DIR}/kube-vip.yml`;
/** The name in kube-vip's own manual. */
export const OTHER_KUBE_VIP_MANIFEST = `${MANIFESTS_DIR}/kube-vip.yaml`;
export const KUBE_VIP_MANIFESTS: readonly string[] = [KUBE_VIP_MANIFEST, OTHER_KUBE_VIP_MANIFEST];

export const kubeVipProbes = KUBE_VIP_MANIFESTS.map((path) => ({ probe: 'file', path, text: true }) as const);

const variable = z.object({ name: z.string(), value: z.string().nullish() });
const pod = z.object({ spec: z.object({ containers: z.tuple([z.object({ env: z.array(variable) })]) }) });

/** The variables with a value. They may contain passwords. Undefined if the text is not a pod with one container. */
export function kubeVipEnvIn(text: string): KubeVipEnv | undefined {
  const env = pod.safeParse(readYaml(text)).data?.spec.containers[0].env;
  return env && Object.fromEntries(env.flatMap(({ name, value }) => (value ? [[name, value] as const] : [])));
}

/** The static pod of this node that asks for the address. It needs `kubeVipProbes`. */
export function kubeVipFor(
  { files }: Pick<HostFacts, 'files'>,
  address: string,
): { readonly path: string; readonly whyStays: string | undefined } | undefined {
  for (const path of KUBE_VIP_MANIFESTS) {
    const file = files[path];
    const env = file?.type === 'file' ? kubeVipEnvIn(file.text ?? '') : undefined;
    if (env !== undefined && addressOfKubeVip(env) === address) return { path, whyStays: whyKubeVipStays(env) };
  }
  return undefined;
}
