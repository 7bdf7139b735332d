import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { seenMachines } from './evidence/machine.ts';
import { severityOfNamed, whomServerNames } from './evidence/servers.ts';

/** The file names the control plane through which the node joined. */
export const joinFileLeft = defineAuditRule({
  code: 'join-file-left',
  severity: 'notice',
  title: 'a machine still has a join configuration that names one control plane',
  why: 'nothing uses it any more. A new join with it depends on that control plane, and it may contain a token',
  fix: 'delete the file. New nodes should join by a name that all control planes serve',
  isRepaired: true,
  judge: (view) => {
    const left = seenMachines(view).flatMap((machine) =>
      machine.facts.joinFiles.flatMap(({ path, endpoint }) => {
        const whom = endpoint === undefined ? undefined : whomServerNames(view, endpoint.text, machine);
        const words = whom?.kind === 'one' || whom?.kind === 'nobody' ? whom.words : undefined;
        return endpoint === undefined ||
          whom === undefined ||
          words === undefined ||
          severityOfNamed(view, whom) === 'notice'
          ? []
          : [
              {
                node: machine.name,
                path,
                line: `${machine.name}: ${path}:${endpoint.line}: apiServerEndpoint ${endpoint.text}: ${words}`,
              },
            ];
      }),
    );
    return complainOf(
      left.map(({ line }) => line),
      { repair: { kind: 'remove-files', files: left.map(({ node, path }) => ({ node, path })) } },
    );
  },
});
