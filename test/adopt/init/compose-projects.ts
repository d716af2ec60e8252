// Projects in the manner of public Compose files for Node.js, each as its files by path.

const SERVER = `const { connect } = require("node:net");
const redis = new URL(process.env.REDIS_URL ?? "redis://" + (process.env.REDIS_HOST ?? "redis"));
const server = require("node:http").createServer((request, response) => {
  const socket = connect(6379, redis.hostname).once("data", (count) => (response.end(count), socket.end()));
  socket.write("INCR visits\\r\\n");
});
server.listen(process.env.PORT ?? 3000);
`;
const WORKER = "setInterval(() => console.log('working'), 1000);\n";
const DOCKERFILE = 'FROM node:26-alpine\nWORKDIR /app\nCOPY . .\nRUN npm ci\nEXPOSE 3000\nCMD ["npm", "start"]\n';
const scripts = (all: Record<string, string>): string => JSON.stringify({ scripts: all });
const APP = { "server.js": SERVER, Dockerfile: DOCKERFILE, "package.json": scripts({ start: "node server.js" }) };

export const PROJECTS = {
  visits: {
    ...APP,
    "compose.yaml": `version: "3"
services:
  redis:
    image: "redis:latest"
    ports: ["6379:6379"]
  node-app:
    restart: on-failure:3
    build: .
    ports:
      - 8081:3000
    depends_on: [redis]
`,
  },
  linked: {
    ...APP,
    "compose.yaml": `services:
  store:
    image: redis:3.2.0-alpine
    container_name: redis-cache
    expose: [6379]
  web_app:
    build: ./
    volumes: ["./:/app", /app/node_modules]
    ports: ["9229:9229", "127.0.0.1:80:4000/tcp"]
    links: ["store:sessions"]
    environment:
      - REDIS_URL=redis://sessions
      - PORT=4000
    command: sh -c 'npm i && npm start'
`,
  },
  variables: {
    ...APP,
    ".env": "PORT=8080\nSESSION_SECRET=hunter2\nREDIS_PASSWORD=swordfish\nSTRIPE=sk_live_51Habcdefghijklmnopqrstuvw\n",
    "compose.yaml": `name: My Shop
services:
  api:
    build: { context: ., dockerfile: Dockerfile }
    environment:
      PORT: \${PORT:-3000}
      VERSION: 1.10
      ZIP: 007
      DEBUG: false
      PRICE: $$5
      LEVEL: \${LEVEL:-\${FALLBACK:-info}}
      SESSION_SECRET:
      JWT_SECRET: correct-horse
      PAYMENTS: \${STRIPE}
      REDIS_URL: redis://:\${REDIS_PASSWORD}@valkey:6379
      REGION: $REGION
    ports: ["\${PORT:-3000}:\${PORT:-3000}"]
    restart: unless-stopped
    depends_on:
      valkey: { condition: service_healthy }
  valkey:
    image: docker.io/valkey/valkey:8-alpine
    command: valkey-server --save 60 1 --requirepass "\${REDIS_PASSWORD}"
`,
  },
  mounted: {
    "src/index.js": SERVER,
    "package.json": scripts({ dev: "cross-env NODE_ENV=development nodemon --watch src -L src/index.js --quiet" }),
    "compose.yaml": `services:
  redis: { image: redis }
  node:
    image: node:26
    working_dir: /usr/src/app
    volumes: [".:/usr/src/app"]
    ports: [{ target: 3000, published: 8443 }]
    depends_on: [redis]
    command:
      - /bin/bash
      - -c
      - |
        yarn install
        yarn dev
`,
  },
  queue: {
    ...APP,
    "worker.js": WORKER,
    "migrate.js": "console.log('migrated');\n",
    "app.env": "REDIS_HOST=queue\n",
    "compose.yaml": `x-app: &app
  build: .
  env_file:
    - app.env
    - { path: local.env, required: false }
  restart: always
services:
  queue:
    image: redis:7
  migrate:
    <<: *app
    restart: "no"
    command: ["node", "migrate.js"]
  worker:
    <<: *app
    command: node worker.js --concurrency 2
    deploy: { replicas: 2 }
  api:
    <<: *app
    ports: ["3000:3000"]
    stop_grace_period: 30s
    healthcheck:
      test: ["CMD", "wget", "-qO-", "http://localhost:3000/healthz"]
    depends_on:
      migrate: { condition: service_completed_successfully }
      worker: { condition: service_started }
      queue: { condition: service_healthy }
`,
  },
  proxied: {
    "web/server.js": SERVER,
    "web/package.json": "{}",
    "web/Dockerfile": `ARG NODE=26
FROM node:\${NODE} AS base
WORKDIR /srv
ENV PORT=5000 \\
    NODE_ENV=production
ENTRYPOINT ["/sbin/tini", "--"]
FROM base AS production
CMD node /srv/server.js
FROM base AS test
CMD npm test
`,
    "nginx/Dockerfile": "FROM nginx:1.27\nCOPY nginx.conf /etc/nginx/conf.d/default.conf\n",
    "compose.yaml": `services:
  redis: { image: "redislabs/redis-stack" }
  web:
    build: { context: ./web, target: production }
    deploy: { replicas: 3, restart_policy: { condition: on-failure } }
    networks: { back: { aliases: [web.internal] } }
    depends_on: [redis]
  nginx:
    build: ./nginx
    ports: ["80:80"]
    depends_on: [web]
networks: { back: }
`,
  },
  extended: {
    ...APP,
    "common/base.yaml": "services:\n  base:\n    build: ..\n    environment: { PORT: 3000, MODE: base }\n",
    "compose.yaml": `services:
  redis: { image: "bitnami/redis:7.4", environment: [ALLOW_EMPTY_PASSWORD=yes] }
  webapp:
    extends: { file: common/base.yaml, service: base }
    environment: { MODE: own }
    depends_on: [redis]
  commander: { image: rediscommander/redis-commander, profiles: [tools] }
`,
  },
  prisma: {
    ...APP,
    "compose.yaml": `services:
  server:
    build: { context: . }
    command: sh -c "npx prisma migrate deploy && npm run start"
    environment: ["DATABASE_URL=postgresql://shop:s3cret@db:5432/shop"]
    ports: ["3000:3000"]
    depends_on: { db: { condition: service_healthy } }
  db:
    image: postgres:17.2
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: s3cret }
    volumes: ["./init.sql:/docker-entrypoint-initdb.d/init.sql"]
`,
  },
  unbuilt: {
    Dockerfile: 'FROM node:26\nWORKDIR /app\nCMD ["npm", "run", "start:prod"]\n',
    "package.json": scripts({ "start:prod": "node dist/main" }),
    "compose.yaml": `services:
  nest: { build: ., ports: ["3000:3000"], env_file: .env, extra_hosts: ["host.docker.internal:host-gateway"] }
  mongo: { image: "mongo:7" }
`,
  },
  mixed: {
    "result/server.js": SERVER,
    "result/Dockerfile": DOCKERFILE,
    "vote/Dockerfile": 'FROM python:3.12\nCMD ["vote-server", "app:app"]\n',
    "next/Dockerfile": DOCKERFILE,
    "next/package.json": scripts({ start: "next start" }),
    "compose.yaml": `services:
  vote: { build: ./vote }
  site: { build: ./next }
  result: { build: ./result, ports: ["5001:3000"], depends_on: [redis, vote] }
  redis: { image: "redis:alpine" }
`,
  },
} as const;
