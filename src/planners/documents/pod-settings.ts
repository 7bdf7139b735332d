import { shownValue } from '../../facts/machine/credentials.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import type { ControlPlaneComponent } from '../../model/control-plane-components.ts';
import {
  canonicalAmount,
  KUBEADM_REQUESTS,
  OWNED,
  ownedLabel,
  POD_FIELDS,
  RESOURCE_GROUPS,
  type PodSettings,
} from '../../model/pod-settings.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { containerFields } from './patches.ts';
import { withoutPaths, withValue } from './yaml-edit.ts';

const CONTAINER = 'spec.containers.0';

const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {});
const itemsOf = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.map(fieldsOf) : []);

interface Manifest {
  readonly metadata: Fields;
  readonly container: Fields;
  /** The fields that an earlier cluster file has set. */
  readonly owned: PodSettings;
  /** The other fields. */
  readonly unowned: PodSettings;
}

function manifestIn(text: string): Manifest {
  const pod = fieldsOf(readYaml(text));
  const metadata = fieldsOf(pod['metadata']);
  const [container = {}] = itemsOf(fieldsOf(pod['spec'])['containers']);
  const isOwned = (field: keyof PodSettings): boolean => fieldsOf(metadata['labels'])[ownedLabel(field)] === OWNED;
  const amountsOf = (group: string): Readonly<Record<string, string>> =>
    Object.fromEntries(
      Object.entries(fieldsOf(fieldsOf(container['resources'])[group])).map(([resource, amount]) => [
        resource,
        canonicalAmount(resource, amount),
      ]),
    );
  const limits = amountsOf('limits');
  const resources = { requests: amountsOf('requests'), ...(Object.keys(limits).length > 0 && { limits }) };
  // kubeadm leaves an empty value out.
  const env = itemsOf(container['env']).map(({ name, value = '' }) => [String(name), String(value)] as const);
  const owned = { ...(isOwned('resources') && { resources }), ...(isOwned('env') && { env: Object.fromEntries(env) }) };
  const unowned = { ...(!owned.resources && { resources }), ...(!owned.env && { env: Object.fromEntries(env) }) };
  return { metadata, container, owned, unowned };
}

/** The settings that a manifest has from a cluster file. */
export const podSettingsIn = (text: string): PodSettings =>
  POD_FIELDS.some((field) => text.includes(ownedLabel(field))) ? manifestIn(text).owned : {};

/** The fields of a manifest that must change. One that no cluster file has set is never among them. */
export function differingPodFields(text: string, wanted: PodSettings): readonly (keyof PodSettings)[] {
  const found = podSettingsIn(text);
  return POD_FIELDS.filter((field) => canonicalJson(found[field] ?? null) !== canonicalJson(wanted[field] ?? null));
}

/** The manifest as kubeadm would write it with these settings. A field that the file no longer has is kubeadm's again. */
export function withPodSettings(text: string, component: ControlPlaneComponent, wanted: PodSettings): string {
  const fields = differingPodFields(text, wanted);
  if (fields.length === 0) return text;
  const { metadata, container } = manifestIn(text);
  const values: Fields = { resources: { requests: KUBEADM_REQUESTS[component] }, ...containerFields(wanted) };
  const labels = Object.entries(fieldsOf(metadata['labels'])).filter(
    ([name]) => !POD_FIELDS.some((field) => name === ownedLabel(field)),
  );
  const own = POD_FIELDS.filter((field) => field in wanted).map((field) => [ownedLabel(field), OWNED] as const);
  let edited = withValue(text, 'metadata', { ...metadata, labels: Object.fromEntries([...labels, ...own]) });
  for (const field of fields) {
    const path = `${CONTAINER}.${field}`;
    if (field in values) edited &&= withValue(edited, path, values[field]);
    else if (field in container) edited &&= withoutPaths(edited, [path]);
  }
  return edited ?? text;
}

/** The values by their keys below a component in the cluster file, without kubeadm's own. They may be shown. */
export function podKeys(
  component: ControlPlaneComponent,
  { resources, env = {} }: PodSettings,
): Record<string, string> {
  const amounts = RESOURCE_GROUPS.flatMap((group) =>
    Object.entries(resources?.[group] ?? {})
      .filter(([resource, amount]) => group === 'limits' || amount !== KUBEADM_REQUESTS[component][resource])
      .map(([resource, amount]) => [`resources.${group}.${resource}`, amount] as const),
  );
  const variables = Object.entries(env).map(([path, value]) => [`env.${path}`, shownValue({ path, value })] as const);
  return Object.fromEntries([...amounts, ...variables]);
}

/** kubeadm copies these variables from its own environment. */
const OF_PROXY = /^env\.\w+_proxy$/i;

/** The values of a manifest that are neither kubeadm's nor from a cluster file, as `podKeys` has them. */
export function manualPodKeys(
  text: string,
  component: ControlPlaneComponent,
  wanted: PodSettings,
): Record<string, string> {
  const [found, ofFile] = [podKeys(component, manifestIn(text).unowned), podKeys(component, wanted)];
  return Object.fromEntries(
    Object.entries(found).filter(([key, value]) => !OF_PROXY.test(key) && ofFile[key] !== value),
  );
}
