import type { Values } from '../../model/addon-spec.ts';
import { isMap } from '../../model/api-object.ts';

/** Maps in which each key is another method. Calico's operator rejects two of them. */
const CHOICE = /^installation\.calicoNetwork\.nodeAddressAutodetectionV[46]$/;
/**
 * Values of presets that charts copy into objects, and for which they have no default. Helm would print a null there.
 * Elsewhere Helm must get the null, to remove the chart's default too.
 */
const COPIED = /^(installation\.(calicoNetwork|cni)(\.|$)|service\.annotations\.)/;

/** The values of a preset with those of the user on top. `null` removes one. */
export function overPreset(preset: Values, written: Values, above = ''): Values {
  const values = new Map(Object.entries(preset));
  for (const [key, value] of Object.entries(written)) {
    const path = `${above}${key}`;
    const ofPreset = values.get(key);
    if (value === null && ofPreset !== undefined && COPIED.test(path)) values.delete(key);
    else if (!isMap(value) || !isMap(ofPreset)) values.set(key, value);
    else values.set(key, choiceIn(path, value) ?? overPreset(ofPreset, value, `${path}.`));
  }
  return Object.fromEntries(values);
}

function choiceIn(path: string, written: Values): Values | undefined {
  const methods = Object.entries(written).filter(([, value]) => value !== null && value !== false);
  return CHOICE.test(path) && methods.length > 0 ? Object.fromEntries(methods) : undefined;
}
