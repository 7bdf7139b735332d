import { expect, it } from 'vitest';
import { call } from './call.ts';

it('gives the program each line as the terminal shows it, and its severity as a value', async () => {
  const received: unknown[] = [];
  await call({ onProgress: (...values) => received.push(values) }, ({ onProgress }) => {
    onProgress('inspecting 4 machines');
    onProgress('kured may reboot w-1', 'warning');
    return Promise.resolve();
  });
  expect(received).toEqual([
    ['inspecting 4 machines', undefined],
    ['warning: kured may reboot w-1', 'warning'],
  ]);
});
