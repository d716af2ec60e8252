// Programs for `runLive` and for scenarios in code.
export { defineProgram, every } from "./define-program.ts";
export {
  rpc,
  type Rpc,
  type RpcHandlers,
  type RpcOptions,
  type RpcResult,
  type RpcService,
  type RpcTimes,
} from "./rpc/rpc.ts";
export { RpcRefusal } from "./rpc/protocol.ts";
export { haNode } from "./ha-node/ha-node.ts";
export type { HaNodeConfig } from "./ha-node/config.ts";
export { isolationDevice } from "./isolation-device/isolation-device.ts";
export { SimOfdClient, type SimOfdClientOptions } from "./ofd/client.ts";
export { ofdServer, type OfdConfig } from "./ofd/server.ts";
export { Adapter, type AdapterParts } from "../components/receipts/adapter.ts";
export type { PosAdapterConfig } from "./pos-adapter/config.ts";
export { posAdapter } from "./pos-adapter/pos-adapter.ts";
export { type RywProxyConfig, rywProxy } from "./ryw-proxy/ryw-proxy.ts";
export { SimRedisClient, redisOf, type SimRedisClientOptions } from "./redis/client.ts";
export { redisServer } from "./redis/server.ts";
export { CopyRefusedError } from "./sql-node/refusals.ts";
export { type Backup, sqlNode, SqlNode, type SqlNodeConfig, type SqlWritten } from "./sql-node/sql-node.ts";
