import { clusterKey, fileKey } from '../../facts/keys.ts';
import { manifestPath } from '../../facts/kubernetes-paths.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { textOfFile } from '../../facts/applied-copy.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster, ComponentArg } from '../../model/cluster.ts';
import { sharedArgs } from '../../model/flag-table.ts';
import {
  acceptedTokens,
  AUDIENCES_FLAG,
  ISSUER_FLAG,
  valuesOfFlag,
  type AcceptedTokens,
} from '../../model/token-issuers.ts';
import { toHostId } from '../../plan/plan.ts';
import { DraftBoard } from '../board/draft-board.ts';
import type { Unsupported } from '../changes/change.ts';
import { heldConfiguration } from '../changes/cluster-record.ts';
import { heldFlags } from '../changes/component-changes.ts';
import { commandIn } from './static-pod-manifest.ts';

const PROGRAM = 'kube-apiserver';
const MANIFEST = manifestPath(PROGRAM);

interface Observed {
  readonly cluster: Cluster;
  readonly snapshot: Snapshot;
}

const flagsIn = (command: readonly string[]): readonly ComponentArg<string>[] =>
  command.flatMap((word) => {
    const [, name, value] = /^--([^=]+)=(.*)$/.exec(word) ?? [];
    return name === undefined || value === undefined ? [] : [{ name, value }];
  });

const issuersIn = (command: readonly string[] = []): readonly string[] => valuesOfFlag(flagsIn(command), ISSUER_FLAG);

/** Undefined unless it is the manifest of an API server, which cannot start without an issuer. */
export function tokensOfManifest(text: string): AcceptedTokens | undefined {
  const command = commandIn(text, PROGRAM) ?? [];
  return issuersIn(command).length === 0 ? undefined : acceptedTokens(flagsIn(command), '');
}

/**
 * The issuers and audiences of the pods' tokens. A value counts if kubeadm's configuration and one API server
 * have it. It also counts if all API servers have it, as in the middle of a change. No node decides for the others.
 */
function tokensInUse({ cluster, snapshot }: Observed): AcceptedTokens {
  const held = heldConfiguration(new DraftBoard(snapshot));
  const { dnsDomain } = cluster.wide.network;
  const stored = held && acceptedTokens(heldFlags(held).apiServer, dnsDomain);
  const servers = cluster.nodes.flatMap(({ name, role }) => {
    const host = hostOfNode(snapshot, name);
    const isSeen = role === 'control-plane' && host.state === 'known';
    const command = isSeen ? commandIn(textOfFile(host.value.files[MANIFEST]), PROGRAM) : undefined;
    return command === undefined ? [] : [acceptedTokens(flagsIn(command), dnsDomain)];
  });
  const inUse = (list: keyof AcceptedTokens): readonly string[] => {
    const lists = servers.map((server) => server[list]);
    const ofStored = (stored?.[list] ?? []).filter((value) => lists.length === 0 || lists.flat().includes(value));
    const ofAll = lists.flat().filter((value) => lists.every((each) => each.includes(value)));
    return [...new Set([...ofStored, ...ofAll.toSorted()])];
  };
  return { issuers: inUse('issuers'), audiences: inUse('audiences') };
}

/**
 * The cluster with flags that keep the tokens of running pods valid. Former issuers stay accepted, and an issuer that
 * is an audience stays one. They grant nothing, because a token still needs the signature of the cluster's key.
 */
