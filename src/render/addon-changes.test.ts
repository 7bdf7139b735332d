import { expect, it } from 'vitest';
import type { AddonChangeJson } from '../contract/addon-change.ts';
import { addonLines } from './addon-changes.ts';
import { paintFor } from './paint.ts';

const settings = (level: string): string =>
  JSON.stringify(`listen = 0.0.0.0:8080\nworkers = 4\ntimeout = 30s\nlevel = ${level}\n`);

const shop: AddonChangeJson = {
  name: 'shop',
  operation: 'upgrade',
  why: 'its files or values have changed',
  objects: [
    {
      object: 'Deployment shop/web',
      change: 'update',
      restarts: true,
      fields: [{ path: 'spec.replicas', from: '5', to: '2' }],
      owners: ['spec.replicas from kubectl'],
    },
    {
      object: 'ConfigMap shop/web',
      change: 'update',
      fields: [{ path: 'data.settings', from: settings('info'), to: settings('debug') }],
    },
    { object: 'ConfigMap shop/old', change: 'delete' },
  ],
  regenerated: ['Secret shop/web data.key'],
  hooks: ['Job migrate (pre-upgrade)'],
  notes: [],
};

it('shows fields, owners, restarts, random values and hooks', () => {
  expect(addonLines([shop], paintFor(false), 'brief')).toEqual([
    'add-on shop: change, because its files or values have changed',
    '  ~ Deployment shop/web (restarts its pods)',
    '      spec.replicas: 5 -> 2',
    '      takes spec.replicas from kubectl',
    '  ~ ConfigMap shop/web',
    '      data.settings:',
    '        - level = info',
    '        + level = debug',
    '  - ConfigMap shop/old',
    '  makes these again: Secret shop/web data.key',
    '  runs the hooks Job migrate (pre-upgrade)',
  ]);
});
