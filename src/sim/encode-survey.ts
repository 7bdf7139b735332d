import { printTexts } from '../facts/probes/file-texts.ts';
import { PKI_DIR, manifestPath } from '../facts/kubernetes-paths.ts';
import type { Topic } from '../facts/question.ts';
import { known } from '../plan/fact.ts';
import { ETCD_UNIT } from '../shell/adoption-paths.ts';
import { encodeClusterScript, encodeNoCluster } from './encode-cluster.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { etcdVersionIn } from '../facts/node-versions.ts';
import { CONTAINERD_CONFIG } from '../facts/machine/runtime-config.ts';

/** The command of the unit of etcd, one word a line. */
export const ETCD_UNIT_COMMAND = '/etc/etcd.env';
/** The version of that unit's program, unless it is 3.6.8. */
export const ETCD_UNIT_VERSION = '/etc/etcd.version';

const etcdVersionOn = (machine: SimMachine): string =>
  etcdVersionIn('etcd', machine.text(manifestPath('etcd'))) || machine.text(ETCD_UNIT_VERSION) || '3.6.8';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const RUNC = "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]\n";

export const encodeHashes = (world: SimWorld): string =>
  JSON.stringify(world.memberFacts().map(({ clientURLs: [url] }) => ({ Endpoint: url, HashKV: { hash: 1 } })));

/** The answer to `etcdScript` for the members at these URLs. */
export function encodeMembersAt(world: SimWorld, machine: SimMachine, servers: readonly string[]): string {
  const seen = world.clusterVia(machine);
  // kubeadm writes that certificate with the manifest, but the simulation leaves it out there.
  const hasLogin = [`${PKI_DIR}/etcd/healthcheck-client.crt`, manifestPath('etcd')].some((path) => machine.has(path));
  const isAnswered = seen.state === 'known' && world.answersAt(servers) && hasLogin;
  return isAnswered
    ? encodeClusterScript({ ...seen.value, etcdMembers: known(world.memberFacts()) })
    : encodeNoCluster('context deadline exceeded');
}

/** The files with these paths or patterns. */
function askedPaths(machine: SimMachine, words: readonly string[]): readonly string[] {
  const patterns = words.map((word) => word.replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', '[^/]*'));
  const asked = new RegExp(`^(${patterns.join('|')})$`);
  return machine.paths('/').filter((path) => asked.test(path));
}

/** The answer to `surveyScript`. */
export function encodeSurvey(
  world: SimWorld,
  machine: SimMachine,
  { texts, publicFiles }: Extract<Topic, { id: 'adoption-survey' }>,
): string {
  const running = machine
    .observed(0)
    .processes.map(({ name, args }) => ({ args, unit: name === 'kubelet' ? 'kubelet.service' : '' }));
  const ofUnit =
    machine.isRunning(ETCD_UNIT) && !machine.has(manifestPath('etcd'))
      ? [{ args: machine.text(ETCD_UNIT_COMMAND).split('\n'), unit: ETCD_UNIT }]
      : [];
  const processes = [...running, ...ofUnit, { args: ['/usr/local/bin/containerd'], unit: 'containerd.service' }];
  const seen = world.clusterVia(machine);
  const ofCluster =
    seen.state === 'known'
      ? (JSON.parse(encodeClusterScript({ ...seen.value, etcdMembers: known(world.memberFacts()) })) as Record<
          string,
          string
        >)
      : {};
  const status = Buffer.from(ofCluster['status'] ?? '', 'base64').toString('utf8');
  const isPublic = (path: string): boolean => {
    const file = machine.file(path);
    return file.type === 'file' && /[4-7]$/.test(file.mode);
  };
  const config = machine.text(CONTAINERD_CONFIG);
  const baseSpec = /^base_runtime_spec = .*\n/m.exec(config)?.[0];
  const ofRunc = baseSpec === undefined ? '' : `${RUNC.replace('.options', '')}${baseSpec}`;
  const sections = {
    texts: printTexts(askedPaths(machine, texts).map((path) => [path, machine.text(path)] as const)),
    public: askedPaths(machine, publicFiles).filter(isPublic).join('\n'),
    processes: processes.map(({ args, unit }, pid) => `${pid}|1|${base64(`${args.join('\0')}\0`)}|${unit}|\n`).join(''),
    runtime: 'containerd github.com/containerd/containerd/v2 v2.3.4\n',
    defaults: `${RUNC}SystemdCgroup = false\n`,
    settings: `${/^root = .*\n/m.exec(config)?.[0] ?? ''}${ofRunc}${RUNC}SystemdCgroup = true\n`,
    ...(seen.state === 'known' && {
      status: status.replaceAll('"Status":{', `"Status":{"version":"${etcdVersionOn(machine)}",`),
    }),
  };
  const answered = Object.entries(sections).flatMap(([name, text]) => [
    [name, base64(text)] as const,
    [`${name}.exit`, 0] as const,
  ]);
  return JSON.stringify({ ...ofCluster, ...Object.fromEntries(answered) });
}
