/** Type of a configuration field in YAML. `group`: its fields are listed separately. `map`: it accepts any keys. */
export type FieldType =
  | 'text'
  | 'number'
  | 'boolean'
  | 'list of text'
  | 'list'
  | 'map of text'
  | 'map of booleans'
  | 'map'
  | 'group';

/** Fields of a configuration by path. The path of a field includes its group: `conntrack.min`. */
export type FieldTypes = Readonly<Record<string, FieldType>>;

/** One type for several fields. */
export function typed(type: FieldType, paths: readonly string[]): FieldTypes {
  return Object.fromEntries(paths.map((path) => [path, type]));
}
