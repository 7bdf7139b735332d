import type { Role } from '../../model/cluster.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import { linesOf, sectionsOf, unreadable } from '../observe/sections.ts';
import { sectionAnswer } from '../section-script.ts';
import type { ApiClient, RequestedApi, SpaceFact, UpgradeFacts, ApiUse } from './upgrade-facts.ts';
import { INCOMPLETE, PLACES } from './upgrade-script.ts';
import { parseEtcdMembers } from '../probes/etcd-members.ts';
import { NODE_CHECKS, parseKubeadmChecks } from './kubeadm-checks.ts';

const KIBIBYTE = 1024;

/** Reads the answer to `upgradeScript`. Throws `remote-failed` if it does not have the script's format. */
export function parseUpgrade(answer: string, role: Role): UpgradeFacts {
  const sections = sectionsOf(answer);
  const space = sectionAnswer(sections, 'space');
  if (space === undefined) throw unreadable('it has no free space');
  const spaces = linesOf(space.output).map((line, index): SpaceFact => {
    const [kibibytes = '', mountPoint = ''] = line.split('|');
    return { path: PLACES[role][index] ?? mountPoint, availableBytes: Number(kibibytes) * KIBIBYTE, mountPoint };
  });
  const checked = sections.has(NODE_CHECKS.name) && { kubeadm: parseKubeadmChecks(sections) };
  if (role === 'worker') return { spaces, ...checked };
  const etcdBytes = Number(sectionAnswer(sections, 'etcd')?.output.trim() ?? 0) * KIBIBYTE;
  return {
    spaces,
    ...checked,
    controlPlane: {
      etcdBytes,
      members: parseEtcdMembers(sections),
      requested: requestedIn(sections),
      clients: clientsIn(sections),
    },
  };
}

/** Reads the answer to `apiUseScript`. */
export function parseApiUse(answer: string): ApiUse {
  const sections = sectionsOf(answer);
  return { requested: requestedIn(sections), clients: clientsIn(sections) };
}

function requestedIn(sections: ReadonlyMap<string, string>): Fact<readonly RequestedApi[]> {
  const answer = sectionAnswer(sections, 'apis');
  const lines = linesOf(answer?.output ?? '');
  if (!lines.includes('exit 0'))
    return unknown(`its API server does not show its metrics: ${answer?.complaint || 'no reason given'}`);
  return known(lines.flatMap((line) => requestedBy(line)));
}

/**
 * `NAME{group="",removed_release="1.37",resource="things",subresource="",version="v1beta1"} 1`.
 * The release is empty if none is decided.
 */
function requestedBy(line: string): readonly RequestedApi[] {
  const labels = new Map([...line.matchAll(/(\w+)="([^"]*)"/g)].map(([, name = '', value = '']) => [name, value]));
  const removedIn = labels.get('removed_release') ?? '';
  if (removedIn === '') return [];
  const [group = '', version = '', resource = ''] = ['group', 'version', 'resource'].map((name) => labels.get(name));
  return [{ api: apiWords(group, version, resource), removedIn }];
}

const apiWords = (group: string, version: string, resource: string): string =>
  `${group === '' ? '' : `${group}/`}${version} ${resource}`;

function clientsIn(sections: ReadonlyMap<string, string>): Fact<readonly ApiClient[]> {
  const answer = sectionAnswer(sections, 'clients');
  if (answer === undefined || answer.exitCode !== 0) return unknown(answer?.complaint || 'its audit log was not read');
  const lines = linesOf(answer.output);
  if (lines.includes(INCOMPLETE)) return unknown('its audit log is too long to read it in time');
  return known(
    lines.flatMap((line) => {
      const [user = '', agent = '', uri = '', day = ''] = line.split('\t');
      const api = apiOf(uri);
      return api === undefined ? [] : [{ api, user, agent: agent.split(' ')[0] ?? '', day }];
    }),
  );
}

/** `/apis/GROUP/VERSION/[namespaces/NAME/]RESOURCE...` or `/api/VERSION/...`. */
function apiOf(uri: string): string | undefined {
  const [, group = '', version = '', resource = ''] =
    /^\/(?:api|apis\/([^/?]+))\/([^/?]+)\/(?:watch\/)?(?:namespaces\/[^/?]+\/)?([^/?]+)/.exec(uri) ?? [];
  return resource === '' ? undefined : apiWords(group, version, resource);
}
