import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { CertificateListJson } from '../../contract/certificate-list.ts';
import type { ReportJson } from '../../contract/report.ts';
import type { StatusNodeJson } from '../../contract/status.ts';
import { count } from '../../util/count.ts';
import { megabytes } from '../../util/megabytes.ts';
import type { Look } from '../data/answers.ts';
import { Arrows } from '../parts/arrows.tsx';
import { Drawer } from '../parts/drawer.tsx';
import { FindingList } from '../parts/finding-list.tsx';
import { useFilter, useFirst } from '../parts/long-lists.tsx';
import { Age } from '../parts/look-state.tsx';
import { Card, Mark, Meter, Shown, Table } from '../parts/surfaces.tsx';
import { CertificatesCard } from './certificates-card.tsx';
import type { NodeHealth } from './node-health.ts';

/** A larger cluster also gets a map, and lists its troubled nodes first. */
const FIRST_ROWS = 15;
const URGENCY = ['bad', 'warn', 'quiet', 'good'];
const ROLES = { 'control-plane': 'Control plane', worker: 'Worker' } as const;

interface Props {
  readonly nodes: readonly NodeHealth[];
  readonly findings: Look<ReportJson>;
  readonly certificates: Look<CertificateListJson>;
}

export function NodesCard({ nodes, findings, certificates }: Props): VNode {
  const [chosen, choose] = useState<string | undefined>(undefined);
  const { field, matches } = useFilter('Filter nodes');
  const isLarge = nodes.length > FIRST_ROWS;
  const ordered = isLarge ? nodes.toSorted((a, b) => URGENCY.indexOf(a.tone) - URGENCY.indexOf(b.tone)) : nodes;
  const found = ordered.filter(({ node, words }) =>
    matches([
      node.name,
      node.role,
      node.address ?? '',
      ...words,
      ...node.components.map(({ version = '' }) => version),
    ]),
  );
  const { shown, more } = useFirst(found, FIRST_ROWS);
  const open = nodes.find(({ node }) => node.name === chosen);
  return (
    <Card title="Nodes" tools={field}>
      {isLarge && (
        // The table has the same for the keyboard and for screen readers.
        <div class="node-map" aria-hidden="true">
          {nodes.map(({ node: { name }, tone, words }) => (
            <i key={name} class={tone} title={`${name}: ${words.join(', ')}`} onClick={() => choose(name)} />
          ))}
        </div>
      )}
      <Arrows between="nodes">
        <Table columns={['Node', 'State', 'Role', 'Address', 'Version', 'Components']}>
          {shown.map((health, index) => (
            <NodeRow
              key={health.node.name}
              health={health}
              isFirst={index === 0}
              onChoose={() => choose(health.node.name)}
            />
          ))}
        </Table>
      </Arrows>
      {found.length === 0 && <p class="empty">No node matches</p>}
      {more}
      {open && (
        <NodeDrawer health={open} findings={findings} certificates={certificates} onClose={() => choose(undefined)} />
      )}
    </Card>
  );
}

function NodeRow({
  health,
  isFirst,
  onChoose,
}: {
  readonly health: NodeHealth;
  readonly isFirst: boolean;
  readonly onChoose: () => void;
}): VNode {
  const { name, role, address, components } = health.node;
  return (
    <tr data-row class="opens" onClick={onChoose}>
      <th scope="row">
        <button type="button" class="link" tabIndex={isFirst ? 0 : -1}>
          {name}
        </button>
      </th>
      <td>
        <State health={health} />
      </td>
      <td class="muted">{ROLES[role]}</td>
      <td class="mono">{address}</td>
      <td class="mono">{components.find((component) => component.name === 'kubelet')?.version}</td>
      <td>
        <Components components={components} />
      </td>
    </tr>
  );
}

