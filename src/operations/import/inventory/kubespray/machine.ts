import type { Host } from '../ansible/inventory.ts';
import { resolveReferences } from '../ansible/resolve-references.ts';
import { isTrue, isUnknown, type Dictionary, type Place, type Value, type Variable } from '../ansible/variable.ts';
import { DEFAULT_VALUES } from './default-values.ts';
import { isDefault } from './is-default.ts';

/**
 * Variables whose default goes into the file, because that of kubewright differs. Any other default reads as unset,
 * also if the inventory spells it out. `adopt` must replace each of these keys with the value of the running cluster.
 */
const IMPLIED = new Set([
  'cluster_name',
  'dns_domain',
  'kube_network_plugin',
  'kube_pods_subnet',
  'kube_service_addresses',
  'kube_proxy_mode',
  'metrics_server_enabled',
  'etcd_heartbeat_interval',
  'etcd_election_timeout',
  'etcd_snapshot_count',
  'etcd_compaction_retention',
  'kube_controller_node_monitor_grace_period',
  'kube_controller_manager_bind_address',
  'kube_scheduler_bind_address',
  'enable_nodelocaldns',
  'dns_cpu_requests',
  'dns_memory_requests',
  'dns_memory_limit',
]);

export const DUAL_STACK_SWITCHES = ['ipv6_stack', 'enable_dual_stack_networks'];

/** The value of a variable for one host, or a part of it. */
export interface Found {
  readonly value: Value;
  /** Absent for a default. */
  readonly variable?: Variable | undefined;
  /** The key or item of the variable. */
  readonly part?: string;
}

interface MachineInput {
  readonly host: Host;
  readonly groups: ReadonlySet<string>;
  /** Earlier ones have precedence. */
  readonly dictionaries: readonly Dictionary[];
  /** Absolute path of the inventory's folder. */
  readonly folder: string;
  /** Gets every variable that is read for the cluster file. */
  readonly used: Set<Variable>;
  /** Gets every variable that `take` passes over for an earlier name. */
  readonly shadowed: Set<Variable>;
  /** Receives the name of each variable that could go into the cluster file. */
  readonly onAsked?: ((name: string) => void) | undefined;
}

/** A host as Kubespray's roles see it. */
export class Machine {
  readonly name: string;
  readonly groups: ReadonlySet<string>;
  readonly place: Place;
  readonly #input: MachineInput;
  #unknownReads = 0;

  constructor(input: MachineInput) {
    this.name = input.host.name;
    this.place = input.host.place;
    this.groups = input.groups;
    this.#input = input;
  }

  /** The first of these variables that has a value. It counts as imported. */
  take(...names: readonly string[]): Found | undefined {
    for (const name of names) this.#input.onAsked?.(name);
    for (const [index, name] of names.entries()) {
      const found = this.#find(name, this.#input.used);
      if (found === undefined || found.value === null || found.value === '') continue;
      for (const later of names.slice(index + 1)) {
        const variable = this.definition(later);
        if (variable !== undefined) this.#input.shadowed.add(variable);
      }
      return found;
    }
    return undefined;
  }

  /** The value of a variable that does not go into the cluster file. */
  peek(name: string): Value | undefined {
    return this.#read(name)?.value;
  }

  /** Undefined if the answer rests on a variable whose value only Ansible knows. */
  answer(question: (node: Machine) => boolean): boolean | undefined {
    const before = this.#unknownReads;
    const answer = question(this);
    return this.#unknownReads === before ? answer : undefined;
  }

  /** For a value that another setting needs. */
  takeOrDefault(name: string): Found | undefined {
    const value = DEFAULT_VALUES.get(name) ?? null;
    return this.take(name) ?? (value === null ? undefined : { value });
  }

  /** Whether a switch is on, in the inventory or by default. */
  isOn(name: string): boolean {
    return isTrue(this.peek(name) ?? DEFAULT_VALUES.get(name));
  }

  /** The same, and a switch that is on counts as imported. */
  takeSwitch(name: string): boolean {
    this.#input.onAsked?.(name);
    return this.isOn(name) && this.takeOrDefault(name) !== undefined;
  }

  /** Whether only Ansible knows the value. */
  isUnknown(name: string): boolean {
    return isUnknown(this.peek(name));
  }

  /** Whether the inventory gives the variable another value than Kubespray's default. */
  isChanged(name: string): boolean {
    return this.#read(name)?.variable !== undefined;
  }

  hasPlugin(name: string): boolean {
    return this.peek('kube_network_plugin') === name;
  }

  hasContainerd(): boolean {
    return !this.isChanged('container_manager') || this.isUnknown('container_manager');
  }

  hasIpv6(): boolean {
    return isTrue(this.peek('ipv6_stack') ?? this.peek('enable_dual_stack_networks'));
  }

  /** The definitions that no other one overrides. */
  effective(): readonly Variable[] {
    return [...new Map([...this.#input.dictionaries].reverse().flatMap((dictionary) => [...dictionary])).values()];
  }

  #read(name: string): Found | undefined {
    const found = this.#find(name, new Set());
    if (isUnknown(found?.value)) this.#unknownReads += 1;
    return found;
  }

  #find(name: string, used: Set<Variable>): Found | undefined {
    const lookUp = (wanted: string): Value | undefined => {
      const other = this.definition(wanted);
      if (other !== undefined) used.add(other);
      return other?.value ?? this.#builtIn(wanted) ?? DEFAULT_VALUES.get(wanted) ?? undefined;
    };
    const variable = this.definition(name);
    if (variable !== undefined && !isDefault(variable)) {
      used.add(variable);
      const value = resolveReferences(variable.value, lookUp);
      if (!isDefault({ name, value })) return { value, variable };
    }
    const builtIn = this.#builtIn(name);
    return builtIn === undefined ? undefined : { value: resolveReferences(builtIn, lookUp) };
  }

  definition(name: string): Variable | undefined {
    return this.#input.dictionaries.find((dictionary) => dictionary.has(name))?.get(name);
  }

  #builtIn(name: string): Value | undefined {
    if (['inventory_hostname', 'ansible_host', 'kube_override_hostname'].includes(name)) return this.name;
    if (name === 'inventory_hostname_short') return this.name.split('.')[0];
    if (name === 'inventory_dir') return this.#input.folder;
    return IMPLIED.has(name) ? DEFAULT_VALUES.get(name) : undefined;
  }
}
