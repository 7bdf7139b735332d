import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { quote } from '../../shell/quote.ts';
import { runSection } from '../section-script.ts';
import { awaitMetrics, awaitProbes, silentSection, waitingFunctions, watchProbes } from './await-probes.ts';

const NODE_LINES = ['cp-1|10.0.0.11|True|Ready', 'cp-2|10.0.0.12|True|Ready', 'w-1|10.0.0.21|Unknown|'].join('\n');

const print = (lines: readonly string[]): string =>
  lines.length === 0 ? ':' : `printf '%s\\n' ${lines.map(quote).join(' ')}`;

/** Runs the shell where each watch takes a second and `curl` reaches all but these addresses. */
function awaited(
  pods: readonly string[],
  away: readonly string[],
  {
    nodes = NODE_LINES,
    unable = [],
    events = [],
    seconds = 0,
  }: {
    readonly nodes?: string;
    readonly unable?: readonly string[];
    readonly events?: readonly string[];
    readonly seconds?: number;
  } = {},
): { readonly silent: string; readonly exitCode: number | null; readonly rejected?: string } {
  const d = mkdtempSync(join(tmpdir(), 'kw-probes-'));
  const script = [
    `d=${quote(d)}`,
    `printf '%s\\n' ${quote(nodes)} > "$d/nodes"; echo 0.0 > "$d/uptime"`,
    `curl() { case "$*" in ${[...away.map((address) => `*//${address}:*`), 'nowhere'].join('|')}) return 28 ;; esac; }`,
    waitingFunctions({ seconds, secondsUnready: seconds }),
    runSection(silentSection(unable)),
    awaitProbes({
      list: `${print(pods)} > "$d/probes"`,
      watch: 'echo "$((now + 1)).0" > "$d/uptime"',
      events: print(events),
      meanwhile: ':',
      mostSeconds: 900,
    }).replace('/proc/uptime', '"$d/uptime"'),
  ].join('\n');
  const { status } = spawnSync('sh', { input: script });
  const silent = readFileSync(join(d, 'silent'), 'utf8');
  const rejected = existsSync(join(d, 'rejected')) ? readFileSync(join(d, 'rejected'), 'utf8') : '';
  rmSync(d, { recursive: true });
  return { silent, exitCode: status, ...(rejected !== '' && { rejected }) };
}

const RUNNING = ['cp-1|probe-1|10.244.0.2|True', 'cp-2|probe-2|10.244.1.2|True'];

it.each([
  ['every node has a pod', [...RUNNING, 'w-1|probe-3|10.244.2.2|True'], [], { silent: '', exitCode: 0 }],
  [
    'an image is not there and nobody brings it',
    [...RUNNING, 'w-1|probe-3||False|ErrImageNeverPull'],
    [],
    { silent: '', exitCode: 0 },
  ],
  ['the node without one is silent', [...RUNNING, 'w-1|probe-3||'], ['10.0.0.21'], { silent: 'w-1\n', exitCode: 0 }],
  ['a pod does not run and its node answers', [...RUNNING, 'w-1|probe-3||'], [], { silent: '', exitCode: 1 }],
  [
    'a pod of a node that answers does not run, and another node is silent',
    [RUNNING[0]!, 'cp-2|probe-2||False'],
    ['10.0.0.21'],
    { silent: 'w-1\n', exitCode: 1 },
  ],
])('%s', (_, pods, away, expected) => expect(awaited(pods, away)).toEqual(expected));

it('waits for no pod where no container starts, and where the kubelet ends new pods', () => {
  expect(awaited(RUNNING, [], { unable: ['w-1'] })).toEqual({ silent: 'w-1\n', exitCode: 0 });
  const full = NODE_LINES.replace('Unknown|', 'True|DiskPressure Ready');
  expect(awaited(RUNNING, [], { nodes: full })).toEqual({ silent: '', exitCode: 0 });
});

it('ends at once where the cluster rejects every pod, and says who does', () => {
  const early =
    'Error creating: pods "probe-" is forbidden: ' +
    'error looking up service account kubewright-verify/default: serviceaccount "default" not found';
  const webhook =
    'Error creating: Internal error occurred: failed calling webhook "pods.example.com": service "gone" not found';
  expect(awaited([], [], { events: [early, webhook], seconds: 600 })).toEqual({
    silent: '',
    exitCode: 1,
    rejected: `${webhook}\n`,
  });
  expect(awaited([], [], { events: [early], seconds: 4 })).toEqual({ silent: '', exitCode: 1 });
});

