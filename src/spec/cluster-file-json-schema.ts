import * as z from 'zod';
import { clusterFileSchema } from './schema.ts';
import { ANCHOR_KEY_PATTERN } from './yaml-aliases.ts';

const VERSION = 'properties/spec/properties/kubernetes/properties/version';

/**
 * The schema of the cluster file as JSON Schema for editors. It is draft 7, which all editors support.
 * Rules that a schema cannot express (ranges, scopes of flags) are checked when a file is loaded.
 */
export function clusterFileJsonSchema(minors: readonly string[]): Readonly<Record<string, unknown>> {
  const { $schema, ...schema } = z.toJSONSchema(clusterFileSchema, {
    target: 'draft-7',
    // The schema of the input, where keys with a default may be missing.
    io: 'input',
    override: ({ jsonSchema, path }) => {
      // The loader fills in the nodes of `nodesFrom` before it checks the schema.
      if (path.join('/') === 'properties/spec')
        jsonSchema.required = (jsonSchema.required ?? []).filter((key) => key !== 'nodes');
      if (path.join('/') === VERSION)
        jsonSchema.pattern = `^v?(${minors.join('|').replaceAll('.', '\\.')})\\.(0|[1-9][0-9]*|0-rc\\.[0-9])$`;
    },
  });
  return {
    $schema,
    title: 'kubewright cluster file',
    ...schema,
    patternProperties: { [ANCHOR_KEY_PATTERN]: { description: 'holds anchors, and has no effect itself' } },
  };
}
