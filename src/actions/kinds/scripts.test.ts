import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { slotId, type Planned, type Slot } from '../../plan/plan.ts';
import type { Action } from '../action.ts';
import { hostileWords } from '../testing/any-values.ts';
import { FakeRoot } from '../testing/run-compiled.ts';
import { selfSigned } from '../../../test/lab-support/openssl.ts';

// Starts programs and tests many cases, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 30_000 });

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
});
afterEach(() => root.remove());

const means = (action: Action): Planned<Action> => ({ role: 'means', action });
const slot = (name: string): Slot<'text'> => ({ slot: slotId(name), type: 'text', secret: true, shown: name });
const provided = (run: ReturnType<FakeRoot['run']>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    run.markers.flatMap((marker) =>
      marker.type === 'slot' ? [[marker.slot, Buffer.from(marker.base64, 'base64').toString()]] : [],
    ),
  );

describe('the removal of a member', () => {
  const action: Planned<Action> = means({ kind: 'member-absent', node: 'cp-2', peerURL: 'https://10.0.0.12:2380' });
  const member = (id: string, name: string, urls: string): string =>
    `${id}, started, ${name}, ${urls}, https://10.0.0.99:2379, false`;
  const others = [member('a1', 'cp-1', 'https://10.0.0.1:2380'), member('a3', 'cp-22', 'https://10.0.0.120:2380')];

  /** An etcdctl whose members are lines of a file. Removed members disappear from it. */
  function etcd(...members: readonly string[]): void {
    writeFileSync(root.at('members'), members.map((line) => `${line}\n`).join(''));
    root.standIn(
      'etcdctl',
      `case "$*" in *'member list') cat ${root.at('members')};; ` +
        `*'member remove '*) for id; do :; done; sed -i "/^$id,/d" ${root.at('members')};; esac`,
    );
  }

  it.each([
    ['by its name, wherever it was', member('b2', 'cp-2', 'https://10.0.0.77:2380')],
    ['by its address, when it never started', 'b2, unstarted, , https://10.0.0.12:2380, , true'],
    ['by one of its addresses', member('b2', 'x', 'https://10.1.0.12:2380,https://10.0.0.12:2380')],
  ])('finds it %s, and leaves all others', (_how, line) => {
    etcd(...others, line);
    expect(root.run([action]).exitCode).toBe(0);
    expect(root.read('members').trim().split('\n')).toEqual(others);
  });

  it('does nothing where there is none', () => {
    etcd(...others);
    expect(root.run([action]).exitCode).toBe(0);
    expect(root.calls().filter((call) => call.includes('remove'))).toEqual([]);
  });

  it('fails when the members could not be listed: silence proves nothing', () => {
    root.standIn('etcdctl', 'exit 1');
    expect(root.run([action]).exitCode).toBe(1);
  });

  it('fails when the members cannot be listed afterwards', () => {
    etcd(member('b2', 'cp-2', 'https://10.0.0.12:2380'));
    root.standIn(
      'etcdctl',
      `case "$*" in *'member list') [ ! -e ${root.at('removed')} ] || exit 1; ` +
        `cat ${root.at('members')};; *) : > ${root.at('removed')};; esac`,
    );
    expect(root.run([action]).exitCode).toBe(1);
  });

  it('fails when the member is still listed', () => {
    writeFileSync(root.at('members'), `${member('b2', 'cp-2', 'https://10.0.0.12:2380')}\n`);
    root.standIn('etcdctl', `case "$*" in *'member list') cat ${root.at('members')};; esac`);
    const { exitCode, output } = root.run([action]);
    expect(exitCode).toBe(1);
    expect(output).toEqual(['the member is still listed']);
  });
});

describe('the list of machines that stay as they are', () => {
  const action: Planned<Action> = means({ kind: 'departed-nodes', nodes: { 'w-1': '10.0.0.21' } });

  it.each([
    ['is replaced', ':', ['replace'], 0],
    [
      'is created if there is none',
      `echo 'Error from server (NotFound): configmaps "x" not found' >&2; exit 1`,
      ['replace', 'create'],
      0,
    ],
    ['is not created after another error', `echo 'Error from server (Forbidden)' >&2; exit 1`, ['replace'], 1],
  ])('%s', (_what, replace, verbs, exitCode) => {
    root.standIn('kubectl', `case "$*" in *' replace '*) ${replace};; esac`);
    const run = root.run([action]);
    expect([root.calls().flatMap((call) => / (replace|create) /.exec(call)?.[1] ?? []), run.exitCode]).toEqual([
      verbs,
      exitCode,
    ]);
    expect(run.output.includes('Error from server (Forbidden)')).toBe(exitCode === 1);
  });
});

