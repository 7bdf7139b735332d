import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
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

const PROBE_POD = `kubectl() { case $* in *port-forward*) echo "from 127.0.0.1:$pod_port -> 8080" ;; esac; }`;

/** Only its DNS cache answers, with the header of a reply that has one address. */
const answerAsPod: RequestListener = ({ url = '' }, response) => {
  const isCache = url.includes('host=169.254.25.10&port=53&protocol=udp&request=%6b%77');
  response.end(isCache ? JSON.stringify({ responses: ['kw..\0\x01\0\x01'] }) : '');
};

interface Variant {
  readonly answer?: RequestListener;
  /** Each has a probe pod and a CoreDNS pod. */
  readonly nodes?: number;
  readonly edit?: (script: string) => string;
}

/**
 * Runs the whole script with the real curl, in a cluster whose only probe pod gets ready during the first watch.
 * Each server fails from the first request that matches its pattern. After the watch, `ready` comes before the URL.
 */
async function viewWith(
  failsFrom: { readonly own?: RegExp; readonly endpoint?: RegExp },
  seconds = 20,
  pod = PROBE_POD,
  { answer = answerAsPod, nodes = 1, edit = (script) => script }: Variant = {},
) {
  const root = mkdtempSync(join(tmpdir(), 'kw-view-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const pods = createServer(answer);
  await once(pods.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => pods.close().closeAllConnections());
  const { port } = pods.address() as AddressInfo;
  const names = Array.from({ length: nodes }, (_, index) => `w-${index + 1}`);
  let isReady = false;
  const itemsOf = (url: string): readonly object[] => {
    if (url.includes('/nodes')) return names.map((name) => ({ metadata: { name }, status: READY }));
    if (url.includes('/services')) return [{ spec: { clusterIP: '10.96.0.1' } }];
    const podOn = (name: string) => ({ metadata: { name }, spec: { nodeName: name }, status: isReady ? READY : {} });
    return url.includes('/pods') ? names.map(podOn) : [];
  };
  for (const name of ['own', 'endpoint'] as const) {
    let hasFailed = false;
    const server = createServer(({ url = '' }, response) => {
      hasFailed ||= failsFrom[name]?.test(isReady ? `ready ${url}` : url) ?? false;
      if (hasFailed) return void response.destroy();
      if (!url.includes('watch=1')) return void response.end(JSON.stringify({ items: itemsOf(url) }));
      isReady = true;
      response.end('{"ready":true}\n'.repeat(nodes));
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
    .replace(
      markerFunctions,
      `pod_port=${port}; curl() { case $* in *healthz) ;; *) command curl "$@" ;; esac; }; KW_IN=${root}; kw_slot() { cat > ${root}/answer; }; ${pod}`,
    )
    .replaceAll('https://kubernetes', 'http://kubernetes')
    .replaceAll(/\/etc\/kubernetes|\/run\/kubewright/g, root);
  await promisify(execFile)('sh', ['-c', edit(script)]);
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

let isCut = false;
const cutsOnce: RequestListener = (request, response) => {
  if (isCut || !request.url?.includes('169.254')) return answerAsPod(request, response);
  isCut = true;
  response.destroy();
};

it.each([
  ['at its start', failingForward(IS_FIRST), answerAsPod],
  ['during the questions', PROBE_POD, cutsOnce],
])('asks a pod again if the connection to it ends %s', async (_, pod, answer) =>
  expect(await viewWith({}, 20, pod, { answer })).toHaveProperty(
    ['value', 'answers', 'w-1', 'value'],
    expect.arrayContaining([expect.objectContaining({ isRight: true })]),
  ),
);

it('reports why it cannot connect to a pod, if the second try fails too', async () =>
  expect(await viewWith({}, 20, failingForward('true'))).toHaveProperty(
    ['value', 'answers', 'w-1', 'why'],
    'kubewright could not connect to its probe pod: closed',
  ));

const answersIn = (view: Awaited<ReturnType<typeof viewWith>>) =>
  Object.values(view.state === 'known' ? view.value.answers : {}).map((each) =>
    each.state === 'known' ? each.value : [],
  );

it('reads the answers with a curl that cannot print exit codes', async () => {
  const answer: RequestListener = (request, response) =>
    request.url?.endsWith('readyz') ? void response.destroy() : answerAsPod(request, response);
  const edit = (script: string): string => script.replace('%{exitcode}|%{errormsg}', '%{unknown}|%{unknown}');
  const [answers] = answersIn(await viewWith({}, 20, PROBE_POD, { answer, edit }));
  expect(answers?.slice(1, 3)).toMatchObject([{ detail: 'curl ended with 1' }, { isRight: true }]);
});

it('asks every CoreDNS pod, but only some from each node', async () => {
  const asked = answersIn(await viewWith({}, 20, PROBE_POD, { nodes: 20 })).map((answers) =>
    answers.flatMap(({ question }) => (question.ask === 'dns' ? question.pod : [])),
  );
  expect(asked.map((pods) => new Set(pods).size)).toEqual(Array(20).fill(8));
  expect(new Set(asked.flat()).size).toBe(20);
}, 60_000);

it('answers with what it has when its time runs out, and a question that hangs delays no other', async () => {
  const answer: RequestListener = (request, response) =>
    request.url?.endsWith('readyz') ? undefined : answerAsPod(request, response);
  const edit = (script: string): string =>
    script
      .replace('ANSWER_SECONDS=8', 'ANSWER_SECONDS=3')
      .replace('for lane in', () => 'clock; last=$((now + 3)); for lane in');
  const answers = answersIn(await viewWith({}, 20, PROBE_POD, { nodes: 17, answer, edit }));
  expect(answers).toHaveLength(16);
  expect(answers[0]?.slice(1, 3)).toMatchObject([{ detail: expect.stringContaining('curl: (28)') }, { isRight: true }]);
}, 60_000);
