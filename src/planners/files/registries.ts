import type { ClusterWide, Registry } from '../../model/cluster.ts';
import { slotId, type Slot } from '../../plan/plan.ts';
import { CONFIG_DIR } from '../../shell/remote-paths.ts';
import { registryCaPath } from '../../facts/machine/system-files.ts';

/**
 * Directory of containerd's registry settings. containerd reads it at each pull, so it does not restart for changes.
 */
export const REGISTRIES_DIR = '/etc/containerd/certs.d';

/**
 * Lists the registries that kubewright has written, one per line. It shows which ones the cluster file no longer has.
 */
export const REGISTRY_LIST = `${CONFIG_DIR}/registries.list`;
const LIST_REMARK = '# Written by kubewright: registries in /etc/containerd/certs.d that are its own.';

export function registryPath(name: string): string {
  return `${REGISTRIES_DIR}/${name}/hosts.toml`;
}

const CA_MARK = '# with a CA: ';

export function registryList(names: readonly string[], withCa: readonly string[] = []): string {
  return [LIST_REMARK, ...names, ...withCa.map((name) => `${CA_MARK}${name}`), ''].join('\n');
}

const mirrorsMark = (name: string): string => `# mirrors of ${name}:`;

/** Further lines of the list. Plans show the old mirrors from them, because a `hosts.toml` may contain a login. */
export function mirrorLines(registries: readonly Registry[]): string {
  return registries.map(({ name, mirrors }) => `${[mirrorsMark(name), ...mirrors].join(' ')}\n`).join('');
}

/** Undefined in the lists of earlier versions. */
export function mirrorsInList(text: string, name: string): readonly string[] | undefined {
  const mark = `${mirrorsMark(name)} `;
  const line = text.split('\n').find((each) => `${each} `.startsWith(mark));
  return line === undefined ? undefined : (line.slice(mark.length).match(/\S+/g) ?? []);
}

export function casInList(text: string): readonly string[] {
  return text
    .split('\n')
    .flatMap((line) => (line.startsWith(CA_MARK) && !line.includes('/') ? [line.slice(CA_MARK.length)] : []));
}

export function namesInList(text: string): readonly string[] {
  return text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
}

/** `user:password` in base64, for HTTP Basic authentication. */
export function loginSlot(registry: string): Slot<'text'> {
  return {
    slot: slotId(`registry-login/${registry.replaceAll(':', '_')}`),
    type: 'text',
    secret: true,
    shown: `login of ${registry}`,
  };
}

type Parts = readonly (string | Slot<'text'>)[];

/**
 * The `hosts.toml` of a registry for containerd: its mirrors in order, then the registry itself. A login is a header
 * for a single host. containerd also sends it to the service that issues that host's tokens (containerd
 * core/remotes/docker/config, hosts.go).
 */
export function hostsToml(
  { name, mirrors, unverifiedMirrors = [], server }: Registry,
  { registries }: Pick<ClusterWide, 'registries'>,
): Parts {
  const withLogin = new Set<string>(
    registries.filter((registry) => registry.hasLogin).map((registry) => registry.name),
  );
  const withCa = new Set<string>(registries.filter(({ ca }) => ca !== undefined).map((registry) => registry.name));
  // The registry's login must not reach another host.
  const host = server === undefined ? name : new URL(server).host;
  const own = [
    '# Written by kubewright.',
    ...(server === undefined ? [] : [`server = "${server}"`]),
    ...(withCa.has(host) ? [`ca = "${registryCaPath(host)}"`] : []),
  ];
  return [
    `${own.join('\n')}\n`,
    ...mirrors.flatMap((url) => mirrorTable(url, withLogin, withCa, unverifiedMirrors)),
    ...(withLogin.has(host) ? headerTable('header', host) : []),
  ];
}

/** If the URL has a path, that is the root of the API. Without `override_path`, containerd would append /v2 to it. */
function mirrorTable(
  url: string,
  withLogin: ReadonlySet<string>,
  withCa: ReadonlySet<string>,
  unverified: readonly string[],
): Parts {
  const { host, pathname } = new URL(url);
  const ca = withCa.has(host) ? [`  ca = "${registryCaPath(host)}"`] : [];
  const table = [
    `[host."${url}"]`,
    '  capabilities = ["pull", "resolve"]',
    ...(pathname === '/' ? [] : ['  override_path = true']),
    ...(unverified.includes(url) ? ['  skip_verify = true'] : []),
    ...ca,
    '',
  ].join('\n');
  return [table, ...(withLogin.has(host) ? headerTable(`host."${url}".header`, host) : [])];
}

function headerTable(table: string, registry: string): Parts {
  return [`[${table}]\n  Authorization = "Basic `, loginSlot(registry), '"\n'];
}