export function withFormerIssuers(observed: Observed): Cluster {
  const { cluster } = observed;
  const { wide, nodes } = cluster;
  const inUse = tokensInUse(observed);
  const given = wide.args.apiServer;
  const wanted = acceptedTokens(given, wide.network.dnsDomain);
  // An API server does not start with the same issuer twice.
  const ofNodes = nodes.flatMap(({ name, args }) => valuesOfFlag(args.openFor(name).apiServer, ISSUER_FLAG));
  const former = inUse.issuers.filter((issuer) => ![...wanted.issuers, ...ofNodes].includes(issuer));
  // Any issuer in the shared flags replaces kubeadm's.
  const issuers =
    former.length > 0 && valuesOfFlag(given, ISSUER_FLAG).length === 0 ? [...wanted.issuers, ...former] : former;
  const hasAudiences = valuesOfFlag(given, AUDIENCES_FLAG).some((list) => list !== '');
  const audiences = inUse.issuers.filter(
    (issuer) => hasAudiences && inUse.audiences.includes(issuer) && !wanted.audiences.includes(issuer),
  );
  const { passed } = sharedArgs(PROGRAM, [
    ...issuers.map((value) => ({ name: ISSUER_FLAG, value })),
    ...audiences.map((value) => ({ name: AUDIENCES_FLAG, value })),
  ]);
  if (passed.length === 0) return cluster;
  return { ...cluster, wide: { ...wide, args: { ...wide.args, apiServer: [...given, ...passed] } } };
}

/**
 * Rejects audiences of which no running pod has one. kubewright keeps no other audience than an issuer by itself,
 * because tokens that were meant for another service would stay valid for the API.
 */
export function unknownAudiences(observed: Observed): readonly Unsupported[] {
  const { wide, nodes } = observed.cluster;
  const { audiences: inUse } = tokensInUse(observed);
  const wanted = nodes
    .filter(({ role }) => role === 'control-plane')
    .map(({ name, args }) => [...wide.args.apiServer, ...args.openFor(name).apiServer])
    .map((flags) => acceptedTokens(flags, wide.network.dnsDomain).audiences)
    .find((audiences) => !audiences.some((audience) => inUse.includes(audience)));
  const [kept] = inUse;
  if (wanted === undefined || kept === undefined) return [];
  return [
    {
      about: { key: `spec.controlPlane.apiServer.extraArgs.${AUDIENCES_FLAG}` },
      why: `the API servers would reject the tokens of all running pods, which have the audience ${inUse.join(', ')}. First apply ${AUDIENCES_FLAG}: ${[...wanted, kept].join(',')}. A day later, all pods have new tokens, and you can remove ${kept}`,
    },
  ];
}

const controlPlanesKey = clusterKey(
  'control planes that have a Node',
  ({ nodes }) => Object.values(nodes).flatMap(({ name, isControlPlane }) => (isControlPlane ? [name] : [])),
  (names) => names.join(' '),
);

/** The issuers of a node's API server after the steps so far. Undefined if its manifest was not seen. */
export function issuersOn(board: DraftBoard, node: string): readonly string[] | undefined {
  const file = board.read(toHostId(node), fileKey(MANIFEST));
  if (file?.type === 'absent') return [];
  const command = file?.type === 'file' && commandIn(file.text ?? board.texts.all()[file.sha256] ?? '', PROGRAM);
  return command ? issuersIn(command) : undefined;
}

/**
 * Orders the issuers of an API server so that it signs with one that all others accept. One that was not seen is only
 * known to accept the present one.
 */
export function withAcceptedSigner(
  board: DraftBoard,
  node: string,
  { found, wanted }: { readonly found: readonly string[]; readonly wanted: readonly string[] },
): readonly string[] {
  const [[present], issuers] = [issuersIn(found), issuersIn(wanted)];
  if (issuers.length < 2 || issuers[0] === present) return wanted;
  const others = (board.read(undefined, controlPlanesKey) ?? [])
    .filter((name) => name !== node)
    .map((name) => issuersOn(board, name) ?? [present])
    .filter((accepted) => accepted.length > 0);
  const signer = issuers.find((issuer) => others.every((accepted) => accepted.includes(issuer)));
  if (signer === undefined) return wanted;
  const ordered = [signer, ...issuers.filter((issuer) => issuer !== signer)];
  return wanted.map((word) => (word.startsWith(`--${ISSUER_FLAG}=`) ? `--${ISSUER_FLAG}=${ordered.shift()}` : word));
}
