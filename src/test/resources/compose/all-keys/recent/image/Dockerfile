FROM busybox AS final
ARG RELEASE
RUN mkdir /content && echo "$RELEASE" >/content/release
