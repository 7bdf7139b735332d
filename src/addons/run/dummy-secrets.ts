import { isMap, textOf, type ApiObject } from '../../model/api-object.ts';

/** `kubectl apply` repeats the data of a Secret there. */
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Has another character in every place, and the same form, so that a chart's schema accepts it if possible. */
export function dummyOf(secret: string): string {
  const shifted = secret.replaceAll(/[a-zA-Z0-9]/g, (character) => {
    const [usual, spare] = /\d/.test(character) ? '12' : /[a-z]/.test(character) ? 'ab' : 'AB';
    return (character === usual ? spare : usual) ?? '';
  });
  return shifted === secret ? `${secret}a` : shifted;
}

/** The decoded entries of a Secret. */
export function dataOf({ data }: ApiObject): readonly (readonly [string, Buffer])[] {
  return Object.entries(isMap(data) ? data : {}).map(([key, value]) => [key, Buffer.from(textOf(value), 'base64')]);
}

/** No schema applies to a Secret, so each of its bytes can differ. */
export function dummySecret(secret: ApiObject): ApiObject {
  const entries = dataOf(secret).map(([key, bytes]) => {
    const other = dummyOf(bytes.toString('latin1')).replaceAll(/[^a-zA-Z0-9]/g, 'x');
    return [key, Buffer.from(other).toString('base64')] as const;
  });
  const { [LAST_APPLIED]: applied, ...annotations } = secret.metadata.annotations ?? {};
  const metadata = applied === undefined ? secret.metadata : { ...secret.metadata, annotations };
  return { ...secret, metadata, data: Object.fromEntries(entries) };
}
