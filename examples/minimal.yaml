# The least that a cluster needs: a release, and one machine with Debian 12, which root logs in to by SSH key.
apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  name: demo
spec:
  kubernetes:
    version: 1.36.3
  controlPlane: { schedulable: true }
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
