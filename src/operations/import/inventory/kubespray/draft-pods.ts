import { CONTROL_PLANE_PROGRAMS, controlPlaneComponents } from '../../../../model/control-plane-components.ts';
import { etcdFlagOf } from '../../../../model/pod-settings.ts';
import type { DocumentPath } from '../../../../spec/document-path.ts';
import { isSecretName } from '../ansible/resolve-references.ts';
import { fieldOf, isDictionary, isList, itemsIn, textOf, type Value } from '../ansible/variable.ts';
import { settingAt, withText, type Draft, type Setting } from './draft.ts';
import type { Machine } from './machine.ts';

/** A value below a component of the cluster file. Undefined for a part of a patch that has no key. */
type Part = readonly [path: DocumentPath, value: Value] | undefined;

const entriesIn = (value: Value | undefined): readonly (readonly [string, Value])[] =>
  isDictionary(value) ? [...value].map(([key, entry]) => [key, entry.value]) : [];

/** The values in a field of a container, or in a part of that field. */
function partsAt(path: readonly string[], value: Value): readonly Part[] {
  const [field, group, resource] = path;
  if (field === 'env' && group === undefined && isList(value))
    return value.flatMap((variable) => partsAt(['env', '-'], variable));
  if (field === 'env' && group === '-') {
    const [name, text] = [textOf(fieldOf(value, 'name')), fieldOf(value, 'value')];
    return [name === undefined || text === undefined || isSecretName(name) ? undefined : [['env', name], text]];
  }
  if (field !== 'resources') return [undefined];
  if (isDictionary(value)) return entriesIn(value).flatMap(([key, inner]) => partsAt([...path, key], inner));
  return [/^(requests|limits)$/.test(group ?? '') && /^(cpu|memory)$/.test(resource ?? '') ? [path, value] : undefined];
}

function ofJsonPatch(operation: Value): readonly Part[] {
  const [op, path = ''] = ['op', 'path'].map((key) => textOf(fieldOf(operation, key)));
  const [, inContainer] = /^\/spec\/containers\/0\/(.+)$/.exec(path) ?? [];
  if (inContainer === undefined || (op !== 'add' && op !== 'replace')) return [undefined];
  return partsAt(inContainer.split('/'), fieldOf(operation, 'value') ?? null);
}

function ofStrategicPatch(patch: Value | undefined, program: string): readonly Part[] {
  const containers = fieldOf(fieldOf(patch, 'spec'), 'containers');
  const others = [...entriesIn(patch), ...entriesIn(fieldOf(patch, 'spec'))].filter(
    ([key]) => !/^(apiVersion|kind|metadata|spec|containers)$/.test(key),
  );
  const ofContainers = itemsIn(containers).flatMap((container) =>
    fieldOf(container, 'name') === program
      ? entriesIn(container).flatMap(([key, value]) => (key === 'name' ? [] : partsAt([key], value)))
      : [undefined],
  );
  const isRead = isDictionary(patch) && others.length === 0 && (containers === undefined || isList(containers));
  return isRead ? ofContainers : [...ofContainers, undefined];
}

/** The values in one item of `kubeadm_patches`, with paths that start at the component. */
function partsOf(item: Value): readonly Part[] {
  const [target, type = 'strategic', patch] = ['target', 'type', 'patch'].map((key) => fieldOf(item, key));
  const component = controlPlaneComponents.find((each) => CONTROL_PLANE_PROGRAMS[each] === target);
  const isJson = type === 'json' && isList(patch);
  if (component === undefined || (!isJson && type !== 'strategic')) return [undefined];
  const parts = isJson ? patch.flatMap(ofJsonPatch) : ofStrategicPatch(patch, CONTROL_PLANE_PROGRAMS[component]);
  return parts.map((part) => part && [[component, ...part[0]], part[1]]);
}

/** Whether a patch changes only metadata, resources and variables of a static pod. */
export function isPlainPatch(item: Value): boolean {
  const patch = fieldOf(item, 'patch');
  const isOfMetadata = fieldOf(patch, 'metadata') !== undefined && fieldOf(patch, 'spec') === undefined;
  return isOfMetadata || !partsOf(item).includes(undefined);
}

function whyLeft(item: Value, parts: readonly Part[]): string {
  const target = textOf(fieldOf(item, 'target')) ?? '';
  if (target === 'kubeletconfiguration') return 'write the fields of this patch into spec.kubelet.config';
  const containers = itemsIn(fieldOf(fieldOf(fieldOf(item, 'patch'), 'spec'), 'containers'));
  if (containers.some((container) => fieldOf(container, 'name') !== target))
    return 'it has a container with another name than its target, and kubewright adds no containers';
  const rule = 'import takes from patches only CPU, memory and variables without secrets of the control plane';
  return parts.some((part) => part !== undefined) ? `${rule}. Those of this patch are converted` : rule;
}

/** The resources and variables that `kubeadm_patches` gives the static pods of a control plane. The last patch wins. */
export function patchedSettings(draft: Draft, node: Machine): readonly Setting[] {
  const hasEtcdPod = node.peek('etcd_deployment_type') === 'kubeadm';
  const settings = draft.itemsOf(node.take('kubeadm_patches')).flatMap((item) => {
    if (fieldOf(item.value, 'target') === 'etcd' && !hasEtcdPod) {
      if (node.isUnknown('etcd_deployment_type')) draft.leave(item, 'only Ansible knows whether etcd is a static pod');
      else draft.skip(item);
      return [];
    }
    const parts = partsOf(item.value);
    if (parts.includes(undefined) || fieldOf(fieldOf(item.value, 'patch'), 'metadata') !== undefined)
      draft.leave(item, whyLeft(item.value, parts));
    return parts.flatMap((part) =>
      part === undefined ? [] : settingAt(part[0], withText({ ...item, value: part[1] })),
    );
  });
  return [...new Map(settings.map((setting) => [setting.path.join('.'), setting])).values()];
}

/** Settings below `etcd`. Kubespray writes `etcd_extra_vars` as flags for a static pod, and else as variables. */
export function furtherEtcdSettings(draft: Draft, etcd: Machine): readonly Setting[] {
  const type = etcd.peek('etcd_deployment_type');
  const extra = draft.entriesOf(etcd.take('etcd_extra_vars')).flatMap(([name, found]) => {
    if (type === 'kubeadm' && /^[A-Z_]+$/.test(name)) {
      draft.leave(
        found,
        'Kubespray passes these as flags to a static pod. For a variable, write controlPlane.etcd.env',
      );
      return [];
    }
    const flag = type === 'kubeadm' ? name : etcdFlagOf(name);
    return settingAt(flag === undefined ? ['env', name] : ['extraArgs', flag], found);
  });
  const memory = type === 'docker' ? etcd.take('etcd_memory_limit') : undefined;
  // For Docker, M and G are powers of two, and 0 is no limit.
  const limit =
    memory && withText(memory, (text) => text.replace(/([mg])[bi]?$/i, (_, unit: string) => `${unit.toUpperCase()}i`));
  return [...extra, ...settingAt(['resources', 'limits', 'memory'], limit?.value === '0' ? undefined : limit)];
}
