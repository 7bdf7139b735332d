import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, watch, writeFileSync, type FSWatcher } from 'node:fs';
import { dirname } from 'node:path';
import { parse, stringify } from 'yaml';
import type { Action } from '../../../src/actions/action.ts';
import { FakeRoot } from '../../../src/actions/testing/run-compiled.ts';
import { writePki } from '../../../src/actions/testing/write-pki.ts';
import { defaultVersion } from '../../../src/catalogue/catalogue.ts';
import { ETCD_DATA, PKI_DIR, manifestPath } from '../../../src/facts/kubernetes-paths.ts';
import { OWN_MEMBER } from '../../../src/shell/kubectl.ts';
import { freePort } from '../../artifacts/free-port.ts';

export type Programs = Readonly<Record<'etcd' | 'etcdctl' | 'kubeadm', string>>;

/**
 * A machine for a real member of etcd on this host's loopback. Real kubeadm writes its certificates and its manifest.
 * The test plays systemd and the kubelet.
 */
export class EtcdMachine {
  readonly root = new FakeRoot();
  readonly name: string;
  readonly manifest = this.root.at(manifestPath('etcd'));
  readonly data = this.root.at(ETCD_DATA);
  client = '';
  peer = '';
  readonly #programs: Programs;
  readonly #watchers: FSWatcher[] = [];
  readonly #running = new Set<ChildProcess>();
  #isRemoved = false;

  constructor(name: string, programs: Programs) {
    this.name = name;
    this.#programs = programs;
  }

  async prepare(): Promise<this> {
    const { root } = this;
    this.client = `https://127.0.0.1:${await freePort()}`;
    this.peer = `https://127.0.0.1:${await freePort()}`;
    root.hidesProcesses();
    root.moves('/etc/kubernetes', '/etc/kubewright', '/run/kubewright', ETCD_DATA);
    for (const folder of [dirname(this.manifest), root.at('state/adoption'), root.at('unit')])
      mkdirSync(folder, { recursive: true });
    writePki(root.at(PKI_DIR));
    this.refuses();
    root.standIn('kubeadm', `exec '${this.#programs.kubeadm}' "$@"`);
    root.standIn('kubectl');
    root.standIn('df', "printf 'head\\n/dev/x 1 1 9000000 1%% /\\n'");
    root.standIn('crictl', `[ "$1" != pods ] || cat ${root.at('pod-runs')} 2> /dev/null; :`);
    const [wanted, runs] = [root.at('unit/wanted'), root.at('unit-runs')];
    root.standIn(
      'systemctl',
      `case $1 in start) : > ${wanted} ;; stop) rm ${wanted}; ` +
        `while [ -e ${runs} ]; do sleep 0.1; done ;; is-active) [ -e ${runs} ] ;; esac`,
    );
    const pod = (): { readonly spec: { readonly containers: readonly { readonly command: readonly string[] }[] } } =>
      parse(readFileSync(this.manifest, 'utf8')) as never;
    this.#keep(this.manifest, root.at('pod-runs'), () => pod().spec.containers[0]!.command.slice(1));
    return this;
  }

  /** Lets etcdctl fail for these verbs of `member`. After the first of them, time passes quickly, so that waits end. */
  refuses(...verbs: readonly string[]): void {
    const late = this.root.at('late');
    rmSync(late, { force: true });
    const own = `[ "$word" != --endpoints=${OWN_MEMBER} ] || word=--endpoints=${this.client}`;
    const refusals = verbs.map(
      (verb) => `case " $* " in *' member ${verb} '*) echo refused; echo >> ${late}; exit 1 ;; esac`,
    );
    this.root.standIn(
      'etcdctl',
      [
        ...refusals,
        `for word; do shift; ${own}; set -- "$@" "$word"; done`,
        `exec '${this.#programs.etcdctl}' "$@"`,
      ].join('\n'),
    );
    this.root.standIn('date', `echo $(($(/bin/date +%s) + 1000 * $(cat ${late} 2> /dev/null | wc -l)))`);
  }

  /** Starts `etcd.service` with these flags. */
  startUnit(flags: Readonly<Record<string, string>>): void {
    const words = Object.entries({ ...this.#flags(), 'data-dir': this.data, ...flags }).map(
      ([name, value]) => `--${name}=${value}`,
    );
    this.#keep(this.root.at('unit/wanted'), this.root.at('unit-runs'), () => words);
    writeFileSync(this.root.at('unit/wanted'), '');
  }

  /**
   * Runs a script of kubewright. Its text `config` is kubeadm's configuration, with the certificates in this folder.
   */
  async run(
    action: Action,
    {
      certificates = PKI_DIR,
      slots = {},
    }: { readonly certificates?: string; readonly slots?: Readonly<Record<string, string>> } = {},
  ): Promise<string> {
    const { exitCode, output } = await this.root.runBeside([{ role: 'means', action }], {
      config: this.#config(certificates),
      ...slots,
    });
    return exitCode === 0 ? 'done' : [...output, `exit ${exitCode}`].join('\n');
  }

  remove(): void {
    this.#isRemoved = true;
    for (const watcher of this.#watchers) watcher.close();
    for (const child of this.#running) child.kill('SIGKILL');
    this.root.remove();
  }

  /** Kubespray's times, because this host may be busy. */
  #flags(): Readonly<Record<string, string>> {
    return {
      'listen-client-urls': this.client,
      'advertise-client-urls': this.client,
      'listen-peer-urls': this.peer,
      'initial-advertise-peer-urls': this.peer,
      'listen-metrics-urls': 'http://127.0.0.1:0',
      'election-timeout': '5000',
      'heartbeat-interval': '250',
      'log-level': 'fatal',
    };
  }

  /** kubeadm rejects a loopback address as that of a node. Nothing connects to the one here. */
  #config(certificates: string): string {
    const apiVersion = 'kubeadm.k8s.io/v1beta4';
    const extraArgs = Object.entries({ ...this.#flags(), 'initial-cluster-state': 'existing' }).map(
      ([name, value]) => ({ name, value }),
    );
    const shared = {
      kubernetesVersion: `v${defaultVersion}`,
      certificatesDir: this.root.at(certificates),
      etcd: { local: { dataDir: this.data, extraArgs } },
    };
    return [
      {
        apiVersion,
        kind: 'InitConfiguration',
        localAPIEndpoint: { advertiseAddress: '192.0.2.1' },
        nodeRegistration: { name: this.name, criSocket: 'unix:///none' },
      },
      { apiVersion, kind: 'ClusterConfiguration', ...shared },
    ]
      .map((document) => stringify(document))
      .join('---\n');
  }

  /**
   * Runs etcd while the file `wanted` exists, and starts it again if it ends.
   * The file `runs` exists until both have ended.
   */
  #keep(wanted: string, runs: string, words: () => readonly string[]): void {
    let child: ChildProcess | undefined;
    const settle = (): void => {
      if (this.#isRemoved) return;
      if (!existsSync(wanted)) return void (child === undefined ? rmSync(runs, { force: true }) : child.kill());
      if (child !== undefined) return;
      writeFileSync(runs, 'runs\n');
      const started = spawn(this.#programs.etcd, words(), { stdio: 'ignore' });
      this.#running.add(started);
      child = started.once('exit', () => {
        this.#running.delete(started);
        child = undefined;
        settle();
      });
    };
    this.#watchers.push(watch(dirname(wanted), settle));
  }
}
