import { expect, it } from 'vitest';
import { ADOPTED_REMARK } from '../../facts/adoption/adoption-record.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import { CONTAINERD_PROGRAM } from '../../facts/runtime-program.ts';
import { STORE_DIR } from '../../shell/remote-paths.ts';
import { runningRuntime, verifying } from '../testing/system-cases.ts';
import { nodeSettings } from './settings.ts';

const file = (text: string): FileFact => ({
  type: 'file',
  sha256: '',
  sizeBytes: 1,
  mode: '644',
  owner: 'root:root',
  text,
});

it.each<readonly [string, string, FileFact, number]>([
  ["Kubespray's containerd on an adopted node", ADOPTED_REMARK, file(''), 0],
  ['a packaged containerd on an adopted node', ADOPTED_REMARK, { type: 'absent' }, 0],
  [
    'an adopted node after its first upgrade',
    ADOPTED_REMARK,
    { type: 'link', target: `${STORE_DIR}/abc` } as FileFact,
    1,
  ],
  ['a replaced containerd on a node that kubewright made', '', file(''), 1],
])('judges the settings of %s', (_name, hosts, program, findings) => {
  const input = verifying({ containerdConfig: 'version = 3\n' }, (host) => ({
    ...runningRuntime(host),
    files: { ...host.files, '/etc/hosts': file(hosts), [CONTAINERD_PROGRAM]: program },
  }));
  expect(nodeSettings.check(input).findings).toHaveLength(findings);
});

it.each([
  ['its line', '192.0.2.1 a.io # kubewright: os.hosts', []],
  ['the same address twice, and other families', '127.0.1.1 a.io\nfd00::1 a.io\n192.0.2.1 b A.io\n192.0.2.1 a.io', []],
  ['only a comment', '# 192.0.2.1 a.io', ['/etc/hosts lacks 192.0.2.1 a.io']],
  ['an earlier line', '192.0.2.7 a.io\n192.0.2.1 a.io', [expect.stringContaining('also has 192.0.2.7 a.io')]],
])('judges os.hosts on a node with %s', (_name, text, evidence) => {
  const input = verifying({ hosts: { 'a.io': ['192.0.2.1'] } }, (host) => ({
    ...host,
    files: { ...host.files, '/etc/hosts': file(text) },
  }));
  expect(nodeSettings.check(input).findings.flatMap((finding) => finding.evidence)).toEqual(evidence);
});

it('reports a missing CA, and says so if it could not read them', () => {
  const trustedCAs = [{ id: '0a', name: 'Root', pem: 'a' }];
  const check = (system: Parameters<typeof verifying>[0]) => nodeSettings.check(verifying(system, (host) => host));
  expect(check({ trustedCAs }).findings).toMatchObject([{ evidence: ['it does not have the CA Root (0a)'] }]);
  expect(check({ trustedCAs: 'unread' })).toMatchObject({ findings: [], unknown: [{ what: 'its CAs' }] });
});
