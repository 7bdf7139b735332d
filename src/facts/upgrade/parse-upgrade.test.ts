import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { known, unknown } from '../../plan/fact.ts';
import { parseUpgrade } from './parse-upgrade.ts';
import { upgradeScript } from './upgrade-script.ts';

vi.setConfig({ testTimeout: 30_000 });

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kw-upgrade-'));
  for (const path of ['bin', 'run', 'log', 'kubernetes/manifests', 'etcd/member'])
    mkdirSync(join(root, path), { recursive: true });
  writeFileSync(join(root, 'kubernetes/admin.conf'), 'client-certificate-data: YQ==\nclient-key-data: YQ==\n');
  program('etcdctl', `echo '{"members":[{"ID":18446744073709551615,"name":"cp-1"}]}'`);
  program('curl', `cat ${join(root, 'metrics')}`);
  writeFileSync(join(root, 'etcd/member/db'), Buffer.alloc(100_000, 1));
  writeFileSync(
    join(root, 'kubernetes/manifests/kube-apiserver.yaml'),
    `spec:\n  containers:\n  - command:\n    - --audit-log-path=${join(root, 'log/audit.log')}\n`,
  );
});
afterEach(() => rmSync(root, { recursive: true }));

function program(name: string, shell: string): void {
  writeFileSync(join(root, 'bin', name), `#!/bin/sh\n${shell}\n`, { mode: 0o755 });
}

/** Runs the script of a control plane, with its directories below the one of this test. */
function look() {
  const script = upgradeScript('control-plane', '1.37')
    .replaceAll('/run/kubewright', join(root, 'run'))
    .replaceAll('/etc/kubernetes', join(root, 'kubernetes'))
    .replaceAll('/var/lib/etcd', join(root, 'etcd'))
    .replace('PATH=', `PATH=${join(root, 'bin')}:`);
  return parseUpgrade(execFileSync('sh', ['-c', script], { encoding: 'utf8' }), 'control-plane');
}

const metric = (resource: string, removedIn: string): string =>
  'apiserver_requested_deprecated_apis{group="networking.k8s.io",' +
  `removed_release="${removedIn}",resource="${resource}",subresource="",version="v1beta1"} 1\n`;
const event = (user: string, uri: string, removedIn = '1.37'): string =>
  `${JSON.stringify({
    ...{
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level: 'Request',
      requestURI: uri,
      verb: 'create',
      user: { username: user, groups: ['system:authenticated'] },
    },
    ...{
      userAgent: 'kubectl/v1.36.3 (linux/amd64)',
      requestObject: { username: 'someone-else', data: { x: 'exit 1 "username":"y"' } },
    },
    ...{
      requestReceivedTimestamp: '2026-12-20T10:00:00.000000Z',
      annotations: { 'k8s.io/deprecated': 'true', 'k8s.io/removed-release': removedIn },
    },
  })}\n`;

const CIDRS = '/apis/networking.k8s.io/v1beta1/servicecidrs?limit=500';

it('reads deprecated resources from the metrics, and their clients from the current and the older audit logs', () => {
  writeFileSync(
    join(root, 'metrics'),
    `# HELP other\nother{a="b"} 1\n${metric('servicecidrs', '1.37')}${metric('componentstatuses', '')}`,
  );
  writeFileSync(join(root, 'log/audit.log'), event('anna', CIDRS).repeat(3) + event('carl', CIDRS, '1.38'));
  writeFileSync(
    join(root, 'log/audit-2026-12-19T00-00-00.000.log.gz'),
    gzipSync(event('bert', '/apis/networking.k8s.io/v1beta1/namespaces/shop/things/x')),
  );
  const { spaces, controlPlane } = look();
  const client = (user: string, resource: string) => ({
    api: `networking.k8s.io/v1beta1 ${resource}`,
    user,
    agent: 'kubectl/v1.36.3',
    day: '2026-12-20',
  });
  expect(controlPlane?.requested).toEqual(
    known([{ api: 'networking.k8s.io/v1beta1 servicecidrs', removedIn: '1.37' }]),
  );
  expect(controlPlane?.clients).toEqual(known([client('anna', 'servicecidrs'), client('bert', 'things')]));
  expect(controlPlane?.members).toMatchObject(known([{ id: 'ffffffffffffffff', name: 'cp-1' }]));
  expect(controlPlane?.etcdBytes).toBeGreaterThanOrEqual(98_304);
  expect(spaces.map(({ path, availableBytes }) => [path, availableBytes > 0])).toEqual([
    ['/var/lib', true],
    ['/etc/kubernetes', true],
  ]);
});

it('reports an API server without metrics or without an audit log', () => {
  program('curl', 'echo "curl: (7) refused" >&2; exit 7');
  const { controlPlane } = look();
  expect(controlPlane).toMatchObject({
    requested: unknown('its API server does not show its metrics: curl: (7) refused'),
    clients: unknown('its API server writes no audit log'),
  });
});
