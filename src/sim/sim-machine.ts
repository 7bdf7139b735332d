import { bareHost } from '../facts/bare-host.ts';
import type { FileFact, HostFacts, LockFact, UnitFact } from '../facts/host-facts.ts';
import {
  type CONTROL_PLANE_COMPONENTS,
  KUBELET_CLIENT_CERTIFICATE,
  KUBELET_CONFIG,
  manifestPath,
  ETCD_DATA,
  KUBELET_CONF,
} from '../facts/kubernetes-paths.ts';
import type { EncryptionFacts } from '../facts/encryption/encryption-facts.ts';
import type { CertificateFact, KubeconfigFact } from '../facts/machine/machine-facts.ts';
import { imageIn, imageVersion } from '../facts/node-versions.ts';
import type { Topic } from '../facts/question.ts';
import { inputsRecord } from '../facts/unit-inputs.ts';
import { encryptionKeysIn } from '../model/encryption-config.ts';
import { known, unknown } from '../plan/fact.ts';
import { CONTAINERD_UNIT } from '../planners/files/runtime.ts';
import { KUBELET_UNIT } from '../planners/files/kubelet.ts';
import { ENCRYPTION_CONFIG, RECORD_INPUTS, STORE_DIR } from '../shell/remote-paths.ts';
import { sha256 } from '../util/sha256.ts';
import { parseYamlOnce } from './kubeadm-documents.ts';
import { NO_LINES, type SimLedger } from './ledger-on-disk.ts';
import { processesOf } from './machine-processes.ts';
import type { SimJob } from './sim-job.ts';
import { ETCD_SWITCH, ETCD_UNIT } from '../shell/adoption-paths.ts';
import {
  SYSCTLS,
  SYSCTLS_OF_KUBERNETES,
  UNITS_DIR,
  DIRECTORIES,
  type SimReplica,
  AT_BOOT,
  withAbove,
} from './machine-state.ts';
import { CA_CHAIN } from '../model/ca-chain.ts';

const ABSENT: FileFact = { type: 'absent' };
const STOPPED: UnitFact = { load: 'loaded', active: 'inactive', enabled: 'disabled', mainPid: 0 };

const above = (path: string): string => path.slice(0, path.lastIndexOf('/'));

interface FileKind {
  readonly mode?: string;
  readonly owner?: string;
}

/** The simulation asks for the end of several certificates at every moment. */
const ends = new WeakMap<CertificateFact, number>();

/** A simulated machine: its disk as facts, its processes, and whether it has power. */
export class SimMachine {
  readonly name: string;
  readonly address: string;
  isUp = true;
  /** Contents of the disk and state of units. `observed` derives processes, runs and the lock. */
  facts: HostFacts;
  /** The member whose data is in `/var/lib/etcd`. */
  etcdMemberId: string | undefined;
  /** What its member has of etcd. It gets newer while etcd has a quorum with this member. */
  replica: SimReplica | undefined;
  /** Whether its API server is ready, and since when. */
  served = { isReady: false, sinceMs: 0 };
  /** Whether the kubelet has created its Node object since its last start. It does that only once per start. */
  hasRegistered = false;
  /** Versions of kubewright's programs, by path. */
  versions: Readonly<Record<string, string>> = {};
  /** The version of the running kubelet, with its leading `v`. */
  kubeletVersion = '';
  /** What that kubelet read at its start. */
  loadedKubeletConfig = '';
  /** All parent directories of a file are included. */
  directories = DIRECTORIES;
  memory = AT_BOOT;
  ledger: SimLedger = NO_LINES;
  readonly blobs = new Set<string>();
  readonly store = new Set<string>();
  /** The run for which this machine shares files, and the copies that it keeps. */
  sharing: { readonly runId: string; readonly copies: Set<string> } | undefined;
  jobs: readonly SimJob[] = [];
  /** Undoes the change of the running script. It survives a power failure. */
  rollback: ((machine: SimMachine) => void) | undefined;
  /** What the workstation has reported to the running script. */
  newLogin: 'yes' | 'no' | undefined;
  lock: (Omit<LockFact, 'isHeld'> & { readonly untilMs: number }) | undefined;
  /** Orders the writes of all machines, as their clocks would. */
  static #writes = 0;
  #writtenAt = new Map<string, number>();
  #boots = 1;
  #pids = 100;
  /** The data of its member is not in kubeadm's folder. */
  hasOtherEtcdFolder = false;
  /** Programs that crash on this machine, each with a version: `kube-apiserver 1.37.2`. */
  readonly crashing = new Set<string>();
  /** The lines with which it answers `nextStartScript`. The simulation reads no settings of services. */
  askNextStart: (topic: Extract<Topic, { id: 'next-start' }>) => string = () => '';

