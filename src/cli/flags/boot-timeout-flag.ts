import { parseCount } from './flags.ts';

export interface BootTimeoutFlag {
  readonly bootTimeout?: number;
}

export const bootTimeoutFlag = {
  bootTimeout: {
    kind: 'parsed',
    parse: parseCount,
    optional: true,
    placeholder: 'SECONDS',
    brief: 'how long to wait for new machines; by default 180 for SSH and 900 for cloud-init',
  },
} as const;
