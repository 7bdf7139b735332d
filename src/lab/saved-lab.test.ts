import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { machinePaths } from './lab-paths.ts';
import type { LabState } from './lab-state.ts';
import { putSavedBack, writeSaved } from './saved-lab.ts';

const LAB: LabState = {
  ...{ name: 'demo', index: 3, subnet: '10.88.3.0/24', rootfs: '/cache/rootfs' },
  machines: [{ name: 'cp-1', role: 'control-plane', address: '10.88.3.11' }],
};

it('keeps the modes of directories if the folder of labs has the setgid bit', async () => {
  const state = mkdtempSync(join(tmpdir(), 'kw-saved-'));
  chmodSync(state, 0o2700);
  vi.stubEnv('XDG_STATE_HOME', state);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(state, { recursive: true });
  });
  const { upper, data } = machinePaths('demo', 'cp-1');
  const modes = { [upper]: 0o755, [join(upper, 'etc')]: 0o755, [join(upper, 'mail')]: 0o2775, [data]: 0o700 };
  for (const [path, mode] of Object.entries(modes)) {
    mkdirSync(path, { recursive: true });
    chmodSync(path, mode);
  }
  const { signal } = new AbortController();
  await writeSaved({ lab: LAB, running: [] }, signal);
  await putSavedBack('demo', signal);
  expect(Object.keys(modes).map((path) => statSync(path).mode & 0o7777)).toEqual(Object.values(modes));
});
