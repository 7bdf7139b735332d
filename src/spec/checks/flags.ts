import { typeOfFlag } from '../../catalogue/flag-types.ts';
import { auditLogFolder, keyOfFlag } from '../../model/control-plane-files.ts';
import { ENCRYPTION_FLAG } from '../../model/encryption-config.ts';
import { JUDGED_KUBELET_FIELDS } from '../../model/flag-table-kubelet.ts';
import {
  classifyFlag,
  flagName,
  withValue,
  type Classification,
  type ClassifiedComponent,
} from '../../model/flag-table.ts';
import { FLAG_FORMS, type FlagType } from '../../model/flag-type.ts';
import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import { shown } from '../shown-value.ts';
import { suggest } from '../suggest.ts';
import { inOthers, notClassified, ofVersion, type Check, type FileCheckContext } from './check.ts';
import { placedArgs, programOf, type PlacedArgs } from './placed-settings.ts';

const FLAG_NAME = /^[a-z][a-z0-9-]*$/;
// oxlint-disable-next-line no-control-regex -- the pattern must match control characters
const CONTROL = /[\u0000-\u001f\u007f\u0085\u2028\u2029]/;
const STANDARD_OUTPUT = '-';
const IN_OWN_FOLDER = {
  why: 'the API server gets its whole folder for writing',
  fix: 'write a file in a folder of its own, like /var/log/audit-of-api/audit.log',
};

/** Flags must be in the scope of the flag table. Only kubelets may differ in a flag that all could share. */
export const checkFlags: Check = (file, context) =>
  placedArgs(file).flatMap((placed) => [
    ...Object.entries(placed.args).flatMap(([name, value]) => oneFlag({ name, value }, placed, context)),
    ...oidcFindings(placed, context),
  ]);

const OIDC_PAIR = ['oidc-issuer-url', 'oidc-client-id'];

function oidcFindings(
  { component, place, args, under }: PlacedArgs,
  { isRefused }: FileCheckContext,
): readonly SpecFinding[] {
  if (component !== 'apiServer' || place.scope !== 'cluster') return [];
  const given = OIDC_PAIR.find((name) => (args[name] ?? '') !== '');
  const missing = OIDC_PAIR.find((name) => (args[name] ?? '') === '' && !isRefused([...under, name]));
  if (given === undefined || missing === undefined) return [];
  return [{ code: 'flag-needs-other', path: [...under, given], at: 'key', message: `--${given} needs --${missing}` }];
}

function oneFlag(
  { name, value }: { readonly name: string; readonly value: unknown },
  placed: PlacedArgs,
  context: FileCheckContext,
): readonly SpecFinding[] {
  const path = [...placed.under, name];
  const program = programOf(placed.component);
  const classification = classifyFlag(program, name);
  const stranger = unknownFlag({ program, name: classification.name, path }, context);
  if (stranger !== undefined && FLAG_NAME.test(name)) return [stranger];
  const ofKubelet = placed.component === 'kubelet' ? kubeletFinding(name, path) : undefined;
  if (ofKubelet !== undefined) return [ofKubelet];
  const key = keyOfFlag(placed.component, classification.name);
  const scope = scopeFinding(
    placed.place.scope === 'cluster' ? withValue(classification, value) : classification,
    path,
    placed,
  );
  const values = (Array.isArray(value) ? value : [value]).map(String);
  const findings = scope ? [scope] : valueFindings(classification, values, path);
  const remedy =
    key === undefined
      ? {}
      : { fix: `remove it, and write the path on your workstation as spec.controlPlane.files.${key}` };
  return [...nameFinding(name, path), ...findings.map((finding) => ({ ...finding, ...remedy }))];
}

function kubeletFinding(name: string, path: DocumentPath): SpecFinding | undefined {
  const place = { path, at: 'key' } as const;
  if (name === 'cloud-provider')
    return {
      ...place,
      code: 'flag-managed',
      message: `kubewright sets --${name} itself`,
      fix: 'write cloudProvider: external under spec',
    };
  if (name === 'provider-id' && path[1] === 'pools')
    return { ...place, code: 'flag-node-scoped', message: `--${name} belongs to one node, not to a pool` };
  const field = JUDGED_KUBELET_FIELDS.get(name);
  if (field === undefined) return undefined;
  return {
    ...place,
    code: 'flag-hides-field',
    message: `--${name} would override the field ${field}`,
    fix: `write it as kubelet.config.${field}`,
  };
}

