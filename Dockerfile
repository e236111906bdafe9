# Builds an image that contains the static programs, CA certificates and BusyBox, and runs as a non-root user:
#   docker build -t tidemark --build-arg TIDEMARK_COMMIT="$(git rev-parse HEAD)" .
# It needs BuildKit, the default since Docker 23. Add --platform if the image will run on another architecture.
# Mount your configuration at /etc/tidemark/tidemark.yml. The default one expects a broker at localhost:8080.
# BASE may name any Debian 12 or 13 image. It is used only for the build.
ARG BASE=debian:bookworm-slim

FROM --platform=$BUILDPLATFORM ${BASE} AS build
WORKDIR /src
COPY deploy/install.sh deploy/
RUN deploy/install.sh release
COPY . .
ARG TARGETARCH
ARG TIDEMARK_COMMIT
RUN deploy/release.sh "$TARGETARCH"

# After deploy/release.sh, `--build-context roots=build/image` replaces this stage and skips the build.
FROM scratch AS roots
COPY --from=build /src/build/image /

FROM scratch
ARG TARGETARCH
COPY --from=roots /${TARGETARCH} /
COPY --from=roots --chown=10001:10001 /empty /var/lib/tidemark
ENV PATH=/usr/bin:/bin
VOLUME /var/lib/tidemark
# The only writable directory. Plans and audit logs are written here.
WORKDIR /var/lib/tidemark
USER 10001:10001
EXPOSE 10920
# With web.config_file, a live server rejects this request with 400, 401 or 429.
HEALTHCHECK --interval=30s --timeout=5s --start-period=10s CMD ["sh", "-c", \
  "wget -S -Y off -O /dev/null http://127.0.0.1:10920/-/healthy 2>&1 | grep -qE 'HTTP/1.[01] (200|400|401|429) '"]
ENTRYPOINT ["tidemark"]
CMD ["serve", "--config", "/etc/tidemark/tidemark.yml"]
