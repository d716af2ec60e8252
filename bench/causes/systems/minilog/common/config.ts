import { hostname } from "node:os";
import { pino } from "pino";
import { z } from "zod";

const Env = z.object({
  NODE_NAME: z.string().default(hostname()),
  PORT: z.coerce.number().default(9092),
  HOST: z.string().default("0.0.0.0"),
  ADVERTISED_URL: z.url().optional(),
  CONTROLLER_URL: z.url().default("http://controller:9090"),
  BROKERS: z
    .string()
    .default("broker-1,broker-2,broker-3")
    .transform((s) => s.split(",")),
  PARTITIONS: z.coerce.number().default(2),
  SEGMENT_BYTES: z.coerce.number().default(1 << 20),
  DATA_DIR: z.string().default("/var/lib/minilog"),
  LOG_LEVEL: z.string().default("info"),
});

export const config = Env.parse(process.env);
export const logger = pino({ level: config.LOG_LEVEL, name: config.NODE_NAME });

export const MIN_ISR = 2;
export const BROKER_HEARTBEAT_MS = 2_000;
export const BROKER_SESSION_MS = 9_000;
export const REPLICA_LAG_MS = 10_000;
export const FETCH_WAIT_MS = 500;
export const REQUEST_TIMEOUT_MS = 5_000;
export const DELIVERY_TIMEOUT_MS = 30_000;
export const GROUP_HEARTBEAT_MS = 3_000;
export const GROUP_SESSION_MS = 10_000;
