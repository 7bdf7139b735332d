import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { Action } from '../../src/actions/action.ts';
import { FakeRoot } from '../../src/actions/testing/run-compiled.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { ADMIN_CONF, PKI_DIR } from '../../src/facts/kubernetes-paths.ts';
import { freePort } from './free-port.ts';
import type { Release } from '../../src/catalogue/release.ts';
import { Daemons, type Daemon, type DaemonOptions } from '../lab-support/daemons.ts';

const NAMES = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl'] as const;
const STARTED_WITHIN_MS = 400_000;

/** A list repeats its flag. */
type Flags = Readonly<Record<string, string | number | readonly string[]>>;

interface Started extends Pick<DaemonOptions, 'mayEnd'> {
  /** Starts again after its end, as a kubelet does it. `pids` has its process. */
  readonly pids?: string;
}

/** A program may exit a few times while the API server restarts. It may be killed any number of times. */
const RESTARTING = `pids=$1; shift; exits=0
while [ $exits -lt 5 ]; do "$@" & echo $! > "$pids"; wait $!; [ $? = 137 ] || exits=$((exits + 1)); done; exit 1`;

/**
 * The real programs of a control plane on the loopback of this machine. A directory stands for the disk of its node.
 */
export class LocalPrograms {
  readonly root = new FakeRoot();
  readonly daemons = new Daemons();
  #programs: Readonly<Record<string, string>> = {};
  ports: Readonly<Record<'etcd' | 'peer' | 'api' | 'manager', number>> = { etcd: 0, peer: 0, api: 0, manager: 0 };

  readonly #release: Release;

  constructor(of: Release = release(defaultVersion)) {
    this.#release = of;
  }

  async prepare(): Promise<void> {
    const made = await ensureArtifacts(this.#release, NAMES, { signal: new AbortController().signal });
    this.#programs = Object.fromEntries(NAMES.map((name) => [name, made.get(name)!.path]));
    const [etcd = 0, peer = 0, api = 0, manager = 0] = await Promise.all(
      ['etcd', 'peer', 'api', 'manager'].map(freePort),
    );
    this.ports = { etcd, peer, api, manager };
    const { root } = this;
    root.moves('/etc/kubernetes', '/run/kubewright');
    mkdirSync(this.at(''), { recursive: true });
    root.standIn('kubectl', `exec '${this.#programs['kubectl']}' "$@"`);
    writeFileSync(this.at('tokens.csv'), 'token,admin,1,system:masters\n');
    const cluster = { server: `https://127.0.0.1:${api}`, 'insecure-skip-tls-verify': true };
    const config = {
      clusters: [{ name: 'x', cluster }],
      users: [{ name: 'x', user: { token: 'token' } }],
      contexts: [{ name: 'x', context: { cluster: 'x', user: 'x' } }],
    };
    writeFileSync(
      root.at(ADMIN_CONF),
      JSON.stringify({ apiVersion: 'v1', kind: 'Config', ...config, 'current-context': 'x' }),
    );
  }

  /** A file in kubeadm's directory for certificates. */
  at(name: string): string {
    return this.root.at(PKI_DIR, name);
  }

  kubectl(...words: readonly string[]): string {
    return execFileSync(this.#programs['kubectl'] ?? '', ['--kubeconfig', this.root.at(ADMIN_CONF), ...words], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      maxBuffer: Infinity,
    });
  }

  start(name: (typeof NAMES)[number], flags: Flags, { pids, ...options }: Started = {}): Daemon {
    const given = Object.entries(flags).flatMap(([flag, value]) => [value].flat().map((each) => `--${flag}=${each}`));
    const command = [this.#programs[name] ?? '', ...given];
    const [program = '', ...words] = pids === undefined ? command : ['sh', '-c', RESTARTING, 'sh', pids, ...command];
    return this.daemons.start(program, words, options);
  }

  startEtcd(): string {
    const client = `http://127.0.0.1:${this.ports.etcd}`;
    const peer = `http://127.0.0.1:${this.ports.peer}`;
    this.start('etcd', {
      'data-dir': this.root.at('etcd'),
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'log-level': 'error',
    });
    return client;
  }

  /** Starts etcd and an API server with these flags, and waits for them. */
  async serve(flags: Flags, started?: Started): Promise<void> {
    this.start(
      'kube-apiserver',
      {
        ...{
          'etcd-servers': this.startEtcd(),
          'secure-port': this.ports.api,
          'bind-address': '127.0.0.1',
          'advertise-address': '10.9.9.9',
          'cert-dir': this.root.at('api'),
        },
        ...{
          'service-cluster-ip-range': '10.96.0.0/16',
          'authorization-mode': 'RBAC',
          'token-auth-file': this.at('tokens.csv'),
        },
        ...flags,
      },
      started,
    );
    await this.waitFor('the API server', () => this.kubectl('get', '--raw', '/readyz') === 'ok');
  }

  waitFor(what: string, isTrue: () => boolean): Promise<true> {
    const look = async (): Promise<true | undefined> => {
      try {
        return isTrue() || undefined;
      } catch {
        return undefined;
      }
    };
    return this.daemons.pollUntil(look, { what, deadlineMs: STARTED_WITHIN_MS, everyMs: 500 });
  }

  /** Ends everything that it started. Throws if a program had died. */
  remove(): Promise<void> {
    return this.daemons.stopAll(() => this.root.remove());
  }

  /** Runs a script of kubewright against the real API server. Returns the values that it provides. */
  async run(
    action: Action,
    values: Readonly<Record<string, string>> = {},
  ): Promise<{
    readonly exitCode: number | null;
    readonly output: string;
    readonly slots: Readonly<Record<string, string>>;
  }> {
    const { exitCode, output, markers } = await this.daemons.during((signal) =>
      this.root.runBeside([{ role: 'means', action }], values, signal),
    );
    const slots = markers.flatMap((marker) =>
      marker.type === 'slot' ? [[marker.slot, Buffer.from(marker.base64, 'base64').toString('utf8')] as const] : [],
    );
    return { exitCode, output: output.join('\n'), slots: Object.fromEntries(slots) };
  }
}
