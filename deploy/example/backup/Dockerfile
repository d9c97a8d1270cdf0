# For PostgreSQL, BASE must be the image of the database. For files, any Debian image will do.
ARG BASE=debian:13-slim
FROM $BASE
USER root
RUN command -v restic >/dev/null || { apt-get update \
 && apt-get install -y --no-install-recommends restic openssh-client ca-certificates \
 && rm -rf /var/lib/apt/lists/*; }
COPY volume-backup /usr/local/bin/
ENTRYPOINT ["volume-backup"]
CMD ["save"]
