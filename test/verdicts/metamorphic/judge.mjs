// Runs the broken and the fixed program of one combination, and compares their verdicts with those that the pair expects.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { PAIRED } from "../../mutants/catalogue.mjs";
import { withBug } from "../../mutants/mutate.mjs";
import { switches } from "../../mutants/promises/switches.mjs";
import { createScenario } from "./changes.mjs";
import { definePrograms } from "./programs/on-ports.mjs";
import { mirror, Setting } from "./setting.mjs";

/** The built-in programs that a user could have written in the same way. */
const WITH_COMPONENTS = ["ha-node", "ryw-proxy", "pos-adapter"];

/** Loads the package with the switches of the bugs, and adds what the pairs and the changes need. */
export async function loadApi() {
  const from = withBug(PAIRED);
  const modules = ["index.js", "components/index.js", "programs/index.js", "catalog/catalog.js", "text/units.js"];
  const api = {};
  for (const path of modules) Object.assign(api, await from(path));
  const builtIn = new Map();
  for (const { load, ...definition } of api.createCatalog().programs)
    if (WITH_COMPONENTS.includes(definition.name)) builtIn.set(definition.name, { ...definition, ...(await load()) });
  const folder = mkdtempSync(join(tmpdir(), "faultline-pairs-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  const programs = definePrograms(api);
  // A program that a scenario gives as code forbids further runs of all its nodes. One of a pack does not.
  api.definePack({ name: "bystander", programs: [{ ...programs.bystander, name: "packed-bystander" }] });
  return {
    ...api,
    programs,
    renameProgram: cached((program) => {
      const definition = builtIn.get(program) ?? program;
      return { ...definition, name: mirror(definition.name) };
    }),
    renameDeclared: cached((name) => {
      const definition = api.createCatalog().programs.find((one) => one.name === name);
      const own = `${mirror(name)}-declared`;
      api.definePack({ name: own, programs: [{ ...definition, name: own }] });
      return own;
    }),
    renameFile: cached((file, index) => {
      const path = join(folder, `main-${index}${extname(file) === ".cjs" ? ".cjs" : ".mjs"}`);
      writeFileSync(
        path,
        path.endsWith(".cjs") ? `require(${JSON.stringify(file)});` : `import "${pathToFileURL(file)}";`,
      );
      return path;
    }),
  };
}

function cached(create) {
  const known = new Map();
  return (key) => {
    if (!known.has(key)) known.set(key, create(key, known.size));
    return known.get(key);
  };
}

/** @returns {Promise<string | undefined>} what is wrong with the verdicts of this run; `undefined` if they are right. */
export async function findWrongVerdict(pair, { changes, seed, isBroken, api }) {
  const result = await run(pair, { changes, seed, isBroken, api });
  // A rule about states is named by its whole text, such as `never health=bad`.
  const own = result.verdicts.find(({ checker }) => checker.split(" ")[0] === pair.rule);
  const expected = isBroken ? (pair.broken ?? "violated") : (pair.fixed ?? "holds");
  if ((own?.verdict ?? "absent") !== expected)
    return `expected ${expected}; got ${own === undefined ? "no verdict" : describe(own)}${describeRun(result, own)}`;
  if (isBroken) return own.violation && findUndoneFailure(pair, own.violation, { changes, seed, api });
  if (result.outcome !== "holds") return `expected a pass; got ${result.outcome}${describeRun(result, own)}`;
  const warned = result.verdicts.find(({ warnings }) => warnings !== undefined);
  return warned && `expected no warning; got ${warned.checker}: ${warned.warnings[0]}`;
}

/**
 * Nothing that happens after a violation may undo it.
 *
 * - `longer`: the run lasts that many times as long.
 * - `lateSuccess`: the bug ends that many milliseconds after the violation, so whatever the rule awaited comes too late.
 */
async function findUndoneFailure(pair, violation, { changes, seed, api }) {
  const { longer, lateSuccess } = changes;
  if (longer === undefined && lateSuccess === undefined) return undefined;
  const endsAtMs = lateSuccess === undefined ? undefined : Math.ceil(violation.time / 1_000) + lateSuccess;
  const sequel = { longer: longer ?? 1.2, endsAtMs };
  const result = await run(pair, { changes: { ...changes, sequel }, seed, isBroken: true, api });
  const own = result.verdicts.find(({ checker }) => checker.split(" ")[0] === pair.rule);
  if (own?.verdict === "violated") return undefined;
  return `expected the violation to stay with ${JSON.stringify(sequel)}; got ${own === undefined ? "no verdict" : describe(own)}`;
}

async function run(pair, { changes, seed, isBroken, api }) {
  const storyAt = 1_000 * new Setting({ changes }).atMs(0);
  const endsAt = 1_000 * (changes.sequel?.endsAtMs ?? Infinity);
  const bug = (isBroken && pair.bug) || "";
  switches.active = "";
  const switchOn = {
    triggers: ["state", "fault", "point"],
    on: ({ time }) => void (switches.active = time >= storyAt && time < endsAt ? bug : ""),
  };
  const scenario = api.defineScenario(createScenario(pair, { changes, isBroken, api }));
  const listeners = bug === "" ? [] : [switchOn];
  return (await api.runScenario(scenario, { seed, keepTrace: false, strict: false, listeners })).result;
}

function describe({ verdict, violation, reason, warnings = [], unchecked = [] }) {
  return `${verdict} (${violation?.message ?? reason ?? warnings[0] ?? unchecked[0] ?? "no remark"})`;
}

function describeRun({ verdicts, error, unproven = [], faults }, own) {
  const others = verdicts.filter((one) => one !== own && ["violated", "inconclusive"].includes(one.verdict));
  const idle = faults
    .filter(({ touched, optional }) => touched === 0 && !optional)
    .map(({ id }) => `${id} had no effect`);
  const remarks = [...others.map((one) => `${one.checker}: ${describe(one)}`), ...unproven, ...idle, error?.message];
  return remarks.flatMap((remark) => (remark === undefined ? [] : `; ${remark}`)).join("");
}
