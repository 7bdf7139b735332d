import { actionKinds } from '../../src/actions/kinds.ts';
import { allowRegistry } from '../../src/app/consents/allow-registry.ts';
import { errorCodes } from '../../src/errors/codes.ts';
import { problemCodes } from '../../src/spec/problem-codes.ts';
import { clusterFileSchema } from '../../src/spec/schema.ts';
import { commandsOfProduct, ruleSurface } from '../released/product-surface.ts';
import { clusterFileKeys } from './cluster-file-keys.ts';

/** How much users and contributors must learn. Each new name changes this page, so a review sees it. */
export function countsPage(): string {
  const places = commandsOfProduct().map(([name]) => name);
  const names = {
    commands: places.filter((name) => !name.includes(' --')),
    flags: places.flatMap((name) => /--.*/.exec(name) ?? []),
    'keys of the cluster file': clusterFileKeys(clusterFileSchema).map(({ path }) => path),
    codes: [...Object.keys(errorCodes), ...Object.keys(problemCodes), ...ruleSurface().map(([name]) => name)],
    '`--allow` codes, besides warnings': allowRegistry.flatMap(({ words }) => words.map(({ code }) => code)),
    'kinds of actions': actionKinds,
  };
  return [
    '# Counts',
    '',
    'Each new command, flag, key or code is a cost. `make generate` writes this page, so that a diff shows each one.',
    '',
    ...Object.entries(names).map(([what, all]) => `- ${what}: ${new Set(all).size}`),
    '',
  ].join('\n');
}
