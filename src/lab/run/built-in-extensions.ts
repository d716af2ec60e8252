import type { Scenario } from "../scenario/model.ts";
import { addNotes, addWarnings, type EndedRun, type RunFindings, type RunHooks } from "./extension.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import { EarlyFaults } from "./early-faults.ts";
import { endAtFailedScript } from "./failed-script.ts";
import { MissingEvidence } from "./missing-evidence.ts";
import { explainMissingCalls } from "./missing-calls.ts";
import { Notes } from "./notes.ts";
import { ObserveWatch } from "./observed.ts";
import { PrintedLines } from "./printed-lines.ts";
import { SeparateClusters } from "./separate-clusters.ts";
import { SimulatorLimits } from "./simulator-limits.ts";
import { watchEndlessWork } from "./endless-work.ts";
import { watchUnaskedLeaders } from "./unasked-leaders.ts";
import { writeBackAfterSetUp } from "./write-back.ts";
import { RestartLoops } from "./restart-loops.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import { listWords, plural } from "../../text/words.ts";
import { StandIns, watchAdvice, watchHeavyReads, watchUnjudged } from "./asides.ts";
import { PropertyWatch } from "./properties.ts";

/** The hooks of every run, in the order in which they review its findings. */
export function createBuiltInHooks(scenario: Scenario): RunHooks[] {
  const observed = new ObserveWatch(scenario);
  return [
    // It comes first, because an excused violation is none for those below.
    new SimulatorLimits(),
    new PropertyWatch(scenario),
    new PrintedLines(observed.triggers),
    { review: explainMissingCalls },
    new MissingEvidence(),
    observed,
    new Notes(scenario),
    new StandIns(),
    watchHeavyReads(),
    watchUnjudged(),
    // The advice leads to rules about data, which promises already give.
    ...(scenario.promises === undefined ? [watchAdvice()] : []),
    new SeparateClusters(scenario),
    writeBackAfterSetUp(scenario),
    watchEndlessWork(scenario),
    watchUnaskedLeaders(scenario),
    new EarlyFaults(scenario),
    new RestartLoops(scenario),
    { review: warnOfDroppedTraffic },
    { review: warnOfSharedBuiltins },
    endAtFailedScript(),
    { review: noteOpenVerdicts },
  ];
}

function warnOfSharedBuiltins(findings: RunFindings, { kernel }: EndedRun): RunFindings {
  const warnings = kernel.sharedBuiltins.map((name): Warning => ({
    kind: "not-simulated",
    text: `A program assigned ${name} after its start, so all nodes saw the change. Assign it while a file loads.`,
    nodes: [],
  }));
  return addWarnings(findings, warnings);
}

function warnOfDroppedTraffic(findings: RunFindings, { cluster }: EndedRun): RunFindings {
  const hosts = Hosts.of(cluster.network.ids);
  // After `newAddress`, even a correct client tries the old address first.
  const unknown = [...cluster.network.unroutable].filter(([address]) => !hosts.isRetired(address));
  const warnings = unknown.map(([address, { senders, count }]): Warning => {
    const nodes = [...senders].sort();
    const text = `${plural(count, "message")} from ${listWords(nodes)} to "${address}" reached nobody, because no node has that name or address.`;
    return { kind: "dropped-traffic", text, nodes };
  });
  return addWarnings(findings, warnings);
}

function noteOpenVerdicts(findings: RunFindings): RunFindings {
  const notes = findings.verdicts.flatMap(({ checker, note }) => (note === undefined ? [] : `${checker}: ${note}.`));
  return addNotes(findings, notes);
}
