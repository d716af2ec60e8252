import { once } from "node:events";
import type { IncomingMessage, Server } from "node:http";
import type { AddressInfo } from "node:net";

/** Where a server listens: `http://127.0.0.1:8000`, and its port. */
export function addressOf(server: Server): { readonly url: string; readonly port: number } {
  const { address, port } = server.address() as AddressInfo;
  return { url: `http://${address.includes(":") ? `[${address}]` : address}:${String(port)}`, port };
}

/** Has a server listen: on any free port of this machine alone, where nothing else is said. */
export async function listen(
  server: Server,
  { port = 0, host = "127.0.0.1" }: { readonly port?: number; readonly host?: string },
): Promise<void> {
  server.listen(port, host);
  await once(server, "listening");
}

/** An answer that refuses a request: its status, a code for programs and a sentence for people. */
export class HttpRefusal extends Error {
  readonly status: number;
  readonly code: string;
  readonly headers: Readonly<Record<string, string>>;
  constructor(status: number, code: string, reason: string, headers: Readonly<Record<string, string>> = {}) {
    super(reason);
    this.status = status;
    this.code = code;
    this.headers = headers;
  }
}

/** Reads a body as text. @throws {HttpRefusal} for one that is too large, or no UTF-8. */
export async function readText(request: IncomingMessage, bytesMax: number): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    // Read to its end all the same, so that the client receives the answer; of a body that never ends, no more than
    // this.
    if (size > 64 * bytesMax) break;
    if (size <= bytesMax) chunks.push(chunk);
  }
  if (size > bytesMax)
    throw new HttpRefusal(413, "TOO_LARGE", `The body has more than ${String(bytesMax)} bytes.`, {
      Connection: "close",
    });
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(Buffer.concat(chunks));
  } catch {
    throw new HttpRefusal(400, "NO_UTF8", "The body is no text in UTF-8.");
  }
}

/** The header `Idempotency-Key`, bare or in the quotes of the IETF's draft (an RFC 8941 string); `""` without one. */
export function readIdempotencyKey({ headers }: IncomingMessage): string {
  const value = headers["idempotency-key"];
  if (typeof value !== "string") return "";
  const quoted = /^"((?:[^"\\]|\\["\\])*)"$/.exec(value)?.[1];
  return quoted?.replaceAll(/\\(.)/g, "$1") ?? value;
}
