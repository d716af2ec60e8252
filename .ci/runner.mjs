// Runs batches, and counts their results. These files of reports/ci outlive a run:
//
//   times.jsonl  the results that the ledger has not taken yet
//   failed       the entries that failed when they last ran
//   flaky        the tests that passed only at a retry
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { groupFiles } from "./batches.mjs";
import { readCpuSeconds } from "./cpu-seconds.mjs";
import { matchTests, nameTest } from "./entries.mjs";

const KEPT = "reports/ci";
export const TIMES = `${KEPT}/times.jsonl`;
export const FAILED = `${KEPT}/failed`;
const FLAKY = `${KEPT}/flaky`;

export const readLines = (path) => (existsSync(path) ? readFileSync(path, "utf8").split("\n").filter(Boolean) : []);
const writeLines = (path, lines) => writeFileSync(path, [...lines].map((line) => `${line}\n`).join(""));
const indent = (text) => text.replace(/^/gm, "  ");
const readSeconds = () => performance.now() / 1_000;
const say = (title) => console.log(`\n== ${title} (at ${Math.round(readSeconds())} s)`);

/** The lines of a command's output that tell why it failed. */
function quoteOutput(output) {
  const marked = output.match(/^ *✗.*(\n.*){0,3}/gm) ?? [];
  return indent([...marked.slice(0, 15), ...output.trimEnd().split("\n").slice(-40)].join("\n"));
}

/** One run of `.ci/run`. Call `install` before the batches that need it, and `conclude` last. */
export class Runner {
  #work = mkdtempSync(join(tmpdir(), "faultline-ci-"));
  #env = { ...process.env };
  #installed = new Set();
  #missing = new Set();
  #failedEntries = new Set(readLines(FAILED));
  #flakyBefore = new Set(readLines(FLAKY));
  #passedCount = 0;
  #skippedCount = 0;
  #installSeconds = 0;
  /** The lines of the summary. */
  #failures = [];
  #flaky = [];
  #skips = [];
  #times = [];

