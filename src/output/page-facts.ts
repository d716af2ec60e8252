// The rules, the faults and the coverage of one scenario's runs, as the tables of the page of many runs show them.
import type { PairReport } from "../races/pair-model.ts";
import type { SuiteFact, SuiteScenario } from "../report/suite/suite-model.ts";
import { describeChecks } from "../report/words.ts";
import { formatCount, plural } from "../text/words.ts";
import { listCoverage } from "../search/sweep/coverage.ts";
import type { SweptScenario } from "../search/sweep/plan.ts";
import { listPairReports, sortRows, type RunStatistics } from "../search/sweep/statistics.ts";

const SITE = "injection point";

const STATE_ORDER: readonly SuiteFact["state"][] = ["failed", "inconclusive", "passed", "untested"];

const PAIR_STATES: Readonly<Record<PairReport["verdict"], SuiteFact["state"]>> = {
  holds: "passed",
  violated: "failed",
  warning: "inconclusive",
  "not-decided": "inconclusive",
  "not-tried": "untested",
};

/** @param swept  Absent for single runs, which have no sites. */
export function listFacts(
  tally: RunStatistics,
  swept?: SweptScenario,
): Pick<SuiteScenario, "rules" | "faults" | "coverage"> {
  const sort = (facts: SuiteFact[]): SuiteFact[] =>
    facts.sort((a, b) => STATE_ORDER.indexOf(a.state) - STATE_ORDER.indexOf(b.state));
  const ofSearch = swept === undefined || tally.runs === 0 ? [] : listSites(swept, tally);
  return {
    rules: sort([...listRules(tally), ...listExpectations(tally)]),
    faults: sort(listFaults(tally)),
    coverage: sort([...listEvents(tally), ...listPairs(tally), ...listTactics(tally), ...ofSearch]),
  };
}

function listRules({ checkers }: RunStatistics): SuiteFact[] {
  return sortRows(checkers).map(([name, { holds = 0, violated = 0, inconclusive = 0, judged = 0 }]) => {
    const runs = holds + violated + inconclusive;
    if (runs === 0) return { name, text: "nothing to check", state: "untested" };
    const notes = [
      ...(violated > 0 ? [`failed in ${plural(violated, "run")}`] : []),
      ...(inconclusive > 0 ? [`inconclusive in ${plural(inconclusive, "run")}`] : []),
      describeChecks(judged, runs),
    ];
    return {
      name,
      text: notes.join(", "),
      state: violated > 0 ? "failed" : inconclusive > 0 ? "inconclusive" : "passed",
    };
  });
}

function listExpectations({ expects }: RunStatistics): SuiteFact[] {
  return sortRows(expects).map(([name, { held = 0, failed = 0 }]) =>
    failed === 0
      ? { kind: "expect", name, text: `passed in ${plural(held, "run")}`, state: "passed" }
      : {
          kind: "expect",
          name,
          text: `not met in ${formatCount(failed)} of ${plural(held + failed, "run")}`,
          state: "failed",
        },
  );
}

function listFaults({ faults }: RunStatistics): SuiteFact[] {
  return sortRows(faults).map(([name, { planned = 0, touched = 0 }]) => {
    const runs = plural(planned, "run");
    if (touched === 0) return { name, text: `no effect in ${runs}`, state: "untested" };
    const state = touched < planned ? "inconclusive" : "passed";
    return { name, text: `had an effect in ${formatCount(touched)} of ${runs}`, state };
  });
}

/** The entries of `sometimes`, and the events that every sweep counts. */
function listEvents({ sometimes, probes }: RunStatistics): SuiteFact[] {
  const describe = ([name, runs]: readonly [string, number]): SuiteFact =>
    runs === 0
      ? { name, text: "in no run", state: "untested" }
      : { name, text: `in ${plural(runs, "run")}`, state: "passed" };
  return [
    ...sortRows(sometimes).map((row) => ({ ...describe(row), kind: "sometimes" })),
    ...sortRows(probes).map(describe),
  ];
}

/** The pairs of `serializable`, and the requests of `atomic`. */
function listPairs(tally: RunStatistics): SuiteFact[] {
  return listPairReports(tally).map(({ name, rule, tried, verdict, text }) => {
    const count = plural(tried, rule === "atomic" ? "interruption" : "overlap");
    const words = text?.replace(`${name}: `, "") ?? (verdict === "holds" ? `passed in ${count}` : "failed");
    return { kind: rule === "atomic" ? "request" : "pair", name, text: words, state: PAIR_STATES[verdict] };
  });
}

/** Of a cluster's search. */
function listTactics({ tactics, tacticEffects = {} }: RunStatistics): SuiteFact[] {
  if (tactics === undefined) return [];
  return Object.keys({ ...tacticEffects, ...tactics }).map((name) => {
    const episodes = tactics[name] ?? 0;
    if (episodes === 0) return { kind: "recipe", name, text: "not tried", state: "untested" };
    const tried = `tried ${episodes === 1 ? "once" : plural(episodes, "time")}`;
    return tacticEffects[name] === 0
      ? { kind: "recipe", name, text: `${tried}, without effect`, state: "untested" }
      : { kind: "recipe", name, text: tried, state: "passed" };
  });
}

/** Of a search: the faults that started at each site, and the traffic that was not tested. */
function listSites(swept: SweptScenario, tally: RunStatistics): SuiteFact[] {
  const never = tally.tactics === undefined ? "never reached" : "no fault outside the recipes";
  const sites = listCoverage(swept, tally).map(({ site, actions }): SuiteFact => {
    const tried = actions.filter(({ faults }) => faults > 0).map(({ name, faults }) => `${name} ${faults}×`);
    if (tried.length === 0) return { kind: SITE, name: site, text: never, state: "untested" };
    const untried = actions.filter(({ faults }) => faults === 0).map(({ name }) => name);
    const text = tried.join(", ") + (untried.length === 0 ? "" : `; not tried: ${untried.join(", ")}`);
    return { kind: SITE, name: site, text, state: "passed" };
  });
  const listUntested = (kind: string, names: readonly string[] | undefined, text: string): SuiteFact[] =>
    (names ?? []).map((name) => ({ kind, name, text, state: "untested" }));
  return [
    ...sites,
    ...listUntested(
      "incident",
      swept.incidents?.flatMap(({ title, isUnused }) => (isUnused === true ? title : [])),
      "not exercised",
    ),
    ...listUntested("request", swept.list?.unpaired, "in no pair"),
    ...listUntested(SITE, swept.unreachable, "no fault can be injected here"),
  ];
}
