import { isParameterDeclaration } from 'typescript/ast/is';
import * as ts from 'typescript/sync';
import { compilerWith } from '../compiler.ts';
import type { Direction, Surface } from './surface.ts';

const OPTIONS: ts.RawCompilerOptions = {
  strict: true,
  module: ts.ModuleKind.NodeNext,
  lib: ['lib.es2023.d.ts'],
  types: [],
};

/** The only type of Node that the library uses. Reading all of them would take seconds. */
const GLOBALS = 'declare global { interface AbortSignal { readonly aborted: boolean } }';

interface Walk {
  readonly program: ts.Program;
  readonly checker: ts.Checker;
  /** Exported aliases. They stand for schemas, whose fields are compared as JSON. */
  readonly aliases: ReadonlyMap<ts.Type, string>;
  readonly direction: Direction;
  readonly parents: readonly ts.Type[];
}

/** The exports of the library, with everything that its functions take and return. */
export function librarySurface(entry: string, text: string): Surface {
  const replaced = new Map<string, string>();
  using compiler = compilerWith(replaced);
  // With only the declarations of the entry, the compiler does not read the whole program.
  replaced.set(entry, compiler.transpileDeclaration(text).outputText + GLOBALS);
  const program = compiler.createProgram([entry], OPTIONS);
  const { checker } = program.getProject();
  const source = program.getSourceFile(entry);
  const module = source && checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`${entry} is not a module`);
  const exported = checker.getExportsOfModule(module);
  const named = exported.map((symbol) => ({
    name: symbol.name,
    symbol: symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
  }));
  const typeAliases = named.filter(({ symbol }) => symbol.flags & ts.SymbolFlags.TypeAlias);
  const aliases = new Map(typeAliases.map(({ name, symbol }) => [checker.getDeclaredTypeOfSymbol(symbol), name]));
  const walk: Walk = { program, checker, aliases, direction: 'output', parents: [] };
  return named.flatMap(({ name, symbol }): Surface => {
    if (symbol.flags & ts.SymbolFlags.Value) return placesOf(`library ${name}`, checker.getTypeOfSymbol(symbol), walk);
    const fields = checker.getDeclaredTypeOfSymbol(symbol).getProperties();
    return [[`library type ${name}`, ...fields.map((field) => `has ${field.name}`)]];
  });
}

function placesOf(name: string, type: ts.Type, walk: Walk): Surface {
  const forms = type.isUnionType() && !walk.aliases.has(type) ? type.getTypes() : [type];
  const objects = forms.filter((form) => isOpened(form, walk)).toSorted((a, b) => positionOf(a) - positionOf(b));
  const inner = { ...walk, parents: [...walk.parents, ...objects] };
  const below = objects.flatMap((form, index) => partsOf(index === 0 ? name : `${name}<${index}>`, form, inner));
  return [[name, ...new Set(forms.flatMap((form) => traitsOf(form, walk)))], ...below];
}

/** The records number the objects of a union in the order of their declarations. The compiler sorts them by name. */
const positionOf = (type: ts.Type): number => type.getSymbol()?.declarations[0]?.index ?? 0;

function isOpened(type: ts.Type, { aliases, parents }: Walk): boolean {
  return (type.flags & ts.TypeFlags.Object) !== 0 && !aliases.has(type) && !parents.includes(type);
}

function isBuiltIn(symbol: ts.Symbol | undefined, { program }: Walk): boolean {
  return symbol?.declarations.some(({ path }) => program.getSourceFileMetadataByPath(path)?.isDefaultLibrary) ?? false;
}

function traitsOf(type: ts.Type, walk: Walk): readonly string[] {
  const mark = walk.direction === 'output' ? '!' : '';
  if (type.isStringLiteralType()) return [`=${type.value}`];
  if (!isOpened(type, walk)) return [mark + (walk.aliases.get(type) ?? walk.checker.typeToString(type))];
  const symbol = type.getSymbol();
  if (symbol !== undefined && isBuiltIn(symbol, walk)) return [mark + symbol.name];
  if (walk.direction === 'output') return ['!object'];
  const required = type.getProperties().filter(({ flags }) => !(flags & ts.SymbolFlags.Optional));
  return ['object', ...required.map(({ name }) => `!needs ${name}`)];
}

function partsOf(name: string, type: ts.Type, walk: Walk): Surface {
  const { checker } = walk;
  if (isBuiltIn(type.getSymbol(), walk)) {
    const items = type.isTypeReference() ? checker.getTypeArguments(type) : [];
    return items.flatMap((item, index) => placesOf(`${name}[${index}]`, item, walk));
  }
  const [signature] = [...type.getCallSignatures(), ...type.getConstructSignatures()];
  if (signature !== undefined) return callOf(name, signature, walk);
  const fields = type.getProperties().filter((field) => !isBuiltIn(field, walk));
  return fields.flatMap((field) => placesOf(`${name}.${field.name}`, checker.getTypeOfSymbol(field), walk));
}

function callOf(name: string, signature: ts.Signature, walk: Walk): Surface {
  const { checker, direction } = walk;
  const reversed: Walk = { ...walk, direction: direction === 'input' ? 'output' : 'input' };
  const symbols = signature.getParameters();
  const required = symbols.filter(({ valueDeclaration }) => {
    const node = valueDeclaration?.resolve();
    return node !== undefined && isParameterDeclaration(node) && !checker.isOptionalParameter(node);
  });
  const parameters = symbols.map((symbol) => checker.getTypeOfSymbol(symbol));
  return [
    [`${name} call`, ...(direction === 'output' ? [`!minArguments ${required.length}`] : [])],
    ...parameters.flatMap((type, index) => placesOf(`${name}(${index})`, type, reversed)),
    ...placesOf(`${name}()`, signature.getReturnType(), walk),
  ];
}
