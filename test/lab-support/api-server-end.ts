import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

const [SCRIPT, RESULT] = ['/run/watch-api-server', '/run/api-server-end'];

/**
 * The time begins at the last look that saw the manifest, and ends at the first one without the process.
 * So it is never too short.
 */
const WATCH = `while read -r now _ < /proc/uptime; \
[ -e /etc/kubernetes/manifests/kube-apiserver.yaml ]; do began=$now; sleep 0.1; done
while [ -e "/proc/$1/exe" ]; do sleep 0.1; done
read -r now _ < /proc/uptime
echo "$began $now" > ${RESULT}`;

/**
 * Lets a control plane measure how long its API server runs after its manifest is removed.
 * The watch needs no connection.
 */
export async function watchApiServerEnd(machine: Machine): Promise<void> {
  await read(
    machine,
    `cat > ${SCRIPT} <<'END'\n${WATCH}\nEND\n` +
      `server=$(pidof -s kube-apiserver) && systemd-run --quiet --collect sh ${SCRIPT} "$server"`,
  );
}

/** What `watchApiServerEnd` has measured. Throws if the API server has not ended. */
export async function secondsToApiServerEnd(machine: Machine): Promise<number> {
  const [began = Number.NaN, ended = Number.NaN] = (await read(machine, `cat ${RESULT}`)).trim().split(' ').map(Number);
  return ended - began;
}
