import { kindOf } from '../../actions/kinds.ts';
import { inputName, type ProvidedSlot } from '../../actions/kind.ts';
import { AppError } from '../../errors/app-error.ts';
import type { ActionEvent } from '../../engine/ports.ts';
import type { HostRunEvent } from '../../hosts/host.ts';
import { acceptReported } from '../../model/reported.ts';
import type { HostId } from '../../plan/plan.ts';
import type { DeployStep } from '../../planners/board/step-types.ts';

type FromHost = Extract<HostRunEvent, { readonly type: 'slot.provided' }>;

/**
 * Checks the value that a node provides for a slot, before other nodes get it.
 * Throws `answer-rejected` if it is of another kind.
 */
export function acceptSlot(
  node: HostId,
  step: DeployStep,
  { slot: name, bytes }: FromHost,
): Extract<ActionEvent, { readonly type: 'slot.provided' }> {
  const { slot, value } = providedBy(step, name);
  const text = acceptReported(value, textOf(bytes), { node, what: `a value for the slot ${slot.slot}` });
  return { type: 'slot.provided', slot: slot.slot, bytes: Buffer.from(text) };
}

/** The host knows a slot by the name of its input file. */
function providedBy(step: DeployStep, name: string): ProvidedSlot {
  const found = step.actions
    .flatMap(({ action }) => kindOf(action).provides())
    .find(({ slot }) => inputName(slot) === `slot-${name}`);
  if (found === undefined)
    throw new AppError('internal', `step ${step.id} returned ${name}, which is not one of its slots`);
  return found;
}

/** Undefined if the bytes are not UTF-8. */
function textOf(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
