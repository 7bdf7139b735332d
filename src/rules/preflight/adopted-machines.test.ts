import { expect, it } from 'vitest';
import { KUBELET_CONF } from '../../facts/kubernetes-paths.ts';
import { preflightWith } from '../../facts/testing/recorded-preflight.ts';
import { KUBELET_FILTER } from '../../model/kubelet-filter.ts';
import { withMachine, withNetwork } from '../testing/preflight-bare.ts';
import { preflightFindings } from './preflight-rules.ts';

it('judges the systems of members in an adoption', () => {
  const input = withMachine('w-1', ({ platform, files }) => ({
    files: { ...files, [KUBELET_CONF]: { type: 'file', sha256: '', sizeBytes: 1, mode: '600', owner: '' } },
    platform: { ...platform, osId: 'debian', osVersion: '11' },
    preflight: { ...preflightWith(), isPrepared: true, isSelinuxEnforcing: true },
  }));
  const codes = (isAdopting?: true) => preflightFindings({ ...input, isAdopting }).findings.map(({ code }) => code);
  expect([codes(), codes(true)]).toEqual([[], ['os-unsupported', 'selinux-enforcing']]);
});

it("does not take a kubelet's filter that the plan widens for a closed port", () => {
  const { network } = withNetwork('cp-3', () => ({
    ports: [{ to: 'w-1', protocol: 'tcp', port: 10_250, outcome: 'silent' }],
  }));
  const codesWith = (address: string) => {
    const filter = {
      type: 'file',
      sha256: '',
      sizeBytes: 1,
      mode: '600',
      owner: '',
      text: `IPAddressAllow=${address}`,
    } as const;
    const input = withMachine('w-1', ({ files }) => ({ files: { ...files, [KUBELET_FILTER]: filter } }));
    return preflightFindings({ ...input, network }).findings.map(({ code }) => code);
  };
  expect([codesWith('10.0.0.11'), codesWith('10.0.0.13')]).toEqual([[], ['port-unreachable']]);
});
