import type { PlanJson } from '../contract/plan.ts';
import { count } from '../util/count.ts';
import { harmless, harmlessValue } from './harmless.ts';
import { paintFor } from './paint.ts';
import { renderPlan, type PlanView } from './plan.ts';
import { renderSummary, type SummaryView } from './summary.ts';
import { codeBlock } from './code-block.ts';

/** A comment on GitHub has at most 65,536 characters. The sum of these leaves room for the rest. */
const MOST_CHARACTERS = { summary: 10_000, skipped: 5000, details: 45_000 };

export interface MarkdownView extends Omit<SummaryView, 'paint'>, Pick<PlanView, 'ownValues'> {
  /** Lines about steps that are not in the plan. */
  readonly skipped: readonly string[];
}

/**
 * A plan as a comment for a pull request. All text from users and nodes is inside code blocks,
 * where Markdown and HTML mean nothing.
 */
export function renderPlanMarkdown(given: PlanJson, { skipped, ownValues = {}, ...view }: MarkdownView): string {
  const plan = harmlessValue(given);
  const paint = paintFor(false);
  const details = renderPlan(plan, { paint, ownValues, isPartial: skipped.length > 0 });
  const hasSteps = plan.steps.length > 0;
  const blocks = [
    `### kubewright plan: ${hasSteps ? count(plan.steps.length, 'step') : 'no steps'}`,
    codeBlock(
      hasSteps ? renderSummary(plan, { paint, ...view }) : `cluster ${plan.cluster}: ${details}`,
      MOST_CHARACTERS.summary,
    ),
    ...(skipped.length === 0
      ? []
      : [
          '**This plan is not complete.** kubewright skipped these steps:',
          codeBlock(skipped.map(harmless).join('\n'), MOST_CHARACTERS.skipped),
        ]),
    ...(hasSteps
      ? [
          '<details>\n<summary>All steps, with file diffs and commands</summary>',
          codeBlock(details, MOST_CHARACTERS.details),
          '</details>',
        ]
      : []),
  ];
  return `${blocks.join('\n\n')}\n`;
}
