import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { archiveWith } from '../../../src/artifacts/testing/published-release.ts';
import { TOKEN, type Comment, type Request, type Route } from './forge.ts';
import { WORKFLOWS, type Job, type Platform, type Step } from './pipeline.ts';

interface WrittenStep {
  readonly run?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly with?: { readonly path?: string };
}

const commentJson = ({ id, body, isOfJob, createdAt, updatedAt }: Comment): object => ({
  id,
  body,
  user: { login: isOfJob ? 'github-actions[bot]' : 'reviewer' },
  created_at: createdAt,
  updated_at: updatedAt,
});

const requestJson = ({ number, head, merge }: Request): object => ({
  number,
  head: { sha: head },
  base: { ref: 'main' },
  merged_at: merge?.at ?? null,
});

const routes: readonly Route[] = [
  [/^GET \/repos\/ops\/cluster\/branches\/main$/, ({ tip }) => ({ status: 200, json: { commit: { sha: tip } } })],
  [
    /^GET \/repos\/ops\/cluster\/commits\/(\w{40})\/pulls$/,
    ({ requests }, id) => ({
      status: 200,
      json: requests.filter(({ head, merge }) => (merge?.commit ?? head) === id).map(requestJson),
    }),
  ],
  [/^POST \/repos\/ops\/cluster\/issues\/(\d+)\/comments$/, (forge, id, posted) => forge.post(id, posted, 65_536)],
  [
    /^GET \/repos\/ops\/cluster\/issues\/(\d+)\/comments$/,
    (forge, id) => forge.withRequest(id, ({ comments }) => ({ status: 200, json: comments.map(commentJson) })),
  ],
  [
    /^GET \/repos\/ops\/cluster\/actions\/artifacts\/(\d+)\/zip$/,
    ({ artifacts }, id) => {
      const plan = artifacts.get(Number(id));
      return plan === undefined ? { status: 410 } : { file: archiveWith('plan.zip', { 'plan.json': plan }) };
    },
  ],
];

function stepsOf({ name, id, url, key, commit, request }: Job): readonly Step[] {
  const contexts: Readonly<Record<string, string | number | undefined>> = {
    'secrets.CLUSTER_SSH_KEY': key,
    'github.token': TOKEN,
    'github.event.pull_request.number': request?.number,
    'github.event.pull_request.head.sha': request?.head,
    'steps.upload.outputs.artifact-id': id,
  };
  const evaluate = (value: string): string =>
    value.replaceAll(/\$\{\{ (\S+) \}\}/g, (_all, path: string) => String(contexts[path] ?? ''));
  const predefined = {
    GITHUB_API_URL: url,
    GITHUB_REPOSITORY: 'ops/cluster',
    GITHUB_REF_NAME: request === undefined ? 'main' : `${request.number}/merge`,
    // The job of a pull request runs on a temporary merge.
    GITHUB_SHA: request === undefined ? commit : 'f'.repeat(40),
  };
  const text = readFileSync(join(WORKFLOWS, `github/${name}.yml`), 'utf8');
  const { jobs } = parse(text) as { readonly jobs: Record<Job['name'], { readonly steps: readonly WrittenStep[] }> };
  return jobs[name].steps.flatMap(({ run, env = {}, with: inputs }): readonly Step[] => {
    if (run === undefined) return inputs?.path === undefined ? [] : [{ upload: inputs.path }];
    const own = Object.entries(env).map(([variable, value]) => [variable, evaluate(value)] as const);
    return [{ run, env: { ...predefined, ...Object.fromEntries(own) } }];
  });
}

export const github: Platform = { name: 'GitHub', routes, stepsOf };
