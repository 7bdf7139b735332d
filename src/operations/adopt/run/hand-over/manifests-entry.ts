import { calicoVersionIn } from '../../../../addons/run/calico/calico-source.ts';
import { isEmpty, managersOf, partAt } from '../../../../addons/run/field-sets.ts';
import { withoutServerFields } from '../../../../addons/run/parse-manifests.ts';
import { withContainers, type Container } from '../../../../addons/run/pod-template.ts';
import { below, CRD, itemsOf, type ApiObject } from '../../../../model/api-object.ts';
import type { Installed } from './find-installed.ts';
import { CALICO_API_SERVER } from './known-addons.ts';
import { folderOf, yamlOf, type NewEntry } from './new-entry.ts';
import { withoutPath, type Path } from './value-paths.ts';

/** Servers, controllers and kubectl write these. */
const NO_SETTINGS: readonly Path[] = [
  ['status'],
  ['secrets'],
  ['metadata', 'annotations', 'kubectl.kubernetes.io/last-applied-configuration'],
  ['metadata', 'annotations', 'deployment.kubernetes.io/revision'],
  ['metadata', 'annotations', 'deprecated.daemonset.template.generation'],
  ['spec', 'template', 'metadata', 'creationTimestamp'],
];
const RESTARTED = ['spec', 'template', 'metadata', 'annotations', 'kubectl.kubernetes.io/restartedAt'];
const REPLICAS = ['spec', 'replicas'];

interface Surroundings {
  readonly kubernetes: string;
  readonly hasDnsAutoscaler: boolean;
}

/** Takes the live objects and not the old tool's files, so that manual edits stay. Pure. */
export function manifestsEntry({ name, objects }: Installed, { kubernetes, hasDnsAutoscaler }: Surroundings): NewEntry {
  const isScaled = (object: ApiObject): boolean =>
    object.kind === 'Deployment' &&
    ((name === 'coredns' && hasDnsAutoscaler) ||
      ownersOf(object, REPLICAS).some((owner) => !/^kube(ctl|adm)/.test(owner)));
  const written = objects.map((object) => asWritten(object, isScaled(object)));
  const ignore = objects
    .filter(isScaled)
    .map(({ kind, metadata }) => ({ kind, name: metadata.name, fields: [REPLICAS.join('.')] }));
  const files = Object.entries({
    crds: written.filter(({ kind }) => kind === CRD),
    [name]: written.filter(({ kind }) => kind !== CRD),
  }).flatMap(([file, some]) =>
    some.length === 0 ? [] : [{ path: `${folderOf(name)}/${file}.yaml`, text: yamlOf(some) }],
  );
  const version = calicoVersionIn(objects);
  const hasApiServer = objects.some(
    ({ kind, metadata }) => kind === 'Deployment' && metadata.name === CALICO_API_SERVER,
  );
  const keys = {
    path: folderOf(name),
    ...(version !== undefined && { version, basedOn: { calico: version, ...(hasApiServer && { apiServer: true }) } }),
    ...(name === 'coredns' && { upgradeCoreDNSAfter: kubernetes }),
    ...(ignore.length > 0 && { ignore }),
  };
  const notes = [
    ...(name === 'calico' && version === undefined
      ? ['its image has no known name or tag, so it gets no version']
      : []),
    ...(name === 'cilium'
      ? ["it is no release of Helm. To upgrade it, change to upstream's chart as in docs/upgrade-plugin.md"]
      : []),
  ];
  return { group: 'manifests', keys, files, notes };
}

function ownersOf(object: ApiObject, path: Path): readonly string[] {
  return managersOf(object).flatMap(({ manager, fieldsV1 }) => (isEmpty(partAt(fieldsV1, path)) ? [] : [manager]));
}

function asWritten(live: ApiObject, isScaled: boolean): ApiObject {
  // With this annotation in the file, the next apply would undo each later restart, and so restart the pods again.
  const isRestarted = ownersOf(live, RESTARTED).some((owner) => owner !== 'kubectl-client-side-apply');
  const dropped = [...NO_SETTINGS, ...(isRestarted ? [RESTARTED] : []), ...(isScaled ? [REPLICAS] : [])];
  return withContainers(dropped.reduce(withoutPath, withoutServerFields(live)), withoutRepeats);
}

/** `calico_node_extra_envs` can set a variable a second time. The last one counts, and server-side apply takes one. */
function withoutRepeats(container: Container): Container {
  const byName = new Map(itemsOf(container['env']).map((variable) => [below(variable, 'name'), variable]));
  return byName.size === 0 ? container : { ...container, env: [...byName.values()] };
}
