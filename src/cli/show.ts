import { stringify } from "yaml";
import "../catalog/all-packs.ts";
import { generatePlan } from "../examine/draw-faults.ts";
import { verdictsOf } from "../lab/scenario/check-schema.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { findServerIds } from "../lab/run/clusters.ts";
import { applyPlans } from "../search/strategies/strategies.ts";
import { describeConnectivity } from "../sim/faults/network/connectivity.ts";
import { maskScenario } from "../lab/secrets/scenario-secrets.ts";
import { pathsOf, settingsFor } from "./config/settings.ts";
import type { FlagsOf, SHOW } from "./flags.ts";
import { forPeople, pc, stdout } from "../output/console/output.ts";
import { loadScenarios } from "./scenario-files.ts";
import { resolveTimingSeed } from "./timing-seed.ts";

/** Prints each scenario: the cluster, its faults, and the connectivity during partitions. */
export async function run(flags: FlagsOf<typeof SHOW>): Promise<number> {
  const settings = await settingsFor(flags);
  const shown: LoadedScenario[] = [];
  for (const loaded of await loadScenarios(pathsOf(flags.paths, settings))) {
    const { loaded: resolved, seed } = await resolveTimingSeed(loaded, settings.seed);
    const drawn = flags.plans === undefined ? generatePlan(resolved, seed) : applyPlans(resolved, flags.plans, seed);
    shown.push(withoutSecrets(await drawn));
  }
  forPeople(flags.json).write(shown.map(scenarioText).join("\n"));
  if (flags.json) for (const { input } of shown) stdout.write(`${JSON.stringify(input)}\n`);
  return 0;
}

function withoutSecrets(loaded: LoadedScenario): LoadedScenario {
  return { ...loaded, input: maskScenario(loaded.input) };
}

/** Describes a scenario with its drawn faults. */
function scenarioText({ scenario, input }: LoadedScenario): string {
  const { about, source, nodes, expect, sometimes } = scenario;
  const { workloads, memberIds } = scenario.nodeList;
  const lines = [
    `${pc.bold(scenario.name)}  ${pc.dim(input.duration ?? "until its workloads have ended")}`,
    ...[about, source === undefined ? "" : `source: ${source}`]
      .filter((line) => line !== "")
      .map((line) => `  ${line}`),
    "",
    `  ${pc.bold("nodes")}    ${nodes.map(({ program, count }) => `${String(count)} × ${program}`).join(", ")}: ${memberIds.join(" ")}`,
    ...workloads.map(
      ({ spec: { kind, target }, ids }) => `  ${pc.bold("clients")}  ${kind} to ${target}: ${ids.join(" ")}`,
    ),
    `  ${pc.bold("checks")}   ${typeof input.checks === "object" ? input.checks.flatMap(verdictsOf).join(", ") : "all that apply"}`,
    `  ${pc.bold("expects")}  ${String(expect.length)}${sometimes.length === 0 ? "" : `, and ${String(sometimes.length)} sometimes`}`,
  ];
  const faults = faultTexts({ scenario, input });
  return `${[...lines, ...(faults.length === 0 ? ["", "  Nothing breaks."] : faults)].join("\n")}\n`;
}

interface WrittenFault {
  readonly id?: string;
  readonly kind?: string;
  readonly at?: string | readonly string[] | object;
  readonly for?: string;
  readonly until?: string | object;
  readonly since?: string;
  readonly optional?: boolean;
}

function faultTexts({ scenario, input }: Pick<LoadedScenario, "scenario" | "input">): string[] {
  const servers = findServerIds(scenario);
  const members = scenario.nodeList.members.map(({ id, group }) => ({
    id,
    program: group.program,
    isServer: servers.includes(id),
  }));
  return scenario.faults.flatMap((fault, i) => {
    const { id, kind, at, for: length, until, since, optional: _, ...rest } = (input.faults?.[i] ?? {}) as WrittenFault;
    const when = [
      ...(at === undefined ? [] : [Array.isArray(at) ? `between ${at.join(" and ")}` : `at ${formatValue(at)}`]),
      ...(since === undefined ? [] : [`since ${since}`]),
      ...(length === undefined ? [] : [`for ${[length].flat().join(" to ")}`]),
      ...(until === undefined ? [] : [`until ${formatValue(until)}`]),
    ];
    const details = Object.entries(rest).map(([key, value]) => `${key}: ${formatValue(value)}`);
    const head = `  ${pc.bold(String(id))}  ${String(kind)} ${when.join(" ")}  ${pc.dim(details.join(", "))}`.trimEnd();
    const hearing = describeConnectivity(fault, members);
    if (hearing === undefined) return ["", head];
    const roles = Object.entries(hearing.roles).map(([role, nodes]) => `${role} = ${nodes.join(" ")}`);
    return [
      "",
      head,
      ...hearing.matrix.split("\n").map((line) => `      ${line}`),
      ...(roles.length === 0 ? [] : [pc.dim(`      for example: ${roles.join(", ")}`)]),
    ];
  });
}

function formatValue(value: unknown): string {
  return stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trim();
}
