import { isAddress, isInRange } from '../../../facts/machine/addresses.ts';
import type { ProcessFact } from '../../../facts/machine/machine-facts.ts';
import { RUNTIMES } from '../../../facts/machine/programs.ts';
import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import type { AuditView } from './audit-view.ts';
import { seenMachines, type Machine } from './evidence/machine.ts';

/** With such a list, each new node requires a restart of the runtime on every node. */
export const runtimeNoProxyList = defineAuditRule({
  code: 'runtime-no-proxy-list',
  severity: 'warning',
  title: "a container runtime's NO_PROXY has an outdated list of machines",
  why:
    'the runtime sends traffic for machines that are missing in the list through the proxy. ' +
    'Each change of the list requires a restart of the runtime on every machine',
  fix: "add the network of the machines as one range to NO_PROXY in the runtime's unit, and restart the runtime",
  judge: (view) =>
    seenMachines(view).flatMap(({ name, facts }) =>
      complainOf(
        facts.processes.flatMap((process) => (isRuntime(process.name) ? judge(view, process) : [])),
        { node: name },
      ),
    ),
});

function isRuntime(name: string): boolean {
  const runtimes: readonly string[] = RUNTIMES;
  return runtimes.includes(name);
}

function judge(view: AuditView, { name, environment = {} }: ProcessFact): readonly string[] {
  const value = environment['NO_PROXY'] ?? environment['no_proxy'] ?? '';
  const entries = value.split(',').map((entry) => entry.trim());
  const isListed = ({ addresses }: Machine): boolean => addresses.some((address) => entries.includes(address));
  const listed = view.machines.filter(isListed);
  const { departed } = view;
  const gone = entries.filter((entry) => isAddress(entry) && departed.has(entry));
  // A single address may belong to a registry. Only a list of machines can be outdated.
  const isCovered = ({ addresses }: Machine): boolean =>
    addresses.some((address) => entries.some((entry) => isInRange(address, entry)));
  const missing = listed.length < 2 ? [] : view.machines.filter((machine) => !isListed(machine) && !isCovered(machine));
  return [
    ...gone.map((entry) => `NO_PROXY of ${name} lists ${entry}, which belongs to no machine of this cluster`),
    ...missing.map((machine) => `NO_PROXY of ${name} lists ${listed.length} machines and not ${machine.name}`),
  ];
}
