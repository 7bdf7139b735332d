import { hostOfServer, isAddress, isInRange, isNeutralHost } from '../../../facts/machine/addresses.ts';
import type { ProcessFact } from '../../../facts/machine/machine-facts.ts';
import { RUNTIMES } from '../../../facts/machine/programs.ts';
import { KUBE_PROXY_WORKLOAD } from '../../../facts/shared-names.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule, type AuditView } from './audit-view.ts';
import { seenMachines, type Machine } from './evidence/machine.ts';

/** kubeadm copies the proxy variables of the shell that it runs in (kubeadm, util/env.go). */
export const proxyEnvironment = defineAuditRule({
  code: 'proxy-environment',
  severity: 'warning',
  title: "components of the cluster have the proxy variables of someone's shell",
  why: 'kube-proxy and the control plane send traffic inside the cluster through that proxy, and fail if it fails. They do not reach nodes and services that were missing in NO_PROXY at that time',
  fix: 'remove the variables from the DaemonSet kube-system/kube-proxy and from the reported manifests. From now on, run kubeadm with an empty environment (env -i)',
  isRepaired: true,
  judge: (view) => {
    const workloads = Object.entries(view.cluster?.workloads ?? {}).filter(
      ([name, { environment }]) => name === KUBE_PROXY_WORKLOAD && environment.length > 0,
    );
    const manifests = seenMachines(view).flatMap(({ name, facts }) =>
      facts.manifests.flatMap((manifest) =>
        manifest.type === 'pod' && manifest.environment.length > 0
          ? [{ node: name, path: manifest.path, environment: manifest.environment }]
          : [],
      ),
    );
    const evidence = [
      ...workloads.flatMap(([name, { environment }]) =>
        environment.map((variable) => `${name}: ${variable.name}=${variable.value}`),
      ),
      ...manifests.flatMap(({ node, path, environment }) =>
        environment.map(({ name, value, line }) => `${node}: ${path}:${line}: ${name}=${value}`),
      ),
    ];
    const variables = [
      ...new Set(
        [
          ...workloads.flatMap(([, { environment }]) => environment),
          ...manifests.flatMap(({ environment }) => environment),
        ].map(({ name }) => name),
      ),
    ].sort();
    return complainOf(evidence, {
      repair: {
        kind: 'drop-environment',
        workloads: workloads.map(([name]) => name),
        manifests: manifests.map(({ node, path }) => ({ node, path })),
        variables,
      },
    });
  },
});

/** Kubespray writes such a list (`kubelet_secure_addresses`). */
export const unitAllowListStale = defineAuditRule({
  code: 'unit-allow-list-stale',
  severity: 'error',
  title: 'a unit accepts only listed machines, and a control plane is missing',
  why: 'the API server on that control plane does not reach the kubelet. Logs, exec, port-forward and metrics fail whenever that API server answers',
  fix: 'add the network of the machines as one range to IPAddressAllow of the reported unit. Then reload systemd and restart the unit',
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        Object.entries(facts.units).flatMap(([unit, { allowedAddresses }]) => missing(view, unit, allowedAddresses)),
        { node: name },
      ),
    ),
});

function missing({ controlPlanes }: AuditView, unit: string, allowed: readonly string[]): readonly string[] {
  // Ignore lists that contain only ranges, or no control plane of this cluster.
  const lists = controlPlanes.some(({ addresses }) =>
    allowed.some((entry) => isAddress(entry) && addresses.includes(entry)),
  );
  if (!lists) return [];
  const isLetIn = (address: string): boolean =>
    allowed.some((entry) => entry === address || entry === 'any' || isInRange(address, entry));
  const out = controlPlanes.filter(({ addresses }) => addresses.length > 0 && !addresses.some(isLetIn));
  return out.map(
    ({ name, addresses }) =>
      `IPAddressAllow of ${unit} lists ${allowed.filter((entry) => !isNeutralHost(entry)).join(' ')} and not ${addresses[0] ?? ''}, the address of ${name}`,
  );
}

