import { DROP_INS_DIR, foreignDropIns, runtimeFile } from '../../facts/machine/runtime-config.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { complainOf } from '../rule.ts';
import { definePreflightRule } from './preflight-rule.ts';

/** As kubewright writes it into its drop-in. */
const DEFAULT_RUNTIME = /^default_runtime_name = "(.+)"$/m;

/** Only a warning, because a package or a pod may bring the drop-in later. */
export const runtimeUndefined = definePreflightRule({
  code: 'runtime-undefined',
  severity: 'warning',
  title: 'the default runtime of containerd is not defined',
  why: 'containerd does not serve the kubelet with such a setting, so the run would stop at this node',
  fix: 'correct containerd.defaultRuntime in the cluster file, or write the runtime under containerd.runtimes',
  judge: ({ nodes, snapshot }) =>
    nodes.flatMap(({ name: node, system }) => {
      const [host, config = ''] = [hostOfNode(snapshot, node), system?.containerdConfig];
      const wanted = DEFAULT_RUNTIME.exec(config)?.[1] ?? 'runc';
      if (wanted === 'runc' || host.state !== 'known') return [];
      const isDefined = [runtimeFile('', config.split('\n')), ...foreignDropIns(host.value)].some(({ runtimes }) =>
        runtimes.includes(wanted),
      );
      return isDefined
        ? []
        : complainOf([`the default runtime ${wanted} is neither in the cluster file nor in ${DROP_INS_DIR}`], { node });
    }),
});
