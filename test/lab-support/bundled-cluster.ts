import { join } from 'node:path';
import { presetCharts } from '../../src/catalogue/presets.ts';
import { kubewright, mustKubewright, type Ended } from './kubewright.ts';
import { cachedKubectl, type OperatorKubectl } from './operator-kubectl.ts';
import { scratchDirectory } from './scratch-directory.ts';
import { writeClusterFile, type TestLab } from './test-lab.ts';
import { hasInternet, upstreamChart } from './upstream-charts.ts';

const WITH_SOURCE = ['apply', 'plan', 'node'];

/** A cluster with upstream's images. Lab machines reach no registry, so the workstation puts them into a bundle. */
export class BundledCluster {
  readonly folder = scratchDirectory();
  readonly file = join(this.folder, 'cluster.yaml');
  readonly #bundle = join(this.folder, 'bundle');
  readonly #lab: TestLab;
  readonly #env: Readonly<Record<string, string>>;

  constructor(lab: TestLab, env: Readonly<Record<string, string>> = {}) {
    this.#lab = lab;
    this.#env = { ...env, KUBEWRIGHT_UPSTREAM_MIRROR: '' };
  }

  write(spec: object): Promise<void> {
    return writeClusterFile(this.#lab.name, this.file, {}, spec);
  }

  async bundle(): Promise<void> {
    const source = hasInternet ? ['upstream'] : ['go', '--link'];
    await mustKubewright([
      'artifacts',
      'bundle',
      '-o',
      this.#bundle,
      '--source',
      ...source,
      '--no-packages',
      '-f',
      this.file,
    ]);
  }

  async run(...words: readonly [string, ...string[]]): Promise<Ended> {
    const source = WITH_SOURCE.includes(words[0]) ? ['--source', `bundle:${this.#bundle}`] : [];
    const ended = await kubewright([...words, ...source, '-f', this.file], { env: this.#env });
    console.log(`${words.join(' ')}: exit code ${ended.exitCode} after ${Math.round(ended.seconds)} s`);
    return ended;
  }

  /** Returns the standard output. Throws with the whole output if the command fails. */
  async must(...words: readonly [string, ...string[]]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(...words);
    if (exitCode !== 0) throw new Error(`${words.join(' ')} ended with ${exitCode}\n${stdout}\n${stderr}`);
    return stdout;
  }

  async operator(): Promise<OperatorKubectl> {
    const kubeconfig = join(this.folder, 'kubeconfig');
    await this.must('kubeconfig', '--out', kubeconfig);
    return { program: await cachedKubectl(), kubeconfig };
  }
}

/** Calico's preset for lab containers, which must not load programs into the kernel of their host. */
export function calicoSpec(calicoNetwork: object = {}, images: readonly string[] = []): object {
  const defaultFelixConfiguration = { enabled: true, usageReportingEnabled: false, xdpEnabled: false };
  const values = { defaultFelixConfiguration, installation: { calicoNetwork } };
  const calico = { ...upstreamChart('tigera-operator'), version: presetCharts.calico.version, values, images };
  return { network: { plugin: 'calico' }, addons: { metricsServer: { enabled: false }, charts: { calico } } };
}
