#!/usr/bin/env node
import { callCommand } from "../trace/replay-line.ts";
import { runCommandLine } from "./command-line.ts";
import { endSoon, refuseEarlyEnds } from "./ending.ts";
import { outliveReaders } from "./output.ts";

outliveReaders();
// With npx, the shell usually knows this command only by way of npm.
if (process.env["npm_command"] !== undefined) callCommand("npx faultline");
refuseEarlyEnds();
process.exitCode = await runCommandLine(process.argv.slice(2));
endSoon();
