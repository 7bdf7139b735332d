import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { readingHost } from '../../src/app/testing/reading-host.ts';
import { ADMIN_CONF, CLUSTER_CA } from '../../src/facts/kubernetes-paths.ts';
import type { Host } from '../../src/hosts/host.ts';
import { localApi } from './local-api.ts';
import type { LocalPrograms } from './local-programs.ts';
import { movedScript } from './moved-script.ts';
import { openssl } from '../lab-support/openssl.ts';

/** Starts an API server with the CA and the kubeconfigs that scripts find on a control plane. */
export async function serveAsControlPlane(local: LocalPrograms, flags: Record<string, string> = {}): Promise<void> {
  const { root } = local;
  await local.prepare();
  const key = ['-newkey', 'rsa:2048', '-nodes', '-days', '9'];
  openssl('req', '-x509', ...key, '-subj', '/CN=ca', '-keyout', local.at('ca.key'), '-out', root.at(CLUSTER_CA));
  // One certificate serves the API and logs the administrator in.
  const [crt, pem] = [local.at('own.crt'), local.at('own.key')];
  const signed = [
    '-CA',
    root.at(CLUSTER_CA),
    '-CAkey',
    local.at('ca.key'),
    '-addext',
    'subjectAltName=IP:127.0.0.1,DNS:kubernetes',
  ];
  openssl('req', '-x509', ...key, '-subj', '/O=system:masters/CN=admin', ...signed, '-keyout', pem, '-out', crt);
  const data = (path: string): string => readFileSync(path).toString('base64');
  const cluster =
    `    certificate-authority-data: ${data(root.at(CLUSTER_CA))}\n` +
    `    server: https://127.0.0.1:${local.ports.api}`;
  const user = `    client-certificate-data: ${data(crt)}\n    client-key-data: ${data(pem)}`;
  const config =
    `clusters:\n- name: x\n  cluster:\n${cluster}\nusers:\n- name: x\n  user:\n${user}\n` +
    'contexts: [{ name: x, context: { cluster: x, user: x } }]\ncurrent-context: x\n';
  for (const path of [ADMIN_CONF, '/etc/kubernetes/controller-manager.conf']) writeFileSync(root.at(path), config);
  await local.serve({
    ...flags,
    ...{
      'tls-cert-file': crt,
      'tls-private-key-file': pem,
      'client-ca-file': root.at(CLUSTER_CA),
      'disable-admission-plugins': 'ServiceAccount',
    },
    ...{
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-account-key-file': pem,
      'service-account-signing-key-file': pem,
    },
  });
}

/** Runs a script that only reads, with the directories of the node moved. */
export function readOn({ root }: LocalPrograms, script: string): string {
  const { status, stdout, stderr } = spawnSync('sh', ['-c', movedScript(root.path, script)], {
    encoding: 'utf8',
    env: { PATH: `${root.at('bin')}:/usr/bin:/bin`, KW_IN: root.path, HOME: root.path },
  });
  expect(status, stderr).toBe(0);
  return stdout;
}

interface Changes {
  /** Shell that runs before each script and each login. */
  readonly before?: string;
  /** Items in a page, in place of 500. */
  readonly page?: number | string;
}

/** The control plane as a host that answers questions. */
export function hostOn(
  local: LocalPrograms,
  { before = '', page = 500 }: Changes = {},
): Required<Pick<Host, 'api'>> & Host {
  const api = localApi(local.root.path, (login) => movedScript(local.root.path, `${before}\n${login}`));
  return {
    ...readingHost('cp-1', (script) => readOn(local, `${before}\n${script}`)),
    api: (call, options) => api({ ...call, path: call.path.replace('limit=500', `limit=${page}`) }, options),
  };
}
