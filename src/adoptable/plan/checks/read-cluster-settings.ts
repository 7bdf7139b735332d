import * as z from 'zod';
import { PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { USUAL_KEY_TYPE, USUAL_PERIOD } from '../../../model/certificates.ts';
import { canonicalIPv6, fittingIpv6Prefix, isIPv6Address } from '../../../model/ipv6.ts';
import { canonicalRanges } from '../../../model/dual-stack.ts';
import { RELEASE_PATTERN } from '../../../model/kubernetes-version.ts';
import { addressInRange, isIPv4Address, NODE_POD_RANGE_PREFIX, parseRange } from '../../../model/ranges.ts';
import { readYaml } from '../../../facts/read-yaml.ts';
import { plainVersion } from '../../../util/plain-version.ts';
import { controlPlanesOf, podOf, runningFlag, type FoundCluster, type FoundNode } from '../found-cluster.ts';
import type { Notes } from './notes.ts';
import { readRenewal } from './read-renewal.ts';

const configuration = z.looseObject({
  kubernetesVersion: z.string(),
  clusterName: z.string().default('kubernetes'),
  controlPlaneEndpoint: z.string().default(''),
  imageRepository: z.string().default('registry.k8s.io'),
  encryptionAlgorithm: z.string().default(USUAL_KEY_TYPE),
  certificateValidityPeriod: z.string().default(USUAL_PERIOD),
  featureGates: z.record(z.string(), z.boolean()).default({}),
  networking: z.object({
    podSubnet: z.string().default('').transform(canonicalRanges),
    serviceSubnet: z.string().transform(canonicalRanges),
    dnsDomain: z.string().default('cluster.local'),
  }),
});

/** kubeadm's ClusterConfiguration, as far as the flags do not show it. */
export type FoundConfiguration = z.infer<typeof configuration>;

export function configurationOf({ facts }: Pick<FoundCluster, 'facts'>): FoundConfiguration | undefined {
  return configuration.safeParse(
    readYaml(facts.configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration'] ?? ''),
  ).data;
}

const CONTROL_PLANE_TAINT = 'node-role.kubernetes.io/control-plane';

/** Reads the version, the network and the names of the cluster. */
export function readClusterSettings(found: FoundCluster, held: FoundConfiguration, notes: Notes): void {
  readVersion(found, held, notes);
  readNetwork(found, held, notes);
  readNames(found, held, notes);
  const gates = Object.keys(held.featureGates);
  if (gates.length > 0)
    notes.reject('adopt-setting', `kubeadm-config has the feature gates ${gates.join(', ')}`, {
      fix: 'remove them there: kubectl -n kube-system edit configmap kubeadm-config',
    });
  if (held.imageRepository !== 'registry.k8s.io')
    notes.converts(
      `new nodes and upgrades use images named registry.k8s.io, not ${held.imageRepository}. kubewright brings them to the nodes`,
    );
  const keyType = held.encryptionAlgorithm;
  notes.set(['spec', 'controlPlane', 'keyType'], keyType === USUAL_KEY_TYPE ? undefined : keyType);
  readRenewal(found, held.certificateValidityPeriod, notes);
  notes.converts('super-admin.conf and bootstrap-kubelet.conf are deleted. --undo does not bring them back');
  const isTainted = controlPlanesOf(found).map(
    ({ name }) => found.facts.nodes[name]?.taints.some(({ key }) => key === CONTROL_PLANE_TAINT) === true,
  );
  notes.set(['spec', 'controlPlane', 'schedulable'], isTainted.includes(true) ? undefined : true);
  if (!isTainted.includes(true))
    notes.converts(
      'control planes keep running applications, and also serve load balancers. --undo leaves that as it is',
    );
  notes.keeps('labels and taints that the cluster file does not name');
}

function readVersion(found: FoundCluster, held: FoundConfiguration, notes: Notes): void {
  const version = plainVersion(found.facts.version);
  const others = [
    ['kubeadm-config', held.kubernetesVersion],
    ...found.nodes.map(
      ({ name }) => [`the kubelet of ${name}`, found.facts.nodes[name]?.kubeletVersion ?? version] as const,
    ),
    ...controlPlanesOf(found).map(
      (node) =>
        [
          `the API server of ${node.name}`,
          new RegExp(`:(v${RELEASE_PATTERN})(@|$)`).exec(podOf(node, 'apiServer')?.containers[0]?.image ?? '')?.[1] ??
            version,
        ] as const,
    ),
  ].filter(([, other]) => plainVersion(other) !== version);
  for (const [what, other] of others)
    notes.reject('adopt-version', `${what} has ${other}, and the cluster ${version}`, {
      fix: 'finish the upgrade with the tool that has started it',
    });
  notes.set(['spec', 'kubernetes', 'version'], version);
}

function readNetwork(
  found: FoundCluster,
  { networking: { podSubnet, serviceSubnet, dnsDomain } }: FoundConfiguration,
  notes: Notes,
): void {
  const [first] = controlPlanesOf(found);
  const [podCIDR = '', ipv6Pods] = podSubnet.split(',');
  const [serviceCIDR = '', ipv6Services] = serviceSubnet.split(',');
  const hasSameFamilies = (ipv6Pods === undefined) === (ipv6Services === undefined);
  const isUsable = parseRange(podCIDR) !== undefined && parseRange(serviceCIDR) !== undefined && hasSameFamilies;
  if (podSubnet === '')
    notes.reject('adopt-network', 'kubeadm-config has no podSubnet', {
      fix: 'write your pod CIDR there, and as clusterCIDR into ConfigMap kube-proxy',
    });
  else if (!isUsable)
    notes.reject('adopt-network', `the CIDRs are ${podSubnet} and ${serviceSubnet}`, {
      why: "etcd, the API servers and the nodes' proxies of kubewright use IPv4",
      fix: 'adopt takes IPv4, and dual stack with IPv4 first for both pods and services. Build a new cluster',
    });
  checkPlugin(found, notes);
  if (!isUsable) return;
  const prefix = first && nodePrefixOf(first, podCIDR);
  notes.set(['spec', 'network'], {
    plugin: 'none',
    podCIDR,
    serviceCIDR,
    ...ipv6Of(first, ipv6Pods, ipv6Services),
    ...(prefix !== undefined && prefix !== NODE_POD_RANGE_PREFIX && { nodePodPrefix: prefix }),
  });
  readIpv6Addresses(found, ipv6Pods !== undefined, notes);
  leaveAddons(notes, {
    domain: dnsDomain,
    address: first?.survey.dnsAddresses?.find(isIPv4Address) ?? addressInRange(serviceCIDR, 10),
  });
}

/** The default size of Calico's blocks. */
const BLOCK_PREFIX = 26;
/** The controller manager splits a range into at most 2^16 parts. */
const MOST_NODE_BITS = 16;

/**
 * If the network plugin assigns the addresses, the parts only limit the number of nodes.
 * Parts of /24 would limit Kubespray's /18 to 64 nodes, and cannot change later.
 */
function nodePrefixOf(node: FoundNode, podSubnet: string): number {
  const flag = (name: string): string | undefined => runningFlag(node, 'kube-controller-manager', name);
  const isUnused = flag('allocate-node-cidrs')?.toLowerCase() === 'false';
  const usual = isUnused
    ? Math.min(BLOCK_PREFIX, (parseRange(podSubnet)?.prefix ?? 0) + MOST_NODE_BITS)
    : NODE_POD_RANGE_PREFIX;
  return Number(flag('node-cidr-mask-size-ipv4') ?? flag('node-cidr-mask-size') ?? usual);
}

function ipv6Of(node: FoundNode | undefined, podCIDR: string | undefined, serviceCIDR: string | undefined): object {
  if (node === undefined || podCIDR === undefined) return {};
  const flag = runningFlag(node, 'kube-controller-manager', 'node-cidr-mask-size-ipv6');
  return { ipv6: { podCIDR, serviceCIDR, nodePodPrefix: Number(flag ?? fittingIpv6Prefix(podCIDR)) } };
}

function readIpv6Addresses({ nodes, facts }: FoundCluster, isDual: boolean, notes: Notes): void {
  for (const { name } of nodes)
    notes.set(['ipv6Address'], isDual ? facts.nodes[name]?.internalIPs.find(isIPv6Address) : undefined, name);
}

/**
 * `import` also writes for a new cluster, where kubewright runs these itself.
 * Here they would come in addition to the old ones.
 */
function leaveAddons(notes: Notes, dns: { readonly domain: string; readonly address: string | undefined }): void {
  notes.set(['spec', 'addons', 'metricsServer'], { enabled: false });
  for (const preset of ['loadBalancer', 'storage']) notes.set(['spec', 'addons', preset], undefined);
  // It came from the addresses of the load balancer.
  notes.set(['spec', 'addons', 'gateway', 'address'], undefined);
  notes.set(['spec', 'endpoint', 'virtualAddress'], undefined);
  notes.set(['spec', 'dns'], { provider: 'none', ...dns });
  // `readKubelets` looks for this key.
  notes.set(['spec', 'dns', 'address'], dns.address);
  notes.keeps('the network plugin, CoreDNS, DNS caches on the nodes, metrics-server and all other add-ons');
}

/**
 * Names that people may use stay in the certificates, also in those of later control planes.
 * The name of a control plane stays only in its own.
 */
function readNames(found: FoundCluster, { controlPlaneEndpoint, networking }: FoundConfiguration, notes: Notes): void {
  const certificates = controlPlanesOf(found).flatMap(
    ({ host }) => host.certificates[`${PKI_DIR}/apiserver.crt`] ?? [],
  );
  const ofControlPlanes = controlPlanesOf(found).flatMap(({ name, address: own, host }) => [
    name,
    // Some clouds give it the prefix 32, which floating addresses have too.
    own,
    host.identity.hostname,
    ...(found.facts.nodes[name]?.internalIPs ?? []),
    ...host.addresses.flatMap(({ address, isFloating }) => (isFloating === true ? [] : [address])),
  ]);
  const ofKubeadm = [
    'kubernetes',
    'kubernetes.default',
    'kubernetes.default.svc',
    `kubernetes.default.svc.${networking.dnsDomain}`,
  ];
  const [services = ''] = networking.serviceSubnet.split(',');
  const service = parseRange(services) && addressInRange(services, 1);
  // What a worker reports about itself must not decide the names of the API servers.
  const listed = found.nodes.flatMap(({ name, address }) => [name, address]);
  const isOfNode = (name: string): boolean =>
    listed.includes(name) ||
    ofControlPlanes.some((own) => name === own || (!isIPv4Address(own) && name.startsWith(`${own}.`)));
  const names = certificates
    .flatMap((each) => [...each.names, ...each.addresses.map(canonicalIPv6)])
    // An earlier adoption or `audit --fix` has added the name of an endpoint.
    .filter((name) => !name.endsWith('.kubewright.internal'))
    .filter((name) => name === '127.0.0.1' || !(isOfNode(name) || ofKubeadm.includes(name) || name === service));
  notes.set(['spec', 'controlPlane', 'certSANs'], [...new Set(names)].toSorted());
  if (
    certificates.some(
      ({ addresses }) => controlPlanesOf(found).filter(({ address }) => addresses.includes(address)).length > 1,
    )
  )
    notes.converts(
      'the certificate of each API server loses the names and addresses of the other control planes. --undo does not bring them back',
    );
  notes.converts(
    `nodes reach the API through a proxy of their own${controlPlaneEndpoint === '' ? '' : `, not through ${controlPlaneEndpoint}`}. Your kubeconfigs keep working`,
  );
}

function checkPlugin(found: FoundCluster, notes: Notes): void {
  const [first] = controlPlanesOf(found);
  if (first?.survey.pluginUsesEtcd === true)
    notes.reject('adopt-network', 'the network plugin keeps its data in etcd', {
      why: 'it would not follow when members or their CA change',
      fix: 'move its data to the Kubernetes API',
    });
  if (first !== undefined && first.survey.pluginUsesEtcd === undefined)
    notes.reject('adopt-health', `${first.name} could not read the settings of the network plugin`);
}
