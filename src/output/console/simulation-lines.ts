// The simulations of a command in words: the one that is under way, and the list of `--reporter verbose`.
import { watchSimulations, type EndedSimulation, type Purpose, type Simulation } from "../../lab/run/simulations.ts";
import { commandLine } from "../../results/replay-line.ts";
import { mayBeDebugged } from "../../sim/node/patches/debugger.ts";
import { formatCount, plural, shortSeconds } from "../../text/words.ts";
import type { ReporterChoice } from "../names.ts";
import { stderr } from "./output.ts";

/** A longer list has one line for each purpose. */
const LISTED_MAX = 40;

/** What a simulation is for, where its name does not say so. */
const AIMS: Readonly<Partial<Record<Purpose, string>>> = {
  "first baseline": "to see which faults fit",
  "writers probe": "to see which nodes acknowledge writes",
  "failover probe": "to see whether a leader is replaced, and how soon",
  "reaction probe": "to see how long the faults of a storm must last",
  baseline: "to learn the usual work",
  "shared control": "to confirm the usual work",
  control: "to compare with a run without faults",
  audit: "to judge the data",
  "long run": "to see whether late work still arrives",
  "trace of tasks": "to find the lines of code",
  "trial without a fault": "to see which faults the failure needs",
  comparison: "to try another order of requests",
  diagnosis: "to find an endless loop",
};

/** Such as `baseline at 12 s, to learn the usual work`. */
export function describeSimulation({ purpose, now, isContinued }: Simulation): string {
  const aim = AIMS[isContinued === true ? "long run" : purpose];
  return `${purpose}${isContinued === true ? ", continued," : ""} at ${shortSeconds(now)}${aim === undefined ? "" : `, ${aim}`}`;
}

export function formatSimulations(all: readonly EndedSimulation[]): string {
  const lines =
    all.length <= LISTED_MAX
      ? all.map((simulation) => ({ name: `${simulation.purpose}, seed ${simulation.seed}`, own: [simulation] }))
      : [...Map.groupBy(all, ({ purpose }) => purpose)].map(([purpose, own]) => ({
          name: `${purpose} × ${formatCount(own.length)}`,
          own,
        }));
  const rows = [...lines, { name: plural(all.length, "simulation"), own: all }];
  const width = Math.max(...rows.map(({ name }) => name.length));
  const format = (name: string, simulated: string, cpu: string): string =>
    `  ${name.padEnd(width)}  ${simulated.padStart(11)}  ${cpu.padStart(7)}\n`;
  const body = rows.map(({ name, own }) => {
    const simulated = own.reduce((sum, { now }) => sum + now / 1_000_000, 0);
    const cpu = own.reduce((sum, { cpuMs }) => sum + cpuMs / 1_000, 0);
    return format(name, simulated.toFixed(1), cpu.toFixed(1));
  });
  return `\n${format("", "simulated s", "CPU s")}${body.join("")}`;
}

/** A breakpoint is reached in each simulation, so its user must know which one has stopped. */
function announceToDebugger(): (simulation: Simulation) => void {
  let last: string | undefined;
  return ({ purpose, seed }) => {
    const aim = AIMS[purpose];
    const line = `simulating: ${purpose}, seed ${seed}${aim === undefined ? "" : `, ${aim}`}
`;
    if (last === undefined)
      stderr.write(`${describeDebugging()}
`);
    if (line !== last) stderr.write(line);
    last = line;
  };
}

function describeDebugging(): string {
  return `One result may take several simulations. To stop in only one, debug ${commandLine("replay FOLDER --once")}, with the folder of its report.`;
}

/** Does the work of a command. A verbose reporter then lists its simulations on stderr, and under a debugger each is named as it begins. */
export async function listingSimulations<Value>({ names }: ReporterChoice, work: () => Promise<Value>): Promise<Value> {
  const all: EndedSimulation[] = [];
  const unwatch = watchSimulations({
    ...(names.includes("verbose") && { onEnd: (simulation: EndedSimulation) => all.push(simulation) }),
    ...(mayBeDebugged() && { onProgress: announceToDebugger() }),
  });
  try {
    return await work();
  } finally {
    unwatch();
    if (all.length > 0) stderr.write(formatSimulations(all));
  }
}
