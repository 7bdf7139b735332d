import { AppError } from '../../../../errors/app-error.ts';
import { placeWords, type Place } from './variable.ts';

/** The way out for every source that only Ansible can read. */
export const ASK_ANSIBLE =
  'run ansible-inventory -i SOURCE --list > hosts.json next to the source, and import that file';

/** The message must not repeat the text at that place, because it may be a secret. */
export function inventoryError(place: Place, message: string, hint?: string): AppError {
  return new AppError('inventory-invalid', `${placeWords(place)}: ${message}`, hint === undefined ? {} : { hint });
}
