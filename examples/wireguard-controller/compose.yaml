# Three replicas on one host. They differ only in their volume and their published port.
name: wireguard

x-replica: &replica
  image: localhost/wireguard-controller:1
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  env_file: .env
  environment:
    REPLICAS: ctl-0:4710,ctl-1:4710,ctl-2:4710
  healthcheck:
    test:
      [
        CMD,
        node,
        -e,
        "fetch('http://127.0.0.1:9710/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))",
      ]
    interval: 10s
    start_period: 5m

services:
  ctl-0:
    <<: *replica
    volumes: ["state-0:/data"]
    ports: ["127.0.0.1:8080:8080"]
  ctl-1:
    <<: *replica
    volumes: ["state-1:/data"]
    ports: ["127.0.0.1:8081:8080"]
  ctl-2:
    <<: *replica
    volumes: ["state-2:/data"]
    ports: ["127.0.0.1:8082:8080"]

volumes:
  state-0:
  state-1:
  state-2:
