/** Patterns for the unit tests that `make test-fast` leaves to `make test`. A new test is in both by default. */
export const SLOW_TESTS: readonly string[] = [
  // Sweeps over crash points, generated cases and cluster sizes.
  'src/**/*{-sweep,.property,.fuzz}',
  'src/actions/{kinds,shellcheck}',
  'src/app/files/node-list',
  'scripts/bench/{batch-time,plan-growth,plan-replay}',

  // Simulations that deploy and change whole clusters many times.
  'src/sim/{adding-workers,adopted-encryption,api-access,changed-keys,cloud,hold,kept,kube-proxy,leaving-nodes}',
  'src/sim/{calico,dns-cache,founding,listed-defaults,next-minor,node-system,removal,repair-order,restraint,reviewed-plan}',
  'src/sim/{settings,two-minors,unstarted-member,upgrade,upgrade-members,upgrade-runtime,webhooks,workloads}',
  'src/sim/{canary,large-cluster,late-crashes,limits,next-start,other-kubewrights,tried-defaults,upgrade-again}',
  'src/sim/{batches,etcd-image,reservations,rollback,rollback-crashes,small-clusters,trust-and-names,until}',
  'src/sim/pod-settings',
  'src/{sim/drift,operations/adopt/run/adopted-drift,operations/keys/run/verify-between-rounds}',
  'src/app/deploy/choose-{etcd,runtime}',
  'src/operations/adopt/cli/adopt',
  'src/operations/adopt/run/{adoption,adoption-variants,etcd-move,file-settings,hardened-life,held-worker,older-releases}',
  'src/operations/backup/run/{recovery,restore,restore-in-place}',
  'src/operations/backup/run/kept-copies',
  'src/operations/keys/run/{ca-rotation,certificate-renewal,sa-key-rotation}',
  'src/operations/*/run/*company-ca',
  'src/operations/reboot/run/reboots',

  // Scripts, processes and transfers that wait in real time.
  'src/actions/waiting-step',
  'src/actions/kinds/{component-settings,kubeadm-upgraded,node-works-shell}',
  'src/app/artifacts/fetched-programs',
  'src/artifacts/cache',
  'src/artifacts/upstream/{proof-of-bytes,upstream}',
  'src/facts/diagnosis/trouble-script',
  'src/facts/pod-view/{await-probes,pod-view-script}',
  'src/operations/backup/run/{s3-upload,snapshot-uploads}',
  'src/operations/keys/actions/ca-rotation-scripts',
  'src/planners/files/{etcd-snapshots,renewal-timer}',

  // Tests that compile or package the whole program.
  'scripts/{bundle,launch}',
  'src/main/{child-environment,cli,what-is-lacking}',
  'test/tooling/{package,sent-scripts,workflows}',
  'test/types/scope-leaks',

  // Tests that need Go or dnf.
  'src/artifacts/{go-build,published-releases}',
  'src/facts/machine/os-updates',
].map((pattern) => `${pattern}.test.ts`);
