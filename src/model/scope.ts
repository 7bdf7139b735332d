declare const scope: unique symbol;
declare const nodeBrand: unique symbol;

/** Name of one node. It is a value of that node, so it is never a constant of shared state. */
export type NodeName = string & { readonly [nodeBrand]: true };

/** A value that may enter shared state. It reads as `T` everywhere. Every operation except `text` loses the brand. */
export type ClusterScoped<T> = T & { readonly [scope]: 'cluster' };

/** A value of one node. It opens only for that node, so that template strings and serialisers cannot leak it. */
export class NodeScoped<T> {
  readonly node: NodeName;
  readonly #value: T;

  constructor(node: NodeName, value: T) {
    this.node = node;
    this.#value = value;
  }

  /** Throws when another node asks. */
  openFor(node: NodeName): T {
    if (node !== this.node) throw new Error(`value of ${this.node} asked for by ${node}`);
    return this.#value;
  }

  toJSON(): never {
    throw new Error(`value of ${this.node} serialised`);
  }

  toString(): never {
    throw new Error(`value of ${this.node} turned into text`);
  }
}

type Leaf<T> = T extends string
  ? {} extends Record<T, 1>
    ? ClusterScoped<T>
    : T
  : T extends number
    ? number extends T
      ? ClusterScoped<T>
      : T
    : T;

/**
 * Type of a shared document. Open-ended strings, numbers and booleans must be `ClusterScoped`, and literal unions stay.
 * An open map becomes a list of entries with scoped keys. `unknown` does not compile.
 * The type cannot detect leaks by control flow. Property tests look for those.
 */
export type Shared<D> = unknown extends D
  ? never
  : boolean extends D
    ? ClusterScoped<true> | ClusterScoped<false> | Shared<Exclude<D, boolean>>
    : D extends string | number | boolean | null | undefined
      ? Leaf<D>
      : D extends readonly (infer E)[]
        ? readonly Shared<E>[]
        : string extends keyof D
          ? readonly (readonly [key: ClusterScoped<string>, value: Shared<D[keyof D]>])[]
          : { readonly [K in keyof D]: Shared<D[K]> };

// `boolean` must come first and as a whole. `T extends ...` would split it into true and false,
// which are both constants.
type IsConstant<T extends string | number | boolean> = boolean extends T
  ? never
  : T extends string
    ? {} extends Record<T, 1>
      ? never
      : T
    : number extends T
      ? never
      : T;

/** A literal in the source text, which is the same for every node. */
export function constant<const T extends string | number | boolean>(value: T & IsConstant<T>): ClusterScoped<T> {
  return value as unknown as ClusterScoped<T>;
}

/** The only concatenation that keeps the brand. */
export function text(
  parts: TemplateStringsArray,
  ...values: readonly ClusterScoped<string | number>[]
): ClusterScoped<string> {
  return String.raw({ raw: parts }, ...values) as ClusterScoped<string>;
}

declare const sharedDocumentBrand: unique symbol;

/** A document whose type proves for every leaf that it contains no value of one node. */
export interface SharedDocument {
  readonly [sharedDocumentBrand]: true;
}

type AnyFunction = (...args: never) => unknown;

/**
 * Documents that `sharedDocument` accepts. Every leaf is a literal in the source text or `ClusterScoped`.
 * Open maps, functions and `unknown` are not allowed.
 */
export type SharedLeaves<T> = unknown extends T
  ? never
  : boolean extends T
    ? never
    : T extends SharedDocument
      ? T
      : T extends { readonly [scope]: 'cluster' }
        ? T
        : T extends null
          ? T
          : T extends string | number | boolean
            ? IsConstant<T>
            : T extends AnyFunction
              ? never
              : T extends readonly (infer E)[]
                ? readonly SharedLeaves<E>[]
                : string extends keyof T
                  ? never
                  : { readonly [K in keyof T]: SharedLeaves<T[K]> };

/** Marks a document as safe for shared state. A document with a value of one node does not compile. */
export function sharedDocument<const T>(document: T & SharedLeaves<T>): SharedDocument {
  return document as unknown as SharedDocument;
}

/** A shared document as JSON text, which may also enter shared state. */
export function sharedJson(document: SharedDocument): ClusterScoped<string> {
  return JSON.stringify(document) as ClusterScoped<string>;
}
