import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { PlanReport, RunList } from '../contract/page.ts';
import { ClusterView } from './cluster/cluster-view.tsx';
import type { Look, LookName } from './data/answers.ts';
import { useAnswers } from './data/use-answers.ts';
import { CommandOptions } from './parts/command.tsx';
import { Frame } from './parts/frame.tsx';
import { Awaited, FailureNote, Refresh } from './parts/look-state.tsx';
import { Heading, Mark, Shown } from './parts/surfaces.tsx';
import { PlanView } from './plan/plan-view.tsx';
import { RunsView } from './runs/runs-view.tsx';

const VIEWS = ['cluster', 'plan', 'runs'] as const;
type View = (typeof VIEWS)[number];

/** The view in the address, and the run in `#runs/ID`. */
function useRoute(): { readonly view: View; readonly item: string | undefined } {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = (): void => setHash(location.hash);
    addEventListener('hashchange', follow);
    follow();
    return () => removeEventListener('hashchange', follow);
  }, []);
  const [name, item] = hash.slice(1).split('/');
  return { view: VIEWS.find((view) => view === name) ?? 'cluster', item };
}

const TITLES: Readonly<Record<View, string>> = { cluster: 'Cluster', plan: 'Plan', runs: 'Runs' };

const LOOKS: Readonly<Record<View, readonly LookName[]>> = {
  cluster: ['status', 'findings', 'certificates'],
  plan: ['plan'],
  runs: [],
};

/**
 * The page of `kubewright ui`. It keeps the answers of all views, and asks the machines only for the one that is shown.
 */
export function LivePage(): VNode {
  const { view, item } = useRoute();
  const answers = useAnswers(LOOKS[view]);
  const pulse = answers.pulse();
  const { cluster, options = '', runs = [] } = pulse.value ?? {};
  useEffect(() => {
    document.title = [TITLES[view], cluster ?? [], 'kubewright'].flat().join(' · ');
  }, [view, cluster]);
  return (
    <Frame cluster={cluster} navigation={<Navigation view={view} runs={pulse.whyStale === undefined ? runs : []} />}>
      <CommandOptions.Provider value={options}>
        {pulse.failure && <FailureNote failure={pulse.failure} />}
        <Shown answer={pulse}>
          {view === 'cluster' && (
            <ClusterView
              look={answers.look('status')}
              findings={answers.look('findings')}
              certificates={answers.look('certificates')}
            />
          )}
          {view === 'plan' && <LivePlan look={answers.look('plan')} />}
          {view === 'runs' && <RunsView pulse={pulse} chosen={item} />}
        </Shown>
      </CommandOptions.Provider>
    </Frame>
  );
}

function Navigation({ view, runs }: { readonly view: View; readonly runs: RunList['runs'] }): VNode {
  const running = runs.find(({ state }) => state === 'running');
  return (
    <>
      <nav aria-label="Views">
        {VIEWS.map((name, index) => (
          <a
            key={name}
            href={`#${name}`}
            aria-current={name === view ? 'page' : undefined}
            aria-keyshortcuts={String(index + 1)}
            data-key={index + 1}
            title={`Key ${index + 1}`}
          >
            {TITLES[name]}
          </a>
        ))}
      </nav>
      {running && (
        <a class="live" href={`#runs/${running.id}`}>
          <Mark tone="busy">{running.command ?? 'a run'} is running</Mark>
        </a>
      )}
    </>
  );
}

function LivePlan({ look }: { readonly look: Look<PlanReport> }): VNode {
  const refresh = <Refresh looks={[look]} label="Plan again" />;
  return (
    <Shown answer={look}>
      {look.value === undefined ? (
        <>
          <Heading title="Plan" actions={refresh} />
          <Awaited look={look} waiting="inspecting the machines" />
        </>
      ) : (
        <PlanView report={look.value} actions={refresh} />
      )}
    </Shown>
  );
}
