import type { Lease } from 'kubernetes-types/coordination/v1.d.ts';
import type { EndpointSlice } from 'kubernetes-types/discovery/v1.d.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { apiPathOf, parseAddonObjects, type AddonObjects } from '../addon-objects.ts';
import type { Named } from '../api/api-lists.ts';
import { rowsRead, type ApiRead } from '../api/api-reads.ts';
import { fieldsOf, linesOf } from '../observe/sections.ts';
import { whyUnanswered } from '../section-script.ts';

/** Components of which only the holder of a lease works. */
export const ELECTED = ['kube-controller-manager', 'kube-scheduler'] as const;

export const LEASES_PATH = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases';

/** What ties the parts of a cluster together. Each field is absent if it was not read. */
export interface Ties {
  /** Roles, bindings, accounts and services of kubeadm. */
  readonly kubeadmObjects?: AddonObjects;
  /** Names of the services in kube-system that have endpoints. */
  readonly servedServices?: readonly string[];
  /** When the leader of each component has renewed its lease, as RFC 3339. */
  readonly renewals?: Readonly<Record<string, string>>;
}

export const leaseSection = rowsRead('leases', { path: LEASES_PATH }, ({ metadata, spec }: Named<Lease>) => [
  metadata.name,
  spec?.renewTime,
]);

const servedSection = rowsRead(
  'served',
  { path: '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices' },
  // A slice without endpoints has `null`.
  ({ metadata, endpoints }: Named<Partial<EndpointSlice>>) => [
    metadata.labels?.['kubernetes.io/service-name'],
    endpoints?.[0]?.addresses[0],
  ],
);

export const tieSections = (objects: readonly ObjectRef[]): readonly ApiRead[] => [
  leaseSection,
  servedSection,
  ...(objects.length === 0 ? [] : [{ name: 'ties', form: 'list', paths: objects.map(apiPathOf) } as const]),
];

/** Throws if the objects are not JSON. */
export function parseTies(sections: ReadonlyMap<string, string>, objects: readonly ObjectRef[] = []): Ties {
  const has = (name: string): boolean => whyUnanswered(sections, [name]) === undefined;
  const rows = (name: string): readonly (readonly string[])[] =>
    linesOf(sections.get(name) ?? '').map((line) => fieldsOf(line, 2));
  const isElected = ([name]: readonly string[]): boolean => ELECTED.some((each) => each === name);
  return {
    ...(has('leases') && {
      renewals: Object.fromEntries(
        rows('leases')
          .filter(isElected)
          .map(([name = '', time = '']) => [name, time] as const),
      ),
    }),
    ...(has('served') && { servedServices: rows('served').flatMap(([name = '', address]) => (address ? [name] : [])) }),
    ...(has('ties') && { kubeadmObjects: parseAddonObjects(objects, sections.get('ties') ?? '') }),
  };
}
