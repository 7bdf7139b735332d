import { expect, it } from 'vitest';
import { foreign } from '../operations/adopt/testing/adopting.ts';
import { lookAtAdoption } from '../operations/audit/run/look-at-adoption.ts';
import { SimOperator } from './sim-operator.ts';

it('tells an audit that adopt accepts a cluster of Kubespray, from one host and without a file', async () => {
  const world = foreign('kubespray');
  const { fleet } = new SimOperator(world);
  const answer = await world.clock.drive(lookAtAdoption([...fleet.values()][0]!, fleet, new AbortController().signal));
  expect(answer).toMatchObject({
    state: 'known',
    value: expect.arrayContaining([expect.objectContaining({ code: 'adopt-completes' })]) as unknown,
  });
  expect(JSON.stringify(answer)).not.toContain('"error"');
}, 60_000);
