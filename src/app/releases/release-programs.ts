import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Artifact, ArtifactName } from '../../artifacts/artifact.ts';
import { unpackProgram } from '../../artifacts/unpack-program.ts';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import type { ClassifiedComponent } from '../../model/flag-table.ts';
import { runProgram, type ProgramResult } from '../../process/run-program.ts';
import { bareCluster, kubeadmConfig } from './kubeadm-tags.ts';

export type AskedProgram = ClassifiedComponent | 'kubeadm';

/** The programs of one release on the workstation. They get only commands that print. */
export interface ReleasePrograms {
  readonly kubernetes: string;
  readonly pathOf: (program: AskedProgram) => Promise<string>;
  readonly signal: AbortSignal;
}

/** Every source and every bundle has these. The archive contains the programs of the static pods. */
export const ASKED_ARTIFACTS: readonly ArtifactName[] = ['kubeadm', 'kubelet', 'images-control-plane'];

const DEADLINE_MS = 60_000;

/** `artifacts` must be for the workstation's processor. A program is unpacked when it is asked first. */
export async function openPrograms(
  { kubernetes, images }: Release,
  artifacts: ReadonlyMap<string, Artifact> | undefined,
  signal: AbortSignal,
): Promise<ReleasePrograms & AsyncDisposable> {
  const folder = await mkdtemp(join(tmpdir(), 'kubewright-programs-'));
  const paths = new Map<AskedProgram, string>();
  const artifact = (name: ArtifactName): Artifact => {
    const found = artifacts?.get(name);
    if (found === undefined) throw new AppError('internal', `${name} of ${kubernetes} was not obtained`);
    return found;
  };
  const pathOf = async (program: AskedProgram): Promise<string> => {
    if (program === 'kubeadm' || program === 'kubelet') return artifact(program).path;
    const path =
      paths.get(program) ??
      (await unpackProgram(artifact('images-control-plane'), { image: images[program], program, folder, signal }));
    paths.set(program, path);
    return path;
  };
  return { kubernetes, pathOf, signal, [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }) };
}

/** Does not throw if the program ends with an error. */
export async function askProgram(
  { pathOf, signal }: ReleasePrograms,
  program: AskedProgram,
  words: readonly string[],
): Promise<ProgramResult> {
  return runProgram(await pathOf(program), words, { signal, deadlineMs: DEADLINE_MS, expect: 'any' });
}

/** kubeadm's words about these documents, if it rejects them. `cluster` has fields of the ClusterConfiguration. */
export async function whyInvalid(
  { kubernetes, pathOf, signal }: ReleasePrograms,
  cluster: object,
  ...others: readonly object[]
): Promise<string | undefined> {
  const documents = [{ ...bareCluster(kubernetes), ...cluster }, ...others];
  return complaintIn(await kubeadmConfig(await pathOf('kubeadm'), ['validate'], documents, signal));
}

/** The error of a program that has failed, without its warnings and its usage. */
export function complaintIn({ exitCode, stderr }: ProgramResult): string | undefined {
  if (exitCode === 0) return undefined;
  const line = stderr.split('\n').find((each) => !/^([IW]\d{4} |Flag --|$)/.test(each)) ?? `exit code ${exitCode}`;
  return /"command failed" err="(.*)"$/.exec(line)?.[1] ?? line.replace(/^error: /, '');
}

/** Whether the error only says that the programs give no answer on this workstation. */
export const isUnanswered = (error: unknown): error is AppError =>
  error instanceof AppError && ['program-failed', 'program-missing', 'artifact-failed'].includes(error.code);
