import { command } from '../../shell/quote.ts';
import type { ScriptSection } from '../section-script.ts';
import { PROBE_PORT, PROBE_SELECTOR, ipv6ServiceManifest } from './probe-manifest.ts';

/** Builds a kubectl command for the namespace of the probe. */
type InNamespace = (...words: readonly string[]) => string;

const POD_LINE =
  'jsonpath={range .items[*]}{.spec.nodeName}{"|"}{.metadata.name}{"|"}{.status.podIPs[*].ip}{"\\n"}{end}';

/** The service `kubernetes` has only the first family, so the probe brings its own. */
export const createIPv6Service = (inNamespace: InNamespace): string =>
  `${command('printf', '%s', ipv6ServiceManifest())} | ${inNamespace('create', '--filename', '-')}`;

export function ipv6Lists(inNamespace: InNamespace): readonly ScriptSection[] {
  return [
    {
      name: 'probes6',
      shell: inNamespace(
        'get',
        'pods',
        '--selector',
        PROBE_SELECTOR,
        '--sort-by',
        '.spec.nodeName',
        '--output',
        POD_LINE,
      ),
    },
    {
      name: 'service6',
      shell: inNamespace(
        'get',
        'services',
        '--selector',
        PROBE_SELECTOR,
        '--output',
        'jsonpath={.items[0].spec.clusterIP}',
      ),
    },
  ];
}

/**
 * Adds questions for each pod that has some already.
 * A pod without an IPv6 address gives an empty host, which counts as a wrong answer.
 */
export const ipv6Questions = (peers: number): string => `awk -F'|' -v d="$d" -v service="$(cat "$d/service6")" '
BEGIN { pods = 0 }
{ file = d "/ask." $2; if ((getline line < file) <= 0) next; close(file); \
split($3, both, " "); node[pods] = $1; out[pods] = file; address[pods++] = both[2] }
END {
  for (i = 0; i < pods; i++) {
    print "host=" service "&port=${PROBE_PORT}&request=hostname|service6" >> out[i]
    for (k = 1; k < pods && k <= ${peers}; k++) { j = (i + k) % pods; \
print "host=" address[j] "&port=${PROBE_PORT}&request=hostname|peer6 " node[j] >> out[i] }
    close(out[i])
  }
}' "$d/probes6"`;
