import { readFileSync } from 'node:fs';
import { assert } from 'vitest';
import { parseDocument } from 'yaml';
import { ADDON_LABEL } from '../../../src/addons/facts/addon-records.ts';
import { writeLock } from '../../../src/app/artifacts/artifact-lock.ts';
import type { Purpose } from '../../../src/app/consents/consents.ts';
import type { DeployVerbs, PlanWith } from '../../../src/app/deploy/deploy-operation.ts';
import { planWithArtifacts, type MadeFor } from '../../../src/sim/plan-with-artifacts.ts';
import type { PlanContext, PlannedCluster, PlanRequest } from '../../../src/app/deploy/plan-context.ts';
import { firstMode } from '../../../src/app/deploy/plan-mode.ts';
import { verifyApplied } from '../../../src/app/deploy/verify-applied.ts';
import { readClusterFile, type LoadedCluster } from '../../../src/app/files/cluster-file.ts';
import { saveEditedFile } from '../../../src/app/files/save-edited-file.ts';
import type { Host } from '../../../src/hosts/host.ts';
import type { AddonSpec } from '../../../src/model/addon-spec.ts';
import { below, objectWords, refOf, type ApiObject } from '../../../src/model/api-object.ts';
import {
  handOverOperation,
  type PlannedHandOver,
} from '../../../src/operations/adopt/run/hand-over/hand-over-operation.ts';
import {
  adoptOn,
  completedFile,
  contextOf,
  finishOn,
  foreign,
  run,
} from '../../../src/operations/adopt/testing/adopting.ts';
import { carryOut, madeFor } from '../../../src/sim/deployment.ts';
import { SimOperator } from '../../../src/sim/sim-operator.ts';
import { asLines } from '../../../src/util/progress.ts';
import { AddonBench } from '../../artifacts/addon-bench.ts';
import { hasInternet, upstreamChart } from '../upstream-charts.ts';

const OF_ADDONS = [
  'addon-dry-runs',
  'api-object',
  'installed-names',
  'installed-objects',
  'live-addons',
  'release-manifests',
];

export const runWith = (...addons: readonly string[]): Purpose => ({
  kind: 'run',
  consents: { allowed: addons.map((node) => ({ code: 'take-over', node })) },
});

/** Without the internet, the folder of charts has archives such as `cilium-1.19.6.tgz`. */
function withChartAtHand(entry: AddonSpec): AddonSpec {
  if (hasInternet || entry.from.at !== 'remote') return entry;
  const { chart } = upstreamChart(`${entry.from.chart}-${entry.from.version}.tgz`) as { chart: string };
  return { ...entry, from: { at: 'local', path: chart } };
}

/** An adopted cluster whose machines are simulated, and whose add-ons are in a real API server. No pod runs. */
export class AdoptedBench {
  readonly api = new AddonBench();
  world = foreign('kubespray');
  readonly said: string[] = [];

  async start(): Promise<void> {
    const loaded = await completedFile(this.world);
    for (const command of [adoptOn, finishOn]) assert.deepEqual(await run(command, this.world, loaded), []);
    await this.api.start();
    this.api.write({ 'prod/cluster.yaml': loaded.text });
  }

  text(file = 'cluster.yaml'): string {
    return readFileSync(this.api.at('prod', file), 'utf8');
  }

  /** Sets a key with dots in a file, or deletes it. */
  edit(key: string, value: unknown, file = 'cluster.yaml'): void {
    const document = parseDocument(this.text(file));
    if (value === undefined) document.deleteIn(key.split('.'));
    else document.setIn(key.split('.'), value);
    this.api.write({ [`prod/${file}`]: document.toString() });
  }

  loaded(): Promise<LoadedCluster> {
    return readClusterFile(this.api.at('prod/cluster.yaml'), undefined, { secrets: true });
  }

