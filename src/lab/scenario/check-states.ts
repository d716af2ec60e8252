import { listWantedStates } from "../../sim/faults/trigger.ts";
import { stateRulesOf } from "./check-schema.ts";
import { valuesOf, WORLD_STATES, type KnownStates } from "./state-words.ts";
import type { ExpectSpec, Scenario } from "./model.ts";
import { nearest } from "../../text/nearest.ts";
import type { Path, Problem } from "./problems.ts";
import { STATE_RULE_WORDS, type WrittenStateRule } from "./state-rule-schema.ts";
import { parseWho, type Who } from "./targets.ts";
import { unknownName } from "./unknown-name.ts";

export type { KnownStates };

/** Nodes of one program, whose states are checked together. */
export interface StateSource {
  readonly program: string;
  readonly ids: readonly string[];
  readonly states: KnownStates | undefined;
  /** It may publish others beside those of its patterns. */
  readonly isOpen?: boolean;
}

/** Code of what may be right: a state that no pattern gives, and whose name is near to one that a pattern does. */
const DOUBT = "SCENARIO_UNOBSERVED_STATE";

/** True for a doubtful entry that is not wrong. */
export function isDoubt({ code }: Problem): boolean {
  return code === DOUBT;
}

/** States that rules, `expect` and `sometimes` are about and that no node they mean can be in: a role "Leader", `writable: true`. */
export function checkStates(scenario: Scenario, sources: readonly StateSource[]): Problem[] {
  const { expect, sometimes } = scenario;
  return [
    ...stateRulesIn(scenario).flatMap(({ rule: { wanted, who, after }, path }) => {
      const own = sourcesOf(who?.targets ?? ["any"], sources).map(withFamilies);
      const begins =
        after === undefined || !("key" in after) ? [] : check({ [after.key]: after.value }, own, [...path, "after"]);
      return [...check(wanted, own, path, STATE_RULE_WORDS), ...begins];
    }),
    ...scenario.faults.flatMap(({ at, when = {} }, i) =>
      at === undefined ? check(listWantedStates(when), sources.map(withFamilies), ["faults", i, "when"]) : [],
    ),
    ...expect.flatMap((spec, i) => check(spec.state ?? {}, sourcesOf(namedBy(spec), sources), ["expect", i, "state"])),
    ...sometimes.flatMap((entry, i) => {
      if (typeof entry === "string" || entry.state === undefined) return [];
      const own = sourcesOf([entry.node ?? "any"], sources);
      return check(entry.state, own.map(withFamilies), ["sometimes", i, "state"]);
    }),
  ];
}

function namedBy(spec: ExpectSpec): readonly string[] {
  return [spec.node ?? spec["some-of"] ?? spec["all-of"] ?? []].flat();
}

/** Nodes whose states are meant; all nodes for a name such as `cut.leader`. */
function sourcesOf(names: readonly string[], sources: readonly StateSource[]): readonly StateSource[] {
  const isNode = (name: string): boolean => sources.some(({ ids }) => ids.includes(name));
  return names.every(isNode) ? sources.filter(({ ids }) => names.some((name) => ids.includes(name))) : sources;
}

/** To `sometimes`, `breaker` is every state whose key begins with `breaker>`. */
function withFamilies(source: StateSource): StateSource {
  const { states } = source;
  if (states === undefined) return source;
  const families = Object.entries(states).filter(([key]) => key.endsWith(">"));
  return {
    ...source,
    states: { ...states, ...Object.fromEntries(families.map(([key, all]) => [key.slice(0, -1), all])) },
  };
}

type Wanted = Readonly<Record<string, string | readonly string[]>>;

