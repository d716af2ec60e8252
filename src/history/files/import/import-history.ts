// The public reader for programs that bring their own model. It is an adapter: `../events.ts` reads the text, as for `readHistory`.
import { detectFormat, readEvents, readLogEvents, type FileEvent } from "../events.ts";
import { HistoryFormatError } from "../history-format-error.ts";
import { historyText, nothingRecognised } from "../history-text.ts";
import { JEPSEN_ETCD } from "./jepsen-etcd.ts";
import { importKnossos, type KnossosOp, type KnossosType } from "./knossos.ts";
import { PORCUPINE_KV } from "./porcupine-kv.ts";
import { readCalls } from "./read-calls.ts";
import type { KvOp } from "../../linearizability/kv-model.ts";
import type { MutexOp } from "../../linearizability/lock-models.ts";
import type { TransactionOp } from "../../linearizability/multi-register-model.ts";
import type { Operation } from "../../linearizability/operation.ts";
import type { RegisterOp } from "../../linearizability/register-model.ts";

/** Texts that histories are read from. */
export type HistoryFormat = "jepsen-etcd" | "porcupine-kv" | "knossos";

/**
 * Converts a history in the format of another tool into operations for {@link checkLinearizable}.
 *
 * - `jepsen-etcd`: the log of a Jepsen test of registers, or its history.txt; for `casRegister()`.
 * - `porcupine-kv`: the logs of porcupine's key-value store; for `kv("")`.
 * - `knossos`: EDN as Jepsen and knossos write it (history.edn); for `casRegister(…)`, `mutex()` or `multiRegister({…})`.
 *
 * Operations of a test with `jepsen.independent` are judged key by key: `op.independent` has the key, and the operation without it.
 *
 * @param text  The history, or the bytes of its file: UTF-8, or UTF-16 with its byte-order mark.
 * @param type  For `knossos`: what the history is one of, checked; inferred from its first operation when absent.
 * @returns Operations in the order of their calls, without those that did not happen and those that left no trace. Times are numbers
 *   of events.
 * @throws {HistoryFormatError} when the text is not of the format, or holds no operation of a client: nothing judged is not `ok`.
 */
export function importHistory(format: "jepsen-etcd", text: string | Uint8Array): Operation<RegisterOp>[];
export function importHistory(format: "porcupine-kv", text: string | Uint8Array): Operation<KvOp>[];
export function importHistory(format: "knossos", text: string | Uint8Array, type: "register"): Operation<RegisterOp>[];
export function importHistory(format: "knossos", text: string | Uint8Array, type: "mutex"): Operation<MutexOp>[];
export function importHistory(
  format: "knossos",
  text: string | Uint8Array,
  type: "multi-register",
): Operation<TransactionOp>[];
export function importHistory(format: "knossos", text: string | Uint8Array, type?: KnossosType): Operation<KnossosOp>[];
export function importHistory(
  format: HistoryFormat,
  text: string | Uint8Array,
  type?: KnossosType,
): Operation<RegisterOp>[] | Operation<KvOp>[] | Operation<KnossosOp>[] {
  const plain = historyText(text);
  switch (format) {
    case "jepsen-etcd":
      return readCalls(readLog(plain), JEPSEN_ETCD);
    case "porcupine-kv":
      return readCalls(readMaps(plain), PORCUPINE_KV);
    case "knossos":
      return importKnossos(readMaps(plain), type);
    default:
      throw new HistoryFormatError(
        0,
        `invalid format ${JSON.stringify(format)}; expected "jepsen-etcd", "porcupine-kv" or "knossos"`,
      );
  }
}

function readLog(text: string): FileEvent[] {
  const isEdn = detectFormat(text) === "edn";
  const events = isEdn ? [] : [...readLogEvents(text, { allowsAnyText: true })];
  if (events.length > 0) return events;
  const lines = 'lines such as "0 :invoke :write 1", alone or from the logger jepsen.util or jepsen.print';
  throw nothingRecognised(text, isEdn ? `${lines}; EDN is "knossos"` : lines);
}

function readMaps(text: string): FileEvent[] {
  const format = detectFormat(text);
  const events = format === "log" ? [] : [...readEvents(text, format)];
  if (events.some(({ process }) => process !== "nemesis")) return events;
  const maps = "maps such as {:process 0, :type :invoke, :f :write, :value 1}";
  throw nothingRecognised(
    text,
    format === "log" ? `${maps}. For the lines of a log, use the format "jepsen-etcd"` : maps,
  );
}
