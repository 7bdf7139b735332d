import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Locator } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { launchChromium } from '../../../scripts/docs/chromium.ts';
import type { RunList } from '../../../src/contract/page.ts';
import { runProgram } from '../../../src/process/run-program.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { watchPage, type WatchedPage } from '../../browser/watched-page.ts';
import { captureToken } from '../../lab-support/capture-tokens.ts';
import { kubewright, mustKubewright, startKubewright, type Running } from '../../lab-support/kubewright.ts';
import { ask, askEach, read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { holdsAny, needlesOf } from '../../lab-support/secret-needles.ts';
import { keysOf } from '../../lab-support/secret-search.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwpage', subnet: '10.88.178.0/24', controlPlanes: 1, workers: 1 };
const SYSCTLS = '/etc/sysctl.d';
const LEAST_KEYS = 13;
/** Includes the time that the cluster needs. */
const FOLLOWS_WITHIN_MS = 240_000;

describe('the page, the reports and the archive of a real cluster', () => {
  const scratch = scratchDirectory();
  const file = ['-f', join(scratch, 'cluster.yaml')];
  const planning = [...file, '--source', 'go'];
  const password = randomBytes(24).toString('hex');
  const registries = {
    'registry.kwpage.invalid': { credentials: { username: 'nodes', password: { fromFile: 'password' } } },
  };
  /** Everything that a user could pass on, by where it came from. */
  const outputs = new Map<string, string>();
  let machines: readonly Machine[];
  let browser: Browser;
  let ui: Running;
  let url = '';
  let watched: WatchedPage;
  let token: string | undefined;

  const card = (name: string): Locator => watched.page.getByRole('region', { name, exact: true });
  const heading = (name: string | RegExp): Promise<void> =>
    watched.page.getByRole('heading', { level: 1, name }).waitFor();
  const keep = async (name: string): Promise<void> => {
    outputs.set(`page: ${name}`, await watched.page.content());
    await watched.picture(`lab-${name}`);
  };
  const keepAnswer = async (path: string, when: string): Promise<string> => {
    const text = await (await fetch(`${url}${path}`)).text();
    outputs.set(`${path} ${when}`, text);
    expect(text, path).toContain('{"value":');
    return text;
  };
  const keepReports = async (when: string): Promise<void> => {
    for (const format of ['html', 'markdown'])
      outputs.set(`${format} ${when}`, (await mustKubewright(['plan', ...planning, '-o', format])).stdout);
  };

  /** Runs `diagnose`, and unpacks its archive with tar. */
  async function diagnose(name: string): Promise<ReadonlyMap<string, string>> {
    const [archive, folder] = [join(scratch, `${name}.tar.gz`), join(scratch, name)];
    const { stdout, seconds } = await mustKubewright(['diagnose', ...file, '--out', archive]);
    console.log(`${stdout}in ${seconds.toFixed(1)} s`);
    mkdirSync(folder);
    await runProgram('tar', ['-xzf', archive, '--strip-components=1', '-C', folder]);
    const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) =>
      statSync(join(folder, path)).isFile(),
    );
    const files = new Map(paths.map((path) => [path, readFileSync(join(folder, path), 'utf8')]));
    for (const [path, text] of files) outputs.set(`archive ${name}: ${path}`, text);
    return files;
  }

  beforeAll(async () => {
    await clearLab(LAB);
    [machines, browser] = await Promise.all([raiseLab(LAB), launchChromium()]);
    writeFileSync(join(scratch, 'password'), `${password}\n`, { mode: 0o600 });
    await writeClusterFile(LAB.name, file[1]!, {}, { registries });
    url = await new Promise<string>((onLine, reject) => {
      ui = startKubewright(['ui', ...planning], { onLine });
      void ui.ended.then(({ stderr }) => reject(new Error(stderr)));
    });
    watched = await watchPage(browser, url);
  });

  afterAll(async () => {
    ui.child.kill('SIGTERM');
    await browser.close();
    await clearLab(LAB);
  });

  it('follows the deployment', async () => {
    await heading('No cluster on these machines yet');
    await keepReports('before the deployment');
    await watched.page.keyboard.press('3');
    const isOver = new AbortController();
    const applied = kubewright(['apply', '--yes', '--no-verify', ...planning]).finally(() => isOver.abort());
    const captured = captureToken(machines, isOver.signal);
    await card('Timeline')
      .getByRole('button', { name: /create the cluster, running/ })
      .first()
      .waitFor({ timeout: 300_000 });
    await heading('apply is running');
    await keep('live-run');
    const { exitCode, stdout, stderr } = await applied;
    token = await captured;
    expect(exitCode, `${stdout}${stderr}`).toBe(0);
    await heading('apply succeeded');
    await watched.page.getByText(/^(\d+) of \1 steps/).waitFor();
    expect(await card('Critical path').innerText()).toMatch(/Prepare the machine[^]*Create the cluster/);
    await keep('run');
  });

  it('shows the cluster, and starts no pod for that', async () => {
    await watched.page.keyboard.press('1');
    await heading(/^All nodes are ready/);
    await card('Certificates').getByRole('table').waitFor();
    await card('Findings').getByText('Nothing found').waitFor();
    expect(await card('Nodes').innerText()).toMatch(/cp-1[^]*7 of 7 running[^]*w-1[^]*3 of 3 running/);
    await keep('cluster');
    for (const path of ['status', 'certificates']) await keepAnswer(path, 'of the cluster');
    expect(await keepAnswer('findings', 'of the cluster')).toContain('"unknown":[]');
    expect(
      await read(machines[0]!, 'kubectl --kubeconfig /etc/kubernetes/admin.conf get namespaces,events -A -o name'),
    ).not.toContain('verify');
  });

  it('shows a plan with its estimate, and the output of its failed step', async () => {
    const worker = machines[1]!;
    // An estimate needs a similar step, and a member gets a change in another way than a new machine.
    await read(worker, `rm ${SYSCTLS}/90-kubewright.conf`);
    await mustKubewright(['apply', '--yes', '--no-verify', ...planning]);
    await read(
      worker,
      `rm ${SYSCTLS}/90-kubewright.conf && mount --bind ${SYSCTLS} ${SYSCTLS} && mount -o remount,bind,ro ${SYSCTLS}`,
    );
    await watched.page.keyboard.press('2');
    await watched.page.getByText('From 2 earlier runs').waitFor();
    await keep('plan');
    await watched.page.keyboard.press('3');
    const { exitCode, stdout } = await kubewright(['apply', '--yes', '--no-verify', ...planning]);
    await read(worker, `umount ${SYSCTLS}`);
    expect({ exitCode, stdout }).toEqual({ exitCode: 6, stdout: expect.stringMatching(/takes +about \d/) });
    await heading('apply failed');
    expect(await card('Failed step').innerText()).toContain('Read-only file system');
    await keep('failed-run');
  });

  it('writes reports of a plan that changes files with secrets', async () => {
    const changed = {
      'registry.kwpage.invalid': { credentials: { username: 'others', password: { fromFile: 'password' } } },
    };
    await writeClusterFile(
      LAB.name,
      file[1]!,
      {},
      { registries: changed, controlPlane: { apiServer: { extraArgs: { 'event-ttl': '2h' } } } },
    );
    await keepReports('of a change');
    expect(await keepAnswer('plan', 'of a change')).toContain('event-ttl');
    expect(outputs.get('html of a change')).toContain('containerd');
    const { runs } = (JSON.parse(await keepAnswer('runs', '')) as { value: RunList }).value;
    for (const { id } of runs) await keepAnswer(`runs/${id}/0`, '');
  });

  it('writes an archive with the state, logs and manifests, also of programs that log secrets', async () => {
    const key = 'sed -n "s/^ *client-key-data: //p" /etc/kubernetes/admin.conf';
    const leak = `echo "planted ${token ?? ''} ${password} $(${key})"; cat /etc/kubernetes/pki/ca.key`;
    await read(
      machines[0]!,
      `for log in /var/log/pods/kube-system_kube-scheduler-*/*/*.log; do { ${leak}; } >> "$log"; done`,
    );
    const files = await diagnose('up');
    expect(files.get('nodes/cp-1/logs/kube-scheduler.log')).toContain(
      'planted [redacted] [redacted] [redacted]\n[redacted]',
    );
    expect(files.get('nodes/cp-1/api/nodes.txt')).toMatch(/w-1 +Ready/);
    expect(files.get('nodes/cp-1/etcd.txt')).toContain('started');
    expect(files.get('nodes/w-1/logs/addons.log')).toContain('kube-proxy');
    expect(files.get('last-run.jsonl')).toContain('Read-only file system');
    expect(JSON.parse(files.get('about.json')!)).toMatchObject({ nodes: ['cp-1', 'w-1'], missing: [] });
  });

  it('works while the API is down', async () => {
    await read(
      machines[0]!,
      'sed -i "s/^    - kube-apiserver$/&\\n    - --no-such-flag/" /etc/kubernetes/manifests/kube-apiserver.yaml',
    );
    const hasCrashed = async (): Promise<true | undefined> =>
      (await ask(machines[0]!, 'grep -rq "unknown flag" /var/log/pods/kube-system_kube-apiserver-*')).exitCode === 0 ||
      undefined;
    await pollUntil(hasCrashed, { what: 'the API server to crash', deadlineMs: 120_000, everyMs: 1000 });
    const files = await diagnose('down');
    expect(files.get('nodes/cp-1/logs/kube-apiserver.log')).toContain('unknown flag: --no-such-flag');
    expect(files.get('nodes/cp-1/manifests/kube-apiserver.yaml')).toContain('--no-such-flag');
    expect(files.get('nodes/w-1/logs/kubelet.log')).toContain('kubelet');
    expect(JSON.parse(files.get('status.json')!)).toMatchObject({ via: null });
    expect(files.get('findings.json')).toContain('api-not-ready');
    await watched.page.keyboard.press('1');
    await heading('The API server is crash-looping on cp-1');
    await keep('api-down');
  });

  it('has put no secret of the lab into any of them', async () => {
    const keys = [...(await askEach(machines, keysOf)).values()].flat().map(({ text }) => text);
    expect(keys.length).toBeGreaterThanOrEqual(LEAST_KEYS);
    expect(token).toMatch(/^[a-z0-9]{6}\.[a-z0-9]{16}$/);
    const { ssh } = (parse(readFileSync(file[1]!, 'utf8')) as { spec: { ssh: { identityFile: string } } }).spec;
    const needles = [
      ...new Set([...keys, token!, password, readFileSync(ssh.identityFile, 'utf8')].flatMap(needlesOf)),
    ];
    expect(
      holdsAny(await read(machines[0]!, 'cat /var/log/pods/kube-system_kube-scheduler-*/*/*.log'), needles),
      'the search finds planted secrets',
    ).toBe(true);
    console.log(
      `searched ${outputs.size} texts, ${[...outputs.values()].join('').length} characters, ` +
        `for ${needles.length} pieces of ${keys.length + 3} secrets`,
    );
    expect([...outputs].filter(([, text]) => holdsAny(text, needles)).map(([name]) => name)).toEqual([]);
  });

  it('has had no error in the browser, and ends with Ctrl-C', async () => {
    expect(watched.problems).toEqual([]);
    ui.child.kill('SIGINT');
    expect((await ui.ended).exitCode).toBe(130);
    await watched.page.getByText('kubewright ui does not answer').first().waitFor();
  });
});

