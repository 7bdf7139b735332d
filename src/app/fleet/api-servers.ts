import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Host } from '../../hosts/host.ts';
import type { Fact } from '../../plan/fact.ts';
import type { Fleet } from './fleet.ts';

/** A control plane. With `servers`, its requests go to the current one of those. Without, it has no replacement. */
export interface ApiHost<Server extends Pick<Host, 'api'> = Pick<Host, 'api'>> extends Pick<Host, 'api'> {
  readonly servers?: ApiServers<Server>;
}

/**
 * Control planes of one cluster that may answer the same questions. One that was left is never asked again, so their
 * number limits the changes.
 */
export class ApiServers<Server extends Pick<Host, 'api'> = Pick<Host, 'api'>> {
  #current: Server;
  #spares: readonly Server[];

  constructor(first: Server, spares: readonly Server[] = []) {
    this.#current = first;
    this.#spares = spares;
  }

  get current(): Server {
    return this.#current;
  }

  /** Whether a request that has failed on this server could go to another one. */
  hasOtherThan(failed: Pick<Host, 'api'>): boolean {
    return failed !== this.#current || this.#spares.length > 0;
  }

  /**
   * Changes to the spare that is ready first. Returns false if none is, and then gives them up.
   * It asks all at once, so several that hang cost one wait.
   */
  async leave(failed: Pick<Host, 'api'>, isReady: (spare: Pick<Host, 'api'>) => Promise<boolean>): Promise<boolean> {
    if (failed !== this.#current) return true;
    const spares = this.#spares;
    const { promise, resolve, reject } = Promise.withResolvers<Server | undefined>();
    const answers = spares.map(async (spare) => (await isReady(spare)) && resolve(spare));
    Promise.all(answers).then(() => resolve(undefined), reject);
    const next = await promise;
    // Requests fail together, and another one may have changed already.
    if (failed === this.#current) {
      this.#current = next ?? this.#current;
      this.#spares = next === undefined ? [] : spares.filter((spare) => spare !== next);
    }
    return failed !== this.#current;
  }
}

/** Stands for these control planes in questions about the whole cluster. Scripts follow a change of the reader. */
export function anyOf(first: Host, spares: readonly Host[]): Host & ApiHost<Host> {
  return { ...first, servers: new ApiServers(first, spares) };
}

type Answer = Pick<ClusterFacts, 'via'>;
type Look = Pick<Snapshot, 'spares'> & { readonly cluster: Fact<Answer> };

/** All questions after one look share their changes, so an API server that hangs delays only the first. */
const ofLooks = new WeakMap<Answer, { readonly first: Host; readonly host: Host & ApiHost<Host> }>();

/**
 * The control plane that has answered a look, with the spares of that look. Undefined if none has answered.
 * For a question about one node's own API server, take its host from the fleet.
 */
export function clusterHost(fleet: Fleet, { cluster, spares = [] }: Look): (Host & ApiHost<Host>) | undefined {
  if (cluster.state !== 'known') return undefined;
  const first = fleet.get(cluster.value.via);
  if (first === undefined) return undefined;
  const kept = ofLooks.get(cluster.value);
  if (kept?.first === first) return kept.host;
  const others = spares.flatMap((hostId) => fleet.get(hostId) ?? []);
  const host = anyOf(first, others);
  ofLooks.set(cluster.value, { first, host });
  return host;
}
