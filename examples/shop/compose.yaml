services:
  db:
    image: postgres
    environment:
      POSTGRES_DB: shop
      POSTGRES_HOST_AUTH_METHOD: trust
    ports: ["127.0.0.1:5432:5432"]
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql"]
    healthcheck:
      test: pg_isready -h localhost
      interval: 1s
