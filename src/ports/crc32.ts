import * as zlib from "node:zlib";
import { FaultlineError } from "./errors.ts";
import { nodeProblem } from "./node-version.ts";

// Not imported by name: a Node without it would end in a SyntaxError that says nothing of versions.
const problem = nodeProblem();
if (problem !== undefined) throw new FaultlineError("NODE_VERSION", problem, { node: process.versions.node });

/** Computes the checksum of `data` that zlib and Ethernet use, as an unsigned 32-bit number. */
export const crc32: (data: Uint8Array | string) => number = zlib.crc32;
