import { homedir } from 'node:os';
import { isMap, isSeq, parseDocument, type Document } from 'yaml';
import { minorOf, minors } from '../../catalogue/catalogue.ts';
import { digestOfCluster } from '../../model/cluster-digest.ts';
import { certificatesIn } from '../../model/pem.ts';
import { Notes, type FileSetting, type GivenPool } from '../plan/checks/notes.ts';
import { isFields } from '../../util/fields.ts';
import type { Finding } from '../../rules/finding.ts';
import type { ReadFile } from '../../spec/files/read-files.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { isError } from '../../spec/problem.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import { KUBESPRAYS_RESOLVED } from '../../shell/resolver-shell.ts';
import { laterFindings, splitLater } from './later-keys.ts';
import { aboutKey } from '../../planners/machine/settings/node-settings.ts';

/** The cluster file with the settings of the running cluster. Nothing is written yet. */
export interface CompletedFile {
  /** Its cluster lacks the keys that wait for `apply`. Undefined if it is not valid. The notes have the reasons then. */
  readonly loaded: LoadedCluster | undefined;
  /** What changes in it. */
  readonly findings: readonly Finding[];
}

/**
 * Keys that an adoption carries out, or that describe only the workstation. Settings of nodes say so themselves.
 * Any other would change the cluster in a way that `--undo` does not know. Most of those wait (`later-keys.ts`).
 */
const CARRIED_OUT = new RegExp(
  `^(apiVersion|kind|metadata|spec\\.(${[
    'kubernetes|ssh|network|dns|rollout|distribution|defaults|kubeProxy|controlPlane|cloudProvider|otherWorkers',
    'addons\\.metricsServer|endpoint\\.(mode|external)',
    '(nodes|pools\\.[^.]+)\\.(name|role|ssh|hold|pool|maxUnavailable|address|ipv6Address|extraAddresses)',
    // The adoption reads these from the nodes.
    `pools\\.[^.]+\\.containerd|os\\.files\\.${KUBESPRAYS_RESOLVED}`,
  ].join('|')}))(\\.|$)`,
);
const SHOWN_CHARACTERS = 160;
/** The comment of `import` above a key without a value. A valid file has no such key. */
const TODO_LINE = /^ *# TODO: fill in .*\n/gm;

export function poolsOf({ text, cluster }: LoadedCluster): readonly GivenPool[] {
  const written = valueAt(parseDocument(text, { merge: true }).toJS(), ['spec', 'pools']);
  return [...new Set(cluster.nodes.flatMap(({ pool }) => pool ?? []))].map((name) => ({
    name,
    members: cluster.nodes.filter(({ pool }) => pool === name).map((node) => node.name),
    written: valueAt(written, [name]),
  }));
}

/** Writes what the check has read into the text of the file. The running cluster wins over the file. Comments stay. */
export function completeFile(given: LoadedCluster, notes: Notes): CompletedFile {
  const { path, text, cluster } = given;
  const document = parseDocument(text.replaceAll(TODO_LINE, ''), { merge: true });
  const listed = valueAt(document.toJS(), ['spec', 'nodes']);
  const open = Array.isArray(listed) ? listed.filter((node) => valueAt(node, ['address']) === null) : [];
  const addresses = cluster.nodes
    .filter(({ name }) => open.some((node) => valueAt(node, ['name']) === name))
    .map(({ name, address }) => ({ node: name, path: ['address'], value: address.openFor(name) }));
  const evidence = [...addresses, ...notes.settings].flatMap((setting) => write(document, setting, notes));
  // These keys now have the values of the running cluster.
  const read = notes.settings.flatMap((setting) => (setting.node === undefined ? [`${setting.path.join('.')}.`] : []));
  const isCarriedOut = (key: string): boolean =>
    aboutKey(key)?.adoption === 'applied' || CARRIED_OUT.test(key) || read.some((own) => `${key}.`.startsWith(own));
  const { now, later } = splitLater(document.toJS());
  for (const key of new Set(keysOf(now).filter((each) => !isCarriedOut(each))))
    notes.reject('adopt-file', `${path} has ${key}`, {
      fix: 'remove it for now, and add it again after adopt --finish',
    });
  const after = evidence.length === 0 ? text : document.toString({ lineWidth: 0 });
  const change: Finding = {
    code: 'adopt-completes',
    severity: 'notice',
    title: `adopt writes these settings into ${path}`,
    evidence,
    why: 'the cluster runs with them, and the file must describe it',
    fix: 'nothing. You can change them after adopt --finish',
  };
  return {
    loaded: load(given, after, notes),
    findings: [...(evidence.length === 0 ? [] : [change]), ...laterFindings(later)],
  };
}

