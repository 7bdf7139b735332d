import { copyFileSync, existsSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, parseDocument } from 'yaml';
import { defaultVersion } from '../../../src/catalogue/catalogue.ts';
import { machineProcesses } from '../../../src/lab/lab-machine.ts';
import { labPaths, machinePaths } from '../../../src/lab/lab-paths.ts';
import { runProgram } from '../../../src/process/run-program.ts';
import { PACKAGE_DONE, seedCloudInit } from '../../lab-support/cloud-init.ts';
import { ROOT, mustKubewright, start, type Running } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { cachedKubectl } from '../../lab-support/operator-kubectl.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

/** The last worker is the bastion. */
const LAB: TestLab = { name: 'kwrented', subnet: '10.88.183.0/24', controlPlanes: 1, workers: 3 };
/** The workstation is a network namespace with one link, to the bastion, and no other route. */
const [WORKSTATION, BASTION] = ['192.0.2.1', '192.0.2.2'];
const PAGE = readFileSync(join(ROOT, 'docs/cloud-servers.md'), 'utf8').split('\n');

const directory = scratchDirectory();
const tofu = join(process.env['KUBEWRIGHT_OLDER_PROGRAMS'] ?? directory, 'opentofu');
let machines: readonly Machine[] = [];

const named = (name: string): Machine => machines.find((machine) => machine.name === name)!;
const fileOf = (name: string, path: string): string => join(machinePaths(LAB.name, name).upper, path);
const keyOf = (name: string): string =>
  readFileSync(fileOf(name, 'etc/ssh/ssh_host_ed25519_key.pub'), 'utf8').split(' ')[1]!;
const lock = (): string => readFileSync(join(directory, 'cluster.lock'), 'utf8');
const lab = (verb: string, name: string): Promise<unknown> => mustKubewright(['lab', verb, `${LAB.name}/${name}`]);

/** Without a terminal. */
function onWorkstation(line: string): Running {
  const PATH = [directory, join(ROOT, 'bin'), join(tofu, 'bin'), process.env['PATH']].join(':');
  const env = { PATH, TF_CLI_ARGS_apply: '-auto-approve' };
  return start('nsenter', [`--net=/run/netns/${LAB.name}`, 'sh', '-c', `exec ${line}`], { cwd: directory, env });
}

function fromPage(line: string): Running {
  expect(PAGE).toContain(line);
  return onWorkstation(line);
}

async function outputOf({ ended }: Running, exitCode = 0): Promise<string> {
  const end = await ended;
  const output = `${end.stdout}${end.stderr}`;
  expect(end.exitCode, output).toBe(exitCode);
  return output;
}

async function untilItSays({ child, ended }: Running, words: string): Promise<void> {
  const said = new Promise((resolve) =>
    child.stderr!.on('data', (text) => String(text).includes(words) && resolve(words)),
  );
  expect(await Promise.race([said, ended.then(({ stderr }) => stderr)])).toBe(words);
}

async function rent(names: readonly string[], line = 'tofu apply'): Promise<void> {
  const nodes = Object.fromEntries(names.map(named).map(({ name, address, role }) => [name, { address, role }]));
  writeFileSync(join(directory, 'terraform.tfvars.json'), JSON.stringify({ nodes }));
  await outputOf(fromPage(line));
  await outputOf(fromPage('tofu output -json > nodes.json'));
}

async function readyNodes(line = 'kubewright tunnel -- kubectl get nodes'): Promise<readonly string[]> {
  const rows = (await outputOf(fromPage(line))).trim().split('\n').slice(1);
  return rows.map((row) => /^(\S+) +Ready /.exec(row)?.[1] ?? row);
}

async function connectWorkstation(bastion: Machine): Promise<void> {
  const { init } = await machineProcesses(bastion);
  await runProgram('ip', ['netns', 'add', LAB.name]);
  const lines = [
    `link add uplink type veth peer name public netns ${init}`,
    `address add ${WORKSTATION}/24 dev uplink`,
    'link set uplink up',
    'link set lo up',
  ];
  for (const line of lines) await outputOf(onWorkstation(`ip ${line}`));
  await read(bastion, `ip address add ${BASTION}/24 dev public && ip link set public up`);
}

async function clear(): Promise<void> {
  await runProgram('ip', ['netns', 'delete', LAB.name], { expect: 'any' });
  await clearLab(LAB);
}

