// Everything that a release runs, as entries. The files of the checkout say which entries exist, and the ledger adds their times.
//
//   regress                                  a step, which is one command
//   test/a.real.test.ts                      a test file, without those of its tests that have entries of their own
//   test/a.real.test.ts > suite > test       one long test
//   sanitizer:test/a.real.test.ts            a variant of the file's entry, in another environment
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";

const SIMULATIONS = "node test/simulations.mjs";

/** Every gate runs those with `isAlways`. `needs` are names in install.sh. */
const STEPS = [
  { name: "lint", command: "npx oxlint --format unix", isAlways: true },
  { name: "lint:types", command: "npm run --silent typecheck", isAlways: true },
  { name: "lint:format", command: "npx oxfmt --check", isAlways: true },
  { name: "lint:c", command: "npm run --silent lint:c", needs: "clang_format", isAlways: true },
  // The command of the README, which builds first.
  { name: "unit", command: "npm test --", isVitest: true, isAlways: true },
  { name: "ledger", command: ".ci/run check", isAlways: true },
  { name: "regress", command: `${SIMULATIONS} regress accepted`, isAlways: true },
  { name: "arm64", command: "node test/platforms/check.mjs arm64", needs: "qemu" },
  { name: "folders", command: "node test/platforms/examples.mjs" },
  { name: "laptop", command: ".ci/laptop.sh" },
  { name: "mutants", command: `${SIMULATIONS} mutants judges promises five incidents explore why` },
  { name: "soak", command: `${SIMULATIONS} soak` },
  { name: "wine", command: "node test/platforms/check.mjs wine", needs: "wine" },
];

const TESTS_OF_C = [
  "test/hosts/threaded/library.real.test.ts",
  "test/packs/command/calls.real.test.ts",
  "test/packs/stores/postgres/server.real.test.ts",
];

/** Each update of the ledger gives another seed. FC_SEED outranks it. */
function deriveSeed({ commit, next }) {
  return process.env.FC_SEED || String(createHash("sha256").update(`${commit} ${next}`).digest().readInt32BE() >>> 1);
}

const VARIANTS = [
  // The newest versions of other packages, in place of the lock files.
  {
    name: "fixtures",
    fits: ({ text }) => /linkPackages|copyFixture/.test(text),
    env: () => ({ UNLOCKED_FIXTURES: "1" }),
  },
  {
    name: "properties",
    fits: ({ text }) => text.includes('from "fast-check"'),
    env: (ledger) => ({ FC_SEED: deriveSeed(ledger) }),
  },
  // Our C, in builds that stop at undefined behaviour.
  { name: "sanitizer", fits: ({ file }) => TESTS_OF_C.includes(file), env: () => ({ FAULTLINE_SANITIZE: "1" }) },
];

/** The seconds of an entry that the ledger lacks: the average of its kind on two cores. */
const ESTIMATES = {
  step: { wall: 120, cpu: 120 },
  unit: { wall: 0.5, cpu: 0.5 },
  slow: { wall: 6, cpu: 6 },
  real: { wall: 30, cpu: 18 },
  live: { wall: 10, cpu: 4 },
  timed: { wall: 25, cpu: 20 },
};

/** The files of the checkout that git does not ignore. */
export function listFiles() {
  const words = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const paths = execFileSync("git", words, { encoding: "utf8", maxBuffer: Infinity }).split("\0");
  return [...new Set(paths)].filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile()).sort();
}

export const isTestFile = (path) => /^test\/.*\.test\.ts$/.test(path);

/** Its project in vitest.config.ts. */
export const projectOf = (file) => /\.(slow|real|live|timed)\.test\.ts$/.exec(file)?.[1] ?? "unit";

/** The name that a test has if it is an entry of its own. */
export const nameTest = (file, fullName) => `${file} > ${fullName.trim().replace(/\s+/g, " ")}`;

/** The tests of a file that have entries of their own. */
export function listLongTests(ledger, file) {
  const prefix = `${file} > `;
  return [...ledger.times.keys()].filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
}

function listEntriesOfFile(ledger, file) {
  const text = readFileSync(file, "utf8");
  const project = projectOf(file);
  const shared = {
    file,
    project,
    longTests: listLongTests(ledger, file),
    // A stall of the machine makes a live run inconclusive, so such files take turns.
    isAlone: project === "timed" || (project === "live" && text.includes("requireLiveSupport")),
  };
  const time = ledger.times.get(file) ?? { ...ESTIMATES[project], isMeasured: false };
  const variants = VARIANTS.filter(({ fits }) => ["unit", "slow", "real"].includes(project) && fits({ file, text }));
  return [
    // The step `unit` runs the files of its project.
    ...(project === "unit" ? [] : [{ ...shared, name: file, ...time }]),
    ...shared.longTests.map((test) => {
      const name = nameTest(file, test);
      return { ...shared, name, test, ...ledger.times.get(name) };
    }),
    ...variants.map((variant) => {
      const name = `${variant.name}:${file}`;
      const known = ledger.times.get(name);
      const ownTime = known?.isMeasured ? known : { ...time, isMeasured: false };
      return { ...shared, name, variant: variant.name, env: variant.env(ledger), ...ownTime };
    }),
  ];
}

/** The steps, and then the entries of the test files. */
export function listEntries(ledger, files) {
  const estimate = { ...ESTIMATES.step, isMeasured: false };
  return [
    ...STEPS.map((step) => ({ ...step, ...(ledger.times.get(step.name) ?? estimate) })),
    ...files.filter(isTestFile).flatMap((file) => listEntriesOfFile(ledger, file)),
  ];
}

/** The full names of the tests that some entries of one file run together. */
export function matchTests(entries) {
  const chosen = entries.flatMap(({ test }) => test ?? []);
  const anyOf = (tests) =>
    `\\s*(?:${tests.map((test) => test.split(" ").map(RegExp.escape).join("\\s+")).join("|")})\\s*$`;
  if (chosen.length === entries.length) return new RegExp(`^${anyOf(chosen)}`);
  const others = entries[0].longTests.filter((test) => !chosen.includes(test));
  return others.length === 0 ? /^/ : new RegExp(`^(?!${anyOf(others)})`);
}