it('gives up early if the API server no longer lists the pods', () => {
  const wait = awaitProbes({
    list: 'false',
    watch: 'echo $((now + 8)) > "$d/up"; echo',
    events: ':',
    meanwhile: ':',
    mostSeconds: 900,
  });
  const input = `d=$(mktemp -d); trap 'rm -rf "$d"' EXIT; echo 0 > "$d/up"; seconds_to_wait() { echo 600; }
${wait.replace('/proc/uptime', '"$d/up"')}`;
  expect(spawnSync('sh', { input, encoding: 'utf8' })).toMatchObject({ status: 1, stdout: '\n\n' });
});

it.each([0, 16])('asks the endpoint if its own API server fails after %i s', (seconds) => {
  const list = `echo ${seconds} > "$d/up"; echo "$own"; [ "$own" = api:7443 ]`;
  const wait = awaitProbes({ list, watch: 'exit 9', events: ':', meanwhile: ':', mostSeconds: 900 });
  const input = `d=$(mktemp -d); trap 'rm -rf "$d"' EXIT; seconds_to_wait() { echo 60; }; own=10.0.0.11:6443
: > "$d/nodes" > "$d/probes"; echo 0 > "$d/up"; echo '    server: https://api:7443' > "$d/admin.conf"
${wait.replace('/etc/kubernetes/', '"$d"/').replace('/proc/uptime', '"$d/up"')}`;
  const stdout = '10.0.0.11:6443\napi:7443\n';
  expect(spawnSync('sh', { input, encoding: 'utf8' })).toMatchObject({ status: 0, stdout });
});

it('ends a watch as soon as the missing pods are ready', () => {
  const curl = `sh -c ${quote(`${print(['"ready":true', '"ready":false', '"ready":true'])}; exec tail -f /dev/null`)}`;
  const input = `d=$(mktemp -d); trap 'rm -rf "$d"' EXIT; echo 7 > "$d/probes.version"; missing=2
sleep() { echo paused; }
${watchProbes('/pods').replace('curl', curl)}; echo ended`;
  expect(spawnSync('sh', { input, encoding: 'utf8', timeout: 20_000 }).stdout).toBe('ended\n');
});

it.each([
  ['pauses after a watch that the server ends at once', 0, 'paused\npaused\npaused\n'],
  ['does not pause after a watch that ran its time', 3, ''],
])('%s', (_, seconds, stdout) => {
  const curl = `sh -c 'echo $(($(cat "$0/up") + ${seconds})) > "$0/up"' "$d"`;
  const watch = watchProbes('/pods').replace('curl', () => curl);
  const wait = awaitProbes({ list: ': > "$d/probes"', watch, events: ':', meanwhile: ':', mostSeconds: 900 });
  const input = `d=$(mktemp -d); trap 'rm -rf "$d"' EXIT; echo 0 > "$d/up"; echo 7 > "$d/probes.version"
echo 'w-1|10.0.0.21|True|Ready' > "$d/nodes"; ${waitingFunctions({ seconds: 3, secondsUnready: 3 })}
sleep() { echo paused; echo $((now + 1)) > "$d/up"; }
${wait}`.replaceAll('/proc/uptime', '"$d/up"');
  expect(spawnSync('sh', { input, encoding: 'utf8', timeout: 10_000 })).toMatchObject({ status: 1, stdout });
});

it('waits less where a node is not Ready', () => {
  const seconds = (lines: string, leftOut: readonly string[] = []): string =>
    execFileSync('sh', {
      input:
        `d=$(mktemp -d); trap 'rm -rf "$d"' EXIT; printf '%s\\n' ${quote(lines)} > "$d/nodes"\n` +
        `${waitingFunctions({ seconds: 60, secondsUnready: 15 }, leftOut)}\nseconds_to_wait`,
      encoding: 'utf8',
    });
  expect([seconds(NODE_LINES), seconds('cp-1|10.0.0.11|True|Ready')]).toEqual(['15\n', '60\n']);
  const twoDown = 'cp-1|10.0.0.11|True|Ready\nw-1|10.0.0.21|Unknown|\nw-11|10.0.0.31|False|';
  expect([seconds(twoDown, ['w-1', 'w-11']), seconds(twoDown, ['w-1'])]).toEqual(['60\n', '15\n']);
});

