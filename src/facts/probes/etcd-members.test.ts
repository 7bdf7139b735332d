import { expect, it } from 'vitest';
import { parseEtcdMembers } from './etcd-members.ts';

/** Two members with a quota of 3 MB, as etcdctl 3.6.8 printed them. */
const FIRST = '185828541645115251';
const SECOND = '13668033151171901709';
const NOSPACE = `"errors":["memberID:${SECOND} alarm:NOSPACE "]`;
const status = (id: string, size: number, used: number): string =>
  `{"Status":{"header":{"member_id":${id}},"leader":${FIRST},` +
  `"dbSize":${size},"dbSizeInUse":${used},"dbSizeQuota":3000000,${NOSPACE}}}`;
const url = (id: string): string => `https://10.0.0.${id.length}:2379`;

/** The members after `endpoint health` has printed this about the second one. */
function members(health: object) {
  const fact = parseEtcdMembers(
    new Map([
      ['members.exit', '0'],
      [
        'members',
        `{"members":[${[FIRST, SECOND, '7'].map((id) => `{"ID":${id},"clientURLs":["${url(id)}"]}`).join(',')}]}`,
      ],
      ['health', JSON.stringify([{ endpoint: url(SECOND), ...health }])],
      ['status', `[${status(FIRST, 2445312, 1368064)},${status(SECOND, 2981888, 2322432)}]`],
    ]),
  );
  return fact.state === 'known' ? fact.value : [];
}

it('gives each member its own database and its own alarms', () => {
  expect(members({ health: true }).map(({ id, database, alarms }) => ({ id, database, alarms }))).toEqual([
    { id: BigInt(FIRST).toString(16), database: { sizeBytes: 2445312, usedBytes: 1368064, quotaBytes: 3_000_000 } },
    {
      id: BigInt(SECOND).toString(16),
      database: { sizeBytes: 2981888, usedBytes: 2322432, quotaBytes: 3_000_000 },
      alarms: ['NOSPACE'],
    },
    { id: '7' },
  ]);
});

it.each([
  [{ health: true }, true],
  [{ health: false, error: 'Active Alarm(s): NOSPACE ' }, true],
  [{ health: false, error: 'context deadline exceeded' }, false],
  [{ health: false }, false],
])('a member with %o has answered: %s', (health, answered) => expect(members(health)[1]?.isHealthy).toBe(answered));
