import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { compileActions } from '../../src/actions/compile.ts';
import { inputName } from '../../src/actions/kind.ts';
import { VirtualClock } from '../../src/engine/virtual-clock.ts';
import { HOSTS_FILE } from '../../src/facts/kubernetes-paths.ts';
import { LEDGER_STATE } from '../../src/facts/ledger/ledger-script.ts';
import { parseLedger } from '../../src/facts/ledger/parse-ledger.ts';
import type { Planned } from '../../src/plan/plan.ts';
import { goal, means } from '../../src/planners/board/step-types.ts';
import { decideWhatGoes } from '../../src/planners/reset/what-goes.ts';
import { BACKUP_DIR, LEDGER } from '../../src/shell/remote-paths.ts';
import { isTrustPath, TRUST_STORES, TRUSTED_CA_LIST } from '../../src/shell/trust-store.ts';
import { applyOn, loadedOf, planOn } from '../../src/sim/deployment.ts';
import { copyWorld } from '../../src/sim/grow-world.ts';
import { SimWorld } from '../../src/sim/sim-world.ts';
import { loadCluster } from '../../src/spec/load-cluster.ts';
import { clusterText, controlPlane, loadOptions } from '../../src/spec/testing/cluster-texts.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';

const NAME = 'registry.example.com';
const HOSTS = `hosts: { ${NAME}: 127.0.0.9 }`;
const scratch = scratchDirectory();

function fileWith(os: string) {
  const text = clusterText({ spec: `os: { ${os} }`, nodes: [controlPlane(1)] });
  const readFile = (path: string) => ({ text: readFileSync(path, 'utf8'), isSecret: false });
  const result = loadCluster(text, join(scratch, 'cluster.yaml'), { ...loadOptions, readFile });
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return loadedOf(result.cluster);
}

const deployed = new SimWorld(fileWith('').cluster, new VirtualClock());

/** Two CAs with one subject, as after a renewal, and a server of each. */
beforeAll(async () => {
  const shell = `make() { openssl req -x509 -newkey ed25519 -nodes -days 2 "$@"; }
    for ca in old new; do
      make -subj '/CN=Company Root' -keyout $ca.key -out $ca.pem
      make -subj /CN=server -CA $ca.pem -CAkey $ca.key -keyout $ca-server.key -out $ca-server.pem \
        -addext subjectAltName=DNS:${NAME} -addext basicConstraints=CA:FALSE
    done
    cat old.pem new.pem > both.pem`;
  execFileSync('sh', ['-ec', shell], { cwd: scratch, stdio: 'ignore' });
  await applyOn(deployed, fileWith(''));
});

/** This machine's files below an overlay, with a network of its own. The simulation plans its actions. */
class Node {
  readonly #folder = mkdtempSync('/dev/shm/kubewright-trust-');
  readonly #world = copyWorld(deployed, fileWith('').cluster);