function nameFinding(name: string, path: DocumentPath): readonly SpecFinding[] {
  if (FLAG_NAME.test(name)) return [];
  const right = flagName(name);
  return [
    {
      code: 'flag-name-invalid',
      path,
      at: 'key',
      message: `${shown(name)} is not the name of a flag`,
      ...(FLAG_NAME.test(right) && { fix: `write ${right}` }),
    },
  ];
}

/** A program does not start with an unknown flag, and that would happen on every control plane. */
function unknownFlag(
  {
    program,
    name,
    path,
  }: { readonly program: ClassifiedComponent; readonly name: string; readonly path: DocumentPath },
  context: FileCheckContext,
): SpecFinding | undefined {
  const known = context.settings.flags[program];
  if (known.includes(name)) return undefined;
  const finding = { code: 'flag-unknown', path, at: 'key' } as const;
  const ofNext = notClassified(context, `flag --${name} of ${program}`);
  if (ofNext !== undefined) return { ...finding, ...ofNext };
  const message = `${program}${ofVersion(context)} has no flag --${name}`;
  const elsewhere = inOthers(context, ({ flags }) => flags[program].includes(name));
  if (elsewhere !== undefined)
    return { ...finding, message: message + elsewhere, fix: 'remove it, or use a release that has it' };
  const meant = suggest(name, known);
  return meant === undefined
    ? { ...finding, message }
    : { ...finding, message: `${message}: did you mean ${meant}?`, fix: `write ${meant}` };
}

function scopeFinding(
  { name, scope, reason, instead, setFrom, isFixed }: Classification,
  path: DocumentPath,
  { component, place }: PlacedArgs,
): SpecFinding | undefined {
  const words = { path, at: 'key', why: reason } as const;
  const remedy = instead === undefined ? {} : { fix: instead };
  if (scope === 'managed')
    return { ...words, code: 'flag-managed', message: `kubewright sets --${name} itself`, ...remedy };
  if (scope === 'node' && place.scope === 'cluster')
    return {
      ...words,
      code: 'flag-node-scoped',
      message: `--${name} belongs to one node, not to the cluster`,
      ...remedy,
    };
  if (scope === 'node' && setFrom !== undefined)
    return {
      path,
      at: 'key',
      code: 'flag-managed',
      message: `kubewright sets --${name} itself`,
      why: `its value on each node comes from ${setFrom}`,
      fix: `remove it, and check ${setFrom}`,
    };
  if (scope === 'node' && isFixed === true)
    return { ...words, code: 'flag-managed', message: `kubewright sets --${name} on each node`, ...remedy };
  if (scope === 'cluster' && place.scope === 'node' && component !== 'kubelet')
    return {
      path,
      at: 'key',
      code: 'flag-cluster-scoped',
      message: `--${name} belongs to the cluster, not to one node`,
      fix: `write it under spec.controlPlane.${component}.extraArgs`,
    };
  return undefined;
}

const ALREADY_ENCRYPTED = {
  fix: 'remove it: kubewright encrypts the Secrets of new clusters itself. For an older cluster, add encrypted-secrets to spec.defaults',
};

function valueFindings(
  { name, names, reason, mustHold, fitsAll }: Classification,
  values: readonly string[],
  path: DocumentPath,
): readonly SpecFinding[] {
  const broken: readonly SpecFinding[] = values.some((value) => CONTROL.test(value))
    ? [{ code: 'flag-value-invalid', path, message: `the value of --${name} is not a single printable line` }]
    : [];
  const isLog = name === 'audit-log-path';
  const isFile =
    names === 'file' &&
    values.some((value) => value !== STANDARD_OUTPUT && !(isLog && auditLogFolder(value) !== undefined));
  const files: readonly SpecFinding[] = isFile
    ? [
        {
          code: 'flag-names-file',
          path,
          message: `--${name} names ${reason}`,
          ...(isLog && IN_OWN_FOLDER),
          ...(name === ENCRYPTION_FLAG && ALREADY_ENCRYPTED),
        },
      ]
    : [];
  const lacks =
    mustHold !== undefined && !values.some((value) => value.split(',').includes(mustHold) || fitsAll?.(value) === true);
  return [
    ...broken,
    ...files,
    ...(lacks
      ? [
          {
            code: 'flag-value-lacks',
            path,
            message: `--${name} lacks ${mustHold}`,
            why: reason,
            fix: `add ${mustHold} to the list`,
          } as const,
        ]
      : []),
  ];
}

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
