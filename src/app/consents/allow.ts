// The words of `--allow`. Every start of the program loads this file, so it imports nothing.

export interface AllowWord {
  readonly code: string;
  /** The kind of name after the code. Without a name in brackets, the word counts for all nodes. */
  readonly takes:
    | '[=NODE]'
    | '[=objects]'
    | '=NODE'
    | '=CLUSTER'
    | '=ADDON'
    | '=ADDRESS'
    | '=VERSION'
    | '=NAME'
    | '=NAME.SHA256'
    | '=NAMESPACE'
    | '=NAMESPACE.NAME';
  /** What the user permits, imperative. */
  readonly meaning: string;
}

/** The words that some commands accept. An operation has its own in its file `allow.ts`. */
export interface AllowList {
  readonly commands: readonly string[];
  readonly words: readonly AllowWord[];
  /** Codes that earlier releases offered. They permit nothing, and are no error. */
  readonly ignored?: readonly string[];
  /** The commands also accept the code of each rule of preflight. */
  readonly hasPreflight?: true;
  /** A word without its name is no error, because scripts for earlier releases may have one. It permits nothing. */
  readonly ignoresBareWords?: true;
}

export const membershipWords = [
  { code: 'remove', takes: '=NODE', meaning: 'remove a node that is no longer in the cluster file' },
  { code: 'rejoin', takes: '=NODE', meaning: 'let a node leave the cluster and join again' },
  { code: 'reinstalled', takes: '=NODE', meaning: 'join a reinstalled machine in place of the node' },
] as const satisfies readonly AllowWord[];

export const workloadWords = [
  { code: 'blocked-drain', takes: '[=NODE]', meaning: 'try a drain although some pods cannot move' },
  {
    code: 'pod-loss',
    takes: '[=NODE]',
    meaning: 'terminate pods that will not come back, or without regard to their budget',
  },
  { code: 'data-loss', takes: '[=NODE]', meaning: 'continue although data on the node is lost' },
  { code: 'webhook-outage', takes: '[=NODE]', meaning: 'leave the last pod of a webhook on a drained node' },
] as const satisfies readonly AllowWord[];

export const rolloutWords = [
  { code: 'failed-change', takes: '=NODE', meaning: 'let a change go on although this node is not healthy with it' },
  { code: 'unavailable', takes: '[=NODE]', meaning: 'drain workers although this exceeds maxUnavailable' },
] as const satisfies readonly AllowWord[];

export const addonWords = [
  { code: 'remove-addon', takes: '=ADDON', meaning: 'remove an add-on that is no longer in the cluster file' },
  { code: 'take-over', takes: '=NAME', meaning: 'take over an add-on or a worker that kubewright did not install' },
  { code: 'replace', takes: '=ADDON', meaning: 'delete and recreate objects whose fields cannot change' },
  { code: 'delete-crds', takes: '=ADDON', meaning: 'delete its CustomResourceDefinitions, with all their objects' },
  { code: 'delete-namespaces', takes: '=ADDON', meaning: 'delete its namespaces, with all that they contain' },
  { code: 'delete-claims', takes: '=ADDON', meaning: 'delete its PersistentVolumeClaims' },
  { code: 'skip-hooks', takes: '=ADDON', meaning: 'remove it without running its delete hooks' },
] as const satisfies readonly AllowWord[];

export const newerRecordWord = {
  code: 'newer-record',
  takes: '=CLUSTER',
  meaning: 'change a cluster that has defaults or formats of a later kubewright',
} as const satisfies AllowWord;

export const cutOffWord = {
  code: 'cut-off',
  takes: '[=NODE]',
  meaning: 'continue although workers that others have joined cannot follow',
} as const satisfies AllowWord;

export const lockAllows: AllowList = {
  commands: ['artifacts lock'],
  words: [{ code: 'digest', takes: '=NAME.SHA256', meaning: 'accept this download from a mirror' }],
};

export const applyAllows: AllowList = {
  commands: ['apply', 'node add', 'node remove', 'node replace', 'node move'],
  words: [
    ...membershipWords,
    { code: 'repair', takes: '=NAME', meaning: 'run a repair that may undo the work of a person' },
    { code: 'rebuild', takes: '=NODE', meaning: 'rebuild the broken part of a node' },
    { code: 'admin-binding', takes: '=CLUSTER', meaning: 'restore the rights of admin.conf' },
    { code: 'unstarted-member', takes: '=ADDRESS', meaning: 'remove an etcd member that never finished its join' },
    {
      code: 'downgrade',
      takes: '[=objects]',
      meaning: 'roll back Kubernetes or etcd. With =objects, also if objects or fields are lost',
    },
    { code: 'upgrade-again', takes: '=VERSION', meaning: 'upgrade to a release that was rolled back' },
    { code: 'next-minor', takes: '=VERSION', meaning: 'install a minor version that kubewright does not know yet' },
    newerRecordWord,
    cutOffWord,
    {
      code: 'pod-security',
      takes: '=NAMESPACE',
      meaning: 'enforce a level that rejects the next pods in this namespace',
    },
    {
      code: 'dependents',
      takes: '[=NODE]',
      meaning: 'continue although the network, DNS or a static pod needs the node',
    },
    ...workloadWords,
    ...rolloutWords,
    ...addonWords,
    ...lockAllows.words,
  ],
  hasPreflight: true,
  ignoresBareWords: true,
};

/** Only these words change which steps a plan has, so a plan for review needs them too. */
export const planAllows: AllowList = { commands: ['plan'], words: rolloutWords };

export const resetAllows = {
  commands: ['reset'],
  words: [
    { code: 'reset', takes: '=CLUSTER', meaning: 'confirm the reset, with --yes. With --node, name each node instead' },
    { code: 'unreachable', takes: '=NODE', meaning: 'continue without this machine' },
    { code: 'left-behind', takes: '=NODE', meaning: 'continue although this node is not in the file' },
    { code: 'containers', takes: '=NODE', meaning: 'also terminate containers of other software there' },
  ],
} as const satisfies AllowList;

export const formOf = ({ code, takes }: AllowWord): string => `${code}${takes}`;

export const needsName = ({ takes }: AllowWord): boolean => takes.startsWith('=');