/** A file that an earlier run has completed, as that run saw it. */
export function resumedFile(given: LoadedCluster): CompletedFile & { readonly loaded: LoadedCluster } {
  const { later } = splitLater(parseDocument(given.text, { merge: true }).toJS());
  const loaded = later.length === 0 ? undefined : load(given, given.text, new Notes());
  return { loaded: loaded ?? given, findings: laterFindings(later) };
}

function keysOf(value: unknown, above = ''): readonly string[] {
  if (Array.isArray(value) && above === 'spec.nodes') return value.flatMap((each) => keysOf(each, above));
  return isFields(value)
    ? Object.entries(value).flatMap(([key, each]) => keysOf(each, above === '' ? key : `${above}.${key}`))
    : [above];
}

const valueAt = (value: unknown, path: readonly (string | number)[]): unknown =>
  path.reduce<unknown>(
    (inner, key) =>
      typeof inner === 'object' && inner !== null ? (inner as Record<string | number, unknown>)[key] : undefined,
    value,
  );

/** Returns a line about the change, if there is one. */
function write(document: Document, { node, path: below, value }: FileSetting, notes: Notes): readonly string[] {
  const nodes = document.getIn(['spec', 'nodes']);
  const index = isSeq(nodes) ? nodes.items.findIndex((item) => isMap(item) && item.get('name') === node) : -1;
  const path = node === undefined ? below : ['spec', 'nodes', index, ...below];
  const place = node === undefined ? below.join('.') : `${below.join('.')} of ${node}`;
  const was = valueAt(document.toJS(), path);
  if (was !== null && canonicalJson(was ?? null) === canonicalJson(value ?? null)) return [];
  try {
    if (value === undefined) document.deleteIn(path);
    else document.setIn(path, document.createNode(value, { aliasDuplicateObjects: false }));
  } catch {
    notes.reject('adopt-file', `kubewright cannot write ${place}`, {
      fix: 'write the file without anchors and aliases there',
    });
  }
  const shown = (each: unknown): string =>
    JSON.stringify(each).replace(new RegExp(`^(.{${SHOWN_CHARACTERS}}).{4,}$`), '$1...');
  return [
    `${place}: ${value === undefined ? 'removed' : shown(value)}` +
      (was === undefined || was === null ? '' : ` (the file has ${shown(was)})`),
  ];
}

function load({ path, text: before, cluster }: LoadedCluster, after: string, notes: Notes): LoadedCluster | undefined {
  // The texts come from nodes. A path in one of them must not lead to a file of the workstation.
  // Only the user's own `os.trustedCAs` are known, and they are public.
  const readFile: ReadFile = (source) => {
    const text = cluster.userFiles?.originals.get(source) ?? '';
    if (certificatesIn(text) !== undefined) return { text, isSecret: false };
    return { why: 'adopt copies only the files that flags name. Put its content into the file that refers to it' };
  };
  const addressesOf = (_name: string, node: string): readonly string[] =>
    cluster.nodes.flatMap(({ name, address }) => (name === node ? [address.openFor(name)] : []));
  const options = { minors, home: homedir(), addressesOf };
  // The keys that wait must fit the cluster's settings too. Their files are not needed for that.
  const whole = loadCluster(after, path, options);
  const only = (content: unknown): unknown => splitLater(content).now;
  const result = whole.ok
    ? loadCluster(after, path, { ...options, only, readFile, whyMissing: () => undefined })
    : whole;
  const minor = result.ok ? minorOf(result.cluster.wide.kubernetesVersion) : undefined;
  if (result.ok && minor !== undefined)
    return {
      path,
      text: after,
      cluster: result.cluster,
      minor,
      desired: digestOfCluster(result.cluster),
      warnings: [],
      ...(after !== before && { edited: { before, after } }),
    };
  for (const problem of result.ok ? [] : result.problems.filter(isError))
    notes.reject(
      problem.path === 'spec.kubernetes.version' ? 'adopt-version' : 'adopt-setting',
      `${problem.path}: ${problem.message}`,
      { why: problem.why },
    );
  return undefined;
}
