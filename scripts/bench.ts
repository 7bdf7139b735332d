// Measures kubewright and writes the results to bench/results/. Arguments name the measurements. Default: all.
// Those from `floor` on create their own labs.
import { mkdirSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { measureAudit } from './bench/audit.ts';
import { measureDemo } from './bench/demo.ts';
import { measureDrains } from './bench/drains.ts';
import { measureAddons } from './bench/addons.ts';
import { measureFloor } from './bench/floor.ts';
import { measureLabSizes } from './bench/lab-sizes.ts';
import type { Store } from './bench/lab-work.ts';
import { measureLooks } from './bench/looks.ts';
import { measureNodes } from './bench/nodes.ts';
import { measureOperations } from './bench/operations.ts';
import { measurePeer } from './bench/peer.ts';
import { measurePlanSizes } from './bench/plan-size.ts';
import { measureSharing } from './bench/sharing.ts';
import { measureSshLocks, measureSshScale } from './bench/ssh-scale.ts';
import { measureStartUp } from './bench/start-up.ts';
import { measureUpgrade } from './bench/upgrade.ts';

const measurements: Readonly<Record<string, (store: Store) => Promise<object>>> = {
  'start-up': measureStartUp,
  'plan-size': measurePlanSizes,
  drains: measureDrains,
  addons: measureAddons,
  sharing: measureSharing,
  floor: measureFloor,
  peer: measurePeer,
  'lab-sizes': measureLabSizes,
  nodes: measureNodes,
  operations: measureOperations,
  upgrade: measureUpgrade,
  'ssh-scale': measureSshScale,
  'ssh-locks': measureSshLocks,
  looks: measureLooks,
  audit: measureAudit,
  demo: measureDemo,
};

process.chdir(join(import.meta.dirname, '..'));
mkdirSync('bench/results', { recursive: true });
const wanted = process.argv.slice(2);
const unknown = wanted.find((name) => !Object.hasOwn(measurements, name));
if (unknown !== undefined) throw new Error(`"${unknown}" is none of: ${Object.keys(measurements).join(', ')}`);
for (const [name, measure] of Object.entries(measurements)) {
  if (wanted.length > 0 && !wanted.includes(name)) continue;
  const host = { measuredAt: new Date().toISOString(), node: process.versions.node, cpus: cpus().length };
  const store = (figures: object): string => {
    const text = JSON.stringify({ ...host, ...figures }, undefined, 2);
    writeFileSync(`bench/results/${name}.json`, `${text}\n`);
    return text;
  };
  const figures = await measure(store);
  // A host without labs keeps the last result.
  console.log(`${name}: ${'notMeasured' in figures ? JSON.stringify(figures) : store(figures)}`);
}
