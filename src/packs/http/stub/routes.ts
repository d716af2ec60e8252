// Routes of `http-stub` as scenarios write them, and the search for the route of a request.
import { z } from "zod";
import { byCodeUnit } from "../../../data/plain.ts";
import { isPath } from "../content.ts";
import { headersSchema, reportTo, sortedEntries, validateHeaders, validateValue, valueSchema } from "../values.ts";
import { durationText, METHODS, splitRequest } from "../workload/steps.ts";

const ROUTE_TEXT = 'a method and a path without a query, such as "POST /charges" or "GET /charges/:id"';

export const HTTP_PORTS: readonly number[] = [80, 443];
export const DEFAULT_STATUS = 200;

export const portSchema = z.int().min(1).max(65_535);
export const routeNameSchema = z.string().refine(isRouteName, { error: ROUTE_TEXT });

const routeSchema = z.strictObject({
  status: z
    .int()
    .min(200)
    .max(599)
    .optional()
    .describe(`Status of the answer. From 400 on, the request has no effect. Default ${DEFAULT_STATUS}.`),
  json: valueSchema.optional().describe("Body, sent as JSON."),
  body: z.string().optional().describe("Body, sent as text."),
  headers: headersSchema.optional().describe("Headers of the response."),
  takes: durationText()
    .optional()
    .describe(
      "Time until the answer is sent; by default it is sent at once. The request takes effect as soon as it arrives.",
    ),
  idempotencyKey: z
    .string()
    .regex(/^[\w-]+$/, { error: "the name of a header, such as Idempotency-Key" })
    .optional()
    .describe(
      "Name of a header. A request that repeats its value gets the first answer again and has no second effect, even after a restart of the stub.",
    ),
});

export type RouteSpec = z.infer<typeof routeSchema>;

export const stubConfig = z.strictObject({
  port: z
    .union([portSchema, z.array(portSchema).min(1)], { error: "a port, or a list of ports" })
    .optional()
    .describe(`Ports for HTTP and HTTPS. Default ${HTTP_PORTS.join(" and ")}.`),
  routes: z
    .record(z.string(), routeSchema)
    .superRefine((routes, context) => {
      const report = reportTo(context);
      for (const [name, { json, body, headers }] of Object.entries(routes)) {
        if (!isRouteName(name)) report([name], `${ROUTE_TEXT} as the key`);
        const parameters = listParameters(name);
        const accepts = (one: string): boolean => one.startsWith("query.") || (one !== "status" && isPath(one));
        const names = { list: ["n", "uuid", ...parameters], accepts };
        if (json !== undefined && body !== undefined) report([name, "body"], "json or body, not both");
        validateValue(json, [name, "json"], names, report);
        validateValue(body, [name, "body"], names, report);
        validateHeaders(headers, [name, "headers"], names, report);
      }
    })
    .optional()
    .describe("Responses by method and path. `:id` matches one segment of a path, and a final `*` any number."),
});

export type StubConfig = z.infer<typeof stubConfig>;

export interface Match {
  readonly name: string;
  readonly spec: RouteSpec;
  readonly parameters: ReadonlyMap<string, string>;
}

/** `id` for `GET /charges/:id`. */
export function listParameters(route: string): string[] {
  return splitPath(splitRequest(route).url).flatMap((part) => /^:(\w+)$/.exec(part)?.[1] ?? []);
}

function isRouteName(name: string): boolean {
  const { method, url } = splitRequest(name);
  return [...METHODS, "*"].includes(method) && /^\/[^\s?#{}*]*((?<=\/)\*)?$/.test(url);
}

function splitPath(path: string): string[] {
  return path.split("/").filter((part) => part !== "");
}

export class Router {
  readonly #routes;

  /** The order of the keys does not matter: text wins over `:id`, and `:id` over `*`. */
  constructor(routes: Readonly<Record<string, RouteSpec>>) {
    this.#routes = sortedEntries(routes)
      .map(([name, spec]) => {
        const { method, url } = splitRequest(name);
        const parts = splitPath(url);
        const ranks = parts.map((part) => (part === "*" ? "d" : part.startsWith(":") ? "c" : "b"));
        return { name, spec, method, parts, rank: `${ranks.join("")}a${method === "*" ? "b" : "a"}` };
      })
      .sort((a, b) => byCodeUnit(a.rank, b.rank));
  }

  find(method: string, path: string): Match | undefined {
    const given = splitPath(path).map(decodeSegment);
    for (const { name, spec, parts, method: own } of this.#routes) {
      if (own !== method && own !== "*") continue;
      const fixed = parts.at(-1) === "*" ? parts.slice(0, -1) : parts;
      if (fixed === parts ? given.length !== parts.length : given.length < fixed.length) continue;
      if (!fixed.every((part, i) => part.startsWith(":") || decodeSegment(part) === given[i])) continue;
      const parameters = fixed.flatMap((part, i) =>
        part.startsWith(":") ? [[part.slice(1), given[i] ?? ""] as const] : [],
      );
      return { name, spec, parameters: new Map(parameters) };
    }
    return method === "HEAD" ? this.find("GET", path) : undefined;
  }
}

function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
