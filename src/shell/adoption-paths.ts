import { STATE_DIR } from './remote-paths.ts';

/**
 * What `adopt --undo` needs on a node. It exists from the first step of an adoption until `--finish`
 * or `--undo` has ended there.
 */
export const ADOPTION_DIR = `${STATE_DIR}/adoption`;
export const ADOPTION_RECORD = `${ADOPTION_DIR}/record.json`;
/**
 * The ledger that `audit --fix` had started. While it is here, the node's ledger has only the changes of the adoption.
 */
export const EARLIER_LEDGER = `${ADOPTION_DIR}/ledger.jsonl`;

/**
 * This node has changed the members of etcd, so the adoption cannot be undone.
 * On a control plane that had no member, it also shows that the data is kubewright's.
 */
export const ETCD_MOVE_MARK = `${ADOPTION_DIR}/etcd-moves`;

/** The copy of a static pod's manifest from before the adoption. */
export const keptManifest = (path: string): string => `${ADOPTION_DIR}/${path.slice(path.lastIndexOf('/') + 1)}`;

/** Kubespray runs etcd as this unit. */
export const ETCD_UNIT = 'etcd.service';
/** Keeps that unit from starting while the static pod exists. */
export const ETCD_SWITCH = `/etc/systemd/system/${ETCD_UNIT}.d/90-kubewright.conf`;
