import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { archiveWith } from '../../../src/artifacts/testing/published-release.ts';
import { TOKEN, type Request, type Route, type Run } from './forge.ts';
import { WORKFLOWS, type Job, type Platform, type Step } from './pipeline.ts';

interface WrittenStep {
  readonly run?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly with?: { readonly path?: string };
}

interface Workflow {
  readonly permissions: Readonly<Record<string, 'read' | 'write'>>;
  readonly jobs: Record<Job['name'], { readonly steps: readonly WrittenStep[] }>;
}

const runJson = ({ id, head, hasPassed, at, isOfFork }: Run) => ({
  id,
  event: 'pull_request',
  head_sha: head,
  conclusion: hasPassed ? 'success' : 'failure',
  run_attempt: 1,
  run_started_at: at,
  repository: { id: 7 },
  head_repository: { id: isOfFork === true ? 8 : 7 },
});

const requestJson = ({ number, head, merge }: Request): object => ({
  number,
  head: { sha: head },
  base: { ref: 'main' },
  merged_at: merge?.at ?? null,
});

/** Paths, parameters and fields are those of GitHub's OpenAPI description. */
const routes: readonly Route[] = [
  {
    pattern: /^GET \/repos\/ops\/cluster\/branches\/main$/,
    needs: 'contents:read',
    answer: ({ tip }) => ({ status: 200, json: { commit: { sha: tip } } }),
  },
  {
    pattern: /^GET \/repos\/ops\/cluster\/commits\/(\w{40})\/pulls$/,
    needs: 'pull-requests:read',
    answer: (forge, id) => ({ items: forge.requestsOf(id).map(requestJson) }),
  },
  {
    pattern: /^POST \/repos\/ops\/cluster\/issues\/(\d+)\/comments$/,
    needs: 'pull-requests:write',
    answer: (forge, id, { body }) => forge.post(id, body, 65_536),
  },
  {
    pattern: /^GET \/repos\/ops\/cluster\/pulls\/(\d+)\/files$/,
    needs: 'pull-requests:read',
    answer: (forge, id) =>
      forge.withRequest(id, ({ diffs }) => ({
        items: Object.entries(diffs).map(([filename, patch]) => ({ filename, ...(patch !== '' && { patch }) })),
      })),
  },
  {
    pattern: /^GET \/repos\/ops\/cluster\/actions\/workflows\/([\w-]+)\.yml\/runs$/,
    needs: 'actions:read',
    takes: ['event', 'head_sha'],
    answer: ({ runs }, workflow, { query }) => ({
      field: 'workflow_runs',
      items: runs
        .filter(({ name }) => name === workflow)
        .map(runJson)
        .filter((run) => (['event', 'head_sha'] as const).every((key) => (query.get(key) ?? run[key]) === run[key]))
        .toReversed(),
    }),
  },
  {
    pattern: /^GET \/repos\/ops\/cluster\/actions\/runs\/(\d+)\/artifacts$/,
    needs: 'actions:read',
    answer: (forge, run) =>
      forge.withRun(run, ({ id, at }) => ({ field: 'artifacts', items: [{ id, name: 'plan-1', created_at: at }] })),
  },
  {
    pattern: /^GET \/repos\/ops\/cluster\/actions\/artifacts\/(\d+)\/zip$/,
    needs: 'actions:read',
    answer: ({ artifacts }, id) => {
      const plan = artifacts.get(Number(id));
      return plan === undefined ? { status: 410 } : { file: archiveWith('plan.zip', { 'plan.json': plan }) };
    },
  },
];

function stepsOf({ name, url, key, commit, request }: Job): readonly Step[] {
  const { permissions, jobs } = parse(readFileSync(join(WORKFLOWS, `github/${name}.yml`), 'utf8')) as Workflow;
  const granted = Object.entries(permissions).flatMap(([scope, level]) => [`${scope}:read`, `${scope}:${level}`]);
  const contexts: Readonly<Record<string, string | number | undefined>> = {
    'secrets.CLUSTER_SSH_KEY': key,
    'github.token': [TOKEN, ...granted].join(),
    'github.event.pull_request.number': request?.number,
    'github.event.pull_request.head.sha': request?.head,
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
  return jobs[name].steps.flatMap(({ run, env = {}, with: inputs }): readonly Step[] => {
    if (run === undefined) return inputs?.path === undefined ? [] : [{ upload: inputs.path }];
    const own = Object.entries(env).map(([variable, value]) => [variable, evaluate(value)] as const);
    return [{ run, env: { ...predefined, ...Object.fromEntries(own) } }];
  });
}

export const github: Platform = { name: 'GitHub', routes, stepsOf };