describe('connections to a control plane that has left', () => {
  const action: Planned<Action> = means({ kind: 'connections-forgotten', node: 'cp-1', address: '10.0.0.11' });
  const fails = (words: string): string => `echo "conntrack v1.4.7 (conntrack-tools): ${words}" >&2; exit 1`;
  const VANISHED = fails("Operation failed: such conntrack doesn't exist");

  it.each([
    ['are deleted', ':', ':', [1, 0]],
    ['may be none', fails('0 flow entries have been deleted.'), ':', [1, 0]],
    ['are all deleted if one expires meanwhile, which ends conntrack early', VANISHED, ':', [2, 0]],
    ['are not deleted forever', VANISHED, VANISHED, [20, 1]],
    ['stay if conntrack fails, and so does the step', fails('Operation failed: invalid parameters'), ':', [1, 1]],
  ])('%s', (_what, first, later, [calls, exitCode]) => {
    root.standIn(
      'conntrack',
      `if [ -e ${root.at('again')} ]; then ${later}; else : > ${root.at('again')}; ${first}; fi`,
    );
    const run = root.run([action]);
    expect([root.calls().length, run.exitCode]).toEqual([calls, exitCode]);
    expect(run.output.join('').includes('Operation failed')).toBe(exitCode === 1);
  });
});

describe('the end of tokens', () => {
  const action: Planned<Action> = means({ kind: 'tokens-revoked' });
  const base64 = (text: string): string => Buffer.from(text).toString('base64');

  it('deletes those of this tool alone', () => {
    const lines = [
      `bootstrap-token-aaa ${base64('kubewright')}`,
      `bootstrap-token-bbb ${base64('for kubewright, by hand')}`,
      'bootstrap-token-ccc ',
      `bootstrap-token-ddd ${base64('kubewright')}`,
    ];
    root.standIn(
      'kubectl',
      `case "$*" in *' get '*) printf '%s\\n' ${lines.map((line) => `'${line}'`).join(' ')};; esac`,
    );
    expect(root.run([action]).exitCode).toBe(0);
    expect(root.calls().flatMap((call) => /delete secret (\S+)/.exec(call)?.[1] ?? [])).toEqual([
      'bootstrap-token-aaa',
      'bootstrap-token-ddd',
    ]);
  });

  it.each([
    ['the list cannot be had', 'exit 4', 4],
    [
      'one cannot be deleted',
      `case "$*" in *' get '*) echo 'bootstrap-token-aaa ${Buffer.from('kubewright').toString('base64')}';; ` +
        '*) exit 5;; esac',
      5,
    ],
  ])('fails when %s', (_what, shell, exitCode) => {
    root.standIn('kubectl', shell);
    expect(root.run([action]).exitCode).toBe(exitCode);
  });
});

