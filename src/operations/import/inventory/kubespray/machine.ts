import type { Host } from '../ansible/inventory.ts';
import { resolveReferences } from '../ansible/resolve-references.ts';
import type { Dictionary, Value, Variable } from '../ansible/variable.ts';

/**
 * Defaults of Kubespray (roles/kubespray_defaults) that matter for a cluster file.
 * `kube_version` is not here, because it differs between its releases.
 */
const DEFAULTS = new Map<string, Value>([
  ['cluster_name', 'cluster.local'],
  ['dns_domain', '{{ cluster_name }}'],
  ['kube_override_hostname', '{{ inventory_hostname }}'],
  ['kube_network_plugin', 'calico'],
  ['kube_pods_subnet', '10.233.64.0/18'],
  ['kube_service_addresses', '10.233.0.0/18'],
  ['kube_proxy_mode', 'ipvs'],
  ['enable_nodelocaldns', true],
  ['metrics_server_enabled', false],
  ['etcd_deployment_type', 'host'],
]);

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
}

/** A host as Kubespray's roles see it. */
export class Machine {
  readonly name: string;
  readonly groups: ReadonlySet<string>;
  readonly #input: MachineInput;

  constructor(input: MachineInput) {
    this.name = input.host.name;
    this.groups = input.groups;
    this.#input = input;
  }

  /** The first of these variables that has a value. It counts as imported. */
  take(...names: readonly string[]): Found | undefined {
    for (const name of names) {
      const found = this.#find(name, this.#input.used);
      if (found !== undefined && found.value !== null && found.value !== '') return found;
    }
    return undefined;
  }

  /** The value of a variable that does not go into the cluster file. */
  peek(name: string): Value | undefined {
    return this.#find(name, new Set())?.value;
  }

  /** The definitions that no other one overrides. */
  effective(): readonly Variable[] {
    return [...new Map([...this.#input.dictionaries].reverse().flatMap((dictionary) => [...dictionary])).values()];
  }

  #find(name: string, used: Set<Variable>): Found | undefined {
    const lookUp = (wanted: string): Value | undefined => {
      const variable = this.#definition(wanted);
      if (variable === undefined) return this.#builtIn(wanted);
      used.add(variable);
      return variable.value;
    };
    const value = lookUp(name);
    return value === undefined
      ? undefined
      : { value: resolveReferences(value, lookUp), variable: this.#definition(name) };
  }

  #definition(name: string): Variable | undefined {
    return this.#input.dictionaries.find((dictionary) => dictionary.has(name))?.get(name);
  }

  #builtIn(name: string): Value | undefined {
    if (name === 'inventory_hostname' || name === 'ansible_host') return this.name;
    if (name === 'inventory_hostname_short') return this.name.split('.')[0];
    return name === 'inventory_dir' ? this.#input.folder : DEFAULTS.get(name);
  }
}
