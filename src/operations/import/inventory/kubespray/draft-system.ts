import { classifyFlag } from '../../../../model/flag-table.ts';
import { kubeletFieldOf } from '../../../../model/kubelet-flag-fields.ts';
import { parseRange } from '../../../../model/ranges.ts';
import { isSecretName } from '../ansible/resolve-references.ts';
import { textOf, type Value } from '../ansible/variable.ts';
import { asYaml, settingAt, withText, type Draft, type Setting } from './draft.ts';
import type { Found, Machine } from './machine.ts';

/** Writes the settings of the nodes' systems. A value that differs between nodes goes below each node. */
export function draftSystem(draft: Draft, nodes: readonly Machine[], first: Machine): void {
  draft.set(['spec', 'network', 'nodePodPrefix'], nodePrefixOf(first));
  draft.set(['spec', 'cloudProvider'], first.take('cloud_provider'));
  draftDrain(draft, first);
  draft.spread(
    ['spec'],
    nodes.map((node, index) => [
      ['spec', 'nodes', index],
      [
        ...sysctlsOf(draft, node),
        ...(node.hasContainerd() ? [...runtimesOf(draft, node), ...containerdOf(draft, node)] : []),
        ...kubeletFlagsOf(draft, node),
      ],
    ]),
  );
}

const CALICO_BLOCK_PREFIX = 26;
/** The controller manager splits a range into at most 2^16 parts. */
const MOST_NODE_BITS = 16;

/** Calico ignores the part of each node, which then only limits the number of nodes. `adopt` chooses the same size. */
function nodePrefixOf(first: Machine): Found | undefined {
  if (first.hasPlugin('calico') && !first.isOn('calico_ipam_host_local')) {
    const range = parseRange(textOf(first.peek('kube_pods_subnet')) ?? '');
    return { value: Math.min(CALICO_BLOCK_PREFIX, (range?.prefix ?? CALICO_BLOCK_PREFIX) + MOST_NODE_BITS) };
  }
  const hasPool = first.hasPlugin('cilium') && !first.isChanged('cilium_ipam_mode');
  return asYaml(first.take(...(hasPool ? ['cilium_pool_mask_size'] : []), 'kube_network_node_prefix'));
}

/** Items of a list that have a `name`, with their other keys. */
function namedItems(
  draft: Draft,
  list: Found | undefined,
): readonly (readonly [name: string, fields: ReadonlyMap<string, Found>])[] {
  return draft.itemsOf(list).flatMap((item) => {
    const fields = new Map(draft.entriesOf(item));
    const name = textOf(fields.get('name')?.value);
    if (name === undefined && fields.size > 0) draft.leave(item, 'it has no readable name');
    return name === undefined ? [] : [[name, fields] as const];
  });
}

function sysctlsOf(draft: Draft, node: Machine): readonly Setting[] {
  return namedItems(draft, node.take('additional_sysctl')).flatMap(([name, fields]) => {
    const value = fields.get('value');
    return settingAt(['os', 'sysctls', name], value && { ...value, part: name });
  });
}

/** Kubespray's template writes these two texts without quotes. */
const asOption = (text: string): Value => (text === 'true' || text === 'false' ? text === 'true' : text);

function runtimesOf(draft: Draft, node: Machine): readonly Setting[] {
  return namedItems(draft, node.take('containerd_additional_runtimes')).flatMap(([name, fields]) => {
    const path = ['containerd', 'runtimes', name];
    for (const [key, found] of fields)
      if (!['name', 'type', 'options'].includes(key) && found.value !== '')
        draft.leave(found, 'write further fields of a runtime in spec.containerd.config');
    const options = draft.entriesOf(fields.get('options')).filter(([, { value }]) => value !== '');
    return [
      ...settingAt([...path, 'type'], fields.get('type')),
      ...options.flatMap(([key, found]) =>
        settingAt([...path, 'options', key], typeof found.value === 'string' ? withText(found, asOption) : found),
      ),
    ];
  });
}

