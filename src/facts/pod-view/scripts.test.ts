import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { podViewScript } from './pod-view-script.ts';
import { probeManifest } from './probe-manifest.ts';
import { reachScript } from './reach-script.ts';

const run = { runId: 'verify-1', through: 'cp-1' };
const podView = podViewScript(
  { dnsDomain: 'cluster.local', nodesWithMetrics: 4, patience: { seconds: 60, secondsUnready: 15 } },
  run,
);
const reach = reachScript({
  endpointHost: 'api.demo.kubewright.internal',
  apiPort: 6443,
  controlPlanes: [{ name: 'cp-1', address: '10.0.0.11' }],
});

it.each([
  ['inside', podView],
  ['reach', reach],
])('the %s script is shell', (_, script) =>
  expect(spawnSync('sh', ['-n'], { input: script, encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' }),
);

it("asks an API server by its address under the endpoint's name, verified", () => {
  expect(reach).toContain("--noproxy '*'");
  expect(reach).toContain(
    '--cacert /etc/kubernetes/pki/ca.crt --resolve api.demo.kubewright.internal:6443:10.0.0.11 ' +
      "-w '\\n%{http_code}' https://api.demo.kubewright.internal:6443/readyz",
  );
});

const inOrder = (...parts: readonly string[]): boolean =>
  parts.map((part) => podView.indexOf(part)).every((at, index, all) => at > (all[index - 1] ?? 0));

it('takes the namespace before it makes anything in it', () =>
  expect(inOrder('"$KW_IN/namespace.json"', '"$KW_IN/probe.json"', 'until all_ready')).toBe(true));

it('removes the namespace of its run, then its pods, and waits for neither', () => {
  expect(
    inOrder(
      'delete namespaces --wait=false',
      'delete daemonsets,pods --selector kubewright.dev/run=verify-1 --wait=false',
      'trap clean EXIT',
    ),
  ).toBe(true);
  const label = ['spec', 'template', 'metadata', 'labels', 'kubewright.dev/run'];
  expect(JSON.parse(probeManifest('agnhost:1', run))).toHaveProperty(label, 'verify-1');
});

it('does not ask for metrics where there is no metrics-server', () =>
  expect(
    podViewScript(
      { dnsDomain: 'cluster.local', nodesWithMetrics: 0, patience: { seconds: 60, secondsUnready: 15 } },
      run,
    ),
  ).not.toContain(' top nodes'));

it('the probe may run on any node and may do nothing there', () => {
  const probe = JSON.parse(probeManifest('agnhost:1', run)) as {
    kind: string;
    spec: { template: { spec: Record<string, unknown> } };
  };
  expect(probe.kind).toBe('DaemonSet');
  expect(probe.spec.template.spec, 'a full node').toHaveProperty('containers.0.resources.requests', {
    cpu: '0',
    memory: '0',
  });
  expect(probe.spec.template.spec).toMatchObject({
    tolerations: [{ operator: 'Exists' }],
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 0,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [
      {
        image: 'agnhost:1',
        imagePullPolicy: 'IfNotPresent',
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
      },
    ],
  });
});
