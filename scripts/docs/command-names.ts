/** stricli's own types depend on the flags of each command. These are the parts that all commands have. */
interface Route {
  readonly getAllEntries?: () => readonly { readonly name: { readonly original: string }; readonly target: object }[];
  readonly parameters?: { readonly flags?: object };
}

/** The commands below a route of stricli, and each of them with each flag, such as `node add --yes`. */
export function commandNames(name: string, target: object): readonly string[] {
  const route: Route = target;
  const entries = route.getAllEntries?.();
  if (entries !== undefined)
    return entries.flatMap((each) => commandNames(`${name} ${each.name.original}`, each.target));
  const flags = Object.keys(route.parameters?.flags ?? {});
  return [name, ...flags.map((key) => `${name} --${key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`)];
}
