import { CALICO_CONFIG, waitsForPolicies } from '../../../facts/probes/plugin-state.ts';
import { below, textOf, type ApiObject } from '../../../model/api-object.ts';
import { sha256 } from '../../../util/sha256.ts';
import { mergeTrees } from '../../../util/merge-trees.ts';

const ANNOTATION = 'kubewright.dev/cni-config';

/**
 * Calico's agents copy the CNI configuration to their node only when they start. Its digest in their template restarts
 * them. Kubespray's configuration gets none, because a hand-over must restart no pod.
 */
export function withConfigDigest(objects: readonly ApiObject[]): readonly ApiObject[] {
  const map = objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === CALICO_CONFIG.name);
  const config = textOf(below(map, 'data', CALICO_CONFIG.key));
  if (!waitsForPolicies(config)) return objects;
  const template = { metadata: { annotations: { [ANNOTATION]: sha256(config).slice(0, 16) } } };
  return objects.map((object) =>
    object.kind === 'DaemonSet' && object.metadata.name === 'calico-node'
      ? (mergeTrees(object, { spec: { template } }) as ApiObject)
      : object,
  );
}
