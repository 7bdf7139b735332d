import type { ComponentChildren, VNode } from 'preact';
import { useContext, useMemo } from 'preact/hooks';
import type { PlanReport } from '../../contract/page.ts';
import type { DependentJson, PlanFileJson, PlanJson, PlanStepJson } from '../../contract/plan.ts';
import type { ConcernJson, NodeWorkloadsJson } from '../../contract/workloads.ts';
import { changeRows } from '../../render/change-rows.ts';
import { estimateBasisWords, roughDuration } from '../../render/estimate-words.ts';
import { groupsOf } from '../../render/findings.ts';
import { stagesWords } from '../../render/stages-words.ts';
import { sendsWords } from '../../render/transfer-words.ts';
import { EFFECTS } from '../../render/workloads.ts';
import { count } from '../../util/count.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { Faults } from '../parts/faults.tsx';
import { useFilter, useFirst } from '../parts/long-lists.tsx';
import { Card, Fact, Figure, Heading, IsStale, Mark, Output, sentence, Table, type Tone } from '../parts/surfaces.tsx';
import { AddonChangesCard } from './addon-changes-card.tsx';
import { FileDiff } from './file-diff.tsx';
import { LanesCard } from './lanes-card.tsx';
import { labelOf, lanesOf, restartsOf, type Lane } from './plan-lanes.ts';
import { heldLines } from '../../render/held-words.ts';

const DIGEST_SHOWN = 12;

export function PlanView({
  report,
  actions,
}: {
  readonly report: PlanReport;
  readonly actions?: ComponentChildren;
}): VNode {
  const { plan, skipped } = report;
  const matches = useContext(IsStale)
    ? 'The cluster matched the cluster file at that time.'
    : 'The cluster matches the cluster file.';
  const lanes = useMemo(() => lanesOf(report), [report]);
  const nodes = lanes.flat().filter(({ node }) => node !== undefined).length;
  const incomplete = skipped.length > 0 && (
    <section class="note warn">
      <header>
        <Mark tone="warn">This plan is not complete. kubewright skipped these steps:</Mark>
      </header>
      <Output lines={skipped} />
    </section>
  );
  const faults = <Faults faults={plan.faults} />;
  if (plan.steps.length === 0 && (plan.faults ?? []).length > 0)
    return (
      <>
        <Heading title="This plan cannot repair the cluster" tone="bad" actions={actions} />
        {faults}
        {incomplete}
      </>
    );
  if (plan.steps.length === 0)
    return (
      <>
        <Heading title="Nothing to do" tone={incomplete ? 'warn' : 'good'} actions={actions}>
          {incomplete ? 'This is true only of the part of the cluster that could be checked.' : matches}
        </Heading>
        {incomplete}
        <AddonChangesCard addons={plan.addons ?? []} />
      </>
    );
  return (
    <>
      <Heading
        title={`${count(plan.steps.length, 'step')}${nodes === 0 ? '' : ` on ${count(nodes, 'node')}`}`}
        tone="info"
        actions={actions}
      >
        Plan <code title={plan.digest}>{plan.digest.slice(0, DIGEST_SHOWN)}</code>
        {sendsWords(plan)}
      </Heading>
      {faults}
      {incomplete}
      <Overview report={report} />
      <PodsCard workloads={plan.workloads} dependents={plan.dependents} />
      <LanesCard report={report} lanes={lanes} />
      <AddonChangesCard addons={plan.addons ?? []} />
      <FilesCard lanes={lanes} texts={plan.texts} />
    </>
  );
}

function Overview({ report }: { readonly report: PlanReport }): VNode {
  const running = new Set(report.members);
  const restarts = report.plan.steps.flatMap((step) =>
    restartsOf(step, running).map((what) => ({ what, nodes: nodeOf(step) })),
  );
  return (
    <>
      <Figures plan={report.plan} restarts={restarts} />
      <Changes report={report} restarts={restarts} />
    </>
  );
}

interface OfRestarts {
  readonly restarts: readonly { readonly what: string; readonly nodes: readonly string[] }[];
}

const nodeOf = ({ on }: PlanStepJson): readonly string[] => ('lane' in on ? [on.lane] : []);

function Figures({
  plan: { steps, estimate, workloads = [] },
  restarts,
}: OfRestarts & Pick<PlanReport, 'plan'>): VNode {
  const files = steps.flatMap(({ actions }) => actions.flatMap(({ file }) => file ?? []));
  const moving = workloads.filter(({ moves }) => moves.length > 0);
  const concerns = workloads.flatMap((each) => each.concerns).length;
  return (
    <dl class="figures">
      <Figure
        label={estimate?.unknownSteps ? 'Takes at least' : 'Takes about'}
        value={estimate === undefined ? '–' : roughDuration(estimate.durationMs)}
      >
        {estimate === undefined ? 'No similar run in the journals yet' : sentence(estimateBasisWords(estimate))}
      </Figure>
      <Figure label="Restarts" value={restarts.length}>
        {restarts.length === 0
          ? 'Nothing that is in use restarts'
          : `Of ${count(new Set(restarts.map(({ what }) => what)).size, 'component')} in use`}
      </Figure>
      <Figure label="Pods that move" value={moving.flatMap(({ moves }) => moves).length}>
        {concerns > 0 ? (
          <Mark tone="warn">{count(concerns, 'concern')} below</Mark>
        ) : moving.length === 0 ? (
          'All pods stay where they are'
        ) : (
          `From ${count(moving.length, 'node')}`
        )}
      </Figure>
      <Figure label="Files" value={files.length}>
        {files.filter(({ isNew }) => isNew).length || 'None'} of them new
      </Figure>
    </dl>
  );
}

