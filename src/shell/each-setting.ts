import { quote } from './quote.ts';

/** A path for the shell in which only `*` has a meaning. */
export const glob = (path: string): string => path.split('*').map(quote).join('*');

/** Shell that runs `body` for each existing `$setting` that the path matches. Only `*` has a meaning in these paths. */
export function eachSetting(path: string, except: readonly string[], body: string): string {
  const skip = except.length === 0 ? '' : `case $setting in (${except.map(glob).join(' | ')}) continue ;; esac; `;
  return `for setting in ${glob(path)}; do [ -e "$setting" ] || continue; ${skip}${body}; done`;
}
