import { fieldOf, isDictionary, isList, isTrue, itemsIn, textOf, type Value } from '../ansible/variable.ts';
import type { Draft } from './draft.ts';
import type { Machine } from './machine.ts';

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
    const server = otherServerOf(registry.value);
    const losesServer = server !== undefined && mirrors.every(({ value }) => fieldOf(value, 'host') !== server);
    const lost = [...(losesServer ? ['server'] : []), ...mirrors.flatMap(({ value }) => ownOptionsOf(value))];
    for (const option of lost) draft.leave({ ...registry, part: `${option} of ${registry.part}` }, ONLY_URLS);
    for (const mirror of mirrors) {
      const url = { ...mirror, value: fieldOf(mirror.value, 'host') ?? mirror.value };
      draft.set(['spec', 'registries', prefix, 'mirrors'], url, 'item');
    }
  }
}

/** The `server` of a registry, unless containerd uses it anyway. */
function otherServerOf(registry: Value): Value | undefined {
  const server = fieldOf(registry, 'server');
  const usual = [`https://${textOf(fieldOf(registry, 'prefix'))}`, 'https://registry-1.docker.io'];
  return usual.some((url) => url === server) ? undefined : server;
}

/** The options in which a mirror differs from the one that kubewright makes from its URL. */
function ownOptionsOf(mirror: Value): readonly string[] {
  if (!isDictionary(mirror)) return [];
  const url = textOf(fieldOf(mirror, 'host')) ?? '';
  const capabilities = fieldOf(mirror, 'capabilities') ?? ['pull', 'resolve'];
  const isUsual = new Map([
    ['host', !url.includes('@')],
    ['capabilities', isList(capabilities) && capabilities.includes('pull') && capabilities.includes('resolve')],
    ['skip_verify', !isTrue(fieldOf(mirror, 'skip_verify')) || url.startsWith('http://')],
    ['override_path', isTrue(fieldOf(mirror, 'override_path')) === /^https?:\/\/[^/]+\/./.test(url)],
  ]);
  return [...new Set([...isUsual.keys(), ...mirror.keys()])].filter((key) => isUsual.get(key) !== true);
}

/** Whether the hosts.toml of this registry says more than the URLs of its mirrors. */
export function hasOwnOptions(registry: Value): boolean {
  const mirrors = itemsIn(fieldOf(registry, 'mirrors'));
  return otherServerOf(registry) !== undefined || mirrors.flatMap(ownOptionsOf).length > 0;
}
