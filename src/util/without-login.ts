const HIDDEN = '(hidden)';

/**
 * A text for messages, without what may be the login or the query of a URL.
 * It parses nothing, because messages show the URLs that have a mistake.
 */
export function withoutLogin(text: string): string {
  const scheme = /^[a-z][a-z\d+]*:?\/\//i.exec(text)?.[0] ?? '';
  const at = text.replace(/@sha256:\w*$/, '').lastIndexOf('@');
  const hasLogin = at !== -1 && (scheme !== '' || text.slice(0, at).includes(':'));
  const rest = hasLogin ? `${scheme}${HIDDEN}${text.slice(at)}` : text;
  return scheme === '' ? rest : rest.replace(/\?.+/s, `?${HIDDEN}`);
}
