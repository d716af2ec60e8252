# Three nodes of app.js, at http://localhost:8081, 8082 and 8083: npm install && PEER_SECRET=$(openssl rand -hex 32) docker compose up
x-node: &node
  image: node:26-slim
  user: node
  working_dir: /app
  command: node app.js
  restart: on-failure
  environment:
    LITEFS_LEADER_ELECTION: raft
    LITEFS_RAFT_PEERS: node-0:4321, node-1:4321, node-2:4321 # each finds itself by its hostname
    LITEFS_PEER_SECRET: ${PEER_SECRET:?Set it to a random text of at least 16 characters}
    LITEFS_PROXY_TARGET: localhost:3000
    LITEFS_MOUNT_PATH: /home/node/litefs
    LITEFS_DATA_PATH: /home/node/data

services:
  node-0:
    <<: *node
    hostname: node-0
    ports: ["8081:8080"]
    volumes: [".:/app:ro", "node-0:/home/node"] # a new volume belongs to the user whose home it is
  node-1:
    <<: *node
    hostname: node-1
    ports: ["8082:8080"]
    volumes: [".:/app:ro", "node-1:/home/node"]
  node-2:
    <<: *node
    hostname: node-2
    ports: ["8083:8080"]
    volumes: [".:/app:ro", "node-2:/home/node"]

volumes:
  node-0:
  node-1:
  node-2:
