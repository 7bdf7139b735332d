import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { curlAsAdmin } from '../../shell/api-requests.ts';
import { AUTHORITY_FILE } from '../../shell/ledger-shell.ts';
import { markerFunctions } from '../../shell/markers.ts';
import { parsePodView } from './parse-pod-view.ts';
import { podViewScript } from './pod-view-script.ts';

const LOGIN = 'client-certificate-data: eA==\nclient-key-data: eA==\n';
const READY = { conditions: [{ type: 'Ready', status: 'True' }] };

/** Only its DNS cache answers, with the header of a reply that has one address. */
const PROBE_POD = String.raw`kubectl() { case $* in *port-forward*) echo 'from 127.0.0.1:1 -> 8080' ;; esac; }
curl() {
  case $* in *'host=169.254.25.10&port=53&protocol=udp&request=%6b%77'*)
    printf %s '{"responses":["kw..\u0000\u0001\u0000\u0001"]}' ;;
  esac
}`;

/**
 * Runs the whole script with the real curl, in a cluster whose only probe pod gets ready during the first watch.
 * Each server fails from the first request that matches its pattern. After the watch, `ready` comes before the URL.
 */
async function viewWith(
  failsFrom: { readonly own?: RegExp; readonly endpoint?: RegExp },
  seconds = 20,
  pod = PROBE_POD,
) {
  const root = mkdtempSync(join(tmpdir(), 'kw-view-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  let isReady = false;
  const itemsOf = (url: string): readonly object[] => {
    if (url.includes('/nodes')) return [{ metadata: { name: 'w-1' }, status: READY }];
    if (url.includes('/services')) return [{ spec: { clusterIP: '10.96.0.1' } }];
    return url.includes('/pods') ? [{ spec: { nodeName: 'w-1' }, status: isReady ? READY : {} }] : [];
  };
  for (const name of ['own', 'endpoint'] as const) {
    let hasFailed = false;
    const server = createServer(({ url = '' }, response) => {
      hasFailed ||= failsFrom[name]?.test(isReady ? `ready ${url}` : url) ?? false;
      if (hasFailed) return void response.destroy();
      if (!url.includes('watch=1')) return void response.end(JSON.stringify({ items: itemsOf(url) }));
      isReady = true;
      response.end('{"ready":true}\n');
    });
    await once(server.listen(join(root, name)), 'listening');
    onTestFinished(() => void server.close());
  }
  writeFileSync(join(root, 'admin.conf'), `server: https://endpoint\n${LOGIN}`);
  writeFileSync(join(root, 'controller-manager.conf'), 'server: https://own\n');
  const request = {
    dnsDomain: 'cluster.local',
    clusterDNS: ['169.254.25.10'],
    nodesWithMetrics: 0,
    patience: { seconds, secondsUnready: seconds },
  };
  const script = podViewScript(request, { runId: 'verify-1', through: 'cp-1' })
    .replaceAll(curlAsAdmin(AUTHORITY_FILE), () => `env curl -sS -g --noproxy '*' --unix-socket "${root}/$own" "$@"`)
    .replace(markerFunctions, `KW_IN=${root}; kw_slot() { cat > ${root}/answer; }; ${pod}`)
    .replaceAll('https://kubernetes', 'http://kubernetes')
    .replaceAll(/\/etc\/kubernetes|\/run\/kubewright/g, root);
  await promisify(execFile)('sh', ['-c', script]);
  return parsePodView(readFileSync(join(root, 'answer'), 'utf8'));
}

it.each([
  ['works', {}],
  ['ends before the list of nodes', { own: /nodes/ }],
  ['ends before the list of probe pods', { own: /pods/ }],
  ['ends after the last list of probe pods', { own: /^ready .*kube-system/ }],
  ['ends at the watch', { own: /watch=1/ }],
])('waits for the pods if its own API server %s', async (_, failsFrom) =>
  expect(await viewWith(failsFrom)).toMatchObject({
    state: 'known',
    value: { probePods: [{ node: 'w-1', isReady: true }], dnsPods: [{ node: 'w-1' }] },
  }),
);

it('knows nothing about the pods if no API server lists the nodes', async () =>
  expect(await viewWith({ own: /nodes/, endpoint: /nodes/ }, 0)).toMatchObject({ state: 'unknown' }));

it('asks the name servers of pods directly', async () =>
  expect(await viewWith({})).toHaveProperty(
    ['value', 'answers', 'w-1', 'value'],
    expect.arrayContaining([
      expect.objectContaining({ question: { ask: 'server', address: '169.254.25.10' }, isRight: true }),
    ]),
  ));

const IS_FIRST = 'mkdir "$KW_IN/first" 2> /dev/null';
const failingForward = (when: string): string =>
  PROBE_POD.replace('*port-forward*)', () => `*port-forward*) if ${when}; then echo closed >&2; return 1; fi;`);

it.each([
  ['at its start', failingForward(IS_FIRST)],
  ['during the questions', PROBE_POD.replace('printf', () => `if ${IS_FIRST}; then return 52; fi; printf`)],
])('asks a pod again if the connection to it ends %s', async (_, pod) =>
  expect(await viewWith({}, 20, pod)).toHaveProperty(
    ['value', 'answers', 'w-1', 'value'],
    expect.arrayContaining([expect.objectContaining({ isRight: true })]),
  ),
);

it('reports why it cannot connect to a pod, if the second try fails too', async () =>
  expect(await viewWith({}, 20, failingForward('true'))).toHaveProperty(
    ['value', 'answers', 'w-1', 'why'],
    'kubewright could not connect to its probe pod: closed',
  ));
