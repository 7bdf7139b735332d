import { fieldOf, isDictionary, isList, isTrue, itemsIn, textOf, type Value } from '../ansible/variable.ts';
import type { Draft } from './draft.ts';
import type { Machine } from './machine.ts';
import { isUsualServer } from '../../../../model/image-name.ts';

const ONLY_URLS = 'kubewright takes only the URLs of mirrors, and uses each to pull images and to resolve tags';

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
    const lost = mirrors.flatMap(({ value }) => ownOptionsOf(value));
    for (const option of lost) draft.leave({ ...registry, part: `${option} of ${registry.part}` }, ONLY_URLS);
    for (const mirror of mirrors) {
      const url = { ...mirror, value: fieldOf(mirror.value, 'host') ?? mirror.value };
      draft.set(['spec', 'registries', prefix, 'mirrors'], url, 'item');
      if (isTrue(fieldOf(mirror.value, 'skip_verify')) && textOf(url.value)?.startsWith('https://') === true)
        draft.set(['spec', 'registries', prefix, 'unverifiedMirrors'], url, 'item');
    }
  }
}

/** The options in which a mirror differs from the one that kubewright makes from its URL. */
function ownOptionsOf(mirror: Value): readonly string[] {
  if (!isDictionary(mirror)) return [];
  const url = textOf(fieldOf(mirror, 'host')) ?? '';
  const capabilities = fieldOf(mirror, 'capabilities') ?? ['pull', 'resolve'];
  const isUsual = new Map([
    ['host', !url.includes('@')],
    ['capabilities', isList(capabilities) && capabilities.includes('pull') && capabilities.includes('resolve')],
    ['skip_verify', true],
    ['override_path', isTrue(fieldOf(mirror, 'override_path')) === /^https?:\/\/[^/]+\/./.test(url)],
  ]);
  return [...new Set([...isUsual.keys(), ...mirror.keys()])].filter((key) => isUsual.get(key) !== true);
}

/** Whether the hosts.toml of this registry says more than the cluster file can. */
export function hasOwnOptions(registry: Value): boolean {
  const mirrors = itemsIn(fieldOf(registry, 'mirrors'));
  return mirrors.flatMap(ownOptionsOf).length > 0;
}
