# Three nodes on one host, each with a volume of its own. Build the image as Dockerfile says, then in this folder:
#   docker compose up
#   docker compose exec node-1 /opt/balsa/bin/client.sh --config deploy/compose.conf status
# Programs outside the containers use the HTTP ports, because a node cannot open a connection to them:
#   docker compose cp node-1:/data/credentials .
#   bin/client.sh --endpoints https://localhost:8051,https://localhost:8052 --secret-file credentials/secret status
name: balsa

x-node: &node
  image: balsa:2.0.0
  command: [deploy/compose.conf]
  environment: {JAVA_OPTS: -Xmx512m}
  # Also after a reboot of the machine.
  restart: unless-stopped
  # SIGTERM hands leadership over and flushes, which takes nine seconds at most.
  stop_grace_period: 20s

services:
  node-1:
    <<: *node
    hostname: node-1
    ports: ["127.0.0.1:8051:8051"]
    volumes: ["node-1:/data", "credentials:/data/credentials"]
  node-2:
    <<: *node
    hostname: node-2
    ports: ["127.0.0.1:8052:8051"]
    volumes: ["node-2:/data", "credentials:/data/credentials"]
  node-3:
    <<: *node
    hostname: node-3
    ports: ["127.0.0.1:8053:8051"]
    volumes: ["node-3:/data", "credentials:/data/credentials"]

volumes:
  # The first node to start creates the shared secret here.
  credentials:
  node-1:
  node-2:
  node-3:
