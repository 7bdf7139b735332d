import { OWN_CONFIG_MAP } from '../../facts/adoption/adoption-state.ts';
import { foreign } from '../../model/foreign.ts';
import type { Fields } from '../../util/fields.ts';
import type { SimWorld } from '../sim-world.ts';

/** The entries of kubewright's ConfigMap. */
export const ownEntries = ({ cluster }: SimWorld): Readonly<Record<string, string>> =>
  cluster?.configMaps[OWN_CONFIG_MAP] ?? {};

export const recordIn = (world: SimWorld): Fields => JSON.parse(ownEntries(world)['applied.json'] ?? '') as Fields;

/** Like a merge patch. Undefined deletes an entry. */
export function setOwnEntries(world: SimWorld, entries: Readonly<Record<string, string | undefined>>): void {
  if (world.cluster === undefined) throw new Error('there is no cluster');
  const all = Object.entries({ ...ownEntries(world), ...entries });
  const own = Object.fromEntries(all.flatMap(([key, text]) => (text === undefined ? [] : [[key, foreign(text)]])));
  world.cluster.configMaps = { ...world.cluster.configMaps, [OWN_CONFIG_MAP]: own };
}
