import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { dirname, join } from 'node:path';
import { text as textIn } from 'node:stream/consumers';
import { compileActions } from '../../src/actions/compile.ts';
import { inputName } from '../../src/actions/kind.ts';
import { planAddons, type AddonPlan, type AddonRequest } from '../../src/addons/run/plan-addons.ts';
import { LocalTools } from '../../src/addons/run/local-tools.ts';
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { ApiReader } from '../../src/app/fleet/api-reader.ts';
import { readSections } from '../../src/app/fleet/read-sections.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { addonRecordsSection, parseAddonRecords, type AddonRecords } from '../../src/addons/facts/addon-records.ts';
import { ADMIN_CONF, CLUSTER_CA } from '../../src/facts/kubernetes-paths.ts';
import type { Host } from '../../src/hosts/host.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import { addonActions } from '../../src/addons/plan/addon-actions.ts';
import { runProgram } from '../../src/process/run-program.ts';
import { HELM } from '../../src/shell/addon-shell.ts';
import { ALL_FEATURES } from '../../src/model/features.ts';
import { localApi } from './local-api.ts';
import { LocalPrograms } from './local-programs.ts';
import { EC_KEY, openssl } from '../lab-support/openssl.ts';
import { addonDrift } from '../../src/addons/run/addon-drift.ts';
import type { Drift } from '../../src/facts/drift.ts';

const NEVER = new AbortController().signal;

type Changes = Partial<AddonRequest> & { readonly leaving?: readonly string[] };
type KillWhen = (output: string) => boolean | Promise<boolean>;

export interface StepResult {
  readonly exitCode: number | null;
  readonly output: string;
}

/**
 * Plans and applies add-ons with the real API server, Helm and kubectl.
 * No controller and no kubelet runs, so no pod ever starts.
 */
