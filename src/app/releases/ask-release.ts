import { parseAllDocuments } from 'yaml';
import type { Release } from '../../catalogue/release.ts';
import { AppError } from '../../errors/app-error.ts';
import { flagsOfHelp } from '../../model/flag-help.ts';
import type { ClassifiedComponent } from '../../model/flag-table.ts';
import { API_OF_KIND } from '../../planners/documents/kubeadm-shared.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { bareCluster, kubeadmConfig } from './kubeadm-tags.ts';
import { askProgram, complaintIn, type ReleasePrograms } from './release-programs.ts';

/** What the programs of a release say about themselves. */
export interface ReleaseAnswers {
  /** Formats and images of kubeadm that kubewright does not have, one line each. */
  readonly misfits: readonly string[];
  /** The configurations that kubeadm prints by default. */
  readonly defaults: readonly Fields[];
  readonly programs: readonly {
    readonly program: ClassifiedComponent;
    readonly flags: readonly string[];
    readonly help: string;
  }[];
}

/** Each program has more flags than this. With fewer, its help was cut off or has another layout. */
const LEAST_FLAGS = 30;

/** Throws `program-failed` or `program-missing` if a program gives no answer that kubewright can read. */
export async function askRelease(programs: ReleasePrograms, { images, settings }: Release): Promise<ReleaseAnswers> {
  const { kubernetes, pathOf, signal } = programs;
  const unreadable = (what: string, why = 'kubewright cannot read the answer'): AppError =>
    new AppError('program-failed', `${what} of Kubernetes ${kubernetes} failed: ${why}`, { hint: 'update kubewright' });
  const kinds = 'KubeletConfiguration,KubeProxyConfiguration';
  const printed = await askProgram(programs, 'kubeadm', [
    'config',
    'print',
    'init-defaults',
    '--component-configs',
    kinds,
  ]);
  if (printed.exitCode !== 0) throw unreadable('kubeadm config print', complaintIn(printed));
  const listed = await kubeadmConfig(await pathOf('kubeadm'), ['images', 'list'], [bareCluster(kubernetes)], signal);
  if (listed.exitCode !== 0) throw unreadable('kubeadm config images list', complaintIn(listed));
  const helps: ReleaseAnswers['programs'][number][] = [];
  for (const program of Object.keys(settings.flags) as readonly ClassifiedComponent[]) {
    const answer = await askProgram(programs, program, ['--help']);
    // etcd prints one part of its help to each stream.
    const help = `${answer.stderr}\n${answer.stdout}`;
    const flags = [...new Set(flagsOfHelp(help).map(({ name }) => name))].sort();
    if (flags.length < LEAST_FLAGS) throw unreadable(`${program} --help`, complaintIn(answer));
    helps.push({ program, flags, help });
  }
  const defaults = parseAllDocuments(printed.stdout)
    .map((document) => document.toJS() as unknown)
    .filter(isFields);
  const ours: readonly string[] = Object.values(images);
  const otherImages = listed.stdout
    .trim()
    .split('\n')
    .filter((image) => !ours.includes(image));
  const misfits = [
    ...otherFormats(defaults),
    ...otherImages.map((image) => `kubeadm needs the image ${image}, which kubewright does not get`),
  ];
  return { misfits, defaults, programs: helps };
}

/** kubeadm stores the formats that it prints in the cluster, also if it still reads older ones. */
function otherFormats(defaults: readonly Fields[]): readonly string[] {
  return Object.entries(API_OF_KIND).flatMap(([kind, ours]) => {
    const theirs = defaults.find((document) => document['kind'] === kind)?.['apiVersion'];
    if (theirs === ours) return [];
    return [
      `kubeadm has ${typeof theirs === 'string' ? theirs : 'no format'} for its ${kind}, and kubewright writes ${ours}`,
    ];
  });
}
