import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { runProgram } from '../../src/process/run-program.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import type { Request, Run } from '../lab-support/workflows/forge.ts';
import { github } from '../lab-support/workflows/github.ts';
import { gitlab } from '../lab-support/workflows/gitlab.ts';
import { WORKFLOWS, pipeline } from '../lab-support/workflows/pipeline.ts';

/** Prints the repository's files as plans. The topic `workflows` runs the same jobs with the real program. */
const STAND_IN = `#!/bin/sh -e
ssh-add -l >/dev/null
case "$*" in
  apply*) echo "$*"; cat plan.json ;;
  *markdown*) cat given.md; cp later.json given.json ;;
  *) cat given.json ;;
esac`;

const repository = scratchDirectory();
const project = { repository, bin: repository, keyFile: join(repository, 'key') };
const write = (name: string, text: string): void => writeFileSync(join(repository, name), text);

function givePlan(text: string, allow: readonly string[] = []): void {
  write('given.md', text);
  for (const name of ['given.json', 'later.json']) write(name, JSON.stringify({ steps: [text], allow }));
}

const hunk = (...lines: readonly string[]): string => ['@@ -1 +1 @@', ...lines].join('\n');

const applied = (text: string, flag = ''): RegExp =>
  new RegExp(`^apply --yes --plan plan.json ${flag} ?--file cluster.yaml\n{"steps":\\["${text}"`);

const NO_PLAN = 'the last plan of the request failed, is for another commit, or was made after the merge';

const rejection = (why: string) => ({ exitCode: 1, stdout: '', stderr: expect.stringContaining(why) as unknown });

beforeAll(async () => {
  writeFileSync(join(repository, 'kubewright'), STAND_IN, { mode: 0o755 });
  writeFileSync(join(repository, 'sleep'), '#!/bin/sh', { mode: 0o755 });
  write('cluster.lock', '');
  await runProgram('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', project.keyFile]);
});

it('shellcheck accepts the scripts', async () => {
  const paths = readdirSync(join(WORKFLOWS, 'ci')).map((name) => join(WORKFLOWS, 'ci', name));
  const programs = paths.filter((path) => (statSync(path).mode & 0o100) !== 0);
  const flags = ['--external-sources', '--check-sourced'];
  const checked = await runProgram('shellcheck', [...flags, ...programs], { cwd: WORKFLOWS, expect: 'any' });
  expect(checked).toMatchObject({ exitCode: 0, stdout: '' });
});

