import { command } from '../../shell/quote.ts';
import { INIT_MARK, JOIN_MARK, RESTORE_MARK, STORE_DIR, UPGRADE_DIR } from '../../shell/remote-paths.ts';
import { CA_ROTATION_DIR } from '../ca-rotation.ts';
import { KUBELET_FLAGS } from '../kubernetes-paths.ts';
import { fieldsOf, linesOf } from '../observe/sections.ts';
import { awkEachLine, awkForEach } from '../probes/awk-program.ts';
import { TEXT_LIMIT_BYTES } from '../section-script.ts';
import { KUBEADM_FILES, originOf } from './kubeadm-files.ts';

/** What can be wrong with a file, in the words of a report. */
export const FLAW_WORDS = {
  missing: 'is missing',
  empty: 'is empty',
  unreadable: 'cannot be read',
  unpaired: 'is part of a certificate and a key that do not belong together',
  unsigned: 'has a certificate that the CA of the node has not signed',
  misdirected: 'has a wrong address, port or name',
  changed: 'is not as kubewright wrote it',
} as const;

export type Flaw = keyof typeof FLAW_WORDS;

/** By path. */
export type Flaws = Readonly<Record<string, Flaw>>;

const MARKS = {
  init: INIT_MARK,
  join: JOIN_MARK,
  restore: RESTORE_MARK,
  upgrade: UPGRADE_DIR,
  rotation: CA_ROTATION_DIR,
  installed: STORE_DIR,
} as const;

/** `installed`: kubewright has put programs on the machine. The others are work that has begun and not ended. */
export type Mark = keyof typeof MARKS;

/** The first look at the files of kubeadm. A worker lacks those of control planes. */
export interface FileHealth {
  readonly flaws: Flaws;
  readonly marks: readonly Mark[];
}

/** Checks only the form, so that one process is enough. Nothing of a file's content is printed. */
const JUDGE_FORM = String.raw`is_bad = is_inside = has_end = 0
${awkEachLine(
  TEXT_LIMIT_BYTES,
  String.raw`if (line ~ /[^\t\r -\377]/) is_bad = 1
  else if (file ~ /\.(crt|key|pem|pub)$/) {
    if (line ~ /^-----BEGIN /) is_inside = 1
    else if (line ~ /^-----END /) { is_inside = 0; if (file !~ /pem$/ || line ~ /KEY/) has_end = 1 }
    else if (is_inside && line !~ /^[A-Za-z0-9+\/=]*\r?$/) is_bad = 1
  } else if (file == "${KUBELET_FLAGS}") { if (line ~ /^KUBELET_KUBEADM_ARGS=/) has_end = 1 }
  else if (line ~ /client-key|kind"?: *"?(Pod|KubeletConfiguration|EncryptionConfiguration)/) has_end = 1`,
)}
if (is_bad || is_inside || !has_end) print file "|unreadable"`;

const END = 'marks|';

/** Shell that prints what `parseFileHealth` reads. */
export const FILE_HEALTH = `set --
for f in ${command(...KUBEADM_FILES.map(({ path }) => path))}; do
  if [ ! -f "$f" ]; then echo "$f|missing"; elif [ ! -s "$f" ]; then echo "$f|empty"; else set -- "$@" "$f"; fi
done
${awkForEach(JUDGE_FORM)} && {
  printf '${END}'
  ${Object.entries(MARKS)
    .map(([mark, path]) => `[ ! -e ${path} ] || printf '${mark} '`)
    .join('; ')}
}`;

/** Lines `PATH|FLAW`. A node can name only files of which `isAsked` holds. */
export function parseFlaws(lines: readonly string[], isAsked: (path: string) => boolean): Flaws {
  const pairs = lines.map((line) => fieldsOf(line, 2));
  return Object.fromEntries(pairs.filter(([path = '', flaw = '']) => isAsked(path) && Object.hasOwn(FLAW_WORDS, flaw)));
}

export const isOfKubeadm = (path: string): boolean => originOf(path) !== undefined;

/** Nothing if the answer is incomplete. */
export function parseFileHealth(text = ''): { readonly fileHealth?: FileHealth } {
  const lines = linesOf(text);
  const last = lines.at(-1) ?? '';
  if (!last.startsWith(END)) return {};
  const marks = (Object.keys(MARKS) as readonly Mark[]).filter((mark) => last.includes(`${mark} `));
  return { fileHealth: { flaws: parseFlaws(lines, isOfKubeadm), marks } };
}

/** The output of a machine with these facts. */
export function printFileHealth({ flaws, marks }: FileHealth): string {
  const lines = Object.entries(flaws).map(([path, flaw]) => `${path}|${flaw}\n`);
  return `${lines.join('')}${END}${marks.map((mark) => `${mark} `).join('')}`;
}
