import { parseReported } from '../../model/reported.ts';
import { parseTrouble } from '../diagnosis/parse-trouble.ts';
import { plainLine } from '../diagnosis/plain-line.ts';
import type { TroubleFacts } from '../diagnosis/trouble-facts.ts';
import { fieldsOf, linesOf, sectionsOf, type Sections } from '../observe/sections.ts';
import { WEBHOOK_KINDS, type InspectionRequest } from './inspection-script.ts';
import type { Flaws } from './flaws.ts';
import { isOfKubeadm, parseFlaws, parseOwnFlaws } from './file-health.ts';
import { ELECTED } from './ties.ts';
import { manifestPath, STATIC_PODS } from '../kubernetes-paths.ts';
import { NODE_SERVICES } from '../node-services.ts';

/** A container of a static pod that is not ready. */
export interface SeenContainer {
  readonly isRunning: boolean;
  /** It has ended by itself with an error, and not with its machine. */
  readonly hasFailed: boolean;
  readonly exitCode: number;
  readonly startedAgoSeconds: number;
  /** 0 while it runs. */
  readonly endedAgoSeconds: number;
  readonly error: string;
}

/** A unit or a static pod. */
export interface SeenComponent {
  /** It reports that it is ready. The API proxy is not asked. */
  readonly works: boolean;
  /** Of its process. Absent if none runs. */
  readonly ageSeconds?: number;
  /** The manifest of a static pod is so new that the kubelet may still be replacing the pod. */
  readonly isBeingReplaced?: true;
  /** systemd has started the unit again, after it had ended by itself. */
  readonly wasRestarted: boolean;
  /** The last error of a unit. */
  readonly error: string;
  /** Why systemd does not start the unit. Empty if it would. */
  readonly refusal?: string;
  /** The newest first. */
  readonly containers: readonly SeenContainer[];
}

/** One pod of an add-on. */
export interface SeenPod {
  readonly name: string;
  readonly node: string;
  readonly isReady: boolean;
  /** Such as `CrashLoopBackOff`. Empty if its container runs. */
  readonly waitsFor: string;
  readonly hasEnded: boolean;
  /** Absent if it is ready, or has no node yet. */
  readonly unreadySeconds?: number;
  readonly error: string;
}

/** What a node says about itself when something is wrong. All texts have a limited length, and no secrets. */
export interface Inspection {
  readonly trouble: TroubleFacts;
  /** By the name of the unit or the static pod. */
  readonly components: Readonly<Record<string, SeenComponent>>;
  /** Of keys and certificates. They are checked only if a component fails. */
  readonly flaws: Flaws;
  /** Of the files in the ledger. */
  readonly ownFlaws: Flaws;
  /** The HTTP status that `admin.conf` gets from the node's own API server. 0 without an answer. */
  readonly login: number;
  /** ClusterRoleBindings in the node's own etcd member: `cluster-admin`, and those of kubeadm. */
  readonly bindings: readonly string[];
  /** When the member created its folder, in seconds since 1970. 0 if that is not known. */
  readonly memberBornAt: number;
  /** Its member has no write-ahead log. One that was started without data has a folder, but no log. */
  readonly lacksLog: boolean;
  /** Units that do not run, and whose data folder is gone. */
  readonly withoutFolder: readonly string[];
  /** For each missing manifest that lies elsewhere on the node: that path, by the name of the static pod. */
  readonly movedManifests: Readonly<Record<string, string>>;
  /** Static pods whose manifests are newer than the copy of the applied settings. */
  readonly editedPods: readonly string[];
  /** etcd has written its log long after the last change of its manifest. So it has worked with that manifest. */
  readonly isEtcdManifestProven: boolean;
  /** The oldest first. `at` is in seconds since 1970. */
  readonly snapshots: readonly { readonly name: string; readonly path: string; readonly at: number }[];
  /** Components whose lease nobody renews, each with its last error on this node. */
  readonly staleLeases: Readonly<Record<string, string>>;
  /** `kind/name` of the configuration of each webhook. */
  readonly webhooks: ReadonlyMap<string, string>;
  /** By `namespace/Kind/name`. */
  readonly pods: Readonly<Record<string, SeenPod>>;
  /** The last errors of containerd about a pod of Kubernetes that still has no sandbox. */
  readonly sandboxErrors: readonly string[];
}

