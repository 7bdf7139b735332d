import { loginOf } from '../app/kubeconfigs/login-flags.ts';
import type { Verbs } from '../app/verbs.ts';
import type { Cluster, Kubeconfig, KubeconfigOptions } from './api.ts';
import { call } from './call.ts';
import { KUBECONFIG_FORMS } from './check-arguments.ts';
import { openCluster } from './clusters.ts';

export function kubeconfig(verbs: Verbs, cluster: Cluster, options: KubeconfigOptions = {}): Promise<Kubeconfig> {
  return call(
    options,
    async (running) => {
      const { user, groups, ttl, direct } = options;
      const login = loginOf({ user, group: groups, ttl });
      const { findApi, withLogin } = await verbs.kubeconfig();
      await using open = await openCluster(verbs, cluster, running, 'look');
      const request = { cluster: open.loaded.cluster, fleet: open.fleet, signal: running.signal, isDirect: direct };
      const { fromWorkstation } = await import('../app/kubeconfigs/from-workstation.ts');
      const way = await fromWorkstation(await findApi(request), { ...request, tryTls: open.tryTls });
      const { unreachable } = way;
      const { text, entries, expires } = await withLogin(way, login, request);
      return { text, server: entries.cluster.server, expires, ...(unreachable !== undefined && { unreachable }) };
    },
    KUBECONFIG_FORMS,
  );
}
