// Bytes on a simulated connection are latin1 text, one character a byte.
import { tcp, type TcpStack } from "../../sim/tcp/tcp-stack.ts";
import { FaultlineError } from "../../ports/errors.ts";
import type { Machine } from "../../ports/machine.ts";
import type { NodeEnv } from "../../ports/node.ts";

export type HeaderList = readonly (readonly [name: string, value: string])[];

/** Reason phrases of common statuses. HTTP permits an empty one. */
const REASONS: Readonly<Record<number, string>> = {
  100: "Continue",
  200: "OK",
  201: "Created",
  202: "Accepted",
  204: "No Content",
  301: "Moved Permanently",
  302: "Found",
  304: "Not Modified",
  400: "Bad Request",
  401: "Unauthorized",
  402: "Payment Required",
  403: "Forbidden",
  404: "Not Found",
  409: "Conflict",
  422: "Unprocessable Entity",
  429: "Too Many Requests",
  500: "Internal Server Error",
  502: "Bad Gateway",
  503: "Service Unavailable",
  504: "Gateway Timeout",
};

export function formatHead(startLine: string, headers: HeaderList): string {
  let head = `${startLine}\r\n`;
  for (const [name, value] of headers) head += `${name}: ${value}\r\n`;
  return `${head}\r\n`;
}

export function formatStatusLine(status: number, reason = REASONS[status] ?? ""): string {
  return `HTTP/1.1 ${status} ${reason}`;
}

/** True if the response to this request carries no body, whatever its headers say. */
export function hasNoBody(method: string, status: number): boolean {
  return method === "HEAD" || status === 204 || status === 304;
}

export function requireMachine({ id, machine }: NodeEnv): Machine {
  if (machine !== undefined) return machine;
  throw new FaultlineError("NO_MACHINE", `"${id}" has no machine that could open a connection.`, { node: id });
}

export function openTcp(env: NodeEnv): TcpStack {
  return requireMachine(env).service(tcp);
}
