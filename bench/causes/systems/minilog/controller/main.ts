import { join } from "node:path";
import Fastify from "fastify";
import { z } from "zod";
import { config, logger } from "../common/config.ts";
import { Cluster } from "./cluster.ts";
import { GroupCoordinator, type Groups } from "./groups.ts";
import { Store } from "./store.ts";

const metadata = await new Store(join(config.DATA_DIR, "metadata.json"), Cluster.initial()).load();
const groups = await new Store<Groups>(join(config.DATA_DIR, "groups.json"), {}).load();
const cluster = new Cluster(metadata);
const coordinator = new GroupCoordinator(groups);
const BrokerHeartbeat = z.object({ url: z.url() });
const AlterIsr = z.object({ leader: z.string(), version: z.int(), isr: z.array(z.string()) });
const GroupHeartbeat = z.object({ member: z.string(), holding: z.array(z.int()) });
const Commit = z.object({ member: z.string(), partition: z.int(), offset: z.int() });
type ById = { Params: { id: string } };

const app = Fastify();
app.get("/metadata", async () => metadata.value);
app.get<ById>("/groups/:id", async ({ params }) => groups.value[params.id] ?? []);
app.post<ById>("/brokers/:id/heartbeat", ({ params, body }) =>
  cluster.heartbeat(params.id, BrokerHeartbeat.parse(body).url),
);
app.post<ById>("/partitions/:id/isr", ({ params, body }) => {
  const { leader, version, isr } = AlterIsr.parse(body);
  return cluster.alterIsr(Number(params.id), leader, version, isr);
});
app.post<ById>("/groups/:id/heartbeat", ({ params, body }) => {
  const { member, holding } = GroupHeartbeat.parse(body);
  return coordinator.heartbeat(params.id, member, holding);
});
app.post<ById>("/groups/:id/commit", ({ params, body }) => {
  const { member, partition, offset } = Commit.parse(body);
  return coordinator.commit(params.id, member, partition, offset);
});

setInterval(() => void cluster.fenceAndElect(), 1_000);
await app.listen({ host: config.HOST, port: config.PORT });
logger.info("controller listening");