beforeAll(async () => {
  if (!existsSync(tofu))
    await runProgram('micromamba', [
      'create',
      '-qy',
      '-r',
      join(directory, 'mamba'),
      '-p',
      tofu,
      '-c',
      'conda-forge',
      'opentofu',
    ]);
  symlinkSync(await cachedKubectl(), join(directory, 'kubectl'));
  copyFileSync(join(ROOT, 'examples/opentofu/existing/main.tf'), join(directory, 'main.tf'));
  const file = parseDocument(readFileSync(join(ROOT, 'examples/opentofu/cluster.yaml'), 'utf8'));
  file.setIn(['metadata', 'name'], LAB.name);
  file.setIn(['spec', 'kubernetes', 'version'], defaultVersion);
  file.setIn(['spec', 'controlPlane'], { schedulable: true });
  file.setIn(['spec', 'ssh'], { jump: `root@${BASTION}`, identityFile: labPaths(LAB.name).identityFile });
  writeFileSync(join(directory, 'cluster.yaml'), file.toString());

  await clear();
  machines = await raiseLab(LAB);
  await connectWorkstation(named('w-3'));
  await Promise.all([
    seedCloudInit(named('cp-1'), directory),
    seedCloudInit(named('w-1'), directory, { power_state: { mode: 'reboot' } }),
    seedCloudInit(named('w-2'), directory),
  ]);
  for (const name of ['cp-1', 'w-1', 'w-2']) await lab('stop', name);
});
afterAll(clear);

describe('rented machines behind a bastion, as the manual describes them', () => {
  it('become a verified cluster with one apply, which starts before they do', async () => {
    await rent(['cp-1', 'w-1']);
    const apply = fromPage('kubewright apply --accept-host-keys --yes');
    await untilItSays(apply, 'for SSH on cp-1');
    for (const name of ['cp-1', 'w-1']) await lab('start', name);
    const output = await outputOf(apply);
    console.log(output);
    expect(output).toMatch(/waiting up to .*cloud-init on .*w-1/);
    // It names this command only if the checks have not run.
    expect(output).not.toContain('  kubewright verify');
    for (const name of ['cp-1', 'w-1']) {
      expect(readFileSync(fileOf(name, 'var/lib/cloud/data/result.json'), 'utf8')).toContain('DataSourceNoCloud');
      expect(statSync(fileOf(name, PACKAGE_DONE)).mtimeMs).toBeLessThan(
        statSync(join(directory, 'cluster.lock')).mtimeMs,
      );
    }
    const boots = readFileSync(fileOf('w-1', 'var/log/cloud-init.log'), 'utf8').match(/running 'init-local'/g);
    expect(boots).toHaveLength(2);
    for (const name of ['cp-1', 'w-1', 'w-3']) expect(lock()).toContain(keyOf(name));
  });

  it('answer kubectl on the workstation, in both ways that kubeconfig names', async () => {
    const output = await outputOf(fromPage('kubewright kubeconfig --out kubeconfig'));
    expect(output).toContain(`does not reach https://${named('cp-1').address}:6443`);
    expect(output).toContain('kubewright tunnel -- kubectl get nodes');
    expect(await readyNodes()).toEqual(['cp-1', 'w-1']);

    await outputOf(fromPage('kubewright kubeconfig --tunnel --out kubeconfig'));
    const tunnel = fromPage('kubewright tunnel');
    try {
      await untilItSays(tunnel, 'answers at 127.0.0.1');
      expect(await readyNodes('kubectl --kubeconfig kubeconfig get nodes')).toEqual(['cp-1', 'w-1']);
    } finally {
      tunnel.child.kill('SIGINT');
    }
    await outputOf(tunnel, 130);
  });

  it('tell init their private address', async () => {
    const login = `--identity-file ${labPaths(LAB.name).identityFile} --accept-host-keys`;
    const init = `kubewright init --control-plane @${BASTION} ${login} --kubernetes ${defaultVersion}`;
    await outputOf(onWorkstation(`${init} --out asked.yaml`));
    const node = { address: named('w-3').address, ssh: { host: BASTION, hostKey: `ssh-ed25519 ${keyOf('w-3')}` } };
    expect(parse(readFileSync(join(directory, 'asked.yaml'), 'utf8'))).toMatchObject({ spec: { nodes: [node] } });
    const checked = await onWorkstation('kubewright apply --check -f asked.yaml').ended;
    expect(checked.stdout).toContain('public-address-open');
  });

  it('follow a changed output, with one worker more and one less', async () => {
    await rent(['cp-1', 'w-1', 'w-2'], `tofu apply -var 'leaving=["w-1"]'`);
    await lab('start', 'w-2');
    await outputOf(fromPage('kubewright apply --accept-host-keys --allow remove=w-1 --yes'));
    expect(await readyNodes()).toEqual(['cp-1', 'w-2']);
    expect(existsSync(fileOf('w-1', 'etc/kubernetes/kubelet.conf'))).toBe(false);
    expect(lock()).toContain(keyOf('w-2'));
    expect(lock()).not.toContain(keyOf('w-1'));
  });

  it('need --dead for a machine that is already gone', async () => {
    await lab('cut', 'w-2');
    await rent(['cp-1']);
    await outputOf(
      onWorkstation('kubewright tunnel -- kubectl wait node/w-2 --for condition=Ready=Unknown --timeout 3m'),
    );
    expect(await outputOf(onWorkstation('kubewright apply --allow remove=w-2 --yes'), 5)).toContain('--dead w-2');
    await outputOf(onWorkstation('kubewright apply --dead w-2 --yes'));
    expect(await readyNodes()).toEqual(['cp-1']);
    expect(lock()).not.toContain(keyOf('w-2'));
  });
});
