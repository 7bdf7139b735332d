import { writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { readLosses } from '../../src/app/look/read-losses.ts';
import { apiAdditionsAfter } from '../../src/catalogue/api-additions.ts';
import { presumedRelease } from '../../src/catalogue/catalogue.ts';
import { known } from '../../src/plan/fact.ts';
import { hostOn, serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';
import { listArtifacts } from '../../src/artifacts/inspect-artifacts.ts';

/** Has the places in which a newer version may fill in a default. */
function podSpec(emptyDir: object = {}): object {
  const probes = { livenessProbe: { httpGet: { port: 80 } }, readinessProbe: { grpc: { port: 81 } } };
  const volumes = [
    { name: 'a', emptyDir },
    { name: 'b', configMap: { name: 'b', items: [{ key: 'b', path: 'b' }] } },
    { name: 'c', secret: { secretName: 'c' } },
    { name: 'd', projected: { sources: [{ serviceAccountToken: { path: 'd' } }] } },
  ];
  const containers = [{ name: 'a', image: 'none', volumeMounts: [{ name: 'a', mountPath: '/a' }], ...probes }];
  return { restartPolicy: 'Never', serviceAccountName: 'default', containers, volumes };
}

const object = (apiVersion: string, kind: string, name: string, spec: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  spec,
});

const rule = { action: 'FailJob', onExitCodes: { operator: 'In', values: [1] } };
const cases = [
  {
    version: '1.37.3',
    older: '1.36',
    planted: [
      object('batch/v1', 'Job', 'planted', { template: { spec: podSpec({ mode: 0o700 }) } }),
      object('resource.k8s.io/v1', 'DeviceTaintRule', 'planted', { taint: { key: 'a', effect: 'NoSchedule' } }),
    ],
    losses: [
      'Job default/planted: spec.template.spec.volumes.*.emptyDir.mode',
      'DeviceTaintRule planted: the whole object',
    ],
  },
  {
    version: '1.38.0',
    older: '1.37',
    planted: [
      object('batch/v1', 'Job', 'planted', {
        podFailurePolicy: { rules: [{ ...rule, name: 'planted' }] },
        template: { spec: podSpec() },
      }),
    ],
    losses: ['Job default/planted: spec.podFailurePolicy.rules.*.name'],
  },
];

it.for(cases)('finds what $older lacks, but no default of any feature gate', async (each, { skip }) => {
  const release = presumedRelease(each.version)!;
  // The long tests of upgrades build it.
  const states = await listArtifacts(release, ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl']);
  skip(states.some(({ state }) => state !== 'ready'));
  const local = new LocalPrograms(release);
  onTestFinished(() => local.remove());
  await serveAsControlPlane(local, { 'runtime-config': 'api/all=true', 'feature-gates': 'AllAlpha=true,AllBeta=true' });
  const items = [
    object('v1', 'Node', 'plain', {}),
    object('v1', 'Pod', 'plain', podSpec()),
    object('v1', 'Pod', 'of-host', { ...podSpec(), hostNetwork: true }),
    object('batch/v1', 'Job', 'plain', { podFailurePolicy: { rules: [rule] }, template: { spec: podSpec() } }),
    object('apps/v1', 'Deployment', 'plain', {
      selector: { matchLabels: { a: 'a' } },
      template: { metadata: { labels: { a: 'a' } }, spec: { ...podSpec(), restartPolicy: 'Always' } },
    }),
    ...each.planted,
  ];
  const file = local.root.at('objects.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('create', '--validate=false', '-f', file);
  expect(await readLosses(hostOn(local), apiAdditionsAfter[each.older]!, new AbortController().signal)).toEqual(
    known(each.losses),
  );
});
