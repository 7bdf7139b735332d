import { Redactor } from '../../engine/redact.ts';
import { dottedPath } from '../../model/addon-spec.ts';
import type { AddonInputs } from './addon-inputs.ts';

/** Removes the secret values of an add-on from a text. Errors of Helm and of the API server may quote them. */
export function redactorOf({ secrets }: Pick<AddonInputs, 'secrets'>): Redactor {
  const redactor = new Redactor();
  for (const { value } of secrets)
    for (const form of [value, dottedPath([value])]) redactor.addTemplated(Buffer.from(form));
  return redactor;
}
