import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { runProgram } from '../../src/process/run-program.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import type { Request } from '../lab-support/workflows/forge.ts';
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

const rejection = (why: string) => ({ exitCode: 1, stdout: '', stderr: expect.stringContaining(why) as unknown });

beforeAll(async () => {
  writeFileSync(join(repository, 'kubewright'), STAND_IN, { mode: 0o755 });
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

  async function planned(text = 'a plan', allow: readonly string[] = [], request = forge.open()): Promise<Request> {
    givePlan(text, allow);
    expect(await run('plan', request)).toMatchObject({ exitCode: 0, stderr: '' });
    return request;
  }

  it('apply the last plan before the merge with its words of --allow, among many comments', async () => {
    const request = await planned('earlier');
    const discuss = () => Array.from({ length: 110 }, () => forge.comment(request, request.comments[0]!.body));
    discuss();
    await planned('reviewed', ['remove=w-1', 'swap-on'], request);
    discuss();
    forge.merge(request);
    await planned('too late', [], request);
    expect((await run('apply')).stdout).toBe(
      'apply --yes --plan plan.json --allow=remove=w-1,swap-on --file cluster.yaml\n' +
        '{"steps":["reviewed"],"allow":["remove=w-1","swap-on"]}',
    );
  });

  it('post the longest plan unchanged, and keep words of --allow in their block', async () => {
    const text = '"$(echo a)" `echo b` \\n %s\nEND\n'.padEnd(60_600, '€');
    const { comments } = await planned(text, Array<string>(1000).fill('a\n```\n/close'));
    expect(comments[0]!.body.endsWith(`\n\n${text}`)).toBe(true);
    expect(comments[0]!.body).toMatch(/```text\n\["a.*\n```\n\nThe list continues/);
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

  it('reject a push without a merge', async () => {
    forge.tip = (await planned()).head;
    expect(await run('apply')).toMatchObject(rejection('no merged request'));
  });

  it('reject a request that got another commit after its plan', async () => {
    const request = await planned();
    request.head = forge.newCommit();
    forge.merge(request);
    expect(await run('apply')).toMatchObject(rejection('had no plan'));
  });

  it('reject an artifact that has changed or expired', async () => {
    forge.merge(await planned());
    for (const id of forge.artifacts.keys()) forge.artifacts.set(id, '{"steps":[],"allow":[]}');
    expect(await run('apply')).toMatchObject(rejection('not the one of the comment'));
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

describe('on GitHub, where all writers can edit a comment', () => {
  const { forge, run } = pipeline(github, project);

  it('an edited comment does not count', async () => {
    const request = forge.open();
    givePlan('a plan');
    await run('plan', request);
    request.comments[0]!.updatedAt = forge.now();
    forge.merge(request);
    expect(await run('apply')).toMatchObject(rejection('had no plan'));
  });
});
