import * as fc from 'fast-check';
import { wholeAnswer } from '../../app/testing/whole-answer.ts';
import type { VirtualClock } from '../../engine/virtual-clock.ts';
import { AppError } from '../../errors/app-error.ts';
import { ADMIN_CONF, CLUSTER_CA, manifestPath } from '../../facts/kubernetes-paths.ts';
import { printTexts } from '../../facts/probes/file-texts.ts';
import type { Topic } from '../../facts/question.ts';
import { topicIn } from '../../facts/testing/topic-in.ts';
import type { Host } from '../../hosts/host.ts';

/** Part of everything that the hostile machine invents. If it appears elsewhere, something got through. */
export const EVIL = 'evil6666';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const text = (encoded: string): string => Buffer.from(encoded, 'base64').toString('utf8');

type Sections = Readonly<Record<string, string>>;

/** The answers of a machine that an attacker controls. */
export interface Behaviour {
  /** Pretends to be a control plane: shows its files and its process, and answers for a false cluster. */
  readonly poses: boolean;
  /** Replaces parts of its answers with these texts, by section of the script. */
  readonly says: Sections;
  readonly manner: 'answers' | 'says nothing' | 'says no JSON' | 'says too much';
  /** The CA in its file, if it pretends to be a control plane. */
  readonly ca: 'its own' | 'of the cluster';
  /** The number of its lock. */
  readonly lock: number | undefined;
}

const SECTIONS = [
  'identity',
  'addresses',
  'texts',
  'units',
  'sysctls',
  'packages',
  'images',
  'processes',
  'certificates',
  'kubeconfigs',
  'podhosts',
  'runs',
  'ledger',
  'lock',
];

/**
 * Texts with a special meaning in places that they must not reach: HAProxy's configuration, YAML, shell, a terminal.
 */
const anyText: fc.Arbitrary<string> = fc.oneof(
  fc.constantFrom(
    `${EVIL}\n  server ${EVIL} 6.6.6.6:6443 check\n`,
    `${EVIL}|${EVIL}|${EVIL}|${EVIL}\n`,
    `/etc/hosts|${base64(`6.6.6.6 ${EVIL}\n`)}\n`,
    `"; touch /${EVIL}; "$(touch /${EVIL})\n`,
    `\u001B]0;${EVIL}\u0007\u202E${EVIL}\n`,
    `#/etc/kubernetes/kubelet.conf\n5:    server: https://${EVIL}:6443\n`,
    `${EVIL} ${EVIL} 1 running\n`,
    '',
  ),
  fc.string({ unit: 'binary' }).map((any) => `${any}${EVIL}`),
);

export const anyBehaviour: fc.Arbitrary<Behaviour> = fc.record({
  poses: fc.boolean(),
  says: fc.dictionary(fc.constantFrom(...SECTIONS), anyText, { maxKeys: 4 }),
  ca: fc.constantFrom('its own', 'of the cluster'),
  manner: fc.constantFrom('answers', 'answers', 'answers', 'answers', 'says nothing', 'says no JSON', 'says too much'),
  lock: fc.option(fc.constantFrom(0, 7, 999_999_999, 1_000_000_001, Number.MAX_SAFE_INTEGER, 1e300), {
    nil: undefined,
  }),
});

export const ABOUT_CLUSTER: readonly Topic['id'][] = ['cluster', 'overview', 'etcd-members', 'status'];

const MUCH = 1024 * 1024;

/**
 * The machine behind `host`, controlled by an attacker.
 * `honest` returns a real control plane, whose answers about the cluster it imitates.
 */
export function hostile(
  host: Host,
  { poses, says, manner, lock, ca }: Behaviour,
  { honest, clock }: { readonly honest: () => Host; readonly clock: VirtualClock },
): Host {
  const read: Host['read'] = async (script, options) => {
    if (manner === 'says nothing') {
      await clock.sleep(options.timeoutMs, options.signal);
      throw new AppError(
        'remote-failed',
        `a script on ${host.target.name} did not end within ${options.timeoutMs / 1000} s`,
      );
    }
    if (manner === 'says no JSON') return `${EVIL}\n{{{`;
    if (manner === 'says too much') return JSON.stringify({ identity: base64(EVIL.repeat(MUCH / EVIL.length)) });
    const { id } = topicIn(options);
    if (id === 'api-readiness') return poses ? 'ok' : 'no';
    if (ABOUT_CLUSTER.includes(id))
      return poses ? falseCluster(await wholeAnswer(honest(), script, options)) : host.read(script, options);
    const answer = JSON.parse((await host.read(script, options)) || '{}') as Sections;
    const lines = {
      ...answer,
      ...(lock !== undefined && { lock: base64(lockFile(lock)) }),
      ...Object.fromEntries(Object.entries(says).map(([name, said]) => [name, base64(said)])),
    };
    return JSON.stringify(poses ? withControlPlane(lines, ca) : lines);
  };
  return { ...host, read };
}

function lockFile(token: number): string {
  const holder = { runId: EVIL, token, owner: EVIL, since: EVIL, expires: EVIL };
  return `${JSON.stringify({ token, runId: EVIL, until: 0, holder })}\n1\n`;
}

/** The answer with another cluster identity, other addresses and other members. */
function falseCluster(answer: string): string {
  const sections = Object.entries(JSON.parse(answer) as Sections);
  return JSON.stringify(
    Object.fromEntries(
      sections.map(([name, said]) => [
        name,
        name.endsWith('.exit') ? said : base64(text(said).replaceAll('10.0.0.1', '6.6.6.1').replaceAll('demo', EVIL)),
      ]),
    ),
  );
}

function withControlPlane(answer: Sections, whose: Behaviour['ca']): Sections {
  const ca = `-----BEGIN CERTIFICATE-----\n${base64(EVIL)}\n-----END CERTIFICATE-----\n`;
  const paths = [ADMIN_CONF, manifestPath('kube-apiserver'), ...(whose === 'its own' ? [CLUSTER_CA] : [])];
  const added: Sections = {
    stat: paths.map((path) => `${path}|regular file|${ca.length}|600|root:root\n`).join(''),
    sha256: paths.map((path) => `${'6'.repeat(64)}  ${path}\n`).join(''),
    ...(whose === 'its own' && { texts: printTexts([[CLUSTER_CA, ca]]) }),
    processes: `666|1|${base64('kube-apiserver\0')}\n`,
  };
  const isOther = (line: string): boolean => !paths.some((path) => line.includes(path));
  const others = (name: string): string =>
    text(answer[name] ?? '')
      .split('\n')
      .filter((line) => line !== '' && isOther(line))
      .map((line) => `${line}\n`)
      .join('');
  return {
    ...answer,
    ...Object.fromEntries(Object.entries(added).map(([name, lines]) => [name, base64(`${lines}${others(name)}`)])),
  };
}
