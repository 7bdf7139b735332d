import { describe, expect, it } from 'vitest';
import { errorSchema } from '../contract/error.ts';
import { allowing, orAllowing } from '../errors/advice.ts';
import { AppError } from '../errors/app-error.ts';
import { runOnBench, undisturbed } from './testing/cli-bench.ts';

describe('an error of a command', () => {
  const failing = (error: unknown) => ({ clusterFile: async () => ({ readClusterFile: () => Promise.reject(error) }) });
  const invalid = new AppError('cluster-file-invalid', 'cluster.yaml has 1 problem', {
    details: ['cluster.yaml:9:5: unknown key'],
  });

  it('is shown with its code, and gives the exit code', async () => {
    const { exitCode, stdout, stderr } = await runOnBench(['plan'], { verbs: failing(invalid) });
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' });
    expect(stderr).toMatchInlineSnapshot(`
      "error: cluster.yaml has 1 problem [cluster-file-invalid]
        cluster.yaml:9:5: unknown key
      next: fix the listed problems and run the command again
      "
    `);
  });

  it('is one JSON value on stdout when asked for', async () => {
    const { exitCode, stdout, stderr } = await runOnBench(['plan', '-o', 'json'], { verbs: failing(invalid) });
    expect({ exitCode, stderr }).toEqual({ exitCode: 3, stderr: '' });
    expect(errorSchema.parse(JSON.parse(stdout)).error).toEqual({
      code: 'cluster-file-invalid',
      message: invalid.message,
      hint: invalid.hint,
      details: invalid.details,
    });
  });

  it.each([
    ['--yes -f prod.yaml --allow remove=w-2', '-f prod.yaml --allow remove=w-2'],
    ['--end-run r1 -y --until w-1', '--until w-1'],
  ])('that a flag passes ends with the same command and that flag: %s', async (given, kept) => {
    const refusal = new AppError('refused', 'w-3 would leave', { hint: 'add the flag', ...allowing(['remove=w-3']) });
    const { stderr } = await runOnBench(['apply', ...given.split(' ')], { verbs: failing(refusal) });
    expect(stderr).toBe(
      `error: w-3 would leave [refused]\n  fix: add the flag\nnext: kubewright apply ${kept} --allow remove=w-3\n`,
    );
  });

  it('that has a safer way than its flag advises that way', async () => {
    const verbs = failing(
      new AppError('refused', 'pods would end', { hint: 'move them', ...orAllowing(['pod-loss']) }),
    );
    expect((await runOnBench(['apply', '-f', 'my file'], { verbs })).stderr).toContain(
      "\nnext: move them\n  or: kubewright apply -f 'my file' --allow pod-loss\n",
    );
    const { error } = errorSchema.parse(JSON.parse((await runOnBench(['apply', '-o', 'json'], { verbs })).stdout));
    expect([error.command, error.allow, error.lastResort]).toEqual([
      undefined,
      ['pod-loss'],
      'kubewright apply -o json --allow pod-loss',
    ]);
  });

  it('that is a defect says so, with where', async () => {
    const { exitCode, stderr } = await runOnBench(['plan'], { verbs: failing(new TypeError('x is not a function')) });
    expect(exitCode).toBe(1);
    expect(stderr).toContain('error: x is not a function [internal]');
    expect(stderr).toContain('command-errors.test.ts');
  });

  it.each([
    [130, new DOMException('aborted', 'AbortError'), []],
    [143, new AppError('program-failed', 'ssh ended with exit code 255'), ['ssh ended with exit code 255']],
  ])('after a request to stop exits with %d', async (exitCode, error, details) => {
    const interruption = { ...undisturbed, signal: AbortSignal.abort(), exitCode: () => exitCode };
    const run = await runOnBench(['plan', '-o', 'json'], { verbs: failing(error), interruption });
    expect(run.exitCode).toBe(exitCode);
    expect(errorSchema.parse(JSON.parse(run.stdout)).error).toMatchObject({ code: 'interrupted', details });
  });

  it('is coloured on a terminal, unless that is not wanted', async () => {
    const options = { verbs: failing(invalid), isTerminal: true, env: { TERM: 'xterm' } };
    const red = '\u001B[31m';
    expect((await runOnBench(['plan'], options)).stderr).toContain(red);
    expect((await runOnBench(['plan', '--no-color'], options)).stderr).not.toContain(red);
    expect((await runOnBench(['plan'], { ...options, env: { NO_COLOR: '1', TERM: 'xterm' } })).stderr).not.toContain(
      red,
    );
    expect((await runOnBench(['--help'], options)).stdout).toContain('\u001B[');
    expect((await runOnBench(['--help'], { ...options, env: { NO_COLOR: '1', TERM: 'xterm' } })).stdout).not.toContain(
      '\u001B[',
    );
  });
});