describe('the open page of a cluster with three control planes', () => {
  const lab: TestLab = { ...LAB, controlPlanes: 3 };
  const file = join(scratchDirectory(), 'prod.yaml');
  let machines: readonly Machine[];
  let browser: Browser;
  let ui: Running;
  let watched: WatchedPage;

  const card = (name: string): Locator => watched.page.getByRole('region', { name, exact: true });
  const green = (): Locator => watched.page.locator('h1 .good');
  /** Nobody touches the page. */
  const shows = async (what: string, locator: Locator): Promise<void> => {
    const sinceMs = Date.now();
    await locator.waitFor({ timeout: FOLLOWS_WITHIN_MS }).catch(async (error: unknown) => {
      console.log(await watched.page.locator('main').innerText());
      throw error;
    });
    const headline = await watched.page.locator('h1').innerText();
    console.log(`${what} after ${Math.round((Date.now() - sinceMs) / 1000)} s: ${headline}`);
    await watched.picture(`lab-${what.replaceAll(' ', '-')}`);
  };
  const scaleDns = (replicas: number): Promise<string> =>
    read(
      machines[0]!,
      `kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system scale deployment coredns --replicas ${replicas}`,
    );

  beforeAll(async () => {
    await clearLab(lab);
    machines = await raiseLab(lab);
    await writeClusterFile(lab.name, file);
    await mustKubewright(['apply', '--yes', '--no-verify', '-f', file, '--source', 'go']);
    const url = await new Promise<string>((onLine, reject) => {
      ui = startKubewright(['ui', '-f', file, '--source', 'go'], { onLine });
      void ui.ended.then(({ stderr }) => reject(new Error(stderr)));
    });
    browser = await launchChromium();
    watched = await watchPage(browser, url);
  });

  afterAll(async () => {
    ui.child.kill('SIGTERM');
    await browser.close();
    await clearLab(lab);
  });

  it('follows CoreDNS down and up again', async () => {
    await shows('healthy', green());
    await scaleDns(0);
    await shows('no DNS', card('Findings').filter({ hasText: /coredns/i }));
    expect(await green().count()).toBe(0);
    for (const command of await watched.page.locator('.command').allTextContents())
      expect(command).toContain(` -f ${file}`);
    await scaleDns(2);
    await shows('DNS back', green());
  });

  it('follows the loss and the return of a control plane', async () => {
    await mustKubewright(['lab', 'cut', `${lab.name}/cp-1`]);
    await shows('no spare member', watched.page.getByText('No member may fail'));
    expect(await green().count()).toBe(0);
    await shows('no certificates', card('Certificates').getByText('This list lacks cp-1'));
    await shows('not ready', card('Nodes').getByRole('row', { name: /cp-1.*NotReady/ }));
    await mustKubewright(['lab', 'start', `${lab.name}/cp-1`]);
    await shows('member back', watched.page.getByText('Quorum holds if 1 member fails'));
    await shows('certificates back', card('Certificates').filter({ hasNotText: 'lacks' }));
    await shows('healthy again', green());
    expect(watched.problems).toEqual([]);
  });
});
