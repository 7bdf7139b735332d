import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { kubewright } from './kubewright.ts';
import { read } from './on-machine.ts';
import { SAVED_LAB, startSavedCluster, stopSavedCluster } from './saved-cluster.ts';
import { scratchDirectory } from './scratch-directory.ts';
import { writeClusterFile, type Machine } from './test-lab.ts';

export const KUBECTL = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';

/** What a cluster file has besides the defaults, and more flags for `apply`. */
interface Edit {
  readonly spec?: object;
  readonly nodes?: Readonly<Record<string, object>>;
  readonly flags?: readonly string[];
}

/** The saved cluster, for tests that edit its file. It starts before the first test, and stops after the last one. */
export class EditedCluster {
  readonly file = join(scratchDirectory(), 'cluster.yaml');
  machines: readonly Machine[] = [];

  constructor() {
    beforeAll(async () => {
      this.machines = await startSavedCluster(this.file);
    });
    afterAll(stopSavedCluster);
  }

  /** The trimmed output of a command on a machine. */
  async on(name: string, shell: string): Promise<string> {
    const machine = this.machines.find((each) => each.name === name)!;
    return (await read(machine, shell)).trim();
  }

  async tryApply({ spec, nodes, flags = [] }: Edit): Promise<{ exitCode: number | null; said: string }> {
    await writeClusterFile(SAVED_LAB.name, this.file, nodes, spec);
    const { exitCode, stdout, stderr } = await kubewright([
      'apply',
      '--yes',
      '--source',
      'go',
      '-f',
      this.file,
      ...flags,
    ]);
    return { exitCode, said: `${stdout}${stderr}` };
  }

  /** Throws with the whole output if `apply` fails. */
  async apply(edit: Edit): Promise<void> {
    const { exitCode, said } = await this.tryApply(edit);
    if (exitCode !== 0) throw new Error(`apply ended with ${exitCode}\n${said}`);
  }

  /** Replicas and memory limit of CoreDNS, as in `2 170Mi`. */
  dnsSize(): Promise<string> {
    const fields = '{.spec.replicas} {..containers[0].resources.limits.memory}';
    return this.on('cp-1', `${KUBECTL} -n kube-system get deployment coredns -o 'jsonpath=${fields}'`);
  }
}
