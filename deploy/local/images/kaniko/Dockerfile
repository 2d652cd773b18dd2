# Kaniko unpacks the image under construction over its own root, and spares /kaniko: all that it needs lives there.
FROM scratch
COPY kaniko-executor /kaniko/executor
COPY assemble /kaniko/assemble
COPY links/ /kaniko/
COPY ca-certificates.crt /kaniko/ssl/certs/ca-certificates.crt
COPY config.json /kaniko/.docker/config.json
ENV HOME=/root USER=root PATH=/usr/local/bin:/kaniko SSL_CERT_DIR=/kaniko/ssl/certs DOCKER_CONFIG=/kaniko/.docker/
# A login holds for its whole registry, whatever path its key has. builder-svc reads it in the same way.
ENV FF_KANIKO_PATH_SCOPED_REGISTRY_AUTH=false
WORKDIR /workspace
ENTRYPOINT ["/kaniko/executor"]
