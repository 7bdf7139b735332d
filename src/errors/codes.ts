/** Exit codes of every command: one meaning each. */
export const exitCodes = {
  ok: 0,
  internal: 1,
  usage: 2,
  invalidClusterFile: 3,
  unreachable: 4,
  refused: 5,
  failedResumable: 6,
  findings: 7,
  locked: 8,
  interrupted: 130,
  terminated: 143,
} as const;

interface CodeEntry {
  readonly exitCode: (typeof exitCodes)[keyof typeof exitCodes];
  /** The meaning of the code, in one sentence. The generated `docs/errors.md` contains it. */
  readonly meaning: string;
  /** The hint for errors without a more exact one. */
  readonly hint: string;
}

const entry = (exitCode: CodeEntry['exitCode'], meaning: string, hint: string): CodeEntry => ({
  exitCode,
  meaning,
  hint,
});

/** The one registry of error codes. `docs/errors.md` is generated from it. */
export const errorCodes = {
  internal: entry(exitCodes.internal, 'a bug in kubewright', 'report it with the command and the details below'),
  usage: entry(exitCodes.usage, 'the command line is wrong', 'run the command with --help'),
  'program-missing': entry(
    exitCodes.usage,
    'a program that the command needs is missing on your workstation',
    'install it and run the command again',
  ),
  'program-failed': entry(
    exitCodes.failedResumable,
    'a program on your workstation failed',
    'read the details, fix the cause and run the command again',
  ),
  'local-file': entry(
    exitCodes.usage,
    'a file or directory on your workstation cannot be read or written',
    'check that it exists, that the disk has space, and that you may access it. KUBEWRIGHT_CACHE, XDG_STATE_HOME and TMPDIR select other places',
  ),
  'cluster-file-invalid': entry(
    exitCodes.invalidClusterFile,
    'the cluster file has problems, which are listed with their positions',
    'fix the listed problems and run the command again',
  ),
  'cluster-file-missing': entry(
    exitCodes.invalidClusterFile,
    'the cluster file does not exist',
    'name one with -f FILE, or write one with kubewright init',
  ),
  'addon-invalid': entry(
    exitCodes.invalidClusterFile,
    'a chart or manifests cannot be read or rendered. Nothing was changed',
    'fix the files or the values, and run the command again',
  ),
  'inventory-invalid': entry(
    exitCodes.invalidClusterFile,
    'a file of the inventory cannot be read, is too large, or has a mistake',
    'fix the file and run the command again',
  ),
  'host-unreachable': entry(
    exitCodes.unreachable,
    'a machine is unreachable or rejected the login',
    'check the address, the SSH key and the host key, then run the command again',
  ),
  'sudo-refused': entry(
    exitCodes.unreachable,
    'the login user of a machine cannot become root with sudo',
    'read the message of sudo, then run the command again',
  ),
  'remote-failed': entry(
    exitCodes.failedResumable,
    'a machine could not run a script of kubewright',
    'read what the machine reported, fix the cause and run the command again',
  ),
  'answer-rejected': entry(
    exitCodes.failedResumable,
    'a node reported an invalid value. kubewright passes it on to no other node',
    'find out why the node reports this: it may be broken or compromised. Repair or replace it, then run the command again',
  ),
  'cluster-unreachable': entry(
    exitCodes.unreachable,
    'no control plane answered, or there is no cluster on the machines',
    'check the control planes, then run the command again',
  ),
  refused: entry(
    exitCodes.refused,
    'the request is not safe or not possible. Nothing was changed',
    'each refusal has its own advice',
  ),
  drifted: entry(
    exitCodes.failedResumable,
    'a machine has changed since the plan was made. kubewright left the difference as it is',
    'run the command again to make a new plan',
  ),
  'step-failed': entry(
    exitCodes.failedResumable,
    'a step failed on a machine',
    'fix the cause and run the command again: it continues from there',
  ),
  'gate-closed': entry(
    exitCodes.failedResumable,
    'a condition for a step was not met in time',
    'read what is missing, then run the command again',
  ),
  'artifact-failed': entry(
    exitCodes.failedResumable,
    'a binary or image could not be built or downloaded, or has a wrong digest',
    'read the details and run the command again. Finished parts are kept',
  ),
  'bundle-unfit': entry(
    exitCodes.refused,
    'a bundle is damaged, incomplete or for something else. No machine was changed',
    'copy it again, or make a new one with kubewright artifacts bundle',
  ),
  'backup-unfit': entry(
    exitCodes.refused,
    'a backup is damaged or incomplete, or is for other keys. No machine was changed',
    'copy it again from where it was made, or use another backup',
  ),
  'upload-failed': entry(
    exitCodes.failedResumable,
    'an object store did not accept a backup',
    'check its address, the bucket and the credentials, then run the command again',
  ),
  'download-failed': entry(
    exitCodes.failedResumable,
    'a backup could not be read from an object store',
    'check its address, the bucket and the credentials, then run the command again',
  ),
  'lock-unfit': entry(
    exitCodes.refused,
    'cluster.lock is damaged, or has other digests than the current binaries and images. No machine was changed',
    'use a bundle with the locked files, or accept the current ones with kubewright artifacts lock --update',
  ),
  locked: entry(exitCodes.locked, 'another run holds the lock', 'wait for it to end'),
  interrupted: entry(exitCodes.interrupted, 'the command was interrupted', 'run it again: it continues from there'),
  'lab-unsupported': entry(
    exitCodes.refused,
    'this host cannot run a lab',
    'use a Linux host as root, or your own machines',
  ),
  'lab-failed': entry(
    exitCodes.failedResumable,
    'a lab machine could not be created, started or stopped',
    'read the details. `kubewright lab down --name NAME` removes the rest',
  ),
} as const satisfies Record<string, CodeEntry>;

export type ErrorCode = keyof typeof errorCodes;
