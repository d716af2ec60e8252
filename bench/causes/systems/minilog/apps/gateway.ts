import Fastify from "fastify";
import { z } from "zod";
import { config } from "../common/config.ts";
import { LogClient } from "../sdk/client.ts";

const client = new LogClient();
const Produce = z.object({ key: z.string(), value: z.string() });
const Fetch = z.object({ partition: z.coerce.number(), offset: z.coerce.number().default(0) });

const app = Fastify();
app.setErrorHandler((err: Error, _request, reply) =>
  reply.code(err instanceof z.ZodError ? 400 : 503).send({ error: err.message }),
);
app.post("/records", async ({ body }, reply) => {
  const { key, value } = Produce.parse(body);
  return reply.code(201).send(await client.send(key, value));
});
app.get("/records", async ({ query }) => {
  const { partition, offset } = Fetch.parse(query);
  const { records } = await client.fetch(partition, offset);
  return records.map(({ offset, key, value }) => ({ offset, key, value }));
});
await app.listen({ host: config.HOST, port: config.PORT });
