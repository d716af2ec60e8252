// A race outside the simulator: a program without dependencies that sends the steps of a finding to a real server.
import type { ListStep } from "../../../lab/pack/request-list.ts";
import { formatExactJson } from "../../../data/exact-json.ts";
import type { Plain } from "../../../data/plain.ts";
import { hasGenerator, listPlaceholders } from "../values.ts";
import { formatKey } from "../workload/session.ts";
import { findStepsForKeys } from "../workload/step-names.ts";
import type { RoundStep, Step } from "../workload/steps.ts";
import { pinRound } from "./pin.ts";

const READS_MAX = 5;

/** @returns `undefined` without an overlap. */
export function writeProofScript({
  fields,
  keys,
  searched = {},
}: {
  fields: Readonly<Record<string, unknown>>;
  keys: number;
  searched?: Readonly<Record<string, unknown>> | undefined;
}): string | undefined {
  const { setup = [], steps } = fields as { readonly setup?: readonly Step[]; readonly steps: readonly RoundStep[] };
  const index = steps.findIndex((step) => "overlap" in step);
  const overlap = steps[index];
  if (overlap === undefined || !("overlap" in overlap)) return undefined;
  const before = [...listSetup(setup, keys), ...steps.slice(0, index)];
  const after = steps.slice(index + 1);
  const reads = listReads(
    (searched["steps"] ?? []) as readonly ListStep[],
    [...before, ...overlap.overlap, ...after] as ListStep[],
  );
  const format = (list: readonly object[]): string =>
    `[${list.map((step) => `\n  ${formatExactJson(step as Plain)},`).join("")}${list.length === 0 ? "" : "\n"}]`;
  return `${HEAD}
const before = ${format(before)};
const atOnce = ${format(overlap.overlap)};
const after = ${format([...after, ...reads])};
${BODY}`;
}

/** A finding compares the stores, which a script cannot see. The reads of the searched list show their data instead. */
function listReads(searched: readonly ListStep[], sent: readonly ListStep[]): ListStep[] {
  const names = new Set(sent.flatMap(({ keep = {} }) => Object.keys(keep as ListStep)));
  const isSent = (step: ListStep): boolean => sent.at(-1)?.["request"] === step["request"];
  const reads = searched.filter((step) => {
    const { request, expect } = step;
    const isRead = typeof request === "string" && request.startsWith("GET ") && !(Number(expect) >= 400);
    return isRead && !isSent(step) && !hasGenerator(step) && listPlaceholders(step).every((name) => names.has(name));
  });
  return [...new Map(reads.map((step) => [step["request"], step])).values()].slice(-READS_MAX);
}

/** A step that depends on `{key}` is sent for each key. The first key comes last, so that its names remain. */
function listSetup(setup: readonly Step[], keys: number): ListStep[] {
  const forKeys = findStepsForKeys(setup);
  const rounds = Array.from({ length: forKeys.size === 0 ? 1 : keys }, (_, i) =>
    pinRound(setup as readonly ListStep[], new Map([["key", formatKey(i)]])),
  );
  const last = setup.findLastIndex((step) => forKeys.has(step));
  const [first, ...others] = rounds.map(({ steps }) => steps);
  const own = (steps: readonly ListStep[] = []): ListStep[] => steps.filter((_, i) => forKeys.has(setup[i] as Step));
  const common = first?.slice(0, last + 1).filter((_, i) => !forKeys.has(setup[i] as Step)) ?? [];
  return [...common, ...others.flatMap(own), ...own(first), ...(first?.slice(last + 1) ?? [])];
}

const HEAD = `// Sends some requests to a real server, and then two at once. It changes the server's data, so use a test database.
//
//   node THIS-FILE URL [URL OF A SECOND REPLICA]
//
// A real race depends on luck: if one run does not show it, reset the data and try again.
`;

