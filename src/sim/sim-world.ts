import { LOCAL_BALANCERS } from '../adoptable/plan/found-cluster.ts';
import type { VirtualClock } from '../engine/virtual-clock.ts';
import type { ClusterFacts, EtcdMemberFact, WorkloadFact } from '../facts/cluster-facts.ts';
import { DNS_FIELDS_ANNOTATION } from '../facts/coredns-state.ts';
import { KUBELET_CONF, manifestPath, PKI_DIR } from '../facts/kubernetes-paths.ts';
import type { Host } from '../hosts/host.ts';
import type { Cluster } from '../model/cluster.ts';
import { addressesOf } from '../model/dual-stack.ts';
import { hasQuorum } from '../model/quorum.ts';
import { known, unknown, type Fact } from '../plan/fact.ts';
import { toHostId, type HostId } from '../plan/plan.ts';
import type { DeployStep } from '../planners/board/step-types.ts';
import { API_PROXY_UNIT } from '../planners/files/api-proxy.ts';
import { ETCD_UNIT } from '../shell/adoption-paths.ts';
import { keepRecent } from '../util/keep-results.ts';
import type { BeforeUpgrade } from './encode-upgrade.ts';
import type { Admission } from './encode-answers.ts';
import type { LevelTrials, ListedWorkloads } from './encode-workloads.ts';
import type { SimCluster, SimMember } from './sim-cluster.ts';
import { SimMachine } from './sim-machine.ts';
import { apiServerVersion } from './versions.ts';

const ETCD_PEER = `${PKI_DIR}/etcd/peer.crt`;
const API_SERVER = `${PKI_DIR}/apiserver.crt`;
/** A load balancer outside the nodes. kubewright's proxy has another port. */
const OUTER_BALANCER = /^https:\/\/[a-z][\w-]*\.[\w.-]+:6443$/;

/** An action that may happen only once, or must not happen at a wrong time. */
export interface Deed {
  readonly what: 'init' | 'join' | 'reset' | 'member added' | 'member removed' | 'node deleted' | 'reboot';
  readonly node: string;
}

/** An API server uses only the member next to it, so it is down with that one too. */
export type Restarting = 'etcd' | 'kube-apiserver';

/** The machines and their cluster. It records what happens to the cluster. */
export class SimWorld {
  /** The external address of each machine that a cloud controller knows, by its own address. */
  readonly cloud = new Map<string, string>();
  /** The name of the cluster in the cluster file. */
  readonly name: string;
  readonly clock: VirtualClock;
  readonly machines: Map<HostId, SimMachine>;
  cluster: SimCluster | undefined;
  /** Successful actions, in order. */
  readonly deeds: Deed[] = [];
  /** Events that must never happen, in words. */
  readonly violations: string[] = [];
  /** Nodes that the user marks as dead (`--dead`). Their machines stay off. */
  dead: readonly string[] = [];
  /** Whether each worker runs that others have joined. The simulation has only their Nodes. */
  readonly otherWorkers = new Map<string, boolean>();
  /** The only worker that gets rolling changes (`--until`). */
  until: string | undefined;
  /** How long the pods of a node take to end in a drain. */
  drainMs = 0;
  /** How long the new pod of a DaemonSet takes on each node. */
  daemonPodMs = 0;
  /** The cluster in the backup that a restore gets. */
  backup: SimCluster | undefined;
  /** Lines that kubewright printed while it planned. */
  readonly said: string[] = [];
  /** The commands of `spec.rollout` that have succeeded, each with the machine that ran it. */
  readonly commands: { readonly on: string; readonly run: string }[] = [];
  /** Files that the workstation sent, each by its sha256, once for each machine. */
  readonly uploads: string[] = [];
  /** The answer to `secretsSizeScript`. */
  secretsSize = 'size 0';
  /** Replaces a machine with one that an attacker controls. */
  disguise: (host: Host) => Host = (host) => host;
  /** Returns why programs reject settings with this text, in their words. Undefined if they accept them. */
  obstacleTo: (text: string) => string | undefined = () => undefined;
  /** Why Calico's operator rejects the next Installation. */
  operatorComplaint: string | undefined;
  /** Returns why no new pod starts on a machine whose services run. */
  obstacleToPods: (machine: SimMachine) => string | undefined = () => undefined;
  /** Returns why a machine rejects a new SSH login. Open connections continue. */
  obstacleToLogin: (machine: SimMachine) => string | undefined = () => undefined;
  /** The members that the etcd of a node lists when an upgrade asks it. */
  listedBy: (node: string, members: readonly SimMember[]) => readonly SimMember[] = (_node, members) => members;
  /** What the API lists while the cluster has no `pods`, for objects that their model lacks. Steps do not change it. */
  workloads: ListedWorkloads = {};
  /** The answer to a search for addresses. */
  addressSearch = 'end';
  /** Answers the script that checks `spec.rollout.conditions`. */
  conditions: () => string = () => '';
  /** Judges the dry runs that the model of pods does not reject. */
  admission: Admission = () => undefined;
  /** What a rollback examines, by resource. Undefined if the API server does not answer that. */
  newerObjects: Readonly<Record<string, readonly object[]>> | undefined = {};
  /** Undefined if the namespaces cannot be listed. */
  podSecurity: LevelTrials | undefined = {};
  /** What every node shows before an upgrade. */
  beforeUpgrade: BeforeUpgrade = { freeMebibytes: 20_480, apis: [] };
  /**
   * The steps of the current plan. The simulation finds a script's actions by its step, because it does not run shell.
   */
  steps: ReadonlyMap<string, DeployStep> = new Map();
  /**
   * Called at each moment when the power could fail within a script.
   * It gets the machine and the number of such moments so far.
   */
  onMoment: (machine: SimMachine, moments: number) => void = () => undefined;
  readonly #restarting = new Map<SimMachine, Restarting>();
  #moments = 0;
  #ids = 0;

