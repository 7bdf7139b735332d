import { render } from 'preact';
import type { PlanReport } from '../contract/page.ts';
import { LivePage } from './live-page.tsx';
import { CommandOptions } from './parts/command.tsx';
import { Frame } from './parts/frame.tsx';
import { PlanView } from './plan/plan-view.tsx';

const root = document.getElementById('root') ?? document.body;
/** Only `plan -o html` has it. */
const embedded = document.getElementById('report')?.textContent;
const report = embedded === undefined ? undefined : (JSON.parse(embedded) as PlanReport);

root.replaceChildren();
render(
  report === undefined ? (
    <LivePage />
  ) : (
    <Frame cluster={report.plan.cluster}>
      <CommandOptions.Provider value={report.options}>
        <PlanView report={report} />
      </CommandOptions.Provider>
    </Frame>
  ),
  root,
);
