# The system that .ci/run expects. .ci/debian.sh builds and starts this image.
FROM eclipse-temurin:25-jdk AS jdk
FROM maven:3.10 AS maven
FROM golang:1.27-bookworm AS go
FROM mambaorg/micromamba:2 AS micromamba

FROM rust:1.100-bookworm
SHELL ["/bin/bash", "-c"]
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends openjdk-17-jdk-headless procps
COPY --from=jdk /opt/java/openjdk /opt/java
COPY --from=maven /usr/share/maven /opt/maven
COPY --from=go /usr/local/go /opt/go
COPY --from=micromamba /bin/micromamba /usr/local/bin/micromamba
RUN rustup component add rustfmt clippy && micromamba create --yes --prefix /opt/tools --channel conda-forge nodejs=26 python=3.15 pip cmake=4.4 gxx=16
# GCC takes the headers and libraries of Debian.
RUN for tool in cc c++ gcc g++; do printf '#!/bin/sh\nexec /opt/tools/bin/%s --sysroot=/ "$@"\n' $tool | install /dev/stdin /usr/local/bin/$tool; done
# Programs need the newer C++ library and sanitizers of that GCC.
RUN mkdir /opt/gcc-runtime && cp -a /opt/tools/lib/lib{stdc++,gcc_s,asan,ubsan,tsan}.so* /opt/gcc-runtime && echo /opt/gcc-runtime > /etc/ld.so.conf.d/0-gcc.conf && ldconfig
# The mounted checkout belongs to another user than root.
RUN git config --system safe.directory '*'
ENV JAVA_HOME=/opt/java LANG=C.UTF-8 PATH=/usr/local/bin:/opt/java/bin:/opt/maven/bin:/opt/go/bin:/opt/tools/bin:$PATH