export class AddonBench {
  readonly #local = new LocalPrograms();
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 4 });
  readonly #api = localApi(this.#local.root.path, (login) => this.#moved(login));
  readonly #asked = new WeakSet<object>();
  #programs = { helm: '', kubectl: '' };
  /** Scripts that plans have sent to the control plane, and programs that they have asked for. */
  readonly used = { roundTrips: 0, programs: 0 };

  async start(): Promise<void> {
    const local = this.#local;
    const [, made] = await Promise.all([
      local.prepare(),
      ensureArtifacts(release(defaultVersion), ['helm', 'kubectl'], { signal: NEVER }),
    ]);
    this.#programs = { helm: made.get('helm')!.path, kubectl: made.get('kubectl')!.path };
    mkdirSync(this.at('programs'));
    for (const [name, path] of Object.entries(this.#programs)) symlinkSync(path, this.at('programs', name));
    const ca = local.root.at(CLUSTER_CA);
    openssl('req', '-x509', ...EC_KEY, '-days', '9', '-subj', '/CN=ca', '-keyout', local.at('ca.key'), '-out', ca);
    for (const [name, subject] of Object.entries({ apiserver: '/CN=api', admin: '/O=system:masters/CN=admin' })) {
      const extensions = [
        '-addext',
        'subjectAltName=IP:127.0.0.1,DNS:kubernetes',
        '-addext',
        'basicConstraints=CA:FALSE',
      ];
      openssl(
        'req',
        '-x509',
        ...EC_KEY,
        '-subj',
        subject,
        '-CA',
        ca,
        '-CAkey',
        local.at('ca.key'),
        ...extensions,
        '-keyout',
        local.at(`${name}.key`),
        '-out',
        local.at(`${name}.crt`),
      );
    }
    openssl('genrsa', '-out', local.at('sa.key'), '2048');
    this.#writeKubeconfigs(ca);
    await local.serve({
      'tls-cert-file': local.at('apiserver.crt'),
      'tls-private-key-file': local.at('apiserver.key'),
      'client-ca-file': ca,
      'allow-privileged': 'true',
      'service-account-issuer': 'https://kubernetes',
      'service-account-key-file': local.at('sa.key'),
      'service-account-signing-key-file': local.at('sa.key'),
    });
  }

  /** In the form that kubeadm writes, because scripts read them line by line. */
  #writeKubeconfigs(ca: string): void {
    const local = this.#local;
    const data = (path: string): string => readFileSync(path).toString('base64');
    const text = [
      'apiVersion: v1\nkind: Config\ncurrent-context: x\ncontexts:\n- name: x\n  context: { cluster: x, user: x }',
      `clusters:\n- name: x\n  cluster:\n    certificate-authority-data: ${data(ca)}\n` +
        `    server: https://127.0.0.1:${local.ports.api}`,
      `users:\n- name: x\n  user:\n    client-certificate-data: ${data(local.at('admin.crt'))}\n` +
        `    client-key-data: ${data(local.at('admin.key'))}\n`,
    ].join('\n');
    for (const name of ['admin.conf', 'controller-manager.conf'])
      writeFileSync(local.root.at(dirname(ADMIN_CONF), name), text, { mode: 0o600 });
  }

  remove(): Promise<void> {
    return this.#local.remove();
  }

  /** A path in the folder of the cluster file. */
  at(...parts: readonly string[]): string {
    return this.#local.root.at(...parts);
  }

  /** Objects become YAML documents. */
  write(files: Readonly<Record<string, string | Uint8Array | readonly object[]>>): void {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(this.at(path)), { recursive: true });
      writeFileSync(
        this.at(path),
        typeof content === 'string' || content instanceof Uint8Array
          ? content
          : content.map((object) => JSON.stringify(object)).join('\n---\n'),
      );
    }
  }

  kubectl(...words: readonly string[]): string {
    return this.#local.kubectl(`--cache-dir=${this.at('kubectl-cache')}`, ...words);
  }

  /** Reads a path, or changes it with a merge patch. It costs much less than kubectl. */
  async api(path: string, patch?: object): Promise<unknown> {
    const sent = request(`https://127.0.0.1:${this.#local.ports.api}${path}`, {
      method: patch === undefined ? 'GET' : 'PATCH',
      headers: { authorization: 'Bearer token', ...(patch && { 'content-type': 'application/merge-patch+json' }) },
      ca: readFileSync(this.at(CLUSTER_CA)),
      agent: this.#agent,
    }).end(JSON.stringify(patch));
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    const body = await textIn(response);
    return body.startsWith('{') ? JSON.parse(body) : undefined;
  }

  async helm(...words: readonly string[]): Promise<string> {
    return (
      await runProgram(this.#programs.helm, ['--kubeconfig', this.at(ADMIN_CONF), ...words], {
        cwd: this.at(),
        env: { HOME: this.at() },
      })
    ).stdout;
  }

  #moved(script: string): string {
    return script
      .replaceAll(/(?<![\w/.-])(\/etc\/kubernetes|\/run\/kubewright)\b/g, `${this.at()}$1`)
      .replaceAll(HELM, this.at('programs', 'helm'))
      .replaceAll('PATH=/usr/local/sbin:/usr/local/bin:', `PATH=${this.at('programs')}:`);
  }

  /** Runs a script that changes nothing, as a control plane would. */
  readonly read = async (script: string): Promise<string> => {
    this.used.roundTrips += 1;
    return (await runProgram('sh', [], { stdin: `{\n${this.#moved(script)}\n}` })).stdout;
  };

  /** The same for the API. All requests of a question without a script count as one round trip. */
  readonly #counted: NonNullable<Host['api']> = (call, options) => {
    const { topic = { id: '' } } = options;
    if (topic.id !== 'live-addons' && !this.#asked.has(topic)) this.used.roundTrips += 1;
    this.#asked.add(topic);
    return this.#api(call, options);
  };

  readonly host = { read: this.read, api: this.#counted };

  async records(): Promise<AddonRecords> {
    using reader = new ApiReader({ api: this.#api }, { topic: { id: 'cluster' }, signal: NEVER, timeoutMs: 60_000 });
    return parseAddonRecords(await readSections(reader, [addonRecordsSection])).addonRecords ?? {};
  }

  /** `spec` is added to that of a small cluster. */
  async cluster(spec: object): Promise<Cluster> {
    const nodes = [{ name: 'cp-1', address: '192.0.2.11', role: 'control-plane' }];
    const file = {
      apiVersion: 'kubewright.dev/v1alpha1',
      kind: 'Cluster',
      metadata: { name: 'demo' },
      spec: { kubernetes: { version: defaultVersion }, nodes, ...spec },
    };
    return (await readClusterFile(this.at('cluster.yaml'), NEVER, { text: JSON.stringify(file), secrets: true }))
      .cluster;
  }

  localTools(options?: { readonly isOffline: boolean }): LocalTools {
    const programOf = async (name: 'helm' | 'kubectl'): Promise<string> => {
      this.used.programs += 1;
      return this.#programs[name];
    };
    return new LocalTools(programOf, NEVER, options);
  }

  /** Plans only these entries. Those of other tests stay as they are, unless `leaving` names them. */
  plan(spec: object, changes?: Changes): Promise<AddonPlan> {
    return this.#ask(planAddons, spec, changes);
  }

  /** What `verify` finds for these entries. */
  drift(spec: object, changes?: Changes): Promise<Drift> {
    return this.#ask(addonDrift, spec, changes);
  }

  async #ask<T>(
    ask: (request: AddonRequest) => Promise<T>,
    spec: object,
    { leaving = [], ...changes }: Changes = {},
  ): Promise<T> {
    const { addonSpecs: entries = [] } = await this.cluster(spec);
    const names = new Set([...leaving, ...entries.map(({ name }) => name)]);
    const records = Object.fromEntries(Object.entries(await this.records()).filter(([name]) => names.has(name)));
    Object.assign(this.used, { roundTrips: 0, programs: 0 });
    await using localTools = this.localTools();
    const usual = {
      kubernetes: defaultVersion,
      upgradesTo: [],
      builtIn: [],
      architectures: ['amd64'],
      defaults: ALL_FEATURES,
      ownImages: [],
      registries: [],
      locked: [],
    } as const;
    return await ask({
      ...usual,
      entries,
      records,
      host: this.host,
      localTools,
      onProgress: () => undefined,
      ...changes,
    });
  }

  /**
   * Runs the steps of a plan until one fails. `killWhen` is asked all the time, and ends the script with all its
   * programs, as a power cut would.
   */
  run({ work, given }: AddonPlan, killWhen?: KillWhen, everyMs?: number): Promise<StepResult> {
    return this.runSteps(work.map(addonActions), given, killWhen, everyMs);
  }

  async runSteps(
    steps: readonly ReturnType<typeof addonActions>[],
    given: AddonPlan['given'],
    killWhen?: KillWhen,
    everyMs = 20,
  ): Promise<StepResult> {
    const { daemons } = this.#local;
    let output = '';
    for (const actions of steps) {
      const { script, inputs } = compileActions(actions);
      const folder = mkdtempSync(this.at('in-'));
      for (const input of inputs)
        writeFileSync(join(folder, inputName(input)), 'slot' in input ? given.get(input.slot)! : '');
      writeFileSync(join(folder, 'script'), `exec 2>&1\n${this.#moved(script)}`);
      const child = spawn('sh', [join(folder, 'script')], {
        env: { KW_IN: folder, KW_NONCE: 'n', HOME: this.at() },
        stdio: ['ignore', 'pipe', 'ignore'],
        detached: true,
      });
      child.stdout.setEncoding('utf8').on('data', (text: string) => void (output += text));
      const closed = once(child, 'close') as Promise<[number | null]>;
      if (killWhen !== undefined) {
        await daemons.pollUntil(async () => child.exitCode !== null || (await killWhen(output)) || undefined, {
          what: 'the moment for the kill',
          deadlineMs: 200_000,
          everyMs,
        });
        if (child.exitCode === null) process.kill(-child.pid!, 'SIGKILL');
      }
      const [exitCode] = await daemons.during(() => closed);
      if (exitCode !== 0) return { exitCode, output };
    }
    return { exitCode: 0, output };
  }

  /** Throws unless every step succeeds. */
  async apply(...asked: Parameters<AddonBench['plan']>): Promise<AddonPlan> {
    const plan = await this.plan(...asked);
    const { exitCode, output } = await this.run(plan);
    if (exitCode !== 0) throw new Error(`a step ended with ${exitCode}:\n${output}`);
    return plan;
  }
}
