import type { VNode } from 'preact';
import type { CertificateJson, CertificateListJson } from '../../contract/certificate-list.ts';
import { groupsOf } from '../../render/findings.ts';
import { count } from '../../util/count.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { Look } from '../data/answers.ts';
import { useFirst } from '../parts/long-lists.tsx';
import { Age, Awaited } from '../parts/look-state.tsx';
import { Card, Mark, Shown, Table } from '../parts/surfaces.tsx';
import { toneOfExpiry } from './node-health.ts';

interface Props {
  readonly look: Look<CertificateListJson>;
  /** Default: all nodes. */
  readonly node?: string;
}

export function CertificatesCard({ look, node }: Props): VNode {
  const own = <T extends { readonly node?: string | undefined }>(all: readonly T[] = []): readonly T[] =>
    node === undefined ? all : all.filter((each) => each.node === node);
  const certificates = own(look.value?.certificates);
  const unseen = own(look.value?.unknown);
  return (
    <Shown answer={look}>
      <Card title="Certificates" tools={<Age answer={look} />}>
        {unseen.length > 0 && (
          <p class="line">
            <Mark tone="warn">This list lacks {nodesOf(unseen)}, which did not answer</Mark>
          </p>
        )}
        {groupsOf(own(look.value?.damaged), ({ path }) => [path]).map((group) => (
          <p key={group[0].path} class="line">
            <Mark tone="bad">{`${group[0].path} cannot be read on ${nodesOf(group)}`}</Mark>
          </p>
        ))}
        {look.value === undefined ? (
          <Awaited look={look} waiting="reading the certificates" />
        ) : certificates.length > 0 ? (
          <CertificateTable certificates={certificates} />
        ) : (
          unseen.length === 0 && <p class="line muted">No certificate was found.</p>
        )}
      </Card>
    </Shown>
  );
}

const nodesOf = (entries: readonly { readonly node?: string | undefined }[]): string =>
  nameRanges(entries.flatMap(({ node }) => node ?? []));

/** In UTC, as in `kubewright certs`. */
const dayOf = (time: string): string => time.replace(/T.*/, '');

/** Nodes whose file expires on the same day share a row. */
function CertificateTable({ certificates }: { readonly certificates: readonly CertificateJson[] }): VNode {
  const { shown, more } = useFirst(
    groupsOf(certificates, ({ path, notAfter, daysLeft, startsAt }) => [path, dayOf(notAfter), daysLeft, startsAt]),
    6,
  );
  return (
    <>
      <Table columns={['File', 'Nodes', 'Expires', 'Left']}>
        {shown.map((group) => {
          const [{ path, subject, notAfter, daysLeft, startsAt }] = group;
          return (
            <tr key={`${path} ${notAfter} ${daysLeft} ${startsAt ?? ''}`}>
              <th scope="row" class="mono wraps" title={`${path}\n${subject}`}>
                {path.replace(/^\/etc\/kubernetes\/|^\/var\/lib\/kubelet\/pki\//, '')}
              </th>
              <td class="muted wraps">{nodesOf(group)}</td>
              <td title={notAfter}>{dayOf(notAfter)}</td>
              <td>
                {startsAt === undefined ? (
                  <Mark tone={toneOfExpiry(daysLeft)}>{daysLeft < 0 ? 'Expired' : count(daysLeft, 'day')}</Mark>
                ) : (
                  <Mark tone="bad">Not valid yet</Mark>
                )}
              </td>
            </tr>
          );
        })}
      </Table>
      {more}
    </>
  );
}
