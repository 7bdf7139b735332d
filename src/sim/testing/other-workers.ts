import { parseConsent } from '../../app/consents/consent-words.ts';
import type { Purpose } from '../../app/consents/consents.ts';
import type { NodeFact } from '../../facts/cluster-facts.ts';
import { nodeFact } from '../../facts/testing/fact-arbitraries.ts';
import type { SimWorld } from '../sim-world.ts';

/** A run with these values of `--allow`. */
export const allowing = (...words: readonly string[]): Purpose => ({
  kind: 'run',
  consents: { allowed: words.map(parseConsent) },
});

/** Others join a worker, by default with the version of the first node. */
export function comes(world: SimWorld, name: string, more: Partial<NodeFact> = {}): void {
  const [first] = Object.values(world.cluster?.nodes ?? {});
  const kubeletVersion = first?.kubeletVersion ?? '';
  world.otherWorkers.set(name, true);
  world.cluster?.put(
    nodeFact(name, { internalIPs: [`10.0.8.${world.otherWorkers.size % 250}`], kubeletVersion, ...more }),
  );
}

/** Its machine is gone, and its Node stays. */
export function goesDown({ cluster, otherWorkers }: SimWorld, name: string): void {
  const node = cluster?.nodes[name];
  otherWorkers.set(name, false);
  if (node !== undefined) cluster?.put({ ...node, isSilent: true });
}

/** A controller deletes its Node. */
export function vanishes({ cluster }: SimWorld, name: string): void {
  if (cluster === undefined) return;
  const { [name]: _gone, ...nodes } = cluster.nodes;
  cluster.nodes = nodes;
}

/** From now on, at every moment of a script, a worker comes, goes down or vanishes. One is always down. */
export function comeAndGo(world: SimWorld, more: Partial<NodeFact> = {}): void {
  world.onMoment = (_machine, moments) => {
    const turn = Math.floor(moments / 3);
    if (moments % 3 === 0) comes(world, `spot-${turn + 100}`, more);
    else if (moments % 3 === 1) goesDown(world, `spot-${turn + 99}`);
    else vanishes(world, `spot-${turn + 98}`);
  };
}
