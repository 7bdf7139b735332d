import { expect, it } from 'vitest';
import { errorJson } from '../contract/error.ts';
import { advising, runAdvice } from '../errors/advice.ts';
import { AppError } from '../errors/app-error.ts';
import { renderError } from './error.ts';
import { paintFor } from './paint.ts';

it('says what, with its code, the details and what to do next', () => {
  const error = new AppError('cluster-file-invalid', 'cluster.yaml has 1 problem', {
    details: ["cluster.yaml:12:9: advertise-address is a node's value\n  write it under the node"],
  });
  expect(renderError(errorJson(error), paintFor(false))).toMatchInlineSnapshot(`
    "error: cluster.yaml has 1 problem [cluster-file-invalid]
      cluster.yaml:12:9: advertise-address is a node's value
        write it under the node
    next: fix the listed problems and run the command again
    "
  `);
  expect(renderError(errorJson(error), paintFor(true))).toContain('\u001B[31m');
});

it('ends with only the command, if the advice is one', () => {
  const advice = advising(runAdvice('kubewright certs renew', 'which needs no API'), ' -f prod.yaml');
  const json = errorJson(new AppError('refused', 'a certificate has expired', advice));
  expect(json.error.command).toBe('kubewright certs renew -f prod.yaml');
  expect(renderError(json, paintFor(false)).split('\n').slice(1, -1)).toEqual([
    '  fix: run kubewright certs renew -f prod.yaml, which needs no API',
    'next: kubewright certs renew -f prod.yaml',
  ]);
});
