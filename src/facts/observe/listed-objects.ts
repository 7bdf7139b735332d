interface Entry {
  readonly kind?: string;
  readonly items?: readonly Entry[];
  readonly code?: number;
  readonly message?: string;
}

/**
 * The objects in a section of the form `list`, or an answer to `kubectl get`. Missing objects are left out. Throws if the API server
 * rejected a request. The items of a list do not contain their kind, so they get that of the list.
 * If kubectl is asked for one name, it prints the object without a list, or nothing.
 */
export function listedObjects<T extends object>(text: string): readonly T[] {
  if (text.trim() === '') return [];
  const answer = JSON.parse(text) as Entry;
  return (answer.items ?? [answer]).flatMap((entry) => {
    if (entry.kind === 'Status') return absent(entry);
    const kind = entry.kind?.replace(/List$/, '');
    return (entry.items?.map((item) => ({ kind, ...item })) ?? [entry]) as readonly object[] as readonly T[];
  });
}

function absent({ code, message }: Entry): readonly never[] {
  if (code === 404) return [];
  throw new Error(message ?? 'the API server refused it');
}
