/** The value of a key. If the map has none yet, it gets that of `make`. */
export function remembered<K, V>(values: Map<K, V>, key: K, make: () => V): V {
  const value = values.get(key) ?? make();
  values.set(key, value);
  return value;
}
