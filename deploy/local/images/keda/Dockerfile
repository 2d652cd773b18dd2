FROM scratch
COPY operator /keda
COPY adapter /keda-adapter
COPY webhooks /keda-admission-webhooks
USER 65532:65532
