import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';
import { sharedValueAt } from './evidence/shared-documents.ts';
import { KUBELET } from '../../../facts/shared-names.ts';

/** Like `shared-resolver`, but only the machine's own configuration is wrong. */
export const kubeletResolverMissing = defineAuditRule({
  code: 'kubelet-resolver-missing',
  severity: 'error',
  title: 'a kubelet uses a resolver file that its machine does not have',
  why: 'the kubelet cannot create pods that need names from outside the cluster. They stay in ContainerCreating',
  fix: 'set resolvConf in the reported kubelet configuration to a file that exists, and restart the kubelet',
  judge: (view) => {
    const shared = sharedValueAt(view, KUBELET, 'resolvConf')?.value;
    return seenMachines(view).flatMap(({ name, facts }) => {
      const { kubeletConfig, files } = facts;
      const field = kubeletConfig.state === 'known' ? kubeletConfig.value.fields['resolvConf'] : undefined;
      if (
        field === undefined ||
        kubeletConfig.state !== 'known' ||
        files[field.text]?.type !== 'absent' ||
        (field.text === shared && shared.startsWith('/run/systemd/'))
      )
        return [];
      return complainOf(
        [`${kubeletConfig.value.path}:${field.line}: resolvConf is ${field.text}, which does not exist`],
        { node: name },
      );
    });
  },
});
