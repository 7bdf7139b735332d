import { describe, expect, it } from 'vitest';
import { auditCluster, explainRule, ruleCodes } from './audit-cluster.ts';
import { world, worker, ALL } from '../testing/answering-machines.ts';

const { signal } = new AbortController();

describe('auditCluster', () => {
  it('says what it could not see, and counts it as no finding', async () => {
    const { '10.88.210.13': _, ...rest } = ALL;
    const { host } = world(rest);
    const lines: string[] = [];
    const report = await auditCluster({
      reach: { given: [host('10.88.210.11')], more: (addresses) => addresses.map(host) },
      signal,
      onProgress: (line) => lines.push(line),
    });
    expect(report.unknown).toContainEqual({
      node: 'cp-3',
      what: 'the machine: processes, files, certificates',
      why: '10.88.210.13 did not answer in time',
      advice: [expect.stringContaining('next: ')],
    });
    expect(report.findings.every(({ node }) => node !== 'cp-3')).toBe(true);
    expect(report.findings.map(({ code }) => code)).toContain('kubelet-of-one-node');
    expect(lines.at(-1)).toBe('inspected cp-1, cp-2, cp-3, w-1');
  });

  it('gives the data of a repair with a finding', async () => {
    const { host } = world(ALL);
    const report = await auditCluster({
      reach: { given: [host('10.88.210.11')], more: (addresses) => addresses.map(host) },
      signal,
    });
    expect(report.findings.find(({ code }) => code === 'kubelet-of-one-node')?.repair).toMatchObject({
      kind: 'stable-endpoint',
      nodes: [{ node: 'w-1', where: '/etc/kubernetes/kubelet.conf:5' }],
    });
  });

  it('says that there is no cluster where there is none, which is no cluster without findings', async () => {
    const { host } = world({ '10.88.210.21': { ...worker, isBare: true } });
    await expect(
      auditCluster({ reach: { given: [host('10.88.210.21')], more: () => [] }, signal }),
    ).rejects.toMatchObject({
      code: 'cluster-unreachable',
      exitCode: 4,
      message: expect.stringContaining('there is no cluster on w-1') as string,
    });
  });

  it('has seen nothing where no machine answers', async () => {
    const { host } = world({});
    await expect(
      auditCluster({ reach: { given: [host('10.88.210.11')], more: () => [] }, signal }),
    ).rejects.toMatchObject({
      code: 'cluster-unreachable',
      details: ['10.88.210.11 did not answer in time', expect.stringContaining('next: ') as string],
    });
  });
});

it('explains every rule, and none that is not', () => {
  for (const code of ruleCodes()) expect(explainRule(code)).toMatchObject({ kind: 'Rule', code });
  expect(explainRule('nope')).toBeUndefined();
});
