import type { DocumentPath } from '../document-path.ts';
import type { SpecFinding } from '../problem.ts';
import type { Partly, PartlyClusterFile } from '../salvage.ts';
import type { SecretEntry } from '../schema.ts';
import type { Check } from './check.ts';
import { placedFiles } from './user-files.ts';

interface NamedSecret {
  readonly path: DocumentPath;
  readonly what: string;
  readonly secret: Partly<SecretEntry> | undefined;
}

/** Every secret must have exactly one source. */
export const checkSecrets: Check = (file, { isRefused }) =>
  secretsIn(file).flatMap(({ path, what, secret }): readonly SpecFinding[] => {
    const isTold = [path, [...path, 'fromFile'], [...path, 'fromEnv']].some(isRefused);
    if (secret === undefined || isTold) return [];
    const named = [secret.fromFile, secret.fromEnv].filter((source) => source !== undefined).length;
    if (named === 1) return [];
    return [{ code: 'secret-reference', path, message: `${what} has ${named === 0 ? 'no source' : 'two sources'}` }];
  });

const caKeyIn = ({ spec }: PartlyClusterFile): NamedSecret => ({
  path: ['spec', 'controlPlane', 'ca', 'key'],
  what: 'the key of the CA',
  secret: spec?.controlPlane?.ca?.key,
});

function secretsIn(file: PartlyClusterFile): readonly NamedSecret[] {
  const { spec } = file;
  const upload = spec?.backup?.upload?.credentials;
  const place = ['spec', 'backup', 'upload', 'credentials'];
  return [
    ...Object.entries(spec?.registries ?? {}).map(([name, registry]) => ({
      path: ['spec', 'registries', name, 'credentials', 'password'],
      what: `the password for ${name}`,
      secret: registry?.credentials?.password,
    })),
    ...Object.entries(spec?.addons?.charts ?? {}).flatMap(([name, chart]) => [
      {
        path: ['spec', 'addons', 'charts', name, 'credentials', 'password'],
        what: `the password for the chart ${name}`,
        secret: chart?.credentials?.password,
      },
      ...Object.entries(chart?.secretValues ?? {}).map(([key, secret]) => ({
        path: ['spec', 'addons', 'charts', name, 'secretValues', key],
        what: `a secret value of ${name}`,
        secret,
      })),
    ]),
    ...placedFiles(file).map(({ target, written: { secret }, path }) => ({
      path: [...path, 'secret'],
      what: `the text of ${target}`,
      secret,
    })),
    ...Object.entries(spec?.endpoint?.kubeVip?.secretEnv ?? {}).map(([name, secret]) => ({
      path: ['spec', 'endpoint', 'kubeVip', 'secretEnv', name],
      what: `${name} of kube-vip`,
      secret,
    })),
    caKeyIn(file),
    { path: [...place, 'accessKeyId'], what: 'the ID of the access key for uploads', secret: upload?.accessKeyId },
    { path: [...place, 'secretAccessKey'], what: 'the access key for uploads', secret: upload?.secretAccessKey },
  ];
}
