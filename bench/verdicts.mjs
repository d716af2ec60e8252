// Measures whether our verdicts are right, on the generated services of `test/services`. See --help.
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import seedrandom from "seedrandom";
import { select, WORDS } from "../test/services/filter.mjs";
import { writeFolder } from "../test/services/folder.mjs";
import { generate, plant, shuffle } from "../test/services/generate.mjs";
import { Bench, listFaults } from "../test/services/measure.mjs";
import { MISTAKES } from "../test/services/mistakes.mjs";
import { linkServicePackages } from "../test/services/packages.mjs";
import { formatResults } from "../test/services/table.mjs";
import { readProcessorSeconds } from "./tree-seconds.mjs";

const USAGE = `npm run bench:verdicts -- [options]

  --seed SEED        chooses the services and their mistakes (default: 1)
  --filter WORDS     keeps what has all these words, such as "leader,sql|redis,!fenced", or a service's number
  --checkout FOLDER  measures that built checkout (default: this one)
  --plans N          random plans for each correct service (default: 5)
  --explore N        also searches with up to N runs each; with --plans 0, it makes only the aimed runs that this needs:
    --mistakes N       so many of the mistakes that their aimed runs report (default: 20)
    --services N       so many correct services (default: 10)
  --json FILE        also writes every result, with the texts of its failures and warnings
  --list             names the services and mistakes, and runs nothing
  --write NAME       writes a service such as 07, or one with a mistake such as 07+lock-leak, and runs nothing:
    --out FOLDER       into this new folder

Words:
${Object.entries(WORDS)
  .map(([choice, words]) => `  ${choice}: ${words.join(" ")}`)
  .join("\n")}

A misuse is a mistake with our own lock, election, fence or breaker. for-good is work that a fault stops or doubles for good.`;

const TEXT = { type: "string" };
const FLAG = { type: "boolean" };

function refuse(message) {
  console.error(`${message} See npm run bench:verdicts -- --help.`);
  process.exit(2);
}

function readOptions() {
  const texts = ["seed", "filter", "checkout", "plans", "explore", "mistakes", "services", "json", "write", "out"];
  const { values } = parseArgs({
    options: { ...Object.fromEntries(texts.map((name) => [name, TEXT])), list: FLAG, help: FLAG },
  });
  const options = { seed: "1", filter: "", ...values };
  for (const [name, fallback] of Object.entries({ plans: 5, explore: 0, mistakes: 20, services: 10 })) {
    if (!/^\d+$/.test(values[name] ?? "0")) refuse(`--${name} must be a whole number; got "${values[name]}".`);
    options[name] = Number(values[name] ?? fallback);
  }
  // npm runs a script in the folder of its package.
  for (const name of ["checkout", "json", "out"]) options[name] &&= resolve(process.env.INIT_CWD ?? "", values[name]);
  options.checkout ||= resolve(import.meta.dirname, "..");

  if (options.seed === "") refuse("--seed must not be empty.");
  if (options.explore === 0 && (values.mistakes ?? values.services))
    refuse("--mistakes and --services need --explore.");
  if (Boolean(options.write) !== Boolean(options.out)) refuse("--write and --out need each other.");
  if (options.json && !existsSync(dirname(options.json))) refuse(`The folder of ${options.json} does not exist.`);
  if (options.out && existsSync(options.out) && readdirSync(options.out).length > 0)
    refuse(`${options.out} is not empty.`);
  return options;
}

function list({ services, planted }) {
  for (const { name, values } of services) console.log(`${name.padEnd(34)}${values.slice(2).join(" ")}`);
  for (const { name, mistake } of planted) console.log(`${name.padEnd(64)}${mistake.harm}: ${mistake.about}`);
}

