import type { MeansKind } from './kind.ts';
import type { registry } from './registry.ts';

type Registry = typeof registry;
type ActionOf<T> = T extends MeansKind<infer A extends { readonly kind: string }> ? A : never;

/** The actions of all registered kinds, by their field `kind`. */
export type ActionByKind = {
  readonly [A in { [K in keyof Registry]: ActionOf<Registry[K]> }[keyof Registry] as A['kind']]: A;
};

export type ActionKind = keyof ActionByKind;

/** All actions on a host or, through a host, on the cluster. */
export type Action<K extends ActionKind = ActionKind> = { [P in K]: ActionByKind[P] }[K];
