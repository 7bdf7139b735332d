import { copyFile, mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { AppError } from '../../src/errors/app-error.ts';
import { cloudImages, isCloudSystem } from '../../src/lab/cloud/cloud-images.ts';
import { labClusterFile } from '../../src/lab/lab-cluster-file.ts';
import { machinePaths } from '../../src/lab/lab-paths.ts';
import type { LabSystem } from '../../src/lab/lab-systems.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { quote } from '../../src/shell/quote.ts';
import { allowMissing } from '../../src/util/allow-missing.ts';
import type { LabProxy } from './lab-proxy.ts';

const LAB = 'kwpublish';
const SUBNET = '10.88.176.0/24';
/** Upstream's cases need two workers. The second one joins the running cluster. */
const NODES = ['cp-1', 'w-1', 'w-2'] as const;
const MAX_PODS = 120;
/** These warnings are about the system under test, or about the host. */
const ALLOWED = 'os-untried,kernel-unsupported,disk-slow';
/** Longer than the limit of the whole conformance suite. */
const DEADLINE_MS = 10 * 60 * 60_000;

export interface Life {
  readonly system: LabSystem;
  readonly plugin: string;
  readonly source: 'upstream' | 'go';
  /** Kubernetes before and after the upgrade. */
  readonly versions: readonly [string, string];
  /** A suite of `make conformance`. */
  readonly suite: string | undefined;
  /** For the cluster file, and the evidence of a failure. It is emptied first. */
  readonly directory: string;
  readonly startProxy: (subnet: string, directory: string) => Promise<LabProxy>;
}

/** Takes a cluster on a new lab from its first `apply` to its `reset`. Removes the lab, also if it throws. */
export async function runClusterLife(life: Life): Promise<void> {
  const { system, directory } = life;
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { recursive: true });
  await kubewright('lab', 'down', '--name', LAB);
  let proxy: LabProxy | undefined;
  try {
    await kubewright(
      'lab',
      'up',
      '--name',
      LAB,
      '--subnet',
      SUBNET,
      '--os',
      system,
      '--control-planes=1',
      '--workers=2',
    );
    proxy = await life.startProxy(SUBNET, directory);
    await onEachNode(usePackageProxy(proxy.url));
    await runStages(life, proxy.url);
  } catch (error) {
    await keepEvidence(life).catch((cause: unknown) => console.error(`some evidence is missing: ${String(cause)}`));
    throw error;
  } finally {
    proxy?.close();
    await kubewright('lab', 'down', '--name', LAB);
  }
}

async function runStages(life: Life, proxy: string): Promise<void> {
  const { system, plugin, suite, versions } = life;
  const [older, newer] = versions;
  const file = fileOf(life);
  const ofLab = parse(await labClusterFile(LAB)) as { spec: { network: object; nodes: readonly object[] } };
  const spec = { ...ofLab.spec, network: { ...ofLab.spec.network, plugin }, proxy: { httpsProxy: proxy } };
  const apply = async (version: string, settings: object): Promise<void> => {
    await writeFile(file, stringify({ ...ofLab, spec: { ...spec, kubernetes: { version }, ...settings } }));
    await kubewright('apply', '-f', file, '--yes', '--source', life.source, '--allow', ALLOWED);
    await kubewright('plan', '-f', file, '--source', life.source, '--exit-code');
  };
  const kubelet = { config: { maxPods: MAX_PODS } };

  await apply(older, { nodes: spec.nodes.slice(0, -1) });
  await apply(older, { kubelet });
  await expectOfNodes('.status.capacity.pods', String(MAX_PODS));
  await apply(newer, { kubelet });
  await expectOfNodes('.status.nodeInfo.kubeletVersion', `v${newer}`);
  // Only cloud images have sources of packages.
  if (isCloudSystem(system)) {
    await kubewright('os', 'update', '-f', file, '--yes');
    if (cloudImages[system].isRhelFamily) await onEachNode('getenforce | grep -x Enforcing');
  }
  if (suite !== undefined) await show('make', ['conformance', `SUITE=${suite}`, `CLUSTER=${file}`]);
  await kubewright('reset', '-f', file, '--yes', '--allow', `reset=${LAB}`);
  await onEachNode('test ! -e /etc/kubernetes/kubelet.conf && ! systemctl is-active kubelet');
}

function usePackageProxy(url: string): string {
  const ofApt = `echo ${quote(`Acquire::http::Proxy "${url}";`)} > /etc/apt/apt.conf.d/90proxy`;
  const ofDnf = `echo ${quote(`proxy=${url}`)} >> /etc/dnf/dnf.conf`;
  return `if [ -e /etc/dnf/dnf.conf ]; then ${ofDnf}; else ${ofApt}; fi`;
}

async function expectOfNodes(field: string, value: string): Promise<void> {
  const ask = `kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes -o ${quote(`jsonpath={.items[*]${field}}`)}`;
  const found = await kubewright('lab', 'ssh', `${LAB}/cp-1`, '--', ask);
  if (found.trim() !== NODES.map(() => value).join(' '))
    throw new AppError('lab-failed', `${field} is not ${value} on all ${NODES.length} nodes: ${found}`);
}

/** The consoles come first, because `diagnose` has no cluster file if a machine did not boot. */
async function keepEvidence(life: Life): Promise<void> {
  for (const name of NODES)
    await copyFile(machinePaths(LAB, name).consoleLog, join(life.directory, `${name}.log`)).catch(allowMissing);
  await kubewright('diagnose', '-f', fileOf(life), '--out', join(life.directory, 'diagnose.tar.gz'));
}

function fileOf({ directory }: Life): string {
  return join(directory, 'cluster.yaml');
}

async function onEachNode(script: string): Promise<void> {
  for (const name of NODES) await kubewright('lab', 'ssh', `${LAB}/${name}`, '--', script);
}

function kubewright(...args: readonly string[]): Promise<string> {
  return show('bin/kubewright', args);
}

async function show(program: string, args: readonly string[]): Promise<string> {
  console.log(`$ ${program} ${args.join(' ')}`);
  const cwd = join(import.meta.dirname, '../..');
  return (await runProgram(program, args, { cwd, deadlineMs: DEADLINE_MS, onLine: (line) => console.log(line) }))
    .stdout;
}
