import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { TOKEN, type Request, type Route, type Run } from './forge.ts';
import { WORKFLOWS, type Job, type Platform, type Step } from './pipeline.ts';

interface WrittenJob {
  readonly script: readonly string[];
  readonly artifacts?: { readonly paths: readonly string[] };
}

function jobJson({ id, name, request, head, hasPassed, at, isOfMergedResult = false }: Run): object {
  const [main, merge] = ['e'.repeat(40), 'f'.repeat(40)];
  return {
    id,
    name,
    status: hasPassed ? 'success' : 'failed',
    finished_at: at,
    ref: `refs/merge-requests/${request.number}/${isOfMergedResult ? 'merge' : 'head'}`,
    commit: isOfMergedResult ? { id: merge, parent_ids: [main, head] } : { id: head, parent_ids: [main] },
  };
}

/** Only `plan` runs for a request. The list also has the pipelines of its branch. */
const pipelineJson = ({ id, name }: Run): object => ({ id, source: name === 'plan' ? 'merge_request_event' : 'push' });

const requestJson = ({ number, head, merge }: Request): object => ({
  iid: number,
  sha: head,
  target_branch: 'main',
  merged_at: merge?.at ?? null,
});

/** Paths and fields are those of GitLab's `doc/api` and `lib/api`. */
const routes: readonly Route[] = [
  {
    pattern: /^GET \/api\/v4\/projects\/7\/repository\/branches\/main$/,
    answer: ({ tip }) => ({ status: 200, json: { commit: { id: tip } } }),
  },
  {
    pattern: /^GET \/api\/v4\/projects\/7\/repository\/commits\/(\w{40})\/merge_requests$/,
    answer: (forge, id) => ({ items: forge.requestsOf(id).map(requestJson) }),
  },
  {
    pattern: /^POST \/api\/v4\/projects\/7\/merge_requests\/(\d+)\/notes$/,
    answer: (forge, id, { body }) => forge.post(id, body, 1_000_000),
  },
  {
    pattern: /^GET \/api\/v4\/projects\/7\/merge_requests\/(\d+)\/diffs$/,
    answer: (forge, id) =>
      forge.withRequest(id, ({ diffs }) => ({
        items: Object.entries(diffs).map(([path, diff]) => ({ new_path: path, diff })),
      })),
  },
  {
    pattern: /^GET \/api\/v4\/projects\/7\/merge_requests\/(\d+)\/pipelines$/,
    answer: (forge, id) =>
      forge.withRequest(id, (request) => ({
        items: forge.runs
          .filter((run) => run.request === request)
          .map(pipelineJson)
          .toReversed(),
      })),
  },
  {
    pattern: /^GET \/api\/v4\/projects\/7\/pipelines\/(\d+)\/jobs$/,
    // The pipeline of a fork belongs to another project.
    answer: (forge, id) =>
      forge.withRun(id, (run) => (run.isOfFork === true ? { status: 404 } : { items: [jobJson(run)] })),
  },
  {
    pattern: /^GET \/api\/v4\/projects\/7\/jobs\/(\d+)\/artifacts\/plan\.json$/,
    answer: ({ artifacts }, id) => {
      const plan = artifacts.get(Number(id));
      return plan === undefined ? { status: 404 } : { file: Buffer.from(plan) };
    },
  },
];

function stepsOf({ name, url, key, commit, request }: Job): readonly Step[] {
  const env = {
    CLUSTER_SSH_KEY: key,
    FORGE_TOKEN: TOKEN,
    GITLAB_CI: 'true',
    CI_API_V4_URL: `${url}/api/v4`,
    CI_PROJECT_ID: '7',
    CI_COMMIT_SHA: commit,
    CI_COMMIT_REF_NAME: request === undefined ? 'main' : 'cluster/change',
    ...(request !== undefined && {
      CI_MERGE_REQUEST_IID: String(request.number),
      CI_MERGE_REQUEST_SOURCE_BRANCH_SHA: '',
    }),
  };
  const jobs = parse(readFileSync(join(WORKFLOWS, 'gitlab/gitlab-ci.yml'), 'utf8')) as Record<Job['name'], WrittenJob>;
  const { script, artifacts } = jobs[name];
  return [...script.map((run) => ({ run, env })), ...(artifacts?.paths ?? []).map((upload) => ({ upload }))];
}

export const gitlab: Platform = { name: 'GitLab', routes, stepsOf };
