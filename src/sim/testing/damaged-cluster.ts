import { parseConsent } from '../../app/consents/consent-words.ts';
import type { Purpose } from '../../app/consents/consents.ts';
import { diagnoseDamage } from '../../app/damage/diagnose-damage.ts';
import { deployOperation, type DeployVerbs, type PlanWith } from '../../app/deploy/deploy-operation.ts';
import { firstLook } from '../../app/deploy/look-for-plan.ts';
import type { PlanContext, PlannedCluster } from '../../app/deploy/plan-context.ts';
import { runOperation } from '../../app/flow/run-operation.ts';
import { sourceAtHand } from '../../app/releases/artifact-source.ts';
import { wholeAnswer } from '../../app/testing/whole-answer.ts';
import type { PlanJson } from '../../contract/plan.ts';
import type { RunEvent } from '../../engine/events.ts';
import { isJournalled } from '../../engine/journal.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { AppError } from '../../errors/app-error.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { encoded } from '../../facts/testing/recorded-answers.ts';
import { topicIn } from '../../facts/testing/topic-in.ts';
import type { Host } from '../../hosts/host.ts';
import { foreign } from '../../model/foreign.ts';
import { objectName } from '../../model/part-lists.ts';
import { KUBEADM_OBJECTS, refOf } from '../../parts/kubeadm-objects.ts';
import { wantedOf } from '../../planners/repair/wanted-objects.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../../planners/testing/any-cluster.ts';
import { findingOfDamage } from '../../rules/damage/damage-findings.ts';
import type { Finding } from '../../rules/finding.ts';
import { asLines } from '../../util/progress.ts';
import { applyOn, Killed, loadedOf, madeFor, never, planOn, runOn, UNWATCHED } from '../deployment.ts';
import { copyWorld } from '../grow-world.ts';
import { planWithArtifacts } from '../plan-with-artifacts.ts';
import { damageIn, type SimDamage, type SimFault } from '../repair-effects.ts';
import { settleWorld } from '../sim-controllers.ts';
import { SimOperator } from '../sim-operator.ts';
import { SimWorld } from '../sim-world.ts';
import { inspectionOf, fileHealthOf, type Sections } from './sim-inspection.ts';
import { mergePatch } from '../../planners/settings/merge-patch.ts';
import type { DeployStep } from '../../planners/board/step-types.ts';
import { verifyCluster } from '../../app/inspect/verify.ts';
import type { ReportJson } from '../../contract/report.ts';
import { explainFailures } from '../../app/run/explain-failure.ts';
import { toHostId } from '../../plan/plan.ts';
import { troubleAnswer } from '../../facts/diagnosis/testing/trouble-answer.ts';

const worker = (number: number): ClusterEntry['nodes'][number] => ({
  name: `w-${number}`,
  address: `10.0.0.2${number}`,
  role: 'worker',
  labels: {},
  taints: [],
});
const ENTRY: ClusterEntry = { ...plainEntry, nodes: [...plainEntry.nodes, worker(2), worker(3)] };
const cluster = clusterOf(ENTRY);
const { release, artifacts } = madeFor(cluster.wide.kubernetesVersion);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loadedOf(cluster));
const wanted = wantedOf(cluster, (await planOn(deployed, loadedOf(cluster))).snapshot, release);

const KUBE_PROXY = 'daemonset/kube-proxy';

const planWith: PlanWith = (loaded, context) => planWithArtifacts(loaded, madeFor, context);

export interface Applied {
  readonly exitCode: number;
  /** The IDs of the steps that have succeeded. */
  readonly done: readonly string[];
  readonly plans: readonly PlanJson[];
  /** What the command advises at its end. */
  readonly next: string | undefined;
  /** The reasons of the steps that the last plan has skipped. */
  readonly skipped: readonly string[];
  readonly error?: AppError;
}

