apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  name: demo
spec:
  kubernetes:
    version: 1.36.3
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
    - { name: w-1, address: 10.0.0.21, role: worker }
    - { name: w-2, address: 10.0.0.22, role: worker }
