import type { ObjectRef } from '../../model/part-lists.ts';
import { type ObjectContext } from './judge-object.ts';
import { fieldId } from './differences.ts';
import { firstStepOnly, maskedPath } from './secret-keys.ts';
import { redactorOf } from './secret-redactor.ts';
import type { Rendered } from './addon-status.ts';

/** What a plan must not show of each object. */
export function secrecyOf({
  inputs,
  record,
  rendering,
}: Rendered): (object: ObjectRef) => Pick<ObjectContext, 'isHidden' | 'shownPath' | 'redactor'> {
  const hidden = [...rendering.hidden, ...(record?.about.hidden ?? [])];
  const [hidesAll, redactor] = [hidden.includes('*'), redactorOf(inputs, rendering)];
  return (object) => {
    const start = fieldId({ object, path: '' });
    const paths = hidden.filter((id) => id.startsWith(start)).map((id) => id.slice(start.length));
    return {
      isHidden: (path) =>
        hidesAll || paths.some((each) => each.startsWith(path)) || maskedPath(path, paths) !== undefined,
      shownPath: (path, comesOrGoes = false) =>
        maskedPath(path, paths) ?? (hidesAll && comesOrGoes ? firstStepOnly(path) : redactor.redact(path)),
      redactor,
    };
  };
}
