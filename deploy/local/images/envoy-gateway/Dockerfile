FROM scratch
COPY envoy-gateway /usr/local/bin/
# It keeps a cache of WebAssembly modules below /var/lib.
COPY --chown=65532:65532 Dockerfile /var/lib/eg/
# Its shutdown manager writes a marker to /tmp, without which a proxy waits out its grace period.
COPY --chown=65532:65532 Dockerfile /tmp/
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/envoy-gateway"]
