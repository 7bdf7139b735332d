import type { Surface } from './surface.ts';

// stricli's own types depend on the flags of each command. These are the parts that all commands have.
interface Parameter {
  readonly kind?: string;
  readonly optional?: boolean;
  readonly default?: unknown;
  readonly variadic?: boolean | string;
  readonly values?: readonly string[];
  readonly withNegated?: boolean;
}

interface Positional {
  readonly parameters?: readonly Parameter[];
  readonly minimum?: number;
  readonly maximum?: number;
}

interface Route {
  readonly getAllEntries?: () => readonly { readonly name: { readonly original: string }; readonly target: object }[];
  readonly parameters?: {
    readonly flags?: Readonly<Record<string, Parameter>>;
    readonly aliases?: Readonly<Record<string, string>>;
    readonly positional?: Positional;
  };
}

/** The commands and flags below a route of stricli, also hidden ones. */
export function commandSurface(name: string, target: object): Surface {
  const route: Route = target;
  const entries = route.getAllEntries?.();
  if (entries !== undefined) {
    return entries.flatMap((entry) => commandSurface(`${name} ${entry.name.original}`, entry.target));
  }
  const { flags = {}, aliases = {}, positional = { parameters: [] } } = route.parameters ?? {};
  const required = Object.entries(flags).filter(([, flag]) => isRequired(flag));
  const needs = required.map(([key]) => `!needs ${spelled(key)}`);
  const letters = Object.entries(aliases).map(([letter, key]) => `-${letter} for ${spelled(key)}`);
  const places: Surface = Object.entries(flags).map(([key, flag]) => [`${name} ${spelled(key)}`, ...traitsOf(flag)]);
  return [[name, ...boundsOf(positional), ...needs, ...letters], ...places];
}

function spelled(key: string): string {
  return `--${key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function isRequired(parameter: Parameter): boolean {
  return parameter.kind !== 'boolean' && parameter.optional !== true && parameter.default === undefined;
}

function boundsOf({ parameters, minimum = 0, maximum = Infinity }: Positional): readonly string[] {
  const least = parameters?.filter(isRequired).length ?? minimum;
  return [`!minArguments ${least}`, `!maxArguments ${parameters?.length ?? maximum}`];
}

function traitsOf(flag: Parameter): readonly string[] {
  const isSwitch = flag.kind === 'boolean';
  return [
    isSwitch ? 'switch' : 'value',
    ...(isSwitch && flag.withNegated !== false ? ['negated'] : []),
    ...(flag.variadic ? ['repeated'] : []),
    ...(typeof flag.variadic === 'string' ? [`separator ${flag.variadic}`] : []),
    ...(flag.default === undefined || flag.default === false ? [] : [`default ${JSON.stringify(flag.default)}`]),
    ...(flag.values === undefined ? [] : ['!listed', ...flag.values.map((value) => `=${value}`)]),
  ];
}
