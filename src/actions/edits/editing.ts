import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { doneIf, type ActionDetails, type Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { areMade, factsAfter } from './edit-facts.ts';
import { commandsOf } from './edit-shell.ts';
import type { Edit } from './edit.ts';
import type { Effects, ScriptWrite } from '../effects.ts';
import { edited } from '../writes/script-writes.ts';

interface Sending<A> {
  /** In the order in which the script makes them. */
  readonly edits: (action: A) => readonly Edit[];
  /** For edits that may come while the pod of a webhook starts again. */
  readonly awaitsWebhooks?: true;
  /** Those besides its writes. */
  readonly effects?: Omit<Effects<A>, 'writes'>;
}

interface Editing<A> extends Sending<A> {
  /** The name of the fact in a plan's basis. It is only a yes or no, because the cluster changes its objects too. */
  readonly goal: (action: A) => string;
  /** Only if the goal is less than all edits, so that users may undo some of them. */
  readonly isMet?: (action: A, cluster: ClusterFacts) => boolean;
}

type Parts<A, Name extends keyof Kind<A>> = Required<Pick<Kind<A>, Name>>;

export const detailsOf = (edits: readonly Edit[]): ActionDetails => ({ command: edits.flatMap(commandsOf).join('\n') });

/** The parts of a means that only edits objects in the API. */
export function sending<A>({ edits, awaitsWebhooks, effects }: Sending<A>): Parts<A, 'details' | 'effects' | 'script'> {
  const writeOf = (action: A): ScriptWrite => edited(edits(action), awaitsWebhooks);
  return {
    details: (action) => detailsOf(edits(action)),
    effects: { ...effects, writes: (action) => [writeOf(action)] },
    script: (action) => ({ shell: writeOf(action).command }),
  };
}

/** The parts of a goal that only edits objects in the API. They cannot differ, because all follow from its edits. */
export function editing<A>(of: Editing<A>): Parts<A, 'details' | 'effects' | 'script' | 'progress' | 'predict'> {
  const { edits, goal, isMet = (action, cluster) => areMade(edits(action), cluster) } = of;
  return {
    ...sending(of),
    progress: (action, reading) =>
      doneIf(reading.read(clusterKey(goal(action), (cluster) => isMet(action, cluster), String))),
    predict: (action, view) =>
      withCluster(view, (cluster) => (isMet(action, cluster) ? {} : factsAfter(edits(action), cluster))),
  };
}
