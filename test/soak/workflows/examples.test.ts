import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { labPaths } from '../../../src/lab/lab-paths.ts';
import { ROOT, mustKubewright, type Ended } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { MIRRORED_PACKAGE, startMirror, type PackageMirror } from '../../lab-support/package-mirror.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';
import { github } from '../../lab-support/workflows/github.ts';
import { gitlab } from '../../lab-support/workflows/gitlab.ts';
import { pipeline, type Pipeline } from '../../lab-support/workflows/pipeline.ts';

const LAB: TestLab = { name: 'kwflows', subnet: '10.88.148.0/24', controlPlanes: 1, workers: 0 };
const HOST_ADDRESS = '10.88.148.1';
const NOTE = '/etc/workflow-note';
const MARKUP = '```\n</details> @team "$HOME"\n/close\n';

async function expectExit(job: Promise<Ended>, expected: number): Promise<string> {
  const { exitCode, stdout, stderr } = await job;
  expect(exitCode, stderr + stdout.slice(-4000)).toBe(expected);
  return stderr + stdout;
}

/** Adds the words that the job asks for, as the author of a request does. Returns the first comment. */
async function reviewAndMerge({ forge, run }: Pipeline): Promise<string> {
  const diffs: Record<string, string> = {};
  const request = forge.open(diffs);
  const { exitCode, stderr } = await run('plan', request);
  if (exitCode !== 0) {
    const [, words = ''] = stderr.split('give it a new # comment.\n');
    diffs['allow.txt'] = words.replaceAll(/^(?=.)/gm, '+');
    await expectExit(run('plan', request), 0);
  }
  forge.merge(request);
  return request.comments[0]!;
}

describe('a cluster that only the example workflows change', () => {
  const [repository, scratch] = [scratchDirectory(), scratchDirectory()];
  const { identityFile, knownHostsFile } = labPaths(LAB.name);
  const project = { repository, keyFile: identityFile, bin: join(ROOT, 'bin') };
  const [onGitHub, onGitLab] = [pipeline(github, project), pipeline(gitlab, project)];
  let machine: Machine;
  let mirror: PackageMirror;

  const commitHostKeys = (): void => copyFileSync(knownHostsFile, join(repository, 'known_hosts'));
  const note = async (): Promise<string> => (await read(machine, `cat ${NOTE} || true`)).trim();

  function commitNote(content: string): Promise<void> {
    const ssh = { user: 'root', knownHostsFile: 'known_hosts' };
    const os = { packages: [MIRRORED_PACKAGE], files: { [NOTE]: { content } } };
    return writeClusterFile(LAB.name, join(repository, 'cluster.yaml'), {}, { ssh, os, addons: {} });
  }

  beforeAll(async () => {
    await clearLab(LAB);
    machine = (await raiseLab(LAB))[0]!;
    mirror = await startMirror(scratch, HOST_ADDRESS);
    mirror.offer('1');
    await read(machine, mirror.use);
    await commitNote('first\n');
    // The jobs take their source from the lock.
    await mustKubewright(['artifacts', 'lock', '--source', 'go'], { cwd: repository });
  });

  afterAll(async () => {
    await clearLab(LAB);
    mirror.close();
  });

  it('gets no plan while its host key is unknown', async () => {
    writeFileSync(join(repository, 'known_hosts'), '');
    const request = onGitHub.forge.open();
    expect(await expectExit(onGitHub.run('plan', request).finally(commitHostKeys), 4)).toMatch(/host key/i);
    expect(request.comments).toEqual([]);
  });

  it('is not built if a warning first appears at the merge', async () => {
    expect(await reviewAndMerge(onGitHub)).not.toContain('kubelet-flags-left');
    await read(machine, 'echo KUBELET_EXTRA_ARGS=--v=1 > /etc/default/kubelet');
    expect(await expectExit(onGitHub.run('apply'), 5)).toContain('--allow kubelet-flags-left=cp-1');
    expect(await note()).toBe('');
  });

  it('is built by the next request, once it adds the word of the warning', async () => {
    expect(await reviewAndMerge(onGitHub)).toContain('"kubelet-flags-left=cp-1"');
    await expectExit(onGitHub.run('apply'), 0);
    expect(await note()).toBe('first');
    await expectExit(onGitHub.run('drift'), 0);
  });

  it('stays as it is if the merged file is not the reviewed one', async () => {
    await commitNote('reviewed\n');
    await reviewAndMerge(onGitLab);
    await commitNote('merged\n');
    expect(await expectExit(onGitLab.run('apply'), 5)).toContain('this plan is not the reviewed one');
    expect(await note()).toBe('first');
  });

  it('gets a file whose markup stays text in the comment, and the job can run twice', async () => {
    await commitNote(MARKUP);
    const comment = await reviewAndMerge(onGitLab);
    expect(comment).toContain('</details> @team "$HOME"');
    expect(comment.replaceAll(/^```text\n[^]*?^ {0,3}```$/gm, '')).not.toMatch(/@team|\/close/);
    await expectExit(onGitLab.run('apply'), 0);
    await expectExit(onGitLab.run('apply'), 0);
    expect(await note()).toBe(MARKUP.trim());
  });

  it('gets a newer package and a reboot', async () => {
    mirror.offer('2');
    await read(machine, 'touch /run/before-reboot');
    await expectExit(onGitHub.run('os-update'), 0);
    await expectExit(onGitLab.run('os-update'), 0);
    expect(await read(machine, `test ! -e /run/before-reboot && cat /${MIRRORED_PACKAGE}`)).toBe('2');
  });

  it('reports a manual change as drift, and keeps it', async () => {
    await read(machine, `echo manual > ${NOTE}`);
    expect(await expectExit(onGitLab.run('drift'), 7)).toContain(NOTE);
    expect(await note()).toBe('manual');
  });
});
