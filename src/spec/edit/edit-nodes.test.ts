import { describe, expect, it } from 'vitest';
import { editNodes } from './edit-nodes.ts';
import type { NodeEdit } from './node-edit.ts';

const add = (node: { name: string; address: string; role?: 'worker' | 'control-plane' }): NodeEdit => ({
  edit: 'add',
  node,
});
const w4 = add({ name: 'w-4', address: '10.0.0.24', role: 'worker' });

function edited(text: string, ...edits: readonly NodeEdit[]): string {
  const result = editNodes(text, edits);
  if (!result.ok) throw new Error(result.why);
  return result.text;
}

const BLOCK = `# racks of Berlin
spec:
  nodes:
    # the first rack
    - name: cp-1   # under the desk
      address: "10.0.0.11"
      role: control-plane
      # apiServer: { extraArgs: { v: 4 } }

    # the second rack
    - { name: w-1, address: 10.0.0.21, role: worker } # new disks
    - name: w-2
      address: 10.0.0.22
      role: worker
  addons: {}
`;

describe('nodes of a cluster file', () => {
  it('leave with their own lines and nothing else', () => {
    expect(edited(BLOCK, { edit: 'remove', name: 'w-1' })).toBe(
      BLOCK.replace('    - { name: w-1, address: 10.0.0.21, role: worker } # new disks\n', ''),
    );
    expect(edited(BLOCK, { edit: 'remove', name: 'w-2' })).toBe(
      BLOCK.replace('    - name: w-2\n      address: 10.0.0.22\n      role: worker\n', ''),
    );
    expect(edited(BLOCK, { edit: 'remove', name: 'cp-1' })).toBe(BLOCK.replace(/ {4}- name: cp-1[^]*v: 4 \} \}\n/, ''));
  });

  it('are added below the last one, written like it', () => {
    expect(edited(BLOCK, w4)).toBe(
      BLOCK.replace('  addons', '    - name: w-4\n      address: 10.0.0.24\n      role: worker\n  addons'),
    );
    const flow = BLOCK.replace(/ {4}- name: w-2[^]*(?= {2}addons)/, '');
    expect(edited(flow, w4)).toBe(
      flow.replace('# new disks\n', '# new disks\n    - { name: w-4, address: 10.0.0.24, role: worker }\n'),
    );
  });

  it('get another address or name in the place of the old one', () => {
    expect(edited(BLOCK, { edit: 'set', name: 'cp-1', field: 'address', value: '10.0.9.9' })).toBe(
      BLOCK.replace('"10.0.0.11"', '"10.0.9.9"'),
    );
    expect(edited(BLOCK, { edit: 'set', name: 'w-1', field: 'name', value: 'w-9' })).toBe(BLOCK.replace('w-1', 'w-9'));
    expect(edited(BLOCK, { edit: 'set', name: 'w-1', field: 'name', value: '123' })).toBe(
      BLOCK.replace('w-1', '"123"'),
    );
  });

  it.each([
    ['a list of one line', 'spec: { nodes: [{ name: a, address: 10.0.0.1 }, { name: b, address: 10.0.0.2 }] }\n'],
    [
      'JSON',
      JSON.stringify(
        {
          spec: {
            nodes: [
              { name: 'a', address: '10.0.0.1' },
              { name: 'b', address: '10.0.0.2' },
            ],
          },
        },
        null,
        2,
      ),
    ],
    [
      'lines that end as on Windows',
      'spec:\r\n  nodes:\r\n  - name: a\r\n    address: 10.0.0.1\r\n  - name: b\r\n    address: 10.0.0.2\r\n',
    ],
    [
      'lines that end with CR',
      'spec:\r  nodes:\r  - name: a\r    address: 10.0.0.1\r  - name: b\r    address: 10.0.0.2\r',
    ],
    [
      'anchors',
      'spec:\n  nodes:\n  - &a\n    name: a\n    address: 10.0.0.1\n  - &b { <<: *a, name: b, address: 10.0.0.2 }\n',
    ],
    [
      'a byte order mark and no last newline',
      '\uFEFFspec:\n  nodes:\n  - name: a\n    address: 10.0.0.1\n  - name: b\n    address: 10.0.0.2',
    ],
  ])('what is added and removed again leaves %s as it was', (_, text) => {
    const more = edited(text, add({ name: 'c', address: '10.0.0.3' }));
    expect(more).toContain('10.0.0.3');
    expect(edited(more, { edit: 'remove', name: 'c' }).trimEnd()).toBe(text.trimEnd());
    expect(edited(text, { edit: 'remove', name: 'a' })).not.toContain('10.0.0.1');
  });

  it('are refused with a reason', () => {
    expect(
      editNodes('spec:\n  nodes:\n    - { name: a, address: 10.0.0.1 }\n', [{ edit: 'remove', name: 'a' }]),
    ).toMatchObject({
      ok: false,
      why: expect.stringContaining('kubewright reset') as string,
    });
    expect(editNodes(BLOCK, [{ edit: 'remove', name: 'w-3' }])).toEqual({
      ok: false,
      why: 'it has no node w-3. Its nodes: cp-1, w-1, w-2',
    });
    expect(editNodes(BLOCK, [add({ name: 'w-1', address: '10.0.0.1' })])).toEqual({
      ok: false,
      why: 'it already has a node w-1',
    });
    expect(editNodes('spec: {}', [w4])).toMatchObject({ ok: false });
    const dangling = 'spec:\n  nodes:\n  - { name: a, address: 10.0.0.1 }\n  - { name: b, address: *x }\n';
    expect(editNodes(dangling, [{ edit: 'remove', name: 'a' }])).toMatchObject({
      ok: false,
      why: expect.stringContaining('cannot be resolved'),
    });
    const dashAlone = 'spec:\n  nodes:\n  -\n    name: a\n  - { name: b }\n';
    expect(editNodes(dashAlone, [{ edit: 'remove', name: 'a' }])).toMatchObject({
      ok: false,
      why: expect.stringContaining('cannot edit'),
    });
  });
});

