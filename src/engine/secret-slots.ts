import type { Plan, Slot, SlotId } from '../plan/plan.ts';

/** Tells which slots are secret: all except those that the plan's actions use only as public. */
export function secretSlots<A, G>(
  plan: Plan<A, G>,
  slotsOf: (action: A) => readonly Slot[],
): (slot: SlotId) => boolean {
  const used = plan.steps.flatMap((step) => step.actions.flatMap((planned) => slotsOf(planned.action)));
  const secret = new Set(used.filter((slot) => slot.secret).map((slot) => slot.slot));
  const open = new Set(used.map((slot) => slot.slot).filter((slot) => !secret.has(slot)));
  return (slot) => !open.has(slot);
}