/** Three control planes and three workers that also answer the search for damage. */
export class DamagedCluster implements SimDamage {
  readonly world: SimWorld;
  readonly healthy: SimDamage['healthy'];
  readonly faults = new Map<string, SimFault>();
  readonly objects = new Map<string, object>(KUBEADM_OBJECTS.map((each) => [objectName(refOf(each)), each]));
  readonly emptied: string[] = [];
  /** Changes what a node answers, for facts that the simulation lacks. */
  answers: (node: string, sections: Sections) => Sections = (_node, sections) => sections;
  /** Simulates a planner with a defect. */
  mutate = (step: DeployStep): DeployStep => step;
  /** Called for every record of a journal. If it kills the operator, `apply` throws `Killed`. */
  onRecord: (record: RunEvent, operator: SimOperator) => void = () => undefined;
  #entry: ClusterEntry;

  /** `edit`: a change of the cluster file that is not applied yet. `from`: another cluster than the usual one. */
  constructor(edit: (entry: ClusterEntry) => ClusterEntry = (entry) => entry, from = deployed) {
    this.#entry = edit(ENTRY);
    this.world = copyWorld(from, clusterOf(this.#entry));
    this.healthy = new Map([...from.machines.values()].map(({ name, facts }) => [name, facts]));
    damageIn.set(this.world, this);
    for (const { ref, document } of wanted.objects.filter((each) => each.isPartial && each.ref.kind !== 'Service')) {
      const live = from.cluster?.objects[objectName(ref)] ?? { kind: ref.kind, metadata: { name: ref.name } };
      this.objects.set(objectName(ref), mergePatch({ ...document }, { ...live }));
    }
    this.fillEntries();
  }

  /** Adds the entries of ConfigMaps that the simulated `kubeadm init` does not write. */
  fillEntries(): void {
    for (const { configMap, key, text, isReadable = Boolean } of wanted.entries)
      if (!isReadable(this.entry(configMap, key))) this.setEntry(configMap, key, text);
  }

  /** Changes the cluster file for the following commands. Only the constructor's edit can add a machine. */
  edit(change: (entry: ClusterEntry) => ClusterEntry): void {
    this.#entry = change(this.#entry);
  }

  entry(configMap: string, key: string): string {
    return this.world.cluster?.configMaps[configMap]?.[key] ?? '';
  }

  setEntry(configMap: string, key: string, text: string): void {
    const { cluster: live } = this.world;
    if (live !== undefined)
      live.configMaps = { ...live.configMaps, [configMap]: { ...live.configMaps[configMap], [key]: foreign(text) } };
  }

  fail(node: string, fault: SimFault): void {
    this.faults.set(node, fault);
    this.world.machine(node).stop(NODE_SERVICES.kubelet);
  }

  /** Turns kube-proxy off with a node selector that matches nothing. */
  parkKubeProxy(): void {
    const parked = { spec: { template: { spec: { nodeSelector: { 'non-calico': 'true' } } } } };
    const { answers, objects } = this;
    objects.set(KUBE_PROXY, mergePatch({ ...objects.get(KUBE_PROXY) }, parked));
    this.answers = (node, { workloads = '', ...rest }) => {
      const without = workloads.replace(/("name":"kube-proxy".*?"desiredNumberScheduled":)\d+/, '$10');
      return answers(node, { ...rest, workloads: this.isKubeProxyParked ? without : workloads });
    };
  }

  get isKubeProxyParked(): boolean {
    return JSON.stringify(this.objects.get(KUBE_PROXY)).includes('non-calico');
  }

  /** The causes that `verify` reports. */
  async causes(): Promise<readonly Finding[]> {
    const [loaded, context] = [loadedOf(clusterOf(this.#entry)), this.#context({ kind: 'preview' })];
    const { clock } = this.world;
    const { input } = await clock.drive(firstLook(loaded, sourceAtHand(release, artifacts), context));
    const request = { ...context, cluster: loaded.cluster, comparesData: true };
    return (await clock.drive(diagnoseDamage(input, request))).damages.map((each) => findingOfDamage(each));
  }

  /** `kubewright verify`, without test pods. */
  verify(): Promise<ReportJson> {
    const request = { ...this.#context({ kind: 'preview' }), cluster: clusterOf(this.#entry), withPods: false };
    return this.world.clock.drive(verifyCluster(request));
  }

  /** What a run reports about this error of a step. */
  async explain(node: string, error: AppError): Promise<AppError | undefined> {
    const { fleet, signal } = this.#context({ kind: 'preview' });
    const { look } = explainFailures({ fleet, controlPlanes: () => [], cluster: clusterOf(this.#entry) });
    return this.world.clock.drive(Promise.resolve(look(toHostId(node), error, signal)));
  }

  plan(...allow: readonly string[]): Promise<PlannedCluster> {
    const context = this.#context({ kind: 'preview', allowed: allow.map(parseConsent) });
    return this.world.clock.drive(planWith(loadedOf(clusterOf(this.#entry)), context));
  }

  /** `kubewright apply --yes --no-verify`. */
  async apply(allow: readonly string[] = [], reviewed?: PlanJson): Promise<Applied> {
    const { world } = this;
    const [operator, records, plans] = [new SimOperator(world), [] as RunEvent[], [] as PlanJson[]];
    const context = this.#context({ kind: 'run', consents: { allowed: allow.map(parseConsent) } }, operator);
    const inTime: PlanWith = async (loaded, given) => {
      const { plan, ...rest } = await world.clock.drive(planWith(loaded, given));
      return { ...rest, plan: { ...plan, steps: plan.steps.map(this.mutate) } };
    };
    const request = { ...context, verify: false, reviewed, planWith: inTime };
    const record = (event: RunEvent): void => {
      if (operator.isAlive && isJournalled(event)) {
        records.push(event);
        this.onRecord(event, operator);
      }
      if (!operator.isAlive) throw new Killed();
    };
    const end = await runOperation(
      deployOperation(loadedOf(clusterOf(this.#entry)), request, {} as DeployVerbs),
      { ...context, show: ({ json }) => plans.push(json), agrees: async () => true, watch: () => UNWATCHED },
      { ...context, applyCluster: (planned) => runOn(world, planned, { operator, records }, record) },
    ).catch((error: unknown) => {
      if (error instanceof AppError && error.code !== 'internal') return error;
      throw error;
    });
    const done = records.flatMap((event) => (event.type === 'step.finished' ? event.step : []));
    if (end instanceof AppError)
      return { exitCode: end.exitCode, done, plans, next: end.command ?? end.hint, skipped: [], error: end };
    const [fault] = end.planned.json.faults ?? [];
    return {
      exitCode: end.kind === 'ran' ? end.outcome.exitCode : -1,
      done,
      plans,
      next: fault?.command ?? fault?.fix,
      skipped: end.planned.refused.map(({ id, why }) => `${id}: ${why}`),
    };
  }

  /** The machines as this process of kubewright finds them. */
  fleetOf(operator: SimOperator): PlanContext['fleet'] {
    settleWorld(this.world);
    return new Map([...operator.fleet].map(([name, host]) => [name, this.#answering(name, host)]));
  }

  #context(purpose: Purpose, operator = new SimOperator(this.world)): PlanContext {
    const fleet = this.fleetOf(operator);
    const mode = { kind: 'apply', changed: undefined, repaired: [] } as const;
    const { until, said } = this.world;
    return { fleet, purpose, mode, until, signal: never(), onProgress: asLines((line) => said.push(line)) };
  }

  #answering(name: string, host: Host): Host {
    const { world } = this;
    const read: Host['read'] = async (script, options) => {
      const { id } = topicIn(options);
      if (id === 'inspection') return encoded(this.answers(name, inspectionOf(world, world.machine(name))));
      if (id === 'trouble') return troubleAnswer({});
      if (id === 'served-cluster') return encoded(this.answers(name, { namespace: '' }));
      const answer = await wholeAnswer(host, script, options);
      if (!/"(etcddata|tokens)":/.test(answer)) return answer;
      const sections = Object.entries(JSON.parse(answer) as Sections).map(
        ([key, text]) => [key, Buffer.from(text, 'base64').toString()] as const,
      );
      const items = [...Object.values(world.cluster?.objects ?? {}).filter(Boolean), ...this.objects.values()];
      const ties = { ties: JSON.stringify({ items }), addons: JSON.stringify({ items }), 'ties.exit': '0\n' };
      const filehealth = fileHealthOf(world, world.machine(name));
      const images = this.faults.get(name)?.of === NODE_SERVICES.containerd && { images: 'silent\n' };
      return encoded(this.answers(name, { ...Object.fromEntries(sections), ...ties, ...images, filehealth }));
    };
    return { ...host, read };
  }
}
