import { expect, it } from 'vitest';
import { parseInventory } from '../../facts/surroundings/inventory.ts';
import { hintsOf } from './hints.ts';

const nodes = (texts: Record<string, string>) =>
  new Map(Object.entries(texts).map(([name, text]) => [name, parseInventory(`${text}\ninventory|complete`)!]));

it('shows what differs and has changed first, and leaves out what differs between healthy nodes', () => {
  const own = 'file|/etc/a|1\nfile|/etc/name|1\nkernel|release|6.2\nchanged|600|file|/etc/a\nchanged|60|package|vim';
  const healthy = (name: number) => `file|/etc/a|2\nfile|/etc/name|${name}\nkernel|release|6.1`;
  expect(hintsOf(nodes({ 'w-1': own }), nodes({ 'w-2': healthy(2), 'w-3': healthy(3) }))).toEqual([
    'on w-1, the file /etc/a differs from that on w-2, w-3, and changed 10 minutes ago',
    'on w-1, the package vim changed 1 minute ago',
    'on w-1, the kernel release is "6.2", and "6.1" on w-2, w-3',
  ]);
});

it('says that a packet filter is not checked, and takes none of its chains for missing', () => {
  expect(hintsOf(nodes({ 'w-1': 'unread|139' }), nodes({ 'w-2': 'firewall chain|inet own in|3 rules' }))).toEqual([
    'on w-1, the packet filter is not checked: nft crashes when it lists the rules',
  ]);
});

it('has at most five lines, and many updates hide no other difference', () => {
  const updates = Array.from({ length: 9 }, (_, n) => `changed|60|package|p${n}`).join('\n');
  const hints = hintsOf(nodes({ 'w-1': `${updates}\nmount|/opt|tmpfs rw` }), nodes({ 'w-2': '' }));
  expect(hints).toHaveLength(5);
  expect(hints).toContain('on w-1, the mount /opt (tmpfs rw) is not on w-2');
});
