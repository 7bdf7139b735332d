import { describe, expect, it } from 'vitest';
import { RELOAD_FIREWALLD } from '../../../src/shell/firewall-shell.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { kubewright, mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { reaches, testStockSystems, type StockCluster, type StockLab } from '../../lab-support/stock-systems.ts';

const LAB: StockLab = {
  name: 'kwstocks',
  subnet: '10.88.206.0/24',
  controlPlanes: [{ system: 'rocky-9-like' }, { system: 'ubuntu-24.04-like', hasUfwOn: true }],
  workers: [
    { system: 'ubuntu-22.04-like' },
    { system: 'rocky-10-like' },
    { system: 'ubuntu-26.04-like', hasUfwOn: true },
  ],
};

const RULES =
  'if command -v ufw > /dev/null; then ufw status; ' +
  'else cat /etc/firewalld/policies/kubewright-*.xml; firewall-cmd --list-all-policies; fi';

const CLUSTER_RULES = 'iptables -t nat -S KUBE-SERVICES && iptables -t nat -S FLANNEL-POSTRTG';

function more({ clusterFile, machine }: StockCluster): void {
  it.each([
    ['cp-1', 'cp-2'],
    ['cp-2', 'cp-1'],
  ])('%s admits only control planes to etcd', async (name, other) => {
    const from = (source: string, port: number): Promise<boolean> => reaches(machine(source), machine(name), port);
    expect(
      await Promise.all([
        from(other, 2379),
        from(other, 2380),
        from('w-1', 6443),
        from('w-1', 2379),
        from('w-1', 2380),
      ]),
    ).toEqual([true, true, true, false, false]);
  });

  it('keeps the rules when the firewalls load them again, and adds one that was deleted', async () => {
    await Promise.all([read(machine('cp-1'), 'firewall-cmd --reload'), read(machine('cp-2'), 'ufw reload')]);
    // firewalld 1.3.3 empties all tables of iptables. kube-proxy and flannel look for their rules every 30 s.
    const areBack = async (): Promise<true | undefined> =>
      (await ask(machine('cp-1'), CLUSTER_RULES)).exitCode === 0 || undefined;
    await pollUntil(areBack, { what: 'the rules of kube-proxy and flannel', deadlineMs: 90_000, everyMs: 1000 });
    expect((await kubewright(['plan', '-f', clusterFile, '--exit-code'])).exitCode).toBe(0);
    await read(machine('cp-2'), `ufw delete allow proto tcp from ${machine('w-1').address} to any port 10250`);
    expect(await reaches(machine('w-1'), machine('cp-2'), 10_250)).toBe(false);
    await mustKubewright(['apply', '-f', clusterFile, '--yes']);
    expect(await reaches(machine('w-1'), machine('cp-2'), 10_250)).toBe(true);
  });

  it('does not reload firewalld while it admits a port only until the next reload', async () => {
    await read(machine('cp-1'), 'firewall-cmd --add-port 2222/tcp');
    expect(await read(machine('cp-1'), `(${RELOAD_FIREWALLD}) || firewall-cmd --list-ports`)).toMatch(
      /ports: 2222\/tcp\n.*would lose.*\n2222\/tcp/,
    );
    await read(machine('cp-1'), 'firewall-cmd --remove-port 2222/tcp');
  });

  it('removes the rules for a worker that leaves', async () => {
    const rules = (): Promise<readonly string[]> =>
      Promise.all(['cp-1', 'cp-2', 'w-2'].map((name) => read(machine(name), RULES)));
    for (const text of await rules()) expect(text).toContain(machine('w-3').address);
    await mustKubewright(['node', 'remove', 'w-3', '-f', clusterFile, '--yes', '--no-verify']);
    for (const text of await rules()) expect(text).not.toContain(machine('w-3').address);
  });
}

describe('all imitated systems in one cluster', () => {
  testStockSystems(LAB, { isGrown: true, more });
});
