import { KUBELET_STATE_FILES } from '../../facts/preflight/kubelet-state.ts';
import { leftoversWithoutData } from '../../facts/preflight/leftovers-without-data.ts';
import { defineMachineRule } from './preflight-rule.ts';

export const leftoversCleared = defineMachineRule({
  code: 'leftovers-cleared',
  severity: 'notice',
  title: 'an earlier installation or a new file system left something without data. The plan removes it',
  why:
    'kubeadm rejects directories that are not empty, even if they contain only lost+found. ' +
    'Old interfaces keep the addresses and ports of the old cluster. ' +
    'A kubelet does not start with the state of one that had other policies',
  fix: 'nothing to do',
  judgeMachine: ({ host: { files }, preflight }) => {
    const { links, directories } = leftoversWithoutData(preflight);
    const state = KUBELET_STATE_FILES.filter((path) => files[path]?.type === 'file');
    return [
      ...directories.map((path) => `${path} is an empty directory`),
      ...state.map((path) => `${path} is from an earlier kubelet`),
      ...links.map((name) => `interface ${name}`),
    ];
  },
});
