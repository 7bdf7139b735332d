import { Redactor } from '../../engine/redact.ts';
import { dottedPath } from '../../model/addon-spec.ts';
import type { AddonInputs } from './addon-inputs.ts';
import type { Rendering } from './rendering.ts';

/** Removes the secret values of an add-on from a text. Errors of Helm and of the API server may quote them. */
export function redactorOf(
  { secrets }: Pick<AddonInputs, 'secrets'>,
  { lookedUp = [] }: Pick<Rendering, 'lookedUp'>,
): Redactor {
  const redactor = new Redactor();
  for (const value of [...secrets.map((secret) => secret.value), ...lookedUp])
    for (const form of new Set([value, dottedPath([value])])) redactor.addTemplated(Buffer.from(form));
  return redactor;
}
