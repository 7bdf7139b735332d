type Tree = Record<string, unknown>;

/**
 * A value equal to `value` that uses the parts of `model` wherever they are equal, so that they take memory only once.
 * It is `model` itself if everything is equal, including the order of keys. Compares lists and plain objects.
 */
export function shareEqual<T>(value: T, model: unknown): T {
  // Equal texts may still be two copies.
  if (Object.is(value, model)) return model as T;
  if (typeof value === 'string') return detached(value) as T;
  if (Array.isArray(value)) return Array.isArray(model) ? (shareItems(value, model) as T) : value;
  return isTree(value) && isTree(model) ? (shareFields(value, model) as T) : value;
}

/** In V8, a part of a text keeps the whole text in memory, such as the answer of a node. This copy does not. */
const detached = (text: string): string => ` ${text}`.slice(1);

function shareItems(list: readonly unknown[], model: readonly unknown[]): readonly unknown[] {
  const items = list.map((item, index) => shareEqual(item, model[index]));
  return items.length === model.length && items.every((item, index) => Object.is(item, model[index])) ? model : items;
}

function shareFields(tree: Tree, model: Tree): Tree {
  const keysOfModel = Object.keys(model);
  const fields: unknown[] = [];
  let isEqual = true;
  for (const key in tree) {
    const ofModel = model[key];
    const field = shareEqual(tree[key], ofModel);
    isEqual &&= key === keysOfModel[fields.length] && Object.is(field, ofModel);
    fields.push(field);
  }
  if (isEqual && fields.length === keysOfModel.length) return model;
  return Object.fromEntries(Object.keys(tree).map((key, index) => [key, fields[index]]));
}

const isTree = (value: unknown): value is Tree =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
