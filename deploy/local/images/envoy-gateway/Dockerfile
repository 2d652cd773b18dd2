FROM scratch
COPY envoy-gateway /usr/local/bin/
# It keeps a cache of WebAssembly modules below /var/lib.
COPY --chown=65532:65532 Dockerfile /var/lib/eg/
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/envoy-gateway"]
