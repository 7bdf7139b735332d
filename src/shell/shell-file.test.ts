import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { programText, shellFile } from './shell-file.ts';

const PATH = 'operations/keys/actions/ca-rotation.sh';
const values = { CA_ROTATION_DIR: '/a', PKI_DIR: '/b', CLUSTER_CA: '/c' };
const shell = { PUT_BACK_SHELL: 'echo taken in' };

describe('a file of shell', () => {
  it.each(["it's $(echo run) $& \\", '. "$PUT_BACK_SHELL"', 'one\nCLUSTER_CA=\n# two'])('gets %j as text', (value) => {
    const script = `${shellFile(PATH, { values: { ...values, PKI_DIR: value }, shell })}\nprintf %s "$PKI_DIR"`;
    expect(execFileSync('sh', ['-euc', script], { encoding: 'utf8' })).toBe(`taken in\n${value}`);
  });

  it.each([
    [{ values: { CA_ROTATION_DIR: '/a' }, shell }, 'needs PKI_DIR'],
    [{ values: { ...values, ...shell } }, 'needs PUT_BACK_SHELL'],
    [{ values: { ...values, OTHER: 1 }, shell }, 'has no place for OTHER'],
  ])('rejects %j', (filling, said) => {
    expect(() => shellFile(PATH, filling)).toThrow(said);
  });

  it('keeps its comments only if it stays on a node', () => {
    expect(programText(PATH)).not.toMatch(/^ *#/m);
    expect(programText('planners/files/snapshot-etcd.sh')).toMatch(/^#!\/bin\/sh\n# Written by kubewright/);
  });
});