/** @param words  Other words that a misspelt key may stand for. */
function check(wanted: Wanted, sources: readonly StateSource[], path: Path, words: readonly string[] = []): Problem[] {
  if (sources.some(({ states }) => states === undefined)) return [];
  const known = [WORLD_STATES, ...sources.map(({ states }) => states ?? {})];
  const recording = sources.filter(({ states = {} }) => Object.keys(states).length > 0);
  const who = [...new Set((recording.length === 0 ? sources : recording).map(({ program }) => program))].join(" or ");
  return Object.entries(wanted).flatMap(([key, value]) => {
    const values = known.flatMap((states) => valuesOf(states, key) ?? []);
    const place = [...path, key];
    if (values.length === 0 && sources.some(({ isOpen }) => isOpen)) return doubt(key, sources, place);
    if (values.length === 0) {
      const keys = [...new Set(known.flatMap((states) => Object.keys(states)))];
      const message = `No node of ${who} has a state "${key}".`;
      const problem = unknownName("SCENARIO_UNKNOWN_STATE", place, message, key, keys, []);
      return [{ ...problem, nearest: nearest(key, [...keys, ...words]) }];
    }
    if (values.includes("any")) return [];
    return [value].flat().flatMap((one) => {
      if (one.includes("{") || values.includes(one)) return [];
      const message = `The state "${key}" of ${who} is never "${one}".`;
      const near = sameText(one, values) ?? nearest(one, values);
      const expected = `one of ${[...new Set(values)].map((text) => JSON.stringify(text)).join(", ")}`;
      const got = JSON.stringify(one);
      return [{ code: "SCENARIO_UNKNOWN_STATE", path: place, message, expected, got, nearest: near }];
    });
  });
}

function doubt(key: string, sources: readonly StateSource[], path: Path): Problem[] {
  const near = nearest(
    key,
    sources.flatMap(({ states = {} }) => Object.keys(states)),
  );
  if (near === undefined) return [];
  return [{ code: DOUBT, path, message: `No pattern of observe gives a state "${key}".`, nearest: near }];
}

const YES: Readonly<Record<string, string>> = { true: "yes", on: "yes", "1": "yes", false: "no", off: "no", "0": "no" };

/** The one of some texts that another spelling means: `Leader` is `leader`, `true` is `yes`, `half_open` is `half-open`. */
export function sameText(text: string, known: readonly string[]): string | undefined {
  const plain = (one: string): string => {
    const bare = one.trim().toLowerCase().replace(/[ _]/g, "-");
    return Object.hasOwn(YES, bare) ? (YES[bare] as string) : bare;
  };
  return known.includes(text) ? text : known.find((one) => plain(one) === plain(text));
}

/** The rules about states of a scenario, each with its place in it. */
export function stateRulesIn({ checks }: Scenario): { readonly rule: WrittenStateRule; readonly path: Path }[] {
  if (checks === "all") return [];
  return checks.flatMap((entry, i) => stateRulesOf(entry).map((rule) => ({ rule, path: ["checks", i, rule.kind] })));
}

/** Nodes and faults that rules about states name and that are not there. */
export function checkStateRules(scenario: Scenario, ids: readonly string[], faults: readonly string[]): Problem[] {
  return stateRulesIn(scenario).flatMap(({ rule: { who, after }, path }) => [
    ...(who?.targets ?? []).flatMap((target) => checkTarget(parseWho(target, ids), [...path, who?.word ?? ""], ids)),
    ...(after === undefined || "key" in after || after.fault === "all" || faults.includes(after.fault)
      ? []
      : [
          unknownName(
            "SCENARIO_UNKNOWN_FAULT",
            [...path, "after"],
            `Unknown fault "${after.fault}".`,
            after.fault,
            faults,
            ["all"],
          ),
        ]),
  ]);
}

function checkTarget(who: Who, path: Path, ids: readonly string[]): Problem[] {
  if (who.kind === "all") return [];
  if (who.kind === "not") return checkTarget(who.who, path, ids);
  if (who.kind === "node") {
    if (ids.includes(who.node)) return [];
    const message = `Unknown node "${who.node}".`;
    return [unknownName("SCENARIO_UNKNOWN_NODE", path, message, who.node, ids, ["all"])];
  }
  const message = "A rule applies during the whole run, and cannot refer to the targets of a fault.";
  return [{ code: "SCENARIO_RULE", path, message, expected: "names of nodes, or an entry under expect" }];
}
