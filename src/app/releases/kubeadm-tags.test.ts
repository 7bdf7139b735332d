import { expect, it } from 'vitest';
import { tagsInConstants } from './kubeadm-tags.ts';
import { constantsText } from './testing/kubeadm-entry.ts';

const tags = { etcd: '3.6.20-1', coredns: 'v1.15.0', pause: '3.11' };
const withTable = (entries: string): string =>
  `${constantsText(tags)}\tSupportedEtcdVersion = map[uint8]string{\n${entries}\n\t}\n`;

it.each([
  ['the entry of its minor version', '\t\t35: "3.6.1-0",\n\t\t36: "3.6.2-0",', '3.6.2-0'],
  ['the default if the keys are computed', '\t\tuint8(skewed(-1).Minor()): "3.5.24-0",', tags.etcd],
])('in the source code of kubeadm, etcd has %s', (_what, entries, etcd) => {
  expect(tagsInConstants(withTable(entries), '1.36.77')).toEqual({ ...tags, etcd });
});

it('rejects source code in which a tag is missing or is no version', () => {
  for (const text of ['', constantsText({ ...tags, pause: '3.11; reboot' })])
    expect(() => tagsInConstants(text, '1.36.77')).toThrow('finds no versions');
});
