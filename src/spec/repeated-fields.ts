interface OwnValue {
  readonly value: unknown;
  readonly fix?: string;
}

/** Managed fields of the kubelet that guides tell people to set, with the value that kubewright gives them. */
const OWN_VALUES: ReadonlyMap<string, OwnValue> = new Map<string, OwnValue>([
  ['cgroupDriver', { value: 'systemd' }],
  [
    'serverTLSBootstrap',
    { value: true, fix: 'remove it. For an older cluster, add signed-kubelet-certificates to spec.defaults' },
  ],
]);

/** Undefined unless the field only repeats kubewright's value. */
export function repeatedField(field: string, value: unknown): OwnValue | undefined {
  const own = OWN_VALUES.get(field);
  return own?.value === value ? own : undefined;
}

/** Such a field must not turn on half of a default that a running cluster does not have. */
export function withoutRepeatedFields<T>(config: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(
    Object.entries(config).filter(([field, value]) => repeatedField(field, value) === undefined),
  );
}
