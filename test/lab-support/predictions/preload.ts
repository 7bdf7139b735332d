// Node loads this file into every process that a lab test starts. The rest is loaded only if a plan has steps.
import { subscribe } from 'node:diagnostics_channel';
import { RUN_CHANNEL, type RunWiring } from '../../../src/app/run/run-wiring.ts';

subscribe(RUN_CHANNEL, (message) => {
  const wiring = message as RunWiring;
  if (wiring.planned.plan.steps.length === 0) return;
  const loaded = load({ ...wiring });
  wiring.ports = {
    ...wiring.ports,
    lock: async (...args) => (await loaded).lock(...args),
    async *run(...args) {
      yield* (await loaded).run(...args);
    },
  };
});

async function load(wiring: RunWiring): Promise<RunWiring['ports']> {
  const { comparingPorts } = await import('./comparing-ports.ts');
  const { EvidenceFolder } = await import('./evidence-folder.ts');
  const folder = new EvidenceFolder();
  return comparingPorts(wiring, { report: (evidence) => folder.add(evidence) });
}
