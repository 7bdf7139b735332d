import { error, warning } from './problem-code-entry.ts';

/** The part of `problemCodes` for YAML, keys and types. */
export const documentProblemCodes = {
  'file-empty': error('the file is empty', 'a cluster file is one YAML map', 'start from examples/minimal.yaml'),
  'file-too-large': error(
    'the file is above 8 MiB',
    'a cluster file of 1,000 nodes has 100 KiB, so this is another file',
    'name the cluster file with -f FILE',
  ),
  'file-several-documents': error(
    'the file has more than one YAML document',
    'a cluster file describes one cluster',
    'keep one document, and move each other one to its own file',
  ),
  'file-too-deep': error(
    'the file nests too deeply',
    'no cluster file nests more than a few levels',
    'look for brackets that are not closed',
  ),
  'yaml-syntax': error('the file is not YAML', 'it cannot be read', 'correct the YAML at this position'),
  'yaml-tab': error('a line is indented with a tab', 'YAML allows only spaces for indentation', 'indent with spaces'),
  'yaml-pasted': error(
    'the file contains characters from another program',
    'they came with copied or merged text, and are not YAML',
    'remove them',
  ),
  'yaml-duplicate-key': error(
    'a map has the same key twice',
    'only one of the two values could apply',
    'keep one of the two',
  ),
  'yaml-alias': error(
    'an anchor, an alias or a merge key cannot be resolved',
    'an alias needs a complete value with its anchor earlier in the file, << takes only maps, and all aliases together may stand for 2 MiB',
    'correct it, or write the value itself',
  ),
  'yaml-tag': error(
    'the file uses a YAML tag',
    'only the schema decides the type of a value',
    'write the value without the tag',
  ),
  'yaml-key': error('a key is not a plain word', 'keys are names', 'write a plain key'),

  'nodes-from-unfit': error(
    'the file of nodesFrom has no readable list of nodes',
    'kubewright takes all nodes from it',
    'write a list like that of spec.nodes, or define the output kubewright_nodes and run tofu output -json kubewright_nodes > FILE',
  ),
  'nodes-twice': error(
    'the file has both nodes and nodesFrom',
    'only one list can say which nodes exist',
    'keep one of the two. Settings for listed nodes fit into spec.pools',
  ),

  'key-unknown': error('the file has an unknown key', 'it would have no effect', 'remove it'),
  'key-missing': error('a required key is missing', 'it has no default', 'write it'),
  'type-wrong': error('a value has the wrong type', 'the key takes another type', 'write a value of that type'),
  'value-not-allowed': error(
    'the key does not allow this value',
    'this version supports no other values',
    'write one of the allowed values',
  ),
  'string-needed': error(
    'a number, a boolean or an empty value is at a place for text',
    'YAML reads text of this form as another type, and digits may be lost',
    'put it in quotes',
  ),
  'value-ambiguous': warning(
    'a value such as no or 0644 means something else in files of Helm and Kubernetes',
    'the cluster file is YAML 1.2, and they read YAML 1.1. A chart takes the text "no" as true',
    'write true, false or a decimal number, or put the text in quotes',
  ),
  'interpolation-refused': error(
    'a value contains a variable or a template',
    'kubewright does not replace variables in a cluster file',
    'write the value itself',
  ),
  'secret-value': error(
    'a value is a secret',
    'cluster files are in version control, and plans show them',
    'remove it, and replace the secret everywhere',
  ),
} as const;
