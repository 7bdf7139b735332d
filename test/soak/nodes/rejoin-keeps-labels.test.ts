import { expect, it } from 'vitest';
import { EditedCluster, KUBECTL } from '../../lab-support/edited-cluster.ts';

const cluster = new EditedCluster();

it('labels and taints come back when a node joins again', async () => {
  await cluster.on(
    'cp-1',
    `${KUBECTL} label node w-1 disk=ssd && ${KUBECTL} taint node w-1 dedicated=db:PreferNoSchedule`,
  );
  await cluster.apply({ nodes: { 'w-1': { name: 'db-1' } }, flags: ['--allow', 'rejoin=w-1'] });
  expect(
    await cluster.on('cp-1', `${KUBECTL} get node db-1 -o 'jsonpath={.metadata.labels.disk} {.spec.taints[*].key}'`),
  ).toBe('ssd dedicated');
});
