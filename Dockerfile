# Builds an image that contains only Tidemark and its libraries and runs as a non-root user:
#   docker build -t tidemark .
# Mount your configuration at /etc/tidemark/tidemark.yml. The default one expects a broker at localhost:8080.
# BASE may name any Debian 12 image.
ARG BASE=debian:bookworm-slim

FROM ${BASE} AS build
WORKDIR /src
COPY deploy/install.sh deploy/
RUN deploy/install.sh build
COPY CMakeLists.txt CMakePresets.json ./
COPY cmake cmake
COPY lib lib
COPY daemon daemon
RUN cmake --preset release \
    && cmake --build --preset release -j "$(nproc)" \
    && strip build/release/daemon/tidemark build/release/daemon/tidemark-cleanup

FROM ${BASE}
RUN apt-get -qq update \
    && DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends ca-certificates \
       libboost-url1.81.0 libcrypt1 libutf8proc2 libprometheus-cpp-core1.0 libre2-9 libsimdjson14 libspdlog1.10 libssl3 libxxhash0 libyaml-cpp0.7 libzstd1 zlib1g >/dev/null \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --system --uid 10001 --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin tidemark
COPY --from=build /src/build/release/daemon/tidemark /src/build/release/daemon/tidemark-cleanup /usr/bin/
COPY config/minimal.yml /etc/tidemark/tidemark.yml
RUN echo 'state: {path: /var/lib/tidemark}' >>/etc/tidemark/tidemark.yml \
    && install -d -o 10001 -g 10001 /var/lib/tidemark
VOLUME /var/lib/tidemark
USER 10001:10001
EXPOSE 10920
# The image has no curl, so bash sends the request. With web.config_file, a live server rejects it with 400, 401 or 429.
HEALTHCHECK --interval=30s --timeout=5s --start-period=10s CMD ["bash", "-c", \
  "exec 3<>/dev/tcp/127.0.0.1/10920 && printf 'GET /-/healthy HTTP/1.0\\r\\n\\r\\n' >&3 && read -r line <&3 && [[ $line =~ ' '(200|400|401|429)' ' ]]"]
ENTRYPOINT ["tidemark"]
CMD ["serve", "--config", "/etc/tidemark/tidemark.yml"]
