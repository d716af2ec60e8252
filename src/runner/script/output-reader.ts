// The lines that nodes print, as a script reads them and waits for them.
import type { SimWorld } from "../../sim/world.ts";
import type { PointRecord, RecordId } from "../../trace/record.ts";
import type { PrintedLine } from "../../results/verdict.ts";

/** Lines that are kept of each node. Beyond that, the oldest quarter is dropped. */
const KEPT_MAX = 100_000;
/** Lines that a failure quotes of each node, and the number of such nodes. */
const LINES_QUOTED = 5;
const NODES_QUOTED = 4;

export interface Line extends PrintedLine {
  readonly id: RecordId;
  readonly isError: boolean;
}

export class OutputReader {
  readonly #lines = new Map<string, Line[]>();
  readonly #watchers = new Set<(line: Line) => void>();

  constructor(world: SimWorld) {
    world.trace.listen({
      triggers: ["point:stdout", "point:stderr"],
      on: (record) => this.#onLine(record as PointRecord),
    });
  }

  list(node: string): readonly Line[] {
    return this.#lines.get(node) ?? [];
  }

  /** Calls the listener at each line. @returns the function that stops it. */
  watch(onLine: (line: Line) => void): () => void {
    this.#watchers.add(onLine);
    return () => this.#watchers.delete(onLine);
  }

  /**
   * The last lines for a failure, in the order of the run: those of the given nodes, then of the nodes that last printed an error, and
   * then of those that last printed anything.
   */
  quote(involved: readonly string[]): PrintedLine[] {
    const tails = [...this.#lines].map(([node, lines]) => ({ node, lines: lines.slice(-LINES_QUOTED) }));
    const rank = ({ node, lines }: (typeof tails)[number]): number => {
      if (involved.includes(node)) return involved.indexOf(node);
      return involved.length + (lines.some(({ isError }) => isError) ? 0 : 1);
    };
    return tails
      .sort((a, b) => rank(a) - rank(b) || (b.lines.at(-1)?.id ?? 0) - (a.lines.at(-1)?.id ?? 0))
      .slice(0, NODES_QUOTED)
      .flatMap(({ lines }) => lines)
      .sort((a, b) => a.id - b.id)
      .map(({ node, time, text }) => ({ node, time, text }));
  }

  #onLine({ id, node, time, name, fields }: PointRecord): void {
    const lines = this.#lines.getOrInsertComputed(node, () => []);
    if (lines.length === KEPT_MAX) lines.splice(0, KEPT_MAX / 4);
    const line = { id, node, time, text: String(fields["text"] ?? ""), isError: name === "stderr" };
    lines.push(line);
    for (const onLine of this.#watchers) onLine(line);
  }
}
