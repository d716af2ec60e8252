import { z } from "zod";
import { count, ms } from "../../../lab/pack/program.ts";
import { HTTP_PORTS, portSchema } from "../stub/routes.ts";
import { formatMilliseconds } from "../../../text/units.ts";

/** A server announced that it closes idle connections before the balancer gives them up. */
export const IDLE_POINT = "balancer.idle";
export const BALANCER_DEFAULTS = { intervalMs: 1_000, delayMs: 1_000, timeoutMs: 60_000, retries: 0, idleMs: 4_000 };
const UPSTREAM = /^(?:http:\/\/)?([\w.-]+)(?::(\d{1,5}))?\/?$/;

/** Host and port of `to`. */
export function parseUpstream(to: string): { readonly host: string; readonly port: number | undefined } | undefined {
  const [, host, port] = UPSTREAM.exec(to) ?? [];
  if (host === undefined || (port !== undefined && !portSchema.safeParse(Number(port)).success)) return undefined;
  return { host, port: port === undefined ? undefined : Number(port) };
}

export const balancerConfig = z.strictObject({
  to: z
    .string({ error: "a group and its port, such as api:3000" })
    .refine((to) => parseUpstream(to) !== undefined, { error: "a group and its port, such as api:3000" })
    .meta({
      names: "host",
      description:
        "The group of servers and their port, such as api:3000. Without a port, they are reached at `port`, or at 80.",
    }),
  port: portSchema.optional().describe(`Its own port. Default ${HTTP_PORTS.join(", ")} and the port of the servers.`),
  health: z
    .string()
    .regex(/^\/[!-~]*$/, { error: "a path, such as /health" })
    .optional()
    .describe("Path that must answer GET with a status below 400. Default: the port must accept a connection."),
  intervalMs: ms()
    .optional()
    .describe(
      `Time between two health checks of a server. Default ${formatMilliseconds(BALANCER_DEFAULTS.intervalMs)}.`,
    ),
  delayMs: ms(0)
    .optional()
    .describe(
      `Time from a check with a new result until the routing changes. Default ${formatMilliseconds(BALANCER_DEFAULTS.delayMs)}.`,
    ),
  timeoutMs: ms()
    .optional()
    .describe(
      `Time limit for the headers of a server's response, after which the balancer answers 504. Default ${formatMilliseconds(BALANCER_DEFAULTS.timeoutMs)}.`,
    ),
  retries: count(0)
    .optional()
    .describe(
      `Number of other servers to try if a request did not reach its server. Default ${BALANCER_DEFAULTS.retries}.`,
    ),
  idleMs: ms(0)
    .optional()
    .describe(
      `Time for which the balancer reuses an idle connection, whatever the server announces. If the server closes one just then, the request gets a 502. By default, the balancer gives a connection up after ${formatMilliseconds(BALANCER_DEFAULTS.idleMs)} at most, and sends such a request again.`,
    ),
});

export type BalancerConfig = z.infer<typeof balancerConfig>;
