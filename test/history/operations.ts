import type { HistoryVerdict } from "../../src/history/anomaly.ts";
import type { ClientOperation, Datum } from "../../src/history/client-operation.ts";

export type Sketch = readonly [f: string, value: Datum, more?: Partial<ClientOperation>];

/** Acknowledged operations, one after the other and each by a client of its own. Operation `i` runs from `10i` to `10i + 5`. */
export function inTurn(...sketches: readonly Sketch[]): ClientOperation[] {
  return sketches.map(([f, value, more], index) => ({
    process: `c${index + 1}`,
    f,
    value,
    outcome: "ok",
    call: 10 * index,
    return: 10 * index + 5,
    ...more,
  }));
}

export const UNKNOWN = { outcome: "info" } as const;
export const FAILED = { outcome: "fail" } as const;
export const finalAt = (node: string): Partial<ClientOperation> => ({ node, isFinal: true });

/** The kinds of the anomalies, or the verdict if there are none. */
export function summarize({ verdict, anomalies }: HistoryVerdict): string {
  return anomalies.length === 0 ? verdict : anomalies.map(({ kind }) => kind).join(", ");
}
