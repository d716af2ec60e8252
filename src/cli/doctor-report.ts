import { pc } from "../output/console/output.ts";
import { adviceFor, DIVERGENCE_ADVICE } from "../runner/doctor-advice.ts";
import { isClean, type Check, type Examination, type DivergenceReport } from "../runner/doctor.ts";
import type { Leak } from "../runner/checkup.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { formatSeconds } from "../text/units.ts";
import type { Runtimes } from "./node-runtimes.ts";
import type { LiveSupport } from "../hosts/live/probe.ts";

/** Where a run takes place, as far as a leak could see it. */
export interface Environment {
  readonly node: string;
  readonly platform: string;
  readonly timeZone: string;
  readonly locale: string;
  /** The kernel's way to drain code of a node. */
  readonly drain: string;
  readonly live: LiveSupport;
}

const FRAMES_SHOWN = 6;

/** Where this runs, and with what it will be compared. */
export function environmentLines(environment: Environment, { found, missing }: Runtimes): string {
  const { node, platform, timeZone, locale, live } = environment;
  const lines = [
    `Node ${node}, ${platform}, time zone ${timeZone}, locale ${locale}`,
    ...found.map(({ version, path }) => `also Node ${version}  ${pc.dim(path)}`),
    ...missing.map(
      (path) => `${pc.yellow("!")} no supported Node binary at ${path}, which is listed in FAULTLINE_NODES`,
    ),
  ];
  return `${[...lines, describeLiveSupport(live)].join("\n")}\n`;
}

function describeLiveSupport({ obstacle, powerLossNeeds }: LiveSupport): string {
  if (obstacle !== undefined) return pc.dim(`no live runs: ${obstacle}`);
  return `live runs work${powerLossNeeds === undefined ? ", also with a power loss" : `; a power loss needs ${powerLossNeeds}`}`;
}

export function examinationHead({ scenario, source }: LoadedScenario, seed: string): string {
  return `\n${pc.bold(scenario.name)}  seed ${seed}  ${pc.dim(source?.path ?? "")}\n`;
}

const CHECKS: Readonly<Record<Check["name"], string>> = {
  traps: "no call leaves the simulation",
  "same process": "repeated in this process",
  "other process": "repeated in another process",
  "other surroundings": "repeated in another environment",
  "other Node": "repeated on another Node",
};
const WIDTH = Math.max(...Object.values(CHECKS).map((text) => text.length));

export function checkLine({ name, outcome, note }: Check): string {
  const mark = { ok: pc.green("✓"), differs: pc.red("✗"), failed: pc.red("✗"), skipped: pc.dim("–") }[outcome];
  const word = { ok: "", differs: name === "traps" ? "" : "differs  ", failed: "", skipped: "not compared: " }[outcome];
  return `  ${mark} ${CHECKS[name].padEnd(WIDTH)}  ${word}${pc.dim(note)}\n`;
}

/** Every leak and every parting, each with its place and what to do next. */
export function findingLines({ leaks, partings }: Examination): string {
  const blocks = [...leaks.map(leakLines), ...partings.map(divergenceLines)];
  return blocks.map((lines) => `\n${lines.join("\n")}\n`).join("");
}

function leakLines(leak: Leak): string[] {
  const { kind, what, node, timeUs, event, record, place, stack, times } = leak;
  const said = {
    escape: `${who(node)} called ${what}`,
    resource: `${who(node)} started ${what}`,
    outside: `${who(node)} ran outside of any event: ${what}`,
    rejection: `${node} did not handle a rejected promise: ${what}`,
  }[kind];
  return [
    `${pc.red("✗")} ${pc.bold(said)}${place === undefined ? "" : `  ${place}`}`,
    `  at ${formatSeconds(timeUs)}${times === 1 ? "" : `, and ${String(times - 1)} more`}, ${handling(event, record)}`,
    ...shown(stack),
    `  next: ${adviceFor(leak)}`,
  ];
}

function divergenceLines({
  check,
  record,
  first,
  second,
  event,
  node,
  place,
  stack,
  suspects,
}: DivergenceReport): string[] {
  const where = place === undefined ? "" : `  ${place}`;
  const cause = event === "" ? "" : `, written while ${who(node)} handled ${event}`;
  return [
    `${pc.red("✗")} ${pc.bold(`The run differs from record ${String(record)} on when ${CHECKS[check]}`)}${where}`,
    `  here   ${first}`,
    `  there  ${second}`,
    `  of ${who(node)}${cause}`,
    ...shown(stack),
    ...(suspects.length === 0 ? [] : [`  depends on: ${suspects.join(", ")}`]),
    `  next: ${DIVERGENCE_ADVICE}`,
  ];
}

function who(node: string): string {
  return node === "" ? "the world" : node;
}

function handling(event: string, record: number): string {
  return event === "" ? "outside of any event" : `handling record ${String(record)}: ${event}`;
}

function shown(stack: readonly string[]): string[] {
  return stack.slice(0, FRAMES_SHOWN).map((frame) => pc.dim(`    ${frame}`));
}

export function totalLine(examinations: readonly Examination[], exitCode: number): string {
  if (examinations.length === 0) return "\nTo check that the runs of a scenario repeat, name its file.\n";
  const clean = examinations.filter(isClean).length;
  const all = examinations.length;
  const text =
    clean === all
      ? `${all === 1 ? "The run depends" : `${String(all)} runs depend`} only on scenario and seed`
      : `${String(all - clean)} of ${String(all)} ${all === 1 ? "run depends" : "runs depend"} on more than scenario and seed`;
  return `\n${exitCode === 0 ? pc.green("✓") : pc.red("✗")} ${pc.bold(text)}  ${pc.dim(`exit ${String(exitCode)}`)}\n`;
}
