import type { ControlPlaneComponent } from '../../model/control-plane-components.ts';
import { isListOf, readYaml } from '../../facts/read-yaml.ts';
import { isFields } from '../../util/fields.ts';
import { EXTRA_VOLUMES, type ExtraVolume } from '../documents/default-flags.ts';
import { LOOPBACK_PROBES, boundAddress, probeHost } from '../documents/patches.ts';
import { withValue } from '../documents/yaml-edit.ts';
import { canonicalJson, compareStrings } from '../../util/canonical-json.ts';
import { inFoundOrder, isSameCommand } from './static-pod-command.ts';
import { isWildcard } from '../../model/wildcards.ts';

const CONTAINER = 'spec.containers.0';

interface Container {
  readonly command: readonly string[];
  readonly [probe: string]: unknown;
}

/** The command of a static pod. Undefined if the text is not the manifest of this program. */
export function commandIn(text: string, program: string): readonly string[] | undefined {
  return containerIn(text, program)?.command;
}

function containerIn(text: string, program: string): Container | undefined {
  const pod = readYaml(text);
  const containers = isFields(pod) && isFields(pod['spec']) ? pod['spec']['containers'] : undefined;
  const container: unknown = Array.isArray(containers) ? containers[0] : undefined;
  if (
    !isFields(container) ||
    !Array.isArray(container['command']) ||
    !isListOf(container['command'], (word) => typeof word === 'string')
  )
    return undefined;
  const command = container['command'] as readonly string[];
  return command[0] === program ? { ...container, command } : undefined;
}

export interface WantedPod {
  readonly component: ControlPlaneComponent;
  readonly command: readonly string[];
  /** Directories of the node, in addition to those that kubeadm always mounts. */
  readonly volumes: readonly ExtraVolume[];
}

/** A path in a manifest, and its new value. */
type Edit = readonly [path: string, value: unknown];

/**
 * Returns the manifest with this command and these volumes.
 * Its probes use the address at which the component then serves. Undefined if nothing differs.
 */
export function changedManifest(text: string, { component, command, volumes }: WantedPod): string | undefined {
  const container = containerIn(text, command[0] ?? '');
  if (container === undefined) return undefined;
  const host = probeHost(command);
  const edits: readonly Edit[] = [
    ...(isSameCommand(container.command, command)
      ? []
      : [[`${CONTAINER}.command`, inFoundOrder(container.command, command)] as const]),
    ...(LOOPBACK_PROBES[component] ?? [])
      .filter((probe) => missesComponent(container[probe], command))
      .map((probe) => [`${CONTAINER}.${probe}.httpGet.host`, host] as const),
    ...(component === 'apiServer' || (component === 'scheduler' && volumes.length + ownMounts(container) > 0)
      ? volumeEdits(text, container, volumes)
      : []),
  ];
  return edits.length === 0
    ? undefined
    : edits.reduce<string | undefined>((now, [path, value]) => now && withValue(now, path, value), text);
}

/** kubeadm sorts volumes and their mounts by name (kubeadm util/staticpod). */
function volumeEdits(text: string, container: Container, volumes: readonly ExtraVolume[]): readonly Edit[] {
  const pod = readYaml(text) as { readonly spec: { readonly volumes?: unknown } };
  const own = volumes.map(({ name, hostPath, pathType }) => ({ hostPath: { path: hostPath, type: pathType }, name }));
  const mounts = volumes.map(({ name, mountPath, readOnly }) => ({
    mountPath,
    name,
    ...(readOnly === true && { readOnly }),
  }));
  return [
    ...listEdit('spec.volumes', pod.spec.volumes, own),
    ...listEdit(`${CONTAINER}.volumeMounts`, container['volumeMounts'], mounts),
  ];
}

function ownMounts({ volumeMounts }: Container): number {
  return Array.isArray(volumeMounts)
    ? volumeMounts.filter(isFields).filter(({ name }) => EXTRA_VOLUMES.includes(String(name))).length
    : 0;
}

function listEdit(path: string, found: unknown, own: readonly { readonly name: string }[]): readonly Edit[] {
  const now = Array.isArray(found) ? found.filter(isFields) : [];
  const others = now.filter(({ name }) => !EXTRA_VOLUMES.includes(String(name)));
  const wanted = [...others, ...own].toSorted((a, b) => compareStrings(String(a.name), String(b.name)));
  return canonicalJson(wanted) === canonicalJson(now) ? [] : [[path, wanted]];
}

/**
 * For a wildcard in the shared flags, kubeadm writes probes without a host.
 * The kubelet then asks the node's address, which answers only while the wildcard stays.
 */
function missesComponent(probe: unknown, command: readonly string[]): boolean {
  if (!isFields(probe) || !isFields(probe['httpGet'])) return false;
  const host = probe['httpGet']['host'];
  return host === undefined ? !isWildcard(boundAddress(command)) : host !== probeHost(command);
}
