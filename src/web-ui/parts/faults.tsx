import type { VNode } from 'preact';
import type { FindingJson } from '../../contract/report.ts';
import { Command } from './command.tsx';
import { useFirst } from './long-lists.tsx';
import { Fact, Mark, Output, sentence } from './surfaces.tsx';

const SHOWN = 3;

/** The causes of what is broken. Their evidence quotes programs on the nodes, so it stays plain text. */
export function Faults({ faults = [] }: { readonly faults: readonly FindingJson[] | undefined }): VNode {
  const notes = faults.map(({ code, node, title, evidence, fix, command }, index) => (
    <section key={index} class="note bad" aria-label="Fault">
      <header>
        <Mark tone="bad">{sentence(title)}</Mark>
        <code class="tag">{node === undefined ? code : `${node} ${code}`}</code>
      </header>
      <Output lines={evidence} />
      <dl class="facts">
        <Fact label="Fix">
          <p>{fix}</p>
          {command !== undefined && <Command words={command} />}
        </Fact>
      </dl>
    </section>
  ));
  const { shown, more } = useFirst(notes, SHOWN);
  return (
    <>
      {shown}
      {more}
    </>
  );
}
