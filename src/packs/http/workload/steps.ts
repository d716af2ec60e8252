// Steps as scenarios write them, and their validation.
import { z } from "zod";
import type { NamedHost } from "../../../lab/scenario/check-stack.ts";
import { durationSchema } from "../../../sim/faults/units.ts";
import { nearest } from "../../../text/nearest.ts";
import { isRecord, type Plain } from "../../../data/plain.ts";
import { formatMilliseconds, parseDuration } from "../../../text/units.ts";
import { writeOnceKeysField } from "../../workloads/fields.ts";
import { isJsonPath, isPath, isRowPath, PATH_TEXT, selectJson } from "../content.ts";
import {
  hasGenerator,
  headersSchema,
  reportTo,
  toText,
  validateHeaders,
  validateValue,
  valueSchema,
  type Names,
  type Path,
  type PlainObject,
  type Report,
} from "../values.ts";
import { FILE_KEYS, isFile } from "./body.ts";
import { isPartPath } from "./equals.ts";
import { parseDatabaseUrl, toStep } from "./sql-step.ts";
import { findRegisterProblem } from "./register-steps.ts";
import { listKeptNames } from "./step-names.ts";
import { parseHttpUrl } from "./user-agent.ts";
import { COLLISIONS } from "./collisions.ts";
import { interruptFields, overlapFields } from "../../../lab/scenario/list-rules.ts";

export const METHODS = ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"];
const BUILT_IN_NAMES = ["client", "n", "uuid", "key"];
const SETUP_NAMES = ["uuid", "key"];
const REQUEST_TEXT = 'a method and a path, such as "POST /orders"';
const DATABASE_TEXT =
  "the address of a node with PostgreSQL, MySQL or MariaDB, such as postgres://postgres@db/shop or mysql://root@db/shop";
const UNTIL_TEXT = "a status, such as 200, or values by their paths, such as { json.state: done }";
/** Longest wait of a step with `until`. The run waits two minutes for a round that began in time. */
export const WAIT_MAX_MS = 100_000;
export const TIMEOUT_MS = 10_000;
export const WITHIN_MS = 30_000;
export const SETTLE_MS = 5_000;
/** The pause between two attempts, which doubles. */
export const BACKOFF_MS = { first: 100, max: 2_000 };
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

const statusesSchema = z.union([statusSchema, z.array(statusSchema).min(1)], { error: STATUS_TEXT });
const fieldsSchema = z.record(z.string(), valueSchema);
const formSchema = z.union([fieldsSchema, z.array(fieldsSchema)], {
  error: "values by their names, such as { name: ann }",
});

const requestFields = {
  request: z
    .string({ error: REQUEST_TEXT })
    .describe("The method, followed by a path on `target` or by a whole URL, such as `POST /orders`."),
  json: valueSchema.optional().describe("Body, sent as JSON."),
  body: z.string().optional().describe("Body, sent as text."),
  form: formSchema.optional().describe("Body, sent as application/x-www-form-urlencoded."),
  multipart: formSchema
    .optional()
    .describe(
      "Body, sent as multipart/form-data. A file is `{ filename, type, content }`, or has `base64` in place of `content`.",
    ),
  headers: headersSchema.optional().describe("Headers of the request."),
  user: z
    .string({ error: "a name, such as ann" })
    .min(1)
    .optional()
    .describe("Name of the user whose cookies the request sends and stores. Each user has separate cookies."),
  timeout: durationText(1_000)
    .optional()
    .describe(`Time limit of each attempt. Default ${formatMilliseconds(TIMEOUT_MS)}.`),
  retries: z
    .int()
    .min(0)
    .max(100)
    .optional()
    .describe(
      `Number of times that the same request is sent again after a 5xx or no answer; by default it is not. The pause between attempts doubles from ${formatMilliseconds(BACKOFF_MS.first)} up to ${formatMilliseconds(BACKOFF_MS.max)}.`,
    ),
  expect: statusesSchema.optional().describe("The statuses that are correct, such as `201`, `2xx` or `[200, 404]`."),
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
    until: z
      .union([statusesSchema, z.record(z.string(), valueSchema)], { error: UNTIL_TEXT })
      .optional()
      .describe("Repeats the request until it has this status, or these values: `{ json.state: done }`."),
    within: durationText(1_000)
      .optional()
      .describe(`Time without a fault after which \`until\` gives up. Default ${formatMilliseconds(WITHIN_MS)}.`),
    keep: z
      .record(z.string().regex(/^[A-Za-z_][\w-]*$/, { error: "a name, such as order" }), valueSchema)
      .optional()
      .describe(
        "Values to remember for the rest of the round, by name: a path in the response, or a value that is drawn before the request.",
      ),
    reads: z
      .boolean()
      .optional()
      .describe(
        "True if the request only reads, as a POST of JSON-RPC may. Default: for a GET, and a query of GraphQL.",
      ),
    audit: z
      .boolean()
      .optional()
      .describe(
        "False leaves the step out of [the audit of data](what-a-pass-means.md), as for a list that hides old entries.",
      ),
    as: historySchema
      .optional()
      .describe("Marks the request as a read or a write of a key, so that the rules about consistency check it."),
  },
  { error: "a step, such as { request: GET /health }" },
);

