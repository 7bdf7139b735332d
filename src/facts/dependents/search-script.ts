import { PAGE_READER, wantedWords } from './page-reader.ts';
import {
  BUILT_IN_LISTS,
  DEFINITIONS,
  OWN_HOST_ENDPOINTS,
  SKIPPED_CUSTOM_LISTS,
  PLUGIN_NAMESPACES,
} from './searched-lists.ts';
import { OWN_DIRECTORY } from '../section-script.ts';
import { apiAccessAt, urlOf } from '../../shell/api-requests.ts';
import { command, quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';

const PAGE = 500;
const PAGE_SECONDS = 30;
/**
 * An API server answers a selector with 429 until its cache of a kind is filled, which the first request may start.
 * The retries end before a page can time out, because half a page would already be in the pipe.
 */
const RETRIES = `--retry 10 --retry-max-time ${limit(PAGE_SECONDS / 2)}`;
/** Keeps the answer small in a cluster of any size. */
const MOST_HITS = 1000;

/**
 * `search FAILURE PATH?QUERY...` asks for the first pages of all lists over one connection, then for the second ones.
 * Pages go through a pipe, so no Secret is ever in a file. A list without a complete answer gets a line that starts
 * with FAILURE. After `failed`, the search ends. Tokens are in base64 for URLs (apiserver, storage/continue.go).
 */
const SEARCH = `search() {
  failure=$1 at=$d/$1; shift
  while [ "$#" -gt 0 ]; do
    urls=; more=; : > "$at.tokens"
    for page; do urls="$urls ${urlOf('$page')}"; echo "\${page%%[?]*}"; done > "$at.lists"
    api -f --fail-early ${RETRIES} --max-time ${limit(PAGE_SECONDS)} $urls 2> "$at.error" |
      awk -v wanted="$wanted" -v listFile="$at.lists" -v tokenFile="$at.tokens" "$reader"
    while read -r token; do
      [ -z "$token" ] || more="$more \${1%&continue=*}&continue=$token"
      shift
    done < "$at.tokens"
    if [ "$#" -gt 0 ]; then
      printf '%s\\t%s\\t%s\\n' "$failure" "\${1%%[?]*}" "$(tail -n 1 "$at.error")"
      [ "$failure" != failed ] || exit
      shift
    fi
    set -- "$@" $more
  done
}`;

const queryOf = (labels: readonly string[] = [], fields: readonly string[] = []): string =>
  `?limit=${PAGE}&labelSelector=${encodeURIComponent(labels.join())}` +
  `&fieldSelector=${encodeURIComponent(fields.join())}`;

/**
 * The reader prints the paths of the custom lists. Any other line reports that their definitions are unread.
 * A selector would cost one retry for each kind that this API server has not served yet.
 */
const CUSTOM_LISTS = `${command('search', 'unread', DEFINITIONS + queryOf())} > "$d/custom"
grep -v '^/' "$d/custom"
set --
for path in $(grep -Ev ${quote(['^[^/]', ...SKIPPED_CUSTOM_LISTS].join('|'))} "$d/custom"); do
  case $path in
    *projectcalico.org/*/hostendpoints) set -- "$@" "$path"${quote(queryOf([OWN_HOST_ENDPOINTS]))} ;;
    *) set -- "$@" "$path"${quote(queryOf())} ;;
  esac
done
search unread "$@"`;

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
    OWN_DIRECTORY,
    apiAccessAt(server),
    `wanted=${quote(wantedWords(addresses))}`,
    `reader=${quote(PAGE_READER)}`,
    SEARCH,
    '{ set -f',
    // The custom lists are many and short, so they mostly wait while the others keep awk busy.
    `{ ${CUSTOM_LISTS}; } > "$d/found" 2> /dev/null & trap 'kill $! 2> /dev/null' EXIT`,
    command('search', 'failed', ...BUILT_IN_LISTS.map(({ path, labels, fields }) => path + queryOf(labels, fields))),
    'wait $! && cat "$d/found" || exit',
    'trap - EXIT',
    'echo end',
    `} | ${command('awk', '-F', '\\t', BOUND)}`,
  ].join('\n');
}