/** Addresses of control planes or etcd members that someone wrote down for metrics. */
export const manualEndpointsStale = defineAuditRule({
  code: 'manual-endpoints-stale',
  severity: 'warning',
  title: 'a service in kube-system has an outdated list of machines',
  why: 'clients of that service, mostly monitoring, wait for a machine that is gone, or miss machines that joined later',
  fix: 'correct the endpoints of the reported service, or give the service a selector',
  judge: (view) => {
    const { departed } = view;
    return (view.cluster?.manualEndpoints ?? []).flatMap(({ name, addresses }) => {
      const listed = view.controlPlanes.filter((machine) =>
        machine.addresses.some((address) => addresses.includes(address)),
      );
      const gone = addresses.filter((address) => departed.has(address));
      const missing =
        listed.length < 2
          ? []
          : view.controlPlanes.filter((machine) => !listed.includes(machine) && machine.node?.isReady === true);
      return complainOf([
        ...gone.map(
          (address) =>
            `EndpointSlice kube-system/${name} contains ${address}, which belongs to no machine of this cluster`,
        ),
        ...missing.map(
          (machine) =>
            `EndpointSlice kube-system/${name} lists ${listed.map((each) => each.name).join(', ')} ` +
            `and not ${machine.name}`,
        ),
      ]);
    });
  },
});

const PLACES = [
  ['kube-system/calico-config', 'etcd_endpoints'],
  ['kube-system/cilium-config', 'kvstore-opt'],
] as const;
const URL = /https?:\/\/[^\s,"'}]+/g;

/** Judges network plugins that keep their state in etcd. */
export const pluginEtcdEndpoints = defineAuditRule({
  code: 'plugin-etcd-endpoints',
  severity: 'error',
  title: 'the network plugin uses etcd members that do not exist',
  why: 'pods get no network on nodes whose plugin uses the member that is gone',
  fix: 'write the client URLs of the current members into the reported ConfigMap, and restart the network plugin',
  judge: ({ cluster, members }) => {
    if (cluster === undefined || members === undefined) return [];
    const hosts = members.flatMap(({ clientURLs }) => clientURLs.map(hostOfServer));
    return PLACES.flatMap(([configMap, key]) => {
      const urls = cluster.configMaps[configMap]?.[key]?.match(URL) ?? [];
      const dead = urls.filter((url) => !hosts.includes(hostOfServer(url)) && !isNeutralHost(hostOfServer(url)));
      return complainOf(dead.map((url) => `ConfigMap ${configMap}, ${key} contains ${url}, where etcd has no member`));
    });
  },
});

/** With such a list, each new node requires a restart of the runtime on every node. */
export const runtimeNoProxyList = defineAuditRule({
  code: 'runtime-no-proxy-list',
  severity: 'warning',
  title: "a container runtime's NO_PROXY has an outdated list of machines",
  why: 'the runtime sends traffic for machines that are missing in the list through the proxy. Each change of the list requires a restart of the runtime on every machine',
  fix: "add the network of the machines as one range to NO_PROXY in the runtime's unit, and restart the runtime",
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        facts.processes.flatMap((process) => (isRuntime(process.name) ? judge(view, process) : [])),
        { node: name },
      ),
    ),
});

function isRuntime(name: string): boolean {
  const runtimes: readonly string[] = RUNTIMES;
  return runtimes.includes(name);
}

function judge(view: AuditView, { name, environment = {} }: ProcessFact): readonly string[] {
  const value = environment['NO_PROXY'] ?? environment['no_proxy'] ?? '';
  const entries = value.split(',').map((entry) => entry.trim());
  const isListed = ({ addresses }: Machine): boolean => addresses.some((address) => entries.includes(address));
  const listed = view.machines.filter(isListed);
  const { departed } = view;
  const gone = entries.filter((entry) => isAddress(entry) && departed.has(entry));
  // A single address may belong to a registry. Only a list of machines can be outdated.
  const isCovered = ({ addresses }: Machine): boolean =>
    addresses.some((address) => entries.some((entry) => isInRange(address, entry)));
  const missing = listed.length < 2 ? [] : view.machines.filter((machine) => !isListed(machine) && !isCovered(machine));
  return [
    ...gone.map((entry) => `NO_PROXY of ${name} lists ${entry}, which belongs to no machine of this cluster`),
    ...missing.map((machine) => `NO_PROXY of ${name} lists ${listed.length} machines and not ${machine.name}`),
  ];
}
