import { expect, it } from 'vitest';
import { encoded } from '../../../facts/testing/recorded-answers.ts';
import { topicIn } from '../../../facts/testing/topic-in.ts';
import type { Host } from '../../../hosts/host.ts';
import { ALL, world } from '../testing/answering-machines.ts';
import { auditCluster } from './audit-cluster.ts';

const WEBHOOK = {
  node: 'now|9',
  'lease.kube-scheduler': 'stale|failed calling webhook "leases.example.com"',
  validatingwebhookconfiguration: 'policy|leases.example.com',
};

async function audit(leaseAgeMs: number, inspection: Readonly<Record<string, string>>) {
  const asked: string[] = [];
  const leases = encoded({
    leases: `kube-scheduler|${new Date(Date.now() - leaseAgeMs).toISOString()}`,
    'leases.exit': '0',
  });
  const host = (address: string): Host => {
    const plain = world(ALL).host(address);
    const read: Host['read'] = async (script, options) => {
      if (topicIn(options).id === 'inspection') return (asked.push(address), encoded(inspection));
      const answer = await plain.read(script, options);
      return options.topic?.id === 'audit-cluster' ? `${answer.slice(0, -1)},${leases.slice(1)}` : answer;
    };
    return { ...plain, read };
  };
  const reach = { given: [host('10.88.210.11')], more: (addresses: readonly string[]) => addresses.map(host) };
  const { findings, unknown } = await auditCluster({ reach, signal: new AbortController().signal });
  return { asked, found: findings.filter(({ code }) => code === 'no-leader'), unknown };
}

it('reports that nobody leads, with the webhook that causes it', async () => {
  expect(await audit(60_000, WEBHOOK)).toMatchObject({
    asked: ['10.88.210.11'],
    found: [{ severity: 'error', title: 'kube-scheduler has no leader, because of the webhook leases.example.com' }],
  });
});

it('asks no machine of a healthy cluster', async () => {
  expect(await audit(2000, WEBHOOK)).toMatchObject({ asked: [], found: [] });
});

it("finds nothing if only the workstation's clock is ahead", async () => {
  expect((await audit(60_000, { node: 'now|9' })).found).toEqual([]);
});

it('says so if the machine does not finish its answer', async () => {
  const { unknown } = await audit(60_000, {});
  expect(unknown.map(({ what }) => what)).toContain('the leaders of the controller manager and the scheduler');
});
