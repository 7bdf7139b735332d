import { createHash } from 'node:crypto';
import type { LineSetting, LineText } from '../../../facts/machine/machine-facts.ts';
import { blocksOf, fieldsOf, linesOf } from '../../../facts/observe/sections.ts';
import { certificateFact, parseCertificates, type RawCertificate } from '../../../facts/probes/certificates.ts';
import { keyedLine, kubeconfigFact, parseKubeconfigs, type RawKubeconfig } from '../../../facts/probes/kubeconfigs.ts';
import { known, unknown, type Fact } from '../../../plan/fact.ts';
import { answersOf, namesOf } from './ask-servers.ts';
import type {
  AuditFacts,
  BalancerFact,
  JoinFileFact,
  KubeconfigView,
  MachineCertificate,
  PathFact,
} from './audit-facts.ts';
import type { InspectRequest } from './inspect-request.ts';
import { sectionReader, type Discovered } from './parse-discovered.ts';

type Inspected = Omit<AuditFacts, keyof Discovered>;

/** Facts from the answer to `inspectScript`. Throws a plain error if the text is not such an answer. */
export function parseInspected(answer: string, request: InspectRequest): Inspected {
  const of = sectionReader(answer);
  const pems = parseCertificates(of('certificates'));
  const rawKubeconfigs = parseKubeconfigs(of('kubeconfigs'));
  const authorities = distinctCertificates([
    ...pems.flatMap(([, found]) => found),
    ...rawKubeconfigs.flatMap(([, { authorities: found }]) => found),
  ]);
  const servers = linesOf(of('servers')).map((line) => fieldsOf(line, 3));
  return {
    certificates: Object.fromEntries(
      pems.flatMap(([path, [first]]) => (first === undefined ? [] : [[path, machineCertificate(first, authorities)]])),
    ),
    directories: listings(linesOf(of('directories'))),
    publicKeys: Object.fromEntries(blocksOf(of('keys')).map(publicKeyEntry)),
    kubeconfigs: Object.fromEntries(rawKubeconfigs.map(([path, raw]) => [path, kubeconfigView(raw, authorities)])),
    files: pathFacts(request.files, linesOf(of('files'))),
    environmentFiles: Object.fromEntries(
      blocksOf(of('environment')).map(([path, block]) => [path, linesOf(block).flatMap(environmentLine)]),
    ),
    balancers: blocksOf(of('balancers')).map(balancerOf),
    joinFiles: blocksOf(of('joins')).map(joinFileOf),
    names: namesOf(servers),
    answers: answersOf(servers),
  };
}

function kubeconfigView(raw: RawKubeconfig, all: readonly RawCertificate[]): KubeconfigView {
  const { clientCertificate: _plain, ...fact } = kubeconfigFact(raw);
  return {
    ...fact,
    line: raw.server.line,
    tlsServerName: raw.tlsServerName,
    skipsVerification: raw.skipsVerification,
    authorities: raw.authorities.map(({ fingerprint }) => fingerprint),
    ...(raw.client !== undefined && { clientCertificate: machineCertificate(raw.client, all) }),
  };
}

function listings(lines: readonly string[]): Readonly<Record<string, readonly string[]>> {
  const found: Record<string, string[]> = {};
  for (const line of lines) {
    const [directory = '', name = ''] = fieldsOf(line, 2);
    (found[directory] ??= []).push(name);
  }
  return found;
}

const KEY_WORDS: Readonly<Record<string, string>> = {
  absent: 'the file does not exist',
  unreadable: 'it contains no key',
  'no-openssl': 'the machine has no openssl, which kubewright needs to read it',
};

const PUBLIC_KEY = /^-----BEGIN PUBLIC KEY-----\n([A-Za-z0-9+/=\n]+)-----END PUBLIC KEY-----\n$/;

function publicKeyEntry([path, block]: readonly [string, string]): readonly [string, Fact<string>] {
  const [, encoded] = PUBLIC_KEY.exec(block) ?? [];
  if (encoded === undefined) return [path, unknown(KEY_WORDS[block.trim()] ?? 'its answer is invalid')];
  return [path, known(createHash('sha256').update(Buffer.from(encoded, 'base64')).digest('hex'))];
}

function pathFacts(paths: readonly string[], lines: readonly string[]): Readonly<Record<string, PathFact>> {
  const facts: Record<string, PathFact> = Object.fromEntries(paths.map((path) => [path, { type: 'absent' }]));
  for (const line of lines) {
    const [kind = '', path = '', digest] = fieldsOf(line, 3);
    if (kind === 'file' || kind === 'directory' || kind === 'other') facts[path] = { type: kind };
    if (kind === 'digest' && digest !== undefined) facts[path] = { type: 'file', sha256: digest };
  }
  return facts;
}

function environmentLine(line: string): readonly LineSetting[] {
  const [, number = '', name = '', value = ''] = /^(\d+):(?:export )?([A-Z0-9_]+)=(.*)$/.exec(line) ?? [];
  return name === '' ? [] : [{ name, value: value.trim().replace(/^["'](.*)["']$/, '$1'), line: Number(number) }];
}

/** haproxy: `server NAME HOST:PORT ...`; nginx: `server HOST:PORT;`. */
function balancerOf([name, block]: readonly [string, string]): BalancerFact {
  const [program = '', path = ''] = fieldsOf(name, 2);
  const upstreams = linesOf(block).flatMap((line) => {
    const [, number = '', words = ''] = /^(\d+): *server (.*)$/.exec(line) ?? [];
    const address = words.replace(/;.*$/, '').split(' ')[program === 'haproxy' ? 1 : 0] ?? '';
    return /^(?:[\w.-]+|\[[0-9a-fA-F:]+\]):\d+$/.test(address) ? [{ text: address, line: Number(number) }] : [];
  });
  return { program, path, upstreams };
}

function joinFileOf([path, block]: readonly [string, string]): JoinFileFact {
  const entries = linesOf(block).map(keyedLine);
  const find = (key: string): LineText | undefined => {
    const entry = entries.find((candidate) => candidate.key === key);
    return entry && { text: entry.value, line: entry.line };
  };
  const skips = find('unsafeSkipCAVerification');
  return { path, endpoint: find('apiServerEndpoint'), skipsVerification: skips?.text === 'true' ? skips : undefined };
}

/** Removes duplicate certificates. */
function distinctCertificates(certificates: readonly RawCertificate[]): readonly RawCertificate[] {
  return [...new Map(certificates.map((each) => [each.fingerprint, each])).values()];
}

/** The fields of a certificate that an audit keeps. `others` are all certificates found with it. */
function machineCertificate(raw: RawCertificate, others: readonly RawCertificate[]): MachineCertificate {
  const { certificate } = raw;
  return {
    ...certificateFact(raw),
    notBefore: new Date(certificate.validFrom).toISOString(),
    isCA: certificate.ca,
    publicKey: createHash('sha256')
      .update(certificate.publicKey.export({ type: 'spki', format: 'der' }))
      .digest('hex'),
    signedBy: [...new Set(others.filter((other) => isSigner(other, raw)).map((other) => other.fingerprint))].sort(),
  };
}

/**
 * A self-signed certificate without extensions, such as etcd's from openssl, can also sign.
 * It does not matter whether it says that it is a CA.
 */
function isSigner(candidate: RawCertificate, { issuer, certificate }: RawCertificate): boolean {
  try {
    return candidate.subject === issuer && certificate.verify(candidate.certificate.publicKey);
  } catch {
    return false;
  }
}
