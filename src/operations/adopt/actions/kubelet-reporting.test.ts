import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { FakeRoot } from '../../../actions/testing/run-compiled.ts';

const root = new FakeRoot();
afterAll(() => root.remove());

it('waits for pods that the start of the kubelet has made not ready, and for no others', () => {
  const others = [
    'a/broken Running False 2026-01-01T09:00:00Z ',
    'a/ending Running False 2026-01-01T10:00:02Z 2026-01-01T10:00:30Z',
    'a/new Pending False 2026-01-01T10:00:03Z ',
  ];
  writeFileSync(root.at('first'), [...others, 'a/web Running False 2026-01-01T10:00:01Z '].join('\n'));
  writeFileSync(root.at('later'), [...others, 'a/web Running True 2026-01-01T10:00:09Z '].join('\n'));
  root.standIn('systemctl', 'case $* in *NRestarts*) echo 0 ;; *Timestamp*) echo Thu 2026-01-01 10:00:00 UTC ;; esac');
  root.standIn(
    'kubectl',
    "case $* in *'get node'*) echo True 2026-01-01T10:00:01Z ;; " +
      `*) cat ${root.at('first')}; cp ${root.at('later')} ${root.at('first')} ;; esac`,
  );
  expect(
    root.run([{ role: 'means', action: { kind: 'kubelet-reporting', node: 'w-1', awaitsPods: true } }]),
  ).toMatchObject({ exitCode: 0 });
  expect(readFileSync(root.at('calls'), 'utf8').match(/ get pods /g)).toHaveLength(2);
});
