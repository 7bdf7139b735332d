import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { pollUntil } from '../../../src/util/poll.ts';
import { installPackage } from '../../lab-support/debian-packages.ts';
import { mustKubewright } from '../../lab-support/kubewright.ts';
import { ask, read } from '../../lab-support/on-machine.ts';
import { scratchDirectory } from '../../lab-support/scratch-directory.ts';
import { clearLab, raiseLab, writeClusterFile, type Machine, type TestLab } from '../../lab-support/test-lab.ts';

const LAB: TestLab = { name: 'kwmetrics', subnet: '10.88.193.0/24', controlPlanes: 3, workers: 1 };
const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
const TOKEN = `${KUBECTL} create serviceaccount prometheus > /dev/null
${KUBECTL} create clusterrolebinding prometheus \
--clusterrole system:monitoring --serviceaccount default:prometheus > /dev/null
${KUBECTL} create token prometheus --duration 2h`;

const directory = scratchDirectory();
const clusterFile = join(directory, 'cluster.yaml');
let machines: readonly Machine[] = [];
let worker: Machine;

function targets(port: number, role?: Machine['role']): readonly string[] {
  return machines
    .filter((machine) => role === undefined || machine.role === role)
    .map(({ address }) => `${address}:${port}`);
}

const withLogin = (): readonly string[] => [...targets(10_257, 'control-plane'), ...targets(10_259, 'control-plane')];
const withoutLogin = (): readonly string[] => [...targets(2381, 'control-plane'), ...targets(10_249)];

/** Waits until Prometheus has this value of `up` for every target. */
async function untilAll(up: 0 | 1): Promise<void> {
  const wanted = [...withLogin(), ...withoutLogin()];
  let late = wanted;
  const look = async (): Promise<true | undefined> => {
    const { exitCode, stdout } = await ask(worker, `curl -fsS 'http://127.0.0.1:9090/api/v1/query?query=up==${up}'`);
    const found =
      exitCode === 0
        ? (JSON.parse(stdout) as { data: { result: { metric: { instance: string } }[] } }).data.result
        : [];
    late = wanted.filter((target) => !found.some(({ metric }) => metric.instance === target));
    return late.length === 0 ? true : undefined;
  };
  await pollUntil(look, { what: `up == ${up} for all targets`, deadlineMs: 90_000, everyMs: 2000, why: () => late });
}

beforeAll(async () => {
  await clearLab(LAB);
  machines = await raiseLab(LAB);
  worker = machines.find(({ role }) => role === 'worker')!;
  await writeClusterFile(LAB.name, clusterFile, {}, { monitoring: { exposeMetrics: true } });
  await mustKubewright(['apply', '--yes', '--source', 'go', '-f', clusterFile]);
  await installPackage(worker, 'prometheus', directory);
  const credentials = (await read(machines[0]!, TOKEN)).trim();
  const jobs = [
    {
      job_name: 'login',
      scheme: 'https',
      authorization: { credentials },
      tls_config: { insecure_skip_verify: true },
      static_configs: [{ targets: withLogin() }],
    },
    { job_name: 'open', static_configs: [{ targets: withoutLogin() }] },
  ];
  const config = JSON.stringify({ global: { scrape_interval: '5s' }, scrape_configs: jobs });
  await read(worker, `cat > /etc/prometheus/prometheus.yml <<'END'\n${config}\nEND\nsystemctl restart prometheus`, {
    isSecret: true,
  });
});

afterAll(() => clearLab(LAB));

it('lets Prometheus scrape the four components on every node', () => expect(untilAll(1)).resolves.toBeUndefined());

it('asks for a login at the scheduler and the controller manager', async () => {
  for (const target of withLogin())
    expect(await read(worker, `curl -sk -o /dev/null -w '%{http_code}' https://${target}/metrics`), target).toBe('403');
});

it('closes the ports again, and the components stay healthy', async () => {
  await writeClusterFile(LAB.name, clusterFile);
  await mustKubewright(['apply', '--yes', '-f', clusterFile]);
  await untilAll(0);
  const pods = `${KUBECTL} -n kube-system wait pods --selector tier=control-plane --for condition=Ready --timeout 90s`;
  expect((await ask(machines[0]!, pods)).exitCode).toBe(0);
});
