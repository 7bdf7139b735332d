import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { etcdBridgeArtifacts, uploadArtifacts } from '../../src/artifacts/artifact.ts';
import { readIndex } from '../../src/artifacts/bundle-index.ts';
import { digestFrom } from '../../src/artifacts/upstream/fetch-file.ts';
import { publishedEtcd } from '../../src/artifacts/upstream/published-file.ts';
import { RegistryClient, tagOf } from '../../src/artifacts/upstream/registry-client.ts';
import { endpointsOf, publicSites } from '../../src/artifacts/upstream/sites.ts';
import { architectures } from '../../src/catalogue/architectures.ts';
import { releases } from '../../src/catalogue/catalogue.ts';
import { isCandidate } from '../../src/model/kubernetes-version.ts';
import { imageDigests } from '../../src/catalogue/image-digests.ts';
import { artifactLockSchema } from '../../src/contract/artifact-lock.ts';
import { pollUntil } from '../../src/util/poll.ts';
import { FROM_PUBLISHERS } from '../lab-support/downloading-workstation.ts';
import { kubewright, mustKubewright, start } from '../lab-support/kubewright.ts';
import { cachedKubectl } from '../lab-support/operator-kubectl.ts';
import { readmeCommands } from '../lab-support/readme-commands.ts';
import { read } from '../lab-support/on-machine.ts';
import { etcdMembers } from '../lab-support/etcd.ts';
import { nodesOf, podsOf } from '../lab-support/cluster-objects.ts';
import { EvidenceFolder } from '../lab-support/predictions/evidence-folder.ts';
import { verdictsOf } from '../lab-support/predictions/verdicts.ts';
import { BY_SUDO } from '../lab-support/shared-settings.ts';
import { SUDO_USER } from '../lab-support/sudo-users.ts';
import {
  KEPT_IN,
  deployedCluster,
  isControlPlane,
  operatorOf,
  sharedCluster,
  sharedFile,
  whyNotDeployed,
} from '../lab-support/shared-cluster.ts';

/** The kubelet checks a static pod 10 s after its start, and then again. */
const READY_DEADLINE_MS = 30_000;

