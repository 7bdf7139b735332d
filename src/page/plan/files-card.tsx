import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import type { PlanFileJson, PlanJson } from '../../contract/plan.ts';
import { groupsOf } from '../../render/findings.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { useFirst } from '../parts/long-lists.tsx';
import { Card } from '../parts/surfaces.tsx';
import { FileDiff } from './file-diff.tsx';
import { labelOf, type Lane } from './plan-lanes.ts';

/** Every different diff once, for reviewers. Changed files come first and are open. */
export function FilesCard({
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
