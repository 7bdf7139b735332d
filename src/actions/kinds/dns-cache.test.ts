import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import { CACHE_USERS, parseCacheUsers } from '../../facts/probes/dns-cache-users.ts';
import { RUNTIME_DROP_IN } from '../../shell/remote-paths.ts';
import { FakeRoot } from '../testing/run-compiled.ts';
import { LOOK_UP } from './dns-cache.ts';

const LINK = '/sys/class/net/nodelocaldns';

/** A node whose pods have these name servers. A pod without any has lost its file. */
function nodeWith(pods: Readonly<Record<string, string | undefined>>, files: Record<string, string> = { [LINK]: '' }) {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  root.moves('/etc/containerd', dirname(KUBELET_CONFIG));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(root.at(path)), { recursive: true });
    writeFileSync(root.at(path), text);
  };
  const all = { [RUNTIME_DROP_IN]: `root = '${root.at('data')}'\n`, [KUBELET_CONFIG]: '', ...files };
  for (const [path, text] of Object.entries(all)) write(path, text);
  const rows = Object.entries({ ...pods, ended: '169.254.20.10' }).flatMap(([name, server], index) => {
    const id = String(index).repeat(64);
    if (server) write(`data/io.containerd.grpc.v1.cri/sandboxes/${id}/resolv.conf`, `nameserver ${server}\n`);
    return name === 'ended' ? [] : `${id}   About a minute ago   Ready   ${name}   shop   0   (default)`;
  });
  root.standIn('crictl', `echo 'POD ID   CREATED   STATE   NAME   NAMESPACE   ATTEMPT   RUNTIME\n${rows.join('\n')}'`);
  root.standIn('ip', 'echo 5: nodelocaldns inet 169.254.20.10/32 scope global');
  return root;
}

describe('the pods that use the cache', () => {
  const usersOn = (root: FakeRoot) => parseCacheUsers(root.look(CACHE_USERS)).dnsCacheUsers;
  const unused = (root: FakeRoot) =>
    root.run([{ role: 'means', action: { kind: 'dns-cache-unused', deadlineSeconds: 0 } }]);

  it('are those that run with its address, or whose file is missing', () => {
    const root = nodeWith({ web: '169.254.20.10', old: '10.96.0.10', near: '169.254.20.100', lost: undefined });
    expect(usersOn(root)).toEqual(['shop/lost', 'shop/web']);
    expect(unused(root)).toMatchObject({ exitCode: 1, output: expect.arrayContaining(['shop/web']) as unknown });
  });

  it('are none if only a pod that has ended had it', () => {
    const root = nodeWith({ old: '10.96.0.10' });
    expect([usersOn(root), unused(root).exitCode]).toEqual([undefined, 0]);
  });

  it('are not known while containerd is silent, or while the kubelet hands the address out', () => {
    const silent = nodeWith({});
    silent.standIn('crictl', 'exit 1');
    expect([usersOn(silent), unused(silent).exitCode]).toEqual([['pods that containerd did not list'], 1]);
    expect(unused(nodeWith({}, { [KUBELET_CONFIG]: 'clusterDNS:\n- 169.254.20.10\n' })).exitCode).toBe(1);
  });

  it('are not looked for on a node without a cache', () =>
    expect(usersOn(nodeWith({ lost: undefined }, {}))).toBeUndefined());

  it("are not looked for next to Kubespray's cache", () => {
    const root = nodeWith({ lost: undefined });
    root.standIn('ip', 'echo 5: nodelocaldns inet 169.254.25.10/32 scope global');
    expect(usersOn(root)).toBeUndefined();
  });

  it('have only names of pods, whatever a node reports', () =>
    expect(parseCacheUsers('a/b\n\u001b[2J run this\n').dnsCacheUsers).toEqual([
      'a/b',
      'pods that containerd did not list',
    ]));
});

describe('the wait for an answer', () => {
  it.each([
    [{}, 'exit 0', 1, 'has not created the interface'],
    [{ [LINK]: '' }, 'echo no answer >&2; exit 1', 1, 'asking 169.254.20.10: no answer'],
    [{ [LINK]: '' }, 'exit 0', 0, ''],
  ])('with the files %j and a lookup that does %j', (files, lookup, exitCode, words) => {
    const root = nodeWith({}, files);
    root.standIn('perl', lookup);
    const run = root.run([{ role: 'means', action: { kind: 'dns-cache-answers', name: 'a.b', deadlineSeconds: 0 } }]);
    expect([run.exitCode, run.output.join('\n')]).toEqual([exitCode, expect.stringContaining(words)]);
  });

  it.each([
    ['81800001000100000000', ''],
    ['81820001000000000000', 'an answer without an address, with the response code 2\n'],
    [undefined, 'no answer\n'],
  ])('judges the header %s', async (header, complaint) => {
    const server = createSocket('udp4').bind(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    let asked = '';
    server.on('message', (query, { port, address }) => {
      asked = query.toString('hex');
      if (header !== undefined) server.send(Buffer.from(`0001${header}`, 'hex'), port, address);
    });
    const words = ['-e', LOOK_UP, '127.0.0.1', String(server.address().port), 'a.bc'];
    const { stderr } = await promisify(execFile)('perl', words).catch((error: unknown) => error as { stderr: string });
    expect([asked, stderr]).toEqual(['00010100000100000000000001610262630000010001', complaint]);
  });
});
