import { createStateParser, isNamedVariable, observedState, type Observe } from "../../sim/node/loader/observe.ts";
import type { VariableSource, VariableWatcher } from "../../sim/node/api/variable-watcher.ts";
import { listWords } from "../../text/words.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { StateRecord, TraceRecord, PointRecord } from "../../trace/record.ts";
import type { LineStates } from "../checkers/states/state-rule.ts";
import { stateRulesOf } from "../scenario/check-schema.ts";
import { stateRulesIn } from "../scenario/check-states.ts";
import { projectCheckers } from "../pack/lookups.ts";
import { familyOf } from "../../trace/state-table.ts";
import type { Scenario } from "../scenario/model.ts";
import { CRASH_RULES } from "../../results/findings.ts";
import type { RunFindings, RunHooks } from "./extension.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Warning } from "../../results/warning-kinds.ts";

/** A pattern of `observe`, and the states that a line gives which matches it. */
export interface ObservedPattern {
  /** As it is written: `lock=held`. */
  readonly name: string;
  readonly pattern: Observe[string];
  /** The state's name without its value. */
  readonly key: string;
  /** Nodes whose lines it reads. */
  readonly nodes: readonly string[];
  readonly trigger: string;
  gives(record: StateRecord): boolean;
}

/** The patterns of a scenario: those it has for files that its nodes run, and those of hosted programs. */
export function observedPatterns(scenario: Scenario): ObservedPattern[] {
  const patterns = new Map<string, ObservedPattern>();
  for (const { spec, ids } of scenario.nodeList.groups) {
    const { program, run, observe, command, image } = spec;
    const code = run === undefined ? scenario.catalog.code.program.get(program) : undefined;
    const all = observe ?? (code as { readonly observe?: Observe } | undefined)?.observe ?? {};
    const written = Object.entries(all).map(([name, pattern]) => [name, patternText(pattern)]);
    for (const [name, pattern] of Object.entries(all)) {
      // Entries with the same program and the same patterns are replicas, of which a standby may print nothing.
      const key = JSON.stringify([run ?? command?.[0] ?? image ?? program, written, name]);
      patterns.set(key, patternOf(name, pattern, [...(patterns.get(key)?.nodes ?? []), ...ids]));
    }
  }
  return [...patterns.values()];
}

function patternOf(name: string, pattern: Observe[string], nodes: readonly string[]): ObservedPattern {
  const { key, value } = observedState(name);
  const [fixed = "", ...filled] = key.split(/\{\w+\}/);
  const isKey = (other: string): boolean =>
    filled.length === 0 ? other === key : other.startsWith(fixed) && other.endsWith(filled.at(-1) ?? "");
  return {
    name,
    pattern,
    key,
    nodes,
    trigger: `state:${fixed}${filled.length === 0 ? "" : "*"}`,
    gives: (record) =>
      nodes.includes(record.node) && isKey(record.key) && (value === undefined || value === record.value),
  };
}

