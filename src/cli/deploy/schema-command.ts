import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';

export const schemaCommand = buildCommand<object, []>({
  loader: async () => (await import('./schema.ts')).schema,
  parameters: {},
  docs: describeCommand({
    brief: 'print the JSON Schema of the cluster file, for editors',
    text: [
      'Prints the JSON Schema of the cluster file. ' +
        'Editors use it to complete keys, to explain them, and to mark errors.',
      'For editors with the YAML language server, put this into the first line of the cluster file: ' +
        '# yaml-language-server: $schema=cluster.schema.json',
      'plan and apply also check what a schema cannot, such as overlapping ranges, before they open a connection.',
    ].join('\n'),
    examples: [
      'kubewright schema > cluster.schema.json',
      "kubewright schema | jq '.properties.spec.properties | keys'",
    ],
  }),
});
