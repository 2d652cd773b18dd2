# Kaniko unpacks the image under construction over its own root, and spares /kaniko: all that it needs lives there.
FROM scratch
COPY kaniko-executor /kaniko/executor
COPY assemble /kaniko/assemble
COPY links/ /kaniko/
COPY ca-certificates.crt /kaniko/ssl/certs/ca-certificates.crt
COPY config.json /kaniko/.docker/config.json
ENV HOME=/root USER=root PATH=/usr/local/bin:/kaniko SSL_CERT_DIR=/kaniko/ssl/certs DOCKER_CONFIG=/kaniko/.docker/
WORKDIR /workspace
ENTRYPOINT ["/kaniko/executor"]
