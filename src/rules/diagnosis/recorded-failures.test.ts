import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseTrouble } from '../../facts/diagnosis/parse-trouble.ts';
import { findCause } from './cause-rules.ts';

interface Recorded {
  readonly failure: { readonly node: string; readonly message: string; readonly details: readonly string[] };
  /** The node's answer to `TROUBLE_SCRIPT` after the run. */
  readonly answer: object;
}

const FOLDER = join(import.meta.dirname, '../../facts/diagnosis/testing/recorded');

/** Failures of deployments on lab machines. */
it.each([
  ['disk-full', 'the disk at /var/lib/containerd of cp-1 was full: its size is only 300 MiB'],
  // The log of the runtime still contains a full disk from a minute before.
  ['port-taken', 'port 6443 of cp-1 is taken by perl (old-api.service)'],
])('explains a recorded failure: %s', (code, what) => {
  const { failure, answer } = JSON.parse(readFileSync(join(FOLDER, `${code}.json`), 'utf8')) as Recorded;
  const evidence = {
    node: failure.node,
    output: [failure.message, ...failure.details],
    facts: parseTrouble(JSON.stringify(answer)),
  };
  expect(findCause([evidence])).toMatchObject({ code, what });
});
