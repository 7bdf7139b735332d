import { clusterKey } from '../../facts/keys.ts';
import { DISARM_SHELL } from '../../shell/etcd-shell.ts';
import type { Kind } from '../kind.ts';
import { withMembers } from '../predict.ts';

/** No member of etcd has the alarm NOSPACE. */
export interface EtcdAlarmAbsentAction {
  readonly kind: 'etcd-alarm-absent';
}

export const etcdAlarmAbsentKind: Kind<EtcdAlarmAbsentAction> = {
  words: () => 'disarm the alarm NOSPACE of etcd, so that it accepts changes again',
  details: () => ({ command: 'etcdctl alarm disarm' }),
  probes: () => [],
  progress: (_action, reading) => {
    const fact = reading.read(
      clusterKey(
        'alarm NOSPACE of etcd',
        ({ etcdMembers }) =>
          etcdMembers.state === 'known'
            ? etcdMembers.value.some(({ alarms = [] }) => alarms.includes('NOSPACE'))
              ? 'yes'
              : 'no'
            : 'unknown',
        String,
      ),
    );
    if (fact.state !== 'known' || fact.value === 'unknown') return 'unknown';
    return fact.value === 'yes' ? 'absent' : 'done';
  },
  script: () => ({ shell: DISARM_SHELL, inputs: [] }),
  predict: (_action, view) =>
    withMembers(view, ({ alarms = [], ...member }) => {
      const others = alarms.filter((alarm) => alarm !== 'NOSPACE');
      return { ...member, ...(others.length > 0 && { alarms: others }) };
    }),
};
