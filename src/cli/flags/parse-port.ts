import { AppError } from '../../errors/app-error.ts';

const HIGHEST_PORT = 65_535;

export function parsePort(input: string): number {
  if (/^[1-9]\d{0,4}$/.test(input) && Number(input) <= HIGHEST_PORT) return Number(input);
  throw new AppError('usage', `write a port from 1 to ${HIGHEST_PORT}`);
}
