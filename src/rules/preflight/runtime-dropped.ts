import { CONTAINERD_CONFIG, DROP_INS_DIR, foreignDropIns, runtimeFile } from '../../facts/machine/runtime-config.ts';
import { complainOf } from '../rule.ts';
import { seenMembers } from './evidence/seen-members.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const runtimeDropped = definePreflightRule({
  code: 'runtime-dropped',
  severity: 'warning',
  title: 'the plan removes runtimes that other software added to containerd',
  why:
    `kubewright writes all of ${CONTAINERD_CONFIG}. ` +
    'New pods that need such a runtime, for a GPU or a sandbox, do not start',
  fix:
    'write them under containerd.runtimes in the cluster file, ' +
    `or move their tables to a file in ${DROP_INS_DIR}, which kubewright leaves as it is`,
  judge: (view) =>
    seenMembers(view).flatMap(({ node, host }) => {
      const wanted = runtimeFile('', (node.system?.containerdConfig ?? '').split('\n'));
      const staying = new Set(['runc', ...[wanted, ...foreignDropIns(host)].flatMap(({ runtimes }) => runtimes)]);
      const going =
        host.runtime?.find(({ path }) => path === CONTAINERD_CONFIG)?.runtimes.filter((name) => !staying.has(name)) ??
        [];
      return complainOf(
        going.map((name) => `runtime ${name} is only in ${CONTAINERD_CONFIG}`),
        { node: node.name },
      );
    }),
});
