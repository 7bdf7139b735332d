const MOST_KEYS = 2000;

/**
 * Lets all calls with the same key share one result. It is for cheap work that every node repeats, where the
 * bookkeeping of `keepRecent` would cost as much as it saves. It forgets everything when it is full.
 */
export function sharedByKey<T>(make: (key: string) => T): (key: string) => T {
  const made = new Map<string, T>();
  return (key) => {
    const found = made.get(key);
    if (found !== undefined) return found;
    if (made.size >= MOST_KEYS) made.clear();
    const value = make(key);
    made.set(key, value);
    return value;
  };
}