  constructor(name: string, address: string) {
    this.name = name;
    this.address = address;
    const bare = bareHost(name);
    this.facts = {
      ...bare,
      identity: {
        ...bare.identity,
        machineId: `machine-${name}`,
        productUuid: known(`uuid-${name}`),
        macs: { eth0: `02:${name}` },
        sshHostKeys: [`ssh-ed25519 ${name}`],
      },
      platform: { ...bare.platform, bootId: `${name}-1`, memoryBytes: 4 * 1024 ** 3 },
      addresses: [{ interface: 'eth0', address, prefixLength: 16 }],
      sysctls: SYSCTLS,
    };
    this.write('/etc/hosts', `127.0.0.1 localhost\n127.0.1.1 ${name}\n`);
  }

  /** Whether this machine has the address. */
  hasAddress(address: string): boolean {
    return this.facts.addresses.some((own) => own.address === address);
  }

  /** Simulates a person who changes the machine's addresses. */
  setAddresses(...addresses: readonly string[]): void {
    this.facts = {
      ...this.facts,
      addresses: addresses.map((address) => ({ interface: 'eth0', address, prefixLength: 16 })),
    };
  }

  /** Simulates a person who installs the machine again. */
  reinstall(): void {
    const { facts } = this;
    this.becomeCopyOf(new SimMachine(this.name, this.address));
    this.facts = { ...this.facts, addresses: facts.addresses };
    this.blobs.clear();
    this.store.clear();
  }

