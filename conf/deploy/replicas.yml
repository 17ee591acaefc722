# One service whose replicas form a cluster. Build the image as Dockerfile says, then in this folder:
#   docker compose -f replicas.yml up -d
#   docker compose -f replicas.yml exec balsa /opt/balsa/bin/client.sh --config deploy/replicas.conf status
# To scale, change replicas below and run up -d --no-recreate. Do not use --scale: the next up would undo it, and stop
# nodes that are still voters. replicas.conf says how a new replica gets its vote.
# Other services of this file reach HTTP at https://balsa:8051/, with the credentials that the log names.
# replicas.conf has the names of project and service.
name: replicas

services:
  balsa:
    image: balsa:2.0.0
    command: [deploy/replicas.conf]
    environment: {JAVA_OPTS: -Xmx512m}
    # Also after a reboot of the machine.
    restart: unless-stopped
    stop_grace_period: 20s
    deploy:
      replicas: 3
    # The replicas share this volume. Each has a folder of its own in it, and the first to start creates the secret.
    volumes: ["data:/data"]

volumes:
  data:
