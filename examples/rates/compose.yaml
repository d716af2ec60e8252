name: rates
services:
  redis:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always
  worker:
    image: node:26
    volumes: [".:/app"]
    working_dir: /app
    command: node worker.js
    environment: { REDIS_URL: "redis://redis" }
    depends_on: [redis]
    restart: always
    deploy: { replicas: 2 }