  constructor(cluster: Cluster, clock: VirtualClock) {
    this.name = cluster.wide.name;
    this.clock = clock;
    this.machines = new Map(
      cluster.nodes.map(({ name, address }) => [toHostId(name), new SimMachine(name, address.openFor(name))]),
    );
    for (const node of cluster.nodes)
      if (node.ipv6Address !== undefined) this.machine(node.name).setAddresses(...addressesOf(node));
  }

  machine(name: string): SimMachine {
    const found = this.machines.get(toHostId(name));
    if (found === undefined) throw new Error(`there is no machine ${name}`);
    return found;
  }

  /** A unique number, like those that etcd and kubeadm create. */
  nextId(): string {
    this.#ids += 1;
    return (0xa0 + this.#ids).toString(16);
  }

  /** Continues the numbers of another world, because this world has its members and objects. */
  countOnFrom(other: SimWorld): void {
    this.#ids = other.#ids;
  }

  /**
   * Takes the etcd member or the API server of a machine down until `endRestart`.
   * Records what the cluster loses by that.
   */
  startRestart(machine: SimMachine, what: Restarting): void {
    const others = [...this.machines.values()].filter(
      (other) => other !== machine && this.memberOf(other) !== undefined,
    );
    const [hadQuorum, served] = [this.hasQuorum(), this.isServing(machine)];
    const voters = this.cluster?.members.filter(({ isLearner }) => !isLearner).length ?? 0;
    for (const other of this.#restarting.keys())
      this.violations.push(`${machine.name} restarts while ${other.name} restarts`);
    this.#restarting.set(machine, what);
    // One of two members cannot restart without a pause, and the plan says so.
    if (voters <= 2 && what === 'etcd') return;
    if (hadQuorum && !this.hasQuorum()) this.violations.push(`etcd loses its quorum while ${machine.name} restarts`);
    if (served && others.length > 0 && !others.some((other) => this.isServing(other)))
      this.violations.push(`${machine.name} stops the last API server`);
  }

  endRestart(machine: SimMachine): void {
    this.#restarting.delete(machine);
  }

  moment(machine: SimMachine): void {
    this.#moments += 1;
    this.onMoment(machine, this.#moments);
  }

  done(what: Deed['what'], node: string): void {
    this.deeds.push({ what, node });
  }

  isAlive(member: SimMember): boolean {
    if (member.elsewhere !== undefined) return member.elsewhere === 'up';
    const address = hostOf(member.peerURL);
    return this.machines
      .values()
      .some(
        (machine) =>
          machine.etcdMemberId === member.id &&
          this.#restarting.get(machine) !== 'etcd' &&
          (machine.has(manifestPath('etcd')) ? machine.hasKubelet : machine.isRunning(ETCD_UNIT)) &&
          !machine.hasExpired(ETCD_PEER) &&
          !machine.crashes('etcd') &&
          machine.hasAddress(address),
      );
  }

  memberOf(machine: SimMachine): SimMember | undefined {
    return this.cluster?.members.find(({ id }) => id === machine.etcdMemberId);
  }

  /** Whether etcd can write. With `without`, whether it still could if this member were removed. */
  hasQuorum(without?: SimMember): boolean {
    const voters = (this.cluster?.members ?? []).filter(({ isLearner, id }) => !isLearner && id !== without?.id);
    return hasQuorum(voters.length, voters.filter((member) => this.isAlive(member)).length);
  }

  /**
   * Whether the API server on this machine is ready. It needs a voter that sees a quorum.
   * Only before an adoption may that be on another machine.
   */
  isServing(machine: SimMachine): boolean {
    return this.#runsApiServer(machine) && this.hasQuorum();
  }

  /** The machines whose API server is ready. */
  servers(): readonly SimMachine[] {
    return this.hasQuorum() ? [...this.machines.values()].filter((machine) => this.#runsApiServer(machine)) : [];
  }

  #runsApiServer(machine: SimMachine): boolean {
    if (this.#restarting.has(machine) || machine.command('kube-apiserver').length === 0) return false;
    const servers = etcdServersOf(machine);
    const hasVoter = servers === undefined ? this.#hasOwnVoter(machine) : machine.hasKubelet && this.answersAt(servers);
    return hasVoter && !machine.hasExpired(API_SERVER);
  }

  /** Whether a running voter has one of these client URLs. */
  answersAt(servers: readonly string[]): boolean {
    return (
      this.cluster?.members.some(
        (member) => servers.includes(member.clientURL) && !member.isLearner && this.isAlive(member),
      ) === true
    );
  }

  memberFacts(): readonly EtcdMemberFact[] {
    return (this.cluster?.members ?? []).map((member, index) => this.#memberFact(member, index));
  }

  #hasOwnVoter(machine: SimMachine): boolean {
    const member = this.memberOf(machine);
    return member !== undefined && !member.isLearner && this.isAlive(member);
  }

  /** Whether a connection from this machine to this server gets an answer. */
  reaches(machine: SimMachine, server: string): boolean {
    if (machine.facts.addresses.some(({ address }) => server === `https://${address}:6443`))
      return this.isServing(machine);
    const named = [...this.machines.values()].find(({ address }) => server === `https://${address}:6443`);
    if (named !== undefined) return this.isServing(named);
    const hasBalancer =
      OUTER_BALANCER.test(server) ||
      machine.isRunning(API_PROXY_UNIT) ||
      LOCAL_BALANCERS.some((path) => machine.has(path));
    return hasBalancer && this.servers().length > 0;
  }

  /** The cluster as the API server on this machine shows it. */
  clusterVia(machine: SimMachine): Fact<ClusterFacts> {
    const { cluster } = this;
    if (cluster === undefined || !this.isServing(machine)) return unknown('the connection to the server was refused');
    const nodes = Object.values(cluster.nodes).map(
      (node) => [node.name, { ...node, isReady: this.isReady(node.name) }] as const,
    );
    const others = nodes.flatMap(([name, { isReady }]) => (this.otherWorkers.has(name) ? isReady : []));
    const allReady = nodes.length > 0 && nodes.every(([name, { isReady }]) => isReady || this.otherWorkers.has(name));
    const workloads = Object.entries(cluster.workloads).map(([name, { outdated: _seen, ...workload }]) => {
      const outdated = cluster.oldPods[name]?.length ?? 0;
      const more = name.includes('/DaemonSet/') ? others : [];
      const rollout =
        outdated === 0 ? { isRolledOut: allReady && !more.includes(false) } : { isRolledOut: false, outdated };
      return [name, { ...workload, ...podsOf(workload, allReady, more), ...rollout }] as const;
    });
    return known({
      via: toHostId(machine.name),
      uid: cluster.uid,
      version: apiServerVersion(machine),
      nodes: Object.fromEntries(nodes),
      configMaps: cluster.configMaps,
      apiEndpoints: this.#endpoints(),
      etcdMembers:
        etcdServersOf(machine) === undefined || (this.#hasOwnVoter(machine) && machine.has(ETCD_PEER))
          ? known(this.memberFacts())
          : unknown('etcdctl reaches no member'),
      workloads: Object.fromEntries(workloads),
      ...(cluster.plugin !== undefined && { plugin: cluster.plugin }),
      services: cluster.services,
      ...(cluster.isClusterInfoPrivate && { isClusterInfoPrivate: true }),
      ...(cluster.hasRestoreGate && { hasRestoreGate: true }),
      ...(cluster.dnsAddress !== undefined && { dnsAddress: cluster.dnsAddress }),
      bootstrapTokens: cluster.tokens.map(({ id, description }) => ({ id, description })),
      objects: cluster.objects,
      ...(Object.keys(cluster.addonRecords).length > 0 && { addonRecords: cluster.addonRecords }),
    });
  }

  /** Each running API server adds the address in its flags, even if that is wrong. */
  #endpoints(): readonly string[] {
    return this.servers()
      .flatMap((machine) =>
        machine
          .command('kube-apiserver')
          .flatMap((word) =>
            word.startsWith('--advertise-address=') ? [word.slice('--advertise-address='.length)] : [],
          ),
      )
      .sort();
  }

  #memberFact(member: SimMember, index: number): EtcdMemberFact {
    const { id, name, peerURL, clientURL, isLearner, database, alarms } = member;
    const isHealthy = this.isAlive(member);
    const more = { ...(isHealthy && database !== undefined && { database }), ...(alarms !== undefined && { alarms }) };
    return {
      id,
      name,
      peerURLs: [peerURL],
      clientURLs: clientURL === '' ? [] : [clientURL],
      isLearner,
      isHealthy,
      isLeader: index === 0 && isHealthy,
      ...more,
      ...(this.cluster?.isEtcdDowngrading === true && { isDowngrading: true }),
    };
  }

  /**
   * Whether the kubelet reaches an API server: a control plane its own, and a worker any behind its proxy.
   * A restart of that server ends before the Node counts as silent.
   */
  #reports(machine: SimMachine): boolean {
    const server = machine.facts.kubeconfigs[KUBELET_CONF]?.server;
    return server !== undefined && (this.#restarting.has(machine) || this.reaches(machine, server));
  }

  /** A node is Ready if its kubelet has registered and still reports, and if there is a network plugin. */
  isReady(name: string): boolean {
    const hasNetwork =
      Object.entries(this.cluster?.workloads ?? {}).some(
        ([workload, { agent }]) => agent?.role === 'plugin' || workload.includes('flannel'),
      ) || Object.values(this.cluster?.addonRecords ?? {}).some(({ about }) => about.isNetwork);
    return (
      hasNetwork &&
      (this.otherWorkers.get(name) ??
        [...this.machines.values()].some(
          (machine) => machine.name === name && machine.hasKubelet && machine.hasRegistered && this.#reports(machine),
        ))
    );
  }
}

const recentHosts = keepRecent<string>(100);
/** The simulation asks for the address of each member at every moment. */
const hostOf = (url: string): string => recentHosts(url, () => new URL(url).hostname);

/** The members that the API server on this machine uses. Undefined if it uses the one next to it. */
export function etcdServersOf(machine: SimMachine): readonly string[] | undefined {
  const servers = /--etcd-servers=([^"'\s]+)/.exec(machine.text(manifestPath('kube-apiserver')))?.[1];
  return servers === undefined || servers.includes('//127.0.0.1:') ? undefined : servers.split(',');
}

/**
 * The model of pods has no add-ons. Each of their workloads has one pod, unless the cluster file has scaled it.
 * `more`: whether each of its pods on other workers is ready.
 */
function podsOf(
  { annotations, desired }: WorkloadFact,
  isReady: boolean,
  more: readonly boolean[],
): Pick<WorkloadFact, 'desired' | 'ready'> {
  const count = annotations[DNS_FIELDS_ANNOTATION]?.includes('replicas') === true ? desired : 1;
  return { desired: count + more.length, ready: (isReady ? count : 0) + more.filter(Boolean).length };
}
