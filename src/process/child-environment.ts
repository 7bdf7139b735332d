type Environment = Readonly<Record<string, string | undefined>>;

/** Variables that contain secrets of the user, according to the settings that were read. */
const withheld = new Set<string>();

/**
 * Hides a variable from all programs that start later.
 * The others stay, because a `ProxyCommand` or a `Match exec` in the user's ssh configuration may need any of them.
 */
export function withholdVariable(name: string): void {
  withheld.add(name);
}

/** The environment for a new program. `undefined` in `added` removes a variable. */
export function childEnvironment(added: Environment = {}): Environment {
  const own = Object.entries(process.env).filter(([name]) => !withheld.has(name));
  return { ...Object.fromEntries(own), ...added };
}