/** Number of questions until the wait for the metrics of three nodes ends. It ends after four seconds. */
function questionsFor(
  top: readonly string[],
  silent: string,
  { answerSeconds = 0, leftOut = [] as string[], nodes = 3, hasAsked = false } = {},
): number {
  const script = [
    `d=$(mktemp -d); trap 'wc -l < "$d/calls"; rm -rf "$d"' EXIT; printf %s ${quote(silent)} > "$d/silent"`,
    `printf '%s\\n' ${quote(NODE_LINES)} > "$d/nodes"`,
    `kubectl() { echo >> "$d/calls"; sleep ${answerSeconds}; printf '%s\\n' ${top.map(quote).join(' ')}; }`,
    'echo 0 > "$d/up"; sleep() { echo $(($(cat "$d/up") + $1)) > "$d/up"; }',
    waitingFunctions({ seconds: 4, secondsUnready: 4 }, leftOut),
    hasAsked ? ': > "$d/asked.exit"' : ':',
    `{ ${awaitMetrics(nodes).replace('/proc/uptime', '"$d/up"')}; } > /dev/null`,
  ];
  return Number(execFileSync('sh', { input: script.join('\n'), encoding: 'utf8' }));
}

it.each([
  ['every node has metrics', ['cp-1  9m', 'cp-2  9m', 'w-1  9m'], '', 1],
  ['a node that answers has none', ['cp-1  9m', 'cp-2  9m', 'w-1  <unknown>'], '', 5],
  ['only a silent node has none', ['cp-1  9m', 'cp-2  9m', 'w-1  <unknown>'], 'w-1\n', 1],
  [
    'a silent node is not in the file, and another node has none',
    ['cp-1  9m', 'cp-2  9m', 'w-1  <unknown>'],
    'w-9\n',
    5,
  ],
  ['a silent node has old ones, and another node has none', ['cp-1  9m', 'cp-2  <unknown>', 'w-1  9m'], 'w-1\n', 5],
])('the wait for metrics if %s', (_, top, silent, questions) => expect(questionsFor(top, silent)).toBe(questions));

it('counts slow answers against the time limit of the wait for metrics', () =>
  expect(questionsFor(['cp-1  9m'], '', { answerSeconds: 5 })).toBe(1));

it('does not wait for metrics of a machine of the file that has no Node', () =>
  expect(questionsFor(['cp-1  9m', 'cp-2  9m', 'w-1  9m'], '', { nodes: 4 })).toBe(1));

it('waits for the metrics of the others as usual if the silent node is known to be down', () => {
  const asked = (leftOut: string[]): number => questionsFor(['cp-1  9m'], 'w-1\n', { leftOut, hasAsked: true });
  expect([asked([]), asked(['w-1'])]).toEqual([1, 5]);
});

/** The seconds until the wait ends, and its exit code. Each second, 20 of 500 nodes get a pod, up to `most`. */
function waitFor500(most: number, mostSeconds = 900): string {
  const pods = `awk -v t="$now" 'BEGIN { for (n = 1; n <= t * 20 && n <= ${most}; n++) print "w-" n "|p||" (n <= t * 20 - 400 ? "True" : "") }'`;
  const watch = 'echo $((now + 3)) > "$d/up"';
  const wait = awaitProbes({ list: `clock; ${pods} > "$d/probes"`, watch, events: ':', meanwhile: ':', mostSeconds });
  const input = `d=$(mktemp -d); trap 'echo "$now $?"; rm -rf "$d"' EXIT; echo 0 > "$d/up"; echo down > "$d/silent"
{ seq -f 'w-%g|10.0.0.21|True|Ready' 500; echo 'down|10.0.0.9|Unknown|'; } > "$d/nodes"
${waitingFunctions({ seconds: 60, secondsUnready: 15 })}
${wait.replace('/proc/uptime', '"$d/up"')}`;
  return spawnSync('sh', { input, encoding: 'utf8' }).stdout.trim();
}

it('waits as long as pods are created or get ready, also if a node is not Ready', () =>
  expect(waitFor500(500)).toBe('45 0'));

it('gives up when nothing has moved for its time, or when the script has no more', () =>
  expect([waitFor500(499), waitFor500(500, 30)]).toEqual(['60 1', '30 1']));
