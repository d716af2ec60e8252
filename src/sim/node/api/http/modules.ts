import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

/** The runtime's modules by `require`: as an ES module `node:http` loads all that belongs to `fetch`, which takes a tenth of a second. */
export const http = require("node:http") as typeof import("node:http");
export const https = require("node:https") as typeof import("node:https");