const writtenSchema = stepSchema.extend({
  request: requestFields.request.optional(),
  sql: z.string().min(1).optional().describe("In place of `request`: a statement for the workload's `database`."),
});

export type RequestSpec = z.infer<z.ZodObject<typeof requestFields>>;
/** A step with its name. One with `sql` receives it from `toStep`. */
export type Step = z.infer<typeof stepSchema> & Pick<WrittenStep, "sql">;
export type WrittenStep = z.infer<typeof writtenSchema>;
export type Repeatable = RequestSpec & Pick<Step, "until" | "within">;
export type Statuses = z.infer<typeof statusesSchema>;

const STEPS_TEXT = "a list of steps, such as [{ request: GET /health }]";
const stepsSchema = z.array(writtenSchema, { error: STEPS_TEXT }).min(1);

const overlapSchema = z.strictObject({
  overlap: z
    .array(stepSchema, { error: "two steps" })
    .length(2, { error: "two steps" })
    .describe("Two requests at once. The run is compared with both of their orders."),
  ...overlapFields,
});
const interruptSchema = z
  .strictObject({
    interrupt: stepSchema.describe(
      "A request that a fault interrupts. The run is compared with runs without the fault.",
    ),
    ...interruptFields,
  })
  .refine(({ before, after }) => (before === undefined) !== (after === undefined), { error: "either before or after" });
const roundSchema = z.array(z.union([writtenSchema, overlapSchema, interruptSchema]), { error: STEPS_TEXT }).min(1);

export type RoundStep = z.infer<typeof roundSchema>[number];

/** The steps that send a request, each with its path in the list. */
export function listRequestSteps(steps: readonly RoundStep[]): (readonly [Path, WrittenStep])[] {
  return steps.flatMap((step, i): (readonly [Path, WrittenStep])[] => {
    if ("overlap" in step) return step.overlap.map((one, k) => [[i, "overlap", k], one]);
    return "interrupt" in step ? [[[i, "interrupt"], step.interrupt]] : [[[i], step]];
  });
}

export const workloadFields = z
  .strictObject({
    setup: stepsSchema
      .optional()
      .describe("Requests that are sent once, before any round. All clients get their kept names and their cookies."),
    steps: roundSchema.describe("Requests of one round, in order."),
    database: z
      .string()
      .refine((text) => parseDatabaseUrl(text) !== undefined, { error: DATABASE_TEXT })
      .optional()
      .describe("The server for steps with `sql`, such as postgres://postgres@db/shop or mysql://root@db/shop."),
    mayEndEarly: z
      .boolean()
      .optional()
      .describe("The run can pass although a fault ends a round and no later round succeeds."),
    keepGoing: z.boolean().optional().describe("A step that fails does not end its round."),
    laterSteps: z
      .enum(["send", "skip"])
      .optional()
      .describe(
        "What happens to the rest of a round after a step has failed under a fault. With `send`, a read may use the values of the last good round, a write that needs a value of the failed step is left out, and a wrong answer is no failure. Default: `send` in incidents, and otherwise `skip`.",
      ),
    rounds: z.int().min(1).max(1_000_000).optional().describe("Number of rounds after which each client ends."),
    collide: z
      .enum(COLLISIONS)
      .optional()
      .describe(
        "Clients wait for each other and send at the same moment. They send the same step (`same-step`), also with the same key and drawn values (`same-values`), or neighbouring steps on one key (`neighbours`).",
      ),
    generator: z
      .literal("register")
      .optional()
      .describe(
        "Sends the steps with `as` as the reads and writes of the workload `register`, with its clients and final reads, and not in rounds.",
      ),
    writeOnceKeys: writeOnceKeysField,
    inTurn: z.boolean().optional().describe("With `collide`: send the same requests one after another."),
    settle: durationText()
      .optional()
      .describe(
        "Time after a fault in which `expect` still ignores a 5xx or a missing answer. Default: until the outage ends.",
      ),
  })
  .superRefine((fields, context) => {
    const { setup = [], steps, database, generator } = fields;
    const report = reportTo(context);
    const misfit = generator && findRegisterProblem(fields);
    if (misfit !== undefined) report(["generator"], misfit);
    if (database === undefined && listRequestSteps([...setup, ...steps]).some(([, { sql }]) => sql !== undefined))
      report(["database"], DATABASE_TEXT);
    validateSteps(setup, SETUP_NAMES, (path, expected) => report(["setup", ...path], expected));
    const names = [...new Set([...BUILT_IN_NAMES, ...listKeptNames(setup)])];
    validateSteps(steps, names, (path, expected) => report(["steps", ...path], expected));
  });