  constructor() {
    onTestFinished(() => rmSync(this.#folder, { recursive: true, force: true }));
    for (const name of ['upper/in', 'work', 'root']) mkdirSync(join(this.#folder, name), { recursive: true });
    execFileSync('cp', ['-r', scratch, join(this.#folder, 'upper/pki')]);
    writeFileSync(join(this.#folder, 'upper/hosts'), this.#world.machine('cp-1').text(HOSTS_FILE));
    this.output(`rm -f ${HOSTS_FILE}; cp /hosts ${HOSTS_FILE}; mkdir -p ${BACKUP_DIR}; : > ${LEDGER}
      for name in systemctl systemd-run; do ln -sf /bin/true /usr/local/sbin/$name; done`);
  }

  #enter(shell: string) {
    const enter = `cd "$1"; mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root
      mount --rbind /dev root/dev; mount -t proc proc root/proc; ip link set lo up; exec chroot root sh -c "$2"`;
    const env = { PATH: '/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin', KW_IN: '/in', KW_NONCE: 'a', KW_RUN: 'run' };
    const namespaces = ['--mount', '--net', '--pid', '--fork'];
    return spawnSync('unshare', [...namespaces, 'sh', '-ec', enter, 'sh', this.#folder, `exec 2>&1\n${shell}`], {
      env,
      encoding: 'utf8',
    });
  }

  output(shell: string): string {
    const { status, stdout, stderr } = this.#enter(shell);
    if (status !== 0) throw new Error(stdout + stderr);
    return stdout;
  }

  run(actions: readonly Planned<Action>[], texts: Readonly<Record<string, string>> = {}) {
    const { script, inputs } = compileActions(actions);
    for (const input of inputs)
      writeFileSync(join(this.#folder, 'upper/in', inputName(input)), ('text' in input && texts[input.text]) || '');
    return this.#enter(script);
  }

  /** Runs the planned actions for the two keys. `last` replaces the end of the step, where containerd restarts. */
  async apply(os: string, last: Action = { kind: 'change-kept' }) {
    const { plan } = await planOn(this.#world, fileWith(os));
    const actions = plan.steps
      .flatMap((step) => step.actions)
      .filter(({ action }) =>
        'path' in action
          ? action.path === HOSTS_FILE || isTrustPath(action.path)
          : ['trust-store', 'way-back-armed'].includes(action.kind),
      )
      .map((each) => {
        if (each.action.kind !== 'way-back-armed') return each;
        const { proof: _proof, ...action } = each.action;
        return means(action);
      });
    const result = this.run([...actions, means(last)], plan.texts);
    if (result.status === 0) await applyOn(this.#world, fileWith(os));
    return result;
  }

  reset() {
    const { items } = decideWhatGoes(parseLedger(this.#enter(LEDGER_STATE).stdout));
    return this.run([goal({ kind: 'given-back', items })]);
  }

  /** The CAs that the bundle has, and those that OpenSSL finds by their links. */
  trusted(): readonly string[] {
    const verifies = `for ca in old new; do for by in '-no-CApath -CAfile ${TRUST_STORES.apt.bundle}' -no-CAfile; do
      ! openssl verify -no-CAstore $by /pki/$ca-server.pem > /dev/null 2>&1 || echo $ca; done; done`;
    return this.output(verifies).split('\n').filter(Boolean);
  }

  store(): string {
    const { folder, bundle } = TRUST_STORES.apt;
    return this.output(`find /etc/ssl/certs/ ${folder}/ -printf '%p %l\\n' | sort; sha256sum ${bundle}`);
  }
}

const OK = { status: 0 };

it('lets curl reach a server of the CA under a name of os.hosts', async () => {
  const node = new Node();
  const fetch = `openssl s_server -quiet -www -accept 127.0.0.9:443 -cert /pki/old-server.pem -key /pki/old-server.key \
    > /dev/null 2>&1 &
    until ss -Hltn | grep -q :443; do sleep 0.1; done; curl -so /dev/null https://${NAME}/; printf $?`;
  const [NO_NAME, NO_TRUST] = ['6', '60'];
  expect(node.output(fetch)).toBe(NO_NAME);
  expect(await node.apply(`trustedCAs: [old.pem], ${HOSTS}`)).toMatchObject(OK);
  expect(node.output(fetch)).toBe('0');
  expect(await node.apply(HOSTS)).toMatchObject(OK);
  expect(node.output(fetch)).toBe(NO_TRUST);
});

it.each(['old', 'new'])('keeps only %s of two CAs with one subject, and leaves nothing behind', async (kept) => {
  const node = new Node();
  node.output('update-ca-certificates');
  const before = node.store();
  expect(await node.apply('trustedCAs: [both.pem]')).toMatchObject(OK);
  expect(node.trusted()).toEqual(['old', 'old', 'new', 'new']);
  expect(await node.apply(`trustedCAs: [${kept}.pem]`)).toMatchObject(OK);
  expect(node.trusted()).toEqual([kept, kept]);
  expect(await node.apply('')).toMatchObject(OK);
  expect(node.store()).toBe(before);
});

it('gets its earlier CAs back if the step fails later', async () => {
  const node = new Node();
  expect(await node.apply('trustedCAs: [old.pem]')).toMatchObject(OK);
  const failing: Action = { kind: 'trust-store', anchors: ['/pki/old.pem'], bundle: TRUST_STORES.apt.bundle };
  const { status, stdout } = await node.apply('trustedCAs: [new.pem]', failing);
  expect([status, stdout]).toEqual([1, expect.stringContaining('did not take /pki/old.pem')]);
  expect(node.trusted()).toEqual(['old', 'old']);
});

it("loses them in a reset, also if its first attempt fails, and keeps the machine's own", async () => {
  const node = new Node();
  node.output(`cp /pki/new.pem ${TRUST_STORES.apt.folder}/own.crt; update-ca-certificates`);
  expect(await node.apply('trustedCAs: [both.pem]')).toMatchObject(OK);
  node.output('ln -s /bin/false /usr/local/sbin/update-ca-certificates');
  expect(node.reset().status).toBe(1);
  node.output('rm /usr/local/sbin/update-ca-certificates');
  expect(node.reset()).toMatchObject(OK);
  expect(node.trusted()).toEqual(['new', 'new']);
  node.output(`test ! -e ${TRUSTED_CA_LIST}`);
});
