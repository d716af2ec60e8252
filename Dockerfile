# The command line as an image: docker build -t faultline . && docker run --rm -v "$PWD:/project" faultline run scenarios
FROM node:26-slim AS build
WORKDIR /build
ENV npm_config_ignore_scripts=true npm_config_audit=false npm_config_fund=false
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
COPY . ./
# The context is a checkout, or the installed package, which is built already.
RUN if [ -d src ]; then npm ci && npm run build && npm prune --omit=dev; else npm install --omit=dev; fi
RUN npm run native && ls dist/native/*.so

FROM node:26-slim
RUN apt-get update && apt-get install -y --no-install-recommends postgresql && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/*
ENV NODE_ENV=production
WORKDIR /opt/faultline
COPY --from=build /build/package.json ./
COPY --from=build /build/node_modules ./node_modules
COPY --from=build /build/dist ./dist
COPY schema ./schema
COPY native ./native
COPY vendor ./vendor
COPY scenarios ./scenarios
COPY examples ./examples
COPY LICENSE ./
# Reports go to /project, a folder that is mounted or this one.
RUN ln -s /opt/faultline/dist/cli/start.js /usr/local/bin/faultline && mkdir /project && chown node:node /project
USER node
WORKDIR /project
ENTRYPOINT ["faultline"]
CMD ["--help"]
