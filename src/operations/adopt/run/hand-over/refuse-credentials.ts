import { containersOf } from '../../../../addons/run/pod-template.ts';
import { AppError } from '../../../../errors/app-error.ts';
import { below, isMap, itemsOf, objectWords, refOf, textOf, type ApiObject } from '../../../../model/api-object.ts';
import { hasCredential } from './secret-leaves.ts';

/** Texts that stand where a credential would, or look like one. A false match here stops the whole hand-over. */
const NO_CREDENTIALS = [
  // Variables of Kubernetes, of a shell and of CoreDNS, and the placeholders of Calico's installer.
  /\$\(\w+\)|\$\{\w+\}|\{\$\w+\}|\$[A-Z_]+\b|\b__[A-Z_]+__\b/g,
  // The user of a URL whose password was such a variable.
  /(?<=:\/\/)([^\s/:@]*:)?@/g,
  /^(true|false)$/g,
  // Prose. A login in a header is base64.
  /\b([Bb]asic|[Bb]earer) [a-z]+\b/g,
];

/**
 * Throws `refused` if the containers or ConfigMaps of manifests have a credential, because people commit their files.
 * The error names the places, and never a value. Pure.
 */
export function refuseCredentials(objects: readonly ApiObject[]): void {
  const details = objects.flatMap((object) =>
    placesIn(object)
      .filter(([, value]) => hasCredential(withoutHarmless(value)))
      .map(([place]) => `${objectWords(refOf(object))}: ${place}`),
  );
  if (details.length > 0)
    throw new AppError('refused', 'the files of the add-ons would contain credentials; nothing was written', {
      details,
      hint: 'move each value into a Secret, and run the command again. If it is no secret, write the entry of that add-on yourself, under spec.addons.manifests',
    });
}

type Place = readonly [words: string, value: unknown];

function placesIn(object: ApiObject): readonly Place[] {
  const data = object.kind === 'ConfigMap' ? object['data'] : undefined;
  const ofContainers = containersOf(object).flatMap(({ env, ...fields }) => {
    const places = [
      ...itemsOf(env).map((variable): Place => [`the variable ${textOf(below(variable, 'name'))}`, variable]),
      ...Object.entries(fields).map(([key, value]): Place => [key, { [key]: value }]),
    ];
    return places.map(([words, value]): Place => [`${words} of the container ${textOf(fields['name'])}`, value]);
  });
  const ofData = Object.entries(isMap(data) ? data : {}).map(([key, text]): Place => [
    `the key ${key}`,
    { [key]: text },
  ]);
  return [...ofContainers, ...ofData];
}

function withoutHarmless(value: unknown): unknown {
  if (typeof value === 'string') return NO_CREDENTIALS.reduce((rest, pattern) => rest.replace(pattern, ''), value);
  if (Array.isArray(value)) return value.map(withoutHarmless);
  return isMap(value)
    ? Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withoutHarmless(inner)]))
    : value;
}
