import { kindOf } from '../../actions/kinds.ts';
import { textOfFile } from '../../facts/applied-copy.ts';
import { MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { textsOfContent } from '../../plan/texts.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';

export interface WrittenManifest {
  readonly node: string;
  readonly path: string;
  readonly text: string;
  /** Empty if the node has no such file, or if it was not seen. */
  readonly before: string;
}

/** The manifests of static pods that a plan writes, in its order, whichever kinds of actions write them. */
export function writtenManifests({ steps, texts }: DeployPlan, hosts: Snapshot['hosts']): readonly WrittenManifest[] {
  return steps.flatMap(({ on, actions }) =>
    actions.flatMap(({ action }) => {
      const { file } = kindOf(action).details();
      if (!('hostId' in on) || !file?.path.startsWith(`${MANIFESTS_DIR}/`)) return [];
      const [{ path, content }, host] = [file, hosts[on.hostId]];
      const text = textsOfContent(content)
        .map((part) => texts[part.text] ?? '')
        .join('');
      const before = file.before ?? textOfFile(host?.state === 'known' ? host.value.files[path] : undefined);
      return [{ node: on.hostId, path, text, before }];
    }),
  );
}
