import { z } from "zod";
import { config, REQUEST_TIMEOUT_MS } from "./config.ts";

export const LogRecord = z.object({
  offset: z.int(),
  epoch: z.int(),
  producer: z.string(),
  seq: z.int(),
  key: z.string(),
  value: z.string(),
});
export type LogRecord = z.infer<typeof LogRecord>;

export const Request = z.discriminatedUnion("type", [
  LogRecord.omit({ offset: true, epoch: true }).extend({ type: z.literal("produce"), partition: z.int() }),
  z.object({ type: z.literal("consume"), partition: z.int(), offset: z.int() }),
  z.object({
    type: z.literal("replicate"),
    partition: z.int(),
    replica: z.string(),
    epoch: z.int(),
    offset: z.int(),
    lastEpoch: z.int(),
  }),
]);
export type Request = z.infer<typeof Request>;
export type RequestOf<T> = Extract<Request, { type: T }>;

export interface EpochEnd {
  epoch: number;
  end: number;
}
export interface Fetched {
  records: LogRecord[];
  highWatermark: number;
  diverging?: EpochEnd;
}
export interface PartitionState {
  id: number;
  leader: string | null;
  epoch: number;
  isr: string[];
  version: number;
}
export interface Metadata {
  partitions: PartitionState[];
  urls: Record<string, string>;
}
export interface Assignment {
  partitions: { id: number; committed: number }[];
}

export class LogError extends Error {
  readonly code: string;
  constructor(code: string) {
    super(code);
    this.code = code;
  }
}

export async function callController<T>(path: string, body?: unknown): Promise<T> {
  const response = await fetch(config.CONTROLLER_URL + path, {
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    ...(body ? { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) } : {}),
  });
  const json = await response.json();
  if (!response.ok) throw new LogError(json.code ?? "CONTROLLER_ERROR");
  return json;
}
