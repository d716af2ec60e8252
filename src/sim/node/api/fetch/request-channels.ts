// What undici publishes about a request on `node:diagnostics_channel`. Tracing libraries subscribe, and add their headers.

import { channel } from "node:diagnostics_channel";
import type { RequestHandler } from "./request-handler.ts";
import type { Sent } from "./request-writer.ts";

const CHANNELS = {
  create: channel("undici:request:create"),
  headers: channel("undici:request:headers"),
  trailers: channel("undici:request:trailers"),
  error: channel("undici:request:error"),
};
const ALL = Object.values(CHANNELS);

interface Dispatched {
  readonly sent: Sent;
  readonly handler: RequestHandler;
}

/** @returns the request with the headers that subscribers have added, and a handler that publishes its course. */
export function publishRequest(sent: Sent, handler: RequestHandler): Dispatched {
  if (!ALL.some(({ hasSubscribers }) => hasSubscribers)) return { sent, handler };
  const request = {
    origin: String(sent.origin),
    method: sent.method,
    path: sent.path,
    completed: false,
    headers: Object.entries(sent.headers).flat(),
    addHeader(name: string, value: string): object {
      this.headers.push(name, value);
      return this;
    },
  };
  CHANNELS.create.publish({ request });
  const headers: Record<string, string> = {};
  for (let i = 0; i < request.headers.length; i += 2) {
    const [name = "", value = ""] = request.headers.slice(i, i + 2);
    headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
  }
  const publishing: RequestHandler = {
    ...handler,
    onHead(head) {
      const bytes = head.rawHeaders.map((text) => Buffer.from(text, "latin1"));
      CHANNELS.headers.publish({
        request,
        response: { statusCode: head.status, headers: bytes, statusText: head.reason },
      });
      handler.onHead(head);
    },
    onEnd() {
      request.completed = true;
      CHANNELS.trailers.publish({ request, trailers: [] });
      handler.onEnd();
    },
    onError(error) {
      CHANNELS.error.publish({ request, error });
      handler.onError(error);
    },
  };
  return { sent: { ...sent, headers }, handler: publishing };
}
