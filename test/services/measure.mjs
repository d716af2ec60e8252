// Runs generated services with the Faultline of a checkout, and says what its rules reported and what the audit found.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { writeFolder } from "./folder.mjs";
import { linkServicePackages } from "./packages.mjs";

/** A fault may meet a moment at which it harms both forms, or neither. So an aimed run has a few seeds, and only the audit chooses. */
const AIMED_SEEDS = ["1", "2", "3"];
const OUTCOMES = { holds: "pass", violated: "fail", inconclusive: "inconclusive", "inert-fault": "inconclusive" };
/** This warning says that no rule applied, and nothing about the service. */
const NOTHING_CHECKED = "nothing-checked";

export function listFaults({ service, mistake }) {
  return mistake?.aim === undefined ? [] : [mistake.aim(service)];
}

/** `outcome` is pass, warn, fail or inconclusive. `failures` and `warnings` have a text for each rule. */
function summarize(result) {
  if (!(result.outcome in OUTCOMES))
    throw new Error(`${result.scenarioName} at seed ${result.seed}: ${result.outcome}. ${result.error?.message}`);
  const failures = {};
  for (const { checker, violation } of result.verdicts) if (violation) failures[checker] = violation.message;
  const warnings = {};
  for (const { rule, kind, text } of result.warnings ?? []) if (kind !== NOTHING_CHECKED) warnings[rule ?? kind] = text;
  const isWarned = result.outcome === "holds" && Object.keys(warnings).length > 0;
  const outcome = isWarned ? "warn" : OUTCOMES[result.outcome];
  const reason = result.unproven?.[0] ?? result.verdicts.find(({ verdict }) => verdict === "inconclusive")?.reason;
  return { seed: result.seed, outcome, failures, warnings, ...(outcome === "inconclusive" && { reason }) };
}

/** The same for a whole search. It is inconclusive if none of its runs was decided. */
function summarizeSearch({ tallies: [tally], failures: failed }) {
  const failures = {};
  for (const { outcome, what, message } of failed) if (outcome === "violated") failures[what[0]] ??= message;
  const warnings = {};
  for (const [rule, { note }] of Object.entries(tally.warnings ?? {}))
    if (rule !== NOTHING_CHECKED) warnings[rule] = note;
  let outcome = tally.outcomes.holds > 0 ? "pass" : "inconclusive";
  if (Object.keys(warnings).length > 0) outcome = "warn";
  if (Object.keys(failures).length > 0) outcome = "fail";
  return { runs: tally.runs, outcome, failures, warnings };
}

/** A rule that says the same of the correct form has not found the mistake. */
function judgeMistake(wrong, correct) {
  const failed = Object.keys(wrong.failures).filter((rule) => !(rule in correct.failures));
  if (failed.length > 0) return { outcome: "fail", rules: failed };
  const warned = Object.keys(wrong.warnings).filter((rule) => !(rule in correct.warnings || rule in correct.failures));
  if (warned.length > 0) return { outcome: "warn", rules: warned };
  return { outcome: wrong.outcome === "inconclusive" ? "inconclusive" : "pass", rules: [] };
}

export class Bench {
  #checkout;
  #root = mkdtempSync(join(tmpdir(), "faultline-services-"));
  /** Several mistakes of a service may have the same fault, and then share the run of the correct form. */
  #audited = new Map();

