export interface ArchFlag {
  readonly arch?: readonly ('amd64' | 'arm64')[];
}

/** `--arch`, for commands that look at no node. `byDefault` completes its help. */
export const archFlag = (byDefault: string) =>
  ({
    arch: {
      kind: 'enum',
      values: ['amd64', 'arm64'],
      variadic: ',',
      optional: true,
      brief: `processor architectures of the nodes; by default ${byDefault}`,
    },
  }) as const;
