# Servers of Hetzner Cloud in a private network. Set HCLOUD_TOKEN. This module is untested.

terraform {
  required_providers {
    hcloud = { source = "hetznercloud/hcloud", version = "~> 1.50" }
  }
}

# A server needs at least 2 cores and 4 GB. A new type powers it off, so drain the node, and change one at a time.
variable "nodes" {
  type = map(object({ address = string, role = string, server_type = string, labels = optional(map(string)) }))
  default = {
    cp-1 = { address = "10.0.0.11", role = "control-plane", server_type = "cx23" }
    cp-2 = { address = "10.0.0.12", role = "control-plane", server_type = "cx23" }
    cp-3 = { address = "10.0.0.13", role = "control-plane", server_type = "cx23" }
    w-1  = { address = "10.0.0.21", role = "worker", server_type = "cx23" }
  }
}

variable "leaving" {
  description = "Nodes that kubewright must remove. Their machines stay until you delete them from var.nodes."
  type        = set(string)
  default     = []
}

variable "ssh_keys" {
  description = "Names of SSH keys that the Hetzner project already has."
  type        = list(string)
}

variable "workstations" {
  description = "Address ranges that may reach SSH and the API."
  type        = list(string)
}

resource "hcloud_network" "cluster" {
  name     = "kubewright"
  ip_range = "10.0.0.0/16"
}

resource "hcloud_network_subnet" "nodes" {
  network_id   = hcloud_network.cluster.id
  type         = "cloud"
  network_zone = "eu-central"
  ip_range     = "10.0.0.0/24"
}

# vxlan has no login, and listens on the public address too.
resource "hcloud_firewall" "nodes" {
  name = "kubewright"
  dynamic "rule" {
    for_each = ["22", "6443"]
    content {
      direction  = "in"
      protocol   = "tcp"
      port       = rule.value
      source_ips = var.workstations
    }
  }
}

resource "hcloud_server" "node" {
  for_each     = var.nodes
  name         = each.key
  server_type  = each.value.server_type
  image        = "debian-12"
  location     = "fsn1"
  ssh_keys     = var.ssh_keys
  firewall_ids = [hcloud_firewall.nodes.id]
  network {
    network_id = hcloud_network_subnet.nodes.network_id
    ip         = each.value.address
    alias_ips  = []
  }
  lifecycle {
    # A change of these would replace all servers at once.
    ignore_changes = [image, ssh_keys]
  }
}

output "kubewright_nodes" {
  value = [
    for name, node in var.nodes : {
      name    = name
      address = node.address
      role    = node.role
      labels  = node.labels
      ssh     = { host = hcloud_server.node[name].ipv4_address }
      # Hetzner's cloud controller adds this address to the Node.
      extraAddresses = [hcloud_server.node[name].ipv4_address]
    }
    if !contains(var.leaving, name)
  ]
}