  /** All facts that a complete observation shows. */
  observed(nowMs: number): HostFacts {
    const { lock } = this;
    return {
      ...this.facts,
      images: this.isRunning(CONTAINERD_UNIT) ? this.facts.images : unknown('the container runtime did not answer'),
      hasEtcdData:
        this.etcdMemberId !== undefined && (!this.hasOtherEtcdFolder || this.file(ETCD_DATA).type === 'link'),
      ...(Boolean(this.ledger.claim?.authority) && !this.has(KUBELET_CONF) && { isFormerMember: true }),
      processes: processesOf(this, this.#boots),
      runs: this.jobs.map((job) => job.fact()),
      lock: lock && { ...lock, isHeld: lock.untilMs > nowMs },
      encryption: this.#encryption(),
    };
  }

  file(path: string): FileFact {
    return this.facts.files[path] ?? ABSENT;
  }

  has(path: string): boolean {
    return this.file(path).type !== 'absent';
  }

  /** Text of a file, or an empty text if it does not exist. */
  text(path: string): string {
    const file = this.file(path);
    return file.type === 'file' ? (file.text ?? '') : '';
  }

  write(path: string, text: string, { mode = '600', owner = 'root:root' }: FileKind = {}): void {
    this.makeDirectory(above(path));
    SimMachine.#writes += 1;
    this.#writtenAt.set(path, SimMachine.#writes);
    this.put({
      [path]: {
        type: 'file',
        sha256: sha256(text),
        sizeBytes: Buffer.byteLength(text),
        mode: path === '/etc/hosts' ? '644' : mode,
        owner,
        text,
      },
    });
  }

  writtenAt(path: string): number | undefined {
    return this.has(path) ? this.#writtenAt.get(path) : undefined;
  }

  remove(...paths: readonly string[]): void {
    if (paths.length === 0) return;
    this.put(Object.fromEntries(paths.map((path) => [path, ABSENT])));
    const without = <T>(map: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
      Object.fromEntries(Object.entries(map).filter(([path]) => !paths.includes(path)));
    this.facts = {
      ...this.facts,
      certificates: without(this.facts.certificates),
      kubeconfigs: without(this.facts.kubeconfigs),
    };
  }

  paths(prefix: string): readonly string[] {
    return Object.keys(this.facts.files).filter((path) => path.startsWith(prefix) && this.has(path));
  }

  makeDirectory(path: string): void {
    if (!this.directories.has(path)) this.directories = new Set([...this.directories, ...withAbove(path)]);
  }

  /** Number of files and directories at any depth in a directory. */
  countBelow(path: string): number {
    const isBelow = (place: string): boolean => place.startsWith(`${path}/`);
    return (
      [...this.directories].filter(isBelow).length +
      this.paths(`${path}/`).length +
      this.#onlyIn(path).filter(({ isThere }) => isThere).length
    );
  }

  emptyDirectory(path: string): void {
    this.remove(...this.paths(`${path}/`));
    for (const { remove } of this.#onlyIn(path)) remove();
    this.directories = new Set([...this.directories].filter((directory) => !directory.startsWith(`${path}/`)));
  }

  removeDirectory(path: string): void {
    this.directories = new Set([...this.directories].filter((directory) => directory !== path));
  }

  /** Contents of a directory that are not simulated as files. */
  #onlyIn(path: string): readonly { readonly isThere: boolean; readonly remove: () => void }[] {
    const { images } = this.facts;
    const all = [
      {
        at: '/var/lib/etcd/member',
        isThere: this.etcdMemberId !== undefined,
        remove: () => (this.etcdMemberId = undefined),
      },
      {
        at: '/var/lib/containerd/images',
        isThere: images.state === 'known' && Object.keys(images.value).length > 0,
        remove: () => (this.facts = { ...this.facts, images: known({}) }),
      },
      { at: STORE_DIR, isThere: this.store.size > 0, remove: () => this.store.clear() },
    ];
    return all.filter(({ at }) => at.startsWith(`${path}/`));
  }

  /** Creates what the runtime, the kubelet and its pods create while they run. */
  fill(): void {
    if (this.isRunning(CONTAINERD_UNIT) && this.has(`${UNITS_DIR}/${CONTAINERD_UNIT}`))
      for (const path of ['/run/containerd', '/var/lib/containerd']) this.makeDirectory(path);
    if (!this.hasKubelet || this.memory.containers > 0) return;
    for (const path of ['/etc/cni/net.d', '/run/flannel', '/var/lib/cni', '/var/lib/kubelet/pods', '/var/log/pods'])
      this.makeDirectory(path);
    const { links, chains } = this.memory;
    this.memory = {
      ...this.memory,
      links: new Set([...links, 'cni0', 'flannel.1']),
      chains: new Set([...chains, 'KUBE-FORWARD', 'FLANNEL-FWD']),
      containers: 2,
    };
    this.set(SYSCTLS_OF_KUBERNETES);
  }

  set(sysctls: HostFacts['sysctls']): void {
    this.facts = { ...this.facts, sysctls: { ...this.facts.sysctls, ...sysctls } };
  }

  certify(path: string, certificate: CertificateFact): void {
    this.write(path, `certificate ${path} of ${certificate.subject}\n`);
    this.facts = { ...this.facts, certificates: { ...this.facts.certificates, [path]: certificate } };
  }

  configure(path: string, kubeconfig: KubeconfigFact, secret = ''): void {
    this.write(path, `server: ${kubeconfig.server}\n${secret}`);
    this.facts = { ...this.facts, kubeconfigs: { ...this.facts.kubeconfigs, [path]: kubeconfig } };
  }

  isRunning(unit: string): boolean {
    return this.isUp && this.facts.units[unit]?.active === 'active';
  }

  /**
   * Whether a kubelet runs with its configuration and a valid certificate.
   * Otherwise the unit fails and restarts again and again.
   */
  get hasKubelet(): boolean {
    return (
      this.isRunning(KUBELET_UNIT) &&
      this.isRunning(CONTAINERD_UNIT) &&
      this.has(KUBELET_CONFIG) &&
      !this.crashes('kubelet') &&
      !this.hasExpired(KUBELET_CLIENT_CERTIFICATE)
    );
  }

  /** Whether the program has one of the versions in `crashing`, or lacks a file that it needs. */
  crashes(program: (typeof CONTROL_PLANE_COMPONENTS)[number] | 'kubelet'): boolean {
    if (
      program === 'kube-controller-manager' &&
      !this.has(CA_CHAIN) &&
      this.text(manifestPath(program)).includes(CA_CHAIN)
    )
      return true;
    if (this.crashing.size === 0) return false;
    const version =
      program === 'kubelet' ? this.kubeletVersion.slice(1) : imageVersion(imageIn(this.text(manifestPath(program))));
    return this.crashing.has(`${program} ${version}`);
  }

  /** Whether the certificate in this file has expired. */
  hasExpired(path: string): boolean {
    const certificate = this.facts.certificates[path];
    return (
      certificate !== undefined &&
      ends.getOrInsertComputed(certificate, ({ notAfter }) => Date.parse(notAfter)) < Date.now()
    );
  }

  goBack(): void {
    this.rollback?.(this);
    this.rollback = undefined;
  }

  /** Restarts the unit's process. Its `ExecStartPre` records the current inputs. */
  start(unit: string): void {
    const now = this.facts.units[unit] ?? STOPPED;
    const startedWith = this.#recordOf(unit);
    this.#pids += 1;
    this.#setUnit(unit, {
      ...now,
      load: 'loaded',
      active: 'active',
      mainPid: this.#pids,
      ...(startedWith !== undefined && { startedWith }),
    });
    if (unit !== KUBELET_UNIT) return;
    this.hasRegistered = false;
    this.loadedKubeletConfig = this.text(KUBELET_CONFIG);
    this.kubeletVersion = `v${this.versions['/usr/local/bin/kubelet'] ?? ''}`;
  }

