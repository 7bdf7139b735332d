import type { CertificateJson, CertificateListJson } from '../../../contract/certificate-list.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { unknownBlock } from '../../../render/findings.ts';
import type { Paint } from '../../../render/paint.ts';
import { renderTable } from '../../../render/table.ts';

/** As `verify` reports them. */
const SOON_DAYS = 30;
const DATE_LENGTH = '2026-01-31'.length;

/** The certificates of a cluster for people. Ends with a newline. `option` names the cluster file. */
export function renderCertificates(
  { certificates, missing, damaged = [], unknown }: CertificateListJson,
  paint: Paint,
  option = '',
): string {
  const tableOf = (cutsPaths: boolean): string =>
    renderTable(
      ['node', 'file', 'days', 'expires'],
      certificates.map((each) => rowOf(each, cutsPaths, paint)),
      paint,
    );
  const none = unknown.length === 0 ? 'no certificates\n' : '';
  const table = certificates.length === 0 ? none : tableOf(isTooWide(certificates, paint));
  const blocks = [
    table,
    earlyLines(certificates),
    missingLines(
      certificates,
      missing.filter(({ node }) => damaged.every((each) => each.node !== node)),
    ),
    ...unknownBlock(unknown, paint).map((lines) => `${lines.join('\n')}\n`),
    damagedLines(damaged, option),
  ];
  return blocks.filter((block) => block !== '').join('\n');
}

function rowOf(
  { node, path, daysLeft, notAfter, startsAt }: CertificateJson,
  cutsPaths: boolean,
  paint: Paint,
): readonly string[] {
  return [
    node,
    cutsPaths ? path.replace(/\/(?=[^/]+$)/, '/ ') : path,
    startsAt === undefined ? daysOf(daysLeft, paint) : paint.red('INVALID'),
    notAfter.slice(0, DATE_LENGTH),
  ];
}

function daysOf(daysLeft: number, paint: Paint): string {
  if (daysLeft < 0) return paint.red('EXPIRED');
  return daysLeft < SOON_DAYS ? paint.yellow(String(daysLeft)) : String(daysLeft);
}

/**
 * Whether long names of nodes leave too little space for the paths on this terminal.
 * The file names are then on a line of their own.
 */
function isTooWide(certificates: readonly CertificateJson[], { columns = Number.POSITIVE_INFINITY }: Paint): boolean {
  const longest = (of: (each: CertificateJson) => string): number =>
    Math.max(...certificates.map((each) => of(each).length));
  return (
    longest(({ node }) => node) + longest(({ path }) => path) + 'EXPIRED'.length + DATE_LENGTH + 3 * '  '.length >
    columns
  );
}

function earlyLines(certificates: readonly CertificateJson[]): string {
  const lines = certificates.flatMap(({ node, path, startsAt }) =>
    startsAt === undefined ? [] : [`${node}: ${path} is not valid before ${startsAt}\n`],
  );
  return lines.length === 0 ? '' : `${lines.join('')}next: check the clocks, then run kubewright certs renew\n`;
}

function damagedLines(damaged: CertificateListJson['missing'], option: string): string {
  const lines = damaged.map(({ node, path }) => `${node}: ${path} is missing, empty or unreadable\n`);
  return lines.length === 0 ? '' : `${lines.join('')}next: run kubewright apply${option}\n`;
}

function missingLines(certificates: readonly CertificateJson[], missing: CertificateListJson['missing']): string {
  const named = new Set(certificates.map(({ node }) => node));
  const bare = [...new Set(missing.map(({ node }) => node))].filter((node) => !named.has(node));
  const lines = [
    ...(bare.length === 0 ? [] : [`not a node yet, without certificates: ${nameRanges(bare)}`]),
    ...missing
      .filter(({ node }) => named.has(node))
      .map(({ node, path }) => `${node}: no readable certificate in ${path}`),
  ];
  return lines.map((line) => `${line}\n`).join('');
}