  #withRealAddons(host: Host): Host {
    const isReal = (topic?: { readonly id: string }): boolean => OF_ADDONS.includes(topic?.id ?? '');
    return {
      ...host,
      read: (script, options) => (isReal(options.topic) ? this.api.read(script) : host.read(script, options)),
      api: (call, options) =>
        isReal(options.topic) || call.path.endsWith(encodeURIComponent(ADDON_LABEL))
          ? this.api.host.api(call, options)
          : host.api!(call, options),
    };
  }

  #context(): PlanRequest {
    const context = contextOf(new SimOperator(this.world));
    const fleet = new Map([...context.fleet].map(([id, host]) => [id, this.#withRealAddons(host)]));
    return { ...context, fleet, onProgress: asLines((line) => this.said.push(line)) };
  }

  readonly #madeFor: MadeFor = (version) => {
    const { release, artifacts } = madeFor(version);
    const helm = { ...artifacts.get('kubectl')!, name: 'helm' as const, path: this.api.at('programs/helm') };
    return { release: { ...release, imageSet: 'published' }, artifacts: new Map([...artifacts, ['helm', helm]]) };
  };

  readonly #planCluster: PlanWith = (loaded, context) => {
    const addonSpecs = (loaded.cluster.addonSpecs ?? []).map(withChartAtHand);
    return planWithArtifacts({ ...loaded, cluster: { ...loaded.cluster, addonSpecs } }, this.#madeFor, context);
  };

  async plan(more: Partial<PlanContext> = {}): Promise<PlannedCluster> {
    const loaded = await this.loaded();
    return this.#planCluster(loaded, { ...this.#context(), mode: firstMode(loaded), ...more });
  }

  /** Plans a hand-over. For a run, it also writes the files. */
  async beginHandOver(purpose = runWith(), writeOnly = false): Promise<PlannedHandOver> {
    const verbs: DeployVerbs = {
      plan: async () => ({ planCluster: this.#planCluster }),
      editedFile: async () => ({ saveEditedFile }),
      lock: async () => ({ writeLock }),
      verifyApplied: async () => ({ verifyApplied }),
    };
    const operation = handOverOperation(await this.loaded(), { ...this.#context(), purpose, writeOnly }, verbs);
    const planned = await operation.plan();
    if (purpose.kind === 'run') await operation.beforeRun?.(planned);
    return planned;
  }

  /** Runs the actions of add-ons against the API server. `upTo`: the kind of action before which the run dies. */
  async runAddons({ plan, given }: PlannedCluster, upTo?: string): Promise<void> {
    const steps = plan.steps
      .filter(({ id }) => id.startsWith('cluster/addon-'))
      .map(({ actions }) => actions.filter(({ action }) => action.kind !== 'addon-ready'));
    const [first = []] = steps;
    const some =
      upTo === undefined
        ? steps
        : [
            first.slice(
              0,
              first.findIndex(({ action }) => action.kind === upTo),
            ),
          ];
    const { exitCode, output } = await this.api.runSteps(some, given ?? new Map());
    assert.equal(exitCode, 0, output);
  }

  async run(planned: PlannedCluster): Promise<PlannedCluster> {
    await this.runAddons(planned);
    const { outcome } = await carryOut(this.world, async () => planned);
    assert.deepEqual([...outcome!.failed, ...this.world.violations], []);
    return planned;
  }

  /** Applies the file, and expects that the next plan is empty. */
  async apply(): Promise<PlannedCluster> {
    const planned = await this.run(await this.plan());
    assert.deepEqual((await this.plan()).json.steps, []);
    return planned;
  }

  get(kind: string, name: string): ApiObject {
    return JSON.parse(this.api.kubectl('-n', 'kube-system', 'get', kind, name, '-o', 'json')) as ApiObject;
  }

  /** Everything that pods depend on, by object. */
  contents(): Readonly<Record<string, unknown>> {
    const kinds = 'daemonsets,deployments,services,configmaps,secrets';
    const list = this.api.kubectl('get', kinds, '-A', '-l', '!kubewright.dev/addon,owner!=helm', '-o', 'json');
    const items = below(JSON.parse(list), 'items') as ApiObject[];
    return Object.fromEntries(
      items.map((each) => [objectWords(refOf(each)), [each.metadata.uid, each['spec'], each['data']]]),
    );
  }
}
