import { useEffect, useState } from 'preact/hooks';

export const VIEWS = ['cluster', 'plan', 'runs'] as const;
export type View = (typeof VIEWS)[number];

/** The view in the address, and the run in `#runs/ID`. */
export function useRoute(): { readonly view: View; readonly item: string | undefined } {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = (): void => setHash(location.hash);
    addEventListener('hashchange', follow);
    follow();
    return () => removeEventListener('hashchange', follow);
  }, []);
  const [name, item] = hash.slice(1).split('/');
  return { view: VIEWS.find((view) => view === name) ?? 'cluster', item };
}
