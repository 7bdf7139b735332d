import { buildCommand } from '../../../cli/help/build-command.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import type { ImportFlags } from './import.ts';

export const importCommand = buildCommand<ImportFlags, [string]>({
  loader: async () => (await import('./import.ts')).runImport,
  parameters: {
    flags: {
      out: {
        kind: 'parsed',
        parse: String,
        default: 'cluster.yaml',
        placeholder: 'FILE',
        brief: 'output file, or - for standard output',
      },
      name: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'NAME',
        brief: 'name of the cluster, which cannot change later',
      },
      playbookDir: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'DIR',
        brief: 'folder of your playbook, to read its group_vars and host_vars too',
      },
    },
    positional: {
      kind: 'tuple',
      parameters: [
        { parse: String, placeholder: 'INVENTORY', brief: 'file or folder that you give to Kubespray with -i' },
      ],
    },
  },
  docs: describeCommand({
    brief: 'write a cluster file from a Kubespray inventory',
    text: [
      'Reads a Kubespray inventory with its group_vars and host_vars, and writes a cluster file with comments. It needs no Ansible, connects to no machine, and replaces no file.',
      'It reports the variables that are not in the file, those that will block adopt, and each --allow that adopt needs. Comments with TODO mark missing values. adopt fills in those that the cluster knows. Use the file for kubewright adopt or audit, or as the start for a new cluster.',
    ].join('\n'),
    examples: [
      'kubewright import inventory/prod/hosts.yaml',
      'kubewright import inventory/prod --out prod.yaml',
      'kubewright import inventory/prod/hosts.ini --out -',
    ],
  }),
});
