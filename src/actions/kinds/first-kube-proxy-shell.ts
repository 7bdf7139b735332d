import type { Content } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { inputWords } from '../kind.ts';
import { applyCommand } from '../writes/script-writes.ts';

/** kubeadm's own limit for a request to a new API server. */
const API_SECONDS = 60;

/**
 * Shell that creates the objects which `print` prints, with this patch in their DaemonSet, which comes last.
 *
 * A later patch would replace the first pods of kube-proxy before they have written their rules. A pod that connects
 * to a service meanwhile, such as CoreDNS, waits 30 s for its timeout.
 */
export function firstKubeProxyShell(print: string, patch: Content): string {
  return `${print} > "$KW_IN/printed.yaml"
cat ${inputWords(patch)} > "$KW_IN/patch.yaml"
last=$(grep -n '^---$' "$KW_IN/printed.yaml" | tail -n 1 | cut -d: -f1)
head -n "$last" "$KW_IN/printed.yaml" > "$KW_IN/proxy.yaml"
tail -n "+$last" "$KW_IN/printed.yaml" |
  ${kubectl('patch', '--local', '-o', 'yaml', '-f', '-', '--patch-file')} "$KW_IN/patch.yaml" >> "$KW_IN/proxy.yaml"
create_proxy() { ${applyCommand('kubeadm')} --validate=false ${timeFlag('--request-timeout', 20).shell} < "$KW_IN/proxy.yaml"; }
kw_pause=1 kw_until ${API_SECONDS} 'the API to accept kube-proxy' create_proxy`;
}
