// Steps as scenarios write them, and their validation.
import { z } from "zod";
import type { NamedHost } from "../../../lab/scenario/check-stack.ts";
import { durationSchema } from "../../../sim/faults/units.ts";
import { nearest } from "../../../trace/nearest.ts";
import type { Plain } from "../../../trace/plain.ts";
import { isJsonPath, isPath, PATH_TEXT, selectJson } from "../content.ts";
import {
  hasGenerator,
  headersSchema,
  isObject,
  reportTo,
  validateHeaders,
  validateValue,
  valueSchema,
  type Names,
  type Path,
  type Report,
} from "../values.ts";
import { listKeptNames } from "./step-names.ts";
import { parseHttpUrl } from "./user-agent.ts";

export const METHODS = ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"];
const BUILT_IN_NAMES = ["client", "n", "uuid", "key"];
const SETUP_NAMES = ["uuid", "key"];
const REQUEST_TEXT = 'a method and a path, such as "POST /orders"';
const STATUS_TEXT = "a status, such as 201 or 2xx, or a list of them";

/** A duration that stays text, so that fields are the same before and after validation. */
export const durationText = (min = 0): z.ZodType<string, string> => {
  const duration = durationSchema({ min });
  return duration.in.superRefine((text, context) => {
    for (const { message } of duration.safeParse(text).error?.issues ?? [])
      context.addIssue({ code: "custom", message, params: { code: "SCENARIO_DURATION" } });
  });
};

const statusSchema = z.union(
  [z.int().min(100).max(599), z.string().regex(/^[1-5](xx|\d\d)$/, { error: STATUS_TEXT })],
  { error: STATUS_TEXT },
);

const requestFields = {
  request: z.string({ error: REQUEST_TEXT }).describe("Method, and a path or URL: POST /orders."),
  json: valueSchema.optional().describe("Body, sent as JSON."),
  body: z.string().optional().describe("Body, sent as text."),
  headers: headersSchema.optional().describe("Headers of the request."),
  timeout: durationText(1_000).optional().describe("Time limit of each attempt. Default 10s."),
  retries: z.int().min(0).max(100).optional().describe("Further attempts after no answer or a 5xx. Default 0."),
  expect: z
    .union([statusSchema, z.array(statusSchema).min(1)], { error: STATUS_TEXT })
    .optional()
    .describe("Permitted statuses, such as 201, 2xx or [200, 404]."),
};

const historySchema = z.strictObject(
  {
    read: valueSchema.optional().describe("Key that the request reads."),
    write: valueSchema.optional().describe("Key that the request writes."),
    value: valueSchema.describe("The value. A path names a part of the response of a read, or of the json of a write."),
  },
  { error: 'a read or a write, such as { read: "{key}", value: json.balance }' },
);

const stepSchema = z.strictObject(
  {
    ...requestFields,
    user: z
      .string({ error: "a name, such as ann" })
      .min(1)
      .optional()
      .describe("Sends and stores the cookies of this user, apart from those of other steps."),
    keep: z
      .record(z.string().regex(/^[A-Za-z_][\w-]*$/, { error: "a name, such as order" }), valueSchema)
      .optional()
      .describe(
        "Names for the rest of the round: a path in the response, or a value that is drawn before the request.",
      ),
    as: historySchema.optional().describe("Records the request as a read or write of a key."),
  },
  { error: "a step, such as { request: GET /health }" },
);

export type RequestSpec = z.infer<z.ZodObject<typeof requestFields>>;
export type Step = z.infer<typeof stepSchema>;

const stepsSchema = z.array(stepSchema, { error: "a list of steps, such as [{ request: GET /health }]" }).min(1);

export const workloadFields = z
  .strictObject({
    setup: stepsSchema
      .optional()
      .describe("Requests that are sent once, before any round. All clients get their kept names and their cookies."),
    steps: stepsSchema.describe("Requests of one round, in order."),
    rounds: z.int().min(1).max(1_000_000).optional().describe("Number of rounds after which each client ends."),
    settle: durationText()
      .optional()
      .describe("Time after a fault in which `expect` still ignores a 5xx or a missing answer. Default 5s."),
  })
  .superRefine(({ setup = [], steps }, context) => {
    const report = reportTo(context);
    validateSteps(setup, SETUP_NAMES, (path, expected) => report(["setup", ...path], expected));
    const names = [...new Set([...BUILT_IN_NAMES, ...listKeptNames(setup)])];
    validateSteps(steps, names, (path, expected) => report(["steps", ...path], expected));
  });

export type WorkloadFields = z.infer<typeof workloadFields>;

