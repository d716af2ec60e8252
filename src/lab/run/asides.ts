// Turns what the simulator has noted beside the records into warnings and notes.
import { posix } from "node:path";
import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceRecord } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import { addNotes, addWarnings, type RunFindings, type RunHooks, type Steering } from "./extension.ts";

const MEGABYTE = 1_000_000;
/** Settings and templates stay far below this. A database of addresses or a model does not. */
const HEAVY_READ_BYTES = 100 * MEGABYTE;
const HEAVY_READS = "The programs read";
const ADVICE = "To check more: ";

interface Suspect {
  readonly node: string;
  /** The name of an add-on, or else the text. */
  readonly subject: string;
  readonly text: string;
  /** Many packages try an add-on, and work as well without it. So one counts only if the project has caught its error, or its process has printed its name. */
  isFelt: boolean;
}

/** Names what was refused or replaced in a run that then failed without a fault. */
export class StandIns implements TraceListener, RunHooks {
  readonly triggers = ["point:stdout", "point:stderr"];
  readonly listeners = [this];
  /** By node and subject. */
  readonly #suspects = new Map<string, Suspect>();

  connect({ cluster }: Steering): void {
    cluster.asideListeners.push((node, aside) => {
      if (aside.type === "difference") this.#add({ node, subject: aside.text, text: aside.text, isFelt: true });
      // The use of a placeholder ends the run with an error of its own.
      if (aside.type === "addon-replaced") this.#suspects.delete(`${node} ${aside.name}`);
      if (aside.type !== "addon-refused") return;
      const text = `Faultline refused to load the native add-on ${aside.name}. If the program needs it, run the node with command: [node, FILE].`;
      this.#add({ node, subject: aside.name, text, isFelt: aside.reachesProject });
    });
  }

  on(record: TraceRecord): void {
    for (const suspect of this.#suspects.values()) {
      if (suspect.node !== record.node) continue;
      if (record.kind === "point") suspect.isFelt ||= String(record.fields["text"]).includes(suspect.subject);
    }
  }

  review(findings: RunFindings): RunFindings {
    if (this.#suspects.size === 0 || !failsWithoutFault(findings)) return findings;
    const isQuoted = (subject: string): boolean =>
      findings.verdicts.some(({ violation }) => violation?.message.includes(subject));
    const felt = [...this.#suspects.values()].filter(({ isFelt, subject }) => isFelt || isQuoted(subject));
    const warnings = [...Map.groupBy(felt, ({ text }) => text)].map(([text, suspects]): Warning => ({
      kind: "not-simulated",
      text,
      nodes: suspects.map(({ node }) => node),
    }));
    return addWarnings(findings, warnings);
  }

  #add(suspect: Suspect): void {
    this.#suspects.getOrInsertComputed(`${suspect.node} ${suspect.subject}`, () => suspect).isFelt ||= suspect.isFelt;
  }
}

function failsWithoutFault({ verdicts, faults, unproven }: RunFindings): boolean {
  const firstFault = Math.min(...faults.flatMap(({ startedAt }) => (startedAt < 0 ? [] : startedAt)));
  if (firstFault === Infinity && unproven.length > 0) return true;
  return verdicts.some(({ violation }) => violation !== undefined && violation.time < firstFault);
}

/** Says where the time and the memory go if each child process of a service loads a large file. */
export function watchHeavyReads(): RunHooks {
  const bytesByPath = new Map<string, number>();
  return {
    connect({ cluster }) {
      cluster.asideListeners.push((_, aside) => {
        if (aside.type === "real-read") bytesByPath.set(aside.path, (bytesByPath.get(aside.path) ?? 0) + aside.bytes);
      });
    },
    review(findings) {
      const total = [...bytesByPath.values()].reduce((sum, bytes) => sum + bytes, 0);
      if (total < HEAVY_READ_BYTES) return findings;
      const [path, bytes] = [...bytesByPath].reduce((most, file) => (file[1] > most[1] ? file : most));
      return addNotes(findings, [
        `${HEAVY_READS} ${Math.round(total / MEGABYTE)} MB of real files in one run, ${Math.round(bytes / MEGABYTE)} MB of it from ${posix.basename(path)}. Each restart and each child process reads its files again, which takes real time and memory. The key "files" can replace a file by a smaller one.`,
      ]);
    },
  };
}

/** Passes on the first advice that a client has for its scenario. */
export function watchAdvice(): RunHooks {
  let advice: string | undefined;
  return {
    connect({ cluster }) {
      cluster.asideListeners.push((_, aside) => {
        if (aside.type === "advice") advice ??= `${ADVICE}${aside.text}`;
      });
    },
    review: (findings) => (advice === undefined ? findings : addNotes(findings, [advice])),
  };
}

/** The notes of a run without faults that hold for each timing of a table too. */
export function listScenarioNotes({ notes = [] }: Pick<RunResult, "notes">, { judgesData = false } = {}): string[] {
  return notes.filter((note) => note.startsWith(HEAVY_READS) || (note.startsWith(ADVICE) && !judgesData));
}

export function watchUnjudged(): RunHooks {
  const nodesByText = new Map<string, Set<string>>();
  return {
    connect: ({ cluster }) =>
      cluster.asideListeners.push((node, aside) => {
        if (aside.type === "unjudged") nodesByText.getOrInsertComputed(aside.text, () => new Set()).add(node);
      }),
    review: (findings) =>
      addWarnings(
        findings,
        [...nodesByText].map(([text, nodes]) => ({ kind: "coverage", text, nodes: [...nodes] })),
      ),
  };
}
