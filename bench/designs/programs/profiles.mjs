// Hono answers GraphQL from a store of its own, and has a cached feed. The mistake: if the store is away, a profile comes from that cache.
import { serve as listen } from "@hono/node-server";
import { Hono } from "hono";
import { hasMistake, openLog, post, serve } from "./parts.mjs";

function runStore() {
  const log = openLog();
  const profiles = Object.fromEntries(log.entries);
  serve(({ path: [route], body }) => {
    const { id, bio } = JSON.parse(body);
    if (route === "set") {
      log.append([id, bio]);
      profiles[id] = bio;
    }
    return [200, route === "all" ? profiles : { bio: profiles[id] ?? null }];
  });
}

function runApi() {
  let cache = {};
  setInterval(async () => (cache = await post("store", "/all", {}).catch(() => cache)), 2_000);
  const app = new Hono().onError((_, context) => context.body(null, 503));
  app.post("/graphql", async (context) => {
    const { query, variables } = await context.req.json();
    const cached = { bio: cache[variables.id] ?? null };
    if (query.startsWith("mutation")) return context.json({ data: await post("store", "/set", variables) });
    if (query.includes("Feed")) return context.json({ data: cached });
    const asked = post("store", "/get", variables);
    return context.json({ data: await (hasMistake ? asked.catch(() => cached) : asked) });
  });
  listen({ fetch: app.fetch, port: 80 });
}

if (process.argv[2] === "store") runStore();
else runApi();
