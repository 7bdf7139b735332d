import { expect, it } from 'vitest';
import { kindOf } from '../../../actions/kinds.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { preflightWith } from '../../../facts/testing/recorded-preflight.ts';
import { writtenPlatform } from '../../../facts/testing/written-machines.ts';
import type { Cluster } from '../../../model/cluster.ts';
import { SELINUX_CONFIG } from '../../../shell/machine-shell.ts';
import { sha256 } from '../../../util/sha256.ts';
import { planDeploy } from '../../deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../../testing/deploy-input.ts';
import { foldPlan, settle } from '../../testing/fold-plan.ts';
import { withHost } from '../../testing/running.ts';
import { nodeBytes } from '../../testing/plan-bytes.ts';

const CONFIG = '# SELINUX=enforcing is the default\nSELINUX=enforcing\nSELINUXTYPE=targeted\n';
const ALL = { swap: 'disable', selinux: 'label', kernelModules: 'install' };

/** w-1 is Rocky Linux 10 as it is installed. */
function stock(cluster: Cluster, container = 'none'): Snapshot {
  return withHost(bareMachines(cluster), 'w-1', ({ platform, files }) => ({
    platform: { ...platform, ...writtenPlatform('Rocky Linux 10'), isSwapOn: true, container },
    preflight: preflightWith(['br_netfilter|yes', 'br_netfilter|no']),
    machine: { firewalls: {}, selinux: 'enforcing', isLabelled: false },
    files: {
      ...files,
      [SELINUX_CONFIG]: {
        type: 'file',
        sha256: sha256(CONFIG),
        sizeBytes: CONFIG.length,
        mode: '644',
        owner: 'root:root',
        text: CONFIG,
      },
    },
  }));
}

function prepared(machines: Readonly<Record<string, unknown>>, container?: string) {
  const cluster = clusterOf({ ...plainEntry, machines });
  const before = stock(cluster, container);
  const { plan } = planDeploy(inputFor(cluster, before));
  const words =
    plan.steps.find(({ id }) => id === 'w-1/prepare')?.actions.map(({ action }) => kindOf(action).words()) ?? [];
  return { plan, words, again: () => planDeploy(inputFor(cluster, settle(foldPlan(plan, before)))).plan.steps };
}

const ofKernel = (words: readonly string[]): readonly string[] =>
  words.filter((line) => /swap|selinux|\.cil|kernel.module/i.test(line));
const LOADED = ['overlay', 'br_netfilter', 'nf_conntrack'].map((name) => `load kernel module ${name}`);

it('prepares the kernel before it loads modules, and only once', () => {
  const { words, again } = prepared(ALL);
  expect(ofKernel(words)).toEqual([
    'install packages kernel-modules-extra-6.12.0-55.12.1.el10_0.x86_64',
    'write /etc/systemd/system/kubewright-swap-off.service',
    'enable kubewright-swap-off.service',
    'turn swap off',
    'write /etc/kubewright/kubewright.cil',
    'install the SELinux module kubewright, and label the programs',
    ...LOADED,
  ]);
  expect(again()).toEqual([]);
});

it('only loads modules if the file says nothing', () => expect(ofKernel(prepared({}).words)).toEqual(LOADED));

it.each([ALL, { selinux: 'permissive' }])('leaves the kernel of a container as it is with %j', (machines) => {
  const { words } = prepared(machines, 'lxc');
  expect(words).toContain('write /etc/hosts');
  expect(ofKernel(words)).toEqual([]);
});

it('sets permissive mode now and for every boot, if the file asks for it', () => {
  const { plan, words, again } = prepared({ selinux: 'permissive' });
  expect(words).toContain('set SELinux to permissive mode');
  expect(nodeBytes(plan, 'w-1').find(({ path }) => path === SELINUX_CONFIG)?.text).toBe(
    '# SELINUX=enforcing is the default\nSELINUX=permissive\nSELINUXTYPE=targeted\n',
  );
  expect(again()).toEqual([]);
});
