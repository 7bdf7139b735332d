import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { gatewayOf } from '../../../../src/lab/lab-addresses.ts';
import { BASTION, throughBastion } from '../../bastion.ts';
import { plantForeignFiles } from '../../foreign-things.ts';
import { ENVIRONMENT_FILE, mustKubewright } from '../../kubewright.ts';
import { ask, read } from '../../on-machine.ts';
import { leaksOn } from '../../secret-search.ts';
import { changesSince, reaches, stateOf, UFW_ON, type MachineState } from '../../stock-systems.ts';
import { addSudoUser, refusedPasswords, SUDO_USER } from '../../sudo-users.ts';
import type { Machine } from '../../test-lab.ts';
import { inflict } from '../../unfit-machines.ts';
import type { LivingCluster } from '../living-cluster.ts';
import type { Operation } from '../operation.ts';
import { become } from './nodes.ts';

const PASSWORD = "correct-horse battery 'staple' 7f3a";
/** One of the systems is an imitation of Rocky Linux. */
const UNTRIED = ['--allow', 'os-untried'];
const NODES = ['cp-1', 'cp-2', 'cp-3', 'w-1'];

const stateFile = ({ directory }: LivingCluster, { name }: Machine): string => join(directory, `${name}.state.json`);

/** Records the machines, so that a reset can be compared with that. */
async function recordMachines(cluster: LivingCluster, machines: readonly Machine[]): Promise<void> {
  for (const machine of machines) {
    const state = await stateOf(machine);
    writeFileSync(stateFile(cluster, machine), JSON.stringify({ ...state, contents: [...state.contents] }));
  }
}

function recorded(cluster: LivingCluster, machine: Machine): MachineState {
  const state = JSON.parse(readFileSync(stateFile(cluster, machine), 'utf8')) as MachineState;
  return { ...state, contents: new Map(state.contents) };
}

export const createOnOddMachines: Operation = {
  name: 'create a cluster of one node from a bundle, with sudo behind a bastion',
  needs: 'bare',
  command: 'apply',
  prepare: async (cluster) => {
    const at = (name: string): string => join(cluster.directory, name);
    const machines = NODES.map((name) => cluster.machine(name));
    for (const machine of machines) {
      await addSudoUser(machine, PASSWORD);
      await read(machine, `! command -v ufw > /dev/null || { ${UFW_ON}; }`);
    }
    // The bundle has no packages.
    await read(cluster.machine('cp-2'), 'apt-get update -qq && apt-get install -qqy conntrack ebtables haproxy socat');
    await read(cluster.machine('cp-3'), 'dnf install -qy conntrack-tools haproxy perl-interpreter socat tar');
    // The plan deals with these, and a removal brings them back.
    await inflict(cluster.machine('cp-1'), 'lostAndFound', 'maskedRuntime', 'hostsFromVendorData');
    await plantForeignFiles(cluster.machine('w-1'));
    await recordMachines(cluster, machines);
    writeFileSync(at('sudo'), `${PASSWORD}\n`, { mode: 0o600 });
    writeFileSync(at(ENVIRONMENT_FILE), JSON.stringify(throughBastion(cluster.directory, cluster.machine('w-2'))));
    await cluster.begin(['cp-1'], {
      ssh: { user: SUDO_USER, jump: BASTION },
      controlPlane: { schedulable: true },
      dns: { address: '10.96.0.3' },
      machines: { swap: 'disable', apiClients: [`${gatewayOf(cluster.lab.subnet)}/32`] },
    });
    const bundle = ['--out', at('bundle'), '--source', 'go', '--link', '--no-packages'];
    await mustKubewright(['artifacts', 'bundle', ...bundle, '-f', cluster.file]);
    cluster.note({
      source: `bundle:${at('bundle')}`,
      login: ['--sudo-password-file', at('sudo')],
      secrets: [PASSWORD],
    });
    const since = Math.floor(Date.now() / 1000);
    return {
      words: ['--yes'],
      check: async () => {
        const { machine } = cluster.nodes[0]!;
        expect([await leaksOn(machine, [PASSWORD], since), await refusedPasswords(machine)]).toEqual([[], 0]);
      },
    };
  },
};

async function expectBothFamiliesVerified(cluster: LivingCluster): Promise<void> {
  const [machine, rule] = [cluster.machine('w-1'), 'INPUT -p udp --dport 8472 -j DROP'];
  await read(machine, `ip6tables -I ${rule}`);
  const { exitCode, stdout } = await cluster.start(['verify']).ended;
  await read(machine, `ip6tables -D ${rule}`);
  expect([exitCode, stdout]).toEqual([7, expect.stringContaining('over IPv6')]);
}

const growing = become('grow to three control planes and a worker, on four systems', NODES, UNTRIED);

export const grow: Operation = {
  ...growing,
  prepare: async (cluster, draw) => {
    const turn = await growing.prepare(cluster, draw);
    cluster.edit(({ nodes }) => Object.assign(nodes[2]!, { kubelet: { dataDir: '/srv/kubelet' } }));
    const from = (source: string, target: string, port: number): Promise<boolean> =>
      reaches(cluster.machine(source), cluster.machine(target), port);
    return {
      ...turn,
      check: async (ran) => {
        await turn.check(ran);
        const addresses = await cluster.kubectl(
          `get nodes -o 'jsonpath={..addresses[?(@.type=="InternalIP")].address}'`,
        );
        expect(addresses.split(' ').filter((address) => address.includes(':'))).toHaveLength(NODES.length);
        // cp-2 has ufw, and cp-3 firewalld. Only control planes may reach etcd.
        for (const name of ['cp-2', 'cp-3'])
          expect([
            await from('cp-1', name, 2380),
            await from('w-1', name, 6443),
            await from('w-1', name, 2379),
          ]).toEqual([true, true, false]);
        for (const { machine } of cluster.nodes) expect(await refusedPasswords(machine), machine.name).toBe(0);
        await expectBothFamiliesVerified(cluster);
      },
    };
  },
};

const shrinking = become('shrink to one control plane, which is not the first', ['cp-2', 'w-1']);

export const shrink: Operation = {
  ...shrinking,
  prepare: async (cluster, draw) => {
    const [rules, { address }] = [() => read(cluster.machine('cp-2'), 'ufw status'), cluster.machine('cp-1')];
    expect(await rules()).toContain(address);
    const turn = await shrinking.prepare(cluster, draw);
    return {
      ...turn,
      check: async (ran) => {
        await turn.check(ran);
        expect(await rules()).not.toContain(address);
      },
    };
  },
};

/** `isRecorded`: the machines were recorded before the cluster came. */
export const reset = (isRecorded: boolean): Operation => ({
  name: 'reset the cluster',
  leaves: 'bare',
  command: 'reset',
  prepare: (cluster) => ({
    words: ['--allow', `reset=${cluster.name}`, '--yes'],
    stops: 'everything',
    check: async () => {
      const traces =
        "pgrep -l '^(kubelet|etcd|kube-)'; ls /etc/kubernetes/*.conf; " +
        "find /etc/systemd /usr/local -name '*kubewright*' ! -name 'kubewright-lab*'";
      for (const { machine } of cluster.nodes) expect((await ask(machine, traces)).stdout, machine.name).toBe('');
      if (!isRecorded) return;
      for (const machine of NODES.map((name) => cluster.machine(name)))
        expect(await changesSince(machine, recorded(cluster, machine))).toEqual([]);
    },
  }),
});