  constructor() {
    mkdirSync(KEPT, { recursive: true });
    process.on("exit", () => rmSync(this.#work, { recursive: true, force: true }));
  }

  get hasFailed() {
    return this.#failures.length > 0;
  }

  install(needs) {
    const fresh = needs.filter((need) => !this.#installed.has(need));
    if (fresh.length === 0) return;
    say(`install ${fresh.join(", ")}`);
    const startedAt = readSeconds();
    const variables = join(this.#work, "variables");
    const missing = join(this.#work, "missing");
    const { status } = spawnSync("bash", [".ci/install.sh", this.#work, ...fresh], {
      stdio: "inherit",
      env: this.#env,
    });
    if (status !== 0) return void this.#failures.push(`.ci/install.sh ended with ${status}.`);
    const assignments = readFileSync(variables, "utf8").split("\0").filter(Boolean);
    this.#env = Object.fromEntries(assignments.map((assignment) => assignment.split(/=(.*)/s, 2)));
    for (const need of fresh) this.#installed.add(need);
    for (const need of readLines(missing)) this.#missing.add(need);
    this.#installSeconds += readSeconds() - startedAt;
  }

  /** Runs a command that the entries depend on. It is counted only if it fails. */
  async prepare(command) {
    say(command);
    const { code, output } = await this.#execute(command);
    if (code !== 0) this.#failures.push(`${command}\n${quoteOutput(output)}`);
  }

  async run({ title, entries }) {
    const [first] = entries;
    if (this.#missing.has(first.needs)) {
      this.#skippedCount++;
      this.#skips.push(`${title}: ${first.needs} is not installable`);
      return;
    }
    const variables = Object.entries(first.env ?? {}).map(([name, value]) => `, with ${name}=${value}`);
    say(title + variables.join(""));
    const failed = first.file === undefined ? await this.#runStep(first) : await this.#runFiles(entries);
    if (failed.length > 0) console.log(`!! failed: ${title}`);
    for (const { name } of entries) this.#failedEntries.delete(name);
    for (const { name } of failed) this.#failedEntries.add(name);
    // At once, for someone who interrupts the run.
    writeLines(FAILED, this.#failedEntries);
    writeLines(FLAKY, this.#flakyBefore);
  }

  async #execute(command, variables = {}) {
    const startedAt = readSeconds();
    const cpuAtStart = readCpuSeconds();
    const child = spawn(command, {
      shell: true,
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...this.#env, ...variables },
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text) => {
        output += text;
        process.stdout.write(text);
      });
    const closed = once(child, "close");
    const [code] = await once(child, "exit");
    // A server that outlives the command keeps the pipes open.
    await Promise.race([closed, once(AbortSignal.timeout(1_000), "abort")]);
    child.stdout.destroy();
    child.stderr.destroy();
    return { code, output, wall: readSeconds() - startedAt, cpu: readCpuSeconds() - cpuAtStart };
  }

  async #executeVitest(command, variables) {
    const path = join(this.#work, "results.jsonl");
    rmSync(path, { force: true });
    const outcome = await this.#execute(command, { ...variables, TEST_RESULTS: path });
    return { ...outcome, results: readLines(path).map((line) => JSON.parse(line)) };
  }

  /** @returns the entries that failed. */
  async #runStep(step) {
    const { name, command, isVitest } = step;
    const { code, output, wall, cpu, results } = isVitest
      ? await this.#executeVitest(`${command} --reporter=default --reporter=./.ci/reporter.mjs`)
      : await this.#execute(command);
    this.#times.push({ title: name, wall, cpu });
    const failedTests = (results ?? []).flatMap((result) => this.#countTests(result, /^/));
    if (failedTests.length > 0) return [step];
    if (code !== 0) {
      this.#failures.push(`${name}\n${quoteOutput(output)}`);
      return [step];
    }
    if (!isVitest) this.#passedCount++;
    appendFileSync(TIMES, `${JSON.stringify({ step: name, wall, cpu })}\n`);
    return [];
  }

  /** @returns the entries that failed. */
  async #runFiles(entries) {
    const [{ project, isAlone, variant, env }] = entries;
    const files = groupFiles(entries).map((group) => ({ ...group, pattern: matchTests(group.entries) }));
    const batch = join(this.#work, "batch.json");
    const selection = files.map(({ file, pattern }) => ({ file, pattern: pattern.source }));
    writeFileSync(batch, JSON.stringify({ project, isAlone, files: selection }));
    const { code, output, wall, cpu, results } = await this.#executeVitest('node .ci/vitest.mjs "$BATCH"', {
      ...env,
      BATCH: batch,
    });
    this.#times.push({ title: `${variant ?? project}: ${files.length} files`, wall, cpu });

    const failed = [];
    for (const { file, pattern, entries: ofFile } of files) {
      const result = results.find((candidate) => candidate.file === file);
      if (result === undefined) {
        this.#failures.push(`${file} left no result.`);
        failed.push(...ofFile);
        continue;
      }
      appendFileSync(TIMES, `${JSON.stringify({ ...result, variant })}\n`);
      for (const name of this.#countTests({ ...result, variant }, pattern)) {
        const own = ofFile.find((entry) => entry.name === name) ?? ofFile.find(({ test }) => test === undefined);
        failed.push(...(own === undefined || name === file ? ofFile : [own]));
      }
    }
    if (code === 0 || (failed.length > 0 && !output.includes("Unhandled Error"))) return failed;
    // A worker ended, or an error was not caught. Nothing says in which file.
    this.#failures.push(`Vitest failed outside the tests.\n${quoteOutput(output)}`);
    return entries;
  }

  /** Counts the tests whose names match. @returns the names of those that failed, and that of the file if it failed outside them. */
  #countTests({ file, variant, error, tests }, pattern) {
    const failed = [];
    const describe = (name, text) =>
      `${variant === undefined ? "" : `${variant}:`}${name}\n${indent(text.slice(0, 1_500))}`;
    const fail = (name, text) => {
      failed.push(name);
      this.#failures.push(describe(name, text));
    };
    if (error !== "") fail(file, error);
    let skippedCount = 0;
    for (const test of tests.filter(({ name }) => pattern.test(name))) {
      const name = nameTest(file, test.name);
      if (test.state === "skipped") skippedCount++;
      else if (test.state !== "passed") fail(name, test.error || "It did not finish.");
      else if (test.error === "") this.#passedCount++;
      // The second time is a failure. It clears the entry, so a fixed test starts afresh.
      else if (this.#flakyBefore.delete(name)) fail(name, `Needed a retry in an earlier run too: ${test.error}`);
      else {
        this.#passedCount++;
        this.#flakyBefore.add(name);
        this.#flaky.push(describe(name, test.error));
      }
    }
    this.#skippedCount += skippedCount;
    if (skippedCount > 0) this.#skips.push(`${skippedCount} in ${file}`);
    return failed;
  }

  /** Prints the summary, and sets the exit code. */
  conclude(remark) {
    const column = (seconds) => seconds.toFixed(0).padStart(6);
    const sections = {
      "wall and CPU seconds": this.#times.map(({ title, wall, cpu }) => `${column(wall)} ${column(cpu)}  ${title}`),
      "not installable": [...this.#missing],
      "what was skipped": this.#skips,
      "flaky: passed only at a retry": this.#flaky,
      "what failed; .ci/run failed repeats it": this.#failures,
    };
    for (const [title, lines] of Object.entries(sections))
      if (lines.length > 0) console.log(`\n== ${title}\n${lines.join("\n")}`);
    console.log(`
${remark}
${this.#skippedCount} skipped, in ${Math.round(readSeconds() - this.#installSeconds)} s and ${Math.round(this.#installSeconds)} s of installation, with ${(readCpuSeconds() / 60).toFixed(1)} minutes of CPU time
${this.#passedCount} passed, ${this.#failures.length} failed`);
    process.exitCode = this.hasFailed ? 1 : 0;
  }
}
