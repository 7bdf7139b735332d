import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { parse } from 'smol-toml';
import { expect, it, onTestFinished } from 'vitest';
import { SERVING_LINE } from '../../src/actions/kinds/runtime-restarted.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { release } from '../../src/catalogue/catalogue.ts';
import { CONTAINERD_CONFIG, DROP_INS_DIR, OWN_DROP_IN } from '../../src/facts/machine/runtime-config.ts';
import { registryCaPath } from '../../src/facts/machine/system-files.ts';
import { systemOf, type Cluster } from '../../src/model/cluster.ts';
import { ALL_FEATURES } from '../../src/model/features.ts';
import { hostsToml, registryPath } from '../../src/planners/files/registries.ts';
import { runtimeFiles } from '../../src/planners/files/runtime.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { loadCluster } from '../../src/spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../src/spec/testing/cluster-texts.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { selfSigned } from '../lab-support/openssl.ts';
import { Daemons } from '../lab-support/daemons.ts';

const scratch = scratchDirectory();

function clusterWith(spec: string): Cluster {
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.cluster;
}

/** Starts containerd with the files that a node gets, below one directory. Returns functions that ask it. */
async function startWith(name: string, { nodes, wide }: Cluster, more: Readonly<Record<string, string>> = {}) {
  const top = join(scratch, name);
  const socket = join(top, 'c.sock');
  const [main] = runtimeFiles(
    'registry.k8s.io/pause:3.10',
    {},
    { platform: { hasCapSysResource: false, openFilesHardLimit: 1024 } },
    ALL_FEATURES,
  );
  const apart = `version = 3\nroot = '${top}/root'\nstate = '${top}/state'\n\
disabled_plugins = ['io.containerd.nri.v1.nri']\n[grpc]\naddress = '${socket}'
[plugins.'io.containerd.internal.v1.opt']\npath = '${top}/opt'\n[plugins.'io.containerd.cri.v1.images']\n\
snapshotter = 'native'\n[plugins.'io.containerd.cri.v1.runtime'.cni]\nconf_dir = '${top}/cni'\n`;
  const files = {
    [CONTAINERD_CONFIG]: main!.text,
    [`${DROP_INS_DIR}/00-test.toml`]: apart,
    [OWN_DROP_IN]: systemOf(nodes[0]!).containerdConfig ?? 'version = 3\n',
    ...Object.fromEntries(
      wide.registries.map((each) => [
        registryPath(each.name),
        hostsToml(each, wide)
          .filter((part) => typeof part === 'string')
          .join(''),
      ]),
    ),
    ...Object.fromEntries(wide.registries.map((each) => [registryCaPath(each.name), each.ca ?? ''])),
    ...more,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(top + path), { recursive: true });
    writeFileSync(top + path, text.replaceAll('/etc/', `${top}/etc/`));
  }
  const artifacts = await ensureArtifacts(release('1.36.3'), ['containerd', 'ctr', 'crictl'], {
    signal: new AbortController().signal,
  });
  const daemons = new Daemons();
  const runtime = daemons.start(artifacts.get('containerd')!.path, ['-c', top + CONTAINERD_CONFIG]);
  onTestFinished(() => runtime.stop('SIGTERM').then(() => daemons.stopAll()));
  const plugins = async (): Promise<string | undefined> =>
    (await runProgram(artifacts.get('ctr')!.path, ['-a', socket, 'plugins', 'ls'], { expect: 'any' })).stdout ||
    undefined;
  return {
    isServing: new RegExp(SERVING_LINE, 'm').test(
      await daemons.pollUntil(plugins, { what: 'containerd to answer', deadlineMs: 60_000 }),
    ),
    dump: async () =>
      (await runProgram(artifacts.get('containerd')!.path, ['-c', top + CONTAINERD_CONFIG, 'config', 'dump'])).stdout,
    crictl: (...words: readonly string[]) =>
      runProgram(
        artifacts.get('crictl')!.path,
        ['-t', '30s', '-r', `unix://${socket}`, '-i', `unix://${socket}`, ...words],
        { expect: 'any' },
      ),
  };
}

