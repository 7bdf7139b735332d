import { recordedRefs } from '../addons/facts/addon-records.ts';
import { ADMIN_CONF, KUBELET_CONFIG, manifestPath } from '../facts/kubernetes-paths.ts';
import { NEXT_START_MARK } from '../facts/next-start/next-start.ts';
import type { Topic } from '../facts/question.ts';
import { updatesAnswer } from '../operations/reboot/testing/reboot-effects.ts';
import { encodeAnswers } from './encode-answers.ts';
import { encodeClusterScript, encodeLiveAddons, encodeNoCluster } from './encode-cluster.ts';
import { encodeHost } from './encode-host.ts';
import { encodeHashes, encodeMembersAt, encodeSurvey } from './encode-survey.ts';
import { encodeUpgrade } from './encode-upgrade.ts';
import { useSecrets } from './secrets-in-use.ts';
import { ledgerAnswer } from './sim-ledger.ts';
import type { SimMachine } from './sim-machine.ts';
import { ownEtcdOf } from './sim-own-etcd.ts';
import type { SimWorld } from './sim-world.ts';

type Answer<Asked = Topic> = (world: SimWorld, machine: SimMachine, topic: Asked, script: string) => string;

const ofCluster: Answer = (world, machine) => {
  useSecrets(world, world.servers());
  const seen = world.clusterVia(machine);
  return seen.state === 'known' ? encodeClusterScript(seen.value) : encodeNoCluster(seen.why);
};

const beforeUpgrade: Answer = (world, machine) => {
  const own = world.memberOf(machine);
  const isAlive = own !== undefined && world.isAlive(own);
  return encodeUpgrade(
    world.beforeUpgrade,
    isAlive ? world.listedBy(machine.name, world.cluster?.members ?? []) : undefined,
  );
};

/** For things that the simulation does not have. The parser sees a script that has printed nothing. */
const nothing: Answer = () => '';
/** The same, for a script that has ended well and found nothing for any of its sections. */
const noSections: Answer = () => '{}';

const ANSWERS: { readonly [Id in Topic['id']]: Answer<Topic & { readonly id: Id }> } = {
  'address-search': (world) => world.addressSearch,
  'admin-conf': nothing,
  'adoption-survey': encodeSurvey,
  'api-readiness': (world, machine) => (world.isServing(machine) ? 'ok' : 'no'),
  'api-requests': ({ admission }, _machine, topic) => encodeAnswers(topic, admission),
  'api-use': noSections,
  'audit-cluster': nothing,
  'audit-discovery': nothing,
  'audit-files': nothing,
  'audit-kubectl': () => '#there is no kubectl\n',
  'backup-member': nothing,
  'backup-revision': nothing,
  'backup-volumes': nothing,
  // Simulated pods need no time to start after a boot.
  'boot-age': () => '86400\n',
  'client-certificate': nothing,
  'join-token': nothing,
  cluster: ofCluster,
  conditions: (world) => world.conditions(),
  'confirmed-servers': nothing,
  dial: nothing,
  'etcd-members': (world, machine, topic, script) =>
    topic.servers === undefined
      ? ofCluster(world, machine, topic, script)
      : encodeMembersAt(world, machine, topic.servers),
  evidence: nothing,
  'file-history': (_world, machine) =>
    [
      machine.writtenAt(KUBELET_CONFIG) ?? '',
      ...machine.ledger.lines.flatMap(({ path, what, sha256 }) => (what === 'file' ? `${path} ${sha256}` : [])),
    ].join('\n'),
  'first-boot': nothing,
  host: (world, machine, { probes }) => {
    useSecrets(world, world.servers());
    const facts = { ...machine.observed(world.clock.now()), ownEtcd: ownEtcdOf(world, machine) };
    return encodeHost(facts, probes, probes.ledger ? ledgerAnswer(machine) : '');
  },
  inspection: noSections,
  inventory: nothing,
  'key-files': nothing,
  listen: nothing,
  // The simulation keeps the records of add-ons, but not their objects.
  'live-addons': (world) =>
    Object.values(world.cluster?.addonRecords ?? {}).flatMap(recordedRefs).length === 0 ? encodeLiveAddons() : '{}',
  'member-hashes': encodeHashes,
  'member-list': beforeUpgrade,
  'never-started': (_world, machine) =>
    machine.has(ADMIN_CONF) || machine.has(manifestPath('kube-apiserver')) ? '' : 'never',
  'next-start': (_world, machine, topic) => `${machine.askNextStart(topic)}${NEXT_START_MARK}\n`,
  'os-updates': (_world, machine) => updatesAnswer(machine),
  overview: ofCluster,
  'own-addresses': nothing,
  reach: nothing,
  'release-manifests': nothing,
  'running-pods': nothing,
  'secrets-size': (world) => world.secretsSize,
  'served-cluster': noSections,
  'snapshot-keys': nothing,
  snapshots: nothing,
  status: ofCluster,
  'stop-listening': nothing,
  'stop-pod-view': nothing,
  surroundings: noSections,
  'token-secrets': () => 'secret|default/build|2026-12-01\n',
  trouble: noSections,
  upgrade: beforeUpgrade,
  'write-samples': nothing,
};

/** What the question's script would print on this machine. */
export function answerTo(topic: Topic, world: SimWorld, machine: SimMachine, script: string): string {
  if (!Object.hasOwn(ANSWERS, topic.id)) throw new Error(`the simulation has no answer to the question ${topic.id}`);
  return (ANSWERS[topic.id] as Answer)(world, machine, topic, script);
}
