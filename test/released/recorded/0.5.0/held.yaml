apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  name: demo
spec:
  kubernetes:
    version: 1.36.3
  kubelet:
    config: { maxPods: 150 }
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
    - { name: w-1, address: 10.0.0.21, role: worker, hold: true }
    - { name: w-2, address: 10.0.0.22, role: worker }
