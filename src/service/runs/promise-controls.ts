// The four control runs that show what the steps of a cluster mean, as scenarios.
import type { ControlName } from "../../history/promises/learn.ts";
import { chooseAuditedLoads } from "../../lab/run/audited-load.ts";
import type { FaultInput, LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { findAgreementTime } from "../../lab/scenario/promises-schema.ts";
import { findDataMembers } from "../../model/groups.ts";
import { formatDuration } from "../../text/units.ts";
import { createBaselineInput } from "./related-scenarios.ts";

/** In seconds from the start of the clients. The loads differ in length, so that a counter has two different sums. */
const TIMES = { auditFrom: 3, calmUntil: 11, slowUntil: 13, restartUntil: 9, restartAt: 11, stallAt: 5 } as const;
/** Longer than a client's way to another member, and shorter than the usual timeouts between members. */
const SLOW_LINK = "100ms";

/** @returns `undefined` if no workload can be audited. */
export function createControlInputs(loaded: LoadedScenario): Record<ControlName, ScenarioInput> | undefined {
  const { scenario } = loaded;
  const choice = chooseAuditedLoads(scenario);
  if (choice.type !== "audited") return undefined;
  const {
    duration: _,
    finally: __,
    script: ___,
    faults = [],
    workload = [],
    ...baseline
  } = createBaselineInput(loaded);
  const from = scenario.workload[choice.index]?.from ?? 0;
  const at = (seconds: number): string => formatDuration(from + 1_000_000 * seconds);
  const { within } = loaded.input.promises ?? {};
  // The final reads of any run wait that long at most. A value that expires within that time must do so here too.
  const watch = formatDuration(findAgreementTime(scenario.promises));
  const create = (until: number, fault?: object): ScenarioInput => ({
    ...baseline,
    promises: within === undefined ? {} : { within },
    faults: fault === undefined ? faults : [...faults, { ...fault, since: "ready" } as FaultInput],
    workload: workload.map((entry, index) => {
      const audit = { from: at(TIMES.auditFrom), until: at(until), alone: true, ...(fault === undefined && { watch }) };
      return { ...entry, until: at(until), ...(index === choice.index && { audit }) };
    }),
  });

  const { members, inner } = findDataMembers(
    scenario,
    choice.loads.flatMap(({ nodes }) => nodes),
  );
  const links = inner.flatMap((a) => inner.flatMap((b) => (a === b ? [] : [[a, b]])));
  const slow = {
    kind: "delay",
    links,
    by: SLOW_LINK,
    at: at(TIMES.auditFrom),
    for: `${TIMES.slowUntil - TIMES.auditFrom}s`,
    optional: true,
  };
  // The last member is least likely to lead.
  const stalledLinks = links.filter((link) => link.includes(members.at(-1) ?? ""));
  const stall = {
    kind: "hold",
    links: stalledLinks,
    at: at(TIMES.stallAt),
    for: `${TIMES.restartUntil - TIMES.stallAt}s`,
    optional: true,
  };
  return {
    calm: create(TIMES.calmUntil),
    slow: links.length === 0 ? create(TIMES.slowUntil) : create(TIMES.slowUntil, slow),
    stalled: stalledLinks.length === 0 ? create(TIMES.restartUntil) : create(TIMES.restartUntil, stall),
    restart: create(TIMES.restartUntil, { kind: "stop", nodes: members, at: at(TIMES.restartAt), for: "1.3s" }),
  };
}
