import { PAGE_READER, wantedWords } from './page-reader.ts';
import {
  BUILT_IN_LISTS,
  DEFINITIONS,
  CUSTOM_LABELS,
  SKIPPED_CUSTOM_LISTS,
  PLUGIN_NAMESPACES,
} from './searched-lists.ts';
import { OWN_DIRECTORY } from '../section-script.ts';
import { apiAccessAt } from '../../shell/api-requests.ts';
import { command, quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';

export const SEARCH_MARK = '# search for addresses';

const PAGE = 500;
const PAGE_SECONDS = 30;
/**
 * An API server answers 429 until its cache of a kind is filled, which the first request may start.
 * The retries end before a page can time out, because half a page would already be in the pipe.
 */
const RETRIES = `--retry 10 --retry-max-time ${limit(PAGE_SECONDS / 2)}`;
/** Keeps the answer small in a cluster of any size. */
const MOST_HITS = 1000;

/** Pages go through a pipe, so no Secret is ever in a file. Arguments: path, label selector, field selector. */
const PAGES = String.raw`pages() {
  next=
  while :; do
    api -f -G ${RETRIES} --max-time ${limit(PAGE_SECONDS)} --data-urlencode "continue=$next" \
      --data-urlencode "labelSelector=$2" --data-urlencode "fieldSelector=$3" \
      "https://kubernetes$1?limit=${PAGE}" 2> "$d/error" |
      awk -v wanted="$wanted" -v list="$1" -v tokenFile="$d/next" "$reader" || return 1
    read -r next < "$d/next"
    [ -n "$next" ] || return 0
  done
}
tell() { printf '%s\t%s\t%s\n' "$1" "$2" "$(tail -n 1 "$d/error")"; }
must() { pages "$@" || { tell failed "$1"; exit; }; }`;

/** The cluster's own objects count apart, so that many applications cannot hide a hit in the network plugin. */
const BOUND = String.raw`
$1 == "hit" && ++hits[$2, $5 ~ /^(kube-system|${PLUGIN_NAMESPACES.join('|')})?$/] > ${MOST_HITS} { more[$2]++; next }
{ print }
END { for (address in more) print "more\t" address "\t" more[address] }`;

/**
 * Searches the objects of a cluster for addresses, on a control plane. Only names of objects and fields leave it.
 * `server` is the URL of the node's API server, if its kubeconfigs may name another one.
 */
export function searchScript(addresses: readonly string[], server?: string): string {
  return [
    SEARCH_MARK,
    OWN_DIRECTORY,
    apiAccessAt(server),
    `wanted=${quote(wantedWords(addresses))}`,
    `reader=${quote(PAGE_READER)}`,
    PAGES,
    '{',
    ...BUILT_IN_LISTS.map(({ path, labels = [], fields = [] }) => command('must', path, labels.join(), fields.join())),
    `pages ${DEFINITIONS} '' '' > "$d/custom" || tell unread ${DEFINITIONS}`,
    `grep -Ev ${quote(SKIPPED_CUSTOM_LISTS.join('|'))} "$d/custom" | while read -r path; do`,
    `  pages "$path" ${quote(CUSTOM_LABELS)} '' || tell unread "$path"`,
    'done',
    'echo end',
    `} | ${command('awk', '-F', '\\t', BOUND)}`,
  ].join('\n');
}
