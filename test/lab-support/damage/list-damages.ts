import { createHash } from 'node:crypto';
import { quote } from '../../../src/shell/quote.ts';
import { read, readLines } from '../on-machine.ts';
import type { Machine } from '../test-lab.ts';

export const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 20s';
/** Where the driver keeps the undamaged file. */
const COPY = '/root/undamaged';

/** One way to break one file or object. */
export interface Damage {
  readonly name: string;
  /** A sample has damages of every group. */
  readonly group: string;
  /** The node or the object, which the first report must name. */
  readonly subject: string;
  /** The machine that runs the shell. */
  readonly machine: Machine;
  /** After it, the machine boots, or the pods of the add-ons restart. */
  readonly effect: 'boot' | 'new-pods';
  readonly shell: string;
  /** Undoes a damage that has broken nothing. */
  readonly undo: string;
  /** Prints something else when the damaged thing has changed. */
  readonly state: string;
}

/** The ledger has kubewright's own files, and the folders in which other programs make theirs. */
const LIST_FILES = `{
  awk -F'"' '$8 == "file" || $8 == "program" { print $4 }' /var/lib/kubewright/ledger.jsonl
  find /etc/kubernetes /etc/kubewright /etc/cni /var/lib/kubelet -path '*/pods' -prune -o -xtype f -print
  ls /var/lib/containerd/*/*.db /var/lib/etcd/member/snap/db /var/lib/etcd/member/wal/*.wal
  ls -d /var/lib/etcd/member
} 2> /dev/null | grep -v -e '-20[0-9-]*\\.pem$' -e '/tmp/' | sort -u`;