describe('nodes with anchors', () => {
  const FIRST =
    '    - &worker\n      name: w-1\n      address: &at 10.0.0.21\n' +
    '      role: worker\n      labels: &labels { disk: ssd }\n';
  const FILE = `x-ssh: &ssh { host: gate.example.com, port: 2200 }
spec:
  nodes:
${FIRST}    - <<: *worker # second
      name: w-2
      address: 10.0.0.22
      ssh: *ssh
    - { <<: *worker, name: w-3, address: 10.0.0.23 }
    - { name: cp-1, address: 10.0.0.11, labels: *labels }
  notes: [*at]
`;

  it('hand their anchors on when they leave, without their name and address', () => {
    expect(edited(FILE, { edit: 'remove', name: 'w-1' })).toBe(
      FILE.replace(FIRST, '')
        .replace('*worker #', '&worker { role: worker, labels: { disk: ssd } } #')
        .replace('*labels', '{ disk: ssd }')
        .replace('*at', '10.0.0.21'),
    );
  });

  it('change nothing else if no other place gets the value', () => {
    expect(edited(FILE, { edit: 'set', name: 'w-1', field: 'name', value: 'w-9' })).toBe(FILE.replace('w-1', 'w-9'));
    expect(edited(FILE, { edit: 'remove', name: 'w-3' })).toBe(FILE.replace(/.*w-3.*\n/, ''));
    expect(edited(FILE, w4)).toBe(
      FILE.replace('  notes', '    - { name: w-4, address: 10.0.0.24, role: worker }\n  notes'),
    );
  });

  it('leave the old address to other places', () => {
    const text = edited(FILE, { edit: 'set', name: 'w-1', field: 'address', value: '10.0.0.91' });
    expect(text).toContain('address: &at 10.0.0.91\n');
    expect(text).toContain('notes: [10.0.0.21]');
  });

  it('get their own value where they shared one', () => {
    const replace = { edit: 'add', node: { name: 'w-2', address: '10.0.0.92' }, mayReplace: true } as const;
    expect(edited(FILE, replace)).toBe(
      FILE.replace('10.0.0.22', '10.0.0.92').replace('*ssh', '{ host: 10.0.0.92, port: 2200 }'),
    );
    const merged = 'x-old: &old { address: 10.0.0.21 }\nspec:\n  nodes:\n  - <<: *old\n    name: w-1\n';
    expect(edited(merged, { edit: 'set', name: 'w-1', field: 'address', value: '10.0.0.91' })).toBe(
      merged.replace('- <<', '- address: 10.0.0.91\n    <<'),
    );
  });
});

describe('ssh.host of a node that gets another address', () => {
  const file = (address: string, host: string): string =>
    `spec:\n  nodes:\n    - { name: w-1, address: ${address}, ssh: { host: ${host}, port: 2200 } }\n`;
  const move = { edit: 'set', name: 'w-1', field: 'address', value: '10.0.0.91' } as const;

  it.each([
    ['follows if it is the old address', '10.0.0.21', move, '10.0.0.91'],
    ['stays if it is another way to the same machine', 'w-1.example.com', move, 'w-1.example.com'],
    ['never leads to a machine that is replaced', 'w-1.example.com', { ...move, isOtherMachine: true }, '10.0.0.91'],
    [
      'stays if the new machine has the old address',
      'w-1.example.com',
      { ...move, value: '10.0.0.21', isOtherMachine: true },
      'w-1.example.com',
    ],
  ] as const)('%s', (_what, before, edit, after) =>
    expect(edited(file('10.0.0.21', before), edit)).toBe(file(edit.value, after)),
  );
});

it('a node that may replace another gives its address to the node of its name', () => {
  const text =
    'spec:\n  nodes:\n    - { name: w-1, address: 10.0.0.91, role: worker, ssh: { host: new.example.com } }\n';
  const node = { name: 'w-1', address: '10.0.0.21', role: 'worker' } as const;
  expect(editNodes(text, [{ edit: 'add', node }])).toMatchObject({ ok: false });
  expect(editNodes(text, [{ edit: 'add', node, mayReplace: true }])).toEqual({
    ok: true,
    text: text.replace('10.0.0.91', '10.0.0.21').replace('new.example.com', '10.0.0.21'),
  });
});
