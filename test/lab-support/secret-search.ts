import { randomUUID } from 'node:crypto';
import { read, readLines } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/** A secret of the cluster, with the place where it belongs. */
export interface Secret {
  readonly name: string;
  readonly text: string;
}

const KEY_FILES =
  'find /etc/kubernetes /etc/kubewright /var/lib/kubelet/pki ' +
  "-type f \\( -name '*.key' -o -name '*.pem' -o -name '*.conf' -o -name 'encryption.json' \\)";

/**
 * Every private key on a machine: those of CAs, etcd, service accounts, kubeconfigs and the kubelet, and those that
 * encrypt Secrets.
 */
export async function keysOf(machine: Machine): Promise<readonly Secret[]> {
  const lines = await readLines(
    machine,
    `${KEY_FILES} | while read -r f; do printf '%s %s\\n' "$f" "$(base64 -w0 < "$f")"; done`,
  );
  return lines.flatMap((line) => {
    const [path = '', base64 = ''] = line.split(' ');
    const text = Buffer.from(base64, 'base64').toString('utf8');
    const inKubeconfig = [...text.matchAll(/client-key-data: (\S+)/g)].map(([, data = '']) =>
      Buffer.from(data, 'base64').toString('utf8'),
    );
    const ofSecrets = [...text.matchAll(/"secret": "(\S+)"/g)].map(([, key = '']) => key);
    const keys = text.includes('PRIVATE KEY-----') ? [text, ...inKubeconfig] : [...inKubeconfig, ...ofSecrets];
    return keys.map((key) => ({ name: `${machine.name}:${path}`, text: key }));
  });
}

/**
 * Places on a machine that must contain no secret. Each script prints the names of those that contain a needle.
 * Only root can read the file `$needles`.
 */
const PLACES: Readonly<Record<string, (since: number) => string>> = {
  'the journal': () => `journalctl --no-pager --all --output export | grep -aqF -f "$needles" && echo journald`,
  'a log': () => 'grep -ralF -f "$needles" /var/log',
  // Each snapshot has the keys of its time next to it. The last search finds it if others may read it.
  "the tool's records of runs": () =>
    'grep -ralF -f "$needles" /run/kubewright /run/kubewright-etcd-snapshots /var/lib/kubewright | ' +
    "grep -vE '^/var/lib/kubewright/snapshots/(etcd-[^/]*|new)\\.(db|db\\.part|pki\\.tar|tar|encryption\\.json|json)$'",
  "root's own files": () => 'grep -ralF -f "$needles" /root /tmp /var/tmp',
  // Searches as an unprivileged user would. The digests of programs in the store are known, so these are left out.
  'a file that others may read': (since) =>
    'setpriv --reuid 65534 --regid 65534 --clear-groups find / \\( -path /proc -o -path /sys -o -path /dev ' +
    `-o -path /usr/local/lib/kubewright/store \\) -prune -o -type f -readable -newerct @${since} -print0 | ` +
    'xargs -0 -r grep -alF -f "$needles"',
};

/** A search in files that do contain the secrets. It proves that the search works. */
const CONTROL = 'grep -ralF -f "$needles" /etc/kubernetes /var/lib/kubelet/pki';

function withNeedles(needles: readonly string[], body: string): string {
  return `umask 077; d=$(mktemp -d /run/kwtest.XXXXXX); trap 'rm -rf "$d"' EXIT; needles=$d/needles
cat > "$needles" <<'END-OF-NEEDLES'
${needles.join('\n')}
END-OF-NEEDLES
${body}
true`;
}

/**
 * Places on a machine that contain a needle and must not.
 * Files that have not changed since `since` (in seconds since the epoch) are not from kubewright.
 */
export async function leaksOn(machine: Machine, needles: readonly string[], since: number): Promise<readonly string[]> {
  const searches = Object.entries(PLACES).map(
    ([place, shell]) => `{ ${shell(since)}\n} 2> /dev/null | sed 's|^|${place.replaceAll("'", '’')}: |'`,
  );
  return readLines(machine, withNeedles(needles, searches.join('\n')), { isSecret: true });
}

/**
 * Puts an invented secret into each searched place, and returns where the search finds it.
 * Removes everything afterwards except the line in the journal.
 */
export async function findPlanted(machine: Machine, since: number): Promise<readonly string[]> {
  const planted = `planted-${randomUUID()}`;
  const files = ['/var/log/planted', '/run/kubewright/planted', '/tmp/planted', '/etc/planted'];
  await read(
    machine,
    [...files.map((file) => `echo ${planted} > ${file}`), `logger ${planted}`, 'journalctl --sync'].join('\n'),
  );
  const found = await leaksOn(machine, [planted], since);
  await read(machine, `rm ${files.join(' ')}`);
  return found;
}

/** The files of a machine that rightly contain the needles. */
export async function rightPlacesOn(machine: Machine, needles: readonly string[]): Promise<readonly string[]> {
  return readLines(machine, withNeedles(needles, CONTROL), { isSecret: true });
}

/** All files of a machine that contain a needle, on its disks and in its memory file systems. */
export function filesWith(machine: Machine, needles: readonly string[], below = '/'): Promise<readonly string[]> {
  const all = `find ${below} \\( -path /proc -o -path /sys -o -path "$d" \\) -prune -o -type f -print0`;
  // On a lab machine, `/dev/kmsg` is mounted on a regular file, and never ends.
  const search = `${all} 2> /dev/null | xargs -0 -r -P 2 -n 200 grep -D skip -aslF -f "$needles"`;
  return readLines(machine, withNeedles(needles, search), { isSecret: true, deadlineMs: 600_000 });
}
