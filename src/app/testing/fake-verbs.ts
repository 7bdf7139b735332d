import type { Verbs } from '../verbs.ts';

/** It has only the functions that the test needs. */
export type FakeVerb<K extends keyof Verbs> = () => Promise<Partial<Awaited<ReturnType<Verbs[K]>>>>;

export type FakeVerbs = { readonly [K in keyof Verbs]?: FakeVerb<K> };
