# Builds the images, the Helm chart, apictl and quickstart.sh for this machine's architecture, without privileges:
#
#   docker build --output build/dist .
#
# podman takes the same arguments. docs/how-to/build-the-packages.md explains the build arguments.
# The first three stages contain only Debian's packages, and deploy/container.sh runs make in them.

FROM docker.io/library/debian:13 AS gateway
ARG DEBIAN_MIRROR=""
ARG DEBIAN_SECURITY_MIRROR=""
ARG EXTRA_CA_CERTS=""
COPY deploy/dist/mirrors.sh /deploy/dist/
COPY deploy/local/apt.sh /deploy/local/
RUN /deploy/dist/mirrors.sh && /deploy/local/apt.sh --gateway git && git config --system safe.directory /src
ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt
WORKDIR /src

FROM gateway AS tests
RUN /deploy/local/apt.sh

FROM gateway AS packages
RUN /deploy/local/apt.sh --gateway ccache golang-go
COPY deploy/dist/tools.sh /deploy/dist/
RUN /deploy/dist/tools.sh
# Without a limit, one process of Go's compiler grows to 1.5 GiB, and Docker's virtual machine often has little memory.
ENV GOMEMLIMIT=800MiB

FROM packages AS build
ARG ARCHITECTURES=""
ARG CONDA_FORGE=""
ARG GOPROXY=""
ARG GOSUMDB=""
ARG NPM_CONFIG_REGISTRY=""
ARG SOURCE_DATE_EPOCH=0
ARG TARGETARCH
COPY . .
# /cache keeps the downloads, the static libraries and the caches of both compilers, so the next build compiles only what has changed.
# It must be a new folder: after a mount on an existing one, Debian 12's podman deletes all files of the stage.
# Warnings are not errors here, because Debian may update its headers after a release.
RUN --mount=type=cache,id=apim-operator-$TARGETARCH,target=/cache,sharing=locked \
	HOME=/cache WERROR='' make dist DIST=/dist ARCHITECTURES="${ARCHITECTURES:-$(dpkg --print-architecture)}" && rm -r build

FROM scratch
COPY --from=build /dist/ /
