import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { faultWords, nextStartScript, parseNextStart } from '../../src/facts/next-start/next-start.ts';
import { ALL_FEATURES } from '../../src/model/features.ts';
import { contextOf } from '../../src/model/cluster.ts';
import { kubeletFiles } from '../../src/planners/files/kubelet.ts';
import { runtimeFiles } from '../../src/planners/files/runtime.ts';
import { fileWith } from '../../src/sim/testing/small-file.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';

const scratch = scratchDirectory();
const PROGRAMS = ['containerd', 'containerd-shim-runc-v2', 'runc', 'kubelet'] as const;
const [CONTAINERD, KUBELET] = ['containerd.service', 'kubelet.service'];
const UNITS = '/etc/systemd/system';
const [OWN_UNIT, TOML] = [`${UNITS}/kubelet.service.d/50-own.conf`, '/etc/containerd/conf.d/99-own.toml'];
const [CONFIG, FLAGS, PART] = ['/var/lib/kubelet/config.yaml', '/etc/default/kubelet', '/etc/kubelet.d/10-own.conf'];
/** The kubelet also judges the cgroups of this host. */
const HEADER = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nfailCgroupV1: false\n';
const wanted = (unit: string): string => `${UNITS}/multi-user.target.wants/${unit}`;

/** `null` removes a file. */
type Files = Readonly<Record<string, string | { readonly link: string } | null>>;

let healthy: Files;
beforeAll(async () => {
  const made = await ensureArtifacts(release(defaultVersion), PROGRAMS, { signal: new AbortController().signal });
  const { cluster } = fileWith();
  const files = [
    ...runtimeFiles('pause', {}, { platform: { hasCapSysResource: true, openFilesHardLimit: 1024 } }, ALL_FEATURES),
    ...kubeletFiles(contextOf(cluster, cluster.nodes[0]!), { kubeletEnvironment: FLAGS }),
  ];
  healthy = {
    ...Object.fromEntries(files.map(({ path, text }) => [path, text])),
    ...Object.fromEntries(PROGRAMS.map((name) => [`/usr/local/bin/${name}`, { link: made.get(name)!.path }])),
    ...Object.fromEntries([CONTAINERD, KUBELET].map((unit) => [wanted(unit), { link: `../${unit}` }])),
    [CONFIG]: `${HEADER}cgroupDriver: systemd\n`,
    '/var/lib/kubelet/kubeadm-flags.env': 'KUBELET_KUBEADM_ARGS="--node-ip=10.0.0.11"\n',
    '/etc/fstab': '',
    // No systemd runs here. It is only asked about units that have no file.
    '/usr/local/bin/systemctl': '#!/bin/sh\n[ "$1" = show ] && echo not-found || echo inactive\n',
  };
});

/** Runs the script with the real containerd, kubelet and tools of systemd, on a node's files below one directory. */
function faultsWith(files: Files, units: readonly string[], reboots = true): readonly string[] {
  const top = mkdtempSync(join(scratch, 'node-'));
  const moved = (text: string): string =>
    text.replaceAll(/\/(etc|run\/(systemd|kubewright)|var\/lib\/kubelet|usr\/local)\b/g, `${top}$&`);
  for (const [path, content] of Object.entries({ ...healthy, ...files })) {
    mkdirSync(dirname(top + path), { recursive: true });
    if (typeof content === 'string')
      writeFileSync(top + path, moved(content), { mode: content.startsWith('#!') ? 0o755 : 0o644 });
    else if (content !== null) symlinkSync(content.link, top + path);
  }
  const env = { SYSTEMD_UNIT_PATH: `${top}${UNITS}:`, SYSTEMD_FSTAB: `${top}/etc/fstab`, SYSTEMD_SYSFS_CHECK: '0' };
  const { stdout, stderr } = spawnSync('/bin/sh', ['-c', moved(nextStartScript(units, reboots))], {
    env,
    encoding: 'utf8',
  });
  rmSync(top, { recursive: true });
  expect(stderr).toBe('');
  return parseNextStart(stdout.replaceAll(top, ''))!.map((fault) => `${fault.fault} ${faultWords(fault)}`);
}

