import { CLUSTER_CA, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { TextRef } from '../../plan/plan.ts';
import { KUBECTL_CACHE, kubectl } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { inputWords, type MeansKind } from '../kind.ts';
import { DAMAGED_DIR, SET_ASIDE_SHELL } from './files-recreated.ts';
import { resourceOf } from './wait.ts';

/** Creates an object again, or puts some of its fields back. The node keeps a copy of an object that changes. */
export interface ObjectRepairedAction {
  readonly kind: 'object-repaired';
  readonly object: ObjectRef;
  /** `replace` is for bindings, whose role cannot change. `merge` and `json` are the types of patches. */
  readonly how: 'create' | 'replace' | 'merge' | 'json';
  /** The object, or the patch. */
  readonly content: TextRef;
  /** For the plan's diff. */
  readonly change?: { readonly before: string; readonly after: TextRef };
}

/** Replaces pods of add-ons, so that they use their repaired objects at once. */
export interface PodsReplacedAction {
  readonly kind: 'pods-replaced';
  /** `namespace/Kind/name`. All their pods restart, because a token ends with its account. */
  readonly restarted: readonly string[];
  /** Only their pods that are not ready go. The kubelet may wait five minutes before it tries these again. */
  readonly woken: readonly string[];
  /** With it, `restarted` has DaemonSets, and only their pods on this node restart, one after another. */
  readonly node?: string;
}

/** Creates the binding for administrators with a credential that lasts minutes, and stays in the node's memory. */
export interface AdminBindingAction {
  readonly kind: 'admin-binding';
  readonly binding: TextRef;
  /** The API server of this node. */
  readonly server: string;
}

const namesOf = ({ kind, name, namespace }: ObjectRef): readonly string[] => [
  ...(namespace === undefined ? [] : ['-n', namespace]),
  `${kind.toLowerCase()}/${name}`,
];

function repairCommand({ object, how }: ObjectRepairedAction): string {
  if (how === 'create') return kubectl('apply', '--server-side', '--field-manager=kubewright', '-f');
  if (how === 'replace') return kubectl('replace', '--force', '-f');
  return kubectl('patch', ...namesOf(object), `--type=${how}`, '--patch-file');
}

function keepShell({ object }: ObjectRepairedAction): string {
  const file = `"$kept"/${command(`${object.kind}-${object.name}.yaml`)}`;
  return `${SET_ASIDE_SHELL}
[ -e ${file} ] || (umask 077; mkdir -p "$kept"; ${kubectl('get', ...namesOf(object), '-o', 'yaml')} > ${file})`;
}

const shownOf = ({ object, content, change }: ObjectRepairedAction) =>
  change === undefined
    ? { path: 'object.json', content: [content] }
    : { path: `${object.kind}/${object.name}`, content: [change.after], before: change.before };

export const objectRepairedKind: MeansKind<ObjectRepairedAction> = {
  words: ({ object: { kind, name }, how }) =>
    how === 'create'
      ? `create the ${kind} ${name} again`
      : `restore the ${kind} ${name}, and keep the old one in ${DAMAGED_DIR}-TIME on the control plane`,
  effects: { untriedWrites: 'only repairs have the action' },
  details: (action) => ({
    command: `${repairCommand(action)} object.json`,
    file: { mode: '0600', owner: 'root:root', ...shownOf(action) },
  }),
  script: (action) => ({
    shell: `${action.how === 'create' ? '' : keepShell(action)}
${repairCommand(action)} ${inputWords([action.content])}`,
    inputs: [action.content],
  }),
};

const PODS = 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\\n"}{end}';

/** The characters of generated names. A pod of the user, such as `coredns-custom-x`, has others. */
const GENERATED = '[bcdfghjklmnpqrstvwxz2456789]';

function wakeShell(namespace: string, workloads: readonly string[]): string {
  const names = workloads.map((workload) => workload.split('/')).filter(([each]) => each === namespace);
  const pattern = `^(${names.map(([, , name]) => name).join('|')})(-${GENERATED}+)?-${GENERATED}{5} (False)?$`;
  return `pods=$(${kubectl('-n', namespace, 'get', 'pods', '-o', PODS)} |
  ${command('grep', '-E', pattern)} | cut -d' ' -f1)
[ -z "$pods" ] || ${kubectl('-n', namespace, 'delete', 'pod', '--wait=false', '--ignore-not-found')} $pods`;
}

/** Each pod may need the one before it to reach the API. */
function restartOn(node: string, workload: string): string {
  const [namespace = '', , name = ''] = workload.split('/');
  const listed = kubectl('-n', namespace, 'get', 'pods', '--field-selector', `spec.nodeName=${node}`, '-o', PODS);
  return `own_pods() { ${listed} | ${command('grep', '-E', `^${name}-${GENERATED}{5} `)}; }
old=$(own_pods | cut -d' ' -f1)
[ -z "$old" ] || ${kubectl('-n', namespace, 'delete', 'pod', '--wait=false', '--ignore-not-found')} $old
is_replaced() { own_pods | grep -vF "\${old:-/}" | grep -q ' True$'; }
${command('kw_until', '90', `a new pod of ${name} on ${node}`, 'is_replaced')}`;
}

function restartAll(workload: string): string {
  const [namespace, resource] = resourceOf(workload);
  return kubectl('-n', namespace, 'rollout', 'restart', resource);
}

export const podsReplacedKind: MeansKind<PodsReplacedAction> = {
  words: () => 'replace the pods of add-ons that could not work',
  effects: { untriedWrites: 'only repairs have the action' },
  details: ({ restarted, woken, node }) => ({
    restarts: [
      ...restarted.map((name) => (node === undefined ? `the pods of ${name}` : `the pod of ${name} on ${node}`)),
      ...(woken.length === 0 ? [] : ['pods of add-ons that are not ready']),
    ].join(', '),
  }),
  script: ({ restarted, woken, node }) => ({
    shell: [
      ':',
      ...restarted.map((workload) => (node === undefined ? restartAll(workload) : restartOn(node, workload))),
      ...[...new Set(woken.map((name) => resourceOf(name)[0]))].map((namespace) => wakeShell(namespace, woken)),
    ].join('\n'),
  }),
};

const CREDENTIAL_MINUTES = 5;

/** `openssl x509` signs only for whole days, and kubeadm's `super-admin.conf` would be written to the disk. */
function emergencyShell({ binding, server }: AdminBindingAction): string {
  const signing = [
    '[ca]',
    'default_ca = own',
    '[own]',
    'database = index',
    'new_certs_dir = .',
    'rand_serial = yes',
    'default_md = sha256',
    'policy = names',
    'x509_extensions = client',
    '[names]',
    'organizationName = supplied',
    'commonName = supplied',
    '[client]',
    'extendedKeyUsage = clientAuth',
    'keyUsage = digitalSignature',
  ];
  const login = [
    '--client-certificate',
    'admin.crt',
    '--client-key',
    'admin.key',
    '--certificate-authority',
    CLUSTER_CA,
  ];
  const asMaster = command('command', 'kubectl', '--kubeconfig', '/dev/null', '--cache-dir', KUBECTL_CACHE, ...login);
  return `umask 077; mkdir "$KW_IN/login"; cd "$KW_IN/login"; trap 'cd /; rm -rf "$KW_IN/login"' EXIT
${command('printf', '%s\\n', ...signing)} > signing; : > index
at() { date -u -d "@$(($(date +%s) + $1 * 60))" +%y%m%d%H%M%SZ; }
openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout admin.key -out request \\
  -subj /O=system:masters/CN=kubewright-repair 2> /dev/null
openssl ca -batch -notext -config signing -cert ${CLUSTER_CA} -keyfile ${PKI_DIR}/ca.key -in request -out admin.crt \\
  -startdate "$(at -1)" -enddate "$(at ${CREDENTIAL_MINUTES})" 2> said || { cat said; exit 1; }
${asMaster} ${command('--server', server, 'replace', '--force', '--validate=false', '-f')} ${inputWords([binding])}
has_rights() { ${kubectl('get', 'namespace', 'kube-system')} > /dev/null 2>&1; }
kw_until 20 'admin.conf to have its rights' has_rights`;
}

export const adminBindingKind: MeansKind<AdminBindingAction> = {
  words: () => `create the binding for administrators, with a credential that lasts ${CREDENTIAL_MINUTES} minutes`,
  effects: { untriedWrites: 'only repairs have the action' },
  details: ({ binding }) => ({
    command: 'kubectl replace --force -f binding.json',
    file: { path: 'binding.json', mode: '0600', owner: 'root:root', content: [binding] },
  }),
  script: (action) => ({ shell: emergencyShell(action), inputs: [action.binding] }),
};