  stop(unit: string): void {
    const { startedWith: _gone, ...now } = this.facts.units[unit] ?? STOPPED;
    this.#setUnit(unit, { ...now, active: 'inactive', mainPid: 0 });
  }

  enable(unit: string, isEnabled = true): void {
    this.#setUnit(unit, { ...(this.facts.units[unit] ?? STOPPED), enabled: isEnabled ? 'enabled' : 'disabled' });
  }

  /** Simulates a power failure. Running scripts stop, and the memory is lost. */
  cut(): void {
    this.isUp = false;
    this.sharing = this.newLogin = undefined;
    this.memory = AT_BOOT;
    this.emptyDirectory('/run');
    this.set(SYSCTLS);
    for (const job of this.jobs) job.die();
    this.jobs = [];
    for (const unit of Object.keys(this.facts.units)) this.stop(unit);
  }

  /** Starts the machine. Settings get the values in their files, and enabled units start. */
  boot(): void {
    this.isUp = true;
    this.#boots += 1;
    this.goBack();
    for (const path of this.paths('/run/kubewright/')) this.remove(path);
    this.facts = { ...this.facts, platform: { ...this.facts.platform, bootId: `${this.name}-${this.#boots}` } };
    const settings = this.paths('/etc/sysctl.d/').flatMap((path) => [...this.text(path).matchAll(/^(\S+) = (.*)$/gm)]);
    this.set(Object.fromEntries(settings.map(([, name = '', value = '']) => [name, value])));
    const isSwitchedOff = (unit: string): boolean =>
      unit === ETCD_UNIT && this.has(ETCD_SWITCH) && this.has(manifestPath('etcd'));
    for (const [unit, { enabled }] of Object.entries(this.facts.units))
      if (enabled === 'enabled' && !isSwitchedOff(unit) && this.has(`${UNITS_DIR}/${unit}`)) this.start(unit);
  }

  /** Command line of a static pod, or an empty list if there is none or if it crashes. */
  command(component: (typeof CONTROL_PLANE_COMPONENTS)[number]): readonly string[] {
    const text = this.text(manifestPath(component));
    return text === '' || this.crashes(component)
      ? []
      : (parseYamlOnce<{ readonly spec: { readonly containers: readonly { readonly command: readonly string[] }[] } }>(
          text,
        ).spec.containers[0]?.command ?? []);
  }

  put(files: Readonly<Record<string, FileFact>>): void {
    this.facts = { ...this.facts, files: { ...this.facts.files, ...files } };
  }

  /** Copies the state of another machine with the same name. */
  becomeCopyOf(other: SimMachine): void {
    const { facts, etcdMemberId, replica, versions, directories, ledger, rollback } = other;
    Object.assign(this, { facts, etcdMemberId, replica, versions, directories, ledger, rollback });
    const { served, hasRegistered, kubeletVersion, loadedKubeletConfig, memory, jobs, lock } = other;
    Object.assign(this, { served, hasRegistered, kubeletVersion, loadedKubeletConfig, memory, jobs, lock });
    for (const digest of other.blobs) this.blobs.add(digest);
    for (const digest of other.store) this.store.add(digest);
    this.#writtenAt = new Map(other.#writtenAt);
    this.#boots = other.#boots;
    this.#pids = other.#pids;
  }

  #setUnit(unit: string, fact: UnitFact): void {
    this.facts = { ...this.facts, units: { ...this.facts.units, [unit]: fact } };
  }

  /** The record of the input files that the unit's `ExecStartPre` names, in the unit or its drop-ins. */
  #recordOf(unit: string): string | undefined {
    const definition = this.paths(`${UNITS_DIR}/${unit}`).map((path) => this.text(path));
    const [, words] =
      new RegExp(`^ExecStartPre=-${RECORD_INPUTS} ${unit} (.*)$`, 'm').exec(definition.join('\n')) ?? [];
    return words === undefined ? undefined : inputsRecord(words.split(' ').map((path) => [path, this.file(path)]));
  }

  #encryption(): EncryptionFacts {
    const digestOf = (text: string | undefined): string => (text === undefined || text === '' ? '' : sha256(text));
    const text = this.text(ENCRYPTION_CONFIG);
    return {
      keys: (encryptionKeysIn(text) ?? []).map(({ name }) => name),
      digest: digestOf(text),
      loaded: digestOf(this.memory.encryption?.text),
    };
  }
}
