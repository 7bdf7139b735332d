import type { VNode } from 'preact';
import type { FindingJson, ReportJson, ReportSeverity, UnknownJson } from '../../contract/report.ts';
import { byNode, groupsOf } from '../../render/findings.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { Command } from './command.tsx';
import { Icon } from './icon.tsx';
import { useFirst } from './long-lists.tsx';
import { Fact, Mark, Output, sentence, type Tone } from './surfaces.tsx';

const SEVERITIES: readonly (readonly [ReportSeverity, Tone])[] = [
  ['error', 'bad'],
  ['warning', 'warn'],
  ['notice', 'info'],
];

const nodesOf = (entries: readonly { readonly node?: string | undefined }[]): string =>
  nameRanges(entries.flatMap(({ node }) => node ?? []));

/**
 * Findings by severity, then what could not be checked. Nodes with the same finding share an entry.
 * The first one is open.
 */
export function FindingList({
  report: { findings, unknown },
  next,
}: {
  readonly report: Pick<ReportJson, 'findings' | 'unknown'>;
  readonly next?: ReportJson['next'];
}): VNode {
  const groups = SEVERITIES.flatMap(([severity, tone]) =>
    groupsOf(
      findings.filter((finding) => finding.severity === severity),
      ({ code, title }) => [code, title],
    ).map((group) => ({ group, tone })),
  );
  const { shown, more } = useFirst(
    [
      ...groups.map(({ group, tone }, index) => (
        <Finding
          key={`${tone} ${group[0].code} ${group[0].title}`}
          group={group}
          tone={tone}
          isOpen={index === 0}
          next={next}
        />
      )),
      ...groupsOf(unknown, ({ what }) => [what]).map((group) => <Unseen key={group[0].what} group={group} />),
    ],
    12,
  );
  return (
    <div class="entries">
      {shown}
      {more}
      {next && (
        <dl class="facts wide">
          <Fact label="Next">
            <p>{next.text}</p>
            {next.command && <Command words={next.command} />}
          </Fact>
        </dl>
      )}
    </div>
  );
}

function Finding({
  group,
  tone,
  isOpen,
  next,
}: {
  readonly group: readonly [FindingJson, ...FindingJson[]];
  readonly tone: Tone;
  readonly isOpen: boolean;
  readonly next: ReportJson['next'];
}): VNode {
  const commands = new Set(group.flatMap(({ command }) => (command === next?.command ? [] : (command ?? []))));
  const [{ code, severity, title, why }] = group;
  return (
    <details open={isOpen}>
      <summary>
        <Icon name="chevron" />
        <Mark tone={tone}>{sentence(title)}</Mark>
        <span class="muted fills">{nodesOf(group)}</span>
        <code class="tag">
          {severity} {code}
        </code>
      </summary>
      <dl class="facts">
        <Fact label="Seen">
          <span class="lines">{byNode(group, ({ evidence }) => evidence).join('\n')}</span>
        </Fact>
        <Fact label="Why">{why}</Fact>
        <Fact label="Fix">
          <strong class="lines">{byNode(group, ({ fix }) => [fix]).join('\n')}</strong>
          {[...commands].map((words) => (
            <p key={words}>
              <Command words={words} />
            </p>
          ))}
        </Fact>
      </dl>
    </details>
  );
}

function Unseen({ group }: { readonly group: readonly [UnknownJson, ...UnknownJson[]] }): VNode {
  return (
    <details>
      <summary>
        <Icon name="chevron" />
        <Mark tone="quiet">Could not check {group[0].what}</Mark>
        <span class="muted fills">{nodesOf(group)}</span>
      </summary>
      <Output lines={[...new Set(group.flatMap(({ why, advice = [] }) => [why, ...advice]))]} />
    </details>
  );
}
