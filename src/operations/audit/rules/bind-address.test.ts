import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { parseManifest } from '../../../facts/probes/manifests.ts';
import { foreign } from '../../../model/foreign.ts';
import type { Finding } from '../../../rules/finding.ts';
import { broken, cluster, manifest, on, setFlag, type SnapshotDraft } from '../testing/audit-changes.ts';
import { NOW } from '../testing/audit-healthy.ts';
import { flaws } from '../testing/flaws.ts';
import { auditFindings } from './audit-rules.ts';

type Change = (draft: SnapshotDraft) => void;

const CP_1 = '10.88.210.11';

const findingsOf = (...changes: readonly Change[]): readonly Finding[] =>
  auditFindings(
    broken((draft) => changes.forEach((change) => change(draft))),
    NOW,
  ).findings;

const managed: Change = (draft) => {
  cluster(draft).configMaps['kube-system/kubewright'] = { 'applied.json': foreign('{}') };
};

/** The scheduler of a node listens on `bound`, and its probes ask `host`. */
const scheduler =
  (node: string, bound: string | undefined, host: string | undefined): Change =>
  (draft) => {
    setFlag(draft, node, ['kube-scheduler', 'bind-address'], bound);
    const pod = manifest(draft, node, 'kube-scheduler');
    const probe = { httpGet: { host, path: '/livez', port: 10_259 } };
    const container = { command: pod.args.map(({ text }) => text), livenessProbe: probe, startupProbe: probe };
    const text = stringify(
      { kind: 'Pod', metadata: { name: pod.name }, spec: { containers: [container] } },
      { aliasDuplicateObjects: false },
    );
    Object.assign(pod, parseManifest(pod.path, text), { image: pod.image });
  };

const stopped: Change = (draft) => {
  on(draft, 'cp-2').processes = on(draft, 'cp-2').processes.filter(({ name }) => name !== 'kube-scheduler');
};

describe('the probes of a component', () => {
  it.each([
    [CP_1, '127.0.0.1', 'asks 127.0.0.1'],
    ['127.0.0.1', CP_1, `asks ${CP_1}`],
    ['127.0.0.1', undefined, `asks the node's address ${CP_1}`],
  ])('miss it if it listens on %s and their host is %s', (bound, host, asked) => {
    const findings = findingsOf(scheduler('cp-1', bound, host));
    expect(findings).toMatchObject([{ code: 'manifest-not-running', severity: 'error', node: 'cp-1' }]);
    expect(findings[0]?.evidence.join('\n')).toContain(`startupProbe ${asked}`);
    expect(findings[0]?.evidence.join('\n')).toContain(`--bind-address=${bound}`);
  });

  it.each([
    ['127.0.0.1', '127.0.0.1'],
    ['127.0.0.1', 'localhost'],
    ['0.0.0.0', '127.0.0.1'],
    ['0.0.0.0', CP_1],
    ['0.0.0.0', undefined],
    ['::', '127.0.0.1'],
    ['::', undefined],
    ['::1', '0:0:0:0:0:0:0:1'],
    [undefined, '127.0.0.1'],
    [CP_1, CP_1],
    [CP_1, undefined],
    [CP_1, '203.0.113.7'],
  ])('reach it if it listens on %s and their host is %s', (bound, host) =>
    expect(findingsOf(scheduler('cp-1', bound, host))).toEqual([]),
  );
});

describe("a component with another machine's bind-address", () => {
  const wrong = scheduler('cp-2', CP_1, '127.0.0.1');

  it.each([
    ['does not run', [wrong, stopped]],
    ['runs for a moment', [wrong]],
  ])('is reported with the flag if it %s', (_, changes) => {
    const [finding] = findingsOf(...changes);
    expect(finding?.evidence.join('\n')).toMatch(/yaml:\d+: --bind-address=10\.88\.210\.11, the address of cp-1/);
    expect(finding?.fix).toMatch(/^set --bind-address in .*kube-scheduler\.yaml/);
  });

  it('is not claimed if the addresses of the machine are unknown', () => {
    const unseen: Change = (draft) => void (on(draft, 'cp-2').addresses = []);
    const findings = findingsOf(scheduler('cp-2', '10.88.210.12', '10.88.210.12'), stopped, unseen);
    expect(findings.find(({ code }) => code === 'manifest-not-running')?.title).toContain('does not run');
  });

  it('is left to apply if kubewright manages the cluster', () =>
    expect(findingsOf(wrong, stopped, managed)[0]?.fix).toMatch(/^run kubewright apply/));

  it('explains why --fix leaves the shared flag, and has the whole entry removed', () => {
    const shared = findingsOf(wrong, stopped, flaws.bind).find(({ code }) => code === 'shared-bind-address');
    expect(shared?.why).not.toContain('API server');
    expect(shared?.fix).toMatch(/^audit --fix cannot repair this, because cp-2 already has the value/);
    expect(shared?.fix).toContain('the whole entry bind-address from scheduler.extraArgs in');
  });
});

it('leaves flags that differ to apply only if kubewright manages the cluster', () => {
  const differs: Change = (draft) => setFlag(draft, 'cp-2', ['kube-apiserver', 'event-ttl'], '2h');
  const adopting: Change = (draft) => {
    cluster(draft).configMaps['kube-system/kubewright'] = { adoption: foreign('begun') };
  };
  expect(findingsOf(differs, managed)[0]?.fix).toMatch(/^run kubewright apply/);
  expect(findingsOf(differs)[0]?.fix).not.toContain('kubewright apply');
  expect(findingsOf(differs, adopting)[0]?.fix).not.toContain('kubewright apply');
});
