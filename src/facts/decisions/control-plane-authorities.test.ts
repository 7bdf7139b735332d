import { describe, expect, it } from 'vitest';
import { known, unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import { bareHost } from '../bare-host.ts';
import type { FileFact, HostFacts } from '../host-facts.ts';
import { ADMIN_CONF, CLUSTER_CA, manifestPath } from '../kubernetes-paths.ts';
import { compareAuthorities } from './control-plane-authorities.ts';

const file = (text: string): FileFact => ({
  type: 'file',
  sha256: sha256(text),
  sizeBytes: text.length,
  mode: '644',
  owner: 'root:root',
  text,
});
const pem = (name: string): string =>
  `-----BEGIN CERTIFICATE-----\n${Buffer.from(name).toString('base64')}\n-----END CERTIFICATE-----\n`;

/** A control plane with certificates of these names in its CA file. Without a text, there are none. */
function controlPlane(name: string, certificates: string): HostFacts {
  const ca = certificates === '' ? {} : { [CLUSTER_CA]: file(certificates.split(' ').map(pem).join('\n')) };
  return { ...bareHost(name), files: { [ADMIN_CONF]: file(''), [manifestPath('kube-apiserver')]: file(''), ...ca } };
}

function compare(...certificates: readonly (string | undefined)[]) {
  const hostIds = certificates.map((_, index) => toHostId(`cp-${index + 1}`));
  const facts = hostIds.map(
    (hostId, index) =>
      [
        hostId,
        certificates[index] === undefined ? unknown('away') : known(controlPlane(hostId, certificates[index])),
      ] as const,
  );
  return compareAuthorities(Object.fromEntries(facts), hostIds);
}

const NOTHING = { differing: [], partial: [], split: [] };

describe('compareAuthorities', () => {
  it.each([
    ['all have one', ['a', 'a', 'a'], { ...NOTHING, trusted: ['cp-1', 'cp-2', 'cp-3'] }],
    ['a new cluster has none', ['', '', ''], { ...NOTHING, trusted: ['cp-1', 'cp-2', 'cp-3'] }],
    ['one was not reached', ['a', undefined], { ...NOTHING, trusted: ['cp-1', 'cp-2'] }],
    ['one differs', ['b', 'a', 'a'], { ...NOTHING, trusted: ['cp-2', 'cp-3'], differing: ['cp-1'] }],
    ['one hides its CA', ['a', ''], { ...NOTHING, trusted: ['cp-1'], differing: ['cp-2'] }],
    ['one stands against one', ['a', 'b'], { ...NOTHING, trusted: [], split: [['cp-1'], ['cp-2']] }],
    [
      'two stand against two',
      ['a', 'b', 'a', 'b'],
      {
        ...NOTHING,
        trusted: [],
        split: [
          ['cp-1', 'cp-3'],
          ['cp-2', 'cp-4'],
        ],
      },
    ],
    ['a replacement has reached one', ['a b', 'a', 'a'], { ...NOTHING, trusted: ['cp-2', 'cp-3'], partial: ['cp-1'] }],
    ['a replacement is half-way', ['a', 'a b', 'b'], { ...NOTHING, trusted: ['cp-1', 'cp-2', 'cp-3'] }],
    ['certificates stand in another order', ['a b', 'b a'], { ...NOTHING, trusted: ['cp-1', 'cp-2'] }],
  ])('%s', (_, certificates, expected) => {
    expect(compare(...certificates)).toEqual(expected);
  });
});
