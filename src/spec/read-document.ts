import { isScalar } from 'yaml';
import { hidesStructure, pastedMarks } from './pasted-marks.ts';
import type { Problem } from './problem.ts';
import { expandAliases } from './yaml-aliases.ts';
import { parseYaml, withLineFeeds, type LocatedDocument, type ParsedYaml, type YamlDocument } from './yaml-document.ts';
import { refusedNodes, syntaxProblems, textProblem, type TextPlace } from './yaml-problems.ts';
import { INPUT_LIMITS } from '../util/input-limits.ts';

const BYTE_ORDER_MARK = '\uFEFF';

/** The only document in a text as a plain tree, or problems if the whole YAML is rejected. */
export type ReadDocument =
  | { readonly located: LocatedDocument; readonly raw: unknown; readonly problems: readonly Problem[] }
  | { readonly located?: undefined; readonly problems: readonly Problem[] };

export function readDocument(text: string, file: string): ReadDocument {
  const sizeBytes = Buffer.byteLength(text);
  if (sizeBytes > INPUT_LIMITS.clusterFile)
    return {
      problems: [
        textProblem('file-too-large', { file, lines: parseYaml('').lines }, 0, `the file has ${sizeBytes} bytes`),
      ],
    };
  const content = withLineFeeds(text.startsWith(BYTE_ORDER_MARK) ? text.slice(BYTE_ORDER_MARK.length) : text);
  const parsed = parseYaml(content);
  const place = { file, lines: parsed.lines };
  const pasted = hidesStructure(parsed.documents) ? pastedMarks(content, place) : [];
  if (pasted.length > 0) return { problems: pasted };
  const refused = refusedWhole(parsed, place);
  if (refused !== undefined) return { problems: [refused] };
  const [document] = parsed.documents;
  if (document === undefined || isEmpty(document))
    return { problems: [textProblem('file-empty', place, 0, 'the file is empty')] };
  const written = [...syntaxProblems(document, place), ...refusedNodes(document, place)];
  const ofAliases = document.errors.length === 0 ? expandAliases(document).problems : [];
  const problems = [
    ...written,
    ...ofAliases.map(({ code, offset, message }) => textProblem(code, place, offset, message)),
  ];
  const isReadable = problems.every(({ code }) => code === 'secret-value' || code === 'interpolation-refused');
  return isReadable
    ? { located: { file, document, lines: parsed.lines }, raw: document.toJS(), problems }
    : { problems };
}

function isEmpty({ contents, errors }: YamlDocument): boolean {
  return errors.length === 0 && (contents === null || (isScalar(contents) && contents.value === null));
}

function refusedWhole({ documents, tooDeepAt }: ParsedYaml, place: TextPlace): Problem | undefined {
  if (tooDeepAt !== undefined)
    return textProblem('file-too-deep', place, tooDeepAt, 'maps or lists nest more than 64 levels');
  const second = documents[1];
  return second === undefined
    ? undefined
    : textProblem('file-several-documents', place, second.range[0], `the file has ${documents.length} documents`);
}
