import type { Overwrite } from '../../actions/effects.ts';
import { inputsOf } from '../../actions/kind.ts';
import { kindOf } from '../../actions/kinds.ts';
import { textOfFile } from '../../facts/applied-copy.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Content, SlotId } from '../../plan/plan.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';

export interface OverwrittenFile extends Pick<Overwrite, 'path' | 'isOfUpgrade'> {
  readonly node: string;
  /** Undefined if kubeadm generates it. */
  readonly text: string | undefined;
  /** Empty if the node has no such file, or if it was not seen. */
  readonly before: string;
}

/** The files that these steps overwrite, in their order. A slot counts as empty unless it is among `given`. */
export function overwrittenFiles(
  { steps, texts }: Pick<DeployPlan, 'steps' | 'texts'>,
  hosts: Snapshot['hosts'],
  given?: ReadonlyMap<SlotId, Uint8Array>,
): readonly OverwrittenFile[] {
  const textOf = (content: Content): string =>
    inputsOf(content)
      .map((part) => ('text' in part ? (texts[part.text] ?? '') : new TextDecoder().decode(given?.get(part.slot))))
      .join('');
  return steps.flatMap(({ on, actions }) => {
    if (!('hostId' in on)) return [];
    const host = hosts[on.hostId];
    return actions
      .flatMap(({ action }) => kindOf(action).overwrites())
      .map(({ content, before, ...file }) => ({
        ...file,
        node: on.hostId,
        text: content && textOf(content),
        before: before ?? textOfFile(host?.state === 'known' ? host.value.files[file.path] : undefined),
      }));
  });
}
