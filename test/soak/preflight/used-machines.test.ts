import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { join } from 'node:path';
import { reportSchema, type FindingJson } from '../../../src/contract/report.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { UNFIT_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';
import { REMEDIES, inflict, type FAULTS } from '../../lab-support/unfit-machines.ts';

const LAB = { ...UNFIT_LAB, controlPlanes: 3, workers: 1 };

/** Faults by machine, each with the code of its finding and a part of the evidence. */
const USED: readonly (readonly [node: string, fault: keyof typeof FAULTS, code: string, evidence: string])[] = [
  ['cp-1', 'lostAndFound', 'leftovers-cleared', '/var/lib/etcd/lost+found'],
  ['cp-1', 'oldInterfaces', 'leftovers-cleared', 'interface cni0'],
  ['cp-1', 'hostsFromVendorData', 'hosts-file-rewritten', 'vendor-cloud-config.txt'],
  ['cp-1', 'oldRunc', 'program-shadowed', '/usr/local/sbin/runc'],
  ['cp-2', 'maskedRuntime', 'unit-masked', '/etc/systemd/system/containerd.service is a link to /dev/null'],
  ['cp-2', 'oldDropIn', 'unit-overridden', 'ExecStart=/usr/bin/kubelet'],
  ['cp-2', 'smallImageDisk', 'disk-full', '/var/lib/containerd has 50 MiB free'],
  ['cp-3', 'oldKubeletFlags', 'kubelet-flags-left', 'this kubelet has no flag --container-runtime'],
  ['cp-3', 'resolverOfIPv6', 'resolver-unfit', 'nameserver 2001:db8::53'],
  ['cp-3', 'lateSysctl', 'sysctl-overridden', '/etc/sysctl.d/99-hardening.conf'],
  ['w-1', 'oldNetworkPlugin', 'cni-config-first', '10-calico.conflist'],
  ['w-1', 'rejectedForwarding', 'packets-rejected', 'reject with icmp type host-prohibited'],
  ['w-1', 'noDefaultRoute', 'default-route-missing', '10.96.0.0/16'],
];

describe('four machines that others have used before', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[] = [];
  const machine = (name: string): Machine => machines.find((each) => each.name === name)!;

  beforeAll(async () => {
    await clearLab(LAB);
    machines = await raiseLab(LAB);
    await writeClusterFile(LAB.name, clusterFile);
    for (const [node, fault] of USED) await inflict(machine(node), fault);
  });

  afterAll(() => clearLab(LAB));

  it('are looked at once, and every fault is told', async () => {
    const { exitCode, stdout, seconds } = await kubewright(['apply', '--check', '-f', clusterFile, '-o', 'json']);
    const { findings } = reportSchema.parse(JSON.parse(stdout));
    const tells = (node: string, code: string, evidence: string): boolean =>
      findings.some(
        (finding: FindingJson) =>
          finding.node === node && finding.code === code && finding.evidence.join('\n').includes(evidence),
      );
    expect(
      USED.filter(([node, , code, evidence]) => !tells(node, code, evidence)),
      stdout,
    ).toEqual([]);
    expect(exitCode).toBe(5);
    console.log(`${findings.length} findings after ${seconds.toFixed(1)} s`);
  });

  it('become a cluster after a person has done what the findings say, and the plan the rest', async () => {
    for (const [node, fault] of USED)
      if (fault in REMEDIES) await read(machine(node), REMEDIES[fault as keyof typeof REMEDIES]);
    // Ends with 0 only if verify finds nothing.
    await mustKubewright(['apply', '--yes', '-f', clusterFile]);
    expect(await read(machine('cp-1'), 'cat /etc/cloud/templates/hosts.debian.tmpl')).toContain('# kubewright');
  });

  it('are as they were before after a reset', async () => {
    await mustKubewright(['reset', '--yes', '--allow', `reset=${LAB.name}`, '-f', clusterFile]);
    expect(
      await read(machine('cp-1'), 'stat -c %a /var/lib/etcd/lost+found; cat /etc/cloud/templates/hosts.debian.tmpl'),
    ).toBe('700\n## template:jinja\n127.0.0.1 localhost\n');
    expect(await read(machine('cp-2'), 'readlink /etc/systemd/system/containerd.service')).toBe('/dev/null\n');
  });
});
