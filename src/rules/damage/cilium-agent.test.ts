import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { addonPodSections } from '../../facts/damage/inspection-script.ts';
import { parseInspection } from '../../facts/damage/inspection.ts';
import { agentProblems } from '../../facts/network-agents.ts';
import { workloadFact } from '../../facts/probes/workloads.ts';
import type { WorkloadJson } from '../../facts/probes/workload-json.ts';
import { OWN_DIRECTORY, sectionsShell } from '../../facts/section-script.ts';
import type { Path } from '../../facts/surroundings/survey.ts';
import { encoded } from '../../facts/testing/recorded-answers.ts';
import { podNotStarted } from '../pod-network/pods.ts';
import { withPodView } from '../testing/broken-inputs.ts';
import { chain, CILIUM, inputOf, judge, withPort, type Scene } from '../testing/member-scenes.ts';
import type { DamageInput } from './damage.ts';
import { failingAddon } from './shared-damage.ts';

const NOW = Date.parse('2027-01-09T12:00:00Z') / 1000;
const ago = (seconds: number): string => new Date((NOW - seconds) * 1000).toISOString();
const WISH = { isControlPlane: true, workloads: [CILIUM], leases: false };

/** Lines as the agent of Cilium 1.20.6 would write them. */
const logged = (level: string, rest: string): string => `time=2027-01-09T11:59:00.5Z level=${level} ${rest}`;
const NO_HELPER = logged(
  'fatal',
  'msg="unable to run agent: failed to start: requirements failed: Require support for bpf_redirect_peer()" subsys=daemon',
);
const NO_MODULE = logged('warn', 'msg="a retry" error="creating device cilium_vxlan: maybe kernel module for vxlan"');
const NO_SUBNET = logged('warn', 'msg="a wait" error="required IPv4 PodCIDR not available"');
const NO_API = logged(
  'fatal',
  String.raw`msg="Build config failed" error="Get \"https://10.0.0.9:6443/api/v1/namespaces/kube-system\": i/o timeout"`,
);
const OTHER = logged('fatal', 'msg="invalid daemon configuration: a" subsys=daemon');

const unready = (seconds: number, ended = ''): string =>
  `False|cilium-x7k2p|w-1||${ended}|${ago(seconds)}|cilium-agent`;

function damagesOf(answer: string, scene: Scene = {}) {
  const inspections = new Map([['cp-1', parseInspection(answer, WISH)]]);
  const members = inputOf({ cilium: { ready: 3 }, ...scene });
  return failingAddon({
    ...members,
    workloads: [{ name: CILIUM }],
    objects: [],
    inspections,
  } as unknown as DamageInput);
}
const answerWith = (row: string, error: string): string =>
  encoded({ node: `now|${NOW}`, 'workload.0': `${row}\n${error}` });

describe('an agent that is not ready', () => {
  it.each([
    [unready(5, 'Error'), NO_HELPER, 'the kernel of w-1 lacks a feature that Cilium needs', 'bpf_redirect_peer()'],
    [unready(130), NO_MODULE, 'the kernel of w-1 lacks a feature that Cilium needs', 'kernel module for vxlan'],
    [unready(130), NO_SUBNET, 'the Cilium agent on w-1 waits for a pod subnet', 'PodCIDR not available'],
    [unready(130), NO_API, 'the Cilium agent on w-1 does not reach the API', '10.0.0.9:6443'],
    [unready(5, 'Error'), OTHER, 'the Cilium agent on w-1 is not ready', 'invalid daemon configuration'],
    [unready(700), OTHER, 'the Cilium agent on w-1 is not ready', 'invalid daemon configuration'],
  ])('has its node and its cause (%#)', (row, error, title, quote) => {
    const [damage] = damagesOf(answerWith(row, error));
    expect(damage).toMatchObject({ code: 'addon-down', node: 'w-1', title, cure: { by: 'plan' } });
    expect(damage?.evidence.at(-1)).toContain(quote);
    // Otherwise, a plan would leave the node out.
    expect(damage?.condition).toBeDefined();
  });

  it.each([
    ['waits for its subnet after a join', unready(20), NO_SUBNET, {}],
    ['compiles its programs', unready(400), logged('info', 'msg="a step"'), {}],
    ['has crashed right after a boot', unready(130, 'Error'), NO_API, { isYoung: true }],
  ])('is no damage while it %s', (_, row, error, scene) =>
    expect(damagesOf(answerWith(row, error), scene)).toEqual([]),
  );

  it('has its node in any case, whoever has installed it', () => {
    const template = { spec: { hostNetwork: true, containers: [{ name: 'cilium-agent' }] } };
    const workload = {
      kind: 'DaemonSet',
      metadata: { namespace: 'kube-system', name: 'cilium' },
      spec: { template },
      status: { desiredNumberScheduled: 2, numberReady: 1 },
    } as WorkloadJson;
    const pod = { name: 'a', owner: 'DaemonSet/cilium', hostIP: '', isEnding: false };
    const fact = workloadFact(workload, [
      { ...pod, node: 'w-1', isUnready: false },
      { ...pod, node: 'w-2', isUnready: true },
      { ...pod, node: 'w-3', isUnready: true, owner: 'DaemonSet/cilium-envoy' },
    ]);
    expect(agentProblems({ workloads: { [CILIUM]: fact }, nodes: {} }, () => true)).toEqual([
      `${CILIUM} has 1 of 2 pods ready, and none on w-2`,
    ]);
  });
});

