import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { planJson } from '../../src/contract/plan.ts';
import { writeFloorWork } from './floor-work.ts';

it('needs no packages of a bundle that was never made', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'floor-'));
  try {
    const artifacts = [
      { name: 'images-node', version: '1', state: 'ready', sha256: 'a', path: '/cache/images-node.tar' },
      { name: 'images-policy', version: '1', state: 'ready', sha256: 'b', path: '/cache/images-policy.tar' },
      { name: 'host-packages', version: 'bookworm', state: 'missing' },
    ];
    const plan = planJson({ cluster: 'demo', desired: '', basis: [], steps: [], texts: {} });
    await writeFloorWork({
      directory,
      sshConfig: '',
      plan,
      artifacts: { artifacts },
      nodes: [{ name: 'w-1', role: 'worker', address: '10.0.0.21' }],
    });
    expect(readFileSync(join(directory, 'images/worker'), 'utf8')).toBe(
      '/cache/images-node.tar\n/cache/images-policy.tar\n',
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
});