describe('slots', () => {
  it('a token is made up of the right characters, anew each time', () => {
    const make = (): string =>
      provided(root.run([means({ kind: 'token-generate', slot: slot('join-token') })]))['join-token'] ?? '';
    const [first, second] = [make(), make()];
    expect(first).toMatch(/^[a-z0-9]{6}\.[a-z0-9]{16}$/);
    expect(second).not.toBe(first);
  });

  it("a token of the running cluster is kubeadm's, from the node's own API server, without what it says besides", () => {
    root.moves('/etc/kubernetes');
    mkdirSync(root.at('etc/kubernetes'), { recursive: true });
    writeFileSync(root.at('etc/kubernetes/admin.conf'), '    server: https://proxy:7443\n');
    writeFileSync(root.at('etc/kubernetes/controller-manager.conf'), '    server: https://10.0.0.11:6443\n');
    const keep = `for last; do :; done; cp "$last" ${root.at('used')}`;
    root.standIn('kubeadm', `${keep}; echo warning >&2; echo abcdef.0123456789abcdef`);
    const run = root.run([means({ kind: 'token-create', slot: slot('join-token'), minutes: 30 })]);
    expect(provided(run)).toEqual({ 'join-token': 'abcdef.0123456789abcdef' });
    expect(root.calls()).toEqual([
      expect.stringContaining('token create --ttl 30m --description kubewright --kubeconfig'),
    ]);
    expect(readFileSync(root.at('used'), 'utf8')).toBe(
      '    server: https://10.0.0.11:6443\n    tls-server-name: kubernetes\n',
    );
  });

  it('a token that cannot be made fails the step and gives nothing', () => {
    root.standIn('kubeadm', 'exit 2');
    const run = root.run([means({ kind: 'token-create', slot: slot('join-token'), minutes: 30 })]);
    expect([run.exitCode, provided(run)]).toEqual([2, {}]);
  });

  it('files and the pin are read as they are; the pin is that of kubeadm: sha256 of the public key', () => {
    selfSigned('/CN=kubernetes', { key: root.at('ca.key'), certificate: root.at('ca.crt') });
    const files = ['ca.crt', 'ca.key'].map((name) => ({ path: root.at(name), slot: slot(`pki/${name}`) }));
    const run = root.run([
      means({ kind: 'read-files', title: 'all', files, pin: { path: root.at('ca.crt'), slot: slot('ca-pin') } }),
    ]);
    const der = execFileSync('openssl', ['pkey', '-in', root.at('ca.key'), '-pubout', '-outform', 'der']);
    const pin = execFileSync('sha256sum', { input: der, encoding: 'utf8' }).slice(0, 64);
    expect(provided(run)).toEqual({
      'pki_ca.crt': root.read('ca.crt'),
      'pki_ca.key': root.read('ca.key'),
      'ca-pin': `sha256:${pin}`,
    });
  });

  it.each([
    ['a file that is not there', 'absent.crt'],
    ['a certificate that is none', 'empty.crt'],
  ])('%s fails the step', (_what, name) => {
    writeFileSync(root.at('empty.crt'), '');
    const action: Action = {
      kind: 'read-files',
      title: 'x',
      files: [{ path: root.at(name), slot: slot('ca') }],
      pin: { path: root.at(name), slot: slot('pin') },
    };
    expect(root.run([means(action)]).exitCode).not.toBe(0);
  });
});

describe('kubeadm', () => {
  const config = [{ text: 'head' }, slot('join-token')];

  it('gets its configuration whole, unreadable to others, and an empty environment', () => {
    root.standIn('kubeadm', `cp -p "$3" ${root.at('config')}; env | cut -d= -f1 | sort > ${root.at('env')}`);
    expect(
      root.run([means({ kind: 'kubeadm-join', node: 'cp-2', role: 'worker', config })], {
        head: 'token: ',
        'join-token': 'abc.def',
      }).exitCode,
    ).toBe(0);
    expect(root.read('config')).toBe('token: abc.def');
    expect(execFileSync('stat', ['-c', '%a', root.at('config')], { encoding: 'utf8' }).trim()).toBe('600');
    expect(
      root
        .read('env')
        .trim()
        .split('\n')
        .filter((name) => !['_', 'PWD'].includes(name)),
    ).toEqual(['HOME', 'LC_ALL', 'PATH']);
  });

  it('finds the patches of the node and that of etcd in an init, and its failure is that of the step', () => {
    root.moves('/etc/kubewright', '/run/kubewright');
    mkdirSync(root.at('/etc/kubewright/patches'), { recursive: true });
    writeFileSync(root.at('/etc/kubewright/patches/etcd0+json.yaml'), 'own\n');
    root.standIn('kubeadm', `cat ${root.at('/run/kubewright/upgrade-patches')}/*; exit 1`);
    const { exitCode, output } = root.run([means({ kind: 'kubeadm-init', node: 'cp-1', config })], {
      head: '',
      'join-token': '',
    });
    expect([exitCode, output]).toEqual([1, ['own', expect.stringContaining('"--initial-cluster-state=existing"')]]);
  });
});

