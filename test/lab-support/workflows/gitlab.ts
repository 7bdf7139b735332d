import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { TOKEN, type Comment, type Request, type Route } from './forge.ts';
import { WORKFLOWS, type Job, type Platform, type Step } from './pipeline.ts';

const USER_OF_TOKEN = 41;

interface WrittenJob {
  readonly script: readonly string[];
  readonly artifacts?: { readonly paths: readonly string[] };
}

const noteJson = ({ id, body, isOfJob, createdAt }: Comment): object => ({
  id,
  body,
  author: { id: isOfJob ? USER_OF_TOKEN : 1 },
  created_at: createdAt,
});

const requestJson = ({ number, head, merge }: Request): object => ({
  iid: number,
  sha: head,
  target_branch: 'main',
  state: merge === undefined ? 'opened' : 'merged',
  merged_at: merge?.at ?? null,
});

const routes: readonly Route[] = [
  [/^GET \/api\/v4\/user$/, () => ({ status: 200, json: { id: USER_OF_TOKEN } })],
  [
    /^GET \/api\/v4\/projects\/7\/repository\/branches\/main$/,
    ({ tip }) => ({ status: 200, json: { commit: { id: tip } } }),
  ],
  [
    /^GET \/api\/v4\/projects\/7\/repository\/commits\/(\w{40})\/merge_requests$/,
    ({ requests }, id) => ({
      status: 200,
      json: requests.filter(({ head, merge }) => (merge?.commit ?? head) === id).map(requestJson),
    }),
  ],
  [
    /^POST \/api\/v4\/projects\/7\/merge_requests\/(\d+)\/notes$/,
    (forge, id, posted) => forge.post(id, posted, 1_000_000),
  ],
  [
    /^GET \/api\/v4\/projects\/7\/merge_requests\/(\d+)\/notes$/,
    (forge, id) =>
      forge.withRequest(id, ({ comments }) => ({ status: 200, json: comments.map(noteJson).toReversed() })),
  ],
  [
    /^GET \/api\/v4\/projects\/7\/jobs\/(\d+)\/artifacts\/plan\.json$/,
    ({ artifacts }, id) => {
      const plan = artifacts.get(Number(id));
      return plan === undefined ? { status: 404 } : { file: Buffer.from(plan) };
    },
  ],
];

function stepsOf({ name, id, url, key, commit, request }: Job): readonly Step[] {
  const env = {
    CLUSTER_SSH_KEY: key,
    FORGE_TOKEN: TOKEN,
    GITLAB_CI: 'true',
    CI_API_V4_URL: `${url}/api/v4`,
    CI_PROJECT_ID: '7',
    CI_JOB_ID: String(id),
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
