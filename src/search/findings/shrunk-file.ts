import { byCodeUnit } from "../../data/plain.ts";
import type { RunResult } from "../../results/result.ts";
import { plural } from "../../text/words.ts";
import type { ScenarioInput, LoadedScenario } from "../../lab/scenario/model.ts";
import { fileKind } from "../../lab/scenario/load-kinds.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";
import type { JudgedFailure } from "../../examine/failure/signatures.ts";
import type { Failure } from "../../examine/failure/failure.ts";
import { asWritten } from "../../lab/scenario/run-files.ts";
import { readMainItem } from "../../examine/failure/stored-names.ts";

/** Origin and fingerprint of a shrunk scenario, stored in its file. */
export type FindingOrigin = {
  readonly seed: string;
  readonly fingerprint: string;
  /** Version of this package that last reproduced it. */
  readonly version: string;
  /** The rule that the finding is about, if its run breaks several. */
  readonly rule?: string | undefined;
  /** The number of faults in the run that was shrunk. */
  readonly faultsBefore?: number | undefined;
  /** True if shrinking ended before it knew which faults are needed. */
  readonly unfinished?: boolean | undefined;
  /** Ids of the faults without which the failure disappeared at this seed. The shrinker did not establish that for the others. */
  readonly needs?: string[] | undefined;
  /** For each fault that the shrinker left out, the number of those runs. */
  readonly runsWithout?: Record<string, number> | undefined;
  /** Ids of the faults that a search chose, if a rule about states has a time limit. */
  readonly generated?: string[] | undefined;
  /** Of a crash: its error or assertion, without numbers. */
  readonly crash?: string | undefined;
  /** On how many new seeds it failed when it was kept: `5 of 20`. */
  readonly recurs?: string | undefined;
  /** The number of seeds that `corpus` runs besides its own. */
  readonly newSeeds?: number | undefined;
  /** The rule that must check something once the case is fixed. Absent for a crash. */
  readonly exercises?: string | undefined;
  /** Whether a holder lost its lock or fence, for a rule that is about that. */
  readonly losesLock?: boolean | undefined;
  /** The file in which it was found. */
  readonly scenario?: string | undefined;
  /** Of a kept case: the ids of its failures. */
  readonly failures?: string[] | undefined;
  /** The faults that started when it was marked as fixed. */
  readonly starts?: string[] | undefined;
  /** Reason why it passes now; absent while it fails. */
  readonly fixedBy?: string | undefined;
};

/** `split-2-3-seed-17-election-safety`, in at most 64 of `[a-z0-9-]`. */
export function nameShrunkScenario(scenario: string, seed: string, what: string): string {
  // The seed of an incident's timing says what it is.
  return toName(`${scenario}-${`seed-${seed}`.replace(/^seed-incident\./, "")}-${what}`);
}

/** The finding of a pair is named after the ends of its paths: `shop-orders-pay-and-orders-cancel`. */
export function nameFinding(scenario: string, { seed, what, verdict }: Omit<Failure, "place">): string {
  const requests = verdict?.violation?.comparison?.requests;
  if (requests === undefined) return nameShrunkScenario(scenario, seed, readMainItem({ what }));
  const words = requests.map(({ text }) =>
    text
      .split(/[ ?]/)[1]
      ?.split("/")
      .filter((part) => /^[a-z-]+$/i.test(part))
      .slice(-2)
      .join("-"),
  );
  const [first = "", second] = words;
  if (second === undefined) return toName(`${scenario}-${first}-interrupted`);
  return toName(first === second ? `${scenario}-${first}-at-once` : `${scenario}-${first}-and-${second}`);
}

function toName(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, 64)
    .replace(/-+$/, "");
}

/**
 * What shrinking did to the faults of a finding. `minimal`: it had none to spare. `not-shrunk`: shrinking ended before it had
 * removed one, or shown that. `unchanged`: the same for a scenario that was a finding already, and keeps its description.
 */
export type Reduction = "shrunk" | "minimal" | "not-shrunk" | "unchanged";

/** The first sentence in the description of a finding that is not shrunk. */
const NOT_SHRUNK = /^Not shrunk: .*?\.(?: |$)/;

/** A failing scenario under its own name, with where it comes from. */
export function asFound(
  input: ScenarioInput,
  name: string,
  { reduction = "shrunk", ...found }: FindingOrigin & { readonly reduction?: Reduction },
): ScenarioInput & { readonly found: FindingOrigin } {
  // Drawn faults are written out, because shrinking may have changed them.
  const { $schema: _, drawn: __, name: original, about = "", expect = [], workload = [], ...whole } = input;
  const { incidents: _incidents, margin: _margin, kernelRevision: _revision, ...rest } = whole;
  const story = describeOrigin(input, `${original}, seed ${found.seed}`, reduction);
  return {
    name,
    about: reduction === "unchanged" ? about : `${story} ${about.replace(NOT_SHRUNK, "")}`.trim(),
    ...rest,
    ...(workload.length === 0 ? {} : { workload: workload.map(({ revision: _ignored, ...entry }) => entry) }),
    ...(expect.length === 0 ? {} : { expect }),
    found,
  };
}

function describeOrigin({ faults = [] }: ScenarioInput, run: string, reduction: Reduction): string {
  const count = plural(faults.length, "fault");
  const kinds = [...new Set(faults.map(({ kind }) => kind))].sort(byCodeUnit).join(", ");
  if (faults.length === 0) return `${reduction === "shrunk" ? "Shrunk from" : "Found in"} ${run}: no fault is needed.`;
  if (reduction === "shrunk") return `Shrunk from ${run}, to ${count}: ${kinds}.`;
  if (reduction === "minimal") return `Found in ${run}, with ${count} that could not be dropped: ${kinds}.`;
  return `Not shrunk: found in ${run}, with ${count}: ${kinds}.`;
}

/** The `rule` of a finding: the one that the signature of its failure names, unless the run breaks no other. */
export function nameOwnRule({ verdicts }: RunResult, failure: JudgedFailure["failure"]): Pick<FindingOrigin, "rule"> {
  const rule = readMainItem(failure);
  const broken = verdicts.filter(({ violation }) => violation !== undefined);
  return broken.length > 1 && broken.some(({ checker }) => checker === rule) ? { rule } : {};
}

/** The code file whose programs and rules a finding of this scenario needs, if any. */
export function findScenarioCode({ source }: Pick<LoadedScenario, "source">): string | undefined {
  return source !== undefined && fileKind(source.path) === "code" ? source.path : undefined;
}

/** The `scenario` of a finding: the file that a kept case can extend. */
export function nameBaseFile({ input: { found }, source }: LoadedScenario): Pick<FindingOrigin, "scenario"> {
  const own = source !== undefined && fileKind(source.path) === "data" ? asWritten(source.path) : undefined;
  const scenario = found === undefined ? own : found.scenario;
  return scenario === undefined ? {} : { scenario };
}

/** A finding is YAML, unless it must import the code of its scenario. */
export function findExtension(origin: Pick<LoadedScenario, "source">): string {
  return findScenarioCode(origin) === undefined ? ".yaml" : ".ts";
}

/** A failing scenario as a finding, before its shrinking has ended. */
export function describeDraft(
  input: ScenarioInput,
  { name, seed, reduction = "not-shrunk" }: { name: string; seed: string; reduction?: Reduction },
  { identity, crash }: JudgedFailure,
): ReturnType<typeof asFound> {
  const fingerprint = identity.split("\n")[0] ?? "";
  return asFound(input, name, { seed, fingerprint, version: toolVersion(), ...(crash && { crash }), reduction });
}
