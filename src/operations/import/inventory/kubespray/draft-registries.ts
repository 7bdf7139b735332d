import { fieldOf, isDictionary, isList, isTrue, itemsIn, textOf, type Value } from '../ansible/variable.ts';
import type { Draft } from './draft.ts';
import type { Machine } from './machine.ts';
import { isUsualServer } from '../../../../model/image-name.ts';

const ONLY_URLS = 'kubewright takes only the URLs of mirrors, and uses each to pull images and to resolve tags';
const LACKS_OVERRIDE =
  'the URL of the mirror has a path, but the mirror lacks override_path: true. So containerd asks PATH/v2/ today, and would ask PATH/ with the cluster file. Add override_path: true, and run Kubespray again';

/** Writes the mirrors of registries. */
export function draftRegistries(draft: Draft, first: Machine): void {
  for (const registry of draft.itemsOf(first.take('containerd_registries_mirrors'))) {
    const prefix = textOf(fieldOf(registry.value, 'prefix'));
    if (prefix === undefined) {
      draft.leave(registry, 'it has no readable prefix');
      continue;
    }
    const mirrors = draft.itemsOf({ ...registry, value: fieldOf(registry.value, 'mirrors') ?? [] });
    const server = fieldOf(registry.value, 'server');
    if (server !== undefined && !isUsualServer(prefix, server))
      draft.set(['spec', 'registries', prefix, 'server'], { ...registry, value: server });
    for (const { part, why } of mirrors.flatMap(({ value }) => differencesOf(value)))
      draft.leave({ ...registry, part: `${part} of ${registry.part}` }, why);
    for (const mirror of mirrors) {
      const url = { ...mirror, value: fieldOf(mirror.value, 'host') ?? mirror.value };
      draft.set(['spec', 'registries', prefix, 'mirrors'], url, 'item');
      if (isTrue(fieldOf(mirror.value, 'skip_verify')) && textOf(url.value)?.startsWith('https://') === true)
        draft.set(['spec', 'registries', prefix, 'unverifiedMirrors'], url, 'item');
    }
  }
}

/** How a mirror differs from the one that kubewright makes from its URL. Each part is in the inventory. */
function differencesOf(mirror: Value): readonly { readonly part: string; readonly why: string }[] {
  if (!isDictionary(mirror)) return [];
  const url = textOf(fieldOf(mirror, 'host')) ?? '';
  const capabilities = fieldOf(mirror, 'capabilities') ?? ['pull', 'resolve'];
  const [hasPath, overridesPath] = [/^https?:\/\/[^/]+\/./.test(url), isTrue(fieldOf(mirror, 'override_path'))];
  const isUsual = new Map([
    ['host', !url.includes('@')],
    ['capabilities', isList(capabilities) && capabilities.includes('pull') && capabilities.includes('resolve')],
    ['skip_verify', true],
    ['override_path', hasPath || !overridesPath],
  ]);
  const options = [...mirror.keys()].filter((key) => isUsual.get(key) !== true);
  return [
    ...(hasPath && !overridesPath ? [{ part: 'path', why: LACKS_OVERRIDE }] : []),
    ...options.map((part) => ({ part, why: ONLY_URLS })),
  ];
}

/** Whether the hosts.toml of this registry says more than the cluster file can. */
export function hasOwnOptions(registry: Value): boolean {
  const mirrors = itemsIn(fieldOf(registry, 'mirrors'));
  return mirrors.flatMap(differencesOf).length > 0;
}