/** Sees which patterns of `observe` no line matches: a rule about their states would hold for nothing. */
export class ObserveWatch implements TraceListener, RunHooks {
  readonly triggers: readonly string[];
  readonly listeners = [this];
  readonly variableWatcher: VariableWatcher = { onProcess: (node, source) => void this.#sources.set(node, source) };
  /** Of the latest process of each node that has probes. */
  readonly #sources = new Map<string, VariableSource>();
  readonly #patterns: readonly ObservedPattern[];
  readonly #unmatched: Set<ObservedPattern>;
  readonly #scenario: Scenario;
  readonly #readStates: LineStates;
  /** A warning about the first line of an `exec` that a pattern would have matched. */
  #missedLine: Warning | undefined;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.#patterns = observedPatterns(scenario);
    this.#unmatched = new Set(this.#patterns);
    this.triggers = [...new Set(this.#patterns.flatMap(({ trigger }) => [trigger, "point:exec.output"]))];
    this.#readStates = createStateReader(scenario);
  }

  on(record: TraceRecord): void {
    if (record.kind === "point") this.#missedLine ??= this.#describeMissedLine(record);
    if (record.kind !== "state") return;
    for (const pattern of this.#unmatched) if (pattern.gives(record)) this.#unmatched.delete(pattern);
  }

  /** A tool may print the states of other nodes, so its lines are not taken for those of its own. */
  #describeMissedLine({ node, time, fields }: PointRecord): Warning | undefined {
    const [state] = this.#readStates(node, String(fields["text"]));
    if (state === undefined) return undefined;
    const text = `A command printed a line with the state "${state.key}" on ${node} at ${formatSeconds(time)}, which no rule has seen: observe reads only the node's main program. To assert something in a command, let it exit with an error code under finally.`;
    return { kind: "setup", text, nodes: [node] };
  }

  review(findings: RunFindings): RunFindings {
    // Missing output of a program that died says nothing about patterns.
    const hasDied = findings.verdicts.some(
      ({ checker, violation }) => CRASH_RULES.includes(checker) && violation !== undefined,
    );
    if (hasDied) return findings;
    const unknown = this.#listUnknownStates(findings);
    const describe = (isUsed: boolean): string[] =>
      unknown.flatMap(({ key, text }) => (mayUseState(this.#scenario, familyOf(key)) === isUsed ? text : []));
    return {
      ...findings,
      unproven: [...findings.unproven, ...describe(true)],
      warnings: [
        ...findings.warnings,
        ...(this.#missedLine ? [this.#missedLine] : []),
        ...this.#warnOfUnloadedPackages(),
      ],
      unmatched: [...findings.unmatched, ...describe(false), ...this.#describeUnmatched()],
    };
  }

  #warnOfUnloadedPackages(): Warning[] {
    return this.#patterns.flatMap(({ name, pattern, nodes }) => {
      const wanted = isNamedVariable(pattern) ? pattern.package : undefined;
      const sources = nodes.flatMap((node) => this.#sources.get(node) ?? []);
      if (
        wanted === undefined ||
        sources.length === 0 ||
        sources.some(({ loadedPackages }) => loadedPackages.has(wanted))
      )
        return [];
      return {
        kind: "setup",
        text: `The state "${name}" names the package "${wanted}", which ${nameNodes(nodes)} never loaded. Correct or delete that key.`,
        nodes,
      };
    });
  }

  /** States of which nothing is known, since no line matched any of their patterns: a sentence each. */
  #listUnknownStates({ verdicts }: RunFindings): { key: string; text: string }[] {
    // Such a rule fails without any line only if the patterns match in the run without faults.
    const missing = stateRulesIn(this.#scenario).flatMap(({ rule: { kind, name, wanted } }) =>
      kind === "eventually" &&
      verdicts.some(({ checker, violation }) => checker === name && violation?.facts?.isSilenced === true)
        ? Object.keys(wanted).map(familyOf)
        : [],
    );
    return this.#families()
      .filter(([{ key }]) => !missing.includes(familyOf(key)))
      .filter((family) => family.every((one) => this.#unmatched.has(one)))
      .flatMap((family) => {
        const [{ key, pattern }] = family;
        if (isNamedVariable(pattern)) return this.#describeMissingVariable(family[0]);
        return { key, text: `${missed(family)}, so nothing is known of the state "${key}".` };
      });
  }

  /** A collection that has stayed empty gives no state either, and is no mistake. */
  #describeMissingVariable({ name, key, nodes }: ObservedPattern): { key: string; text: string }[] {
    const sources = nodes.flatMap((node) => this.#sources.get(node) ?? []);
    const unknown = `so nothing is known of the state "${key}".`;
    if (sources.length === 0)
      return [{ key, text: `Variables are read only in a simulated process of a Node.js file, ${unknown}` }];
    const { path, nearest = [] } = sources[0]?.findMissing(name) ?? {};
    const advice = nearest.length === 0 ? "" : ` The nearest paths are ${listWords(nearest)}.`;
    return path === undefined
      ? []
      : [{ key, text: `${nameNodes(nodes)} had no variable ${path}, ${unknown}${advice}` }];
  }

  /** Patterns that no line matched while others of their state did, except those for bad lines: a sentence each. */
  #describeUnmatched(): string[] {
    return this.#families()
      .filter((family) => family.some((one) => !this.#unmatched.has(one)))
      .flatMap((family) => family.filter((one) => this.#unmatched.has(one) && !isUnwanted(one, this.#scenario)))
      .map((one) => `${missed([one])}.`);
  }

  /** Patterns of one state of the same nodes. */
  #families(): [ObservedPattern, ...ObservedPattern[]][] {
    const families = new Map<string, [ObservedPattern, ...ObservedPattern[]]>();
    for (const one of this.#patterns) {
      const place = `${one.nodes[0] ?? ""} ${one.key}`;
      const family = families.get(place);
      if (family === undefined) families.set(place, [one]);
      else family.push(one);
    }
    return [...families.values()];
  }
}

/** True for the pattern of a line that a healthy run never prints: a rule or an expectation excludes its value. */
function isUnwanted({ name }: ObservedPattern, { checks, expect }: Scenario): boolean {
  const { key, value } = observedState(name);
  if (value === undefined) return false;
  const [family = key] = key.split(">");
  const rules = checks === "all" ? [] : checks.flatMap(stateRulesOf);
  const isExcluded = rules.some(({ kind, wanted }) => {
    const values = wanted[key] ?? wanted[family];
    return (
      values !== undefined &&
      values.length > 0 &&
      kind !== "at-most-one" &&
      values.includes(value) === (kind === "never")
    );
  });
  return isExcluded || expect.some(({ never, state }) => never && [state?.[key]].flat().includes(value));
}

/** Returns a function that lists the states which `observe` reads from a line of a node. */
export function createStateReader(scenario: Scenario): LineStates {
  const readers = observedPatterns(scenario).map(({ name, pattern, nodes }) => ({
    nodes,
    read: createStateParser({ [name]: pattern }),
  }));
  return (node, text) => readers.flatMap(({ nodes, read }) => (nodes.includes(node) ? read(text) : []));
}

/** `No line of n1 … n3 matched "lock=held: ^holds the lock"` */
function missed(patterns: readonly [ObservedPattern, ...ObservedPattern[]]): string {
  const [{ nodes }] = patterns;
  return `No line of ${nameNodes(nodes)} matched ${patterns.map(({ name, pattern }) => `"${name}: ${patternText(pattern)}"`).join(" or ")}`;
}

function nameNodes(nodes: readonly string[]): string {
  return nodes.length === 1 ? (nodes[0] ?? "") : `${nodes[0] ?? ""} … ${nodes.at(-1) ?? ""}`;
}

function patternText(pattern: Observe[string]): string {
  if (isNamedVariable(pattern)) return JSON.stringify(pattern);
  if (typeof pattern === "object" && "json" in pattern) return `{ json: ${pattern.json} }`;
  return [pattern]
    .flat()
    .map((one) => (typeof one === "string" ? one : String(one)))
    .join(" or ");
}

/** False if nothing can depend on a state, so that a rare one, such as a hand-off, may stay unknown. Code can read any state. */
function mayUseState(scenario: Scenario, key: string): boolean {
  const { checks, expect, faults, script } = scenario;
  if (key === "role" || script !== undefined || projectCheckers(scenario).length > 0) return true;
  return JSON.stringify([checks, expect, faults])
    .split(/[^\w.-]+/)
    .includes(key);
}