function write({ services }, { write: wanted, out, checkout }) {
  const [serviceName, mistakeName] = wanted.split("+");
  const service = services.find(({ id, name }) => id === serviceName || name === serviceName);
  if (service === undefined) refuse(`This seed has no service "${serviceName}"; --list names them.`);
  const fitting = MISTAKES.filter(({ fits }) => fits(service)).map(({ name }) => name);
  if (mistakeName !== undefined && !fitting.includes(mistakeName))
    refuse(`${service.name} cannot have the mistake "${mistakeName}". It can have ${fitting.join(", ")}.`);

  const form = mistakeName === undefined ? { service } : plant(service, mistakeName);
  const faults = listFaults(form);
  writeFolder(join(out, "correct"), { service: form.service, faults });
  if (form.mistake) writeFolder(join(out, "mistake"), { ...form, faults });
  linkServicePackages(out, checkout);
  console.log(`Wrote ${form.name ?? service.name}. Its code begins in main.mjs. In ${out}:\n`);
  const folder = form.mistake ? "mistake" : "correct";
  const faultline = "node node_modules/faultline/dist/cli/start.js";
  if (form.mistake) console.log("  diff correct mistake");
  console.log(`  ${faultline} run ${folder}/aimed.yaml --logs`);
  console.log(`  ${faultline} sweep ${folder}/scenario.yaml --plans random --seeds 1..5`);
  console.log(`  ${faultline} explore ${folder}/scenario.yaml`);
}

/** Measures one item after the other, with a line of progress for each. */
async function measureEach(items, measureOne, isEnough = () => false) {
  const results = [];
  for (const item of items) {
    if (isEnough(results)) break;
    const before = readProcessorSeconds();
    const result = { name: item.name, words: item.words, ...(await measureOne(item)) };
    result.cpuSeconds = readProcessorSeconds() - before;
    results.push(result);
    const outcome = result.outcome ?? (result.isProven === false ? "no proof" : result.runs.map((run) => run.outcome));
    console.error(`${results.length}/${items.length} ${item.name}: ${outcome} (${result.cpuSeconds.toFixed(1)} s)`);
    if (result.reason) console.error(result.reason);
  }
  return results;
}

async function measure({ services, planted }, options) {
  const bench = new Bench(options.checkout);
  process.on("exit", () => bench.close());
  const draw = (items) => (options.explore > 0 ? shuffle(items, seedrandom(`explore/${options.seed}`)) : []);
  const isReport = ({ outcome }) => outcome === "fail" || outcome === "warn";
  const onlySearches = options.explore > 0 && options.plans === 0;
  const aimed = await measureEach(
    onlySearches ? draw(planted) : planted,
    async (form) => ({ service: form.service.name, faults: listFaults(form), ...(await bench.aim(form)) }),
    (results) => onlySearches && results.filter(isReport).length >= options.mistakes,
  );
  const plans = await measureEach(options.plans > 0 ? services : [], async (service) => ({
    runs: await bench.runPlans(service, options.plans),
  }));

  const isReported = (form) => aimed.some((result) => result.name === form.name && isReport(result));
  const searchedMistakes = await measureEach(draw(planted).filter(isReported).slice(0, options.mistakes), (form) =>
    bench.explore(form, options.explore),
  );
  const searchedServices = await measureEach(draw(services).slice(0, options.services), (service) =>
    bench.explore({ service }, options.explore),
  );
  return { plans, aimed, searchedMistakes, searchedServices };
}

let options;
let selected;
try {
  options = readOptions();
  if (options.help) {
    console.log(USAGE);
    process.exit(0);
  }
  selected = select(generate(options.seed), options.filter);
} catch (error) {
  refuse(error.message.replace(/\.?$/, "."));
}
if (selected.planted.length === 0 && (selected.services.length === 0 || options.plans + options.explore === 0))
  refuse("These options leave nothing to run.");

if (options.list) list(selected);
else if (!existsSync(join(options.checkout, "dist/index.js"))) refuse(`${options.checkout} is no built checkout.`);
else if (options.write) write(selected, options);
else {
  const results = await measure(selected, options);
  if (options.json) writeFileSync(options.json, JSON.stringify(results, undefined, 2));
  console.log(formatResults(results));
}
