import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { findingsIn } from '../../src/actions/testing/shellcheck.ts';
import { issueScript } from '../../src/app/kubeconfigs/issue-login.ts';
import { joinTokenScript } from '../../src/app/kubeconfigs/join-values.ts';
import { adminConfScript } from '../../src/app/kubeconfigs/find-api.ts';
import { OWN_ADDRESSES } from '../../src/facts/decisions/node-address.ts';
import { mergeProbes, type ProbeRequest } from '../../src/facts/probe-request.ts';
import { runsShell } from '../../src/facts/probes/runs.ts';
import { paths } from '../../src/facts/surroundings/survey.ts';
import {
  keyFilesShell,
  MEMBER_SHELL,
  revisionShell,
  volumesShell,
} from '../../src/operations/backup/facts/backup-shell.ts';
import { PODS_SHELL } from '../../src/operations/backup/run/restore/unknown-pods.ts';
import { hostLayout } from '../../src/shell/remote-paths.ts';
import { LIST_SNAPSHOTS, snapshotKeysShell } from '../../src/shell/snapshot-shell.ts';

const SOURCES = join(import.meta.dirname, '../../src');
const ASSEMBLED = join(import.meta.dirname, 'assembled');
const TIMEOUT_MS = 300_000;

/** By its name, an export is a whole script. The scripts of steps are in `src/actions/shellcheck.test.ts`. */
const SCRIPT = /(?<=^export (?:const|function) )\w+(?:Script|_SCRIPTS?)\b/gm;
const HOST_PROGRAM = /(?<=^export (?:const|function) )\w+Program\b/gm;
const SENT_BY_NAME = /(?<=\bid: '[\w-]+',\s+script: )([A-Z_]{4,}|\w+(Shell|Script))\b/g;
const NOT_SENT = /\.test\.ts$|(^|\/)(testing|sim|lab|web-ui|cli)\/|(section-script|packed-sections)\.ts$/;

const [ADDRESS, SERVER, PATH] = ['10.0.0.11', 'https://10.0.0.11:6443', '/etc/kubernetes/file'];
const RUN = { runId: 'verify-1', through: 'cp-1' };
const PORT = { protocol: 'tcp', port: 6443 };
const OBJECT = { apiVersion: 'v1', kind: 'Service', namespace: 'shop', name: 'web' };

const EVERY_PROBE: { readonly [P in ProbeRequest['probe']]: Omit<Extract<ProbeRequest, { probe: P }>, 'probe'> } = {
  file: { path: PATH, text: true },
  folder: { path: PATH },
  certificate: { path: PATH },
  kubeconfig: { path: PATH },
  unit: { unit: 'kubelet.service' },
  sysctl: { name: 'net.ipv4.ip_forward' },
  module: { name: 'overlay' },
  package: { name: 'curl' },
  reboot: {},
  resources: {},
  runtime: {},
  images: {},
  'file-health': {},
  'pod-hosts': {},
  preflight: {},
  ledger: {},
  machine: {},
  encryption: {},
  'encryption-keys': {},
  'own-etcd': {},
};
const probes = Object.entries(EVERY_PROBE).map(([probe, rest]) => ({ probe, ...rest }) as ProbeRequest);
const lists = (...names: readonly string[]) => Object.fromEntries(names.map((name) => [name, [PATH]]));

const LOGIN = { server: SERVER, kubeconfig: PATH };

/** Arguments that turn on every part of a script. A name that two files export has its folder in front. */
const ARGUMENTS: Readonly<Record<string, readonly unknown[]>> = {
  apiUseScript: [['1.37'], { server: SERVER, pid: 7 }],
  clusterViewScript: [LOGIN, { endpoints: SERVER, caFile: PATH, certFile: PATH, keyFile: PATH, pid: 7 }, [SERVER]],
  conditionsScript: [[{ resource: 'pods', namespace: 'shop', selector: 'app=web', for: 'condition=Ready' }]],
  confirmServersScript: [{ processes: [] }, [SERVER]],
  dialScript: [1500, [PORT, { ...PORT, protocol: 'udp' }].map((port) => ({ ...port, to: 'cp-1', address: ADDRESS }))],
  evidenceScript: [true],
  hostScript: [mergeProbes(probes), runsShell()],
  inspectionScript: [{ isControlPlane: true, workloads: ['kube-system/DaemonSet/kube-proxy'], leases: true }],
  inspectScript: [
    {
      ...lists('certificates', 'directories', 'keys', 'kubeconfigs', 'kubeconfigDirectories'),
      ...lists('files', 'digests', 'environmentFiles'),
      balancers: [{ program: 'nginx', pid: 7, path: PATH }],
    },
  ],
  listenScript: ['0123abcd', ADDRESS, [PORT, { ...PORT, protocol: 'udp' }]],
  kubectlGetScript: [LOGIN, '/api/v1/nodes'],
  liveAddonsScript: [{}, [OBJECT]],
  nextStartScript: [['containerd.service', 'kubelet.service'], true],
  podViewScript: [
    {
      dnsDomain: 'cluster.local',
      nodesWithMetrics: 4,
      patience: { seconds: 60, secondsUnready: 15 },
      isDualStack: true,
    },
    RUN,
  ],
  presetProofScript: [
    {
      presets: ['loadBalancer', 'gateway', 'storage'],
      image: 'agnhost',
      id: 'a1',
      gateway: { namespace: 'gateway', name: 'public', service: 'traefik' },
      seconds: 60,
    },
  ],
  reachScript: [
    {
      endpointHost: 'api.example.com',
      apiPort: 6443,
      virtualAddress: ADDRESS,
      controlPlanes: [{ name: 'cp-1', address: ADDRESS }],
      kubelets: [ADDRESS],
    },
  ],
  readinessScript: [SERVER],
  releaseManifestsScript: [[OBJECT]],
  otherLoginScript: [LOGIN],
  searchScript: [[ADDRESS], SERVER],
  secretNamesScript: [[{ verb: 'patch', object: { apiVersion: 'v1', kind: 'Secret', name: '' } }]],
  secretTrialsScript: [[{ method: 'PATCH', path: '/api/v1/secrets/a?dryRun=All', headers: { accept: '*/*' } }]],
  secretsSizeScript: ['key2'],
  stopListeningScript: ['0123abcd'],
  stopPodViewScript: [RUN],
  'adoptable/adoptionSurveyScript': [{ paths: [PATH], etcd: { login: [PATH, PATH, PATH], servers: [SERVER] } }],
  'facts/surveyScript': [[paths.ping(ADDRESS), paths.tcp(ADDRESS, 443), paths.dns(ADDRESS, 'cluster.local')], true],
  upgradeScript: ['control-plane', '1.37'],
};