/** Runs the part of an inspection that asks the API. Like a real server, this one has a log only for one container. */
async function askedAbout(items: readonly object[], container: string, log: string): Promise<string> {
  const root = mkdtempSync(join(tmpdir(), 'kw-cilium-'));
  const server = createServer(({ url = '' }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://kubernetes');
    const hasLog = pathname.endsWith('/cilium-x7k2p/log') && searchParams.get('container') === container;
    if (pathname.endsWith('/kube-system/pods')) response.end(JSON.stringify({ metadata: {}, items }));
    else response.writeHead(hasLog ? 200 : 400).end(hasLog ? `${log}\n` : '');
  });
  await once(server.listen(join(root, 'socket')), 'listening');
  onTestFinished(() => {
    server.close();
    rmSync(root, { recursive: true });
  });
  const api = `api() { curl -sS -g --noproxy '*' --max-time 20 --unix-socket ${root}/socket "$@"; }`;
  const { lists, logs } = addonPodSections([CILIUM]);
  const sections = sectionsShell([{ name: 'node', shell: `echo 'now|${NOW}'` }, ...lists], logs);
  const script = [OWN_DIRECTORY, api, sections].join('\n');
  const local = script.replaceAll('/run/kubewright', root).replaceAll('https:', 'http:');
  return (await promisify(execFile)('sh', ['-c', local])).stdout;
}

const podOf = (name: string, isConfigured: boolean): object => ({
  metadata: { name },
  spec: { nodeName: 'w-1', containers: [{ name: 'cilium-agent' }, { name: 'cilium-monitor' }] },
  status: {
    conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: ago(200) }],
    initContainerStatuses: ['config', 'mount-cgroup'].map((each) => ({ name: each, ready: isConfigured })),
  },
});

it.each([
  ['config', NO_API, 'the Cilium agent on w-1 does not reach the API'],
  ['cilium-agent', NO_MODULE, 'the kernel of w-1 lacks a feature that Cilium needs'],
])(
  "reads the log of the agent's container %s, and not that of Envoy",
  { timeout: 30_000 },
  async (name, log, title) => {
    const pods = [podOf('cilium-envoy-b4x9z', true), podOf('cilium-x7k2p', name !== 'config')];
    expect(damagesOf(await askedAbout(pods, name, log))).toMatchObject([{ node: 'w-1', title }]);
  },
);

it('sees a pod without a node, although an older one is ready', { timeout: 30_000 }, async () => {
  const ready = { ...podOf('cilium-a1b2c', true), status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  const pending = { metadata: { name: 'cilium-x7k2p' }, spec: { containers: [{ name: 'cilium-agent' }] }, status: {} };
  const inspection = parseInspection(await askedAbout([ready, pending], 'cilium-agent', ''), WISH);
  expect(inspection?.pods[CILIUM]).toMatchObject({ name: 'cilium-x7k2p', node: '' });
});

const FAILED = 'Failed to create pod sandbox: plugin type="cilium-cni" failed (add): ';
const NO_ADDRESS = `${FAILED}unable to allocate IP via local cilium agent: [POST /ipam][502] postIpamFailure `;

it.each([
  [`${NO_ADDRESS}"range is full"`, 'Cilium has no free pod address on w-1'],
  [`${NO_ADDRESS}"all CIDR ranges are exhausted"`, 'Cilium has no free pod address on w-1'],
  [`${NO_ADDRESS}"IPv4 allocation disabled"`, podNotStarted.title],
  [`${FAILED}unable to connect to Cilium agent: a`, expect.stringContaining('agent on w-1 does not answer')],
])('explains a probe pod with the event %s', (obstacle, title) => {
  const probePods = [{ node: 'w-1', name: 'probe-a', address: '', isReady: false, obstacle }];
  expect(podNotStarted.check(withPodView({ probePods })).findings).toMatchObject([{ node: 'w-1', title }]);
});

describe("the port of Cilium's tunnel", () => {
  const fails = (node: string, path: Path): boolean =>
    node === 'w-1' ? /10\.244\.[012]\./.test(path) : /^(?!heard).*10\.244\.3\.0/.test(path);
  const symptoms = [{ subject: 'pod network', node: 'w-1' }] as const;
  const LINE = 'UDP 8472 from cp-1 through cp-3 does not reach w-1';

  it('has its direction without a rule', () => {
    const [damage] = judge({ cilium: {}, fails, symptoms }).damages;
    expect(damage).toMatchObject({ code: 'port-unreachable', node: 'w-1', evidence: [LINE] });
    expect(damage?.fix.text).toContain('Allow UDP 8472 between the nodes');
  });

  it('is the one that the values have chosen', () => {
    const scene = { cilium: { tunnel: { kind: 'geneve', port: 6081 } }, parts: withPort(6081, 'udp', 'geneve') };
    expect(judge({ ...scene, fails, symptoms }).damages).toMatchObject([{ evidence: [LINE.replace('8472', '6081')] }]);
  });

  it('is found by its rule alone', () => {
    const edit = chain('input', 'accept', 'udp dport 8472 drop');
    expect(judge({ cilium: {}, edit, symptoms }).damages[0]?.fix.text).toContain('nft delete rule');
  });

  it('is no error while pods reach each other', () => expect(judge({ cilium: {}, fails }).damages).toEqual([]));

  it('is not blamed while an agent is not ready', () =>
    expect(judge({ cilium: { ready: 3 }, fails, symptoms }).damages).toEqual([]));
});
