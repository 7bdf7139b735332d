# A cluster without internet access. Programs, images and charts come from a bundle: docs/downloads.md shows how to make and use one.
apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  name: plant
spec:
  kubernetes:
    version: 1.36.3

  endpoint:
    virtualAddress: 172.20.0.10

  machines:
    swap: disable
    firewall: open
    nodeNetworks: [172.20.0.0/24]
    apiClients: [172.20.8.0/24]

  # The site has its own name servers.
  dns:
    domain: cluster.plant.internal
    upstreams: [172.20.0.2, 172.20.0.3]

  # Images of your applications come from the site's registry. For a private CA, add its certificate as ca.
  registries:
    docker.io:
      mirrors: [https://registry.plant.internal/v2/docker.io]
    registry.plant.internal:
      credentials:
        username: nodes
        password: { fromEnv: REGISTRY_PASSWORD }

  # The system disks are small.
  containerd:
    dataDir: /data/containerd
  kubelet:
    dataDir: /data/kubelet

  addons:
    loadBalancer: { addresses: [172.20.0.224/28] }
    storage: { path: /data/volumes }

  backup:
    everyHours: 12
    keep: 14

  nodes:
    - { name: cp-1, address: 172.20.0.11, role: control-plane }
    - { name: cp-2, address: 172.20.0.12, role: control-plane }
    - { name: cp-3, address: 172.20.0.13, role: control-plane }
    - { name: w-1, address: 172.20.0.21, role: worker }
    - { name: w-2, address: 172.20.0.22, role: worker }
