import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { DeployStep } from '../board/step-types.ts';
import type { QuorumNotes } from '../changes/check-quorum.ts';

function changes(action: Action, component: string): boolean {
  if (action.kind === 'component-running') return action.component === component;
  const kind = kindOf(action);
  return (
    kind.overwrites().some(({ path }) => path === `${MANIFESTS_DIR}/${component}.yaml`) &&
    (kind.details().restarts ?? '').split(', ').includes(component)
  );
}

/**
 * Names every second manifest of a component, and rejects a plan that changes that component. The kubelet starts a
 * changed file at once, and returns to the copy within 20 s, so the step would succeed without a lasting effect.
 */
export function checkManifestCopies(snapshot: Snapshot, steps: readonly DeployStep[], notes: QuorumNotes): void {
  for (const [hostId, { manifestCopies = [] }] of knownHosts(snapshot)) {
    for (const { path, component } of manifestCopies) {
      const why = `${JSON.stringify(path)} is a second manifest of ${component}, and the kubelet may run it instead. Move it out of ${MANIFESTS_DIR}`;
      const isChanged = steps.some(
        ({ on, actions }) =>
          'hostId' in on && on.hostId === hostId && actions.some(({ action }) => changes(action, component)),
      );
      if (isChanged)
        notes.refused.push({
          about: { node: hostId },
          why,
          fix: { text: `on ${hostId}, move ${JSON.stringify(path)} out of ${MANIFESTS_DIR}` },
        });
      else notes.risks.push(`${hostId}: ${why}`);
    }
  }
}
