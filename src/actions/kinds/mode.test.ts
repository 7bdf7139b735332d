import { chmodSync, mkdirSync, statSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { FakeRoot } from '../testing/run-compiled.ts';

it("clears the setgid bit of a directory, which etcd's folder has after Kubespray", () => {
  const root = new FakeRoot();
  onTestFinished(() => root.remove());
  const path = root.at('data');
  mkdirSync(path);
  chmodSync(path, 0o2700);
  root.run([{ role: 'goal', action: { kind: 'mode', path, mode: '700' } }]);
  expect((statSync(path).mode & 0o7777).toString(8)).toBe('700');
});
