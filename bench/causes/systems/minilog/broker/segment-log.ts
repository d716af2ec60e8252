import { mkdir, open, readdir, readFile, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import { config } from "../common/config.ts";
import type { EpochEnd, LogRecord } from "../common/protocol.ts";
import { syncDirectory } from "../common/util.ts";

interface Segment {
  base: number;
  path: string;
  bytes: number;
}

function frame(record: LogRecord): Buffer {
  const body = Buffer.from(JSON.stringify(record));
  const header = Buffer.alloc(8);
  header.writeUInt32BE(body.length, 0);
  header.writeUInt32BE(crc32(body), 4);
  return Buffer.concat([header, body]);
}

/** Length-prefixed, checksummed records in segment files. A record is visible only once it is durable. */
export class SegmentLog {
  readonly #dir: string;
  readonly #segments: Segment[] = [];
  readonly #records: LogRecord[] = [];

  constructor(dir: string) {
    this.#dir = dir;
  }
  get end(): number {
    return this.#records.length;
  }
  get lastEpoch(): number {
    return this.#records.at(-1)?.epoch ?? -1;
  }
  read(from: number, to: number): LogRecord[] {
    return this.#records.slice(from, Math.min(to, from + 500));
  }
  lastFrom(producer: string): LogRecord | undefined {
    return this.#records.findLast((r) => r.producer === producer);
  }

  endOfEpoch(epoch: number): EpochEnd {
    const last = this.#records.findLast((r) => r.epoch <= epoch);
    return last ? { epoch: last.epoch, end: last.offset + 1 } : { epoch: -1, end: 0 };
  }

  async recover(): Promise<void> {
    await mkdir(this.#dir, { recursive: true });
    await syncDirectory(dirname(this.#dir));
    for (const name of (await readdir(this.#dir)).sort()) {
      const segment = { base: this.end, path: join(this.#dir, name), bytes: 0 };
      const data = await readFile(segment.path);
      while (segment.bytes + 8 <= data.length) {
        const length = data.readUInt32BE(segment.bytes);
        const body = data.subarray(segment.bytes + 8, segment.bytes + 8 + length);
        if (length === 0 || body.length < length || crc32(body) !== data.readUInt32BE(segment.bytes + 4)) break;
        this.#records.push(JSON.parse(body.toString()));
        segment.bytes += 8 + length;
      }
      this.#segments.push(segment);
      await this.#cut(segment);
    }
  }

  async append(records: LogRecord[]): Promise<void> {
    let segment = this.#segments.at(-1);
    if (!segment || segment.bytes >= config.SEGMENT_BYTES) {
      segment = { base: this.end, path: join(this.#dir, `${String(this.end).padStart(20, "0")}.log`), bytes: 0 };
      this.#segments.push(segment);
    }
    const data = Buffer.concat(records.map(frame));
    await using file = await open(segment.path, "a");
    await file.appendFile(data);
    await file.datasync();
    if (segment.bytes === 0) await syncDirectory(this.#dir);
    segment.bytes += data.length;
    this.#records.push(...records);
  }

  async truncate(end: number): Promise<void> {
    if (end >= this.end) return;
    while (this.#segments.at(-1)!.base > end) await rm(this.#segments.pop()!.path);
    await syncDirectory(this.#dir);
    const segment = this.#segments.at(-1)!;
    this.#records.length = end;
    segment.bytes = this.#records.slice(segment.base).reduce((sum, r) => sum + frame(r).length, 0);
    await this.#cut(segment);
  }

  async #cut(segment: Segment): Promise<void> {
    await using file = await open(segment.path, "r+");
    await file.truncate(segment.bytes);
    await file.sync();
  }
}
