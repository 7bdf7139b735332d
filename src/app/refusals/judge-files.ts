import { AppError } from '../../errors/app-error.ts';
import { textOfFile } from '../../facts/applied-copy.ts';
import { newCaFile } from '../../facts/ca-rotation.ts';
import { CLUSTER_CA, KUBELET_CONFIG, manifestPath, MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import { imageIn, imageVersion } from '../../facts/node-versions.ts';
import { keyDigestOf, retiredKeys } from '../../facts/retired-cas.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import { isIntermediate, isSame, nameOf, readCertificates } from '../../model/ca-chain.ts';
import type { Cluster } from '../../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS } from '../../model/control-plane-components.ts';
import { ETCD_KEY } from '../../model/etcd.ts';
import { compareVersions, isRelease } from '../../model/kubernetes-version.ts';
import { AUDIENCES_FLAG, ISSUER_FLAG } from '../../model/token-issuers.ts';
import { CA_FIELD } from '../../planners/nodes/company-ca.ts';
import { tokensOfManifest } from '../../planners/settings/token-issuers.ts';
import { manualFlags } from '../../planners/upgrade/manual-flags.ts';
import { manualValues } from '../../planners/upgrade/manual-values.ts';
import type { Objection } from '../consents/missing-consents.ts';
import type { OverwrittenFile } from '../workloads/overwritten-files.ts';

type Files = readonly OverwrittenFile[];

/** The first part of a control plane that gets an earlier release. The cluster file may be an old one. */
export function loweredVersion(files: Files): readonly Objection[] {
  const lowered = files.flatMap(({ path, before, text }): readonly Objection[] => {
    const program = Object.values(CONTROL_PLANE_PROGRAMS).find((each) => manifestPath(each) === path);
    if (program === undefined || text === undefined) return [];
    const [from, to] = [imageVersion(imageIn(before)), imageVersion(imageIn(text))];
    if (!isRelease(from) || !isRelease(to) || compareVersions(to, from) >= 0) return [];
    return [
      {
        consent: { code: 'downgrade' },
        what: `this plan rolls ${program} back from ${from} to ${to}`,
        advice: `check ${program === 'etcd' ? ETCD_KEY : 'spec.kubernetes.version'}. To roll back`,
        isCoveredBy: () => true,
      },
    ];
  });
  return lowered.slice(0, 1);
}

/** The hand edits in files that kubeadm generates again. In any other file, the plan shows them in its diff. */
export function droppedEdits(files: Files, cluster: Cluster, snapshot: Snapshot): readonly Objection[] {
  const generated = files.filter(({ text, isOfUpgrade }) => text === undefined && isOfUpgrade !== true);
  if (generated.length === 0) return [];
  const dropped = [...manualFlags(cluster, snapshot), ...manualValues(cluster, snapshot)].filter(({ node, program }) =>
    generated.some(
      (file) =>
        file.node === node &&
        file.path === (program === 'kubelet' ? KUBELET_CONFIG : `${MANIFESTS_DIR}/${program}.yaml`),
    ),
  );
  return [...Map.groupBy(dropped, ({ node }) => node)].map(([node, edits]) => ({
    consent: { code: 'flags-dropped', node },
    what: `this plan drops flags or settings of ${node} that are not in the cluster file`,
    details: edits.map(({ program, word }) => `${node}: ${program} ${word}`),
    advice: 'write them into the cluster file. To continue without them',
    isCoveredBy: (given) => (given.node ?? node) === node,
  }));
}

const API_SERVER = manifestPath('kube-apiserver');

/** Throws `refused` if an API server would accept none of the tokens that all of them accept now. */
export function refuseInvalidTokens(files: Files, snapshot: Snapshot): void {
  for (const { node, path, text, before } of files) {
    if (path !== API_SERVER || text === undefined) continue;
    const [old, wanted] = [tokensOfManifest(before), tokensOfManifest(text)];
    if (old === undefined || wanted === undefined) continue;
    const servers = knownHosts(snapshot).flatMap(([, host]) => tokensOfManifest(textOfFile(host.files[path])) ?? []);
    for (const [list, flag] of [
      ['issuers', ISSUER_FLAG],
      ['audiences', AUDIENCES_FLAG],
    ] as const) {
      const inUse = old[list].filter((value) => servers.every((server) => server[list].includes(value)));
      if (inUse.length === 0 || inUse.some((value) => wanted[list].includes(value))) continue;
      throw new AppError('refused', `the API server of ${node} would reject the tokens of all running pods`, {
        changed: 'nothing',
        hint: `keep ${inUse.join(', ')} in the flag --${flag}, then run the command again`,
      });
    }
  }
}

/** A rotation brings the second one to all nodes. */
const TRUSTED: readonly string[] = [CLUSTER_CA, newCaFile('ca.crt')];

/** Throws `refused` if a node would trust a retired CA. All certificates that it has ever signed would be valid again. */
export function refuseRetiredCa(files: Files, snapshot: Snapshot): void {
  const trusted = files.flatMap(({ path, text = '' }) =>
    TRUSTED.includes(path) ? readCertificates(text).slice(0, 1) : [],
  );
  if (trusted.length === 0 || snapshot.cluster.state !== 'known') return;
  const present = knownHosts(snapshot).flatMap(([, host]) => readCertificates(textOfFile(host.files[CLUSTER_CA])));
  const [[old], retired] = [present, retiredKeys(snapshot)];
  const refusal = (why: string, otherwise: string): AppError =>
    new AppError('refused', why, {
      changed: 'nothing',
      hint: `get the current cluster file${old ? `, which has the CA ${nameOf(old)}` : ''}. ${otherwise}`,
    });
  for (const ca of trusted.filter((each) => !present.some((other) => isSame(each, other)))) {
    if (retired.includes(keyDigestOf(ca)))
      throw refusal(
        `an earlier rotation has retired the key of ${nameOf(ca)}`,
        `For another rotation, write a new intermediate into ${CA_FIELD}`,
      );
    // Earlier releases of kubewright kept no record.
    if (retired.length === 0 && old && isIntermediate(old) && ca.validFromDate < old.validFromDate)
      throw refusal(
        `${nameOf(ca)} is older than the cluster's CA, so an earlier rotation may have retired it`,
        `If this cluster has never had ${nameOf(ca)}, have its certificate issued again`,
      );
  }
}
