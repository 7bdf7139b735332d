import { expect, it } from 'vitest';
import { editNodes } from './edit-nodes.ts';

const file = (address: string, ssh: string): string =>
  `spec:\n  nodes:\n    - name: w-1\n      address: ${address}\n      ssh:${ssh}\n      role: worker\n`;
const edit = { edit: 'set', name: 'w-1', field: 'address', value: '10.0.0.2' } as const;

it.each([
  [' { host: old, hostKey: KEY }', ' { host: 10.0.0.2 }'],
  ['\n        hostKey: KEY # old\n        # why\n        port: 2222', '\n        # why\n        port: 2222'],
  ['\n        hostKey: |\n          KEY', '\n        {}'],
])('only another machine loses the host key in %j', (before, after) => {
  const text = file('10.0.0.1', before);
  expect(editNodes(text, [{ ...edit, isOtherMachine: true }])).toEqual({ ok: true, text: file('10.0.0.2', after) });
  expect(editNodes(text, [edit])).toEqual({ ok: true, text: file('10.0.0.2', before) });
});
