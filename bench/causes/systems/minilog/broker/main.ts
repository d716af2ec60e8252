import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { BROKER_HEARTBEAT_MS, config, logger } from "../common/config.ts";
import { callController, LogError, type Metadata } from "../common/protocol.ts";
import { RpcPool, serveRpc } from "../common/rpc.ts";
import { Replica } from "./replica.ts";
import { SegmentLog } from "./segment-log.ts";

const url = config.ADVERTISED_URL ?? `ws://${config.NODE_NAME}:${config.PORT}`;
const pool = new RpcPool();
const replicas: Replica[] = [];
for (let id = 0; id < config.PARTITIONS; id++) {
  const log = new SegmentLog(join(config.DATA_DIR, `orders-${id}`));
  await log.recover();
  replicas.push(new Replica(id, log));
  void replicas[id].follow(pool);
}

serveRpc(async (request) => {
  const replica = replicas[request.partition];
  if (!replica) throw new LogError("UNKNOWN_PARTITION");
  switch (request.type) {
    case "produce":
      return replica.produce(request);
    case "consume":
      return replica.consume(request);
    case "replicate":
      return replica.replicate(request);
  }
});

for (;;) {
  try {
    const { partitions, urls } = await callController<Metadata>(`/brokers/${config.NODE_NAME}/heartbeat`, { url });
    for (const state of partitions) await replicas[state.id].applyState(state, urls[state.leader ?? ""]);
    await Promise.all(replicas.map((replica) => replica.maintainIsr()));
  } catch (err) {
    logger.warn({ reason: String(err) }, "controller unreachable");
  }
  await sleep(BROKER_HEARTBEAT_MS);
}