/** One command turns bare machines into a healthy cluster. */
describe('apply on bare machines', () => {
  beforeAll(() => {
    const { applySeconds, labSeconds, roundTrips } = deployedCluster();
    console.log(
      `machines after ${labSeconds.toFixed(1)} s, cluster after ${applySeconds.toFixed(1)} s more; ` +
        `remote commands: ${JSON.stringify(roundTrips)}`,
    );
  });

  it('ends with 0', () => {
    const cluster = deployedCluster();
    expect(cluster.applyExitCode, whyNotDeployed(cluster)).toBe(0);
    expect(sharedFile(cluster, 'events').trimEnd().split('\n').at(-1)).toContain('"result":"succeeded"');
  });

  // Each test fails after a mismatch. This one fails if nothing is compared. A kept cluster has no evidence.
  it.skipIf(KEPT_IN !== undefined)('leaves what its steps predict, on the nodes and in the cluster', () => {
    const verdicts = new EvidenceFolder().all().flatMap(verdictsOf);
    const confirmed = verdicts.filter(({ result }) => result === 'confirmed').map(({ kind }) => kind);
    expect(confirmed).toEqual(expect.arrayContaining(['file', 'unit', 'images', 'kubeadm-join', 'objects']));
  });

  it('makes every machine a Ready node under its own name and address', async () => {
    const cluster = sharedCluster();
    const nodes = await nodesOf(await operatorOf(cluster));
    const expected = cluster.machines.map(({ name, address, role }) => ({
      name,
      addresses: [address],
      isReady: true,
      isControlPlane: role === 'control-plane',
    }));
    expect(
      nodes.map(({ name, addresses, isReady, isControlPlane: isMember }) => ({
        name,
        addresses,
        isReady,
        isControlPlane: isMember,
      })),
    ).toEqual(expected);
  });

  it('leaves every pod running, and ready as soon as its kubelet has asked it', async () => {
    const operator = await operatorOf(sharedCluster());
    const pods = await podsOf(operator);
    expect(pods.filter(({ phase }) => phase !== 'Running')).toEqual([]);
    expect(pods.length).toBeGreaterThanOrEqual(20);
    const unready = async () => (await podsOf(operator)).filter(({ isReady }) => !isReady).map(({ name }) => name);
    await pollUntil(async () => ((await unready()).length === 0 ? true : undefined), {
      what: 'every pod to be ready',
      deadlineMs: READY_DEADLINE_MS,
    });
  });

  it('took one machine as a user who becomes root with sudo', async () => {
    const machine = sharedCluster().machines.find(({ name }) => name === BY_SUDO)!;
    const commands = await read(
      machine,
      `journalctl --quiet --no-pager _COMM=sudo | grep -c '${SUDO_USER} : .*USER=root.*COMMAND=' || :`,
    );
    expect(Number(commands)).toBeGreaterThan(0);
  });

  it('starts the pod network once on every node: it waits for no rule of kube-proxy', async () => {
    const pods = await podsOf(await operatorOf(sharedCluster()), 'kube-flannel');
    expect(
      pods.map(({ node, restarts }) => ({ node, restarts })).toSorted((a, b) => (a.node < b.node ? -1 : 1)),
    ).toEqual(
      sharedCluster()
        .machines.map(({ name }) => ({ node: name, restarts: 0 }))
        .toSorted((a, b) => (a.node < b.node ? -1 : 1)),
    );
  });

  it.each(['coredns', 'metrics-server'])('runs two replicas of %s on different nodes', async (name) => {
    const pods = (await podsOf(await operatorOf(sharedCluster()))).filter((pod) => pod.name.startsWith(`${name}-`));
    expect(new Set(pods.map(({ node }) => node)).size).toBe(2);
  });

  it('makes etcd of one voting member for each control plane, named as the node', async () => {
    const { machines } = sharedCluster();
    const controlPlanes = machines.filter(isControlPlane);
    const members = await etcdMembers(controlPlanes[0]!);
    const expected = controlPlanes.map(({ name, address }) => ({
      name,
      peerURLs: [`https://${address}:2380`],
      isLearner: false,
    }));
    expect(members.map(({ name, peerURLs, isLearner }) => ({ name, peerURLs, isLearner }))).toEqual(expected);
  });

  it('shows its nodes with the last command of the README', async () => {
    const cluster = sharedCluster();
    const { stdout } = await start(await cachedKubectl(cluster.directory), readmeCommands().kubectl, {
      cwd: cluster.directory,
    }).ended;
    expect([...stdout.matchAll(/^(\S+) +Ready /gm)].map(([, name]) => name)).toEqual(
      cluster.machines.map(({ name }) => name),
    );
  });

  it('is downloaded, because the servers answer', () => {
    expect(sharedFile(sharedCluster(), 'planErrors')).toMatch(
      /source upstream: its servers are reachable[^]*kubelet: downloading: /,
    );
  });

  it.skipIf(FROM_PUBLISHERS)('is downloaded despite every kind of fault', () => {
    const cluster = sharedCluster();
    expect(Object.keys(cluster.faults).sort()).toEqual(['429', '503', 'cut', 'expired', 'reset']);
    expect(sharedFile(cluster, 'planErrors')).toContain('answered with status 503; next attempt in');
  });

  it('has the same bytes as a bundle of its files, and they are written down next to the cluster file', async () => {
    const { clusterFile, directory } = sharedCluster();
    const bundle = join(directory, 'bundle');
    await mustKubewright(['artifacts', 'bundle', '-o', bundle, '-f', clusterFile, '--link', '--no-packages']);
    const lock = artifactLockSchema.parse(JSON.parse(await readFile(clusterFile.replace(/yaml$/, 'lock'), 'utf8')));
    const { artifacts } = await readIndex(bundle);
    const locked = lock.artifacts.map(({ name, sha256 }) => `${name} ${sha256}`);
    // Only an upgrade needs another etcd, and this cluster uploads no snapshots.
    const unused: readonly string[] = [...etcdBridgeArtifacts, ...uploadArtifacts];
    expect(lock.source).toBe('upstream');
    expect(locked).toEqual(
      artifacts.filter(({ name }) => !unused.includes(name)).map(({ name, sha256 }) => `${name} ${sha256}`),
    );
    await mustKubewright(['plan', '-f', clusterFile, '--source', `bundle:${bundle}`, '--exit-code']);
  });

  it("runs its pods with the lab's timer slack", async () => {
    const [machine] = sharedCluster().machines.filter(isControlPlane);
    expect(await read(machine!, 'cat "/proc/$(pgrep -xo etcd)/timerslack_ns"')).toBe('4000000\n');
  });

  it('creates kube-proxy with its defaults, so that no pod of it was replaced', async () => {
    const [machine] = sharedCluster().machines.filter(isControlPlane);
    const get = 'kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get';
    const requests =
      'jsonpath={.items[*].data.spec.template.spec.containers[0].resources.requests.cpu}:{.items[*].revision}';
    expect(await read(machine!, `${get} controllerrevisions -l k8s-app=kube-proxy -o '${requests}'`)).toBe('100m:1');
    const stored = await read(machine!, `${get} configmap kubeadm-config -o jsonpath={.data.ClusterConfiguration}`);
    expect(stored).toContain('proxy: {}');
  });

  it('leaves no bootstrap token', async () => {
    const [machine] = sharedCluster().machines.filter(isControlPlane);
    expect(await read(machine!, 'kubeadm --kubeconfig /etc/kubernetes/admin.conf token list')).toBe('');
  });

  it('is confirmed by verify', async () => {
    const { exitCode, stdout, stderr } = await kubewright(['verify', '-f', sharedCluster().clusterFile]);
    expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
  });
});

// Only `make test-publishers` has these tests.
describe.each(FROM_PUBLISHERS ? [publicSites] : [])('the catalogue has the digest of the publisher', (sites) => {
  const asking = { signal: new AbortController().signal };

  it.each(Object.entries(imageDigests))('for %s', async (name, digest) => {
    const registry = new RegistryClient(name, endpointsOf(sites, name)[0]!, asking);
    expect((await registry.tagged(tagOf(name))).digest).toBe(digest);
  });

  it.each(releases.filter(({ kubernetes }) => !isCandidate(kubernetes)))(
    'for etcd $versions.etcd',
    async ({ versions }) => {
      for (const architecture of architectures) {
        const file = publishedEtcd(versions.etcd, { os: 'linux', architecture }, sites);
        expect(await digestFrom(file.sumsUrl, file, asking)).toBe(file.sha256);
      }
    },
  );
});
