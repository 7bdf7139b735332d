import type { Action } from '../../../actions/action.ts';
import { fileAction } from '../../../actions/kinds/file.ts';
import { isKubeletPath } from '../../../adoptable/plan/wanted-kubelet.ts';
import { EARLIER_ENDPOINT_REMARK, type AdoptionRecord } from '../../../facts/adoption/adoption-record.ts';
import { fileKey, ledgerKey } from '../../../facts/keys.ts';
import { MANIFESTS_DIR, PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { formOf, type LedgerFacts, type LedgerItem } from '../../../facts/ledger/ledger-facts.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import { parseReported } from '../../../model/reported.ts';
import type { HostId, Planned } from '../../../plan/plan.ts';
import type { DraftBoard } from '../../../planners/board/draft-board.ts';
import { goal, means } from '../../../planners/board/step-types.ts';
import { API_PROXY_CONFIG } from '../../../planners/files/api-proxy.ts';
import { HOSTS_FILE, hostsText, withoutEndpoint } from '../../../planners/files/system.ts';
import { editedHosts } from '../../../planners/reset/plan-machine-reset.ts';
import { decideWhatGoes } from '../../../planners/reset/what-goes.ts';

export const undoMachineProbes: readonly ProbeRequest[] = [
  { probe: 'ledger' },
  { probe: 'file', path: HOSTS_FILE, text: true },
];

const OWN_TREE = '/usr/local/lib/kubewright';

/**
 * The items of the ledger that the adoption has changed. Changes by the running cluster stay, such as its directories
 * and its network. The API server's certificate stays too, because its old key is gone.
 * The manifests have their own steps.
 */
function changedItems(ledger: LedgerFacts): readonly LedgerItem[] {
  const isKept = ({ path }: LedgerItem): boolean =>
    path === `${PKI_DIR}/apiserver.crt` || path.startsWith(`${MANIFESTS_DIR}/`);
  return decideWhatGoes(ledger).items.filter(
    (item) => (item.path === OWN_TREE || ['file', 'directory', 'unit'].includes(formOf(item))) && !isKept(item),
  );
}

export const kubeletItems = (ledger: LedgerFacts): readonly LedgerItem[] =>
  changedItems(ledger).filter(({ path }) => isKubeletPath(path));

/**
 * Keeps the lines that others have added since. The endpoint of `audit --fix` gets its line back, because the old
 * kubeconfigs name it.
 */
function hostsGoals(board: DraftBoard, hostId: HostId, endpoint: string | undefined): readonly Planned<Action>[] {
  const now = board.read(hostId, fileKey(HOSTS_FILE));
  if (now?.type !== 'file' || now.text === undefined) return [];
  const host = endpoint === undefined ? undefined : parseReported('host', endpoint);
  const rest = withoutEndpoint(now.text);
  const lines = rest.split('\n').filter((line) => !line.endsWith(EARLIER_ENDPOINT_REMARK));
  const text = host === undefined ? rest : hostsText(lines.join('\n'), { host });
  return [
    goal(fileAction({ path: HOSTS_FILE, mode: now.mode, owner: now.owner, content: board.texts.contentOf(text) }, now)),
  ];
}

/** Removes the rest, when nothing uses the proxy or kubeadm's certificates for etcd any more. */
export function machineUndoActions(
  board: DraftBoard,
  hostId: HostId,
  { hadEtcdUnit, endpoint }: AdoptionRecord,
): readonly Planned<Action>[] {
  const ledger = board.read(hostId, ledgerKey);
  if (ledger === undefined) return [];
  const rest = changedItems(ledger).filter(({ path }) => !isKubeletPath(path));
  const started = rest
    .filter((item) => formOf(item) === 'unit' && !item.was.endsWith(' active'))
    .map(({ path }) => path);
  // An earlier step of this plan may write the proxy's settings again.
  const proxy = board.read(hostId, fileKey(API_PROXY_CONFIG));
  const items = rest.map((item) =>
    item.path === API_PROXY_CONFIG && proxy?.type === 'file' ? { ...item, digest: proxy.sha256 } : item,
  );
  return [
    ...started.map((unit) => means({ kind: 'unit-absent', unit, files: [] })),
    goal({ kind: 'given-back', items: items.filter(({ path }) => !started.includes(path)) }),
    ...(editedHosts(ledger) ? hostsGoals(board, hostId, endpoint) : []),
    goal({ kind: 'adoption-closed', how: 'undone', hadEtcdUnit }),
  ];
}
