import { expect, it } from 'vitest';
import { makeDemo, withDemoLab } from '../../lab-support/demo.ts';
import { machinesOf } from '../../lab-support/test-lab.ts';

it('make demo creates its cluster, and runs again on it', async () => {
  await withDemoLab(async (lab) => {
    await makeDemo();
    await makeDemo();
    const names = (await machinesOf(lab)).map(({ name }) => name);
    expect(names).toEqual(['cp-1', 'cp-2', 'cp-3', 'w-1']);
  });
});