describe('values', () => {
  it.each(hostileWords.filter((word) => word !== ''))('%s reaches a program as one word, unchanged', (word) => {
    root.standIn('kubectl', `for word; do printf '%s\\n' "$word"; done >> ${root.at('words')}`);
    const action: Action = {
      kind: 'node-settings',
      node: 'w-1',
      labels: { disk: word },
      taints: [{ key: 'k', value: word, effect: 'NoSchedule' }],
      dropLabels: ['old'],
      dropTaints: ['gone:NoExecute'],
      dropsAnnotations: true,
    };
    expect(root.run([means(action)]).exitCode).toBe(0);
    const words = readFileSync(root.at('words'), 'utf8').split('\n');
    expect(words).toEqual(
      expect.arrayContaining([
        `disk=${word}`,
        'old-',
        `k=${word}:NoSchedule`,
        'gone:NoExecute-',
        'kubewright.dev/labels-',
      ]),
    );
  });
});

describe('a unit', () => {
  /** The ledger asks for the earlier state, and the action for the current one. */
  const LOOKS = [
    'systemctl is-enabled x.service',
    'systemctl is-active x.service',
    'systemctl show -p ActiveState,FragmentPath,LoadState,NeedDaemonReload x.service',
    'systemctl is-enabled x.service',
    'systemctl show -p NeedDaemonReload --value x.service',
  ];

  it('that does not start fails the step, with the end of its log', () => {
    root.standIn('systemctl', 'case "$1" in restart) exit 1;; status) echo "it says why";; esac');
    const { exitCode, output } = root.run([
      means({ kind: 'unit', unit: 'x.service', want: 'running', inputs: [], onChange: 'restart' }),
    ]);
    expect([exitCode, output]).toEqual([1, ['it says why']]);
    expect(root.calls()).toEqual([
      ...LOOKS,
      'systemctl enable -q x.service',
      'systemctl restart x.service',
      'systemctl status --no-pager -n 20 x.service',
    ]);
  });

  it('that shall be enabled is not started', () => {
    root.standIn('systemctl');
    root.run([means({ kind: 'unit', unit: 'x.service', want: 'enabled', inputs: [], onChange: 'restart' })]);
    expect(root.calls()).toEqual([...LOOKS, 'systemctl enable -q x.service']);
  });

  it.each([
    ['/etc', 'systemctl enable -q --no-reload x.service'],
    ['/lib', 'systemctl enable -q x.service'],
  ])('on a new machine needs a reload only if systemd has another file: %s', (folder, call) => {
    root.standIn(
      'systemctl',
      `[ "$1" != show ] || printf '%s\\n' LoadState=loaded ActiveState=inactive ` +
        `FragmentPath=${folder}/systemd/system/x.service NeedDaemonReload=no`,
    );
    root.run([means({ kind: 'unit', unit: 'x.service', want: 'enabled', inputs: [], onChange: 'restart' })]);
    expect(root.calls().at(-1)).toBe(call);
  });

  it.each([
    ['/lib', '/etc', true],
    ['/etc', '/lib', true],
    ['/etc', '/etc', false],
  ])(
    "with its file from %s and its drop-in from %s is read again if files in /etc shadow a package's",
    (ofUnit, ofDropIn, isRead) => {
      const at = (folder: string, name: string): string => root.at(`${folder}/systemd/system/${name}`);
      root.moves('/etc/systemd/system');
      mkdirSync(at('/etc', 'x.service.d'), { recursive: true });
      for (const name of ['x.service', 'x.service.d/a.conf']) writeFileSync(at('/etc', name), '');
      root.standIn(
        'systemctl',
        `case "$*" in is-enabled*) echo enabled;; *DropInPaths*) echo ${at(ofUnit, 'x.service')} ` +
          `${at(ofDropIn, 'x.service.d/a.conf')};; show*) echo no;; esac`,
      );
      root.run([means({ kind: 'unit', unit: 'x.service', want: 'running', inputs: [], onChange: 'restart' })]);
      expect(root.calls().includes('systemctl enable -q x.service')).toBe(isRead);
    },
  );

  it('that is enabled already is enabled again only if systemd must read its files', () => {
    const timesEnabled = (needsReload: string): number => {
      root.standIn('systemctl', `case "$1" in is-enabled) echo enabled;; show) echo ${needsReload};; esac`);
      root.run([means({ kind: 'unit', unit: 'x.service', want: 'running', inputs: [], onChange: 'reload' })]);
      return root.calls().filter((call) => call === 'systemctl enable -q x.service').length;
    };
    expect(timesEnabled('no')).toBe(0);
    expect(timesEnabled('yes')).toBe(1);
  });
});
