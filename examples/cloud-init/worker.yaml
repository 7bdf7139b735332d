#cloud-config
# Joins a machine with Debian or Ubuntu as a worker, with plain kubeadm. See docs/other-workers.md.
# Its host name becomes the name of its node, so it must start with spec.otherWorkers.namePrefix.

# cloud-init would write /etc/hosts again at each boot, without the name of the API.
manage_etc_hosts: false
packages: [curl, haproxy, iptables]

write_files:
  # Replace the word in capitals with the line that kubewright node token prints.
  - path: /etc/kubernetes-join.env
    permissions: '0600'
    content: |
      NODE_TOKEN_OUTPUT

  - path: /etc/modules-load.d/kubernetes.conf
    content: |
      br_netfilter

  - path: /etc/sysctl.d/90-kubernetes.conf
    content: |
      net.ipv4.ip_forward = 1
      net.bridge.bridge-nf-call-iptables = 1

  - path: /etc/systemd/system/containerd.service
    content: |
      [Unit]
      After=network.target
      [Service]
      Type=notify
      ExecStart=/usr/local/bin/containerd
      Delegate=yes
      KillMode=process
      Restart=always
      TasksMax=infinity
      [Install]
      WantedBy=multi-user.target

  - path: /etc/systemd/system/kubelet.service
    content: |
      [Unit]
      After=containerd.service
      StartLimitIntervalSec=0
      [Service]
      EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
      EnvironmentFile=/etc/default/kubelet
      ExecStart=/usr/local/bin/kubelet --config=/var/lib/kubelet/config.yaml \
        --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
        --kubeconfig=/etc/kubernetes/kubelet.conf $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
      Restart=always
      RestartSec=5
      [Install]
      WantedBy=multi-user.target

  - path: /usr/local/sbin/join-cluster
    permissions: '0700'
    content: |
      #!/bin/sh
      set -eu
      # The file may also set these: mirrors for the downloads, and further flags of kubeadm join and the kubelet.
      KUBERNETES_SITE=https://dl.k8s.io GITHUB_SITE=https://github.com JOIN_FLAGS= KUBELET_FLAGS=
      NETWORK= WORKER_PORT=
      . /etc/kubernetes-join.env
      export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
      arch=$(dpkg --print-architecture)

      download() { curl -fsSL --retry 5 -o "$1" "$2"; }
      release() { download "$1" "$GITHUB_SITE/$2/releases/download/v$3/$4"; }
      cd "$(mktemp -d -p /var/tmp)"
      for program in kubeadm kubelet; do
        download "$program" "$KUBERNETES_SITE/release/v$KUBERNETES_VERSION/bin/linux/$arch/$program"
      done
      release runc opencontainers/runc "$RUNC_VERSION" "runc.$arch"
      release containerd.tgz containerd/containerd "$CONTAINERD_VERSION" \
        "containerd-static-$CONTAINERD_VERSION-linux-$arch.tar.gz"
      release cni.tgz containernetworking/plugins "$CNI_VERSION" "cni-plugins-linux-$arch-v$CNI_VERSION.tgz"
      mkdir -p /opt/cni/bin /etc/containerd/conf.d
      install -m 755 kubeadm kubelet runc /usr/local/bin
      tar -xzf containerd.tgz --no-same-owner --no-overwrite-dir -C /usr/local
      tar -xzf cni.tgz --no-same-owner --no-overwrite-dir -C /opt/cni/bin
      rm kubeadm kubelet runc containerd.tgz cni.tgz

      [ -d /proc/sys/net/bridge ] || modprobe br_netfilter
      sysctl -q -p /etc/sysctl.d/90-kubernetes.conf

      cat > /etc/containerd/config.toml <<END
      version = 3
      imports = ['/etc/containerd/conf.d/*.toml']
      [plugins.'io.containerd.cri.v1.images'.pinned_images]
        sandbox = '$(kubeadm config images list --kubernetes-version "v$KUBERNETES_VERSION" | grep /pause:)'
      [plugins.'io.containerd.cri.v1.images'.registry]
        config_path = '/etc/containerd/certs.d'
      [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
        SystemdCgroup = true
      END

      # By itself, the kubelet would choose the address of the default route, which may be a public one.
      address=
      [ -z "$NETWORK" ] || address=$(ip -4 -o address show to "$NETWORK" | awk -F '[ /]+' '{ print $4; exit }')
      echo "KUBELET_EXTRA_ARGS=${address:+--node-ip=$address} $KUBELET_FLAGS" > /etc/default/kubelet

      # The kubelet and kube-proxy know the API only by this name and port.
      echo "127.0.0.1 $API_NAME" >> /etc/hosts
      cat > /etc/haproxy/haproxy.cfg <<END
      global
        user haproxy
        group haproxy
        maxconn 4096
      defaults
        mode tcp
        timeout connect 2s
        timeout client 4h
        timeout server 4h
        option srvtcpka
        srvtcpka-idle 5s
        srvtcpka-intvl 2s
        srvtcpka-cnt 3
      resolvers system
        parse-resolv-conf
      listen api
        bind 127.0.0.1:$API_PORT${WORKER_PORT:+,127.0.0.1:$WORKER_PORT}
        server api $API_UPSTREAM resolvers system resolve-prefer ipv4 init-addr libc,none tcp-ut 5s
      END
      systemctl daemon-reload
      systemctl enable containerd haproxy kubelet
      systemctl restart containerd haproxy

      cat > discovery.conf <<END
      apiVersion: v1
      kind: Config
      clusters:
        - name: ''
          cluster: { server: 'https://$API_NAME:$API_PORT', certificate-authority-data: '$CLUSTER_CA' }
      END
      mkdir -p /etc/kubernetes/patches
      {
        echo 'failSwapOn: false'
        # Pods cannot reach the stub of systemd-resolved.
        ! systemctl is-active -q systemd-resolved || echo 'resolvConf: /run/systemd/resolve/resolv.conf'
      } > /etc/kubernetes/patches/kubeletconfiguration+merge.yaml
      kubeadm join --discovery-file discovery.conf --tls-bootstrap-token "$TOKEN" \
        --patches /etc/kubernetes/patches $JOIN_FLAGS
      rm /etc/kubernetes-join.env

runcmd:
  - [/usr/local/sbin/join-cluster]