type Bad = readonly (readonly [name: string, files: Files, fault: string, words: string])[];

function check(units: readonly string[], bad: Bad, good: Readonly<Record<string, Files>>): void {
  it.each(bad)('reports %s', (_name, files, fault, words) => {
    const found = faultsWith(files, units);
    expect(found).toEqual([expect.stringContaining(words)]);
    expect(found[0]?.split(': ')[0]).toBe(fault);
    expect(found[0]).not.toMatch(/maxOpenFiles|TypeMeta/);
  });
  it.each(Object.entries(good))('accepts %s', (_name, files) => expect(faultsWith(files, units)).toEqual([]));
}

describe('containerd', () => {
  const TABLE = "plugins.'io.containerd.cri.v1.runtime'.containerd";
  const runtime = (binary: string, type = 'io.containerd.runc.v2'): string =>
    `[${TABLE}.runtimes.gpu]\nruntime_type = '${type}'\n[${TABLE}.runtimes.gpu.options]\nBinaryName = '${binary}'\n`;
  const DEFAULT = `version = 3\n[${TABLE}]\ndefault_runtime_name = 'gpu'\n`;
  const OLD = (DEFAULT + runtime('/no/gpu'))
    .replace('3', '2')
    .replaceAll('cri.v1.runtime', 'grpc.v1.cri')
    .replaceAll("'", '"');
  const MAIN = '/etc/containerd/config.toml';
  const withUnit = (text: string): Files => ({ [`${UNITS}/${CONTAINERD}.d/own.conf`]: `[Service]\n${text}\n` });
  check(
    [CONTAINERD],
    [
      [
        'a default runtime without its program',
        { [TOML]: DEFAULT + runtime('/no/gpu') },
        `no-runtime-program ${TOML}`,
        'gpu needs the missing program /no/gpu',
      ],
      ['the same in version 2', { [TOML]: OLD }, `no-runtime-program ${TOML}`, '/no/gpu'],
      [
        'a missing shim',
        { [TOML]: DEFAULT + runtime('', 'io.containerd.gone.v1') },
        `no-runtime-program ${TOML}`,
        'containerd-shim-gone-v1',
      ],
      ['an undefined default runtime', { [TOML]: DEFAULT }, `no-runtime ${TOML}`, 'gpu'],
      [
        'bad TOML',
        { [TOML]: 'x = \n', '/etc/containerd/conf.d/zz.toml': 'version = 3\n' },
        `rejected-config ${TOML}`,
        'row 1',
      ],
      [
        'a wrong type',
        { [TOML]: `version = 3\n[${TABLE}]\ndefault_runtime_name = 1\n` },
        `rejected-config ${TOML}`,
        'DefaultRuntimeName',
      ],
      ['a bad main file', { [MAIN]: 'version = 99\n' }, `rejected-config ${MAIN}`, '99'],
      ["the file of Docker's package", { [MAIN]: 'disabled_plugins = ["cri"]\n' }, `no-cri ${MAIN}`, 'CRI'],
      [
        'a file that the unit names',
        { ...withUnit('ExecStart=\nExecStart=/usr/local/bin/containerd -c /etc/other.toml'), '/etc/other.toml': '[' },
        'rejected-config /etc/other.toml',
        'TOML',
      ],
    ],
    {
      "kubewright's files": {},
      'another runtime without its program': { [TOML]: `version = 3\n${runtime('/no/gpu')}` },
      'a default runtime with its program': { [TOML]: DEFAULT + runtime('/usr/local/bin/runc') },
      "a program in the unit's PATH": {
        [TOML]: DEFAULT + runtime('gpu'),
        '/etc/gpu/gpu': '#!/bin/sh\n',
        ...withUnit('Environment=PATH=/etc/gpu:/bin'),
      },
      'a default that a later file takes back': {
        [TOML]: DEFAULT,
        '/etc/containerd/conf.d/zz.toml': DEFAULT.replace('gpu', 'runc'),
      },
      'unknown keys, and files that it does not import': { [TOML]: 'version = 3\nnew = 1\n', [`${TOML}.old`]: '[' },
      'no main file': { [MAIN]: null },
      'a disabled unit that another one requires': {
        [wanted(CONTAINERD)]: null,
        [`${UNITS}/docker.service`]: `[Unit]\nRequires=docker.socket ${CONTAINERD}\n`,
      },
    },
  );
});

