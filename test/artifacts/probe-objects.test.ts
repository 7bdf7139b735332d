// The script of verify creates and removes its objects in a real API server. The cluster has no nodes.
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PROBE_MANIFEST_INPUT, podViewScript } from '../../src/facts/pod-view/pod-view-script.ts';
import { PROBE_NAMESPACE, namespaceManifest, probeManifest } from '../../src/facts/pod-view/probe-manifest.ts';
import { NAMESPACE_INPUT } from '../../src/facts/pod-view/take-namespace.ts';
import { readOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const { root } = local;

beforeAll(async () => {
  await serveAsControlPlane(local);
  const flags = { 'secure-port': 0, 'leader-elect': 'false', controllers: 'namespace' };
  local.start('kube-controller-manager', { kubeconfig: root.at('/etc/kubernetes/admin.conf'), ...flags });
});
afterAll(() => local.remove());

/**
 * Returns the verbs with which kubectl has changed objects. `wrapper` is shell around each curl that writes, which
 * runs as `real`.
 */
async function verifyWith(wrapper: string): Promise<readonly string[]> {
  const run = { runId: 'verify-1', through: 'cp-1' };
  writeFileSync(root.at(NAMESPACE_INPUT), namespaceManifest(run));
  writeFileSync(root.at(PROBE_MANIFEST_INPUT), probeManifest('agnhost', run));
  const request = { dnsDomain: 'cluster.local', nodesWithMetrics: 0, patience: { seconds: 1, secondsUnready: 1 } };
  const curl = `real() { command curl "$@"; }
curl() { case $* in *application/json*--data-binary* | *preconditions*) ${wrapper} ;; *) real "$@" ;; esac; }`;
  const look = `kubectl --kubeconfig /etc/kubernetes/admin.conf get daemonsets -A -o name`;
  const script = podViewScript(request, run).replace("echo 'removing the probe pods'", look);
  writeFileSync(root.at('calls'), '');
  expect(readOn(local, `KW_FACTOR=10\n${curl}\n${script}`)).toContain('daemonset.apps/probe');
  expect(local.kubectl('get', 'daemonsets', '-A', '-o', 'name')).toBe('');
  await local.waitFor('the namespace to be gone', () => !local.kubectl('get', 'namespaces').includes(PROBE_NAMESPACE));
  return root.calls().flatMap((call) => / (create|delete) /.exec(call)?.[1] ?? []);
}

it.each([
  ['needs no kubectl', 'real "$@"', []],
  ['uses kubectl if curl does not connect', 'return 7', ['create', 'create', 'delete']],
  ['keeps its objects if their answers are lost', 'real "$@" > /dev/null; return 28', ['create', 'create', 'delete']],
])('verify %s', async (_what, wrapper, verbs) => expect(await verifyWith(wrapper)).toEqual(verbs));
