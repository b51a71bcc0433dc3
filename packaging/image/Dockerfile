# Makes the same image as packaging/image/build, which does the work here too. It has no labels for version, revision
# and source, and the first health checks come later, because Podman 4 does not know --start-interval.
#   docker build -f packaging/image/Dockerfile -t highwater/highwater .
FROM debian:13 AS build
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates openjdk-25-jdk-headless
COPY . /highwater
RUN /highwater/packaging/image/build /image

FROM scratch
COPY --from=build /image/rootfs /
LABEL org.opencontainers.image.title=Highwater org.opencontainers.image.licenses=Apache-2.0
ENV PATH=/opt/kafka/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
USER appuser
EXPOSE 9092 9404
VOLUME /etc/kafka/secrets /mnt/shared/config /var/lib/kafka/data
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s CMD ["/etc/kafka/docker/healthy"]
ENTRYPOINT ["/usr/bin/tini", "-s", "--"]
CMD ["/etc/kafka/docker/run"]
