// Builds upstream's test program and runs its cases, on a lab of its own or on the cluster in `--cluster FILE`.
// With `--lab NAME`, that cluster runs on this lab, whose machines get the images of the cases.
// `--check` builds and runs nothing. See docs/design/conformance.md.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parse, stringify } from 'yaml';
import { readClusterFile } from '../src/app/files/cluster-file.ts';
import { defaultVersion, presumedRelease } from '../src/catalogue/catalogue.ts';
import type { ArtifactListJson } from '../src/contract/artifact-list.ts';
import { AppError } from '../src/errors/app-error.ts';
import { runProgram } from '../src/process/run-program.ts';
import { labHosts } from './bench/lab-work.ts';
import { isSelected, NEEDS_ALPINE, selectionOf, type Selection } from './conformance/cases.ts';
import { buildTestImages, IMAGE_IDS, imageNames, TEST_REGISTRIES } from './conformance/test-images.ts';
import { prepareTestModule, type TestModule } from './conformance/test-program.ts';

const TOOL = 'bin/kubewright';
const LAB = 'kwconform';
const SUBNET = '10.88.179.0/24';
/** Without the label, a kubelet with a full disk deletes images that later cases need. */
const IMPORT = 'ctr -n k8s.io images import --label io.cri-containerd.pinned=pinned -';

const { values } = parseArgs({
  options: {
    suite: { type: 'string', default: 'network' },
    cluster: { type: 'string' },
    lab: { type: 'string' },
    /** The release whose cases run. By default, that of the cluster. */
    cases: { type: 'string' },
    check: { type: 'boolean' },
  },
});
const ownCluster = values.cluster === undefined ? undefined : resolve(values.cluster);
process.chdir(join(import.meta.dirname, '..'));
const WORK = resolve('node_modules/.cache/conformance');
const REPORTS = resolve('.test-results/conformance');

try {
  await main();
} catch (error) {
  if (!(error instanceof AppError)) throw error;
  console.error([`conformance: ${error.message}`, ...error.details, error.hint].join('\n'));
  process.exitCode = error.exitCode;
}

function chosenSuite(): Parameters<typeof selectionOf>[0] {
  const { suite } = values;
  if (suite !== 'network' && suite !== 'policies' && suite !== 'all')
    throw new AppError('usage', `there is no suite ${suite}`, {
      hint: 'write SUITE=network, SUITE=policies or SUITE=all',
    });
  return suite;
}

async function main(): Promise<void> {
  const suite = chosenSuite();
  const cluster = ownCluster === undefined ? undefined : (await readClusterFile(ownCluster)).cluster;
  const version = values.cases ?? cluster?.wide.kubernetesVersion ?? defaultVersion;
  const release = presumedRelease(version);
  if (release === undefined) throw new AppError('usage', `kubewright does not know Kubernetes ${version}`);
  const module = await prepareTestModule(release, join(WORK, version));
  const selection = selectionOf(suite, ownCluster === undefined || values.lab !== undefined);
  if (values.check === true) return checkOnly(module, selection);

  console.log(`conformance: building the tests of Kubernetes ${version}`);
  const programs = { ...(await module.build()), kubectl: await artifact('kubectl', version) };
  const ingredients = { version, sources: module.sources, nnp: programs.nnp };
  const nodes = cluster?.nodes.map(({ name }) => name);
  // The NetworkPolicy cases start only agnhost, which every node has.
  const giveTo = async (lab: string | undefined): Promise<{ readonly registries?: string }> =>
    lab === undefined || suite === 'policies' ? {} : { registries: await giveImages(lab, ingredients, nodes) };
  if (ownCluster !== undefined) {
    const ofLab = await giveTo(values.lab);
    return runCases(ownCluster, programs, selection, { dnsDomain: cluster?.wide.network.dnsDomain ?? '', ...ofLab });
  }
  try {
    const file = await raiseLab();
    await runCases(file, programs, selection, { dnsDomain: 'cluster.local', ...(await giveTo(LAB)) });
  } finally {
    await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
  }
}

/** Fails if a module is missing, or if a name in these scripts no longer exists upstream. */
async function checkOnly({ resolve: resolvePackages, sources }: TestModule, selection: Selection): Promise<void> {
  const listed = parse(
    await readFile(join(sources, 'test/conformance/testdata/conformance.yaml'), 'utf8'),
  ) as readonly { readonly codename: string }[];
  const names = listed.map(({ codename }) => codename);
  if (!names.some((name) => name.includes(NEEDS_ALPINE)))
    throw new AppError('internal', 'the case that is left out no longer exists', {
      details: [NEEDS_ALPINE],
      hint: 'update scripts/conformance/cases.ts',
    });
  const nameOf = await imageNames(sources);
  console.log(
    `${names.filter((name) => isSelected(name, selection)).length} of ${names.length} conformance cases are selected`,
  );
  console.log(`images for a lab: ${IMAGE_IDS.map(nameOf).join(', ')}`);
  console.log(`${await resolvePackages()} packages resolve`);
}

