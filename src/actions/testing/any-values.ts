import * as fc from 'fast-check';
import type { LedgerItem } from '../../facts/ledger/ledger-facts.ts';
import { slotId, type Content, type Slot } from '../../plan/plan.ts';
import { sha256 } from '../../util/sha256.ts';
import type { Action, ActionKind } from '../action.ts';
import { EXAMPLE_ABOUT, EXAMPLE_BYTES } from '../../addons/testing/addon-examples.ts';

/** Any fields for each of these kinds. */
export type AnyFields<Kinds extends ActionKind> = { readonly [K in Kinds]: fc.Arbitrary<Omit<Action<K>, 'kind'>> };

/** Words that break badly quoted shell: quotes, expansions, separators, globs, options, white space. */
export const hostileWords = [
  "it's",
  '"',
  '$(touch /x)',
  '`x`',
  '${HOME}',
  ';true',
  '&',
  '|x',
  '>y',
  '*',
  '~',
  '\\',
  '-rf',
  '#',
  '!',
  'a b',
  'ä€',
  '%s%n',
  '',
  "'\\''",
];
export const word = fc.oneof(
  fc.constantFrom(...hostileWords),
  fc.string({ minLength: 1, maxLength: 12, unit: 'grapheme-ascii' }),
);
export const path = fc
  .array(word, { minLength: 1, maxLength: 3 })
  .map((parts) => `/etc/${parts.join('x').replaceAll('/', '-') || 'file'}`);
export const node = fc.constantFrom('cp-1', 'cp-2', 'w-1');
export const text = fc.constantFrom('one', 'two').map((words) => ({ text: sha256(words) }));
export const slot: fc.Arbitrary<Slot<'text'>> = fc
  .constantFrom('join-token', 'pki/etcd/ca.key')
  .map((name) => ({ slot: slotId(name), type: 'text', secret: true, shown: `the ${name}` }));
export const content: fc.Arbitrary<Content> = fc.oneof(
  text.map((only) => [only]),
  fc.tuple(text, slot, text),
  slot.map((only) => [only]),
);
export const blob = fc.record({ artifact: word, sha256: fc.constantFrom('a', 'b').map(sha256), sizeBytes: fc.nat() });
export const taints = fc.uniqueArray(
  fc.record({
    key: fc.constantFrom('dedicated', 'gpu'),
    value: word,
    effect: fc.constantFrom('NoSchedule', 'NoExecute'),
  }),
  {
    selector: ({ key, effect }) => `${key}:${effect}`,
    maxLength: 3,
  },
);
export const encryptionKeys = ['key-0a1b2c3d', 'key-4e5f6071'];
export const deadlineSeconds = fc.integer({ min: 1, max: 600 });
export const workload = fc.constantFrom('kube-system/Deployment/coredns', 'kube-flannel/DaemonSet/kube-flannel-ds');

const ledgerItem: fc.Arbitrary<LedgerItem> = fc.record({
  path,
  what: fc.constantFrom('file', 'program', 'tree', 'directory', 'unit', 'sysctl', 'secret'),
  existed: fc.boolean(),
  backup: fc.constantFrom('', sha256('c')),
  was: fc.constantFrom('file 644 root:root', 'link /usr/bin/true', 'enabled active', 'disabled inactive', '1'),
  written: fc.constantFrom([], [sha256('d')]),
  now: fc.constantFrom('absent', 'file 600 root:root', 'link /x', 'disabled inactive', '0', '12'),
  digest: fc.constantFrom('', sha256('d')),
});
// kubewright keeps no copy of an old secret, so it never restores one.
export const ledgerItems = fc.uniqueArray(
  ledgerItem.filter(({ what, existed }) => what !== 'secret' || !existed),
  { selector: (item) => item.path, maxLength: 5 },
);
export const fetchRef = fc.record({
  url: word,
  programs: fc.array(fc.record({ member: word, sha256: fc.constant(sha256('b')) }, { requiredKeys: ['sha256'] }), {
    minLength: 1,
    maxLength: 3,
  }),
  proxy: fc.dictionary(fc.constantFrom('http_proxy', 'no_proxy'), word),
});
export const upgradedPods = fc.uniqueArray(
  fc.record({
    name: fc.constantFrom('kube-apiserver', 'etcd'),
    image: word,
    health: fc.record({ server: word, path: word }),
  }),
  {
    selector: ({ name }) => name,
    minLength: 1,
  },
);
export const health = fc.record({ server: word, path: word });
export const names = fc.subarray(['cni0', 'flannel.1', 'KUBE-FORWARD', 'ip/nat']);

export const about = fc.constant(EXAMPLE_ABOUT);
export const objectRef = fc.record({ apiVersion: word, kind: word, name: word, namespace: word });
export const bytes = fc.constant(EXAMPLE_BYTES);
export const ofAddon = { addon: word, namespace: word, deadlineSeconds };
export const ofRelease = { release: word, namespace: word, deadlineSeconds };