function textsOf(path: string, name: string, exported: unknown): readonly string[] {
  if (typeof exported === 'string') return [exported];
  if (typeof exported !== 'function') return Object.values(exported as Record<string, string>);
  const given = name.endsWith('Program')
    ? [hostLayout]
    : (ARGUMENTS[`${path.split('/')[0]}/${name}`] ?? ARGUMENTS[name]);
  if (given === undefined && exported.length > 0) throw new Error(`add ${name} of ${path} to ARGUMENTS`);
  return [(exported as (...values: readonly unknown[]) => string)(...(given ?? []))];
}

/** Starts with those that are also parts of other scripts, or that only their own file uses. */
const scripts: Record<string, string> = {
  adminConf: adminConfScript(SERVER, 'api.example.com', 'shared.example.com'),
  issue: issueScript('request', 3600),
  joinToken: joinTokenScript(3600),
  keyFiles: keyFilesShell(['ca.key']),
  member: MEMBER_SHELL,
  ownAddresses: OWN_ADDRESSES,
  pods: PODS_SHELL,
  revision: revisionShell(7),
  snapshotKeys: snapshotKeysShell(PATH, ['ca.key']),
  snapshots: LIST_SNAPSHOTS,
  volumes: volumesShell(7),
};

const sourcePaths = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).filter(
  (each) => each.endsWith('.ts') && !NOT_SENT.test(each),
);

beforeAll(async () => {
  for (const path of sourcePaths) {
    const pattern = path.startsWith('hosts/programs/') ? HOST_PROGRAM : SCRIPT;
    for (const name of readFileSync(join(SOURCES, path), 'utf8').match(pattern) ?? []) {
      if (name.replace(/Script$/, '') in scripts) continue;
      const exports = (await import(join(SOURCES, path))) as Record<string, unknown>;
      for (const [index, text] of textsOf(path, name, exports[name]).entries())
        scripts[`${path.replaceAll('/', '.')}.${name}.${index}`] = text;
    }
  }
}, TIMEOUT_MS);

it('finds the scripts by their names, and has no arguments for others', () => {
  const names = Object.keys(scripts).map((key) => key.split('.').at(-2));
  const expected = [...Object.keys(ARGUMENTS).map((key) => key.split('/').at(-1)), 'runnerProgram', 'TROUBLE_SCRIPT'];
  expect(expected.filter((name) => !names.includes(name))).toEqual([]);
});

it('has each constant or piece of shell that the source gives to a host by its name', () => {
  const names = sourcePaths.flatMap((path) => readFileSync(join(SOURCES, path), 'utf8').match(SENT_BY_NAME) ?? []);
  const found = Object.keys(scripts).map((key) => key.split('.').at(-2));
  const imports = readFileSync(import.meta.filename, 'utf8')
    .match(/^import [^;]*/gm)!
    .join();
  expect(names).toContain('MEMBER_SHELL');
  expect(names.filter((name) => !found.includes(name) && !imports.includes(` ${name}`))).toEqual([]);
});

it('shellcheck finds nothing in any script that inspects a node or runs others', { timeout: TIMEOUT_MS }, () => {
  expect(findingsIn(scripts)).toEqual([]);
});

/** A review then shows what a change does to the scripts that nodes get. To write the files, run this test with `-u`. */
it('the inspection scripts are those in the folder assembled', async () => {
  const inspecting = Object.entries(scripts).filter(([key]) => /(^|\.)facts\./.test(key));
  const files = inspecting.map(([key, text]) => [`${key.replace('.ts.', '.').replace(/\.0$/, '')}.sh`, text] as const);
  for (const [name, text] of files) await expect.soft(`${text}\n`).toMatchFileSnapshot(join(ASSEMBLED, name));
  const present = existsSync(ASSEMBLED) ? readdirSync(ASSEMBLED) : [];
  expect(present.filter((file) => files.every(([name]) => name !== file))).toEqual([]);
});
