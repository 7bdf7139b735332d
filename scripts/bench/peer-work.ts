import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, parseDocument, stringify } from 'yaml';
import * as z from 'zod';
import { cacheRoot } from '../../src/artifacts/cache-root.ts';
import { imagesFolder } from '../../src/artifacts/packed-artifacts.ts';
import { planSchema } from '../../src/contract/plan.ts';
import { mustKubewright } from '../../test/lab-support/kubewright.ts';
import type { Machine } from '../../test/lab-support/test-lab.ts';
import { textOf } from './floor-work.ts';
import { SOURCE } from './lab-work.ts';

/** The release of k0s with the Kubernetes of a lab's cluster file. */
const K0S_VERSION = 'v1.36.3+k0s.2';
/** A lab keeps this folder outside the overlay of the root, as it does with the data of kubewright's clusters. */
export const K0S_DATA = '/var/lib/containerd/k0s';

const labFile = z.object({
  spec: z.object({
    kubernetes: z.object({ version: z.literal(K0S_VERSION.slice(1).replace(/\+.*/, '')) }),
    network: z.object({ podCIDR: z.string(), serviceCIDR: z.string() }),
    ssh: z.object({ identityFile: z.string(), knownHostsFile: z.string() }),
  }),
});
const listed = z.object({
  artifacts: z.array(z.object({ name: z.string(), sha256: z.string().optional(), path: z.string().optional() })),
});

const ON_ALL = ['kubelet', 'containerd', 'containerd-shim-runc-v2', 'runc'];
const ON_CONTROL_PLANES = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
const CNI = ['bridge', 'loopback', 'host-local', 'portmap'];

interface Race {
  /** It has the lab's `cluster.yaml`. */
  readonly directory: string;
  readonly machines: readonly Machine[];
  /** The folder with the peer's programs. */
  readonly peer: string;
}

/**
 * Writes `k0sctl.yaml`, with the programs, the images and the flannel that kubewright would install.
 * Returns the file with the machines' host keys.
 */
export async function writePeerWork({ directory, machines, peer }: Race): Promise<string> {
  const clusterFile = join(directory, 'cluster.yaml');
  const { network, ssh } = labFile.parse(parse(await readFile(clusterFile, 'utf8'))).spec;
  const { pathOf, archive, image } = await ownArtifacts(directory);
  const [flannel, runtime] = [join(directory, 'flannel.yaml'), join(directory, 'lab.toml')];
  await writeFile(flannel, await flannelFor(clusterFile, machines[0]?.address ?? ''));
  // Lab machines may lack CAP_SYS_RESOURCE. kubewright sets the same there.
  await writeFile(runtime, "version = 3\n[plugins.'io.containerd.cri.v1.runtime']\nrestrict_oom_score_adj = true\n");
  const upload = (src: string, dstDir: string, perm = '0755'): object => ({ src, dstDir, perm });
  const programs = (names: readonly string[]): object[] => names.map((name) => upload(pathOf(name), '/usr/local/bin'));
  const hosts = machines.map(({ address, role }) => ({
    ssh: { address, user: 'root', keyPath: ssh.identityFile },
    privateAddress: address,
    dataDir: K0S_DATA,
    uploadBinary: true,
    k0sBinaryPath: join(peer, `k0s-${K0S_VERSION}`),
    role: role === 'worker' ? 'worker' : 'controller+worker',
    installFlags: [
      // With failCgroupV1 below, this lets k0s run on a host with cgroup v1.
      '--ignore-pre-flight-checks=true',
      ...(role === 'worker'
        ? []
        : ['--disable-components=konnectivity-server,autopilot,update-prober,helm,windows-node']),
    ],
    files: [
      ...programs(ON_ALL),
      ...CNI.map((name) => upload(pathOf(`cni-${name}`), '/opt/cni/bin')),
      upload(archive, `${K0S_DATA}/images`, '0644'),
      upload(runtime, '/etc/k0s/containerd.d', '0644'),
      ...(role === 'worker'
        ? []
        : [
            ...programs(ON_CONTROL_PLANES),
            { src: pathOf('etcd-patch'), dst: '/usr/local/bin/etcd', perm: '0755' },
            upload(flannel, `${K0S_DATA}/manifests/flannel`, '0644'),
          ]),
    ],
  }));
  // The image names its user, and runAsNonRoot needs a number.
  const content = stringify({
    spec: { template: { spec: { containers: [{ name: 'coredns', securityContext: { runAsUser: 65_532 } }] } } },
  });
  const patches = [
    { target: { kind: 'Deployment', name: 'coredns' }, patch: { type: 'StrategicMergePatch', content } },
  ];
  const spec = {
    telemetry: { enabled: false },
    images: {
      default_pull_policy: 'Never',
      pause: image('pause'),
      kubeproxy: image('kube-proxy'),
      coredns: image('coredns'),
      metricsserver: image('metrics-server'),
    },
    network: { provider: 'custom', ...network, coreDNS: { patches } },
    workerProfiles: [{ name: 'default', values: { failCgroupV1: false } }],
  };
  const config = { apiVersion: 'k0s.k0sproject.io/v1beta1', kind: 'ClusterConfig', metadata: { name: 'k0s' }, spec };
  const file = {
    apiVersion: 'k0sctl.k0sproject.io/v1beta1',
    kind: 'Cluster',
    metadata: { name: 'peer' },
    spec: { hosts, k0s: { version: K0S_VERSION, config } },
  };
  await writeFile(join(directory, 'k0sctl.yaml'), stringify(file, { aliasDuplicateObjects: false }));
  return ssh.knownHostsFile;
}

