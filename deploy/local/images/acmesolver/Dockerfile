FROM scratch
COPY acmesolver /acmesolver
USER 65532:65532
ENTRYPOINT ["/acmesolver"]
