import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeRoot } from '../../actions/testing/run-compiled.ts';
import { KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import { shutdownFiles } from './shutdown.ts';

// Starts programs, which takes longer on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const PODS = '{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"default","name":"web-1"}}';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  writeFileSync(root.at('kubelet.conf'), '');
  root.standIn('sleep', ':');
  root.standIn(
    'kubectl',
    `case "$*" in *' whoami '*) echo system:node:w-1;; *' get pods '*) echo '${PODS}';; ` +
      `*' patch -f '*) cat > ${root.at('patched')};; esac`,
  );
});
afterEach(() => root.remove());

/** Calls of kubectl if the unit stops while systemd is in this state. */
function stopWhile(state: string): readonly string[] {
  root.standIn('systemctl', `echo ${state}`);
  const script = shutdownFiles[0]!.text.replaceAll(KUBELET_CONF, root.at('kubelet.conf'));
  execFileSync('/bin/sh', ['-s'], { env: { PATH: `${root.at('bin')}:${process.env['PATH']}` }, input: script });
  return root.calls().filter((call) => call.startsWith('kubectl '));
}

it('tells the cluster that the node and its pods are not ready, when the machine shuts down', () => {
  const calls = stopWhile('stopping');
  for (const what of ['patch node w-1', 'patch -f -'])
    expect(calls).toContainEqual(
      expect.stringMatching(new RegExp(` ${what} --subresource=status .*"type":"Ready","status":"False"`)),
    );
  expect(execFileSync('cat', [root.at('patched')], { encoding: 'utf8' }).trim()).toBe(PODS);
});

it('does nothing when only the unit stops', () => expect(stopWhile('running')).toEqual([]));
