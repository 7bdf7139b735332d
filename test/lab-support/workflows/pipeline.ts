import { cpSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { ROOT, start, type Ended } from '../kubewright.ts';
import { scratchDirectory } from '../scratch-directory.ts';
import { Forge, type Request, type Route } from './forge.ts';

export const WORKFLOWS = join(ROOT, 'examples/workflows');

type JobName = 'plan' | 'apply' | 'drift' | 'os-update';

export interface Job {
  readonly name: JobName;
  readonly url: string;
  readonly key: string;
  readonly commit: string;
  readonly request: Request | undefined;
}

export type Step =
  | { readonly run: string; readonly env: Readonly<Record<string, string>> }
  | { readonly upload: string };

export interface Platform {
  readonly name: string;
  readonly routes: readonly Route[];
  /** Reads the steps from the example's YAML. Triggers, rules and images are not interpreted. */
  readonly stepsOf: (job: Job) => readonly Step[];
}

interface Project {
  /** The user's files. Each job gets a new copy, with the example's scripts. */
  readonly repository: string;
  readonly keyFile: string;
  /** The folder with `kubewright`. */
  readonly bin: string;
}

export interface Pipeline {
  readonly forge: Forge;
  /** Runs for a request or a commit, by default the newest one. Returns the failed or last script's result. */
  readonly run: (name: JobName, at?: Request | string) => Promise<Ended>;
}

/** Runs jobs of the example for the tests of the group that calls this. */
export function pipeline({ routes, stepsOf }: Platform, { repository, keyFile, bin }: Project): Pipeline {
  const forge = new Forge();
  const scratch = scratchDirectory();
  const ofRunner = { PATH: `${bin}:${process.env['PATH']}`, GITLAB_CI: '', no_proxy: '*' };
  beforeAll(() => forge.start(routes));
  afterAll(() => forge.close());

  const run: Pipeline['run'] = async (name, at = forge.tip) => {
    const cwd = mkdtempSync(join(scratch, 'job-'));
    cpSync(repository, cwd, { recursive: true });
    cpSync(join(WORKFLOWS, 'ci'), join(cwd, 'ci'), { recursive: true });
    const [commit, request] = typeof at === 'string' ? [at, undefined] : [at.head, at];
    const id = forge.newId();
    const job = { name, url: forge.url, key: readFileSync(keyFile, 'base64'), commit, request };
    let last: Ended | undefined;
    for (const step of stepsOf(job)) {
      if ('upload' in step) forge.artifacts.set(id, readFileSync(join(cwd, step.upload), 'utf8'));
      else last = await start('sh', ['-ec', step.run], { cwd, env: { ...ofRunner, ...step.env } }).ended;
      if (last?.exitCode !== 0) break;
    }
    if (request !== undefined)
      forge.runs.push({ id, name, request, head: commit, hasPassed: last?.exitCode === 0, at: forge.now() });
    return last!;
  };
  return { forge, run };
}
