import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

/** Loaded by `require`, because importing `node:http` also loads undici, which takes a tenth of a second. */
export const http = require("node:http") as typeof import("node:http");
export const https = require("node:https") as typeof import("node:https");
