"use strict";
/* global require */
const Redis = require("ioredis");
const { createClient } = require("redis");

const url = "rediss://redis1:6379";
(async () => {
  const first = new Redis(url);
  console.log(await first.set("key", "secret"), first.stream.encrypted);
  const second = await createClient({ url }).connect();
  console.log(await second.get("key"));
})();