export const finalFields = z
  .strictObject({
    ...requestFields,
    equals: valueSchema
      .optional()
      .describe("For `request`: the expected body, or expected values by their paths, such as { json.count: 0 }."),
  })
  .superRefine((entry, context) => {
    const report = reportTo(context);
    validateRequest(entry, { list: ["uuid"] }, report);
    const keys = isObject(entry.equals) ? Object.keys(entry.equals) : [];
    if (keys.some(isPartPath))
      for (const key of keys)
        if (!isPath(key)) report(["equals", key], `${PATH_TEXT} as the key, like those beside it`);
  });

/** True for a key of `equals` that names a part of the response. `status` alone may be a key of the body. */
export function isPartPath(key: string): boolean {
  return /^(json|headers)[.[]/.test(key);
}

export function splitRequest(request: string): { readonly method: string; readonly url: string } {
  const [, method = "", url = ""] = /^\s*(\S*)\s*(.*?)\s*$/s.exec(request) ?? [];
  return { method, url };
}

/** The host of a request, if it is known before the run. */
export function findHosts(request: unknown, path: Path): NamedHost[] {
  const { url } = splitRequest(String(request));
  if (url.startsWith("/")) return [{ path, host: undefined }];
  const host = parseHttpUrl(url)?.hostname;
  return host === undefined || host.includes("{") ? [] : [{ path, host }];
}

function validateSteps(steps: readonly Step[], known: readonly string[], reportAll: Report): void {
  const list = [...known];
  steps.forEach((step, i) => {
    const report: Report = (path, expected) => reportAll([i, ...path], expected);
    const kept = Object.entries(step.keep ?? {});
    const drawn = kept.filter(([, value]) => !isPath(value));
    for (const [name, value] of drawn) {
      if (typeof value === "string" && !value.includes("{")) report(["keep", name], PATH_TEXT);
      else validateValue(value, ["keep", name], { list }, report);
    }
    const add = (entries: typeof kept): void => {
      for (const [name] of entries) if (!list.includes(name)) list.push(name);
    };
    add(drawn);
    validateRequest(step, { list }, report);
    validateValue(step.user, ["user"], { list }, report);
    validateHistory(step, { list }, report);
    add(kept);
  });
}

function validateRequest({ request, json, body, headers }: RequestSpec, names: Names, report: Report): void {
  const { method, url } = splitRequest(request);
  const near = nearest(method, METHODS);
  if (url === "") report(["request"], REQUEST_TEXT);
  else if (!METHODS.includes(method))
    report(
      ["request"],
      `one of the methods ${METHODS.join(", ")}${near === undefined ? "" : `; did you mean ${near}?`}`,
    );
  else if (!/^[/{]/.test(url) && parseHttpUrl(url.replace(/\{[^}]*\}/g, "1")) === undefined)
    report(["request"], `a path that begins with "/", or a URL that begins with http:// or https://`);
  else if (/\/:[A-Za-z]|\$\{/.test(url)) report(["request"], 'names in braces alone, such as "GET /orders/{order}"');
  else validateValue(url, ["request"], names, report);
  if (json !== undefined && body !== undefined) report(["body"], "json or body, not both");
  validateValue(json, ["json"], names, report);
  validateValue(body, ["body"], names, report);
  validateHeaders(headers, ["headers"], names, report);
}

function validateHistory({ as, json }: Step, names: Names, report: Report): void {
  if (as === undefined) return;
  if ((as.read === undefined) === (as.write === undefined)) {
    report(["as"], "either read or write");
    return;
  }
  // The history must hold what was sent.
  const validateSent = (key: string, value: Plain | undefined): void => {
    const path = ["as", key];
    if (isJsonPath(value)) {
      if (!isSent(json, value)) report(path, "a path that the json of this step has");
    } else if (value !== undefined && hasGenerator(value))
      report(path, "a path into the json of this step, or a kept name; a second draw would differ from what is sent");
    else validateValue(value, path, names, report);
  };
  if (as.write === undefined) {
    validateSent("read", as.read);
    if (!isPath(as.value)) report(["as", "value"], PATH_TEXT);
    return;
  }
  validateSent("write", as.write);
  validateSent("value", as.value);
}

/** True if the filled `json` can have this path. Placeholders and generators may produce any structure. */
function isSent(json: Plain | undefined, path: string): boolean {
  if (selectJson(json, path) !== undefined) return true;
  const parent = path.replace(/(\.[^.[\]]+|\[\d+\])$/, "");
  if (parent === path) return false;
  const value = selectJson(json, parent);
  if (value === undefined) return isSent(json, parent);
  return typeof value === "string" ? /^\{.*\}$/.test(value) : isObject(value) && "oneOf" in value;
}
