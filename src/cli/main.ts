#!/usr/bin/env node
// The command line: flags and printing.
//
// An example. For `faultline run cut.yaml --seed 7`, `command-line.ts` finds the *verb* `run` in `verbs.ts`, and reads its *flags* by
// their table in `flags.ts`. It then loads `run.ts`, whose function `run` loads the scenario, runs it, and returns the exit code. Each
// *reporter* in `../output` formats the result, for people or for CI.
//
// Every verb has such a file, and loads only when it is called. All text goes through their `output.ts`, so that a terminal never obeys
// what a user's program printed.
import { callCommand } from "../results/replay-line.ts";
import { watchFirstRuns } from "../examine/runs/first-runs.ts";
import { runCommandLine } from "./command-line.ts";
import { endSoon, refuseEarlyEnds } from "./ending.ts";
import { outliveReaders } from "../output/console/output.ts";

outliveReaders();
// With npx, the shell usually knows this command only by way of npm.
if (process.env["npm_command"] !== undefined) callCommand("npx faultline");
refuseEarlyEnds();
watchFirstRuns(async (run) => (await import("./kept-model.ts")).useKeptModel(run));
process.exitCode = await runCommandLine(process.argv.slice(2));
endSoon();