describe.each([github, gitlab])('the jobs for $name', (platform) => {
  const { forge, run } = pipeline(platform, project);

  const changeLastRun = (change: Partial<Run>) => forge.runs.push({ ...forge.runs.pop()!, ...change });

  async function planned(text = 'a plan', allow: readonly string[] = [], request = forge.open()): Promise<Request> {
    givePlan(text, allow);
    expect(await run('plan', request)).toMatchObject({ exitCode: 0, stderr: '' });
    return request;
  }

  it('apply the last plan with the words that the request adds, among many files', async () => {
    const others = Array.from({ length: 110 }, (_, index) => [`${index}/allow.txt`, hunk('+data-loss')] as const);
    const diff = hunk('+# w-1 is sold', '+remove=w-1\r', '+', '-swap-on # May', '+ swap-on # June', '+disk-slow');
    const request = await planned('earlier', [], forge.open({ ...Object.fromEntries(others), 'allow.txt': diff }));
    forge.merge(await planned('reviewed', ['remove=w-1', 'swap-on'], request));
    expect((await run('apply')).stdout).toMatch(applied('reviewed', '--allow=remove=w-1,swap-on,disk-slow'));
  });

  it.each([
    ['not in the diff', {}],
    ['on a line that stays', { 'allow.txt': hunk(' data-loss', '+# again') }],
    ['on a line that only gets its end', { 'allow.txt': hunk('-data-loss', '\\ No newline', '+data-loss\r') }],
    ['in a diff that is too long for the API', { 'allow.txt': '' }],
  ])('fail, and grant nothing, if a word is %s', async (_where, diffs) => {
    const request = forge.open(diffs);
    givePlan('a plan', ['data-loss']);
    expect(await run('plan', request)).toMatchObject(rejection('a new # comment.\ndata-loss\n'));
    expect(request.comments[0]).toContain('["data-loss"]');
    forge.merge(await planned('a plan', [], request));
    expect((await run('apply')).stdout).toMatch(applied('a plan'));
  });

  it('ignore the comment and the plan of another workflow', async () => {
    const request = await planned('reviewed');
    const id = forge.newId();
    forge.runs.push({ id, name: 'other', request, head: request.head, hasPassed: true, at: forge.now() });
    forge.artifacts.set(id, '{"steps":["other"],"allow":["data-loss"]}');
    request.comments.push(request.comments[0]!.replace('reviewed', 'other'));
    forge.merge(request);
    expect((await run('apply')).stdout).toMatch(applied('reviewed'));
  });

  it('post the longest plan unchanged, and keep words of --allow in their block', async () => {
    const [text, request] = ['"$(echo a)" `echo b` \\n %s\nEND\n'.padEnd(60_600, '€'), forge.open()];
    givePlan(text, Array<string>(1000).fill('a\n```\n/close'));
    await run('plan', request);
    expect(request.comments[0]!.endsWith(`\n\n${text}`)).toBe(true);
    expect(request.comments[0]).toMatch(/```text\n\["a.*\n```\n\nThe list continues/);
  });

  it('post nothing if the cluster changes during the plan', async () => {
    const request = forge.open();
    givePlan('a plan');
    write('later.json', '{"steps":[],"allow":[]}');
    expect((await run('plan', request)).stderr).toContain('The cluster changed');
    expect(request.comments).toEqual([]);
  });

  it('fail if the API rejects the comment', async () => {
    givePlan('x'.repeat(1_000_001));
    expect((await run('plan', forge.open())).exitCode).toBe(22);
  });

  it('wait for a request that the API lists late', async () => {
    forge.merge(await planned());
    forge.lateAnswers = 12;
    expect((await run('apply')).stdout).toMatch(applied('a plan'));
  });

  it('take no older plan if the last one failed', async () => {
    const request = await planned();
    givePlan('a later plan', ['data-loss']);
    await run('plan', request);
    forge.merge(request);
    expect(await run('apply')).toMatchObject(rejection(NO_PLAN));
  });

  it('reject a plan that was made after the merge', async () => {
    const request = await planned();
    forge.merge(request);
    await planned('too late', [], request);
    expect(await run('apply')).toMatchObject(rejection(NO_PLAN));
  });

  it('reject the plan of a fork', async () => {
    forge.merge(await planned());
    changeLastRun({ isOfFork: true });
    expect(await run('apply')).toMatchObject({ stdout: '' });
  });

  it('accept a plan that ran on a temporary merge', async () => {
    forge.merge(await planned());
    changeLastRun({ isOfMergedResult: true });
    expect((await run('apply')).stdout).toMatch(applied('a plan'));
  });

  it('reject a push without a merge', async () => {
    forge.tip = (await planned()).head;
    expect(await run('apply')).toMatchObject(rejection('no merged request'));
  });

  it('reject a request that got another commit after its plan', async () => {
    const request = await planned();
    request.head = forge.newCommit();
    forge.merge(request);
    expect(await run('apply')).toMatchObject(rejection(NO_PLAN));
  });

  it('reject an artifact that has expired', async () => {
    forge.merge(await planned());
    forge.artifacts.clear();
    expect(await run('apply')).toMatchObject(rejection('may have expired'));
  });

  it('reject the job of an earlier merge', async () => {
    forge.merge(await planned());
    const earlier = forge.tip;
    forge.merge(forge.open());
    expect(await run('apply', earlier)).toMatchObject(rejection('main has a newer commit'));
  });
});

describe('with the public key as the secret', () => {
  const { run } = pipeline(github, { ...project, keyFile: `${project.keyFile}.pub` });

  it('a job names the secret and its form', async () => {
    expect(await run('drift')).toMatchObject(rejection('CLUSTER_SSH_KEY must contain only the base64 of a private'));
  });
});