describe('the kubelet', () => {
  const flags = (text: string): Files => ({ [FLAGS]: `KUBELET_EXTRA_ARGS=${text}\n` });
  const part = (text: string): Files => ({ ...flags('--config-dir /etc/kubelet.d'), [PART]: text });
  const unit = (text: string): Files => ({ [OWN_UNIT]: `[Service]\n${text}\n` });
  check(
    [KUBELET],
    [
      [
        'an unknown flag',
        flags('"--v=2 --container-runtime=remote"'),
        `rejected-flag ${FLAGS}`,
        'unknown flag: --container-runtime',
      ],
      [
        'a bad flag in a drop-in',
        unit('Environment="KUBELET_EXTRA_ARGS=--v=2 \\\n --max-pods=x"'),
        `rejected-flag ${OWN_UNIT}`,
        '--max-pods',
      ],
      ['a last flag without its value', flags('--max-pods'), `rejected-flag ${FLAGS}`, '--max-pods'],
      ['an unknown gate', flags('--feature-gates=Gone=true'), `rejected-value ${FLAGS}`, 'Gone'],
      ['bad YAML', { [CONFIG]: `${HEADER}a: [\n` }, `rejected-file ${CONFIG}`, 'yaml'],
      ['a wrong type', { [CONFIG]: `${HEADER}maxPods: many\n` }, `rejected-file ${CONFIG}`, 'maxPods'],
      ['no configuration', { [CONFIG]: null }, `rejected-file ${CONFIG}`, 'no such file'],
      [
        'an invalid value',
        { [CONFIG]: `${HEADER}imageGCHighThresholdPercent: 101\n` },
        `rejected-value ${CONFIG}`,
        '101',
      ],
      [
        'the same with logs in JSON',
        { [CONFIG]: `${HEADER}logging: { format: json }\nhealthzPort: 70000\n` },
        `rejected-value ${CONFIG}`,
        '70000',
      ],
      ['an empty part', part(''), `rejected-file ${PART}`, 'was empty'],
      ['a part without its kind', part('maxPods: 5\n'), `rejected-file ${PART}`, 'Kind'],
      ['a wrong type in a part', part(`${HEADER}maxPods: many\n`), `rejected-value ${PART}`, 'maxPods'],
      ['an invalid value in a part', part(`${HEADER}maxPods: -5\n`), `rejected-value ${PART}`, '-5'],
      ['a second ExecStart', unit('ExecStart=/usr/local/bin/kubelet'), `rejected-unit ${OWN_UNIT}`, 'more than one'],
      ['a missing program', unit('ExecStart=\nExecStart=/no/kubelet'), `no-program ${OWN_UNIT}`, '/no/kubelet'],
      ['a missing helper', unit('ExecStartPre=/no/helper a'), `no-program ${OWN_UNIT}`, '/no/helper'],
      ['a missing environment file', unit('EnvironmentFile=/etc/gone'), `no-environment ${OWN_UNIT}`, '/etc/gone'],
      ['a missing unit', unit('[Unit]\nRequires=gone.service'), `no-unit ${OWN_UNIT}`, 'gone.service'],
      ['a mask', { [`${UNITS}/${KUBELET}`]: { link: '/dev/null' } }, `masked ${UNITS}/${KUBELET}`, 'masks'],
      ['a disabled unit', { [wanted(KUBELET)]: null }, `disabled ${wanted(KUBELET)}`, 'systemctl enable'],
      [
        'a wrapper, which it does not run',
        { ...unit('ExecStart=\nExecStart=/etc/kubelet'), '/etc/kubelet': '#!/bin/sh\necho ran >&2\n' },
        `unchecked ${OWN_UNIT}`,
        'wrapper',
      ],
    ],
    {
      "kubewright's files": {},
      'logs in JSON': { [CONFIG]: `${HEADER}logging: { format: json }\n` },
      'unknown and repeated fields': { [CONFIG]: `${HEADER}later: 1\nmaxPods: 5\nmaxPods: 6\n` },
      'a value that a flag corrects': { [CONFIG]: `${HEADER}maxPods: -5\n`, ...flags('--max-pods 5') },
      'flags with quotes, escapes and several lines': {
        ...flags('"--v=2 \\\n  --node-labels=\'a=b\' --eviction-hard=nodefs.available<5%"'),
      },
      'a bad flag that the environment file replaces': {
        ...unit('Environment=KUBELET_EXTRA_ARGS=--gone'),
        ...flags(''),
      },
      'a drop-in that one in /etc hides': {
        '/usr/local/lib/systemd/system/kubelet.service.d/50-own.conf':
          '[Service]\nEnvironment=KUBELET_EXTRA_ARGS=--gone\n',
        ...unit(''),
      },
      'a valid part, and a file that is none': { ...part(`${HEADER}maxPods: 5\n`), [`${PART}.old`]: '[' },
      'optional and later things that are missing': unit(
        'ExecStartPre=-/no/helper\nExecStop=/no/stop\nEnvironmentFile=-/etc/gone\nEnvironmentFile=/run/later\nNew=1\n[Unit]\nWants=gone.service\nRequires=data.mount',
      ),
    },
  );

  it('may be disabled if it only restarts', () =>
    expect(
      faultsWith({ [wanted(KUBELET)]: null, '/etc/fstab': '/dev/gone /data ext4 defaults\n' }, [KUBELET], false),
    ).toEqual([]));
});

