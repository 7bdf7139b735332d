import { describe, expect, it } from 'vitest';
import type { MergeResult } from '../../app/kubeconfigs/merge-kubeconfig.ts';
import { AppError } from '../../errors/app-error.ts';
import { runOnBench } from '../testing/cli-bench.ts';
import { plannedWorld } from '../testing/planned-cluster.ts';
import type { FakeVerb, FakeVerbs } from '../../app/testing/fake-verbs.ts';
import { demoCluster } from '../../app/testing/demo-cluster.ts';

const entries = {
  name: 'demo',
  cluster: {
    server: 'https://10.0.0.12:6443',
    'tls-server-name': 'api.demo.kubewright.internal',
    'certificate-authority-data': 'Y2E=',
  },
  user: { 'client-certificate-data': 'Y2VydA==', 'client-key-data': 'a2V5' },
};

const TEXT = 'server: https://10.0.0.12:6443\n';
const EXPIRY = "the administrator's certificate expires at 1970-01-01T00:00:00Z. It allows everything in the cluster\n";

/** A control plane that answers, and files that record what is written. */
function bench(merged: Partial<MergeResult> = {}): { readonly written: unknown[]; readonly verbs: FakeVerbs } {
  const written: unknown[] = [];
  const kubeconfig: FakeVerb<'kubeconfig'> = async () => ({
    findApi: async () => ({ node: 'cp-2', through: 'cp-2', entries }),
    withLogin: async (way, wish) => ({
      ...way,
      entries: { ...entries, ...way.entries, ...(wish && { isIssued: true }) },
      text: wish === undefined ? `server: ${way.entries.cluster.server}\n` : JSON.stringify(wish),
      expires: new Date(0),
    }),
    checkKubeconfigPath: async (path) => {
      if (path.startsWith('/nowhere')) throw new AppError('local-file', `cannot be written to ${path}`);
    },
    writeKubeconfig: async (path, text) => void written.push([path, text]),
    mergeKubeconfig: async (own, { path = '/home/ops/.kube/config', context = own.name }) => {
      written.push([path, context]);
      return { path, context, backup: undefined, currentContext: context, ...merged };
    },
  });
  return { written, verbs: { ...plannedWorld().verbs, kubeconfig } };
}

describe('kubeconfig', () => {
  it('goes to stdout, alone, and says when it expires', async () => {
    expect(await runOnBench(['kubeconfig'], { verbs: bench().verbs })).toMatchObject({
      exitCode: 0,
      stdout: TEXT,
      stderr: EXPIRY,
    });
  });

  it('has the login that the flags ask for, and says when it expires', async () => {
    const { stdout, stderr } = await runOnBench(
      ['kubeconfig', '--user', 'alice', '--group', 'a', '--group', 'b', '--ttl', '10m'],
      { verbs: bench().verbs },
    );
    expect(JSON.parse(stdout)).toEqual({ user: 'alice', groups: ['a', 'b'], seconds: 600 });
    expect(stderr).toContain('expires at 1970-01-01T00:00:00Z');
  });

  it('goes to a file, and says what to do with it', async () => {
    const { written, verbs } = bench();
    const { stdout, stderr } = await runOnBench(['kubeconfig', '--out', 'admin.conf'], { verbs });
    expect(written).toEqual([['admin.conf', TEXT]]);
    expect({ stdout, stderr }).toMatchInlineSnapshot(`
      {
        "stderr": "the administrator's certificate expires at 1970-01-01T00:00:00Z. It allows everything in the cluster
      wrote admin.conf, which reaches the cluster through cp-2; next: kubectl --kubeconfig admin.conf get nodes
      ",
        "stdout": "",
      }
    `);
  });

  it('is refused for a file that cannot be written before any machine is asked', async () => {
    const { calls, verbs: opening } = plannedWorld();
    const run = await runOnBench(['kubeconfig', '--out', '/nowhere/x'], { verbs: { ...bench().verbs, ...opening } });
    expect({ exitCode: run.exitCode, calls }).toEqual({ exitCode: 2, calls: [] });
  });

  it("goes into a person's own, and says where the old one is", async () => {
    const { written, verbs } = bench({ backup: '/home/ops/.kube/config.before-kubewright', currentContext: 'work' });
    const { stdout, stderr } = await runOnBench(['kubeconfig', '--merge'], { verbs });
    expect(written).toEqual([['/home/ops/.kube/config', 'demo']]);
    expect({ stdout, stderr }).toMatchInlineSnapshot(`
      {
        "stderr": "the administrator's certificate expires at 1970-01-01T00:00:00Z. It allows everything in the cluster
      context demo in /home/ops/.kube/config reaches the cluster through cp-2
      copy of the old file: /home/ops/.kube/config.before-kubewright
      the current context stays work; next: kubectl --context demo get nodes
      ",
        "stdout": "",
      }
    `);
  });

  it('goes into a file that is named, under a name that is chosen', async () => {
    const { written, verbs } = bench();
    const { stderr } = await runOnBench(['kubeconfig', '--merge', 'all.conf', '--context', 'prod'], { verbs });
    expect(written).toEqual([['all.conf', 'prod']]);
    expect(stderr).toBe(
      `${EXPIRY}context prod in all.conf reaches the cluster through cp-2\nnext: kubectl --kubeconfig all.conf get nodes\n`,
    );
  });

  it.each([
    ['--out a --merge b', '--out and --merge cannot be used together'],
    ['--context prod', '--context needs --merge'],
  ])('refuses %s before anything is asked', async (flags, message) => {
    expect(await runOnBench(['kubeconfig', ...flags.split(' ')])).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(message) as string,
    });
  });
});

describe('an address that the workstation does not reach', () => {
  async function run(answering: string, ...flags: readonly string[]) {
    const { verbs } = bench();
    const loaded = await (await verbs.clusterFile!()).readClusterFile!();
    const sshOf = new Map(demoCluster.nodes.map(({ name }) => [name, { user: 'root', host: `${name}.example.com` }]));
    const { openFleet } = await verbs.openFleet!();
    const own: FakeVerbs = {
      clusterFile: async () => ({
        readClusterFile: async () => ({ ...loaded, cluster: { ...demoCluster, sshOf } }),
      }),
      openFleet: async () => ({
        openFleet: (...args) => ({
          ...openFleet!(...args),
          tryTls: async ({ url }) => (url === answering ? undefined : 'no answer'),
        }),
      }),
    };
    return runOnBench(['kubeconfig', ...flags], { verbs: { ...verbs, ...own } });
  }

  it('gives way to ssh.host', async () => {
    expect((await run('https://cp-2.example.com:6443')).stdout).toContain('server: https://cp-2.example.com:6443');
  });

  it('is reported, with the way through SSH', async () => {
    const { stderr } = await run('', '--out', 'admin.conf');
    expect(stderr).not.toContain('reaches the cluster');
    expect(stderr).toContain('kubewright tunnel -- kubectl get nodes');
    expect((await run('', '--tunnel', '--port', '9443')).stdout).toContain('server: https://127.0.0.1:9443');
  });
});
