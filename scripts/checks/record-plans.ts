import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { DraftBoard } from '../../src/planners/board/draft-board.ts';
import { outlineOf } from './plan-outline.ts';

const MARK = Symbol.for('kubewright.recordsPlans');
const directory = process.env['KUBEWRIGHT_RECORD_PLANS'];

/**
 * Writes the outline of every plan that a test makes into a folder.
 * `scripts/compare-plans.ts` compares two such folders. Vitest runs this file before each test file.
 */
if (directory !== undefined && !(MARK in DraftBoard.prototype)) {
  mkdirSync(directory, { recursive: true });
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its board below.
  const { plan } = DraftBoard.prototype;
  Object.assign(DraftBoard.prototype, {
    [MARK]: true,
    plan(this: DraftBoard, desired: string): ReturnType<typeof plan> {
      const made = plan.call(this, desired);
      const { testPath = '', currentTestName = '' } = expect.getState();
      const record = {
        test: `${testPath.split('/').at(-1)}: ${currentTestName}`,
        lines: outlineOf(made, this.refused()),
      };
      appendFileSync(join(directory, `${process.pid}.jsonl`), `${JSON.stringify(record)}\n`);
      return made;
    },
  });
}
