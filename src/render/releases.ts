import type { ReleaseJson, ReleaseListJson } from '../contract/release-list.ts';
import { nameRanges } from '../util/name-ranges.ts';
import { unknownBlock } from './findings.ts';
import type { Paint } from './paint.ts';
import { renderTable } from './table.ts';

/** The releases of Kubernetes for people. Ends with a newline. */
export function renderReleases({ releases, cluster, complete, unknown }: ReleaseListJson, paint: Paint): string {
  const head = ['Kubernetes', 'state', ...(cluster === null ? [] : [`nodes of ${cluster}`])];
  const rows = releases.map((release) => [
    release.version,
    stateOf(release, paint),
    ...(cluster === null ? [] : [nameRanges(release.nodes)]),
  ]);
  const rest = complete ? [] : [`${paint.yellow('No source answered.')} There may be newer releases.\n`];
  return [
    renderTable(head, rows, paint),
    ...rest,
    ...unknownBlock(unknown, paint).map((lines) => `${lines.join('\n')}\n`),
  ].join('\n');
}

function stateOf({ version, newest, supported, why = '', cached }: ReleaseJson, paint: Paint): string {
  const words = [
    ...(supported ? [] : [paint.yellow(`unsupported: ${why}`)]),
    ...(newest && supported ? [`newest ${version.split('.').slice(0, 2).join('.')}`] : []),
    ...(cached ? ['in the cache'] : []),
  ];
  return words.join(', ');
}
