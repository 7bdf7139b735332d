import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';

const machine = z.strictObject({
  lab: z.string(),
  name: z.string(),
  address: z.string(),
  pid: z.int().positive().nullable().describe('its first process, as the host numbers it; null if it is stopped'),
  state: z.enum(['running', 'stopped']),
});

/** The answer of `lab list`. */
export const labListSchema = z.strictObject({ ...headerOf('LabList'), machines: z.array(machine).readonly() });

export type LabListJson = z.infer<typeof labListSchema>;
export type LabMachineJson = LabListJson['machines'][number];

export function labListJson(machines: readonly LabMachineJson[]): LabListJson {
  return { apiVersion: API_VERSION, kind: 'LabList', machines };
}