function Changes({ report: { plan, members, next }, restarts }: OfRestarts & { readonly report: PlanReport }): VNode {
  const rows =
    members.length === 0
      ? [{ label: 'new cluster', work: [nameRanges(plan.steps.flatMap(nodeOf))] }]
      : changeRows(plan);
  const held = heldLines(plan).map((words) => ({ label: 'deferred', work: [words] }));
  return (
    <Card title="Changes">
      <dl class="facts wide">
        {[...rows, ...held, ...stagesWords(plan).map((words) => ({ label: 'afterwards', work: [words] }))].map(
          ({ label, work }, index) => (
            <Fact key={index} label={sentence(label)}>
              {work.join('; ').replaceAll(' -> ', ' → ')}
            </Fact>
          ),
        )}
        {restarts.length > 0 && (
          <Fact label="Restarts">
            {groupsOf(restarts, ({ what }) => [what]).map((group) => (
              <p key={group[0].what}>
                {group[0].what} <span class="muted">{nameRanges(group.flatMap(({ nodes }) => nodes))}</span>
              </p>
            ))}
          </Fact>
        )}
        <Fact label="To run it">
          <code class="command">{next}</code>
        </Fact>
      </dl>
    </Card>
  );
}

/** Every different diff once, for reviewers. Changed files come first and are open. */
function FilesCard({
  lanes,
  texts,
}: {
  readonly lanes: readonly Lane[];
  readonly texts: PlanJson['texts'];
}): VNode | null {
  const files = useMemo(() => distinctFiles(lanes), [lanes]);
  const { shown, more } = useFirst(files, 12);
  if (files.length === 0) return null;
  return (
    <Card title="Files" note="nodes of one lane differ only in their names and addresses">
      <div class="entries">
        {shown.map(({ file, nodes }, index) => (
          <FileDiff
            key={`${index} ${file.path}`}
            file={file}
            texts={texts}
            nodes={nodes}
            isOpen={file.before !== undefined}
          />
        ))}
      </div>
      {more}
    </Card>
  );
}

function distinctFiles(lanes: readonly Lane[]): readonly { readonly file: PlanFileJson; readonly nodes: string }[] {
  const all = lanes.flatMap((lane) =>
    lane[0].steps.flatMap(({ actions }) => actions.flatMap(({ file }) => (file === undefined ? [] : [{ file, lane }]))),
  );
  return groupsOf(all, ({ file }) => [file])
    .map((group) => ({ file: group[0].file, nodes: nameRanges(group.flatMap(({ lane }) => lane.map(labelOf))) }))
    .sort((a, b) => Number(a.file.before === undefined) - Number(b.file.before === undefined));
}

interface Row extends Pick<ConcernJson, 'object' | 'why' | 'allow'> {
  readonly node: string;
  readonly tone: Tone;
  readonly effect: string;
}

/** What a plan does to pods and volumes. The worst comes first, and pods that only move come last. */
function PodsCard({ workloads = [], dependents = [] }: Pick<PlanJson, 'workloads' | 'dependents'>): VNode | null {
  const { field, matches } = useFilter('Filter pods', { hasKey: false });
  const all = [...dependents.map(dependentRow), ...rowsOf(workloads)];
  const { shown, more } = useFirst(
    all.filter(({ node, object, effect }) => matches([node, object, effect])),
    10,
  );
  return all.length === 0 ? null : (
    <Card title="Workloads" tools={field}>
      <Table columns={['Effect', 'Object', 'Node', 'Details']}>
        {shown.map(({ node, tone, effect, object, why, allow }, index) => (
          <tr key={index}>
            <td>
              <Mark tone={tone}>{sentence(effect)}</Mark>
            </td>
            <th scope="row" class="mono">
              {object}
            </th>
            <td>{node}</td>
            <td class="muted wraps">
              {why} {allow !== undefined && <code class="tag warn">--allow {allow}</code>}
            </td>
          </tr>
        ))}
      </Table>
      {more}
    </Card>
  );
}

function dependentRow(dependent: DependentJson): Row {
  return { ...dependent, effect: 'depends on the node', tone: dependent.allow === undefined ? 'warn' : 'bad' };
}

function rowsOf(workloads: readonly NodeWorkloadsJson[]): readonly Row[] {
  const concerns = workloads.flatMap(({ node, concerns: own }) => own.map((concern) => ({ ...concern, node })));
  return [
    ...Object.entries(EFFECTS).flatMap(([kind, effect]) =>
      concerns
        .filter((concern) => concern.effect === kind)
        .map((concern): Row => ({ ...concern, effect, tone: concern.allow === undefined ? 'warn' : 'bad' })),
    ),
    ...workloads.flatMap(({ node, moves }) =>
      moves.map(({ pod, owner }): Row => ({
        node,
        tone: 'info',
        effect: 'moves',
        object: `pod ${pod}`,
        why: `${owner} starts it on another node`,
      })),
    ),
  ];
}
