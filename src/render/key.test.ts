import { expect, it } from 'vitest';
import { keyJson } from '../contract/key.ts';
import { renderKey } from './key.ts';
import { paintFor } from './paint.ts';

function rowsOf(key: string, name: string, value: unknown): readonly string[] {
  const values = [{ key: name, value, from: 'cluster', where: 'c.yaml:7', overrides: [] }] as const;
  const text = renderKey(keyJson({ key, type: 'text', description: '', keys: [], values, notes: [] }), paintFor(false));
  return text.trimEnd().split('\n').slice(3);
}

it.each([
  ['spec.os.sysctls.vm.swappiness', 'spec.os.sysctls["vm.swappiness"]', 'vm.swappiness'],
  ['spec.os.sysctls', 'spec.os.sysctls["vm.swappiness"]', '["vm.swappiness"]'],
  ['spec.dns.replicas', 'spec.dns.replicas', 'replicas'],
  ['spec.dns', 'spec.dns.resources.limits.cpu', 'resources.limits.cpu'],
])('below %s, shows %s as %s', (key, name, short) => expect(rowsOf(key, name, 1)[0]?.split(' ')[0]).toBe(short));

it('keeps the lines of a text', () => {
  expect(rowsOf('spec.a', 'spec.a', 'rules:\n  - one\n')).toEqual(['a    rules:   c.yaml:7', '       - one']);
});
