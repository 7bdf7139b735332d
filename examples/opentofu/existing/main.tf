# Machines that already exist. This module needs no provider.

variable "nodes" {
  type = map(object({ address = string, role = string, labels = optional(map(string)) }))
  default = {
    cp-1 = { address = "10.0.0.11", role = "control-plane" }
    cp-2 = { address = "10.0.0.12", role = "control-plane" }
    cp-3 = { address = "10.0.0.13", role = "control-plane" }
    w-1  = { address = "10.0.0.21", role = "worker" }
  }
}

variable "leaving" {
  description = "Nodes that kubewright must remove. Their machines stay until you delete them from var.nodes."
  type        = set(string)
  default     = []
}

output "kubewright_nodes" {
  value = [
    for name, node in var.nodes : merge(node, { name = name })
    if !contains(var.leaving, name)
  ]
}
