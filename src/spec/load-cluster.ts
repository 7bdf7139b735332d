import { isMap, isScalar, isSeq, type Scalar } from 'yaml';
import type { Minor } from '../catalogue/release.ts';
import { withNextMinor } from '../catalogue/with-next-minor.ts';
import { secretsOfAddon } from '../model/addon-spec.ts';
import type { Cluster } from '../model/cluster.ts';
import { mergedSettings } from '../model/known-settings.ts';
import { LISTEN_SETTINGS } from '../model/listen-on.ts';
import type { SecretSource } from '../model/secret-source.ts';
import { plainVersion } from '../util/plain-version.ts';
import { allChecks } from './checks/all-checks.ts';
import { formatPath, type DocumentPath } from './document-path.ts';
import { readFiles, type ReadFile } from './files/read-files.ts';
import { withUserFiles } from './files/user-files.ts';
import { plainValue } from './kubernetes-yaml/plain-value.ts';
import { readWithListedNodes, type ReadNodes } from './listed-nodes.ts';
import { replaceNamedAddresses, type AddressesOf } from './named-addresses.ts';
import { withPools } from './pools.ts';
import { isError, sortProblems, toProblem, type Problem, type SpecFinding } from './problem.ts';
import { absolutePath, resolveCluster } from './resolve-cluster.ts';
import { salvage, type Partly, type PartlyClusterFile } from './salvage.ts';
import { issuesOf, schemaFindings } from './schema-findings.ts';
import { clusterFileSchema, type ClusterFile, type NodeEntry } from './schema.ts';
import { shown } from './shown-value.ts';
import { holderOf, isWritten, locate, sourceAt, type LocatedDocument } from './yaml-document.ts';
import { withCompanyCa } from './files/company-ca.ts';

const SSH_FILES = ['identityFile', 'knownHostsFile'] as const;
export type SshFile = (typeof SSH_FILES)[number];
type SshFiles = { readonly [K in SshFile]?: string | undefined };

export interface LoadOptions {
  /** Minor versions of Kubernetes that a file may deploy, in any patch release. It may also name the next one. */
  readonly minors: readonly Minor[];
  /** Replaces `~`: the home directory of the user who runs the command. */
  readonly home: string;
  /** Returns why a secret is not available. Absent if the values of secrets are not needed. */
  readonly whyMissing?: (source: SecretSource, form?: 'any text') => string | undefined;
  /** Whether the ID of an access key belongs to a session. Absent if the values of secrets are not needed. */
  readonly isTemporaryKey?: (source: SecretSource) => boolean;
  /**
   * Reads the files for control planes. Problems in them are errors only together with `whyMissing`, so that they block
   * no command that works without them.
   */
  readonly readFile?: ReadFile;
  readonly readNodes?: ReadNodes;
  /** Chooses the part of the file's content that counts. It must keep the positions in lists. */
  readonly only?: (content: unknown) => unknown;
  /** Without it, the address of a node cannot be a name. */
  readonly addressesOf?: AddressesOf;
  /** Returns why ssh could not read one of its files. Absent if there will be no connections. */
  readonly whyUnreadable?: (path: string, kind: SshFile) => string | undefined;
}

export type LoadResult =
  | { readonly ok: true; readonly cluster: Cluster; readonly warnings: readonly Problem[] }
  /** All problems of the file, including warnings, sorted by position. */
  | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Turns the text of a cluster file into the desired cluster.
 * It is pure and never throws, because problems are part of the result.
 */
export function loadCluster(text: string, fileName: string, options: LoadOptions): LoadResult {
  const read = readWithListedNodes(text, fileName, options.readNodes);
  if (read.located === undefined) return { ok: false, problems: sortProblems(read.problems) };
  const { located } = read;
  const raw = options.only?.(read.raw) ?? read.raw;
  const ofNames = options.addressesOf === undefined ? [] : replaceNamedAddresses(raw, options.addressesOf);
  // zod would generate code for each schema, which pays off only after many values.
  const parsed = clusterFileSchema.safeParse(raw, { jitless: true });
  const issues = issuesOf(parsed.error, raw);
  const written = parsed.success ? parsed.data : salvage(raw, issues);
  const right = withListenAddresses(withPools(written));
  const told = schemaFindings(issues, raw);
  const refused = new Set(told.map(({ path }) => formatPath(path)));
  const { minors } = options;
  const minor = withNextMinor(minors).find((each) =>
    plainVersion(right.spec?.kubernetes?.version ?? '').startsWith(`${each.minor}.`),
  );
  const settings = minor?.settings ?? mergedSettings(minors.map((each) => each.settings));
  const context = {
    minors,
    minor,
    settings,
    written,
    sourceAt: (path: DocumentPath) => sourceAt(located, path),
    isRefused: (path: DocumentPath) => refused.has(formatPath(path)),
  };
  const findings = [
    ...told,
    ...ofNames,
    ...ambiguousValues(located.document.contents),
    ...allChecks.flatMap((check) => check(right, context)),
  ];
  const problems = sortProblems([...read.problems, ...findings.map((finding) => withPlace(finding, located))]);
  if (!parsed.success || problems.some(isError)) return { ok: false, problems };
  const { cluster, findings: ofFiles } = resolveWithFiles(parsed.data, located, options);
  const missing = [
    ...ofFiles,
    ...missingSecrets(cluster, options),
    ...temporaryKey(cluster, options),
    ...unreadableFiles(parsed.data, located.file, options),
  ].map((finding) => withPlace(finding, located));
  if (missing.length > 0) return { ok: false, problems: sortProblems([...problems, ...missing]) };
  return { ok: true, cluster, warnings: problems };
}

