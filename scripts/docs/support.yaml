# The rows of docs/support.md, by section. Run `make generate` after a change.
# A row gets the highest level for which it has evidence. Without any, it is "untested". A run by hand is no evidence.
#   every:     files of `make test` that run it on lab machines
#   long:      long tests that do so, as TOPIC/NAME. They count only with a pass in bench/results/soak.json
#   publishers: a pattern for the passes of `make test-publishers` that cover it, which are named OS-PLUGIN[-SUITE]
#   simulated: files that test it with simulated machines, imitations or single programs
#   note:      what the evidence covers or lacks. No stories of runs

Systems:
  - what: Debian 12
    every: [test/e2e/01-deploy.test.ts]
    note: Containers on a host with cgroup v1, without AppArmor.
  - what: Debian 13
    every: [test/e2e/01-deploy.test.ts]
    note: Only as a worker.
  - what: A node with its own kernel, cgroup v2, AppArmor and swap
    long: [systems/virtual-machine]
    note: One Debian worker, under emulation.
  - what: Ubuntu 22.04, 24.04, 26.04
    simulated: [test/soak/systems/stock.test.ts, test/soak/lives/machines.test.ts]
    note: "[Imitations](lab.md#other-systems), without Ubuntu's kernel and packages."
  - what: RHEL, Rocky Linux, AlmaLinux, CentOS Stream 9 and 10
    simulated: [test/soak/lives/machines.test.ts]
    note: Imitations of Rocky Linux, without its kernel and packages.
  - what: The cloud images of Ubuntu
    publishers: ^ubuntu-
    note: '`make test-publishers` [tries these images](design/publishers.md).'
  - what: The cloud images of Rocky Linux
    publishers: ^rocky-
  - what: The cloud images of AlmaLinux
    publishers: ^almalinux-
  - what: A lab machine from a cloud image, and an update of its kernel
    long: [systems/cloud-image]
    note: One worker under emulation. The image is made from Debian's packages, and comes from a local server.
  - what: The stages of `make test-publishers`
    long: [systems/publishers-stages]
    note: On Debian containers with flannel and source `go`, without `os update` and upstream's tests.
  - what: Installation of packages that keeps sshd working
    simulated: [test/protocol/package-managers.test.ts]
    note: Debian 12's apt and dnf, with stand-ins for the packages and sshd.
  - what: SELinux
    publishers: ^(rocky|almalinux)-
  - what: ufw
    long: [systems/stock, lives/machines]
    note: Without IPv6 and the virtual IP.
  - what: firewalld
    long: [lives/machines]
    note: Without the virtual IP.
  - what: arm64 nodes
    simulated: [test/protocol/any-workstation.test.ts]
    note: Of the builds for another processor, only that of pause has run.
  - what: DNS names as addresses, needrestart, a bypassed systemd-resolved
    simulated: [src/app/files/cluster-file-names.test.ts, src/planners/machine/machine-defaults.test.ts]
  - what: Nodes from OpenTofu, cloud-init, pinned host keys, tunnel
    long: [deploy/rented]
    simulated: [src/app/files/node-list.test.ts, src/app/look/observe-booted.test.ts, test/protocol/tunnel.test.ts]
    note: One control plane behind a bastion. The modules for Proxmox and Hetzner have never run.
  - what: Changed host keys, failures of jump hosts
    simulated: [test/protocol/host-keys.test.ts, test/protocol/jump.test.ts]
    note: The real ssh, without a cluster.
  - what: macOS as the workstation
    simulated: [test/protocol/any-workstation.test.ts]
    note: Without Apple's ssh, tar, ps and file system.
  - what: WSL as the workstation
  - what: A lab on a host with cgroup v1
    every: [test/e2e/01-deploy.test.ts]
    note: Debian 12 with another kernel. Whole clusters.
  - what: A lab on stock Debian 12, with Docker and ufw
    long: [systems/lab-host]
    note: Debian's cloud kernel, under emulation. A container runs as a worker, and passes the preflight of `kubeadm init`. No control plane runs there.
  - what: A lab on stock Debian 13, with Docker and ufw
    long: [systems/lab-host]
    note: The same kind of host. Containers start and reach each other, without Kubernetes.
  - what: A lab on Ubuntu 24.04
  - what: Labs with KVM

