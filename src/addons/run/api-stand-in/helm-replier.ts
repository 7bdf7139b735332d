import { uniqueKinds, type ApiKind } from '../../../model/api-kinds.ts';
import { groupOf, type ApiObject } from '../../../model/api-object.ts';
import { DISCOVERY, type ReleaseName } from '../../facts/live-addons.ts';
import { isSecret } from '../object-fields.ts';
import type { RenderTarget } from '../rendering.ts';
import { futureObjects, type Lookup } from './future-objects.ts';
import type { Replier, Reply } from './serve-reads.ts';

/** Gives what a chart sees in place of a Secret. An empty list hides it. */
export type SecretFilter = (secret: ApiObject) => readonly ApiObject[];

/** The groups are the API version, the namespace, the plural and the name. Subresources do not match. */
const API_PATH = /^\/apis?\/((?<=apis\/)[^/]+\/[^/]+|v1)(?:(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?)?$/;

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Templates get only the number of the last revision, so its real Secret stays in the cluster. */
function historyReply({ name, namespace }: ReleaseName, nextRevision: number): Reply {
  const last = { name, namespace, version: nextRevision - 1, info: { status: 'deployed' }, chart: { metadata: {} } };
  const secret = { metadata: { name, namespace }, data: { release: base64(base64(JSON.stringify(last))) } };
  return { body: { apiVersion: 'v1', kind: 'SecretList', items: nextRevision === 1 ? [] : [secret] } };
}

async function lookupReply(lookup: Lookup, target: RenderTarget, filter: SecretFilter): Promise<Reply | undefined> {
  const items = (await futureObjects(lookup, target)).flatMap((each) => (isSecret(each) ? filter(each) : [each]));
  const list = { apiVersion: lookup.of.apiVersion, kind: `${lookup.of.kind}List`, metadata: {}, items };
  const body = lookup.name === '' ? list : items[0];
  return body && { body };
}

/**
 * Answers one dry run of Helm as the cluster will when the step runs.
 *
 * Helm also reads each rendered object to check its owner. The plan does that itself in one round trip, so these reads
 * find nothing. Only `lookup` asks for the kinds of an API version right before it reads (pkg/engine/lookup_func.go).
 */
export function helmReplier(release: ReleaseName, target: RenderTarget, filter: SecretFilter): Replier {
  const kinds = uniqueKinds(target.kinds);
  // An operator of an earlier step may add kinds that no plan can know.
  const mayGetKinds = target.read === undefined || target.earlier.length > 0;
  let announced: string | undefined;
  const replyInGroup: Replier = async (path) => {
    const [, apiVersion, namespace = '', plural, name = ''] = API_PATH.exec(path) ?? [];
    const isLookup = announced === apiVersion;
    announced = plural === undefined ? apiVersion : undefined;
    if (apiVersion === undefined) return undefined;
    const served = kinds.filter((kind) => kind.apiVersion === apiVersion);
    if (plural === undefined) return served.length > 0 || mayGetKinds ? resourcesReply(apiVersion, served) : undefined;
    const of = served.find((kind) => pluralOf(kind) === plural);
    if (!isLookup || of === undefined) return undefined;
    return lookupReply({ of, namespace, name: decodeURIComponent(name) }, target, filter);
  };
  return async (url) => {
    const [path = '', query = ''] = url.split('?');
    if (path === '/version') return versionReply(target.kubernetes);
    if (path === '/api' || path === '/apis') return groupsReply(path, kinds);
    return query.includes('labelSelector=') ? historyReply(release, target.revision) : replyInGroup(path);
  };
}

const verbs = ['get', 'list'];

/** For a kind that the cluster does not serve yet, any name will do that no other kind has. */
const pluralOf = ({ kind, plural }: ApiKind): string => plural ?? `future-${kind.toLowerCase()}s`;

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
function groupsReply(root: string, all: readonly ApiKind[]): Reply {
  const kinds = all.filter((kind) => (groupOf(kind) === '') === (root === '/api'));
  const items = [...new Set(kinds.map(groupOf))].map((name) => {
    const own = kinds.filter((kind) => groupOf(kind) === name);
    const versions = [...new Set(own.map(({ apiVersion }) => apiVersion))];
    return { metadata: { name }, versions: versions.map((version) => versionOf(version, own)) };
  });
  return { mediaType: DISCOVERY, body: { apiVersion: 'apidiscovery.k8s.io/v2', kind: 'APIGroupDiscoveryList', items } };
}

/** The answer for a path such as `/apis/apps/v1`, with the kinds of that version. */
function resourcesReply(groupVersion: string, kinds: readonly ApiKind[]): Reply {
  const resources = kinds.map((each) => ({
    name: pluralOf(each),
    kind: each.kind,
    namespaced: each.isNamespaced,
    verbs,
  }));
  return { body: { apiVersion: 'v1', kind: 'APIResourceList', groupVersion, resources } };
}

function versionReply(kubernetes: string): Reply {
  const [major, minor] = kubernetes.split('.');
  return { body: { major, minor, gitVersion: `v${kubernetes}` } };
}
