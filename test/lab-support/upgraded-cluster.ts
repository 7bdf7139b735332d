import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { parseDocument, stringify } from 'yaml';
import { etcdctl } from './etcd.ts';
import { kubewright, mustKubewright, type Ended } from './kubewright.ts';
import { read } from './on-machine.ts';
import { cachedKubectl, kubectl, type OperatorKubectl } from './operator-kubectl.ts';
import { scratchDirectory } from './scratch-directory.ts';
import { KEPT_IN, isControlPlane } from './shared-cluster.ts';
import { clearLab, raiseLab, readClusterFile, type Machine, type TestLab } from './test-lab.ts';

export interface Beginning {
  /** The cluster starts with the first one. All are built beforehand. */
  readonly versions: readonly [string, ...string[]];
  /** Default: `NODES`. */
  readonly nodes?: readonly string[];
  /** Changes the machines or the file before the first run. */
  readonly prepare?: () => Promise<void>;
}

const NODES = ['cp-1', 'cp-2', 'cp-3', 'w-1', 'w-2'];

/**
 * Three control planes and two workers, which the tests of one `describe` upgrade.
 * They are deployed before the first test, and removed after the last one.
 */
export class UpgradedCluster {
  readonly file: string;
  machines: readonly Machine[] = [];
  operator: OperatorKubectl;
  readonly #lab: TestLab;

  constructor(lab: TestLab, { versions, nodes, prepare }: Beginning) {
    const directory = KEPT_IN === undefined ? scratchDirectory() : join(KEPT_IN, lab.name);
    const kubeconfig = join(directory, 'kubeconfig');
    this.file = join(directory, 'cluster.yaml');
    this.operator = { program: '', kubeconfig };
    this.#lab = lab;
    beforeAll(async () => {
      for (const version of versions)
        await mustKubewright(['artifacts', 'ensure', '--kubernetes', version, '--source', 'go']);
      const isKept = existsSync(kubeconfig);
      if (!isKept) await clearLab(lab);
      this.machines = (await raiseLab(lab)).filter(
        ({ name, role }) => NODES.includes(name) || (role === 'worker' && nodes?.includes(name)),
      );
      this.operator = {
        program: await cachedKubectl(),
        kubeconfig,
        server: `https://${this.machine('cp-1').address}:6443`,
      };
      if (isKept) return;
      mkdirSync(directory, { recursive: true });
      await this.write(versions[0], nodes);
      await prepare?.();
      await mustKubewright(['apply', '-f', this.file, '--yes', '--no-verify', '--source', 'go']);
      await mustKubewright(['kubeconfig', '-f', this.file, '--out', kubeconfig]);
    });
    afterAll(() => (KEPT_IN === undefined ? clearLab(lab) : undefined));
  }

  get controlPlanes(): readonly Machine[] {
    return this.machines.filter(isControlPlane);
  }

  machine(name: string): Machine {
    return this.machines.find((each) => each.name === name)!;
  }

  async write(version: string, names: readonly string[] = NODES): Promise<void> {
    const whole = await readClusterFile(this.#lab.name);
    const nodes = whole.spec.nodes.filter(({ name }) => names.includes(String(name)));
    writeFileSync(this.file, stringify({ ...whole, spec: { ...whole.spec, kubernetes: { version }, nodes } }));
  }

  /** `key`: a path below `spec`, with dots. */
  set(key: string, value: unknown): void {
    const document = parseDocument(readFileSync(this.file, 'utf8'));
    document.setIn(['spec', ...key.split('.')], value);
    writeFileSync(this.file, String(document));
  }

  /** Writes the version into the file. The run must succeed. */
  async apply(version: string, ...allowed: readonly string[]): Promise<void> {
    this.set('kubernetes.version', version);
    const flags = allowed.flatMap((word) => ['--allow', word]);
    await mustKubewright(['apply', '-f', this.file, '--yes', '--source', 'go', ...flags]);
  }

  run(...words: readonly string[]): Promise<Ended> {
    return kubewright([...words, '-f', this.file]);
  }

  /** From now on, the running version of this program aborts within a second after each start. Other versions work. */
  async crash(node: string, program: string): Promise<void> {
    const size = (await read(this.machine(node), `stat -Lc %s /proc/"$(pidof -s ${program})"/exe`)).trim();
    const loop =
      `while sleep 0.5; do for pid in $(pidof ${program}); do ` +
      `[ "$(stat -Lc %s /proc/$pid/exe)" != ${size} ] || kill -ABRT $pid; done; done`;
    await read(this.machine(node), `echo '${loop}' > /run/crash-${program}; systemd-run -q sh /run/crash-${program}`);
  }

  /** The versions that the running API servers report. */
  apiServers(): Promise<readonly string[]> {
    const ask =
      'kubectl --kubeconfig /etc/kubernetes/controller-manager.conf get --raw /version | ' +
      "grep gitVersion | grep -o '1[0-9.]*'";
    return Promise.all(this.controlPlanes.map(async (machine) => (await read(machine, ask)).trim()));
  }

  etcds(): Promise<readonly (string | undefined)[]> {
    return Promise.all(
      this.controlPlanes.map(
        async (machine) => /"version":"([^"]+)"/.exec(await etcdctl(machine, 'endpoint status -w json'))?.[1],
      ),
    );
  }

  /** In the order of the nodes' names. */
  async kubelets(): Promise<readonly string[]> {
    return (await kubectl(this.operator, 'get', 'nodes', '-o', 'jsonpath={.items[*].status.nodeInfo.kubeletVersion}'))
      .replaceAll('v', '')
      .split(' ');
  }

  /** Everything that does not fit a finished upgrade to this version. */
  async complaints(version: string): Promise<readonly string[]> {
    const images = await kubectl(
      this.operator,
      '-n',
      'kube-system',
      'get',
      'pods',
      '-o',
      'jsonpath={.items[*].spec.containers[*].image}',
    );
    const tags = [...images.matchAll(/registry\.k8s\.io\/kube-\S+:v(\S+)/g)].map(([, tag]) => tag);
    const { kubernetes: locked } = JSON.parse(readFileSync(this.file.replace(/yaml$/, 'lock'), 'utf8')) as {
      readonly kubernetes: string;
    };
    const versions = {
      'API servers': await this.apiServers(),
      kubelets: await this.kubelets(),
      images: tags,
      'cluster.lock': [locked],
    };
    const cordoned = await kubectl(
      this.operator,
      'get',
      'nodes',
      '--field-selector',
      'spec.unschedulable=true',
      '-o',
      'name',
    );
    const copies = await Promise.all(
      this.controlPlanes.map((machine) => read(machine, 'ls -A /etc/kubernetes/tmp 2>/dev/null || :')),
    );
    const ran = [await this.run('verify'), await this.run('audit'), await this.run('plan', '--details', '--exit-code')];
    return [
      ...Object.entries(versions).flatMap(([what, found]) =>
        [...new Set(found)].join(' ') === version ? [] : [`${what}: ${found.join(' ')}`],
      ),
      ...[cordoned, ...copies].filter((text) => text !== ''),
      ...ran.filter(({ exitCode }) => exitCode !== 0).map(({ stdout, stderr }) => `${stdout}\n${stderr}`),
    ];
  }
}