const GROUPS: readonly (readonly [group: string, paths: RegExp])[] = [
  ['etcd', /^\/var\/lib\/etcd\//],
  ['shared keys', /(ca\.(crt|key)|sa\.(key|pub)|encryption\.json)$/],
  ['certificates', /\.(crt|key|pem)$/],
  ['kubeconfigs', /^\/etc\/kubernetes\/[\w-]+\.conf$/],
  ['manifests', /\/manifests\//],
  ['state', /_state$|\.db$/],
  ['programs', /\/bin\//],
  ['settings', /./],
];

/** A new file replaces the old one, because a running program cannot be written. */
const replaced = (filter: string): string => `${filter} > "$f.new"; chmod --reference="$f" "$f.new"; mv "$f.new" "$f"`;

const WAYS = {
  delete: 'rm -rf "$f"',
  empty: replaced(':'),
  garble: replaced('head -c "$(stat -c %s "$f")" /dev/urandom'),
  // Leases change the data of etcd every second.
  older: `sleep 5; rm -rf "$f"; cp -a ${COPY} "$f"`,
} as const;

function waysFor(path: string): readonly (keyof typeof WAYS)[] {
  if (path.endsWith('/member')) return ['delete', 'older'];
  return ['delete', 'empty', 'garble'];
}

async function damagesOfFiles(machine: Machine): Promise<readonly Damage[]> {
  const paths = await readLines(machine, LIST_FILES);
  return paths.flatMap((path) =>
    waysFor(path).map((way): Damage => {
      const file = `f=$(readlink -m ${quote(path)})`;
      return {
        name: `${machine.name}: ${way} ${path}`,
        group: `${GROUPS.find(([, pattern]) => pattern.test(path))?.[0]}`,
        subject: machine.name,
        machine,
        effect: 'boot',
        shell: `set -e; ${file}; rm -rf ${COPY}; cp -a "$f" ${COPY}; ${WAYS[way]}`,
        undo: `${file}; [ -s "$f" ] && [ ${way} != garble ] || case $f in /var/*) ;; *) cp -a ${COPY} "$f" ;; esac`,
        state: `${file}; find "$f" -type f -exec cksum {} +`,
      };
    }),
  );
}

interface Listed {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly managedFields?: readonly { readonly manager: string }[];
  };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: {
    readonly selector?: Readonly<Record<string, string>>;
    readonly template?: { readonly spec: { readonly serviceAccountName?: string } };
  };
}

const KINDS = [
  ...['configmaps', 'serviceaccounts', 'services', 'daemonsets', 'deployments', 'apiservices'],
  ...['namespaces', 'roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'],
];

/** These namespaces have the objects of the test, and those that a finished `verify` is still deleting. */
const PASSING = ['default', 'kubewright-verify'];

/** Kubernetes creates its own objects again by itself. */
function isMadeByDeployer({ kind, metadata: { name, managedFields = [] } }: Listed, all: readonly Listed[]): boolean {
  if (kind === 'ServiceAccount') return all.some(({ spec }) => spec?.template?.spec.serviceAccountName === name);
  return managedFields.some(({ manager }) => /kubeadm|kubewright|kubectl/.test(manager));
}

const replace = (path: string, value: unknown): string =>
  `patch "$@" --type=json -p ${quote(JSON.stringify([{ op: 'add', path, value }]))}`;

/** Arguments of kubectl, by the name of the edit. */
function editsOf({ kind, data = {}, spec }: Listed): Readonly<Record<string, string>> {
  if (kind === 'ConfigMap')
    return Object.fromEntries(
      Object.keys(data)
        .filter((key) => !key.startsWith('jws-'))
        .flatMap((key) => [
          [`empty ${key} of`, replace(`/data/${key}`, '')],
          [`garble ${key} of`, replace(`/data/${key}`, '{[ \u00a7x: "')],
        ]),
    );
  if (kind === 'Service')
    return {
      'change the selector of': replace(`/spec/selector/${Object.keys(spec?.selector ?? {})[0]}`, 'other'),
      'change the port of': replace('/spec/ports/0/targetPort', 54),
    };
  if (kind === 'DaemonSet' || kind === 'Deployment')
    return {
      'change the node selector of': replace('/spec/template/spec/nodeSelector', { 'kubernetes.io/os': 'linuz' }),
    };
  if (kind === 'Namespace')
    return { 'change the label of': replace('/metadata/labels/pod-security.kubernetes.io~1enforce', 'restricted') };
  if (kind.endsWith('Binding')) return { 'change the subject of': replace('/subjects/0/name', 'other') };
  return kind === 'APIService' ? { 'change the port of': replace('/spec/service/port', 444) } : {};
}

async function damagesOfObjects(machine: Machine): Promise<readonly Damage[]> {
  const listed = await read(machine, `${KUBECTL} get ${KINDS.join()} -A -o json --show-managed-fields`);
  const { items } = JSON.parse(listed) as { readonly items: readonly Listed[] };
  const made = items.filter(
    (each) => isMadeByDeployer(each, items) && !PASSING.includes(each.metadata.namespace ?? each.metadata.name),
  );
  return made.flatMap((object) => {
    const { kind, metadata } = object;
    const names = `set -- -n ${metadata.namespace ?? 'default'} ${quote(`${kind}/${metadata.name}`)}`;
    const copy = quote(`${COPY}-${metadata.name}.yaml`);
    const portable = `grep -vE '^  (resourceVersion|uid):'`;
    return Object.entries({ delete: 'delete "$@"', ...editsOf(object) }).map(([way, words]): Damage => ({
      name: `${way} ${kind} ${metadata.name}`,
      group: /Role|Account/.test(kind) ? 'rights' : kind === 'ConfigMap' ? 'ConfigMaps' : 'workloads and services',
      subject: metadata.name,
      machine,
      effect: 'new-pods',
      shell: `set -e; ${names}; ${KUBECTL} get "$@" -o yaml | ${portable} > ${copy}; ${KUBECTL} ${words}`,
      undo: `${KUBECTL} replace --force -f ${copy}`,
      state: `${names}; ${KUBECTL} get "$@" -o 'jsonpath={.metadata.labels}{.data}{.spec}{.subjects}{.rules}{.kind}'`,
    }));
  });
}

/** All damages of a healthy cluster, for one control plane and one worker. */
export async function listDamages(machines: readonly Machine[]): Promise<readonly Damage[]> {
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  const chosen = [
    controlPlanes[1] ?? controlPlanes[0]!,
    ...machines.filter(({ role }) => role === 'worker').slice(0, 1),
  ];
  const lists = await Promise.all([...chosen.map(damagesOfFiles), damagesOfObjects(controlPlanes[0]!)]);
  return lists.flat();
}

/** As in the simulation, the two damages of a pair are on different machines or objects. */
export function inSeededPairs(damages: readonly Damage[], seed: string): readonly (readonly [Damage, Damage])[] {
  const left = [...inSeededOrder(damages, seed)];
  const pairs: (readonly [Damage, Damage])[] = [];
  while (left.length > 1) {
    const first = left.shift()!;
    const at = left.findIndex(({ subject }) => subject !== first.subject);
    if (at >= 0) pairs.push([first, left.splice(at, 1)[0]!]);
  }
  return pairs;
}

/** The same order for the same seed, also if the list grows. The groups take turns. */
export function inSeededOrder(damages: readonly Damage[], seed: string): readonly Damage[] {
  const lot = (name: string): string => createHash('sha256').update(`${seed} ${name}`).digest('hex');
  const shuffled = damages.toSorted((a, b) => lot(a.name).localeCompare(lot(b.name)));
  const turnOf = (damage: Damage): number => shuffled.filter(({ group }) => group === damage.group).indexOf(damage);
  return shuffled.toSorted((a, b) => turnOf(a) - turnOf(b));
}
