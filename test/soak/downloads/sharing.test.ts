import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { uplinkOf } from '../../../scripts/bench/uplink.ts';
import { pollUntil } from '../../../src/util/poll.ts';
import { kubewright, mustKubewright, startKubewright, type Ended } from '../../lab-support/kubewright.ts';
import { ask, askEach, linesOf, read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { SHARING_LAB, clearLab, raiseLab, writeClusterFile, type Machine } from '../../lab-support/test-lab.ts';

const SHARE = '/run/kubewright-share';
/** What sharing leaves on a machine, if it leaves anything. */
const LEFT = `ls -d ${SHARE} /run/kubewright/share \
/run/systemd/system/kubewright-share* /var/tmp/systemd-private-kubewright-* 2> /dev/null
systemctl list-units --all --plain --no-legend 'kubewright-share*' | cut -d' ' -f1`;
/** Programs whose bytes are not those of their digest. */
const WRONG =
  'cd /usr/local/lib/kubewright/store && for file in */*; do ' +
  `[ "$(sha256sum < "$file" | cut -d' ' -f1)" = "\${file%%/*}" ] || echo "$file"; done`;
const SETTLED_MS = 60_000;

describe('nodes that share files', () => {
  const clusterFile = join(scratchDirectory(), 'cluster.yaml');
  let machines: readonly Machine[] = [];

  beforeAll(() => mustKubewright(['artifacts', 'ensure', '--source', 'go']));
  beforeEach(async () => {
    await clearLab(SHARING_LAB);
    machines = await raiseLab(SHARING_LAB);
    await writeClusterFile(SHARING_LAB.name, clusterFile);
  });
  afterAll(() => clearLab(SHARING_LAB));

  const apply = (): Promise<Ended> => kubewright(['apply', '--yes', '--source', 'go', '-f', clusterFile]);
  const left = async (): Promise<readonly string[]> =>
    [...(await askEach(machines, (machine) => ask(machine, LEFT)))].flatMap(([name, { stdout }]) =>
      linesOf(stdout).map((line) => `${name}: ${line}`),
    );
  const cleanEverywhere = async (): Promise<void> => {
    await expect.poll(left, { timeout: SETTLED_MS, interval: 1000 }).toEqual([]);
  };

  it('get each file from the workstation only once', async () => {
    const { exitCode, stdout, stderr } = await apply();
    expect(exitCode, `${stdout.slice(-3000)}\n${stderr}`).toBe(0);
    expect(stdout).not.toContain('could not download files from other nodes');
    expect((await uplinkOf(SHARING_LAB.name)).sentBytes()).toBeLessThan(350e6);
    await cleanEverywhere();
  });

  it('finish although one sends wrong bytes, one hangs and one dies while it serves', async () => {
    await (await uplinkOf(SHARING_LAB.name)).limit(100);
    const machine = (name: string): Machine => machines.find((each) => each.name === name)!;
    const lines: string[] = [];
    const { ended } = startKubewright(['apply', '--yes', '--source', 'go', '-f', clusterFile], {
      onLine: (line) => lines.push(line),
    });
    const copyOn = (name: string): Promise<unknown> =>
      pollUntil(
        async () =>
          (await ask(machine(name), `ls ${SHARE}/files/ | grep -qxE '[0-9a-f]{64}'`)).exitCode === 0 ? true : undefined,
        {
          what: `${name} to have a copy`,
          deadlineMs: 300_000,
        },
      );
    // Only whole copies. The node itself drops an unfinished one that has grown, and then keeps no more.
    // Without nocreat, dd makes new files while the node removes the folder, which then stays.
    const spoil =
      `while [ -d ${SHARE} ]; do for file in ${SHARE}/files/*[0-9a-f]; do ` +
      'printf wrong | dd of="$file" bs=1 seek=99 conv=nocreat,notrunc; done; sleep 0.1; done > /dev/null 2>&1 &';
    await copyOn('cp-1');
    await read(machine('cp-1'), spoil);
    await pollUntil(async () => lines.find((line) => line.includes('cp-1 sent wrong bytes to ')), {
      what: 'the warning about wrong bytes',
      deadlineMs: SETTLED_MS,
      everyMs: 100,
    });
    await read(machine('cp-2'), `until [ -e ${SHARE}/server ]; do sleep 0.1; done; echo 'sleep 600' > ${SHARE}/server`);
    // These send only a part, so that the first one that is asked still serves when it loses its power.
    const slow =
      `until [ -e ${SHARE}/server ]; do sleep 0.1; done; cp ${SHARE}/server /root/server; ` +
      `sed -i 's|^exec cat \\(.*\\)|head -c 1000 \\1; exec sleep 599|' ${SHARE}/server`;
    const workers = machines.filter(({ role }) => role === 'worker');
    await askEach(workers, (each) => read(each, slow));
    const serving = async () =>
      [...(await askEach(workers, (each) => ask(each, "pgrep -xf 'sleep 599'")))].find(
        ([, { exitCode }]) => exitCode === 0,
      )?.[0];
    const victim = await pollUntil(serving, { what: 'a worker to serve another node', deadlineMs: 300_000 });
    await mustKubewright(['lab', 'cut', `${SHARING_LAB.name}/${victim}`]);
    const others = machines.filter(({ name }) => name !== victim);
    await askEach(others, (each) => read(each, `[ ! -e /root/server ] || cat /root/server > ${SHARE}/server`));
    const first = await ended;
    console.log(first.stdout.match(/^.*(wrong bytes|other nodes|failed).*$/gm)?.join('\n'));
    const joined = await read(machine('cp-1'), 'kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes -o name');
    expect(joined).toBe(others.map(({ name }) => `node/${name}\n`).join(''));
    await mustKubewright(['lab', 'start', `${SHARING_LAB.name}/${victim}`]);
    const { exitCode, stdout, stderr } = await apply();
    expect(exitCode, `${stdout.slice(-3000)}\n${stderr}`).toBe(0);
    expect([...(await askEach(machines, (each) => read(each, WRONG))).values()].join('')).toBe('');
    await cleanEverywhere();
  });
});