async function artifact(name: string, version: string): Promise<string> {
  const { stdout } = await runProgram(TOOL, [
    'artifacts',
    'ensure',
    '--source',
    'go',
    '--kubernetes',
    version,
    '-o',
    'json',
    name,
  ]);
  return (JSON.parse(stdout) as ArtifactListJson).artifacts.find((each) => each.name === name)?.path ?? name;
}

/** Cases need two nodes for their pods. Returns the cluster file. */
async function raiseLab(): Promise<string> {
  const file = join(WORK, 'cluster.yaml');
  await runProgram(TOOL, ['lab', 'down', '--name', LAB]);
  await mustShow(TOOL, ['lab', 'up', '--name', LAB, '--subnet', SUBNET, '--control-planes', '1', '--workers', '2']);
  await rm(join(WORK, 'cluster.lock'), { force: true });
  await writeFile(file, (await runProgram(TOOL, ['lab', 'cluster-file', '--name', LAB])).stdout);
  await mustShow(TOOL, ['apply', '-f', file, '--yes', '--source', 'go']);
  return file;
}

/** `nodes`: if not all machines are in the cluster. Returns the list that tells the test program where its images are. */
async function giveImages(
  lab: string,
  { version, sources, nnp }: Readonly<Record<'version' | 'sources' | 'nnp', string>>,
  nodes: readonly string[] | undefined,
): Promise<string> {
  const [registries, sshFile] = [join(WORK, 'registries.yaml'), join(WORK, 'ssh_config')];
  const [agnhost, coredns, etcd] = [
    await artifact('agnhost', version),
    await artifact('coredns', version),
    await artifact('etcd', version),
  ];
  const images = await buildTestImages({ sources, agnhost, coredns, etcd, nnp }, WORK);
  const { hosts, sshConfig } = await labHosts(lab, WORK);
  await writeFile(sshFile, sshConfig);
  for (const name of nodes ?? hosts.map((host) => host.name))
    await runProgram('ssh', ['-F', sshFile, '-S', 'none', name, IMPORT], {
      stdin: createReadStream(images),
    });
  await writeFile(registries, stringify(TEST_REGISTRIES));
  return registries;
}

type Programs = Readonly<Record<'tests' | 'ginkgo' | 'kubectl', string>>;

async function runCases(
  file: string,
  programs: Programs,
  selection: Selection,
  { dnsDomain, registries }: { readonly dnsDomain: string; readonly registries?: string },
): Promise<void> {
  const kubeconfig = join(WORK, 'kubeconfig');
  await rm(REPORTS, { recursive: true, force: true });
  await mkdir(REPORTS, { recursive: true });
  const { focus, skip, parallel, timeout } = selection;
  const ofGinkgo = [
    `--procs=${parallel}`,
    `--timeout=${timeout}`,
    `--focus=${focus}`,
    ...skip.map((pattern) => `--skip=${pattern}`),
  ];
  const ofTests = [
    '--provider=skeleton',
    `--kubeconfig=${kubeconfig}`,
    `--kubectl-path=${programs.kubectl}`,
    `--dns-domain=${dnsDomain}`,
    `--report-dir=${REPORTS}`,
  ];
  try {
    await runProgram(TOOL, ['kubeconfig', '-f', file, '--out', kubeconfig]);
    process.exitCode = await show(
      programs.ginkgo,
      [...ofGinkgo, programs.tests, '--', ...ofTests],
      registries === undefined ? {} : { KUBE_TEST_REPO_LIST: registries },
    );
    console.log(`conformance: the reports are in ${REPORTS}`);
  } finally {
    await rm(kubeconfig, { force: true });
  }
}

/** Runs a program on this terminal, and returns its exit code. */
async function show(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<number> {
  const [exitCode] = (await once(
    spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit'], env: { ...process.env, ...env } }),
    'close',
  )) as [number | null];
  return exitCode ?? 1;
}

async function mustShow(program: string, args: readonly string[]): Promise<void> {
  const exitCode = await show(program, args);
  if (exitCode !== 0)
    throw new AppError('program-failed', `${program} ${args.join(' ')} ended with exit code ${exitCode}`);
}
