import { ApiReader } from '../../../app/fleet/api-reader.ts';
import type { Host } from '../../../hosts/host.ts';
import { apiPathIn, type ApiKind } from '../../../model/api-kinds.ts';
import {
  below,
  groupOf,
  identityOf,
  itemsOf,
  LASTING_NAMESPACES,
  refOf,
  textOf,
  type ApiObject,
} from '../../../model/api-object.ts';
import { parseApiAnswer } from '../../facts/api-answer.ts';
import { withPlainData } from '../object-fields.ts';
import type { ClusterReader, RenderTarget } from '../rendering.ts';
import { mergeTrees } from '../../../util/merge-trees.ts';

async function lookUp(host: Pick<Host, 'api'>, path: string, signal: AbortSignal): Promise<unknown> {
  using reader = new ApiReader(host, { topic: { id: 'api-object' }, signal, timeoutMs: 90_000 });
  return parseApiAnswer(await reader.get({ path }));
}

/** Each path takes one round trip, once. All renderings of a plan therefore see the same objects. */
export function clusterReader(host: Pick<Host, 'api'>, signal: AbortSignal): ClusterReader {
  const answers = new Map<string, Promise<unknown>>();
  return (path) => {
    const answer = answers.get(path) ?? lookUp(host, path, signal);
    answers.set(path, answer);
    return answer;
  };
}

/** The arguments of Helm's `lookup`. An empty namespace or name stands for all. */
export interface Lookup {
  readonly of: ApiKind;
  readonly namespace: string;
  readonly name: string;
}

async function liveObjects({ of, namespace, name }: Lookup, { read }: RenderTarget): Promise<readonly ApiObject[]> {
  const { apiVersion, kind } = of;
  const path = apiPathIn([of], { apiVersion, kind, name, ...(namespace !== '' && { namespace }) });
  if (path === undefined || read === undefined) return [];
  const body = await read(path.replace(/\/$/, ''));
  const found = name === '' ? itemsOf(below(body, 'items')) : [body];
  return found
    .filter((each) => textOf(below(each, 'metadata', 'name')) !== '')
    .map((each) => ({ ...(each as ApiObject), apiVersion, kind }));
}

/** The API server will choose the UID. */
const NEW_OBJECT = { metadata: { uid: '00000000-0000-0000-0000-000000000000' } };

function namespaceNamed(name: string): ApiObject {
  return { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: { 'kubernetes.io/metadata.name': name } } };
}

/** The objects that a lookup will find when the step runs: the live ones, and those of earlier steps. */
export async function futureObjects(lookup: Lookup, target: RenderTarget): Promise<readonly ApiObject[]> {
  const isAsked = (object: ApiObject): boolean =>
    object.kind === lookup.of.kind &&
    groupOf(object) === groupOf(lookup.of) &&
    ['', object.metadata.namespace].includes(lookup.namespace) &&
    ['', object.metadata.name].includes(lookup.name);
  const namespaces = [...LASTING_NAMESPACES, ...target.namespaces].map(namespaceNamed);
  const found = new Map((await liveObjects(lookup, target)).map((each) => [identityOf(refOf(each)), each]));
  for (const object of [...namespaces, ...target.earlier].filter(isAsked)) {
    const identity = identityOf(refOf(object));
    found.set(identity, mergeTrees(found.get(identity) ?? NEW_OBJECT, withPlainData(object)) as ApiObject);
  }
  // The API server lists objects in this order too.
  return [...found].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, object]) => object);
}
