import { expect, it } from 'vitest';
import { UNINITIALIZED_TAINT } from '../../model/cloud-provider.ts';
import { unmarkedController } from './unmarked-controller.ts';

const autoscaler = { args: ['--cloud-provider=hetzner'] };
const controller = { ...autoscaler, tolerations: [{ key: UNINITIALIZED_TAINT }] };

it.each([
  [{}, controller, 1],
  [{}, autoscaler, 0],
  [{ isCloudController: false }, controller, 0],
])('notes an entry %j with the pod %j %i times', (entry, pod, notes) => {
  expect(unmarkedController(entry, [pod])).toHaveLength(notes);
});
