import { describe, expect, it } from 'vitest';
import { NO_FEATURES } from '../../model/features.ts';
import { plainLists } from '../../parts/testing/plain-parts.ts';
import { unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { FAILED_UPLOAD, LAST_SNAPSHOT, LAST_UPLOAD, SNAPSHOT_STATE } from '../../shell/remote-paths.ts';
import { accessCases, droppedFor } from '../testing/access-cases.ts';
import { withApis, withCertificate, withFileText, withPodView, withProxy } from '../testing/broken-inputs.ts';
import { clusterCases } from '../testing/cluster-cases.ts';
import {
  healthyClusterFacts,
  healthyExpected,
  healthyInput,
  healthyPodView,
  withCluster,
  withHost,
} from '../testing/healthy-snapshot.ts';
import { identityCases } from '../testing/identity-cases.ts';
import { podViewCases } from '../testing/pod-view-cases.ts';
import { oldDefaultCases } from '../testing/rented-cases.ts';
import { settingCases } from '../testing/setting-cases.ts';
import { systemCases } from '../testing/system-cases.ts';
import { proxyUpstreams } from '../control-plane/endpoint.ts';
import { endpointName, superAdmin } from '../control-plane/node-credentials.ts';
import { manifestIdentity } from '../control-plane/node-identity.ts';
import type { VerifyInput } from './verify-input.ts';
import {
  identityFindings,
  identityProbes,
  identityRules,
  verifyFindings,
  verifyProbes,
  verifyRules,
} from './verify-rules.ts';

const cases = [
  ...accessCases,
  ...identityCases,
  ...clusterCases,
  ...podViewCases,
  ...settingCases,
  ...systemCases,
  ...oldDefaultCases,
];
const healthyKubeProxy = { annotations: {}, desired: 4, ready: 4, isRolledOut: true, podNodes: [] };
const nothing = { findings: [], unknown: [] };
const lost = unknown('nobody answered');

it('advises a rotation, and no renewal, if an intermediate expires', () => {
  const { snapshot } = withCertificate('cp-1', '/etc/kubernetes/pki/ca.crt', {
    notAfter: healthyInput.now.toISOString(),
  });
  const expected = { ...healthyInput.expected, hasCompanyCa: true } as const;
  expect(verifyFindings({ ...healthyInput, snapshot, expected }).findings).toMatchObject([
    { code: 'ca-expiry', command: 'kubewright rotate ca --prepare', fix: expect.stringContaining('next intermediate') },
  ]);
});

describe('a healthy cluster', () => {
  it('gives nothing to say', () => expect(verifyFindings(healthyInput)).toEqual(nothing));

  it('of a version without network policies gives nothing to say', () => {
    const { snapshot } = clusterCases.find(([what]) => what === 'no policy controller')![1];
    expect(verifyFindings({ ...healthyInput, parts: plainLists({ defaults: NO_FEATURES }), snapshot })).toEqual(
      nothing,
    );
  });

  it('gives nothing to say without metrics-server, where none is wanted', () => {
    const podView = withPodView({ metrics: lost }).podView;
    const cluster = withCluster({
      workloads: {
        'kube-system/DaemonSet/kube-proxy': healthyKubeProxy,
        'kube-flannel/DaemonSet/kube-flannel-ds': healthyKubeProxy,
        'kube-system/Deployment/coredns': {
          annotations: {},
          desired: 2,
          ready: 2,
          isRolledOut: true,
          podNodes: ['cp-1', 'w-1'],
        },
      },
    }).snapshot;
    const parts = plainLists({ metricsServer: false, policy: 'disabled' });
    expect(verifyFindings({ ...healthyInput, parts, podView, snapshot: cluster })).toEqual(nothing);
  });
});

describe('one broken thing', () => {
  it.each(cases)('%s', (...[, input, code, node, evidence]) => {
    const { findings, unknown: unseen } = verifyFindings(input);
    expect(unseen).toEqual([]);
    expect(findings.map((finding) => finding.code)).toEqual([code]);
    expect(findings[0]?.node).toBe(node);
    expect(findings[0]?.evidence.join('\n')).toContain(evidence);
  });

  it('is known for every rule', () => {
    const fired = new Set(cases.map(([, , code]) => code));
    expect(verifyRules.map(({ code }) => code).filter((code) => !fired.has(code))).toEqual([]);
  });

  it('is a warning where it is an upstream too many', () => {
    const [finding] = verifyFindings(
      withProxy('w-1', {
        answers: true,
        upstreams: ['cp-1', 'cp-2', 'cp-3', 'cp-9'].map((name) => ({ name, status: 'UP', check: 'L7OK' })),
      }),
    ).findings;
    expect(finding?.severity).toBe('warning');
  });

  it('says all that a person needs', () => {
    for (const [, input] of cases) {
      for (const { title, why, fix, evidence } of verifyFindings(input).findings)
        expect([title, why, fix, ...evidence].every((text) => text.trim() !== '')).toBe(true);
    }
  });
});

describe('what could not be seen', () => {
  const blind: VerifyInput = {
    ...healthyInput,
    expected: {
      ...healthyExpected,
      registryCas: { 'r.example.com': 'ca' },
      isSchedulable: true,
      exposesMetrics: true,
      virtualAddress: '10.0.0.100',
      files: [],
    },
    snapshot: { hosts: {}, cluster: lost },
    reach: {},
    podView: lost,
    addons: lost,
    presetProofs: lost,
    drift: lost,
  };

  // `proxy-upstreams` reports the hosts that these two could not ask.
  it.each(
    verifyRules
      .filter(({ code }) => !['api-not-ready', 'kubelet-unreachable'].includes(code))
      .map((rule) => [rule.code, rule] as const),
  )('is never a pass: %s', (_, rule) => {
    const { findings, unknown: unseen } = rule.check(blind);
    expect(findings).toEqual([]);
    expect(unseen.length).toBeGreaterThan(0);
  });

  it('is told once for each reason', () => {
    const { unknown: unseen } = verifyFindings({
      ...healthyInput,
      snapshot: { ...healthyInput.snapshot, hosts: { ...healthyInput.snapshot.hosts, [toHostId('w-1')]: lost } },
    });
    expect(unseen).toEqual([
      {
        node: 'w-1',
        what:
          'certificates, services, disks, arguments of the kubelet, kubeconfigs, ' +
          'hosts files, /etc/kubernetes/super-admin.conf',
        why: 'nobody answered',
      },
    ]);
  });

  it.each<readonly [string, VerifyInput, object]>([
    [
      'a file whose text was not read',
      withHost('w-1', ({ files }) => ({ files: { ...files, '/etc/hosts': { type: 'absent' } } })),
      { node: 'w-1', what: '/etc/hosts' },
    ],
    ['etcd that did not answer', withCluster({ etcdMembers: lost }), { what: 'etcd members', why: 'nobody answered' }],
    [
      'a proxy that has checked nothing yet',
      withProxy('w-1', {
        answers: true,
        upstreams: ['cp-1', 'cp-2', 'cp-3'].map((name) => ({ name, status: 'UP', check: 'INI' })),
      }),
      { node: 'w-1', why: 'it has not checked cp-1 yet' },
    ],
    [
      'a probe pod that did not start',
      withPodView({ probePods: healthyPodView.probePods.map((pod) => ({ ...pod, isReady: pod.node !== 'w-1' })) }),
      { node: 'w-1', why: 'its probe pod probe-w-1 did not become ready in time' },
    ],
    [
      'a node without a probe pod',
      withPodView({ probePods: healthyPodView.probePods.slice(1) }),
      { node: 'cp-1', why: 'no probe pod was placed there' },
    ],
    [
      'a probe pod that could not be spoken to',
      withPodView({ answers: { ...healthyPodView.answers, 'w-1': lost } }),
      { node: 'w-1', why: 'nobody answered' },
    ],
    [
      'a host that was not asked about the API',
      { ...healthyInput, reach: {} },
      { node: 'cp-1', what: 'what it reaches of the API' },
    ],
    [
      'a certificate that is not there',
      withHost('w-1', () => ({ certificates: {} })),
      { node: 'w-1', why: 'none was found there' },
    ],
  ])('%s', (_, input, unseen) => {
    const result = verifyFindings(input);
    expect(result.findings).toEqual([]);
    expect(result.unknown[0]).toMatchObject(unseen);
  });
});

describe('the identity proof of one node', () => {
  it('holds for every node of a healthy cluster', () => {
    for (const { name } of healthyExpected.nodes) expect(identityFindings(name, healthyInput)).toEqual(nothing);
  });

  it.each(identityCases)('finds %s', (_, input, code, node) => {
    const results = healthyExpected.nodes.map(
      ({ name }) => [name, identityFindings(name, input).findings.map((finding) => finding.code)] as const,
    );
    expect(results.filter(([, codes]) => codes.length > 0)).toEqual([[node, [code]]]);
  });

  it('needs no other host and no other node', () => {
    const hosts = { [toHostId('cp-1')]: healthyInput.snapshot.hosts[toHostId('cp-1')]! };
    const { cluster } = withCluster({ apiEndpoints: ['10.0.0.1'], nodes: {} }).snapshot;
    expect(identityFindings('cp-1', { expected: healthyExpected, snapshot: { hosts, cluster } })).toEqual(nothing);
  });

  it('is not proven while something is unknown', () =>
    expect(
      identityFindings('cp-2', { expected: healthyExpected, snapshot: { hosts: {}, cluster: lost } }).unknown,
    ).not.toEqual([]));

  it('knows arguments in two words', () => {
    const input = withHost('w-1', ({ processes }) => ({
      processes: processes.map((process) => ({ ...process, args: ['kubelet', '--node-ip', '10.0.0.21', '--v=2'] })),
    }));
    expect(identityFindings('w-1', input)).toEqual(nothing);
  });

  it("accepts a second process of the name beside the node's own", () => {
    const input = withHost('cp-1', ({ processes }) => ({
      processes: [...processes, { name: 'etcd', pid: 9, startTicks: 1, args: ['etcd', '--name=of-a-pod'] }],
    }));
    expect(identityFindings('cp-1', input)).toEqual(nothing);
  });

  it('finds manifests of JSON patches right: quoted words', () =>
    expect(
      identityFindings(
        'cp-1',
        withFileText(
          'cp-1',
          '/etc/kubernetes/manifests/kube-apiserver.yaml',
          '--advertise-address=10.0.0.1',
          '"--advertise-address=10.0.0.1"',
        ),
      ),
    ).toEqual(nothing));
});

describe('probes', () => {
  it('asks a worker for no file of a control plane', () => {
    const paths = verifyProbes({ role: 'worker' }).flatMap((probe) => ('path' in probe ? [probe.path] : []));
    expect([...new Set(paths)].sort()).toEqual([
      '/etc/hosts',
      '/etc/kubernetes/kubelet.conf',
      '/etc/kubernetes/pki/ca.crt',
      '/etc/kubernetes/super-admin.conf',
      '/var/lib/kubelet/pki/kubelet-client-current.pem',
      '/var/lib/kubelet/pki/kubelet-server-current.pem',
    ]);
  });

  it('takes no text of a file that may hold a key', () => {
    const texts = verifyProbes({ role: 'control-plane' }).flatMap((probe) =>
      probe.probe === 'file' && probe.text ? [probe.path] : [],
    );
    const harmless = ['/etc/hosts', SNAPSHOT_STATE, LAST_SNAPSHOT, LAST_UPLOAD, FAILED_UPLOAD];
    expect(texts.every((path) => harmless.includes(path) || path.startsWith('/etc/kubernetes/manifests/'))).toBe(true);
  });

  it('asks for the proof of identity no more than for all', () =>
    expect(verifyProbes({ role: 'control-plane' })).toEqual(
      expect.arrayContaining([...identityProbes({ role: 'control-plane' })]),
    ));
});

it('does not blame the network for an error that arrives from the virtual IP', () => {
  expect(verifyFindings(droppedFor('w-1', 'HTTP 500: etcd failed'))).toEqual(nothing);
});

it('gives every rule a code of its own', () => {
  expect(new Set(verifyRules.map(({ code }) => code)).size).toBe(verifyRules.length);
  expect(verifyRules).toEqual(expect.arrayContaining([...identityRules]));
});

it('does not say that CoreDNS depends on one node if no pod of it is ready', () => {
  const down = { ...healthyKubeProxy, desired: 2, ready: 0 };
  const workloads = { ...healthyClusterFacts.workloads, 'kube-system/Deployment/coredns': down };
  expect(verifyFindings(withCluster({ workloads })).findings).toMatchObject([
    { title: 'a service that every node needs does not run' },
  ]);
});

it.each([endpointName, superAdmin, proxyUpstreams, manifestIdentity])('advises apply first for $code', ({ fix }) =>
  expect(fix).toMatch(/^run kubewright apply/),
);

describe('with a worker on hold', () => {
  const held = (input: VerifyInput): VerifyInput => {
    const nodes = input.expected.nodes.map((node) => (node.name === 'w-1' ? { ...node, isHeld: true as const } : node));
    return { ...input, expected: { ...input.expected, nodes } };
  };

  it.each(cases.filter(([, , , node]) => node === 'w-1'))('one notice lists %s', (_, input) => {
    const { findings, unknown: unseen } = verifyFindings(held(input));
    expect([findings, unseen]).toMatchObject([[{ code: 'node-held', severity: 'notice', node: 'w-1' }], []]);
    expect(findings[0]?.evidence.length).toBeGreaterThan(1);
  });

  it.each(identityCases.filter(([, , , node]) => node !== 'w-1'))('%s stays a finding', (_, input, code) => {
    expect(verifyFindings(held(input)).findings.map((each) => each.code)).toContain(code);
  });

  it('its pods are not missed while it is down', () => {
    const { nodes, workloads } = healthyClusterFacts;
    const fewer = Object.entries(workloads).map(
      ([name, fact]) => [name, { ...fact, ready: fact.ready - Number(fact.podNodes.includes('w-1')) }] as const,
    );
    const input = withCluster({
      nodes: { ...nodes, 'w-1': { ...nodes['w-1']!, isReady: false } },
      workloads: Object.fromEntries(fewer),
    });
    expect(verifyFindings(input).findings.some(({ node }) => node === undefined)).toBe(true);
    expect(verifyFindings(held(input)).findings).toMatchObject([{ code: 'node-held' }]);
    const leftOut = new Map([['w-1', 'it was not Ready']]);
    expect(verifyFindings({ ...input, leftOut })).toMatchObject({ findings: [{ code: 'node-left-out' }], unknown: [] });
  });
});

it('blames no node that an API server has told that it is not ready', () => {
  const { findings } = verifyFindings(
    withApis(['cp-3', 'w-1'], 'cp-2', { isReady: false, detail: 'HTTP 500: [-]etcd' }),
  );
  expect(findings.map(({ code, severity, node }) => [code, severity, node])).toEqual([
    ['api-not-ready', 'warning', undefined],
  ]);
});
