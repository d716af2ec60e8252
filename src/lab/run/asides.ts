// Turns what the simulator has noted beside the records into warnings and notes.
import type { Warning } from "../../trace/warning-kinds.ts";
import { addNotes, addWarnings, type RunFindings, type RunHooks } from "./extension.ts";

const MEGABYTE = 1_000_000;
/** Reading this much takes about as long as the start of a service. */
const HEAVY_READ_BYTES = 500 * MEGABYTE;

/**
 * Names what was refused or replaced in a run that then failed without a fault. Other runs do not mention it: many packages try an
 * add-on, and work as well without it.
 */
export function watchStandIns(): RunHooks {
  const suspects = new Map<string, Warning>();
  const suspect = (subject: string, node: string, text: string): void => {
    const nodes = new Set(suspects.get(subject)?.nodes).add(node);
    suspects.set(subject, { kind: "not-simulated", text, nodes: [...nodes] });
  };
  return {
    connect({ cluster }) {
      cluster.asideListeners.push((node, aside) => {
        if (aside.type === "difference") suspect(aside.text, node, aside.text);
        // The use of a placeholder ends the run with an error of its own.
        else if (aside.type === "addon-replaced") suspects.delete(aside.name);
        else if (aside.type === "addon-refused")
          suspect(
            aside.name,
            node,
            `Faultline refused to load the native add-on ${aside.name}. If the program needs it, run the node with command: [node, FILE].`,
          );
      });
    },
    review: (findings) => (failsWithoutFault(findings) ? addWarnings(findings, [...suspects.values()]) : findings),
  };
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
        `The programs read ${Math.round(total / MEGABYTE)} MB of real files in one run, ${Math.round(bytes / MEGABYTE)} MB of it from ${path}. Each restart and each child process reads its files again, which takes real time and memory. The key "files" can replace a file by a smaller one.`,
      ]);
    },
  };
}