  /** @param checkout  The absolute path of a built checkout. */
  constructor(checkout) {
    this.#checkout = checkout;
    linkServicePackages(this.#root, checkout);
  }

  close() {
    rmSync(this.#root, { recursive: true, force: true });
  }

  #import(file) {
    return import(pathToFileURL(join(this.#checkout, "dist", file)).href);
  }

  #write({ service, mistake, faults }) {
    const folder = join(this.#root, mistake === undefined ? service.name : `${service.name}+${mistake.name}`);
    writeFolder(folder, { service, mistake, faults });
    return folder;
  }

  async #load(file, checks) {
    const { loadScenarios } = await this.#import("cli/scenario-files.js");
    return (await loadScenarios([file], checks))[0];
  }

  async #runAudited(form, seed) {
    const key = JSON.stringify([form.service.name, form.mistake?.name, form.faults, seed, form.service.hasInvoiceIds]);
    if (this.#audited.has(key)) return this.#audited.get(key);
    const { runScenario } = await this.#import("index.js");
    let harms;
    let audited;
    const on = ({ node, fields }) => {
      if (node === "audit" && fields.text.startsWith("counts: "))
        audited = JSON.parse(fields.text.slice("counts: ".length));
      if (node === "audit" && fields.text.startsWith("harm: ")) harms = JSON.parse(fields.text.slice("harm: ".length));
    };
    const loaded = await this.#load(join(this.#write(form), "aimed.yaml"), form.checks);
    const { result } = await runScenario(loaded, { seed, listeners: () => [{ triggers: ["point:stdout"], on }] });
    if (harms === undefined) throw new Error(`The audit printed nothing in ${key}. ${result.error?.message ?? ""}`);
    const counted = { lost: result.metrics?.lost?.value, repeated: result.metrics?.repeated?.value };
    this.#audited.set(key, { ...summarize(result), harms, ...(audited && { audited, counted }) });
    return this.#audited.get(key);
  }

  /**
   * Runs a mistake and its correct form under the aimed fault, and the mistake without it.
   * `isProven` if the first has its harm, and the other two have none. A mistake that needs no fault has only the first two runs.
   */
  async aim(planted) {
    const { service, mistake } = planted;
    const faults = listFaults(planted);
    let runs;
    for (const seed of AIMED_SEEDS) {
      const wrong = await this.#runAudited({ service, mistake, faults }, seed);
      const correct = await this.#runAudited({ service, faults }, seed);
      runs = { wrong, correct };
      if (!wrong.harms.includes(mistake.harm) || correct.harms.length > 0) continue;
      // Only the audit matters in this run, so it saves the time of the rules.
      const calm = { service, mistake, faults: [], checks: "no-uncaught-exception" };
      if (faults.length > 0) runs.calm = await this.#runAudited(calm, seed);
      if (runs.calm?.harms.length > 0) continue;
      return { isProven: true, ...judgeMistake(wrong, correct), ...runs };
    }
    return { isProven: false, ...runs };
  }

  /** Runs a mistake and its correct form with distinctive ids, at the first seed that harms it. No rule is needed for the counts. */
  async count(planted) {
    const service = { ...planted.service, hasInvoiceIds: true };
    const form = { service, faults: listFaults(planted), checks: "no-uncaught-exception" };
    let wrong;
    for (const seed of AIMED_SEEDS) {
      wrong = await this.#runAudited({ ...form, mistake: planted.mistake }, seed);
      if (wrong.harms.includes(planted.mistake.harm)) break;
    }
    return { wrong, correct: await this.#runAudited(form, wrong.seed) };
  }

  /** Runs a correct service with the random plans of the seeds from 1 to `count`, as `sweep --plans random` does. */
  async runPlans(service, count) {
    const { runScenario } = await this.#import("examine/examine.js");
    const { regeneratePlan } = await this.#import("examine/draw-faults.js");
    const loaded = await this.#load(join(this.#write({ service }), "scenario.yaml"));
    const runs = [];
    for (let seed = 1; seed <= count; seed++) {
      const { result } = await runScenario(await regeneratePlan(loaded, String(seed)), { seed });
      runs.push(summarize(result));
    }
    return runs;
  }

  /** Searches a service, with or without a mistake, until the first finding. No fault is named, and no check is added. */
  explore({ service, mistake }, runsMax) {
    const command = [join(this.#checkout, "dist/cli/start.js"), "explore", "scenario.yaml", "--runs", String(runsMax)];
    const flags = ["--bail", "--shrink-for", "1s", "--workers", "1", "--no-report", "--json"];
    const cwd = this.#write({ service, mistake });
    const ended = spawnSync(process.execPath, [...command, ...flags], { cwd, encoding: "utf8", maxBuffer: 2 ** 28 });
    if (ended.stdout.startsWith("{")) return summarizeSearch(JSON.parse(ended.stdout));
    // A refusal is a result too, and must not cost those of the other searches.
    return { runs: 0, outcome: "inconclusive", failures: {}, warnings: {}, reason: ended.stderr.trim() };
  }
}
