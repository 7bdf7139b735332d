import type { VNode } from 'preact';
import type { StatusJson } from '../../contract/status.ts';
import { Card, Mark, sentence, Table, type Tone } from '../parts/surfaces.tsx';

type Addons = NonNullable<StatusJson['addons']>;

const TONES: Readonly<Record<Addons[number]['state'], Tone>> = {
  healthy: 'good',
  unhealthy: 'bad',
  unfinished: 'warn',
  absent: 'warn',
  'handed-over': 'quiet',
  unknown: 'quiet',
};

export function AddonsCard({ addons }: { readonly addons: Addons }): VNode | null {
  return addons.length === 0 ? null : (
    <Card title="Add-ons">
      <Table columns={['Add-on', 'State', 'Namespace', 'Version']}>
        {addons.map(({ name, type, namespace, version, inFile, state, problems }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>
              <Mark tone={TONES[state]}>
                {sentence(state.replace('-', ' '))}
                <span class="muted wraps">
                  {[...(inFile ? [] : ['not in the cluster file']), ...problems].map((words) => ` · ${words}`)}
                </span>
              </Mark>
            </td>
            <td class="muted">{namespace}</td>
            <td class="mono">{type === 'chart' ? version : <span class="muted">manifests</span>}</td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