Installation:
  - what: The executable and its image, on Linux with amd64
    simulated: [test/soak/install/executable.test.ts]
    note: With Node 26, buildah and a local base of Debian 12, without nodes. Signatures are from a test CA.
  - what: A cluster that the executable builds
    long: [install/cluster]
    note: One control plane and one worker, with Node 26 in the executable.
  - what: The executable on macOS or arm64, and the image on its default base
  - what: npm, from the packed file or a git URL
    simulated: [test/artifacts/installed-package.test.ts, test/soak/install/git-url.test.ts]
    note: Real installations, without nodes.
  - what: The scripts of the example workflows
    long: [workflows/examples]
    simulated: [test/tooling/workflows.test.ts]
    note: One node, outside the image, with imitations of both APIs. They follow GitHub's OpenAPI description and GitLab's source, not recorded answers.
  - what: The example workflows on GitHub and GitLab
    note: actionlint accepts those for GitHub.
  - what: '`make defaults RAISE=all`'
    simulated: [scripts/catalogue/defaults.test.ts]
  - what: The repository's workflows for tests, releases and nightly runs
    note: actionlint accepts them.

Releases and sizes:
  - what: Kubernetes 1.36
    every: [test/e2e/01-deploy.test.ts]
    long: [lives/nodes]
    note: 1.36.3 and 1.36.8.
  - what: Kubernetes 1.35 and 1.37
    long: [lives/nodes, upgrade/two-minors]
    note: 1.35.12 and 1.37.3.
  - what: Kubernetes 1.38, and the rollback to 1.37
    long: [upgrade/newest-minor]
    simulated: [src/sim/next-minor.test.ts]
    note: Only 1.38.0-rc.0 has run. The sources of 1.38.0 have the same flags, fields and API.
  - what: Kubernetes 1.33 and 1.34, adopted
    long: [adopt/kubeadm, adopt/older-kubespray]
    note: 1.33.4 and 1.34.3 from conda-forge, with a newer CoreDNS, etcd 3.5 and containerd 1.6.
  - what: Kubernetes 1.31 and 1.32, adopted
    simulated: [src/operations/adopt/run/older-releases.test.ts, test/soak/releases/older-releases.test.ts]
    note: Flags, fields and manifests are compared with the real programs.
  - what: Downloads and builds of 1.31 to 1.34
  - what: The next minor version, with `--allow next-minor`
    long: [upgrade/next-minor]
    note: 1.37, which the test hides from the catalogue.
  - what: Clusters that kubewright 0.1.0 made
    long: [releases/first-release]
  - what: Clusters and bundles that kubewright 0.5.0 made, and their way to newer defaults
    long: [releases/raised-defaults]
  - what: Up to five nodes
    long: [lives/nodes]
  - what: Up to eight nodes, or five control planes
    long: [nodes/growth]
  - what: SSH to 250 machines, also through a bastion
    simulated: [scripts/bench/ssh-scale.ts, test/protocol/many-hosts.test.ts]
    note: Only `apply --check` and the locks of a run, against network namespaces with a real sshd.
  - what: Drains, lists and rollouts with thousands of pods
    long: [scale/kwok]
    simulated: [test/artifacts/lists.test.ts]
    note: A real control plane, with kwok in place of the kubelets. [Limits](limits.md#size) has the size.
  - what: Rollouts of DaemonSets, rotations and adoptions while workers are down
    simulated:
      [test/artifacts/rollouts.test.ts, src/sim/large-cluster.test.ts, src/operations/adopt/run/held-worker.test.ts]
  - what: Checks of etcd's quota, eviction thresholds and memory
    simulated:
      - src/operations/keys/run/plan-encryption-key-rotation.test.ts
      - src/actions/kinds/etcd-upkeep-save.test.ts
      - src/operations/backup/run/scratch-folder.test.ts
  - what: Larger clusters
    simulated: [scripts/bench/plan-size.ts]
    note: A [benchmark](performance.md) creates and verifies labs of 12 and 13 nodes. No test changes a cluster of that size.

Network:
  - what: flannel, NetworkPolicies, kube-proxy with iptables
    every: [test/e2e/03-network-policies.test.ts]
    note: With the policy controller of kube-router 2.12.1, built from source. Upstream's images are untested. Downloads get 2.12.1, and a mirror gets 2.11.1.
  - what: NetworkPolicies from a pod's first packet, and flannel's closed overlay
    long: [network/closed]
    note: The test uses kube-router 2.12.1, built from source.
  - what: The policy controller next to an adopted flannel
    simulated: [src/planners/built-ins/plan-policies.test.ts]
  - what: kube-proxy with nftables
    long: [lives/machines]
  - what: A new cluster with ipvs, or no kube-proxy
    simulated: [src/sim/kube-proxy.test.ts, test/soak/network/ipvs.test.ts]
    note: ipvs runs in one real kube-proxy, but not in a whole cluster.
  - what: Calico
    long: [network/calico]
    simulated: [test/soak/charts/public-charts.test.ts]
    note: 3.32.1 with vxlan, built from source without eBPF code and BIRD.
  - what: A change of kube-proxy's mode under an adopted Calico
  - what: NodeLocal DNSCache with `spec.dns.cache`
    long: [network/dns-cache, settings/first-day]
    simulated: [src/sim/dns-cache.test.ts]
    note: 1.26.8 in the lab's own image, on a bridge instead of a dummy link, with flannel and iptables.
  - what: firewalld with ipvs and a DNS cache
    long: [network/firewalled-ipvs]
    simulated: [src/sim/found-parts.test.ts]
    note: One worker, a virtual machine. The test starts its kube-proxy and adds the rules for ipvs, without `apply`.
  - what: NetworkManager's settings
    long: [network/calico]
  - what: Firewall rules for BGP and other tunnels
    simulated: [src/sim/found-parts.test.ts, src/sim/calico.test.ts]
  - what: More reference CNI programs
  - what: Cilium
    publishers: -cilium
    simulated: [test/soak/charts/public-charts.test.ts]
    note: A real API server accepts its objects. Only `make test-publishers` would run its pods.
  - what: The diagnosis of Cilium's failures
    simulated: [src/rules/damage/cilium-agent.test.ts]
    note: With messages from the source code of Cilium 1.20.6. No real agent has produced them.
  - what: Removal of the BPF programs of Cilium and Calico
    simulated: [test/artifacts/plugin-programs.test.ts]
    note: With small programs in a network namespace, not with those of the plugins.
  - what: A chart as the network plugin
    long: [network/calico]
    simulated: [src/sim/network-addon.test.ts]
  - what: Dual stack
    long: [lives/machines]
    note: With flannel.
  - what: Settings of DNS
    long: [lives/machines, lives/nodes]
    note: Without a restore.
  - what: Virtual IP
    long: [access/api-access]
    note: Without the installation of keepalived from a mirror.
  - what: Upstream's NetworkPolicy tests
    long: [conformance/policies]
    note: 45 of the 48 cases of Kubernetes 1.36.3, with flannel and kube-router. The [other three](design/conformance.md#stand-in-images) need SCTP.
  - what: Upstream's whole conformance suite
    long: [conformance/all]
    note: 445 of the 446 cases of Kubernetes 1.36.3 pass, on a cluster with 1.36.8 and [stand-in images](design/conformance.md#stand-in-images). The other one needs upstream's Alpine image. This is no certification.
  - what: The same with upstream's images
    publishers: -all$

Add-ons:
  - what: Charts and manifests
    long: [lives/nodes]
    note: On machines with one chart from a folder.
  - what: Plans of charts that read the cluster
    simulated:
      [
        test/artifacts/chart-rendering.test.ts,
        test/soak/charts/rendering.test.ts,
        test/soak/charts/large-charts.test.ts,
      ]
    note: Compared with the objects of a real API server before and after, also for eight public charts. No pods.
  - what: Public charts, kustomizations, takeovers, failed hooks
    simulated: [test/artifacts/addons.test.ts, test/soak/charts/sources.test.ts]
    note: With a real API server, but no pods.
  - what: Objects of Helm 3 and kubectl, shared CRDs, charts without server-side apply
    simulated: [test/artifacts/addon-changes.test.ts, test/soak/charts/changes.test.ts]
    note: With a real API server, but no pods.
  - what: A restore with add-ons, a failed Job, a StatefulSet that keeps its pods
    long: [charts/restore]
    note: On one node. Its claim asks for more space, but no driver grows the volume.
  - what: Manifests from a URL, nodes that pull pinned images
  - what: MetalLB, Traefik, local-path
    long: [charts/presets]
    note: Upstream's charts, with images built from source. Traefik is 3.7.1 from conda-forge, instead of 3.7.11.
  - what: Metrics for Prometheus
    long: [settings/monitoring]
    simulated: [src/sim/kube-proxy.test.ts]

Build and change a cluster:
  - what: Create and verify a cluster
    every: [test/e2e/01-deploy.test.ts, test/e2e/02-no-op.test.ts]
  - what: Preflight
    every: [test/e2e/08-preflight.test.ts]
  - what: Continue after a kill or a power cut
    long: [lives/nodes, lives/keys, lives/machines, lives/adoption, interruptions/killed-join]
  - what: Continue the creation of a cluster after a kill or a power cut, and upgrade it with plain kubeadm
    long: [interruptions/killed-founding]
    note: Three control planes. One and five, and a control plane that leaves the file meanwhile, only in the simulation.
  - what: Serve without one control plane
    long: [outages/power-cut]
  - what: Add and remove a control plane, change a flag
    long: [nodes/upkeep, lives/nodes]
  - what: Replace, move and rename nodes, remove dead ones
    long: [lives/nodes]
  - what: Workers that others join, during upgrades, rollbacks, rotations and restores
    simulated: [src/sim/other-workers.test.ts, src/planners/files/kubelet-approver.test.ts]
    note: The simulation has only their Nodes. A take-over has never run on a machine that other software set up.
  - what: The example for cloud-init
    long: [nodes/other-worker]
    note: One Debian worker, during a patch upgrade, OS updates and the replacement of three control planes with a virtual IP. No cloud controller and no systemd-resolved.
  - what: Joins, renewals and a patch upgrade with plain kubeadm, after leaving kubewright
    long: [upgrade/plain-kubeadm]
    note: One control plane and one worker, which joins again. No control plane joins.
  - what: Reserved CPU and memory on machines of different sizes, and after a resize
    simulated: [src/sim/reservations.test.ts]
  - what: Change settings of components and kubelets
    long: [lives/nodes, lives/machines]
  - what: Undo a change after which no pod starts
    long: [lives/nodes, settings/bad-changes]
  - what: Undo a file that closes the login, cuts the network or breaks the kubelet
    long: [settings/lock-out]
  - what: Undo a rule of the firewall that closes the login, or flags of the kubelet in an upgrade
    simulated: [src/actions/kinds/step-rollback.test.ts, src/sim/node-system.test.ts]
  - what: Change the virtual IP
    long: [settings/bad-changes]
  - what: Raise the quota of a full etcd
    long: [settings/bad-changes]
    simulated: [src/sim/proven-changes.test.ts]
  - what: Stop an upgrade after which no pod starts
    simulated: [src/sim/upgrade-runtime.test.ts]
  - what: Stop at a kubelet that does not start or ends pods
    simulated: [src/sim/kept.test.ts, src/sim/upgrade.test.ts]
  - what: Packages and sysctls of new nodes
    long: [reboot/os-update]
    simulated: [src/sim/node-system.test.ts]
  - what: Nodes with GPUs
  - what: Runtimes and data folders of new nodes
    simulated: [src/sim/node-system.test.ts]
  - what: Changes of these on running nodes, extra kernel modules, reset of data folders
    simulated: [src/sim/node-system.test.ts]
  - what: Files for authentication, authorization and the scheduler
    long: [access/api-access]
    note: With a real identity provider.
  - what: Other files of the control plane
    simulated: [test/artifacts/control-plane-files.test.ts]
  - what: Patch upgrade
    long: [systems/stock, lives/nodes]
  - what: Minor upgrade
    long: [lives/nodes, upgrade/two-minors]
  - what: Other releases of containerd and runc
    long: [releases/raised-defaults, upgrade/runtime]
    simulated: [src/app/deploy/choose-runtime.test.ts]
    note: containerd 2.3.6, 2.3.8 and 2.4.3, and runc 1.4.3, 1.4.5 and 1.5.4.
  - what: A containerd or runc that you have installed
    simulated: [src/app/deploy/choose-runtime.test.ts]
  - what: Another patch release of etcd, and a broken image of it
    long: [upgrade/etcd-patch]
    simulated: [src/sim/etcd-image.test.ts, src/app/deploy/choose-etcd.test.ts]
  - what: The revert of a flag or of an etcd release with which control planes crash later
    long: [settings/late-crashes]
    simulated: [src/sim/late-crashes.test.ts]
  - what: An upgrade and its rollback with `etcd.dataDir`
    long: [upgrade/etcd-folder]
    simulated: [src/sim/etcd-image.test.ts]
  - what: An upgrade with a broken image, kills and power cuts
    long: [upgrade/troubled]
    simulated: [src/sim/upgrade.test.ts]
  - what: Rollouts with a broken canary, or with a worker that is down or drained
    long: [upgrade/canary]
    simulated: [src/sim/canary.test.ts, src/sim/limits.test.ts]
  - what: Rollback from 1.37 to 1.36 with three control planes, also of an unfinished upgrade
    long: [upgrade/rollback]
    simulated: [src/sim/rollback.test.ts]
    note: kubeadm does not support downgrades.
  - what: Rollback to a patch release, to 1.35, or with a broken kubelet
    long: [upgrade/rollback-small]
    simulated: [src/sim/rollback.test.ts]
    note: On machines only with one control plane.
  - what: Upgrade of a cluster of one node, and rollback while its API server crashes
    long: [upgrade/rollback-one-node]
    simulated: [src/sim/small-clusters.test.ts]
  - what: Rollback while a controller manager, a scheduler, an etcd member, kube-proxy or CoreDNS crashes
    simulated: [src/sim/rollback-crashes.test.ts]
  - what: Upgrade after an unfinished rollback
    simulated: [src/sim/rollback.test.ts]
  - what: The report of what a rollback loses
    long: [upgrade/rollback-small]
    simulated: [test/artifacts/rollback-losses.test.ts, test/artifacts/rollback-losses-newer.test.ts]
    note: For 1.37 and 1.38 only on a real API server without a cluster.
  - what: Drains with budgets and local volumes
    long: [upgrade/workloads]
    note: With stand-ins for operators such as Longhorn and CloudNativePG.
    simulated: [src/sim/workloads.test.ts, src/sim/small-clusters.test.ts]
  - what: Webhooks and policies during maintenance
    long: [in-use/webhooks]
    simulated: [test/artifacts/webhooks.test.ts, src/sim/webhooks.test.ts]
    note: With upstream's test webhook. Kyverno and service meshes are untested.
  - what: Restore with admission webhooks
    long: [nodes/upkeep, in-use/restore]
    note: With upstream's test webhook, and with Gatekeeper.
  - what: Node changes, upgrades, rotations and restores with Gatekeeper that fails closed
    long: [lives/nodes, lives/keys]
    note: Gatekeeper 3.23, built from its source, with a constraint and a mutation for pods. Kyverno is untested.
  - what: Restore with Gatekeeper that fails open, or with a webhook that does not come back
    long: [in-use/restore]
    simulated: [test/artifacts/restore.test.ts]
    note: With one control plane.
  - what: Finalizers on Nodes, and workloads that a Pod Security level would reject
    long: [in-use/objects]
    simulated: [test/artifacts/in-use.test.ts]
  - what: Limited access for one person, and Pod Security `baseline` in new clusters
    simulated: [test/artifacts/limited-access.test.ts, src/sim/pod-security.test.ts]
  - what: Checks of a node's files before a reboot or a restart
    long: [in-use/on-disk]
    simulated: [test/artifacts/next-start.test.ts]
    note: On containers, so without devices in `/etc/fstab`.
  - what: '`verify` with wrong routes, leftover node conditions, and policies that reject its pods'
    long: [in-use/verify]
    simulated: [test/artifacts/next-hops.test.ts, test/artifacts/own-pods.test.ts]
    note: Tunnels only with flannel and IPv4.
  - what: Drains of several workers at once
    simulated: [src/sim/batches.test.ts]
    long: [nodes/batch-drain]
  - what: Reboots, and updates with apt
    long: [lives/nodes]
    note: On containers, so without a new kernel.
  - what: Updates with dnf
    simulated: [src/facts/machine/os-updates.test.ts]
  - what: Workers on hold, and in quarantine
    long: [upgrade/canary]
    simulated: [src/sim/hold.test.ts]
  - what: Repair of damage
    long:
      [
        damage/advice,
        damage/three-control-planes,
        damage/one-control-plane,
        damage/procedures,
        damage/restraint,
        lives/machines,
      ]
    simulated: [src/sim/advice.test.ts]
  - what: Two faults at once, and cures that the fault itself hinders
    long: [damage/pairs, damage/ways-out]
    simulated: [src/sim/advice.test.ts, src/sim/late-crashes.test.ts]
  - what: Guards for manual kubelet settings, rejected pods, and joins after a failed change
    long: [damage/guards]
    simulated: [src/sim/manual-values.test.ts, src/sim/until.test.ts]
  - what: Diagnosis of firewalls, links, resolvers and disks
    long: [damage/surroundings]
    simulated: [src/sim/surroundings.test.ts, src/rules/damage/broken-conditions.test.ts]
  - what: Checks while an API server hangs
    long: [outages/hung-api-server]
    simulated:
      [src/app/fleet/api-reader.test.ts, src/sim/hung-api-server.test.ts, src/app/look/first-whole-answer.test.ts]
  - what: Reset
    long: [lives/keys, lives/machines]
  - what: The web UI and bug reports
    long: [page/page]
    note: With Chromium.
  - what: An external cloud controller
    long: [nodes/cloud]
    simulated: [src/sim/cloud.test.ts]
    note: Upstream's node controllers with a fake cloud. Adoption and a vanished control plane are only simulated.
  - what: Files on nodes, flags of kubelets, and a sysctl with `*`
    long: [nodes/cloud]
    simulated: [src/sim/node-system.test.ts]
  - what: Your commands around drains
    long: [nodes/cloud]
    simulated: [src/operations/reboot/run/user-commands.test.ts]
    note: On machines only with `node drain` and `node uncordon`, and without Ceph.
  - what: The MTU, and the nodes of CoreDNS
    long: [nodes/cloud]
    note: Only in a new cluster with flannel.

Data and keys:
  - what: Backup, and restore on the same machines
    long: [nodes/upkeep, lives/keys]
  - what: Restore on other machines
    long: [lives/keys]
  - what: Restore to the version before an upgrade
    simulated: [src/operations/backup/run/restore-in-place.test.ts]
  - what: Default snapshots, and their restore after all members have lost their data
    long: [backup/default-snapshots]
  - what: No key and no database on a removed control plane, and `recover` with a database ahead of its log
    long: [backup/leaving-secrets]
    simulated: [src/facts/ledger/secret-copies.test.ts, test/artifacts/recovery.test.ts]
  - what: Scheduled snapshots and uploads
    long: [backup/uploaded-snapshots]
    note: With s3rver, behind a server that has AWS's rules.
  - what: AWS S3 itself
  - what: Recovery of the quorum
    long: [lives/keys]
  - what: Defragmentation
    long: [lives/keys]
    note: With a small database.
  - what: Renewal of certificates
    long: [lives/keys]
  - what: The timer that renews certificates
    long: [lives/keys]
    note: With a shortened schedule. Adoption with a timer is only simulated.
  - what: Replacement of CAs and keys
    long: [lives/keys]
  - what: The CIS benchmark, with kube-bench
    long: [audit/kube-bench]
    note: A new cluster with flannel. [Security](security.md#result-of-kube-bench) has the result.

Programs and images:
  - what: Sources `go` and `upstream`
    every: [test/e2e/01-deploy.test.ts]
    note: A local server with the publishers' layout serves programs built from Go modules.
  - what: The publishers' own servers and images
    publishers: '.'
    note: '`make test-publishers` [tries them](design/publishers.md#test-only-the-downloads).'
  - what: Mirrors of files and images
    long: [downloads/mirrors]
    simulated: [test/protocol/mirrors.test.ts]
    note: Debian's docker-registry in both layouts. No test uses the servers of Harbor or DaoCloud.
  - what: Bundles, without a network
    long: [downloads/offline]
  - what: Nodes that download, registries, HTTP proxy
    long: [downloads/mirrors, downloads/proxy-and-registries]
    note: With local servers.
  - what: "The company's CAs and host names: `os.trustedCAs`, `os.hosts`"
    long: [downloads/proxy-and-registries, settings/first-day]
    simulated: [test/artifacts/trust-store.test.ts, src/sim/trust-and-names.test.ts]
    note: With Debian's tools. The trust store of the RHEL family is untested.
  - what: An intermediate of the company as the cluster's CA
    long: [settings/first-day]
    simulated: [test/artifacts/company-ca.test.ts, src/operations/keys/run/company-ca.test.ts]
    note: On machines with one control plane. Its adoption, and rotations from or to a self-signed CA, are only simulated.
  - what: '`resources` and `env` of the control plane'
    long: [settings/first-day]
    simulated: [test/artifacts/pod-settings.test.ts, src/sim/pod-settings.test.ts]
    note: On machines for the API server of a new cluster. Changes of the values and their adoption are only simulated.

Clusters of other tools:
  - what: Adoption with pools, or with further flags of the kubelet
    simulated: [src/operations/adopt/run/file-settings.test.ts]
  - what: Audit
    every: [test/e2e/04-audit.test.ts]
    long: [audit/corruptions]
  - what: Search for a node's address
    simulated: [test/soak/audit/address-search.test.ts]
    note: Static pods and restores only with prepared answers.
  - what: Audit before an upgrade
    simulated: [src/operations/audit/run/audit-upgrade.test.ts]
    note: Removed APIs only with prepared answers.
  - what: Findings of a full disk, of a pod that cannot start, and of an early certificate
    long: [audit/day-two]
    simulated: [src/rules/verify/verify-rules.test.ts]
  - what: Repairs of the audit
    long: [audit/story-shared-address, lives/adoption]
  - what: Kubespray's playbooks after a repair
  - what: Adoption of Kubespray's layout, one control plane
    long: [adopt/kubespray-layout]
    note: The tests build this layout themselves.
  - what: The same with three control planes, and its undo
    long: [lives/adoption]
  - what: Adoption of kubeadm's layout, one control plane
    long: [adopt/kubeadm]
  - what: Adoption of kubeadm's layout, several control planes
    long: [adopt/kubeadm-ha]
    simulated: [src/operations/adopt/run/older-releases.test.ts]
    note: Behind a load balancer. The first control plane is removed afterwards. `--undo` is only simulated.
  - what: A cluster that Kubespray built, with Calico, from `import` to its first reboots
    long: [adopt/real-kubespray]
    simulated: [src/operations/adopt/run/hardened-life.test.ts, test/soak/charts/hand-over-calico.test.ts]
    note: Kubespray 46dbdd39, Kubernetes 1.36.3, Calico 3.31.7.
  - what: Adoption with ipvs, the change to nftables, and `reset`
    long: [adopt/ipvs]
    simulated: [src/operations/adopt/run/adoption.test.ts]
    note: Kubespray's settings for kube-proxy, with flannel. Only the worker, a virtual machine, has real ipvs. The control plane is a container on which the test forces iptables.
  - what: NodeLocal DNSCache, from the adoption to `reset`
    long: [lives/adoption]
    note: 1.25.0 in Kubespray's layout, on a bridge instead of a dummy link, with flannel and iptables. The machines have a plain `resolv.conf`, and the test fixes the DNS loop first.
  - what: Adoption with Calico, ipvs and NodeLocal DNSCache together
    simulated: [src/operations/adopt/run/adoption.test.ts]
    note: These are Kubespray's defaults. Each has been adopted on machines, but in separate clusters.
  - what: Adoption with Kubespray's etcd in static pods
  - what: Adoption with kube-vip
    simulated: [src/operations/adopt/run/adoption.test.ts, src/operations/adopt/run/adoption-variants.test.ts]
  - what: Hand-over of the DNS autoscaler, and of Calico with BGP, Typha or its API server
    simulated: [test/soak/charts/hand-over-calico.test.ts]
    note: Kubespray's templates and upgrades from Calico 3.29 to 3.32, on a real API server without pods.
  - what: Hand-over and upgrades of Cilium
    simulated: [test/soak/charts/hand-over-cilium.test.ts]
    note: Upstream's charts 1.18 to 1.20 with Kubespray's values, on a real API server. Its agent has never run.
  - what: Hand-over of other plugins and releases, or with a bundle
  - what: Adoption with reserved cgroups, other data folders, dual stack, or kube-vip with BGP
    simulated:
      [
        src/operations/adopt/run/hardened-life.test.ts,
        src/operations/adopt/run/kept-settings.test.ts,
        src/operations/adopt/run/kube-vip.test.ts,
      ]
  - what: The kubelet's packet filter
    simulated: [src/operations/adopt/run/hardened-life.test.ts]
    note: It drops packets on an adopted node. No test has seen it change for a running kubelet.
  - what: kube-vip with ARP, and its change to the virtual IP
    long: [access/kube-vip]
    simulated: [src/operations/adopt/run/kube-vip.test.ts]
    note: kube-vip 1.0.3, on a cluster that kubewright built.
  - what: '`listenOn` and `keyType`'
    simulated: [src/operations/adopt/run/hardened-life.test.ts]
  - what: Adoption with etcd on other machines
    long: [lives/adoption]
    simulated: [src/operations/adopt/run/etcd-move.test.ts]
