import { command, quote } from '../../../shell/quote.ts';
import { limitWord } from '../../../shell/time-limit.ts';
import { hostOfServer } from '../../../facts/machine/addresses.ts';
import type { ComponentSource } from '../../../facts/machine/components.ts';
import { pathsOf } from '../../../facts/machine/machine-paths.ts';

const CONNECT_SECONDS = 3;
const ANSWER_SECONDS = 5;
/** kubeadm writes this name into every API server's certificate, and no kubelet's certificate contains it. */
const SERVER_NAME = 'kubernetes';

/**
 * Shell that prints which of these API servers (`https://ADDRESS:PORT`) have a certificate from the CA of its machine.
 * Any answer over TLS is enough.
 */
export function confirmServersScript(machine: ComponentSource, servers: readonly string[]): string {
  const { clusterCa } = pathsOf(machine);
  const asked = servers.map((server) => {
    const port = /:(\d+)$/.exec(server)?.[1] ?? '443';
    const host = hostOfServer(server);
    const place = `${SERVER_NAME}:443:${host.includes(':') ? `[${host}]` : host}:${port}`;
    const curl = [
      'curl',
      '-s',
      '--noproxy',
      '*',
      '--connect-timeout',
      limitWord(CONNECT_SECONDS),
      '-m',
      limitWord(ANSWER_SECONDS),
      '--cacert',
      clusterCa,
      '--connect-to',
      place,
    ];
    return (
      `${command(...curl, '-o', '/dev/null', `https://${SERVER_NAME}/version`)} 2>/dev/null </dev/null && ` +
      `echo ${quote(server)}`
    );
  });
  return ['export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', ...asked, 'true'].join(
    '\n',
  );
}
