# The image of a node. In the folder of the unpacked distribution:
#   docker build -t balsa:2.0.0 -f conf/deploy/Dockerfile .
#   docker run --rm -p 127.0.0.1:8051:8051 -v balsa:/data balsa:2.0.0 deploy/container.conf
# This runs a single node, which creates its secret in the volume and prints how to connect. To use a configuration of
# your own, mount the file and name it instead. compose.yml has three nodes. There is no default, with which each
# replica of a service would be a cluster of its own.
# State on disk needs libstdc++, which this image has. On Alpine, add the package libstdc++.
ARG JAVA_IMAGE=eclipse-temurin:25.0.3_9-jre-noble

# Keeps RocksDB only for the platform of the image. In a stage of its own, so that no layer has the whole jar.
FROM ${JAVA_IMAGE} AS libraries
COPY lib /libraries/
RUN for jar in /libraries/rocksdbjni-*.jar; do \
    [ ! -e "$jar" ] || java -cp "/libraries/*" io.balsa.rocksdb.SlimJar "$jar" || exit; done

FROM ${JAVA_IMAGE}

COPY LICENSE /opt/balsa/
COPY THIRD-PARTY.txt /opt/balsa/
COPY bin /opt/balsa/bin/
COPY conf /opt/balsa/conf/
COPY --from=libraries /libraries /opt/balsa/lib/

RUN install -d -m 0700 -o 10001 -g 10001 /data /data/credentials
# Class archives for faster starts. The image also works without them.
RUN /opt/balsa/bin/cds.sh || true
USER 10001:10001
# This has priority over raft.data-dir in a file, so that the data is always in the volume.
ENV RAFT_DATA_DIR=/data
VOLUME /data
EXPOSE 7051 8051

# For a node with another port for HTTP, replace this check or turn it off.
HEALTHCHECK --start-period=5m --interval=15s --timeout=10s CMD ["java", "-XX:TieredStopAtLevel=1", \
    "-XX:+UseSerialGC", "-cp", "/opt/balsa/lib/*", "io.balsa.launcher.HealthCheck", \
    "https://127.0.0.1:8051/alive", "http://127.0.0.1:8051/alive"]

# The scripts replace their shell with the JVM, which then receives the signals: SIGTERM stops the node in order.
ENTRYPOINT ["sh", "/opt/balsa/conf/deploy/entrypoint.sh"]