const BODY = String.raw`
const [first, second = first] = process.argv.slice(2);
if (!/^https?:\/\//.test(first ?? "")) {
  console.error("Pass the URL of your server, such as http://localhost:3000.");
  process.exit(2);
}

const names = { client: 1, n: 1, key: "k0" };
const cookies = {};

function fill(value, escape = (text) => text) {
  if (Array.isArray(value)) return value.map((item) => fill(item));
  if (value?.basicAuth !== undefined) return "Basic " + Buffer.from(fill(value.basicAuth)).toString("base64");
  if (value?.signedJwt !== undefined) {
    const { prefix = "", key, claims } = fill(value.signedJwt);
    const text = [{ alg: "HS256", typ: "JWT" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    return prefix + text + "." + require("node:crypto").createHmac("sha256", key).update(text).digest("base64url");
  }
  if (value !== null && typeof value === "object")
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, fill(part)]));
  if (typeof value !== "string") return value;
  if (/^\{[\w-]+\}$/.test(value)) return names[value.slice(1, -1)];
  return value.replace(/\{\{([\w-]+)\}\}|\{([\w-]+)\}/g, (all, literal, name, offset) =>
    literal ? "{" + literal + "}" : offset === 0 ? names[name] : escape(names[name]),
  );
}

function createBody({ json, form, multipart, body }) {
  if (json !== undefined) return JSON.stringify(fill(json));
  if (form === undefined && multipart === undefined) return fill(body);
  const data = form === undefined ? new FormData() : new URLSearchParams();
  for (const [name, values] of [fill(form ?? multipart)].flat().flatMap(Object.entries))
    for (const value of [values].flat()) {
      if (value?.filename === undefined) data.append(name, value);
      else data.append(name, new Blob([value.content ?? Buffer.from(value.base64, "base64")], value), value.filename);
    }
  return data;
}

async function send(step, server) {
  if (step.sql !== undefined) return "not sent; run it yourself, before this script: " + step.sql;
  const [, method, template] = /^\s*(\S+)\s+(.*)$/.exec(step.request);
  // A URL of the simulation keeps only its path: nothing goes to any other server.
  const path = fill(template, encodeURIComponent).replace(/^https?:\/\/[^/]+/, "");
  const jar = (cookies[fill(step.user ?? "")] ??= {});
  const headers = new Headers(fill(step.headers ?? {}));
  if (step.json !== undefined && !headers.has("content-type")) headers.set("content-type", "application/json");
  for (const [name, value] of Object.entries(jar)) headers.append("cookie", name + "=" + value);
  const url = server.replace(/\/$/, "") + path.replace(/^\/?/, "/");
  const response = await fetch(url, { method, headers, body: createBody(step), redirect: "manual" });
  const text = await response.text();
  for (const [, name, value] of response.headers.getSetCookie().map((line) => /^([^=]*)=?([^;]*)/.exec(line)))
    if (value === "") delete jar[name];
    else jar[name] = value;
  const answer = { status: response.status, text, headers: Object.fromEntries(response.headers) };
  answer.cookies = Object.fromEntries(Object.entries(jar).map(([name, value]) => [name, decodeURIComponent(value)]));
  answer.form = Object.fromEntries(new URLSearchParams(text));
  try {
    answer.json = JSON.parse(text);
  } catch {
    // The answer is no JSON.
  }
  for (const [name, place] of Object.entries(step.keep ?? {}))
    names[name] = place.match(/[^.[\]]+/g).reduce((part, key) => part?.[key], answer) ?? names[name];
  return method + " " + path + " -> " + response.status + " " + text.replace(/\s+/g, " ").slice(0, 300);
}

async function main() {
  const rest = () => new Promise((resolve) => setTimeout(resolve, 200));
  for (const step of before) {
    console.log("   " + (await send(step, first)));
    await rest();
  }
  // Two open connections let the requests start together.
  await Promise.all([first, second].map((url) => fetch(url, { method: "HEAD", redirect: "manual" })));
  const answers = await Promise.all([send(atOnce[0], first), send(atOnce[1], second)]);
  console.log("at once:\nA  " + answers[0] + "\nB  " + answers[1]);
  for (const step of after) {
    await rest();
    console.log("   " + (await send(step, first)));
  }
}

main().catch((error) => {
  console.error("A request failed: " + (error.cause?.message || error.cause?.code || error.message));
  process.exit(2);
});
`;
