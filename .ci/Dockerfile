# The system that .ci/run expects. .ci/debian.sh builds and starts this image.
FROM eclipse-temurin:25-jdk AS jdk
FROM mambaorg/micromamba:2 AS micromamba

FROM buildpack-deps:bookworm
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends maven openjdk-17-jdk-headless procps
COPY --from=jdk /opt/java/openjdk /usr/lib/jvm/temurin-25
COPY --from=micromamba /bin/micromamba /usr/local/bin/micromamba
# The mounted checkout belongs to another user than root.
RUN git config --system safe.directory '*'
ENV JAVA_HOME=/usr/lib/jvm/temurin-25 LANG=C.UTF-8