function resolveWithFiles(
  file: ClusterFile,
  located: LocatedDocument,
  options: LoadOptions,
): ReturnType<typeof withFiles> {
  const resolved = resolveCluster(withListenAddresses(withPools(file)), located, options.home);
  const workstation = { ...options, absolute: absolutePath(located.file, options.home) };
  const ofNodes = withUserFiles(resolved, file, workstation);
  const ofCa = withCompanyCa(ofNodes.cluster, file, workstation);
  const { cluster, findings } = withFiles(ofCa.cluster, file, located.file, options);
  return { cluster, findings: [...ofNodes.findings, ...ofCa.findings, ...findings] };
}

function withFiles(
  cluster: Cluster,
  { spec }: ClusterFile,
  file: string,
  options: LoadOptions,
): { readonly cluster: Cluster; readonly findings: readonly SpecFinding[] } {
  const named = spec.controlPlane.files;
  if (Object.keys(named).length === 0) return { cluster, findings: [] };
  const read =
    options.readFile &&
    readFiles({
      cluster: cluster.wide.name,
      named,
      absolute: absolutePath(file, options.home),
      read: options.readFile,
    });
  if (read?.findings.length === 0)
    return {
      cluster: { ...cluster, wide: { ...cluster.wide, files: read.files }, fileSources: read.sources },
      findings: [],
    };
  return {
    cluster: { ...cluster, fileSources: 'unread' },
    findings: options.whyMissing === undefined ? [] : (read?.findings ?? []),
  };
}

function missingSecrets(
  { logins, uploadLogin, kubeVipSecrets, addonSpecs = [] }: Cluster,
  { whyMissing = () => undefined }: LoadOptions,
): readonly SpecFinding[] {
  const findings = (source: SecretSource, what: string, place: DocumentPath): readonly SpecFinding[] => {
    const why = whyMissing(source, place.includes('secretValues') ? 'any text' : undefined);
    return why === undefined
      ? []
      : [
          {
            code: 'secret-missing',
            path: [...place, source.from === 'file' ? 'fromFile' : 'fromEnv'],
            message: `${what} is missing: ${why}`,
          },
        ];
  };
  const upload = ['spec', 'backup', 'upload', 'credentials'];
  return [
    ...[...logins].flatMap(([name, { password }]) =>
      findings(password, `the password for ${name}`, ['spec', 'registries', name, 'credentials', 'password']),
    ),
    ...addonSpecs.flatMap((addon) =>
      secretsOfAddon(addon).flatMap(({ place, source }) =>
        findings(source, `a secret of ${addon.name}`, ['spec', 'addons', 'charts', addon.name, ...place]),
      ),
    ),
    ...[...(kubeVipSecrets ?? [])].flatMap(([name, source]) =>
      findings(source, `${name} of kube-vip`, ['spec', 'endpoint', 'kubeVip', 'secretEnv', name]),
    ),
    ...(uploadLogin === undefined
      ? []
      : [
          ...findings(uploadLogin.accessKeyId, 'the ID of the access key for uploads', [...upload, 'accessKeyId']),
          ...findings(uploadLogin.secretAccessKey, 'the access key for uploads', [...upload, 'secretAccessKey']),
        ]),
  ];
}

/** The variables of a job with an assumed role have the same names as the default of the file. */
function temporaryKey({ uploadLogin }: Cluster, { isTemporaryKey }: LoadOptions): readonly SpecFinding[] {
  if (uploadLogin === undefined || isTemporaryKey?.(uploadLogin.accessKeyId) !== true) return [];
  const source = uploadLogin.accessKeyId;
  return [
    {
      code: 'secret-missing',
      path: ['spec', 'backup', 'upload', 'credentials', 'accessKeyId'],
      message: `a permanent access key for uploads is missing: ${source.from === 'file' ? source.path : source.variable} has a temporary one`,
      why: 'the control planes store the key. A temporary one works only with its session token, and expires',
      fix: 'name a permanent key in spec.backup.upload.credentials, such as accessKeyId: { fromEnv: UPLOAD_KEY_ID } and secretAccessKey: { fromEnv: UPLOAD_KEY }',
    },
  ];
}

