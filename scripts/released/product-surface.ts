// The only file of this folder that knows where the source is. The records contain no paths.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { text_en } from '@stricli/core';
import * as z from 'zod';
import { buildCli } from '../../src/cli/application.ts';
import { errorCodes } from '../../src/errors/codes.ts';
import { verbs } from '../../src/app/verbs.ts';
import { auditRules } from '../../src/operations/audit/rules/audit-rules.ts';
import { causeRules } from '../../src/rules/diagnosis/cause-rules.ts';
import { preflightRules } from '../../src/rules/preflight/preflight-rules.ts';
import { verifyRules } from '../../src/rules/verify/verify-rules.ts';
import { commandSurface } from './command-surface.ts';
import { librarySurface } from './library-surface.ts';
import { schemaSurface, tagOf } from './schema-surface.ts';
import type { Place, Surface } from './surface.ts';
import { damageCodes } from '../../src/rules/damage/damage-findings.ts';
import { nodeHeld, nodeLeftOut } from '../../src/rules/verify/after-holds.ts';

const ROOT = join(import.meta.dirname, '../..');
const CONTRACT = join(ROOT, 'src/contract');
const LIBRARY = join(ROOT, 'src/main/library.ts');

export async function productSurface(): Promise<Surface> {
  const { clusterFileSchemaJson } = await verbs.schema();
  return [
    ...commandsOfProduct(),
    ...schemaSurface('file', [clusterFileSchemaJson()], 'input'),
    ...(await jsonSurface()),
    ...Object.entries(errorCodes).map(([code, { exitCode }]): Place => [`error ${code}`, `exit ${exitCode}`]),
    ...ruleSurface(),
    ...librarySurface(LIBRARY, readFileSync(LIBRARY, 'utf8')),
  ];
}

/** Every schema of the contract that has a header, by its `kind`. */
export function commandsOfProduct(): Surface {
  return commandSurface('kubewright', buildCli({ name: 'kubewright', version: '', text: text_en }).root);
}

export function ruleSurface(): Surface {
  return [
    ...auditRules.map(({ code }): Place => [`audit ${code}`]),
    ...causeRules.map(({ code }): Place => [`cause ${code}`]),
    ...preflightRules.map(({ code }): Place => [`preflight ${code}`]),
    ...[...verifyRules, ...damageCodes, nodeHeld, nodeLeftOut].map(({ code }): Place => [`verify ${code}`]),
  ];
}

async function jsonSurface(): Promise<Surface> {
  const files = readdirSync(CONTRACT, { recursive: true, encoding: 'utf8' }).toSorted();
  const sources = files.filter((file) => /(?<!\.test)\.ts$/.test(file));
  const modules = await Promise.all(sources.map((file) => import(join(CONTRACT, file)) as Promise<object>));
  const exported = modules.flatMap((module): unknown[] => Object.values(module));
  return exported.flatMap((value) => {
    if (!(value instanceof z.ZodType)) return [];
    const schema = z.toJSONSchema(value);
    const form = schema.oneOf?.[0] ?? schema;
    if (tagOf(form, 'apiVersion') === undefined) return [];
    return schemaSurface(`json ${tagOf(form, 'kind')}`, [schema], 'output');
  });
}
