# Servers of Hetzner Cloud in a private network. Set HCLOUD_TOKEN. This module is untested.

terraform {
  required_providers {
    hcloud = { source = "hetznercloud/hcloud", version = "~> 1.50" }
  }
}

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

variable "public_key_file" {
  type    = string
  default = "~/.ssh/id_ed25519.pub"
}

variable "server_type" {
  description = "A type with at least 2 cores and 4 GB."
  type        = string
}

variable "workstations" {
  description = "Address ranges that may reach SSH and the API."
  type        = list(string)
}

resource "hcloud_ssh_key" "admin" {
  name       = "kubewright"
  public_key = file(pathexpand(var.public_key_file))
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
  server_type  = var.server_type
  image        = "debian-12"
  location     = "fsn1"
  ssh_keys     = [hcloud_ssh_key.admin.id]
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
    for name, node in var.nodes : merge(node, { name = name, ssh = { host = hcloud_server.node[name].ipv4_address } })
    if !contains(var.leaving, name)
  ]
}
