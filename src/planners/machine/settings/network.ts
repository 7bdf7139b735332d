import { KUBE_VIP_MANIFEST } from '../../../facts/adoption/kube-vip.ts';
import { API_SERVER_PORT } from '../../../model/cluster.ts';
import { CONFIG_DIR } from '../../../shell/remote-paths.ts';
import { differenceOf } from '../../changes/changed-key.ts';
import { actionAt, exists, hiddenFile, textAt } from './member.ts';
import type { NodeSetting } from './node-setting.ts';

/** Values in the static pod of kube-vip. */
export const kubeVip: NodeSetting = {
  keys: { 'endpoint.kubeVip': 'applied', kubeVip: 'applied' },
  effect: 'changes the static pod of kube-vip',
  actions: 'elsewhere',
  revealed: (member) => hiddenFile(member, 'spec.endpoint.kubeVip', KUBE_VIP_MANIFEST),
  check: 'drift',
};

/** `programActions` installs them with the other binaries. */
export const cniPrograms: NodeSetting = {
  keys: { 'network.cniPrograms': 'applied' },
  effect: 'installs the missing binaries',
  actions: 'elsewhere',
  revealed(member) {
    const programs = member.wide.network.cniPrograms ?? [];
    const isNew = (path: string): boolean => actionAt(member, path) !== undefined && !exists(member, path);
    const present = programs.filter((name) => !isNew(`/opt/cni/bin/${name}`));
    return differenceOf('spec.network.cniPrograms', present, programs);
  },
  check: 'drift',
};

/** A value in the file of the API proxy. */
export const workerPort: NodeSetting = {
  keys: { 'endpoint.workerPort': 'applied' },
  effect: 'changes the ports of the API proxy',
  actions: 'elsewhere',
  revealed(member) {
    const text = member.node.role === 'worker' ? textAt(member, `${CONFIG_DIR}/api-proxy.cfg`) : '';
    const port = text.includes(`  bind 127.0.0.1:${API_SERVER_PORT}\n`) ? API_SERVER_PORT : undefined;
    return text === '' ? [] : differenceOf('spec.endpoint.workerPort', port, member.wide.endpoint.workerPort);
  },
  check: 'drift',
};
