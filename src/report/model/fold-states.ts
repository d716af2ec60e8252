import { hash } from "node:crypto";
import type { Fields } from "../../data/plain.ts";
import type { Micros, PointRecord, RecordId, StateRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Band, ProcessSpan, StateTrack, StepLine } from "./model.ts";
import { createDescriber, splitKey, type ComponentLooks, type Describe, type StateLook } from "./state-looks.ts";
import { shorten } from "../../text/words.ts";

const VALUE_LENGTH_MAX = 1_000;
/** A state of a program's own with more values than this at one node is a counter. */
const VALUES_MAX = 24;

export interface NodeFold {
  readonly mainKey: string;
  readonly tracks: readonly StateTrack[];
  readonly process: readonly ProcessSpan[];
  readonly clock: StepLine;
  readonly commit: StepLine;
  readonly mainRecords: readonly RecordId[];
}

interface Change {
  readonly time: Micros;
  readonly value: string;
  readonly fields: Fields;
  readonly record: RecordId;
  readonly cause: RecordId;
}

/** Collects the states of one node; a process that goes down ends all of its program's states. */
export class NodeStates {
  readonly #changes = new Map<string, (Change | { readonly time: Micros; readonly value: undefined })[]>();
  readonly #process: Change[] = [];
  readonly #clock = { at: [] as Micros[], value: [] as number[] };
  readonly #commit = { at: [] as Micros[], value: [] as number[] };

  /** @param cause What the record came from, as far as the page shows it. */
  state(record: StateRecord, cause: RecordId): void {
    const { time, value, fields, id } = record;
    if (record.origin === "program") {
      const list = this.#changes.get(record.key);
      const change = { time, value, fields, record: id, cause };
      if (list === undefined) this.#changes.set(record.key, [change]);
      else list.push(change);
    } else if (record.key === "process") {
      this.#process.push({ time, value, fields, record: id, cause });
      if (value === "down") for (const list of this.#changes.values()) list.push({ time, value: undefined });
    } else if (record.key === "clock") {
      const offset = fields["offsetUs"];
      if (typeof offset === "number") push(this.#clock, time, offset);
    }
  }

  commit(record: PointRecord): void {
    const index = record.fields["index"];
    if (typeof index === "number") push(this.#commit, record.time, index);
  }

  fold(endTime: Micros, looks: ComponentLooks): NodeFold {
    const keys = [...this.#changes.keys()];
    const isOwn = (key: string): boolean => !looks.has(splitKey(key).kind);
    const mainKey = keys.includes("role") ? "role" : (keys.find(isOwn) ?? keys[0] ?? "");
    const mainRecords: RecordId[] = [];
    const tracks = keys.map((key) => {
      const all = this.#bands(key, endTime, createDescriber(key, looks));
      const isCounter = key !== mainKey && isOwn(key) && new Set(all.map((band) => band.value)).size > VALUES_MAX;
      const bands = isCounter ? all.map((band) => ({ ...band, isShown: false })) : all;
      if (key === mainKey) for (const band of bands) mainRecords.push(band.record);
      return { key, bands };
    });
    const isClockRight = this.#clock.value.every((offset) => offset === 0);
    return {
      mainKey,
      tracks,
      process: this.#spans(endTime),
      clock: isClockRight ? { at: [], value: [] } : this.#clock,
      commit: this.#commit,
      mainRecords,
    };
  }

  #bands(key: string, endTime: Micros, look: Describe): Band[] {
    const bands: Band[] = [];
    let open: { change: Change; look: StateLook } | undefined;
    const close = (to: Micros): void => {
      if (open === undefined || to <= open.change.time) return;
      const { change } = open;
      bands.push({
        from: change.time,
        to,
        value: shortenValue(change.value),
        ...open.look,
        words: shorten(open.look.words, 60),
        record: change.record,
        cause: change.cause,
      });
    };
    for (const change of this.#changes.get(key) ?? []) {
      if (change.value === undefined) {
        close(change.time);
        open = undefined;
        continue;
      }
      const next = look(change.value, change.fields);
      // Extending a lease writes the state again; what reads the same is one band.
      if (open !== undefined && open.change.value === change.value && open.look.words === next.words) continue;
      close(change.time);
      open = { change, look: next };
    }
    close(endTime);
    return bands;
  }

  #spans(endTime: Micros): ProcessSpan[] {
    const spans: ProcessSpan[] = [];
    this.#process.forEach((change, index) => {
      if (change.value !== "down" && change.value !== "paused") return;
      const next = this.#process[index + 1];
      const to = next?.time ?? endTime;
      if (to <= change.time) return;
      const incarnation = next?.fields["incarnation"];
      const after =
        change.value === "down" && next?.value === "up" && incarnation !== undefined
          ? `incarnation ${String(incarnation)}`
          : "";
      const isFinished = next === undefined && change.fields["reason"] === "exit" && change.fields["code"] === 0;
      spans.push({
        from: change.time,
        to,
        kind: change.value,
        words: isFinished ? "finished with exit code 0" : `${change.value} ${formatSeconds(to - change.time)}`,
        after,
        record: change.record,
      });
    });
    return spans;
  }
}

/** A page would otherwise have a large collection once for each of its changes. Equal values stay equal. */
function shortenValue(value: string): string {
  return value.length <= VALUE_LENGTH_MAX
    ? value
    : `${shorten(value, VALUE_LENGTH_MAX)} ${hash("sha256", value).slice(0, 8)}`;
}

function push(line: { at: Micros[]; value: number[] }, at: Micros, value: number): void {
  if (line.value[line.value.length - 1] === value) return;
  line.at.push(at);
  line.value.push(value);
}
