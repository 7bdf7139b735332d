import type { Overwrite } from '../../actions/effects.ts';
import { kindOf } from '../../actions/kinds.ts';
import { textOfFile } from '../../facts/applied-copy.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { textsOfContent } from '../../plan/texts.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';

export interface OverwrittenFile extends Pick<Overwrite, 'path' | 'isOfUpgrade'> {
  readonly node: string;
  /** Undefined if kubeadm generates it. */
  readonly text: string | undefined;
  /** Empty if the node has no such file, or if it was not seen. */
  readonly before: string;
}

/** The files that these steps overwrite, in their order. */
export function overwrittenFiles(
  { steps, texts }: Pick<DeployPlan, 'steps' | 'texts'>,
  hosts: Snapshot['hosts'],
): readonly OverwrittenFile[] {
  return steps.flatMap(({ on, actions }) => {
    if (!('hostId' in on)) return [];
    const host = hosts[on.hostId];
    return actions
      .flatMap(({ action }) => kindOf(action).overwrites())
      .map(({ content, before, ...file }) => ({
        ...file,
        node: on.hostId,
        text:
          content &&
          textsOfContent(content)
            .map((part) => texts[part.text] ?? '')
            .join(''),
        before: before ?? textOfFile(host?.state === 'known' ? host.value.files[file.path] : undefined),
      }));
  });
}
