# kubewright with ssh, for CI. On Linux, after `make release`:
#   podman build --file Containerfile --tag kubewright release
ARG BASE=docker.io/library/debian:13-slim
FROM ${BASE}

# curl, jq and unzip are for the scripts of examples/workflows. Node needs libatomic1.
RUN apt-get update \
  && apt-get install --yes --no-install-recommends ca-certificates curl jq libatomic1 openssh-client procps unzip zstd \
  && rm -rf /var/lib/apt/lists/*

ARG TARGETARCH
COPY --chmod=755 kubewright-linux-${TARGETARCH} /usr/local/bin/kubewright
COPY LICENSES.txt /usr/local/share/doc/kubewright/
RUN kubewright version

WORKDIR /cluster
# No ENTRYPOINT, because CI systems start a shell in the image.
CMD ["kubewright", "--help"]
