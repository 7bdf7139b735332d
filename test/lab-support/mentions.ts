import { read, readLines } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

const FILES =
  '/etc/kubernetes /etc/kubewright /etc/hosts /var/lib/kubelet/config.yaml /var/lib/kubelet/kubeadm-flags.env';
/**
 * Not Events and Leases, which record the past and expire by themselves, and not Pods, whose copies of etcd's manifests
 * have `--initial-cluster`.
 */
const OBJECTS = ['configmaps', 'endpointslices', 'nodes'];
/** etcd reads this flag only while it has no data. */
const INITIAL_CLUSTER = /^\/etc\/kubernetes\/manifests\/etcd\.yaml:\s*- "?--initial-cluster=\S+$/;
const SHOWN = 200;

/** Finds names and addresses as whole words, also at the end of a longer name such as `etcd-cp-1`. */
function patternOf(words: readonly string[]): RegExp {
  return new RegExp(`(?<![\\w.])(?:${words.map((word) => word.replaceAll('.', String.raw`\.`)).join('|')})(?!\\w)`);
}

/**
 * Lines with one of the words in files, in the names of certificates, and in the flags of the running kubelet.
 * Each begins with its place.
 */
function searchShell(words: readonly string[]): string {
  return `grep -rIHF ${words.map((word) => `-e ${word}`).join(' ')} ${FILES}; [ $? -le 1 ] || exit 1
for file in $(find /etc/kubernetes -name '*.crt'); do \
openssl x509 -noout -subject -ext subjectAltName -in "$file" 2>/dev/null | sed "s|^|$file:|"; done
printf 'flags of the kubelet:'; tr '\\0' ' ' < "/proc/$(systemctl show -p MainPID --value kubelet)/cmdline"`;
}

function excerpts(place: string, text: string, pattern: RegExp): readonly string[] {
  const at = text.search(pattern);
  return at < 0 ? [] : [`${place}: ${text.slice(Math.max(0, at - SHOWN), at + SHOWN)}`];
}

interface Listed {
  readonly items: readonly { readonly metadata: { readonly name: string; readonly namespace?: string } }[];
}

/**
 * Places on these nodes and in the objects of their cluster that contain one of the names or addresses.
 * One of the nodes must be a control plane.
 */
export async function mentionsOf(words: readonly string[], nodes: readonly Machine[]): Promise<readonly string[]> {
  const pattern = patternOf(words);
  const found: string[] = [];
  for (const node of nodes)
    for (const line of await readLines(node, searchShell(words)))
      if (!INITIAL_CLUSTER.test(line)) found.push(...excerpts(`${node.name} ${line.split(':')[0]}`, line, pattern));
  const controlPlane = nodes.find(({ role }) => role === 'control-plane')!;
  for (const kind of OBJECTS) {
    const { items } = JSON.parse(
      await read(controlPlane, `kubectl --kubeconfig /etc/kubernetes/admin.conf get ${kind} --all-namespaces -o json`),
    ) as Listed;
    // These are copies of earlier settings, which nothing reads.
    for (const item of items.filter(({ metadata }) => !/-before-[0-9a-f]{10}$/.test(metadata.name)))
      found.push(
        ...excerpts(
          `${kind} ${item.metadata.namespace ?? ''}/${item.metadata.name}`,
          JSON.stringify(item).replaceAll('\\n', ' '),
          pattern,
        ),
      );
  }
  return found;
}