interface OwnArtifacts {
  readonly pathOf: (name: string) => string;
  /** The images of a node, with compressed layers, as kubewright sends them. */
  readonly archive: string;
  readonly image: (name: string) => object;
}

async function ownArtifacts(cwd: string): Promise<OwnArtifacts> {
  const { stdout } = await mustKubewright(['artifacts', 'list', ...SOURCE, '-o', 'json'], { cwd });
  const { artifacts } = listed.parse(JSON.parse(stdout));
  const named = (name: string): { path: string; sha256: string } =>
    z.object({ path: z.string(), sha256: z.string() }).parse(artifacts.find((each) => each.name === name));
  const folder = imagesFolder(cacheRoot(), named('images-node').sha256);
  const record = z.object({ copy: z.object({ images: z.array(z.object({ name: z.string() })) }) });
  const { images } = record.parse(JSON.parse(await readFile(join(folder, 'record.json'), 'utf8'))).copy;
  return {
    pathOf: (name) => named(name).path,
    archive: join(folder, 'images.tar'),
    image: (wanted) => {
      const [image, version] = images.find(({ name }) => name.includes(`/${wanted}:`))?.name.split(':') ?? [];
      return { image, version };
    },
  };
}

/**
 * Under kubewright, flannel asks the API proxy of its node. Here it asks one control plane.
 * The peer has no policy controller, which would release the pods that flannel holds for NetworkPolicies.
 */
async function flannelFor(clusterFile: string, address: string): Promise<string> {
  const file = parseDocument(await readFile(clusterFile, 'utf8'));
  file.setIn(['spec', 'network', 'policy'], 'disabled');
  await writeFile(clusterFile, file.toString());
  const { stdout } = await mustKubewright(['plan', '-f', clusterFile, ...SOURCE, '-o', 'json']);
  const plan = planSchema.parse(JSON.parse(stdout));
  const manifest = plan.steps.flatMap(({ actions }) => actions).find(({ file }) => file?.path === 'flannel.yaml');
  if (manifest?.file === undefined) throw new Error('the plan has no flannel.yaml');
  return textOf(plan, manifest.file.content)
    .replace(/value: api\.\S+\.kubewright\.internal/, `value: ${address}`)
    .replace('value: "7443"', 'value: "6443"')
    .replaceAll('imagePullPolicy: IfNotPresent', 'imagePullPolicy: Never');
}
