import { typeOfFlag } from '../../catalogue/flag-types.ts';
import { FLAG_FORMS, type FlagType } from '../../model/flag-type.ts';
import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import { shown } from '../shown-value.ts';
import type { Check } from './check.ts';
import { placedArgs, programOf } from './placed-settings.ts';

/** In a static pod, the kubelet replaces `$(NAME)` before the program sees it. */
const VARIABLE = /\$\(\w+\)/;

/** A program does not start if it cannot parse a value. It gets the text as in the file, so `1e3` is not `1000`. */
export const checkFlagValues: Check = (file, { sourceAt }) =>
  placedArgs(file).flatMap(({ component, args, under }) =>
    Object.entries(args).flatMap(([name, value]) => {
      const type = typeOfFlag(programOf(component), name);
      const paths = Array.isArray(value) ? value.map((_, index) => [...under, name, index]) : [[...under, name]];
      const plain = paths.filter((path) => component === 'kubelet' || !VARIABLE.test(sourceAt(path) ?? ''));
      return type === undefined ? [] : plain.flatMap((path) => judgeValue(name, type, sourceAt(path), path));
    }),
  );

function judgeValue(
  name: string,
  type: FlagType,
  text: string | undefined,
  path: DocumentPath,
): readonly SpecFinding[] {
  const { words, fits } = FLAG_FORMS[type];
  if (text === undefined || fits(text)) return [];
  return [{ code: 'flag-value-type', path, message: `--${name} does not take ${shown(text)}`, fix: `write ${words}` }];
}
