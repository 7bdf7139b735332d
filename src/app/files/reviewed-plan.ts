import { planSchema, type PlanJson } from '../../contract/plan.ts';
import { AppError } from '../../errors/app-error.ts';
import { systemWords } from '../../util/system-words.ts';
import { readBoundedFile } from './read-bounded-file.ts';
import { INPUT_LIMITS } from '../../util/input-limits.ts';

/** Reads a plan that `kubewright plan -o json` printed. Throws `local-file`. */
export async function readReviewedPlan(path: string, signal: AbortSignal): Promise<PlanJson> {
  const read = await readBoundedFile(path, { limitBytes: INPUT_LIMITS.reviewedPlan, signal }).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code === undefined) throw error;
      return { refused: systemWords(error) };
    },
  );
  const plan = 'refused' in read ? undefined : planSchema.safeParse(jsonOf(read.text)).data;
  if (plan !== undefined) return plan;
  throw new AppError(
    'local-file',
    `plan ${path} cannot be read: ${'refused' in read ? read.refused : 'it is cut off, or is no plan of kubewright'}`,
    {
      hint: 'copy the reviewed file again, or write one with kubewright plan -o json > plan.json',
    },
  );
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    if (cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}
