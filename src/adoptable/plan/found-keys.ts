import * as z from 'zod';
import { onNode } from '../facts/found-pod.ts';
import { ENCRYPTION_FLAG, KEY_NAME, PLAIN_TEXT, type EncryptionKey } from '../../model/encryption-config.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { podOf, runningFlag, type FoundNode, controlPlanesOf, type FoundCluster } from './found-cluster.ts';
import { CONTROL_PLANE_PROGRAMS, type ControlPlaneComponent } from '../../model/control-plane-components.ts';

const key = z.strictObject({
  name: z.string().regex(new RegExp(`^${KEY_NAME}$`)),
  secret: z.string().regex(/^[A-Za-z0-9+/]{43}=$/),
});
const secretbox = z.strictObject({ secretbox: z.strictObject({ keys: z.tuple([key]) }) });
const providers = z.union([
  z.tuple([secretbox]),
  z.tuple([secretbox, z.strictObject({ [PLAIN_TEXT]: z.strictObject({}) })]),
]);
/** What kubewright's own configuration can express. It is Kubespray's default. */
const configuration = z.object({
  resources: z.tuple([z.strictObject({ resources: z.tuple([z.literal('secrets')]), providers })]),
});

/** The key with which a cluster encrypts Secrets. */
export interface FoundKey extends EncryptionKey {
  /** Its API servers also read Secrets in plain text. */
  readonly readsPlainText: boolean;
}

/** The text of the file that a flag of this node's component names. */
export function fileOfFlag(
  node: FoundNode,
  component: Exclude<ControlPlaneComponent, 'etcd'>,
  flag: string,
): string | undefined {
  const [pod, path] = [podOf(node, component), runningFlag(node, CONTROL_PLANE_PROGRAMS[component], flag)];
  return pod === undefined || path === undefined ? undefined : node.survey.texts.get(onNode(pod, path)?.path ?? '');
}

/** Undefined if the API server of this node encrypts nothing, or in a way that kubewright cannot keep. */
export function keyOf(node: FoundNode): FoundKey | undefined {
  const found = configuration.safeParse(readYaml(fileOfFlag(node, 'apiServer', ENCRYPTION_FLAG) ?? '')).data
    ?.resources[0].providers;
  return found && { ...found[0].secretbox.keys[0], readsPlainText: found.length > 1 };
}

export const encryptsSecrets = (found: FoundCluster): boolean =>
  controlPlanesOf(found).some((node) => runningFlag(node, 'kube-apiserver', ENCRYPTION_FLAG) !== undefined);
