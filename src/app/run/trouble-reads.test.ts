import { expect, it } from 'vitest';
import { NO_ADMIN } from '../../facts/api/api-login.ts';
import { replyWith } from '../../facts/api/testing/list-replies.ts';
import { inspectionReads } from '../../facts/damage/inspection-script.ts';
import { parseTrouble } from '../../facts/diagnosis/parse-trouble.ts';
import { troubleAnswer } from '../../facts/diagnosis/testing/trouble-answer.ts';
import type { ApiReply } from '../../shell/api-call.ts';
import { ApiReader } from '../fleet/api-reader.ts';
import { readSections } from '../fleet/read-sections.ts';

const { signal } = new AbortController();
const READS = inspectionReads({ isControlPlane: true, workloads: ['kube-system/Deployment/coredns'], leases: true });

async function sectionsFrom(reply: (path: string) => ApiReply): Promise<ReadonlyMap<string, string>> {
  const host = { api: ({ path }: { path: string }) => Promise.resolve(reply(path)) };
  using reader = new ApiReader(host, { topic: { id: 'inspection' }, signal, timeoutMs: 60_000, isLook: true });
  return await readSections(reader, READS);
}

const [OLD, RECENT] = ['2026-01-01T00:00:00Z', '2026-01-01T00:09:00Z'];
const event = (name: string, times: object): object => ({
  metadata: { name, creationTimestamp: OLD },
  ...{ involvedObject: { kind: 'Pod', name }, reason: 'Failed', message: 'a | "b"\nc' },
  ...{ lastTimestamp: null, eventTime: null, ...times },
});
const conditions = [
  { type: 'Ready', status: 'True' },
  { type: 'MemoryPressure', status: 'False' },
  { type: 'DiskPressure', status: 'True', reason: 'Full', message: 'no space' },
];
const OBJECTS: Readonly<Record<string, readonly object[]>> = {
  events: [
    event('repeated', { eventTime: OLD, series: { lastObservedTime: RECENT } }),
    event('old', {}),
    event('counted', { lastTimestamp: RECENT }),
  ],
  nodes: [{ metadata: { name: 'w-1' }, status: { conditions } }, { metadata: { name: 'new' } }],
  mutatingwebhookconfigurations: [{ metadata: { name: 'mesh' }, webhooks: [{ name: 'a.io' }, { name: 'b.io' }] }],
};

it('has the recent warnings of both forms, the bad conditions and the webhooks', async () => {
  const sections = await sectionsFrom((path) => replyWith({ items: OBJECTS[path.replace(/^.*\/|\?.*/g, '')] ?? [] }));
  const facts = parseTrouble(troubleAnswer({ since: '2026-01-01T00:05:00Z\n' }), sections);
  expect([facts.warnings, facts.conditions, facts.unread]).toEqual([
    ['counted', 'repeated'].map((name) => ({ object: `Pod/${name}`, reason: 'Failed', message: 'a | "b" c' })),
    [{ node: 'w-1', type: 'DiskPressure', reason: 'Full', message: 'no space' }],
    undefined,
  ]);
  expect(sections.get('mutatingwebhookconfiguration')).toBe('mesh|a.io b.io\n');
});

it.each([
  [NO_ADMIN, undefined],
  ['no connection to the API server', ['Warning events', 'node conditions']],
])('misses the cluster only on a control plane: %s', async (text, unread) => {
  const sections = await sectionsFrom(() => ({ status: 0, failure: 'refused', text }));
  expect(parseTrouble('{}', sections).unread).toEqual(unread);
});