describe('/etc/fstab', () => {
  const fstab = (...lines: readonly string[]): Files => ({ '/etc/fstab': `${lines.join('\n')}\n` });
  const GONE = 'UUID=0a1b2c3d-0000-4000-8000-000000000000';
  check(
    [],
    [
      ['a missing UUID', fstab(`${GONE} /data ext4 defaults 0 2`), 'no-device /etc/fstab', '000000000000 for /data'],
      ['a missing device', fstab('/dev/gone /my\\040data auto'), 'no-device /etc/fstab', '/dev/gone for /my data'],
      ['an unknown type', fstab('none /data tmpsf defaults'), 'no-type /etc/fstab', 'tmpsf for /data'],
    ],
    {
      'entries for which the boot does not wait': fstab(
        ...['nofail', 'noauto', '_netdev', 'x-systemd.automount'].map(
          (option, index) => `${GONE} /data${index} ext4 ${option} 0 2`,
        ),
        '/dev/gone none swap sw 0 0',
      ),
      'network mounts': fstab('server:/a /a nfs defaults', '//server/b /b cifs defaults'),
      'a root that the initrd mounts': fstab(`${GONE} / ext4 defaults 0 1`),
      'mounts without a device': fstab('tmpfs /a tmpfs size=1m', '/no/folder /b none bind'),
      'a device that exists': fstab('/dev/null /a auto defaults'),
      'lines that systemd skips': fstab('nonsense', 'tmpfs /a tmpfs', 'tmpfs /a tmpfs'),
      'a volume that the boot opens': {
        ...fstab('/dev/mapper/safe /a auto'),
        '/etc/crypttab': 'safe /dev/sdb /etc/key\n',
      },
      'an entry whose unit is masked': {
        ...fstab('/dev/gone /data auto'),
        [`${UNITS}/data.mount`]: { link: '/dev/null' },
      },
    },
  );
});
