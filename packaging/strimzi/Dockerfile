# Puts Highwater into the Kafka image of your Strimzi release. In the unpacked archive of Highwater:
#   docker build -f strimzi/Dockerfile --build-arg STRIMZI_IMAGE=IMAGE -t highwater-strimzi .
ARG STRIMZI_IMAGE
FROM ${STRIMZI_IMAGE}
USER root
COPY . /opt/highwater
RUN /opt/highwater/strimzi/install /opt/kafka
USER 1001
