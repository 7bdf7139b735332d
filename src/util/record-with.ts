type Entries = Record<string, unknown>;

/** The version that was used last holds the entries. Any other one knows how it differs from a neighbour. */
interface Version {
  state: { readonly entries: Entries } | Difference;
}

interface Difference {
  readonly from: Version;
  readonly key: string;
  /** Undefined if this version lacks the key. */
  readonly value: unknown;
}

/** The value of a removed key. The key keeps its place, because earlier versions must keep their order. */
const REMOVED = Symbol('removed');

const versions = new WeakMap<object, Version>();

/**
 * Reads like `{ ...record, [key]: value }`, but a series of changes copies the record only once.
 * Earlier results keep their contents. Going back to one takes a step for each change since then.
 * The result is a read-only proxy, which `structuredClone` rejects.
 */
export function recordWith<T extends object>(
  record: Readonly<Record<string, T>>,
  key: string,
  value: T,
): Readonly<Record<string, T>> {
  return nextVersion(record, key, value);
}

/** Like `recordWith`, but removes the key. If the key comes back, it has its former place. */
export function recordWithout<T>(record: Readonly<Record<string, T>>, key: string): Readonly<Record<string, T>> {
  return nextVersion(record, key, REMOVED);
}

function nextVersion<R extends Entries>(record: R, key: string, value: unknown): R {
  const from = versions.get(record) ?? { state: { entries: { ...record } } };
  const version: Version = { state: { from, key, value } };
  const changed = new Proxy(version, AS_RECORD);
  versions.set(changed, version);
  return changed as object as R;
}

const AS_RECORD: ProxyHandler<Version> = {
  get: (version, key): unknown => Reflect.get(entriesFor(version, key), key),
  has: (version, key) => key in entriesFor(version, key),
  ownKeys: (version) => {
    const entries = entriesOf(version);
    return Reflect.ownKeys(entries).filter((key) => Reflect.get(entries, key) !== REMOVED);
  },
  getOwnPropertyDescriptor: (version, key) => Reflect.getOwnPropertyDescriptor(entriesFor(version, key), key),
  defineProperty: () => false,
  deleteProperty: () => false,
};

/** The object that answers questions about this key. */
function entriesFor(version: Version, key: string | symbol): Entries {
  const entries = entriesOf(version);
  return Reflect.get(entries, key) === REMOVED ? {} : entries;
}

/** Moves the entries to this version, and reverses the differences on the way. */
function entriesOf(wanted: Version): Entries {
  const way: (readonly [Version, Difference])[] = [];
  let holder = wanted;
  while ('from' in holder.state) {
    way.push([holder, holder.state]);
    holder = holder.state.from;
  }
  const { entries } = holder.state;
  for (const [version, { from, key, value }] of way.toReversed()) {
    from.state = { from: version, key, value: Object.hasOwn(entries, key) ? entries[key] : undefined };
    if (value === undefined) Reflect.deleteProperty(entries, key);
    else Object.defineProperty(entries, key, { value, enumerable: true, configurable: true });
    version.state = { entries };
  }
  return entries;
}
