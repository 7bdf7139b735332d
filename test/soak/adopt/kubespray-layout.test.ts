import { describe, expect, it } from 'vitest';
import { ETCD_SNAPSHOTS_UNIT } from '../../../src/facts/etcd-snapshots.ts';
import { RENEWAL_TIMER } from '../../../src/facts/renewal-timer.ts';
import { hostFlags } from '../../lab-support/adoption/foreign-cluster.ts';
import { codesOf, foreignLab, stepsLeft, workloadsOf } from '../../lab-support/adoption/foreign-lab.ts';
import { buildLikeKubespray } from '../../lab-support/adoption/kubespray-cluster.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { read } from '../../lab-support/on-machine.ts';
import { kubectl } from '../../lab-support/operator-kubectl.ts';
import type { TestLab } from '../../lab-support/test-lab.ts';

/** Three control planes take three times as long, so they are in the life `adoption`. */
const LAB: TestLab = { name: 'kwadopt', subnet: '10.88.188.0/24', controlPlanes: 1, workers: 1 };

describe("a cluster in Kubespray's layout", () => {
  const lab = foreignLab(LAB, buildLikeKubespray, { spareMachines: 0 });

  it('is adopted through one host, and no workload notices it', async () => {
    await mustKubewright([...lab.adopt, '--no-verify', ...hostFlags(lab.nodes[0]!)]);
    expect(await workloadsOf(lab)).toEqual({ containers: lab.before.containers, failures: [] });
  });

  it('runs etcd as a static pod, with the encrypted Secret from before', async () => {
    expect(
      await read(lab.nodes[0]!, 'systemctl is-active etcd; crictl pods --name ^etcd- --state ready -q | wc -l'),
    ).toBe('inactive\n1\n');
    expect(await kubectl(lab.operator, 'get', 'secret', 'before', '-o', 'jsonpath={.data.word}')).toBe(btoa('kept'));
  });

  it('has no rollback after --finish, and matches its file', async () => {
    await mustKubewright(['adopt', '--finish', '-f', lab.file, '--yes']);
    expect((await kubewright(['adopt', '--undo', '-f', lab.file, '--yes'])).exitCode).toBe(5);
    expect(await stepsLeft(lab)).toEqual([]);
  });

  it('gets snapshots and the timer from its first apply, which no workload notices', async () => {
    await mustKubewright(['apply', '-f', lab.file, '--yes', '--source', 'go', '--no-verify']);
    expect(await read(lab.nodes[0]!, `systemctl is-active ${ETCD_SNAPSHOTS_UNIT} ${RENEWAL_TIMER}`)).toBe(
      'active\nactive\n',
    );
    expect(await workloadsOf(lab)).toEqual({ containers: lab.before.containers, failures: [] });
    await mustKubewright(['plan', '-f', lab.file, '--source', 'go', '--details', '--exit-code']);
  });

  it("passes verify, and audit finds only the 100 years of etcd's CA", async () => {
    expect([await codesOf('verify', lab), await codesOf('audit', lab)]).toEqual([[], ['certificate-endless']]);
  });
});