export type WorkloadFields = z.infer<typeof workloadFields>;

/** One path, or one for each value of a row. */
export const columnsSchema = z.union([z.string(), z.array(z.string()).min(1)], {
  error: "a path, or a list of paths, such as [json.order, json.amount]",
});

export const finalFields = z.strictObject({
  ...requestFields,
  equals: valueSchema
    .optional()
    .describe("For `request`: the expected body, or expected values by their paths, such as { json.count: 0 }."),
  value: columnsSchema.optional().describe("For `request`: the paths of a row's values, such as json.orders[].id."),
});

export type FinalSpec = z.infer<typeof finalFields>;

/** @param workload  Keys of the workload whose `target` the entry uses. */
export function createFinalFields(workload: { readonly setup?: unknown } | undefined): z.ZodObject {
  const setup = stepsSchema.safeParse(workload?.setup).data ?? [];
  const list = workload === undefined ? ["uuid"] : [...SETUP_NAMES, ...listKeptNames(setup)];
  return finalFields.superRefine((entry, context) => {
    const report = reportTo(context);
    validateRequest(entry, { list }, report);
    const keys = isRecord(entry.equals) ? Object.keys(entry.equals) : [];
    if (keys.some(isPartPath)) validatePaths(keys, "equals", report);
    if (![entry.value ?? []].flat().every(isRowPath)) report(["value"], "paths, such as json.orders[].id");
  });
}

export function isStatuses(until: NonNullable<Step["until"]>): until is Statuses {
  return typeof until !== "object" || Array.isArray(until);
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

function validateSteps(steps: readonly RoundStep[], known: readonly string[], reportAll: Report): void {
  const list = [...known];
  listRequestSteps(steps).forEach(([place, written]) => {
    const step = toStep(written);
    const report: Report = (path, expected) => reportAll([...place, ...path], expected);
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
    if (written.sql !== undefined) validateStatement(written, { list }, report);
    else if (written.request === undefined) report(["request"], REQUEST_TEXT);
    else validateRequest(step, { list }, report);
    validateWaiting(step, report);
    validateHistory(step, { list }, report);
    add(kept);
  });
}

function validateStatement(step: WrittenStep, names: Names, report: Report): void {
  for (const key of Object.keys(step)) if (key !== "sql" && key !== "keep") report([key], "only keep beside sql");
  validateValue(step.sql, ["sql"], names, report);
}

function validatePaths(keys: readonly string[], key: string, report: Report): void {
  for (const one of keys) if (!isPath(one)) report([key, one], `${PATH_TEXT} as the key`);
}

function validateWaiting({ until, within, retries }: Step, report: Report): void {
  if (within !== undefined && until === undefined) report(["within"], "until beside it; timeout limits one attempt");
  if ((parseDuration(within ?? "") ?? 0) > WAIT_MAX_MS * 1_000)
    report(["within"], `at most ${WAIT_MAX_MS / 1_000}s; an entry of finally can wait longer`);
  if (until === undefined) return;
  if (retries !== undefined) report(["retries"], "until or retries, not both; until also repeats after a 5xx");
  if (isStatuses(until)) return;
  if (Object.keys(until).length === 0) report(["until"], UNTIL_TEXT);
  validatePaths(Object.keys(until), "until", report);
}

function validateBody(spec: RequestSpec, names: Names, report: Report): void {
  const [first, second] = (["json", "body", "form", "multipart"] as const).filter((key) => spec[key] !== undefined);
  if (second !== undefined) report([second], `${first ?? ""} or ${second}, not both`);
  if (first !== undefined) validateValue(spec[first], [first], names, report);
  if (spec.multipart === undefined) return;
  const type = Object.keys(spec.headers ?? {}).find((name) => name.toLowerCase() === "content-type");
  if (type !== undefined) report(["headers", type], "no such header beside multipart, which sets it with its boundary");
  const files = [spec.multipart]
    .flat()
    .flatMap(Object.values<Plain>)
    .flat()
    .filter(isFile)
    .filter(isRecord);
  const isValid = (file: PlainObject): boolean =>
    Object.keys(file).every((key) => FILE_KEYS.includes(key)) &&
    "content" in file !== "base64" in file &&
    /^([\w+/\s-]*[=\s]*|\{.*\})$/.test(toText(file["base64"]));
  if (!files.every(isValid))
    report(
      ["multipart"],
      "files such as { filename: a.txt, type: text/plain, content: hello }, or with base64 for content",
    );
}

function validateRequest(spec: RequestSpec, names: Names, report: Report): void {
  const { request, headers, user } = spec;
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
  validateBody(spec, names, report);
  validateValue(user, ["user"], names, report);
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
    if (typeof value === "string" && value.startsWith("form."))
      report(path, 'a kept name, such as "{amount}", that the form has too');
    else if (isJsonPath(value)) {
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
  return typeof value === "string" ? /^\{.*\}$/.test(value) : isRecord(value) && "oneOf" in value;
}
