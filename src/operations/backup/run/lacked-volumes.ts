import type { LackedVolumeJson } from '../../../contract/backup.ts';
import { compareStrings } from '../../../util/canonical-json.ts';
import { count } from '../../../util/count.ts';

const SHOWN = 20;

/** A backup has the objects of these volumes, but not their data. */
export const lackedVolumes = (volumes: readonly LackedVolumeJson[]): readonly LackedVolumeJson[] =>
  volumes.map(({ name, claim }) => ({ name, claim })).toSorted((a, b) => compareStrings(a.claim, b.claim));

/** One line for people, or none if there are no volumes. */
export function lackedVolumeLines(volumes: readonly LackedVolumeJson[] = []): readonly string[] {
  const shown = volumes.slice(0, SHOWN).map(({ name, claim }) => `${claim} (${name})`);
  const more = volumes.length > SHOWN ? ` and ${volumes.length - SHOWN} more` : '';
  const what = count(volumes.length, 'PersistentVolume');
  return volumes.length === 0 ? [] : [`the backup lacks the data of ${what}: ${shown.join(', ')}${more}`];
}
