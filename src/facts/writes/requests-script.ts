import { gunzipSync, gzipSync } from 'node:zlib';
import { groupOf } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { API_ACCESS, urlOf } from '../../shell/api-requests.ts';
import { command } from '../../shell/quote.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { linesOf } from '../observe/sections.ts';
import { OWN_DIRECTORY } from '../section-script.ts';
import { resourceOfKind, type ApiWrite } from './api-write.ts';

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly headers?: readonly string[];
  readonly body?: unknown;
}

export interface ApiAnswer {
  /** 0 if the API server did not answer. */
  readonly status: number;
  /** The JSON of a read object or of a failure. For a Secret, only the name of what has rejected it. */
  readonly text: string;
}

const MOST_BYTES = 64 * 1024 * 1024;

/** For a control plane. */
export function requestsScript(requests: readonly ApiRequest[]): string {
  const bodies = requests.map(({ body }) => `${JSON.stringify(body ?? null)}\n`).join('');
  const lines = requests.map(({ method, path, headers = [] }, index) =>
    command('request', String(index), method, urlOf(path), ...headers.flatMap((header) => ['-H', header])),
  );
  const send = shellFile('facts/writes/requests.sh', {
    values: { BODIES: gzipSync(bodies).toString('base64') },
    shell: { REQUESTS: lines.join('\n') },
  });
  return [OWN_DIRECTORY, API_ACCESS, send].join('\n');
}

/** By the number of the request. Throws if the text is no answer of `requestsScript`. */
export function parseAnswers(text: string): ReadonlyMap<number, ApiAnswer> {
  const lines = linesOf(gunzipSync(Buffer.from(text, 'base64'), { maxOutputLength: MOST_BYTES }).toString());
  return new Map(
    lines.flatMap((line) => {
      const [, number, status, rest = ''] = /^(\d+) (\d{3}) ?(.*)$/s.exec(line) ?? [];
      return number === undefined ? [] : [[Number(number), { status: Number(status), text: rest }] as const];
    }),
  );
}

function collectionOf(ref: ObjectRef): string {
  const api = `${groupOf(ref) === '' ? '/api' : '/apis'}/${ref.apiVersion}`;
  const within = ref.namespace === undefined ? '' : `/namespaces/${encodeURIComponent(ref.namespace)}`;
  return `${api}${within}/${resourceOfKind(ref.kind)}`;
}

const pathOf = (ref: ObjectRef): string => `${collectionOf(ref)}/${encodeURIComponent(ref.name)}`;

export const readRequest = (ref: ObjectRef): ApiRequest => ({ method: 'GET', path: pathOf(ref) });

const DRY = 'dryRun=All';
const sends = (type: string): string => `Content-Type: application/${type}`;

/** Policies often have other rules for administrators than for the controllers that create pods. */
function asController({ kind }: ObjectRef): string {
  const controller = { DaemonSet: 'daemon-set', StatefulSet: 'statefulset' }[kind] ?? 'replicaset';
  return `Impersonate-User: system:serviceaccount:kube-system:${controller}-controller`;
}

/** The write as a server-side dry run. For `start`, its body must be the pod. */
export function dryRunRequest({ verb, object, body }: ApiWrite): ApiRequest {
  const [path, headers] = [pathOf(object), [sends('json')]];
  switch (verb) {
    case 'create':
      return { method: 'POST', path: `${collectionOf(object)}?${DRY}`, headers, body };
    case 'start': {
      const pods = collectionOf({ ...object, apiVersion: 'v1', kind: 'Pod' });
      return { method: 'POST', path: `${pods}?${DRY}`, headers: [...headers, asController(object)], body };
    }
    case 'apply': {
      const query = `${DRY}&fieldManager=kubewright&force=true`;
      return { method: 'PATCH', path: `${path}?${query}`, headers: [sends('apply-patch+yaml')], body };
    }
    case 'patch': {
      const type = Array.isArray(body) ? 'json-patch+json' : 'strategic-merge-patch+json';
      return { method: 'PATCH', path: `${path}?${DRY}`, headers: [sends(type)], body };
    }
    case 'delete':
      // The API server ignores the query of a deletion that has a body.
      return { method: 'DELETE', path: `${path}?${DRY}`, headers, body: { dryRun: ['All'] } };
    case 'evict': {
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: object.name } };
      const options = { deleteOptions: { dryRun: ['All'] } };
      return { method: 'POST', path: `${path}/eviction?${DRY}`, headers, body: { ...eviction, ...options } };
    }
  }
}