function State({ health: { tone, words } }: { readonly health: NodeHealth }): VNode {
  const [state, ...causes] = words;
  return (
    <Mark tone={tone}>
      {state}
      {causes.length > 0 && <span class="muted wraps"> · {causes.join(', ')}</span>}
    </Mark>
  );
}

type Component = StatusNodeJson['components'][number];

const standingOf = ({ running }: Component) =>
  running === null
    ? (['quiet', 'Unknown'] as const)
    : running
      ? (['good', 'Running'] as const)
      : (['bad', 'Stopped'] as const);

function Components({ components }: Pick<StatusNodeJson, 'components'>): VNode {
  const isSeen = components.some(({ running }) => running !== null);
  return (
    <span class="pips">
      {components.map((component) => (
        <i
          key={component.name}
          class={standingOf(component)[0]}
          title={`${component.name} ${component.version ?? ''}: ${standingOf(component)[1]}`}
        />
      ))}
      <span class="muted">
        {isSeen ? `${components.filter(({ running }) => running).length} of ${components.length} running` : 'unknown'}
      </span>
    </span>
  );
}

function NodeDrawer({
  health,
  findings,
  certificates,
  onClose,
}: Omit<Props, 'nodes'> & { readonly health: NodeHealth; readonly onClose: () => void }): VNode {
  const { name, role, address = '', components } = health.node;
  const own = findings.value?.findings.filter(({ node }) => node === name) ?? [];
  return (
    <Drawer title={name} subtitle={`${role} ${address}`} onClose={onClose}>
      <State health={health} />
      {own.length > 0 && (
        <Shown answer={findings}>
          <Card title="Findings" tools={<Age answer={findings} />}>
            <FindingList report={{ findings: own, unknown: [] }} />
          </Card>
        </Shown>
      )}
      <ResourcesCard resources={health.node.resources} />
      <Card title="Components">
        <Table columns={['Component', 'State', 'Version']}>
          {components.map((component) => (
            <tr key={component.name}>
              <th scope="row">{component.name}</th>
              <td>
                <Mark tone={standingOf(component)[0]}>{standingOf(component)[1]}</Mark>
              </td>
              <td class="mono">{component.version}</td>
            </tr>
          ))}
        </Table>
      </Card>
      <CertificatesCard look={certificates} node={name} />
    </Drawer>
  );
}

const GIGABYTE = 1e9;

const sizeWords = (bytes: number): string =>
  bytes < GIGABYTE ? megabytes(bytes) : `${(bytes / GIGABYTE).toFixed(1)} GB`;

interface Use {
  readonly name: string;
  readonly share?: number;
  readonly words: string;
}

function spaceUse(name: string, sizeBytes: number, freeBytes: number): Use {
  const usedBytes = Math.max(0, sizeBytes - freeBytes);
  return {
    name,
    share: usedBytes / Math.max(1, sizeBytes),
    words: `${sizeWords(usedBytes)} of ${sizeWords(sizeBytes)}`,
  };
}

function ResourcesCard({ resources }: Pick<StatusNodeJson, 'resources'>): VNode | null {
  if (resources === undefined) return null;
  const { system, kernel, architecture, cpus, load, memoryBytes, freeMemoryBytes, pods, disks } = resources;
  const uses: readonly Use[] = [
    { name: 'Processor', share: load / cpus, words: `load ${load.toFixed(2)} on ${count(cpus, 'core')}` },
    spaceUse('Memory', memoryBytes, freeMemoryBytes),
    ...disks.map(({ mountPoint, sizeBytes, freeBytes }) => spaceUse(`Disk ${mountPoint}`, sizeBytes, freeBytes)),
    { name: 'Pods', words: String(pods) },
    { name: 'System', words: `${system}, kernel ${kernel}, ${architecture}` },
  ];
  return (
    <Card title="Resources">
      <Table columns={['Resource', 'In use']}>
        {uses.map(({ name, share, words }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td class="wraps">
              {share !== undefined && <Meter share={share} />}
              {words}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
