import { expect, it } from 'vitest';
import { nodeJson, podJson } from '../../../facts/workloads/testing/api-objects.ts';
import { adopted, completedFile, foreign, undoOn } from '../testing/adopting.ts';

it('refuses an adoption and its undo if the restart of a kubelet would end a pod', async () => {
  const world = foreign('kubeadm');
  const loaded = await completedFile(world);
  const pods = [podJson('ssd-1', 'w-1', { spec: { nodeSelector: { disk: 'ssd' } } })];
  world.workloads = { nodes: [nodeJson('w-1')], pods };
  await expect(adopted(world, loaded)).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringContaining('--allow pod-loss=w-1'),
  });
  world.workloads = { nodes: [nodeJson('w-1', {}, { disk: 'ssd' })], pods };
  await adopted(world, loaded);

  world.workloads = { nodes: [nodeJson('w-1')], pods };
  await expect(undoOn(world, loaded)).rejects.toMatchObject({
    code: 'refused',
    hint: expect.stringContaining('--allow pod-loss=w-1'),
  });
  world.workloads = { nodes: [nodeJson('w-1', {}, { disk: 'ssd' })], pods };
  await undoOn(world, loaded);
}, 120_000);
