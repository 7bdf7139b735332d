# A company's cluster: a load balancer for the API, single sign-on, Cilium without kube-proxy, pools, and Argo CD for the rest.
apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  name: prod
spec:
  kubernetes:
    version: 1.36.3

  # Your load balancer forwards this name to port 6443 of all control planes.
  endpoint:
    external: k8s.example.com:443

  network:
    plugin: cilium
    podCIDR: 10.128.0.0/14
    nodePodPrefix: 23

  kubeProxy:
    mode: none

  ssh:
    user: ops
    jump: ops@bastion.example.com

  machines:
    swap: disable

  controlPlane:
    files:
      # A path such as ./authentication.yaml works too.
      authentication:
        content: |
          apiVersion: apiserver.config.k8s.io/v1
          kind: AuthenticationConfiguration
          jwt:
            - issuer: { url: 'https://login.example.com', audiences: [kubernetes] }
              claimMappings:
                username: { claim: email, prefix: '' }
                groups: { claim: groups, prefix: 'sso:' }

  monitoring:
    exposeMetrics: true

  dns:
    replicas: 3
    upstreams: [10.0.0.53, 10.0.1.53]

  kubelet:
    config:
      systemReserved: { cpu: 500m, memory: 1Gi }

  addons:
    charts:
      # kubewright installs it once. Afterwards, Argo CD manages itself.
      argo-cd:
        repository: https://charts.example.com/argo
        chart: argo-cd
        version: 9.1.0
        namespace: argocd
        bootstrapOnly: true

  backup:
    everyHours: 6
    upload:
      to: s3://backups/prod
      recipients: [age14up96v5x6a8u7yr8un4m54ycdzafveydj704x8j45nvc9qw4naes7e57du] # replace it: nobody has the secret key of this one

  rollout:
    workers: { maxUnavailable: 25% }
    drain: { timeoutSeconds: 1200 }
    # The next node waits until the storage has all its replicas again.
    conditions:
      - { resource: volumes.longhorn.io, namespace: longhorn-system, for: 'jsonpath={.status.robustness}=healthy' }

  pools:
    general:
      role: worker
      kubelet: { config: { maxPods: 250 } }
    storage:
      role: worker
      taints: ['example.com/dedicated=storage:NoSchedule']
      maxUnavailable: 1
      os: { packages: [open-iscsi], modules: [iscsi_tcp] }
    sandbox:
      role: worker
      labels: { example.com/runtime: gvisor }
      containerd:
        runtimes:
          runsc: { type: io.containerd.runsc.v1 }

  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane, labels: { topology.kubernetes.io/zone: a } }
    - { name: cp-2, address: 10.0.1.11, role: control-plane, labels: { topology.kubernetes.io/zone: b } }
    - { name: cp-3, address: 10.0.2.11, role: control-plane, labels: { topology.kubernetes.io/zone: c } }
    - { name: w-1, address: 10.0.0.21, pool: general, labels: { topology.kubernetes.io/zone: a } }
    - { name: w-2, address: 10.0.1.21, pool: general, labels: { topology.kubernetes.io/zone: b } }
    - { name: w-3, address: 10.0.2.21, pool: sandbox, labels: { topology.kubernetes.io/zone: c } }
    - { name: s-1, address: 10.0.0.31, pool: storage }
    - { name: s-2, address: 10.0.1.31, pool: storage }
    - { name: s-3, address: 10.0.2.31, pool: storage }