/**
 * Checks files for ssh. If ssh cannot read one, it does not report that.
 * It only says that the host key is unknown or the login failed.
 */
function unreadableFiles(
  { spec }: ClusterFile,
  file: string,
  { home, whyUnreadable = () => undefined }: LoadOptions,
): readonly SpecFinding[] {
  const absolute = absolutePath(file, home);
  const places: readonly (readonly [path: DocumentPath, ssh: SshFiles | undefined])[] = [
    [['spec', 'ssh'], spec.ssh],
    ...Object.entries(spec.pools).map(([name, pool]) => [['spec', 'pools', name, 'ssh'], pool.ssh] as const),
    ...spec.nodes.map((node, index) => [['spec', 'nodes', index, 'ssh'], node.ssh] as const),
  ];
  return places.flatMap(([path, ssh]) =>
    SSH_FILES.flatMap((key): readonly SpecFinding[] => {
      const named = ssh?.[key];
      const why = named === undefined ? undefined : whyUnreadable(absolute(named), key);
      return why === undefined
        ? []
        : [{ code: 'ssh-file-missing', path: [...path, key], message: `${key} ${named} cannot be read: ${why}` }];
    }),
  );
}

function withPlace(finding: SpecFinding, located: LocatedDocument): Problem {
  const path = finding.otherPath !== undefined && !isWritten(located, finding.path) ? finding.otherPath : finding.path;
  return toProblem({ ...finding, path }, holderOf(located, path).file, locate(located, path, finding.at));
}

/** Below these keys, no schema knows the type that a value must have. */
const UNTYPED =
  /^spec\/(addons\/charts\/[^/]+\/values|((pools|nodes)\/[^/]+\/)?containerd\/runtimes\/[^/]+\/options)\//;

/** Warns of values such as `no` and `0644`, which mean something else in a file for Helm than in the cluster file. */
function ambiguousValues(node: unknown, path: DocumentPath = []): readonly SpecFinding[] {
  if (isSeq(node)) return node.items.flatMap((item, index) => ambiguousValues(item, [...path, index]));
  if (isMap(node))
    return node.items.flatMap(({ key, value }) =>
      isScalar(key) ? ambiguousValues(value, [...path, String(key.value)]) : [],
    );
  if (!isScalar(node) || node.type !== 'PLAIN' || !UNTYPED.test(path.join('/'))) return [];
  return [...judgePlain(node, path), ...judgeVersion(node, path)];
}

/** `tag: 1.10` would install the image 1.1. */
function judgeVersion({ source = '', value }: Scalar, path: DocumentPath): readonly SpecFinding[] {
  const isVersion = /(tag|version)$/i.test(String(path.at(-1)));
  const losesZeros = typeof value === 'number' && /^\d+\.\d*0$/.test(source);
  if (!isVersion || !losesZeros) return [];
  return [
    {
      code: 'value-ambiguous',
      path,
      message: `${source} becomes the number ${shown(value)}`,
      why: 'a number loses its trailing zeros, and may then name another version',
      fix: `write ${shown(source)}`,
    },
  ];
}

function judgePlain({ source = '', value }: Scalar, path: DocumentPath): readonly SpecFinding[] {
  const other = plainValue(source);
  if (other === value || typeof other === 'string') return [];
  const here = `the ${typeof value === 'string' ? 'text' : 'number'} ${shown(value)}`;
  return [
    {
      code: 'value-ambiguous',
      path,
      message: `${source} is ${here} in the cluster file, but ${shown(other)} in files of Helm and Kubernetes`,
      fix: `write ${shown(other)} if you mean that, or ${shown(value)} to keep the value`,
    },
  ];
}

const COMPONENTS = ['apiServer', 'controllerManager', 'scheduler'] as const;

/** The file with each `listenOn` as a setting of every node. A node's own setting takes precedence. */
function withListenAddresses<F extends PartlyClusterFile>(file: F): F {
  const { spec } = file;
  if (spec?.nodes === undefined) return file;
  return { ...file, spec: { ...spec, nodes: spec.nodes.map((node) => node && listening(node, spec)) } };
}

function listening(node: Partly<NodeEntry>, spec: NonNullable<PartlyClusterFile['spec']>): Partly<NodeEntry> {
  const { address, role, kubelet } = node;
  if (address === undefined) return node;
  const bound = COMPONENTS.filter(
    (key) => role === 'control-plane' && spec.controlPlane?.[key]?.listenOn !== undefined,
  );
  const flags = bound.map(
    (key) => [key, { ...node[key], extraArgs: { [LISTEN_SETTINGS[key]]: address, ...node[key]?.extraArgs } }] as const,
  );
  const config = { [LISTEN_SETTINGS.kubelet]: address, ...kubelet?.config };
  return {
    ...node,
    ...Object.fromEntries(flags),
    ...(spec.kubelet?.listenOn !== undefined && { kubelet: { ...kubelet, config } }),
  };
}
