import { describe, expect, it } from 'vitest';
import { isWithin } from './is-within.ts';

const applied = {
  spec: {
    minReadySeconds: 0,
    replicas: 2,
    template: {
      spec: {
        containers: [{ name: 'a', args: ['--x'], env: [{ name: 'A', value: '1' }] }],
        tolerations: [{ operator: 'Exists' }],
      },
    },
  },
};
const container = { name: 'a', args: ['--x'], env: [{ name: 'A', value: '1' }], imagePullPolicy: 'Always' };
const found = (change: object, spec: object = {}): object => ({
  metadata: { uid: '1' },
  spec: {
    replicas: 2,
    ...spec,
    template: { spec: { containers: [{ ...container, ...change }], tolerations: [{ operator: 'Exists' }] } },
  },
});

describe('an object that was applied', () => {
  it.each<readonly [what: string, object: object]>([
    ['defaults of the API server', found({})],
    ['a variable that a controller has added', found({ env: [{ name: 'B', value: '2' }, ...container.env] })],
    ['more replicas', found({}, { replicas: 5 })],
  ])('is as it was with %s', (_what, object) => expect(isWithin(object, applied)).toBe(true));

  it.each<readonly [what: string, object: unknown]>([
    ['it is gone', null],
    ['a field is gone', { spec: { replicas: 2 } }],
    ['another argument', found({ args: ['--x', '--y'] })],
    ['another variable', found({ env: [{ name: 'A', value: '2' }] })],
    ['no replicas', found({}, { replicas: 0 })],
  ])('is changed: %s', (_what, object) => expect(isWithin(object, applied)).toBe(false));
});
