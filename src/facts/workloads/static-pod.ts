import type { Container, Pod as PodJson } from 'kubernetes-types/core/v1.d.ts';
import { isFields } from '../../util/fields.ts';
import { isListOf, readYaml } from '../read-yaml.ts';
import { parsePod } from './parse-pod.ts';
import type { Pod } from './workload-facts.ts';

/** The pod that the kubelet of a node starts for a manifest. Undefined if the text is no pod. */
export function staticPodIn(text: string, node: string): Pod | undefined {
  const manifest = readYaml(text);
  if (!isPod(manifest)) return undefined;
  const { metadata: { name = '', namespace = 'default' } = {}, spec } = manifest;
  const pod = parsePod({
    metadata: { name: `${name}-${node}`, namespace },
    spec: {
      nodeName: node,
      priority: Number(spec?.priority ?? 0),
      containers: spec?.containers.map(withRequests) ?? [],
      initContainers: spec?.initContainers?.map(withRequests) ?? [],
    },
  });
  return { ...pod, sort: 'static' };
}

function isPod(manifest: unknown): manifest is PodJson {
  if (!isFields(manifest) || !isFields(manifest['metadata']) || !isFields(manifest['spec'])) return false;
  const { containers, initContainers = [] } = manifest['spec'];
  return [containers, initContainers].every((list) => Array.isArray(list) && isListOf(list, isFields));
}

/** A limit without a request is also the request. */
function withRequests({ name, resources, restartPolicy }: Container): Container {
  const requests = { ...resources?.limits, ...resources?.requests };
  return { name, resources: { requests }, ...(restartPolicy !== undefined && { restartPolicy }) };
}
