import { execFile } from 'node:child_process';
import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import { findRelease, defaultVersion } from '../../src/catalogue/catalogue.ts';
import { sshArguments } from '../../src/lab/lab-ssh.ts';
import { UNINITIALIZED_TAINT } from '../../src/model/cloud-provider.ts';
import type { Machine } from './test-lab.ts';

const MODULE = 'module cloud-controller\n\ngo 1.27.0\n\nrequire k8s.io/cloud-provider v0.36.8\n';
const FOLDER = '/opt/cloud-controller';

/** Returns the path of the program. Without optimisation, the first build takes about four processor minutes. */
export async function buildCloudController(directory: string): Promise<string> {
  const cwd = join(directory, 'build');
  await mkdir(cwd, { recursive: true });
  await copyFile(join(import.meta.dirname, 'cloud-controller/main.go'), join(cwd, 'main.go'));
  await writeFile(join(cwd, 'go.mod'), MODULE);
  const flags = ['-mod=mod', '-trimpath', '-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w'];
  await promisify(execFile)('go', ['build', ...flags, '-o', 'controller', '.'], {
    cwd,
    env: { ...process.env, CGO_ENABLED: '0' },
  });
  return join(cwd, 'controller');
}

/** Labs have no registry, so the pod takes the program from its node. */
export async function copyCloudController(program: string, machine: Machine): Promise<void> {
  const shell =
    `rm -rf ${FOLDER} && mkdir -p ${FOLDER} && ` + `cat > ${FOLDER}/controller && chmod 755 ${FOLDER}/controller`;
  const copying = promisify(execFile)('ssh', sshArguments(machine, [shell]));
  copying.child.stdin?.end(await readFile(program));
  await copying;
}

/** The controller on a control plane, and its cloud: the addresses of each machine, by its name. */
export function cloudManifests(machines: Readonly<Record<string, string>>): string {
  const metadata = { name: 'fake-cloud', namespace: 'kube-system' };
  const labels = { app: metadata.name };
  const rbac = 'rbac.authorization.k8s.io';
  const taints = [UNINITIALIZED_TAINT, 'node-role.kubernetes.io/control-plane', 'node.kubernetes.io/not-ready'];
  const container = {
    name: 'controller',
    image: findRelease(defaultVersion)!.images.agnhost,
    command: [`${FOLDER}/controller`],
    // The service `kubernetes` leads nowhere until kube-proxy runs.
    env: [
      { name: 'KUBERNETES_SERVICE_HOST', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } },
      { name: 'KUBERNETES_SERVICE_PORT', value: '6443' },
    ],
    resources: { requests: { cpu: '100m' } },
    volumeMounts: [{ name: 'program', mountPath: FOLDER, readOnly: true }],
  };
  const spec = {
    hostNetwork: true,
    serviceAccountName: metadata.name,
    nodeSelector: { 'node-role.kubernetes.io/control-plane': '' },
    tolerations: taints.map((key) => ({ key, operator: 'Exists' })),
    containers: [container],
    volumes: [{ name: 'program', hostPath: { path: FOLDER } }],
  };
  const objects = [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: machines },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: metadata.name },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'ServiceAccount', ...metadata }],
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
  ];
  return objects.map((object) => stringify(object, { aliasDuplicateObjects: false })).join('---\n');
}
