import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { defaultVersion, release } from '../../../src/catalogue/catalogue.ts';
import type { BackupJson } from '../../../src/contract/backup.ts';
import { etcdMembers } from '../../lab-support/etcd.ts';
import { kubewright, mustKubewright, startKubewright } from '../../lab-support/kubewright.ts';
import { askEach, read, readLines } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { keysOf, leaksOn } from '../../lab-support/secret-search.ts';
import {
  clearLab,
  journalDirectory,
  raiseLab,
  readClusterFile,
  type Machine,
  type TestLab,
} from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwrestore', subnet: '10.88.240.0/24', controlPlanes: 4, workers: 2 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
/** The old cluster has these machines. The new one has all others, some with the names of old nodes. */
const OLD = ['cp-1', 'w-1'];
const NEW: Readonly<Record<string, string>> = { 'cp-2': 'cp-1', 'cp-3': 'cp-3', 'cp-4': 'cp-4', 'w-2': 'w-1' };
const IMAGE = release(defaultVersion).images.pause;
/** Everything but what belongs to machines or expires. CSINodes and addresses of API servers belong to nodes. */
const OBJECTS = `for kind in $(${KUBECTL} api-resources --verbs=list -o name \
| grep -vE '^(nodes|pods|events|leases|csinodes|endpoints|endpointslices|ipaddresses|certificatesigningrequests|\
controllerrevisions|replicasets|componentstatuses)($|\\.)' | grep -v metrics.k8s.io); do
  ${KUBECTL} get "$kind" -A \
-o 'jsonpath={range .items[*]}{.kind}/{.metadata.namespace}/{.metadata.name}{"\\n"}{end}' 2> /dev/null
done | sort`;
/** Tokens of runs, records of single nodes, and the namespace of `verify`, which stays for some seconds after a run. */
const PASSING = /\/(bootstrap-token-|kubewright-node-|kubewright-verify)/;

const CREATE = [
  'create namespace shop',
  'create -n shop configmap settings --from-literal=colour=blue',
  'create -n shop secret generic password --from-literal=word=xyzzy-restored',
  `create -n shop deployment web --image=${IMAGE} --replicas=2`,
  'create -n shop service clusterip web --tcp=80',
  'create clusterrole reader --verb=get --resource=pods',
];
const CHANGE = [
  'delete -n shop configmap settings',
  'delete -n shop secret password',
  'delete -n shop deployment web',
  'delete clusterrole reader',
  'create namespace later',
  'create -n later configmap new --from-literal=a=b',
  `create -n later deployment unknown --image=${IMAGE}`,
  'label namespace shop changed=yes',
  'delete -n shop service web',
  'create -n shop configmap other --from-literal=c=d',
];

/**
 * A backup of a cluster is restored on other machines, without ten later changes. The old machines return afterwards.
 */