it('containerd merges the main file, the settings of the cluster file and a drop-in of other software', async () => {
  const cluster = clusterWith(`containerd:
  dataDir: /var/tmp/data
  runtimes: { fast: { options: { BinaryName: /usr/bin/crun } } }
  config: "plugins.'io.containerd.cri.v1.runtime' = { enable_unprivileged_ports = false, \
max_container_log_line_size = 4096 }"`);
  const dropIn = systemOf(cluster.nodes[0]!).containerdConfig!.replace('/var/tmp/data', join(scratch, 'data'));
  const gpu =
    "version = 3\n[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.gpu]\n" +
    "runtime_type = 'io.containerd.runc.v2'\n";
  const { isServing, crictl } = await startWith('merged', cluster, {
    [OWN_DROP_IN]: dropIn,
    [`${DROP_INS_DIR}/99-gpu.toml`]: gpu,
  });
  expect(isServing).toBe(true);
  expect(JSON.parse((await crictl('info')).stdout)).toMatchObject({
    config: {
      containerdRootDir: join(scratch, 'data'),
      enableUnprivilegedPorts: false,
      maxContainerLogLineSize: 4096,
      restrictOOMScoreAdj: true,
      containerd: {
        runtimes: {
          runc: { options: { SystemdCgroup: true } },
          fast: { options: { BinaryName: '/usr/bin/crun', SystemdCgroup: true } },
          gpu: {},
        },
      },
    },
  });
});

it('containerd syncs unpacked layers, also with other settings of the same plugin', async () => {
  const config = "plugins.'io.containerd.transfer.v1.local' = { enforce_destination_policy = false }";
  const { isServing, dump } = await startWith('synced', clusterWith(`containerd: { config: "${config}" }`));
  expect(isServing).toBe(true);
  expect(parse(await dump())['plugins']).toMatchObject({
    'io.containerd.service.v1.diff-service': { sync_fs: true, default: ['walking'] },
    'io.containerd.transfer.v1.local': { sync_fs: true, enforce_destination_policy: false },
  });
});

it('containerd starts with a missing default runtime, and the check notices that it does not serve', async () =>
  expect((await startWith('broken', clusterWith('containerd: { defaultRuntime: missing }'))).isServing).toBe(false));

it('containerd trusts a private CA for its own host, and for no other', async () => {
  const [key, cert] = [join(scratch, 'key.pem'), join(scratch, 'cert.pem')];
  selfSigned('/CN=registry', { key, certificate: cert, names: 'IP:127.0.0.1' });
  const asked = new Set<string>();
  const listen = async (): Promise<string> => {
    const server = createServer(
      { key: readFileSync(key), cert: readFileSync(cert) },
      ({ url = '' }, response) => void (asked.add(url.split('/')[2] ?? ''), response.writeHead(404).end()),
    );
    onTestFinished(() => server.close().closeAllConnections());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  const [trusted, other] = [await listen(), await listen()];
  // containerd checks no certificate of a registry on loopback, but it checks those of mirrors.
  const registries = {
    [trusted]: { ca: readFileSync(cert, 'utf8') },
    '127.0.0.1:1': { mirrors: [`https://${trusted}`] },
    '127.0.0.1:2': { mirrors: [`https://${other}`] },
  };
  const { crictl } = await startWith('ca', clusterWith(`registries: ${JSON.stringify(registries)}`));
  for (const image of ['127.0.0.1:1/mirrored', '127.0.0.1:2/untrusted']) await crictl('pull', `${image}:1`);
  expect([...asked]).toEqual(['mirrored']);
  rmSync(join(scratch, 'ca', registryCaPath(trusted)));
  expect((await crictl('pull', `${trusted}/direct:1`)).stderr).toContain('unable to read CA cert');
});
