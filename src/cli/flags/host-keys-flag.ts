export interface HostKeysFlag {
  readonly acceptHostKeys?: boolean;
}

export const hostKeysFlag = {
  acceptHostKeys: {
    kind: 'boolean',
    optional: true,
    withNegated: false,
    brief: 'accept unknown SSH host keys of new machines; a run pins them in the lock',
  },
} as const;

export const hostKeysWords = ({ acceptHostKeys }: HostKeysFlag): string =>
  acceptHostKeys === true ? ' --accept-host-keys' : '';
