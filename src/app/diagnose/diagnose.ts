import { existsSync } from 'node:fs';
import { access, constants } from 'node:fs/promises';
import { release } from 'node:os';
import { dirname, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { bytesContent, tarContent } from '../../artifacts/tar.ts';
import { diagnosisJson, type DiagnosisJson } from '../../contract/diagnosis.ts';
import type { ReportJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { evidenceScript, parseEvidence } from '../../facts/diagnosis/evidence-script.ts';
import type { Question } from '../../facts/question.ts';
import { toHostId } from '../../plan/plan.ts';
import { skippedCheck } from '../../rules/not-checked.ts';
import type { ReadFile } from '../../spec/files/read-files.ts';
import { count } from '../../util/count.ts';
import { withVisibleCharacters } from '../../util/hidden-characters.ts';
import type { OnProgress } from '../../util/progress.ts';
import { readClusterFile, secretSources, type LoadedCluster } from '../files/cluster-file.ts';
import { lookForLock } from '../files/lock-file.ts';
import { nodeListFiles } from '../files/node-list.ts';
import { notWritten } from '../files/not-written.ts';
import { readableSecrets } from '../files/operator-secrets.ts';
import { readControlPlaneFile, secretsIn } from '../files/read-control-plane-file.ts';
import { writeWhole } from '../files/write-whole.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { toAppError } from '../flow/to-app-error.ts';
import { listCertificates } from '../inspect/list-certificates.ts';
import { clusterStatus } from '../inspect/status.ts';
import { verifyCluster } from '../inspect/verify.ts';
import { journalDirectory, lastJournal } from '../journal/run-journal.ts';
import { chooseNodes } from './choose-nodes.ts';
import { Scrubber } from './scrubber.ts';

const PRIVATE = 0o600;
/** The tar format limits the length of a path. */
const LONGEST_FOLDER = 100;

const evidenceQuestion = (isControlPlane: boolean): Question<readonly TextFile[]> => ({
  id: 'evidence',
  script: evidenceScript(isControlPlane),
  parse: (answer) => parseEvidence(answer, isControlPlane),
  timeoutMs: 60_000,
});

export interface DiagnoseRequest {
  readonly loaded: LoadedCluster;
  readonly fleet: Fleet;
  /** Default: a new file in the current directory. */
  readonly out: string | undefined;
  /** Workers whose logs are wanted. Default: see `chooseNodes`. */
  readonly nodes: readonly string[];
  /** Of kubewright. */
  readonly version: string;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

type TextFile = readonly [path: string, text: string];
type Missing = DiagnosisJson['missing'][number];
/** Returns undefined if the work fails, and records why. */
type Attempt = <T>(about: Omit<Missing, 'why'>, work: () => Promise<T>) => Promise<T | undefined>;

/**
 * Writes one archive for a bug report. Changes nothing on the nodes, and needs no API server.
 * A part that cannot be collected is listed as missing. Throws `usage` and `local-file`.
 */
export async function diagnose(request: DiagnoseRequest): Promise<DiagnosisJson> {
  const { loaded, fleet, nodes: wanted, version, signal, onProgress } = request;
  const { cluster } = loaded;
  const time = new Date().toISOString();
  const name = `diagnose-${cluster.wide.name}-${time.replaceAll(/:|\.\d+/g, '')}`;
  const path = request.out ?? `${name}.tar.gz`;
  await checkRequest(request, path);
  const secretFiles = readableSecrets([...(loaded.cluster.userFiles?.secrets.values() ?? [])]);
  const scrubber = new Scrubber(await knownSecrets(loaded, signal), secretFiles);
  const missing: Missing[] = [];
  const attempt: Attempt = (about, work) =>
    work().catch((error: unknown) => {
      if (signal.aborted) throw error;
      missing.push({ ...about, why: scrubber.text(toAppError(error, signal).message) });
      return undefined;
    });

  onProgress(`inspecting ${count(fleet.size, 'machine')} and the cluster`);
  // Alone, because it has only ten seconds.
  const status = await attempt({ what: 'the status' }, () => clusterStatus({ cluster, fleet, signal }));
  const [report, certificates, journal, lock] = await Promise.all([
    attempt({ what: 'the findings' }, () => findingsOf(request)),
    attempt({ what: 'the certificates' }, () => listCertificates({ cluster, fleet, signal })),
    attempt({ what: 'the last journal' }, async () => lastJournal(journalDirectory(cluster.wide.name)).events),
    attempt({ what: 'cluster.lock' }, async () => (await lookForLock(loaded.path))?.lock),
  ]);
  const chosen = chooseNodes(cluster.nodes, { wanted, status, report, lastRun: journal ?? [] });
  onProgress(`reading the logs of ${count(chosen.length, 'node')}`);
  const ofNodes = await Promise.all(
    chosen.map((node) =>
      attempt({ node: node.name, what: 'its logs and files' }, () => filesOf(node, request, scrubber)),
    ),
  );

  const contents = {
    nodes: chosen.flatMap((node, index) => (ofNodes[index] === undefined ? [] : [node.name])),
    otherNodes: cluster.nodes.length - chosen.length,
    missing,
  };
  const about = { kubewright: version, ...aboutWorkstation(), time, ...contents };
  const values = Object.entries({
    'about.json': about,
    'status.json': status,
    'findings.json': report,
    'certificates.json': certificates,
    'cluster.lock': lock,
  });
  const archive = await archiveOf(name.slice(0, LONGEST_FOLDER / 2), [
    ...values.flatMap(([file, value]) => (value === undefined ? [] : [[file, scrubber.json(value, 2)] as const])),
    ['cluster.yaml', scrubber.yaml(loaded.text)],
    ...nodeListFiles(loaded.path, loaded.text).map(([, text]) => ['nodes.yaml', scrubber.yaml(text)] as const),
    ['last-run.jsonl', (journal ?? []).map((event) => scrubber.json(event)).join('')],
    ...ofNodes.flatMap((files) => files ?? []),
  ]);
  await writeWhole(path, archive, { mode: PRIVATE, replace: false }).catch((cause: unknown) =>
    Promise.reject(notWritten('the archive', path, cause)),
  );
  return diagnosisJson({ path, sizeBytes: archive.length, ...contents });
}

/** Finds mistakes before the first look, which may take a minute. */
async function checkRequest({ loaded, nodes }: DiagnoseRequest, path: string): Promise<void> {
  const strange = nodes.find((name) => !loaded.cluster.nodes.some((node) => node.name === name));
  if (strange !== undefined)
    throw new AppError('usage', `--node ${strange}: the cluster file has no such node`, {
      hint: `name a node of ${loaded.path}`,
    });
  if (existsSync(path))
    throw new AppError('local-file', `${path} already exists`, { hint: 'name a new file with --out' });
  await access(dirname(resolve(path)), constants.W_OK).catch((cause: unknown) =>
    Promise.reject(notWritten('the archive', path, cause)),
  );
}

async function filesOf(
  { name, role }: { readonly name: string; readonly role: string },
  { fleet, signal }: DiagnoseRequest,
  scrubber: Scrubber,
): Promise<readonly TextFile[]> {
  const host = fleet.get(toHostId(name));
  if (host === undefined) throw new AppError('internal', `${name} is not in the fleet`);
  const files = await askNode(host, evidenceQuestion(role === 'control-plane'), signal);
  const scrubbed = (file: string, text: string): string =>
    file.endsWith('.yaml') ? scrubber.yaml(text) : scrubber.log(text);
  return files.map(([file, text]) => [`nodes/${name.slice(0, LONGEST_FOLDER - 10)}/${file}`, scrubbed(file, text)]);
}

/** People read these files on a terminal, so no text in them may control one. */
async function archiveOf(folder: string, files: readonly TextFile[]): Promise<Buffer> {
  const entries = files
    .filter(([, text]) => text !== '')
    .map(
      ([path, text]) =>
        ({
          kind: 'file',
          path: `${folder}/${path}`,
          mode: PRIVATE,
          content: bytesContent(Buffer.from(withVisibleCharacters(text))),
        }) as const,
    );
  return promisify(gzip)(await buffer(tarContent(entries).read()));
}

function aboutWorkstation(): { readonly node: string; readonly system: string } {
  return { node: process.version, system: `${process.platform} ${release()} ${process.arch}` };
}

/** The secrets that a cluster file refers to, as far as they can be read. */
async function knownSecrets({ cluster, path, text }: LoadedCluster, signal: AbortSignal): Promise<readonly string[]> {
  const secrets = [...readableSecrets(secretSources(cluster))];
  const readFile: ReadFile = (file) => {
    const read = readControlPlaneFile(file);
    if ('text' in read) secrets.push(...secretsIn(read.text));
    return read;
  };
  // The cluster has none of its files for control planes if one is missing or wrong, so they are read again.
  if (cluster.fileSources !== undefined) await readClusterFile(path, signal, { text, readFile });
  return secrets;
}

const SKIPPED = [
  { what: 'DNS, services and the pod network', why: 'diagnose starts no probe pods' },
  { what: 'manual changes', why: 'diagnose does not compare the cluster with its file' },
];

async function findingsOf({ loaded: { cluster }, fleet, signal }: DiagnoseRequest): Promise<ReportJson> {
  const report = await verifyCluster({ cluster, fleet, signal, withPods: false });
  const notices = SKIPPED.map((check) => skippedCheck(check, 'run kubewright verify'));
  return { ...report, findings: [...report.findings, ...notices] };
}