/** Settings of the plugin io.containerd.cri.v1.runtime, by their variable. */
const OF_RUNTIME_PLUGIN: Readonly<Record<string, string>> = {
  containerd_enable_unprivileged_ports: 'enable_unprivileged_ports',
  containerd_enable_unprivileged_icmp: 'enable_unprivileged_icmp',
  containerd_enable_selinux: 'enable_selinux',
  containerd_disable_apparmor: 'disable_apparmor',
  containerd_max_container_log_line_size: 'max_container_log_line_size',
  enable_cdi: 'enable_cdi',
};

function containerdOf(draft: Draft, node: Machine): readonly Setting[] {
  const named = Object.entries(OF_RUNTIME_PLUGIN).map(([variable, key]) => [key, asYaml(node.take(variable))] as const);
  const fields = [...new Map([...named, ...draft.entriesOf(node.take('containerd_extra_runtime_args'))])].flatMap(
    ([key, found]) => {
      if (found === undefined) return [];
      const { value } = found;
      if (typeof value !== 'object') return [{ found, text: `${JSON.stringify(key)} = ${JSON.stringify(value)}` }];
      draft.leave(found, 'it is not a single value');
      return [];
    },
  );
  const config = fields[0] && {
    ...fields[0].found,
    value: `plugins."io.containerd.cri.v1.runtime" = { ${fields.map(({ text }) => text).join(', ')} }`,
  };
  return [
    ...settingAt(['containerd', 'dataDir'], node.take('containerd_storage_dir')),
    ...settingAt(['containerd', 'defaultRuntime'], node.take('containerd_default_runtime')),
    ...settingAt(['containerd', 'config'], config),
  ];
}

function kubeletFlagsOf(draft: Draft, node: Machine): readonly Setting[] {
  const byName = new Map<string, Setting>();
  for (const flag of draft.itemsOf(node.take('kubelet_custom_flags'))) {
    const [, name, value = 'true'] = /^--([a-z][a-z\d-]*)(?:[= ]([^\s"']+))?$/.exec(textOf(flag.value) ?? '') ?? [];
    const [field] = kubeletFieldOf(name ?? '', [value]) ?? [];
    if (name === undefined) draft.leave(flag, 'it is not one plain flag. Write it under kubelet.extraArgs');
    else if (field !== undefined)
      draft.leave(flag, `for a new cluster, write it as kubelet.config.${field}. adopt does that itself`);
    else if (isSecretName(name.replace('credential-provider', '')) || name.endsWith('-header'))
      draft.leave(flag, 'it may be a secret');
    else if (byName.has(name))
      draft.leave(flag, 'it repeats a flag. Write all values as a list under kubelet.extraArgs');
    else if (name === 'root-dir')
      byName.set(name, { path: ['kubelet', 'dataDir'], found: { ...flag, value: value.replace(/\/$/, '') } });
    else
      byName.set(name, {
        path: ['kubelet', 'extraArgs', name],
        found: { ...flag, value },
        isOfNode: classifyFlag('kubelet', name).scope === 'node',
      });
  }
  return [...byName.values()];
}

/** kubectl takes -1 for the pod's own period, and the time limit with a unit. The loader rejects other forms. */
function draftDrain(draft: Draft, first: Machine): void {
  const [grace, timeout] = [asYaml(first.take('drain_grace_period')), first.take('drain_timeout')];
  const inSeconds = (text: string): Value => {
    const [, amount, unit] = /^(\d+)([sm])$/.exec(text) ?? [];
    return amount === undefined ? text : Number(amount) * (unit === 'm' ? 60 : 1);
  };
  if (grace?.value !== -1) draft.set(['spec', 'rollout', 'drain', 'gracePeriodSeconds'], grace);
  draft.set(['spec', 'rollout', 'drain', 'timeoutSeconds'], timeout && withText(timeout, inSeconds));
}
