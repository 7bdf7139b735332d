import { describe, expect, it } from 'vitest';
import { errorSchema } from '../contract/error.ts';
import { AppError } from '../errors/app-error.ts';
import { runOnBench } from './testing/cli-bench.ts';

it.each([['-ojson'], ['-o=json'], ['-o', 'json']])('takes %s %s for JSON, as kubectl does', async (...words) => {
  const { exitCode, stdout } = await runOnBench(['plan', ...words], {
    verbs: {
      clusterFile: async () => ({
        readClusterFile: () => Promise.reject(new AppError('refused', 'no', { hint: 'fix it' })),
      }),
    },
  });
  expect({ exitCode, code: (JSON.parse(stdout) as { readonly error: { readonly code: string } }).error.code }).toEqual({
    exitCode: 5,
    code: 'refused',
  });
});

it('explain lists the sections without a key', async () => {
  const verbs = { explain: () => import('../app/files/explain-key.ts') };
  expect(await runOnBench(['explain'], { verbs })).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('network'),
  });
});

describe('help', () => {
  it('lists the commands', async () => {
    const { stdout, exitCode } = await runOnBench([]);
    expect(exitCode).toBe(0);
    expect(stdout).toMatchInlineSnapshot(`
      "USAGE
        kubewright COMMAND [FLAGS]
        kubewright [COMMAND] --help
        kubewright --version

      Builds and maintains highly available Kubernetes clusters on bare metal or VMs, over SSH, with upstream kubeadm, from one file.

      EXAMPLES
        kubewright init                 write a first cluster file
        kubewright plan                 show what apply would do
        kubewright apply                do it
        kubewright lab up               create machines on this host to try it

      COMMANDS

      Write the cluster file:
        init        write a first cluster file with comments
        explain     describe a key of the cluster file, and show its value
        validate    check the cluster file and the local files that it refers to

      Build and change:
        plan        show what apply would do
        apply       create the cluster, or change it to match the cluster file
        node        add, remove, replace, move, reboot and drain nodes
        kubeconfig  print a kubeconfig for administrators or for one user
        tunnel      reach the API through SSH
        reset       remove the cluster and restore its machines

      Inspect:
        status      show the current state of the cluster
        verify      check the running cluster against the cluster file
        audit       find faults that will break a cluster later, in any kubeadm cluster
        ui          show the cluster, the plan and the runs in a browser
        versions    list the releases of Kubernetes, and what the cluster runs
        diagnose    write one archive for a bug report

      Maintain:
        os          maintain the operating system of the nodes
        certs       list and renew the certificates of every node
        rotate      rotate the CAs, the service account key or the encryption key
        etcd        maintain the cluster's etcd

      Back up and recover:
        backup      write and check encrypted backups of the cluster
        restore     restore the cluster from a backup
        recover     bring the API back after etcd has lost its quorum

      Bring a cluster over:
        import      write a cluster file from a Kubespray inventory
        adopt       adopt a running cluster that Kubespray or kubeadm made

      Tools:
        artifacts   manage the binaries and images for nodes
        lab         create machines on this host to try kubewright
        schema      print the JSON Schema of the cluster file, for editors
        completion  print the completion script for a shell
        version     print the version
      "
    `);
    expect(await runOnBench(['--help'])).toMatchObject({ stdout, exitCode });
    expect(await runOnBench(['help'])).toMatchObject({ stdout, exitCode });
  });

  it('is also asked for as in other tools', async () =>
    expect(await runOnBench(['help', 'lab', 'up'])).toEqual(await runOnBench(['lab', 'up', '--help'])));

  it('describes a command', async () => {
    expect((await runOnBench(['apply', '--help'])).stdout).toMatchInlineSnapshot(`
      "USAGE
        kubewright apply [FLAGS]

      Creates the cluster, or changes, upgrades and repairs it to match the cluster file. It shows the plan and asks before it changes a node.

      EXAMPLES
        kubewright apply
        kubewright apply --check
        kubewright apply -f prod.yaml --yes
        kubewright apply --yes --plan plan.json
        kubewright apply --allow remove=w-3

      Preflight errors stop the run before any change. To continue despite a warning, pass --allow.
      If something fails, run it again. It inspects the nodes and continues from there.
      A run that changed something ends with the checks of verify, which start a pod on each node. Their result decides the exit code. --no-verify skips them.
      The first run writes the digests of all binaries and images into cluster.lock, next to the cluster file. Later runs use the same ones. See kubewright artifacts lock --help.
      A user other than root (ssh.user in the cluster file) becomes root with sudo. kubewright tries a password on one node first, and once on each.
      Ctrl-C starts no new step and waits for running ones. A second Ctrl-C exits at once, and running steps finish on their nodes.

      FLAGS
           --dry-run               only show the plan
           --verify/--no-verify    run the checks of verify after a run that changed something [default = true]
        -y --yes                   do not ask before changing nodes
           --check                 only run the preflight checks
           --allow CODE[=NAME]...  permit a risk that the plan reports; the error lists each code that the run needs [several times, or with ","]
           --plan FILE             run only the steps of this reviewed plan; plan -o json writes it
           --dead NODE...          remove this node, which is no longer in the cluster file, without its machine: it will not come back [several times, or with ","]
           --until NODE            upgrade or reconfigure the control planes and this worker, and leave the other workers for a later run

      SHARED FLAGS
        -f --file FILE                cluster file, or - for standard input [default = cluster.yaml]
           --ask-sudo-password        ask once for the sudo password of users other than root
           --sudo-password-file FILE  read the sudo password from the first line of this file or pipe
           --sudo-password-env NAME   read the sudo password from this environment variable
        -o --output text|json         output format [default = text]
           --no-color                 print no colours, like NO_COLOR
           --end-run RUN              abort this run, which may still be active, and take its locks; the error about the lock shows its ID
           --stats                    after the run, show round trips and bytes for each node
           --source SOURCE            where binaries and images come from: go, upstream or bundle:DIR; by default kubewright chooses one and reports it
           --accept-host-keys         accept unknown SSH host keys of new machines; a run pins them in cluster.lock
           --boot-timeout SECONDS     how long to wait for new machines; by default 180 for SSH and 900 for cloud-init
        -h --help                     print this help
           --                         end of the flags
      "
    `);
  });

  it('describes a command whose words are passed on', async () => {
    expect((await runOnBench(['lab', 'ssh', '-h'])).stdout).toMatchInlineSnapshot(`
      "USAGE
        kubewright lab ssh [--name LAB] MACHINE
        kubewright lab ssh [--name LAB] MACHINE -- COMMAND...

      Logs in to a machine as root, or runs a command there. Its exit code is that of the command.

      EXAMPLES
        kubewright lab ssh cp-1
        kubewright lab ssh demo/cp-1 -- crictl ps
        kubewright lab ssh --name demo w-1 -- journalctl --unit kubelet

      ARGUMENTS
        MACHINE...  machine, such as cp-1 or demo/cp-1; add -- and a command to run one

      FLAGS
           --name LAB  name of the lab; not needed with LAB/MACHINE, or if there is only one lab

      SHARED FLAGS
        -h --help  print this help
           --      end of the flags
      "
    `);
  });

  it.each([
    ['init'],
    ['import'],
    ['schema'],
    ['completion'],
    ['plan'],
    ['apply'],
    ['status'],
    ['verify'],
    ['audit'],
    ['reset'],
    ['kubeconfig'],
    ['version'],
    ['artifacts'],
    ...['ensure', 'list', 'verify', 'bundle', 'lock', 'prune'].map((verb) => ['artifacts', verb]),
    ['lab'],
    ...[
      'up',
      'down',
      'list',
      'ssh',
      'cluster-file',
      'start',
      'stop',
      'cut',
      'partition',
      'heal',
      'save',
      'restore',
    ].map((verb) => ['lab', verb]),
  ])('of %s %s has examples and loads nothing', async (...command) => {
    const { stdout, stderr, exitCode } = await runOnBench([...command, '--help']);
    expect(stdout).toContain(`EXAMPLES\n  kubewright ${command.join(' ')}`);
    expect({ stderr, exitCode }).toEqual({ stderr: '', exitCode: 0 });
    // Every value and argument has a name, and required ones have no brackets.
    expect(stdout).not.toMatch(/VALUE|<[A-Z]/);
  });

  it.each([
    [
      'plan',
      'SHARED FLAGS\n  -f --file FILE                cluster file, or - for standard input [default = cluster.yaml]',
    ],
    ['plan', '  kubewright plan [FLAGS]\n'],
    ['status', '     --interval SECONDS  with --watch: seconds between two updates [default = 5]'],
    ['reset', '     --node NAME[=ADDRESS]...  reset only'],
    ['kubeconfig', '     --merge [FILE]   add it to this kubeconfig'],
    ['audit', '  kubewright audit --explain CODE'],
    ['init', '  kubewright init [--control-plane [NAME=]ADDRESS]... [--worker [NAME=]ADDRESS]... '],
    ['artifacts', '  kubewright artifacts ensure [NAME...]\n'],
    ['artifacts', '  kubewright artifacts bundle --out DIR\n'],
    ['artifacts ensure', '  kubewright artifacts ensure [NAME...] [FLAGS]\n'],
    ['artifacts ensure', 'ARGUMENTS\n  [NAME...]  an artifact'],
    ['artifacts bundle', '     --packages/--no-packages  include the Debian packages that nodes need [default = true]'],
    [
      'artifacts bundle',
      '  -o --out DIR                 folder for the bundle; complete files in it are kept [required]',
    ],
    ['lab start', '  kubewright lab start MACHINE [FLAGS]\n'],
    ['completion', '  kubewright completion SHELL\n'],
  ])('of %s says what flags and arguments take: %j', async (command, line) => {
    expect((await runOnBench([...command.split(' '), '--help'])).stdout).toContain(line);
  });

  it('says the version', async () => {
    expect((await runOnBench(['version'])).stdout).toBe('kubewright 1.2.3\n');
    expect((await runOnBench(['--version'])).stdout).toBe('1.2.3\n');
  });
});

