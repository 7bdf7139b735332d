import { expect, test } from 'vitest';
import { toJson } from '../../src/app/plans/plan-json.ts';
import { minors } from '../../src/catalogue/catalogue.ts';
import { planDeploy } from '../../src/planners/deploy/plan-deploy.ts';
import { bareMachines, inputFor } from '../../src/planners/testing/deploy-input.ts';
import { paintFor } from '../../src/render/paint.ts';
import { renderPlan } from '../../src/render/plan.ts';
import { renderSummary } from '../../src/render/summary.ts';
import { loadCluster } from '../../src/spec/load-cluster.ts';
import { blocksUnder } from './documents.ts';

const [file = ''] = blocksUnder('README.md#use-your-own-machines', 'yaml');
const loaded = loadCluster(file, 'cluster.yaml', { minors, home: '/home/user' });
if (!loaded.ok) throw new Error(`the cluster file in the README has problems: ${JSON.stringify(loaded.problems)}`);
const { cluster } = loaded;
const { plan } = planDeploy(inputFor(cluster, bareMachines(cluster)));
const json = toJson('docs', plan);
const printed =
  `${renderSummary(json, { paint: paintFor(false), members: [] })}` + renderPlan(json, { paint: paintFor(false) });

/** Lines that depend on the size of the files, or come from the command itself. */
const FROM_ELSEWHERE = /^(cluster docs: |details: |next: |$)/;

test.each(blocksUnder('docs/apply.md#see-what-would-change', 'text'))(
  'a plan for the cluster file in the README prints what the page shows: %#',
  (block) => {
    const shown = block.split('\n').filter((line) => line !== '...' && !FROM_ELSEWHERE.test(line));
    expect(shown.length).toBeGreaterThan(4);
    for (const line of shown) expect(printed).toContain(line.replace(/\.\.\.$/, ''));
  },
);
