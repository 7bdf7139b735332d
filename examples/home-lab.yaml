# A home lab: three small machines that are control planes and run the applications too. Any one may fail.
apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  name: home
spec:
  kubernetes:
    version: 1.36.3

  # kubectl uses this address. It moves to another machine if its holder fails.
  endpoint:
    virtualAddress: 192.168.1.10

  # Pods and services get IPv4 and IPv6 addresses.
  network:
    ipv6: {}

  ssh:
    user: pi

  machines:
    swap: disable

  controlPlane:
    schedulable: true

  kubeProxy:
    mode: nftables

  monitoring:
    exposeMetrics: true

  # The router knows the names of the other devices.
  dns:
    stubDomains:
      home.arpa: [192.168.1.1]

  # For Longhorn, and for applications that watch many files.
  os:
    packages: [open-iscsi, nfs-common]
    modules: [iscsi_tcp]
    sysctls: { fs.inotify.max_user_instances: 1024 }

  # MetalLB, Traefik and local volumes. Keep these addresses out of the router's DHCP range.
  addons:
    loadBalancer: { addresses: [192.168.1.240-192.168.1.250] }
    gateway: { address: 192.168.1.240 }
    storage: {}

  backup:
    everyHours: 24

  nodes:
    - { name: one, address: 192.168.1.11, ipv6Address: 'fd12:3456:789a:1::11', role: control-plane }
    - { name: two, address: 192.168.1.12, ipv6Address: 'fd12:3456:789a:1::12', role: control-plane }
    - { name: three, address: 192.168.1.13, ipv6Address: 'fd12:3456:789a:1::13', role: control-plane }
