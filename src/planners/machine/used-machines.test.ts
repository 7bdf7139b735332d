import { describe, expect, it } from 'vitest';
import type { Action } from '../../actions/action.ts';
import type { FileFact } from '../../facts/host-facts.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { preflightWith } from '../../facts/testing/recorded-preflight.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { bareMachines, inputFor } from '../testing/deploy-input.ts';
import { foldPlan, settle } from '../testing/fold-plan.ts';
import { withHost } from '../testing/running.ts';
import { nodeBytes } from '../testing/plan-bytes.ts';

const cluster = clusterOf(plainEntry);
const TEMPLATE = '/etc/cloud/templates/hosts.debian.tmpl';

/** Bare machines, one of them with files of an earlier use. */
const used = (files: Readonly<Record<string, FileFact>>, ...lines: readonly string[]): Snapshot =>
  withHost(bareMachines(cluster), 'cp-2', (host) => ({
    files: { ...host.files, ...files },
    preflight: preflightWith(['', lines.join('\n')]),
  }));

const actionsOn = (snapshot: Snapshot): readonly Action[] =>
  planDeploy(inputFor(cluster, snapshot)).plan.steps.flatMap(({ on, actions }) =>
    'hostId' in on && on.hostId === 'cp-2' ? actions.map(({ action }) => action) : [],
  );

function expectWhole(snapshot: Snapshot): void {
  const { plan, refused, unsupported } = planDeploy(inputFor(cluster, snapshot));
  const again = planDeploy(inputFor(cluster, settle(foldPlan(plan, snapshot))));
  expect({ refused, unsupported, again: again.plan.steps.map(({ id, why }) => `${id}: ${why}`) }).toEqual({
    refused: [],
    unsupported: [],
    again: [],
  });
}

describe('the plan for a machine that was used before', () => {
  it('begins with what an earlier installation left and holds no data', () => {
    const snapshot = used({}, 'empty|/var/lib/etcd/lost+found', 'link|cni0|1450|');
    expect(actionsOn(snapshot)[0]).toEqual({
      kind: 'leftovers-cleared',
      links: ['cni0'],
      directories: ['/var/lib/etcd/lost+found'],
    });
    expectWhole(snapshot);
  });

  it('never removes the directory of an etcd member', () => {
    expect(actionsOn(used({}, 'empty|/var/lib/etcd/member')).map(({ kind }) => kind)).not.toContain(
      'leftovers-cleared',
    );
  });

  it('removes the state of a kubelet that had other policies', () => {
    const path = '/var/lib/kubelet/cpu_manager_state';
    const snapshot = used({ [path]: { type: 'file', sha256: 'd0', sizeBytes: 9, mode: '600', owner: 'root:root' } });
    expect(actionsOn(snapshot)[0]).toMatchObject({ kind: 'absent', path });
    expectWhole(snapshot);
  });

  it('puts the unit in place of the link that masks it', () => {
    const path = '/etc/systemd/system/containerd.service';
    const snapshot = used({ [path]: { type: 'link', target: '/dev/null', targetSizeBytes: 0 } });
    expect(actionsOn(snapshot)).toContainEqual(
      expect.objectContaining({ kind: 'file', path, was: { link: '/dev/null' } }),
    );
    expectWhole(snapshot);
  });

  it("adds the endpoint's name to the template from which cloud-init writes /etc/hosts", () => {
    const snapshot = used({
      [TEMPLATE]: {
        type: 'file',
        sha256: 'd0',
        sizeBytes: 9,
        mode: '644',
        owner: 'root:root',
        text: '## template:jinja\n127.0.0.1 localhost\n',
      },
    });
    const written = nodeBytes(planDeploy(inputFor(cluster, snapshot)).plan, 'cp-2').find(
      ({ path }) => path === TEMPLATE,
    );
    expect(written?.text).toMatch(
      new RegExp(`^## template:jinja\\n127.0.0.1 localhost\\n127.0.0.1 ${cluster.wide.endpoint.host} # kubewright`),
    );
    expectWhole(snapshot);
  });
});
