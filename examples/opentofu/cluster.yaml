apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata:
  name: rented
spec:
  kubernetes:
    version: 1.36.3
  # tofu output -json > nodes.json
  nodesFrom: nodes.json
