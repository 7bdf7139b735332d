import type { SimMember } from './sim-cluster.ts';

const text = (value: string): string => Buffer.from(value).toString('base64');

export interface BeforeUpgrade {
  readonly freeMebibytes: number;
  /** Lines of the API server's metric. */
  readonly apis: readonly string[];
}

const memberJson = ({ id, name, peerURL, isLearner }: SimMember): string =>
  `{"ID":${BigInt(`0x${id}`)},${JSON.stringify({ name, peerURLs: [peerURL], isLearner }).slice(1)}`;

/** The answer before and during an upgrade. `members` is undefined if no etcd runs on the node. */
export function encodeUpgrade(
  { freeMebibytes, apis }: BeforeUpgrade,
  members: readonly SimMember[] | undefined,
): string {
  const sections = {
    space: `${freeMebibytes * 1024}|/\n`.repeat(2),
    etcd: '20480\n',
    apis: [...apis, 'exit 0\n'].join('\n'),
    clients: '',
    ...(members && { members: `{"members":[${members.map(memberJson).join(',')}]}` }),
  };
  return JSON.stringify(
    Object.fromEntries(
      Object.entries(sections).flatMap(([name, value]) => [[name, text(value)] as const, [`${name}.exit`, 0] as const]),
    ),
  );
}
