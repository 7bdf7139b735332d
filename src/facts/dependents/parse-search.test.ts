import { expect, it } from 'vitest';
import { parseSearch } from './parse-search.ts';

it("leaves out kubewright's copies of ConfigMaps, and keeps those of people", () => {
  const hits = ['kubeadm-config-before-3a042fe208', 'coredns-before-upgrade'].map((name) =>
    ['hit', '10.0.0.1', '/api/v1/configmaps', 'ConfigMap', 'kube-system', name, 'data.text'].join('\t'),
  );
  expect(parseSearch([...hits, 'end'].join('\n'), ['10.0.0.1'])).toMatchObject({
    value: { mentions: [{ name: 'coredns-before-upgrade' }] },
  });
});
