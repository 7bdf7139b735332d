import type { ApiKind } from '../../../model/api-kinds.ts';
import { groupOf } from '../../../model/api-object.ts';
import { DISCOVERY } from '../../facts/live-addons.ts';
import type { Reply } from './serve-reads.ts';

const verbs = ['get', 'list'];

/** For a kind that the cluster does not serve yet, any name will do that no other kind has. */
export const pluralOf = ({ kind, plural }: ApiKind): string => plural ?? `future-${kind.toLowerCase()}s`;

function versionOf(apiVersion: string, kinds: readonly ApiKind[]): object {
  const [group, version] = [groupOf({ apiVersion }), apiVersion.split('/').at(-1)];
  const resources = kinds
    .filter((each) => each.apiVersion === apiVersion)
    .map((each) => ({
      resource: pluralOf(each),
      singularResource: each.kind.toLowerCase(),
      responseKind: { group, version, kind: each.kind },
      scope: each.isNamespaced ? 'Namespaced' : 'Cluster',
      verbs,
      subresources: (each.subkinds ?? []).map((kind) => ({
        subresource: kind.toLowerCase(),
        responseKind: { group, version, kind },
        verbs,
      })),
    }));
  return { version, resources, freshness: 'Current' };
}

/** The answer for `/api` or `/apis`. Helm makes `.Capabilities.APIVersions` from both. */
export function groupsReply(root: string, all: readonly ApiKind[]): Reply {
  const kinds = all.filter((kind) => (groupOf(kind) === '') === (root === '/api'));
  const items = [...new Set(kinds.map(groupOf))].map((name) => {
    const own = kinds.filter((kind) => groupOf(kind) === name);
    const versions = [...new Set(own.map(({ apiVersion }) => apiVersion))];
    return { metadata: { name }, versions: versions.map((version) => versionOf(version, own)) };
  });
  return { mediaType: DISCOVERY, body: { apiVersion: 'apidiscovery.k8s.io/v2', kind: 'APIGroupDiscoveryList', items } };
}

/** The answer for a path such as `/apis/apps/v1`, with the kinds of that version. */
export function resourcesReply(groupVersion: string, kinds: readonly ApiKind[]): Reply {
  const resources = kinds.map((each) => ({
    name: pluralOf(each),
    kind: each.kind,
    namespaced: each.isNamespaced,
    verbs,
  }));
  return { body: { apiVersion: 'v1', kind: 'APIResourceList', groupVersion, resources } };
}

export function versionReply(kubernetes: string): Reply {
  const [major, minor] = kubernetes.split('.');
  return { body: { major, minor, gitVersion: `v${kubernetes}` } };
}
