# A highly available cluster: three control planes and three workers. Any one control plane may fail.
# To use it, replace the addresses. Lines that are commented out show most other settings, as examples. docs/cluster-file.md describes each key.
apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  # Part of the endpoint's name, api.NAME.kubewright.internal. It cannot change later.
  name: three
spec:
  kubernetes:
    version: 1.36.3

  # Every node has its own proxy, which connects to any healthy control plane. You need no load balancer.
  # People reach the API at your DNS name or load balancer. Or the control planes hold an address for them, with virtualAddress: 10.0.0.100.
  # endpoint: { mode: local, external: k8s.example.com } # after an adoption, it may have workerPort: 6443

  # The ranges must not overlap with your networks, and cannot change later. Each node gets a /24 of podCIDR.
  network:
    plugin: flannel # or none, if you install a plugin yourself
    policy: enabled # NetworkPolicies take effect
    podCIDR: 10.244.0.0/16
    serviceCIDR: 10.96.0.0/16
    # nodePodPrefix: 23
    # For a dual-stack cluster, write ipv6: {} here, and an ipv6Address: under each node.

  # New clusters reject pods that use their node, except in namespaces with their own labels. This turns that off.
  # podSecurity: privileged

  # How your workstation logs in to the nodes. Your own ssh configuration decides everything that is not set here.
  ssh:
    user: root
    # port: 2222
    # jump: ops@bastion.example.com
    # identityFile: ~/.ssh/id_ed25519
    # knownHostsFile: ~/.ssh/known_hosts

  # Changes that kubewright may make to the machines. The default of the first four is keep.
  # machines:
  #   swap: disable
  #   selinux: label
  #   kernelModules: install
  #   firewall: open
  #   nodeNetworks: [10.0.0.0/24]
  #   apiClients: [192.0.2.0/24]

  # Names for the certificates of the API servers, and flags for all control planes. Flags of one control plane are under its node.
  # controlPlane:
  #   certSANs: [k8s.example.com]
  #   certificateRenewalDays: 90
  #   schedulable: true # they run applications too
  #   # Each file is a path on your workstation, or its text. Further keys are authentication: PATH, authorization: PATH, oidcCA: PATH,
  #   # tokenWebhook: PATH, auditWebhook: PATH, admission: PATH, tracing: PATH and scheduler: PATH.
  #   files:
  #     auditPolicy: { content: '{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}' }
  #   apiServer:
  #     extraArgs:
  #       event-ttl: 2h
  #       # A list sets the flag several times.
  #       service-account-issuer: [https://k8s.example.com, https://kubernetes.default.svc.cluster.local]
  #   controllerManager: { extraArgs: { terminated-pod-gc-threshold: 1000 } }
  #   scheduler: { extraArgs: { kube-api-qps: 100 } }
  #   etcd: { extraArgs: { quota-backend-bytes: 4294967296 } }

  # Fields of KubeletConfiguration, for every node.
  # kubelet:
  #   config:
  #     maxPods: 200

  # Packages and kernel settings of every node. Pools and nodes can have their own.
  # os:
  #   packages: [open-iscsi]
  #   modules: [iscsi_tcp]
  #   sysctls: { fs.inotify.max_user_instances: 8192 }

  # Runtimes of containerd, and its data folder, which is fixed when a node joins. Pools and nodes can have their own.
  # containerd:
  #   dataDir: /data/containerd
  #   runtimes:
  #     crun: { type: io.containerd.runc.v2, options: { BinaryName: /usr/bin/crun } }
  #   defaultRuntime: crun

  # Lets Prometheus reach the scheduler, the controller manager, etcd and kube-proxy. The last two ask for no login.
  # monitoring: { exposeMetrics: true }

  # The mode of kube-proxy, and fields of KubeProxyConfiguration, which all nodes share.
  # kubeProxy:
  #   mode: nftables # or iptables, ipvs, none
  #   config:
  #     conntrack: { tcpCloseWaitTimeout: 30m }

  # HTTP proxy for the container runtime and the kubelet of every node. Names and CIDRs of the cluster go direct.
  # proxy:
  #   httpProxy: http://proxy.example.com:3128
  #   httpsProxy: http://proxy.example.com:3128
  #   noProxy: [.example.com, 10.0.0.0/24]

  # With the default push, your workstation sends binaries and images. With pull, each node downloads them.
  # distribution:
  #   mode: pull
  #   mirror: https://mirror.example.com

  # Mirrors and logins of registries, for every node. The file names a secret and never contains it. For a private CA, write its certificate under ca: of the registry.
  # registries:
  #   docker.io:
  #     mirrors: [https://registry.example.com/v2/docker.io]
  #   registry.example.com:
  #     credentials:
  #       username: nodes
  #       password: { fromFile: ./registry-password } # or { fromEnv: REGISTRY_PASSWORD }

  # kubectl top needs metrics-server.
  addons:
    metricsServer: { enabled: true }

  # Lets a running cluster that an earlier version created adopt newer defaults. New clusters have them anyway.
  # defaults: [encrypted-secrets, quick-api-server-shutdown]

  # Control planes take daily snapshots of their etcd member, and keep the newest ones. With upload, they also encrypt them for your own public keys, and upload them.
  # backup:
  #   everyHours: 24
  #   keep: 7
  #   upload:
  #     to: s3://backups/prod
  #     recipients: [age14up96v5x6a8u7yr8un4m54ycdzafveydj704x8j45nvc9qw4naes7e57du] # replace it: nobody has the secret key of this one
  #     endpoint: https://s3.example.com
  #     region: us-east-1
  #     credentials:
  #       accessKeyId: { fromEnv: AWS_ACCESS_KEY_ID }
  #       secretAccessKey: { fromEnv: AWS_SECRET_ACCESS_KEY }

  # How many workers an upgrade may make unavailable at the same time. The default is 1.
  # rollout:
  #   workers: { maxUnavailable: 25% }

  # Settings that several nodes share. Settings of a node itself have precedence.
  pools:
    storage:
      role: worker
      labels: { disk: fast }
      taints: ['example.com/dedicated=storage:NoSchedule']
      # ssh: { port: 2200, jump: none }
      # maxUnavailable: 2

  # The order has no meaning. Other nodes use the address.
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
    - name: cp-2
      address: 10.0.0.12
      role: control-plane
      # Flags of this control plane only.
      # apiServer: { extraArgs: { bind-address: 10.0.0.12 } }
      # controllerManager: { extraArgs: { bind-address: 0.0.0.0 } }
      # scheduler: { extraArgs: { bind-address: 0.0.0.0 } }
      # etcd: { extraArgs: { listen-metrics-urls: 'http://127.0.0.1:2381,http://10.0.0.12:2381' } }
    - { name: cp-3, address: 10.0.0.13, role: control-plane }
    - name: w-1
      address: 10.0.0.21
      role: worker
      # Settings of this kubelet only. They have precedence over those for all nodes.
      # kubelet: { config: { maxPods: 250, reservedSystemCPUs: '0' } }
    - { name: w-2, address: 10.0.0.22, pool: storage }
    - name: w-3
      address: 10.0.0.23
      pool: storage
      # Your workstation may reach the node at another address, on another port, or through a jump host.
      # ssh: { host: w-3.example.com }
