#!/usr/bin/env node
import Module from "node:module";
import { nodeProblem } from "../ports/node-version.ts";

// Imported only then: an older Node cannot even read some of the modules behind it.
const problem = nodeProblem();
if (problem === undefined) {
  // Keeps compiled modules for the next start. NODE_DISABLE_COMPILE_CACHE=1 turns that off.
  Module.enableCompileCache();
  await import("./main.ts");
} else {
  process.stderr.write(`${problem}\n`);
  process.exitCode = 2;
}
