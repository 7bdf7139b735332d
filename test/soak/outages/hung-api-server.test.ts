import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import type { ReportJson } from '../../../src/contract/report.ts';
import { PROBE_SELECTOR } from '../../../src/facts/pod-view/probe-manifest.ts';
import { kubewright } from '../../lab-support/kubewright.ts';
import { askEach, read } from '../../lab-support/on-machine.ts';
import { startSavedCluster, stopSavedCluster } from '../../lab-support/saved-cluster.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';

/** The pipe exists on the control plane that watches the probe pods. The kubelet restarts a server that hangs. */
const FREEZE_AT_WATCH = `systemd-run -q --collect --unit freezer sh -c \
'until ls /run/kubewright/read.*/events 2> /dev/null; do sleep 0.05; done; \
while :; do pkill -STOP -x kube-apiserver; sleep 0.2; done'`;
const THAW = `systemctl stop freezer || :; kill -CONT $(pidof kube-apiserver)
curl -fsk --retry 60 --retry-delay 1 --retry-all-errors https://127.0.0.1:6443/readyz`;
const LIST_PROBES = `kubectl --kubeconfig /etc/kubernetes/admin.conf get daemonsets -A -o name -l ${PROBE_SELECTOR}`;

const clusterFile = join(scratchDirectory(), 'cluster.yaml');
afterAll(stopSavedCluster);

it('verify and status name an API server that hangs while the probe pods start', async () => {
  const machines = await startSavedCluster(clusterFile);
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  const onEach = (script: string) => askEach(controlPlanes, (machine) => read(machine, script));
  onTestFinished(async () => void (await onEach(THAW)));
  await onEach(FREEZE_AT_WATCH);

  const { stdout } = await kubewright(['verify', '-f', clusterFile, '-o', 'json']);

  const states = await onEach('grep ^State /proc/$(pidof kube-apiserver)/status');
  const frozen = [...states].flatMap(([name, state]) => (state.includes('stopped') ? [name] : []));
  expect(frozen).toHaveLength(1);
  const { findings } = JSON.parse(stdout) as ReportJson;
  // The kubelet of that node talks only to the frozen server, so it cannot report its own pod.
  expect(findings).toContainEqual(expect.objectContaining({ code: 'api-not-ready', node: frozen[0] }));
  expect(findings.filter(({ severity, node }) => severity === 'error' && (node ?? frozen[0]) !== frozen[0])).toEqual(
    [],
  );
  // verify created the probe through the frozen server, and must have removed it through another one.
  const healthy = controlPlanes.find(({ name }) => name !== frozen[0])!;
  expect(await read(healthy, `${LIST_PROBES} --server https://${healthy.address}:6443`)).toBe('');
  await expect
    .poll(async () => (await kubewright(['status', '-f', clusterFile])).stdout, { timeout: 40_000 })
    .toContain(`(running, but not in service: ${frozen[0]})`);
});
