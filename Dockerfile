# The images of Trellis: `npm run images`, or any builder after `npm run build`:
#   docker build --target node -t trellis-node:0.1.0 .
#   docker build --target operator -t trellis-operator:0.1.0 .
#   docker build --target agent -t trellis-agent:0.1.0 --build-arg BASE=... .   with nft, tc, ip, nsenter and unshare in the base, too
# Node and the libraries it loads are taken out of the base; nothing else of it is left: no shell, no package manager.
# BASE is any Debian image with Node 26 at /usr/local/bin/node and its licence at /usr/local/LICENSE.
ARG BASE=docker.io/library/node:26-slim

FROM ${BASE} AS files
COPY LICENSE /build/
COPY tools/images/image-files.ts /build/images/
COPY tools/notices/system.ts tools/notices/text.ts /build/notices/
COPY foundation/programs/program-files.ts /foundation/programs/
COPY native /build/native
COPY dist /build/dist
COPY node_modules /build/node_modules
ARG VERSION=unknown
RUN ["/usr/local/bin/node", "/build/images/image-files.ts", "/build", "/image"]

# All three images begin with this layer, so a machine stores it once.
FROM scratch AS runtime
COPY --from=files /image/runtime/ /
ENV PATH=/usr/local/bin
USER 65532:65532
WORKDIR /app

FROM runtime AS node
COPY --from=files /image/node/ /app/
# The settings that local nodes have (testnet/program.ts). NODE_OPTIONS refuses the first flag.
ENV MALLOC_ARENA_MAX=2
ENTRYPOINT ["/usr/local/bin/node", "--min-semi-space-size=2", "--max-semi-space-size=16", "/app/node.js"]
EXPOSE 17400 17401 17402 17403
ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.title="trellis-node" \
      org.opencontainers.image.description="A node of a Trellis testnet" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"

FROM runtime AS operator
COPY --from=files /image/operator/ /app/
ENTRYPOINT ["/usr/local/bin/node", "/app/operator.js"]
EXPOSE 8081 8082
ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.title="trellis-operator" \
      org.opencontainers.image.description="Runs Trellis testnets on Kubernetes" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"

# Root, because the kernel takes rules from root only; operator/agent/README.md lists the capabilities of its pod.
FROM runtime AS agent
COPY --from=files /image/agent/ /
USER 0:0
# Fails here when the base lacked one of the programs. nft does not start under QEMU.
RUN ["/usr/sbin/tc", "-V"]
RUN ["/usr/sbin/nsenter", "--version"]
ENV PATH=/usr/local/bin:/usr/sbin
ENTRYPOINT ["/usr/local/bin/node", "/app/agent.js"]
EXPOSE 7075
ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.title="trellis-agent" \
      org.opencontainers.image.description="Makes the faults of Trellis experiments in the networks of pods" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"

FROM ${BASE} AS cli-bom
COPY --from=package /bom.cdx.json /package/
COPY tools/notices/command-image.ts tools/notices/system.ts tools/notices/text.ts /notices/
RUN /usr/local/bin/node /notices/command-image.ts /package > /bom.cdx.json

# The command for CI jobs: `npm run images -- --cli` passes the unpacked npm package. Jobs need a shell, so it keeps the whole base.
FROM ${BASE} AS cli
COPY --from=package / /app/
COPY --from=cli-bom /bom.cdx.json /app/
# Any user can write there.
ENV PATH=/app/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/tmp
WORKDIR /tmp
ENTRYPOINT ["/app/bin/trellis"]
CMD ["--help"]
ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.title="trellis-cli" \
      org.opencontainers.image.description="The trellis command" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