describe('a backup is restored to new machines', () => {
  const scratch = scratchDirectory();
  const [oldFile, newFile, identity] = ['old.yaml', 'new.yaml', 'backup.key'].map((name) => join(scratch, name)) as [
    string,
    string,
    string,
  ];
  let machines: readonly Machine[] = [];
  let backup = '';
  let objects: readonly string[] = [];
  const named = (name: string): Machine => machines.find((machine) => machine.name === name)!;
  const fresh = (): readonly Machine[] => machines.filter(({ name }) => name in NEW);
  const objectsOn = async (name: string): Promise<readonly string[]> =>
    (await readLines(named(name), OBJECTS)).filter((line) => !PASSING.test(line));

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    const whole = await readClusterFile(LAB.name);
    const nodes = whole.spec.nodes.map((node) => ({ ...node, name: String(node['name']) }));
    const write = (path: string, some: readonly object[]) =>
      writeFile(path, stringify({ ...whole, spec: { ...whole.spec, nodes: some } }));
    await write(
      oldFile,
      nodes.filter(({ name }) => OLD.includes(name)),
    );
    await write(
      newFile,
      nodes.flatMap((node) => (node.name in NEW ? [{ ...node, name: NEW[node.name] }] : [])),
    );
    await mustKubewright(['apply', '--yes', '--source', 'go', '-f', oldFile]);
    const key = await generateX25519Identity();
    writeFileSync(identity, `${key}\n`, { mode: 0o600 });
    await read(named('cp-1'), CREATE.map((words) => `${KUBECTL} ${words}`).join('\n'));
    objects = await objectsOn('cp-1');
    const made = await mustKubewright([
      'backup',
      '--out',
      join(scratch, 'backups'),
      '--recipient',
      await identityToRecipient(key),
      '-f',
      oldFile,
      '--output',
      'json',
    ]);
    backup = (JSON.parse(made.stdout) as BackupJson).path;
    await read(named('cp-1'), CHANGE.map((words) => `${KUBECTL} ${words}`).join('\n'));
    for (const name of OLD) await mustKubewright(['lab', 'cut', `${LAB.name}/${name}`]);
  });

  afterAll(() => clearLab(LAB));

  const restore = ['--identity', identity, '-f', newFile, '--source', 'go', '--yes', '--allow', `restore=${LAB.name}`];

  it('is rejected before any machine is changed if it is damaged', async () => {
    const damaged = join(scratch, 'damaged.age');
    const bytes = readFileSync(backup);
    writeFileSync(damaged, bytes.subarray(0, bytes.length / 2));
    expect(await kubewright(['restore', damaged, ...restore])).toMatchObject({ exitCode: 5 });
    expect(
      [
        ...(await askEach(fresh(), (machine) => read(machine, 'ls -A /var/lib/kubewright 2> /dev/null; :'))).values(),
      ].join(''),
    ).toBe('');
  });

  it('continues after kubewright was killed while the first control plane started, and has every object', async () => {
    const since = Math.floor(Date.now() / 1000);
    const first = startKubewright(['restore', backup, ...restore, '-o', 'json'], {
      onLine: (line) => {
        if (line.includes('"step.started"') && line.includes('cp-1/init'))
          AbortSignal.timeout(8000).addEventListener('abort', () => first.child.kill('SIGKILL'));
      },
    });
    expect(await first.ended).toMatchObject({ exitCode: null });
    const ended = await kubewright(['restore', backup, ...restore]);
    expect(ended, `${ended.stdout}\n${ended.stderr}`).toMatchObject({ exitCode: 0 });
    const now = await objectsOn('cp-2');
    expect(objects.filter((object) => !now.includes(object))).toEqual([]);
    expect(now.filter((object) => /later|other/.test(object))).toEqual([]);
    expect(
      await read(named('cp-3'), `${KUBECTL} get -n shop secret password -o 'jsonpath={.data.word}' | base64 -d`),
    ).toBe('xyzzy-restored');
    await read(named('cp-3'), `${KUBECTL} rollout status -n shop deployment web --timeout=90s`);
    const secrets = (await Promise.all(fresh().map(keysOf))).flat().map(({ text }) => text.split('\n')[1] ?? text);
    for (const machine of fresh()) expect(await leaksOn(machine, [...secrets, 'xyzzy-restored'], since)).toEqual([]);
    const journals = readdirSync(journalDirectory(LAB.name)).map((name) =>
      readFileSync(join(journalDirectory(LAB.name), name)),
    );
    expect(secrets.filter((secret) => journals.some((journal) => journal.includes(secret)))).toEqual([]);
  });

  it('and verify, plan and audit find nothing', async () => {
    for (const words of [['verify'], ['plan', '--exit-code'], ['audit']]) {
      const ended = await kubewright([...words, '-f', newFile]);
      expect(ended, `${words.join(' ')}: ${ended.stdout}\n${ended.stderr}`).toMatchObject({ exitCode: 0 });
    }
  });

  it('and no client reaches the old machines when they return', async () => {
    for (const name of OLD) await mustKubewright(['lab', 'start', '--name', LAB.name, name]);
    await read(
      named('cp-1'),
      `for i in $(seq 60); do ${KUBECTL} --server https://${named('cp-1').address}:6443 ` +
        '--tls-server-name kubernetes get --raw /readyz > /dev/null 2>&1 && exit 0; sleep 1; done; exit 1',
    );
    const seen = await askEach(fresh(), (machine) => read(machine, 'cat /etc/kubewright/api-proxy.cfg'));
    for (const text of seen.values()) for (const name of OLD) expect(text).not.toContain(`${named(name).address}:`);
    const nodes = `${KUBECTL} --server https://127.0.0.1:7443 --tls-server-name kubernetes get nodes -o name`;
    const answers = await readLines(named('cp-3'), `for i in $(seq 12); do ${nodes} | sort | tr '\\n' ' '; echo; done`);
    expect([...new Set(answers)]).toEqual([
      Object.values(NEW)
        .toSorted()
        .map((name) => `node/${name} `)
        .join(''),
    ]);
    expect((await etcdMembers(named('cp-4'))).map(({ name }) => name)).toEqual(['cp-1', 'cp-3', 'cp-4']);
    expect(await kubewright(['verify', '-f', newFile])).toMatchObject({ exitCode: 0 });
  });
});
