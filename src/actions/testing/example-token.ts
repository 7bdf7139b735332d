import { slotId, type Slot } from '../../plan/plan.ts';

export const token: Slot<'text'> = {
  slot: slotId('join-token'),
  type: 'text',
  secret: true,
  shown: 'bootstrap token of this run',
};
