# dr-service and dr-restore in one image, with the servers that proofs need. eng/image.sh builds it; see README.md
FROM debian:trixie-slim
# ssh connects to machines to capture their keys and to restore them.
# tini reaps the exited servers of proofs. Without it, zombies would prevent new processes from starting after a few months.
# The MariaDB server package needs the client to initialize a database. Continuous protection needs its mariadb-binlog.
# sshd and socat are for the DaemonSet, which has a host key of its own.
# policy-rc.d stops the etcd package from starting etcd.
RUN printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d \
 && chmod 755 /usr/sbin/policy-rc.d \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      ca-certificates libssl3t64 openssh-client tini tzdata etcd-server mariadb-server-core mariadb-client openssh-server socat \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/* /etc/ssh/ssh_host_* \
 && useradd --uid 10001 --create-home --home-dir /var/lib/dr --shell /usr/sbin/nologin dr
# k3s has none that a proof or a rollback could use.
COPY kube-apiserver /usr/local/bin/
ADD dr-linux-x64.tar.gz /opt/
RUN ln -s /opt/dr/dr-service /opt/dr/dr-restore /usr/local/bin/
# Otherwise .NET opens a debugger socket.
ENV DOTNET_EnableDiagnostics=0
# Otherwise the C library keeps a memory arena per thread, about 10 MiB over several months.
ENV MALLOC_ARENA_MAX=2
USER 10001:10001
WORKDIR /var/lib/dr
EXPOSE 8420
# Tries both protocols, because with service.tls the service does not answer plain HTTP.
HEALTHCHECK --interval=30s --timeout=5s --start-period=60s CMD ["bash", "-c", \
  "ask() { printf 'GET /healthz HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n'; }; \
   exec 3<>/dev/tcp/127.0.0.1/8420; ask >&3; read -r answer <&3; [[ $answer == *' 200 '* ]] || \
   ask | openssl s_client -quiet -connect 127.0.0.1:8420 2>/dev/null | grep -q ' 200 '"]
ENTRYPOINT ["tini", "--", "dr-service"]
CMD ["run"]
