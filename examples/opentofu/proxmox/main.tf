# Clones of a template with cloud-init. Set PROXMOX_VE_ENDPOINT and PROXMOX_VE_API_TOKEN. This module is untested.
# The cluster file needs spec.ssh.user: ops.

terraform {
  required_providers {
    proxmox = { source = "bpg/proxmox", version = "~> 0.73" }
  }
}

# After a change of cores or memory, restart that machine in Proxmox. Drain its node first.
variable "nodes" {
  type = map(object({
    address = string, role = string, cores = number, memory = number, labels = optional(map(string))
  }))
  default = {
    cp-1 = { address = "192.168.1.11", role = "control-plane", cores = 2, memory = 4096 }
    cp-2 = { address = "192.168.1.12", role = "control-plane", cores = 2, memory = 4096 }
    cp-3 = { address = "192.168.1.13", role = "control-plane", cores = 2, memory = 4096 }
    w-1  = { address = "192.168.1.21", role = "worker", cores = 2, memory = 4096 }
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

variable "template_id" {
  description = "A template from a cloud image, with a network device and a disk of at least 20 GB."
  type        = number
}

variable "host" {
  description = "The Proxmox host that has the template, such as pve."
  type        = string
}

variable "datastore" {
  description = "The store for the disks of cloud-init, such as local-lvm."
  type        = string
}

resource "proxmox_virtual_environment_vm" "node" {
  for_each            = var.nodes
  name                = each.key
  node_name           = var.host
  stop_on_destroy     = true
  reboot_after_update = false
  clone {
    vm_id = var.template_id
    # Parallel clones can time out.
    retries = 3
  }
  cpu {
    cores = each.value.cores
    type  = "host"
  }
  memory {
    dedicated = each.value.memory
  }
  initialization {
    datastore_id = var.datastore
    ip_config {
      ipv4 {
        address = "${each.value.address}/24"
        gateway = "192.168.1.1"
      }
    }
    user_account {
      username = "ops"
      keys     = [trimspace(file(pathexpand(var.public_key_file)))]
    }
  }
  lifecycle {
    # A change of these would replace or restart all machines at once.
    ignore_changes = [clone, initialization]
  }
}

output "kubewright_nodes" {
  value = [
    for name, node in var.nodes : { name = name, address = node.address, role = node.role, labels = node.labels }
    if !contains(var.leaving, name)
  ]
}