/** Undefined if the node has not finished its answer. Throws `remote-failed` if the text is no answer at all. */
export function parseInspection(
  answer: string,
  wish: Pick<InspectionRequest, 'workloads'> & Partial<InspectionRequest>,
  fromApi?: Sections,
): Inspection | undefined {
  const { workloads, isControlPlane = true } = wish;
  // A worker speaks only about its own units and files.
  const sections = new Map([...sectionsOf(answer, fromApi)].filter(([name]) => isControlPlane || name === 'node'));
  const lines = (name: string): readonly string[] => linesOf(sections.get(name) ?? '');
  const of = (word: string): readonly string[] =>
    lines('node').flatMap((line) => (line.startsWith(`${word}|`) ? [line.slice(word.length + 1)] : []));
  const [now] = of('now');
  if (now === undefined) return undefined;
  return {
    trouble: { ...parseTrouble(answer, fromApi), ...(workloads.length === 0 && { warnings: [] }) },
    components: componentsOf(of, Number(now)),
    sandboxErrors: of('sandbox')
      .slice(-2)
      .map((line) => plainLine(line.replace(/^.* failed, error" /, ''))),
    flaws: parseFlaws(of('flaw'), isOfKubeadm),
    ownFlaws: parseOwnFlaws(lines('node')),
    login: Number(lines('login')[0]) || 0,
    bindings: lines('bindings'),
    memberBornAt: Number(lines('born')[0]) || 0,
    lacksLog: lines('log').includes('none'),
    withoutFolder: Object.values(NODE_SERVICES).filter((unit) => of('gone').includes(unit)),
    movedManifests: Object.fromEntries(lines('moved').flatMap(movedOf)),
    editedPods: STATIC_PODS.filter((pod) => lines('edited').includes(manifestPath(pod))),
    isEtcdManifestProven: Number(lines('written')[1]) - Number(lines('written')[0]) > REPLACED_SECONDS,
    snapshots: lines('snapshots').flatMap(snapshotOf),
    staleLeases: Object.fromEntries(
      ELECTED.flatMap((name) => lines(`lease.${name}`).map((line) => [name, plainLine(fieldsOf(line, 2)[1] ?? '')])),
    ),
    webhooks: new Map(WEBHOOK_KINDS.flatMap((kind) => lines(kind).flatMap((line) => webhooksOf(kind, line)))),
    pods: Object.fromEntries(workloads.flatMap((name, index) => podOf(name, lines(`workload.${index}`), Number(now)))),
  };
}

/** The kubelet reads a manifest within 20 s, and gives the old pod 30 s to terminate. */
const REPLACED_SECONDS = 60;

function movedOf(line: string): readonly (readonly [pod: string, path: string])[] {
  const [name, path = ''] = fieldsOf(line, 2);
  return STATIC_PODS.filter((pod) => pod === name).map((pod) => [pod, plainLine(path)]);
}

function componentsOf(of: (word: string) => readonly string[], now: number): Inspection['components'] {
  const about = (word: string, name: string): readonly string[] =>
    of(word).flatMap((line) => (line.startsWith(`${name}|`) ? [line.slice(name.length + 1)] : []));
  const names = new Set(
    ['age', 'error', 'refusal', 'works', 'container', 'manifest'].flatMap(of).map((line) => line.split('|')[0] ?? ''),
  );
  const entries = [...names].map((name): readonly [string, SeenComponent] => {
    const [age] = about('age', name);
    const component = {
      works: of('works').includes(name),
      wasRestarted: of('restarted').includes(name),
      ...(age !== undefined && { ageSeconds: Number(age) || 0 }),
      ...(Math.abs(now - Number(about('manifest', name)[0])) < REPLACED_SECONDS && { isBeingReplaced: true as const }),
      error: plainLine(about('error', name)[0] ?? ''),
      refusal: plainLine(about('refusal', name)[0] ?? ''),
      containers: about('container', name).map((line) => containerOf(line, now)),
    };
    return [name, component];
  });
  return Object.fromEntries(entries);
}

/** containerd gives the reason `Unknown` to containers that ran when the machine lost its power. */
function containerOf(line: string, now: number): SeenContainer {
  const [state, code, reason, startedAt = '', finishedAt = '', error = ''] = fieldsOf(line, 6);
  const ago = (time: string): number => Math.max(0, now - Math.floor(Date.parse(time) / 1000) || 0);
  const [isEnded, exitCode] = [state === 'CONTAINER_EXITED', Number(code) || 0];
  return {
    isRunning: state === 'CONTAINER_RUNNING',
    hasFailed: isEnded && exitCode !== 0 && reason !== 'Unknown',
    exitCode,
    startedAgoSeconds: ago(startedAt),
    endedAgoSeconds: isEnded ? ago(finishedAt) : 0,
    error: plainLine(error),
  };
}

function snapshotOf(line: string): Inspection['snapshots'] {
  const [, path = '', name, at] = /^(\/[\w./-]*\/([\w.-]+))\.db \d+ (\d{1,11})[.\d]*$/.exec(line) ?? [];
  return name === undefined ? [] : [{ name, path, at: Number(at) }];
}

function webhooksOf(kind: string, line: string): readonly (readonly [webhook: string, configuration: string])[] {
  const [name = '', webhooks = ''] = fieldsOf(line, 2);
  return /^[a-z0-9][\w.:-]*$/.test(name) ? webhooks.split(' ').map((webhook) => [webhook, `${kind}/${name}`]) : [];
}

function podOf(
  workload: string,
  [row, error = '']: readonly string[],
  now: number,
): readonly (readonly [string, SeenPod])[] {
  const [ready, name = '', node = '', waitsFor = '', ended = '', since = ''] = fieldsOf(row ?? '', 7);
  if (parseReported('node-name', name) === undefined) return [];
  const texts = { node: plainLine(node), waitsFor: plainLine(waitsFor), error: plainLine(error) };
  const [isReady, unreadySeconds] = [ready === 'True', now - Date.parse(since) / 1000];
  const state = {
    isReady,
    hasEnded: ended !== '' && ended !== 'Unknown',
    ...(!isReady && Number.isFinite(unreadySeconds) && { unreadySeconds }),
  };
  return [[workload, { name, ...state, ...texts }]];
}
