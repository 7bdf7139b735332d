import { etcdctl } from '../../shell/kubectl.ts';
import { sectionScript, type ScriptSection } from '../section-script.ts';

/**
 * Asks the etcd on a control plane for the members that it knows itself.
 * `parseEtcdMembers` reads the answer, which says nothing about their health.
 */
export const MEMBER_LIST: ScriptSection = { name: 'members', shell: etcdctl('-w', 'json', 'member', 'list') };

export const MEMBER_LIST_SCRIPT = sectionScript([MEMBER_LIST]);
