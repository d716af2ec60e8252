import { byCodeUnit } from "../../trace/plain.ts";
import { plural } from "../../trace/words.ts";
import type { ScenarioInput, LoadedScenario } from "../../lab/scenario/model.ts";
import { pinKernelRevision } from "../../lab/scenario/kernel-revision.ts";
import { fileKind } from "../../lab/scenario/load-kinds.ts";
import { pinRevisions } from "../../lab/scenario/workload-revision.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";
import type { JudgedFailure } from "./trial.ts";
import type { Failure } from "./failure.ts";

/** Origin and fingerprint of a shrunk scenario, stored in its file. */
export type FindingOrigin = {
  readonly seed: string;
  readonly fingerprint: string;
  /** Version of this package that last reproduced it. */
  readonly version: string;
  /** Ids of the faults without which the failure disappeared at this seed. The shrinker did not establish that for the others. */
  readonly needs?: string[] | undefined;
  /** On how many new seeds it failed when it was kept: `5 of 20`. */
  readonly recurs?: string | undefined;
  /** The number of seeds that `corpus` runs besides its own. */
  readonly newSeeds?: number | undefined;
  /** Reason why it passes now; absent while it fails. */
  readonly fixedBy?: string | undefined;
};

/** `split-2-3-seed-17-election-safety`, in at most 64 of `[a-z0-9-]`. */
export function nameShrunkScenario(scenario: string, seed: string, what: string): string {
  return toName(`${scenario}-seed-${seed}-${what}`);
}

/** The finding of a pair is named after the ends of its paths: `shop-orders-pay-and-orders-cancel`. */
export function nameFinding(scenario: string, { seed, what, verdict }: Omit<Failure, "place">): string {
  const requests = verdict?.violation?.comparison?.requests;
  if (requests === undefined) return nameShrunkScenario(scenario, seed, what[0] ?? "");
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

/** A shrunk scenario under its own name, with where it comes from. */
export function asFound(
  input: ScenarioInput,
  name: string,
  found: FindingOrigin,
): ScenarioInput & { readonly found: FindingOrigin } {
  // Drawn faults are written out, because shrinking may have changed them.
  const { $schema: _, drawn: __, name: original, about, expect = [], workload: ___, ...rest } = input;
  const workload = pinRevisions(input);
  const kinds = (input.faults ?? []).map(({ kind }) => kind).toSorted(byCodeUnit);
  const left = plural(kinds.length, "fault");
  const story = `Shrunk from ${original}, seed ${found.seed}${kinds.length === 0 ? ": no fault is needed" : `, to ${left}: ${[...new Set(kinds)].join(", ")}`}.`;
  return {
    name,
    about: about === undefined || about === "" ? story : `${story} ${about}`,
    ...rest,
    ...(workload.length === 0 ? {} : { workload }),
    ...(expect.length === 0 ? {} : { expect }),
    ...pinKernelRevision(input),
    found,
  };
}

/** The code file whose programs and rules a finding of this scenario needs, if any. */
export function findScenarioCode({ source }: Pick<LoadedScenario, "source">): string | undefined {
  return source !== undefined && fileKind(source.path) === "code" ? source.path : undefined;
}

/** A finding is YAML, unless it must import the code of its scenario. */
export function findExtension(origin: Pick<LoadedScenario, "source">): string {
  return findScenarioCode(origin) === undefined ? ".yaml" : ".ts";
}

/** A failing scenario as a finding, before its shrinking has ended. */
export function describeDraft(
  input: ScenarioInput,
  { name, seed }: { readonly name: string; readonly seed: string },
  { identity }: JudgedFailure,
): ReturnType<typeof asFound> {
  return asFound(input, name, { seed, fingerprint: identity.split("\n")[0] ?? "", version: toolVersion() });
}
