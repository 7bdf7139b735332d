import { OWN_API_SERVER, kubectl } from '../shell/kubectl.ts';
import { timeFlag } from '../shell/time-limit.ts';
import { linesOf } from './observe/sections.ts';

/** Pods that may use the API: their service accounts have permissions. All others have nothing to ask. */
export interface ApiClients {
  /** Workloads whose pods can be restarted one after another, as `namespace/Kind/name`. */
  readonly workloads: readonly string[];
  /**
   * Pods without such a workload, and workloads that do not replace their pods themselves.
   * Only their owners can restart them.
   */
  readonly others: readonly string[];
}

const get = (template: string, ...words: readonly string[]): string =>
  kubectl(timeFlag('--request-timeout', 60), 'get', '-A', ...words, '-o', `go-template=${template}`);

/** Kubernetes gives all service accounts a few permissions to look around. Such bindings have the label. */
const SUBJECTS = [
  '{{range .items}}{{$own := and .metadata.labels (index .metadata.labels "kubernetes.io/bootstrapping")}}',
  '{{range .subjects}}subject|{{.kind}}|{{.namespace}}|{{.name}}|{{$own}}{{"\\n"}}{{end}}{{end}}',
].join('');
const WORKLOADS = [
  '{{range .items}}workload|{{.metadata.namespace}}/{{.kind}}/{{.metadata.name}}|' +
    '{{.spec.template.spec.serviceAccountName}}|',
  '{{with .spec.updateStrategy}}{{.type}}{{end}}|{{.spec.template.spec.automountServiceAccountToken}}{{"\\n"}}{{end}}',
].join('');
const PODS = [
  '{{range .items}}pod|{{.metadata.namespace}}/Pod/{{.metadata.name}}|{{.spec.serviceAccountName}}|',
  '{{range .metadata.ownerReferences}}{{.kind}}{{end}}|{{.spec.automountServiceAccountToken}}{{"\\n"}}{{end}}',
].join('');

export const API_CLIENTS_SCRIPT = [
  'set -eu',
  OWN_API_SERVER,
  get(SUBJECTS, 'rolebindings,clusterrolebindings'),
  get(WORKLOADS, 'deployments,daemonsets,statefulsets'),
  get(PODS, 'pods', '--field-selector=status.phase=Running'),
].join('\n');

/** Controllers of pods that are among the workloads, and the kubelet with its static pods. */
const CONTROLLERS = ['ReplicaSet', 'DaemonSet', 'StatefulSet', 'Node'];
const NAME = /^[a-z0-9.-]+\/[A-Za-z]+\/[a-z0-9.-]+$/;
const ALL_ACCOUNTS = ['system:serviceaccounts', 'system:authenticated'];

export function parseApiClients(answer: string): ApiClients {
  const lines = linesOf(answer).map((line) => line.split('|'));
  const of = (what: string): readonly (readonly string[])[] =>
    lines.filter(([first]) => first === what).map(([, ...rest]) => rest);
  const allowed = new Set(
    of('subject').flatMap(([kind = '', namespace = '', name = '', own = '']) =>
      subjectOf({ kind, namespace, name, isDefault: own === 'rbac-defaults' }),
    ),
  );
  const isClient = ([name = '', account = '', , mounts = '']: readonly string[]): boolean => {
    const [namespace = ''] = name.split('/');
    const used = account === '' || account === NO_VALUE ? 'default' : account;
    return (
      NAME.test(name) &&
      mounts !== 'false' &&
      [`${namespace}/${used}`, `${namespace}/*`, '*'].some((each) => allowed.has(each))
    );
  };
  const workloads = of('workload').filter(isClient);
  const pods = of('pod').filter((pod) => isClient(pod) && !CONTROLLERS.includes(pod[2] ?? ''));
  const isOnDelete = ([, , strategy]: readonly string[]): boolean => strategy === 'OnDelete';
  const names = (all: readonly (readonly string[])[]): readonly string[] => all.map(([name = '']) => name).sort();
  return {
    workloads: names(workloads.filter((each) => !isOnDelete(each))),
    others: names([...workloads.filter(isOnDelete), ...pods]),
  };
}

/** What a template prints for a field that is absent. */
const NO_VALUE = '<no value>';

interface Subject {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly isDefault: boolean;
}

/** `NAMESPACE/ACCOUNT`, `NAMESPACE/*` or `*`. */
function subjectOf({ kind, namespace, name, isDefault }: Subject): readonly string[] {
  if (kind === 'ServiceAccount') return [`${namespace}/${name}`];
  if (kind !== 'Group' || isDefault) return [];
  if (ALL_ACCOUNTS.includes(name)) return ['*'];
  return name.startsWith('system:serviceaccounts:') ? [`${name.slice('system:serviceaccounts:'.length)}/*`] : [];
}