describe('a wrong command line', () => {
  it.each([
    ['aply', 'unknown command kubewright aply', 'did you mean `apply`? see kubewright --help'],
    ['lab upp', 'unknown command kubewright lab upp', 'did you mean `up`? see kubewright lab --help'],
    ['remove w-1', 'unknown command kubewright remove', 'did you mean node remove? see kubewright --help'],
    ['node rm w-2', 'unknown command kubewright node rm', 'did you mean remove? see kubewright node --help'],
    [
      'node rename w-2 db-1',
      'unknown command kubewright node rename',
      'change the name of the node in the cluster file, then run kubewright plan',
    ],
    [
      'upgrade',
      'unknown command kubewright upgrade',
      'raise spec.kubernetes.version in the cluster file, then run kubewright plan',
    ],
    ['reboot w-1', 'unknown command kubewright reboot', 'did you mean node reboot? see kubewright --help'],
    [
      'node cordon w-1',
      'unknown command kubewright node cordon',
      'kubewright node drain cordons a node and moves its pods. To only cordon it, run kubectl cordon NODE',
    ],
    [
      'rollback',
      'unknown command kubewright rollback',
      'write the earlier version into spec.kubernetes.version, then run kubewright plan and kubewright apply --allow downgrade. See docs/rollback.md',
    ],
    [
      'repair',
      'unknown command kubewright repair',
      'kubewright verify finds the cause, and kubewright apply repairs it',
    ],
    [
      'logs w-1',
      'unknown command kubewright logs',
      'kubewright diagnose collects the logs of the nodes. For the logs of a pod, run kubectl logs POD',
    ],
    ['validate prod.yaml', 'unexpected argument "prod.yaml"', 'name the cluster file with -f FILE'],
    ['init -f prod.yaml', 'unknown flag -f', 'name the new file with --out FILE'],
    [
      'init --worker 10.0.0.1 10.0.0.2',
      'unexpected argument "10.0.0.2"',
      'write the addresses after --control-plane or --worker, with commas between them',
    ],
    ['os upgrade', 'unknown command kubewright os upgrade', 'did you mean kubewright os update?'],
    [
      'node drain w-1 --timeout 5',
      'unknown flag --timeout',
      'set the time limit of drains in the cluster file, as spec.rollout.drain.timeoutSeconds',
    ],
    [
      'node drain w-1 --ignore-daemonsets',
      'unknown flag --ignore-daemonsets',
      'remove it. A drain always leaves the pods of DaemonSets, and deletes emptyDir volumes',
    ],
    ['node remove --pool storage', 'unknown flag --pool', 'name each node that leaves'],
    ['ps', 'unknown command kubewright ps', 'see kubewright --help'],
    ['destroy', 'unknown command kubewright destroy', 'see kubewright --help'],
    ['plan --outptu text', 'unknown flag --outptu', 'did you mean --output? see kubewright plan --help'],
    [
      'lab up --control-plane 1',
      'unknown flag --control-plane',
      'did you mean --control-planes? see kubewright lab up --help',
    ],
    ['plan --allow remove=w-1', '--allow remove is only for apply', 'use one of failed-change, unavailable'],
    [
      'tunnel kubectl get pods -A',
      'unknown flag -A',
      'if it belongs to your command, write kubewright tunnel -- COMMAND',
    ],
    ['plan -x', 'unknown flag -x', 'see kubewright plan --help'],
    ['plan -o yaml', '--output takes text, json, markdown or html, not "yaml"', 'see kubewright plan --help'],
    ['lab up --workers many', '--workers "many": write a whole number', 'see kubewright lab up --help'],
    ['lab up --workers -1', '--workers "-1": write a whole number', 'see kubewright lab up --help'],
    ['lab start', 'MACHINE is missing', 'see kubewright lab start --help'],
    ['lab ssh', 'MACHINE is missing', 'see kubewright lab ssh --help'],
    [
      'audit --host root@10.88.2.11:2222',
      '--host "root@10.88.2.11:2222": it cannot contain a port',
      'write USER@ADDRESS, and set the port under Host ADDRESS in your ssh configuration',
    ],
    ['audit --host @x', '--host "@x": write USER@ADDRESS', 'see kubewright audit --help'],
    ['plan extra', 'unexpected argument "extra"', 'see kubewright plan --help'],
    ['plan --file', '--file needs a value', 'see kubewright plan --help'],
    ['plan --file --exit-code', '--file needs a value', 'see kubewright plan --help'],
    ['plan -f a -f b', '--file is given twice: "a" and "b"', 'see kubewright plan --help'],
    ['apply --yes=maybe', '--yes "maybe": Cannot convert maybe to a boolean', 'see kubewright apply --help'],
  ])('%s', async (line, message, hint) => {
    const text = await runOnBench(line.split(' '));
    const json = await runOnBench([...line.split(' '), '--output=json']);
    expect(text).toMatchObject({ exitCode: 2, stdout: '' });
    expect(text.stderr).toContain(`error: ${message}`);
    expect(text.stderr).toContain(`next: ${hint}\n`);
    expect(json).toMatchObject({ exitCode: 2, stderr: '' });
    expect(errorSchema.parse(JSON.parse(json.stdout)).error).toMatchObject({
      code: 'usage',
      hint: expect.stringContaining(hint) as string,
    });
  });

  it('has all its problems said at once', async () => {
    expect((await runOnBench(['lab', 'up', '--workers', 'x', '--control-planes', 'y'])).stderr).toMatchInlineSnapshot(`
      "error: --control-planes "y": write a whole number [usage]
        --workers "x": write a whole number
      next: see kubewright lab up --help
      "
    `);
  });
});
