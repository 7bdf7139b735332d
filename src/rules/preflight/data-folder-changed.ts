import { PLAIN_SYSTEM } from '../../model/node-system.ts';
import { otherDataFolders } from '../evidence/data-folders.ts';
import { complainOf } from '../rule.ts';
import { seenMembers } from './evidence/seen-members.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const dataFolderChanged = definePreflightRule({
  code: 'data-folder-changed',
  severity: 'error',
  title: 'a data folder of a node cannot change after its join',
  why: 'containerd and the kubelet would forget their running containers and mounted volumes',
  fix:
    "write the node's current folder under the node. " +
    'To move it, remove the node with kubewright node remove, and add it again',
  judge: (view) =>
    seenMembers(view).flatMap(({ node, host }) =>
      complainOf(otherDataFolders(node.system ?? PLAIN_SYSTEM, host), { node: node.name }),
    ),
});
