// Reads the HTTP Archive that a browser or a proxy saved: http://www.softwareishard.com/blog/har-12-spec/
import { readFileSync } from "node:fs";
import { z } from "zod";
import { decodeText } from "../../lab/scenario/decode-text.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { shellWord } from "../../results/replay-line.ts";
import { isFile } from "../init/files.ts";
import { BODY_MAX, isLoopback, type Exchange } from "./events.ts";
import { isLatin1 } from "./parse-request.ts";

const pairs = z.array(z.object({ name: z.string(), value: z.string().default("") })).default([]);
const fieldSchema = z.object({
  name: z.string(),
  value: z.string().default(""),
  fileName: z.string().optional(),
  contentType: z.string().optional(),
});
const entrySchema = z.object({
  startedDateTime: z.string().refine((text) => !Number.isNaN(Date.parse(text))),
  time: z.number().nullish(),
  _resourceType: z.string().nullish(),
  request: z.object({
    method: z.string(),
    url: z.string(),
    headers: pairs,
    cookies: pairs,
    postData: z
      .object({
        mimeType: z.string().default(""),
        text: z.string().optional(),
        params: z.array(fieldSchema).default([]),
      })
      .nullish(),
  }),
  response: z.object({
    status: z.number(),
    headers: pairs,
    cookies: pairs,
    content: z
      .object({ mimeType: z.string().nullish(), text: z.string().nullish(), encoding: z.string().nullish() })
      .default({}),
  }),
});
const harSchema = z.object({ log: z.object({ entries: z.array(entrySchema) }) });

type Entry = z.output<typeof entrySchema>;

const ASSET_TYPE =
  /^(image|font|audio|video)\b|css|javascript|wasm|^(script|stylesheet|media|manifest|websocket|eventsource|ping)$/;
const ASSET_PATH = /\.(m?js|css|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf|mp4|wasm)$/i;

const BOUNDARY = "faultline-har-boundary";

export interface Archive {
  /** The requests to the service. */
  readonly exchanges: readonly Exchange[];
  /** The other hosts. */
  readonly others: readonly string[];
}

/**
 * Reads the requests to one host, without assets and preflights.
 *
 * @param host  The service; default the local host, or else any, with the most requests for data.
 */
export function readHar(path: string, host: string | undefined): Archive {
  const entries = parseHar(path).filter(
    ({ request: { method, url }, response: { status, content }, _resourceType: type }) => {
      if (!/^https?:/.test(url) || !URL.canParse(url) || status < 200 || method === "OPTIONS") return false;
      return (
        method !== "GET" ||
        !(ASSET_PATH.test(new URL(url).pathname) || [type, content.mimeType].some((one) => ASSET_TYPE.test(one ?? "")))
      );
    },
  );
  const scores = new Map<string, number>();
  for (const { request, response } of entries) {
    const url = new URL(request.url);
    const isForData = request.method !== "GET" || response.content.mimeType?.includes("json") === true;
    scores.set(url.host, (scores.get(url.host) ?? 0) + (isForData ? 10 : 1) * (isLoopback(url.hostname) ? 1_000 : 1));
  }
  const hosts = [...scores].sort((a, b) => b[1] - a[1]).map(([name]) => name);
  const chosen = host === undefined ? hosts[0] : hosts.find((name) => name === host || name.startsWith(`${host}:`));
  if (host !== undefined && chosen === undefined)
    throw new ScenarioError({
      code: "RECORD",
      file: path,
      message: "No request has this host.",
      expected: `one of ${hosts.join(", ")}`,
      got: host,
    });
  const exchanges = entries.filter(({ request }) => new URL(request.url).host === chosen).map(toExchange);
  return { exchanges, others: hosts.filter((name) => name !== chosen) };
}

function parseHar(path: string): Entry[] {
  const refuse = (message: string): ScenarioError =>
    new ScenarioError({
      code: "RECORD",
      file: path,
      message,
      expected: "a HAR file, as the network panel of a browser saves it",
    });
  if (!isFile(path)) throw refuse("File not found.");
  const text = decodeText(readFileSync(path), path, "CONFIG");
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw refuse("The file is not JSON.");
  }
  const { openapi, swagger, item } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (item !== undefined)
    throw refuse(`This is a Postman collection. Record it with: faultline record -- npx newman run ${shellWord(path)}`);
  if ((openapi ?? swagger) !== undefined)
    throw refuse(
      "This is an OpenAPI document, which has no requests. Record your tests, a browser or a Postman collection.",
    );
  const { data, error } = harSchema.safeParse(value);
  if (data === undefined) throw refuse(`Invalid "${error.issues[0]?.path.join(".") ?? ""}".`);
  return data.log.entries;
}

function toExchange({ startedDateTime, time, request, response }: Entry): Exchange {
  const toHeaders = (list: Entry["request"]["headers"]): Record<string, string> =>
    Object.fromEntries(list.map(({ name, value }) => [name.toLowerCase(), value]));
  const formatCookie = ({ name, value }: { name: string; value: string }): string => `${name}=${value}`;
  const { type, bytes } = readPostData(request.postData);
  const { text: content, encoding } = response.content;
  // HTTP/2 has a header for each cookie, and some browsers join the lines of Set-Cookie.
  const sent = request.headers.filter(({ name }) => /^cookie$/i.test(name)).map(({ value }) => value);
  const cookie = (sent.length > 0 ? sent : request.cookies.map(formatCookie)).join("; ");
  const set = response.headers
    .filter(({ name }) => /^set-cookie$/i.test(name))
    .flatMap(({ value }) => value.split("\n"));
  const { "set-cookie": _, ...answerHeaders } = toHeaders(response.headers);
  const start = Date.parse(startedDateTime);
  return {
    start,
    end: start + (time ?? 0),
    method: request.method.toUpperCase(),
    url: request.url,
    headers: {
      ...toHeaders(request.headers),
      ...(type !== "" && { "content-type": type }),
      ...(cookie !== "" && { cookie }),
    },
    body: bytes.length > BODY_MAX ? undefined : bytes.toString("latin1"),
    // The simulated client has no cache.
    status: response.status === 304 ? 200 : response.status,
    answerHeaders,
    cookies: set.length > 0 ? set : response.cookies.map(formatCookie),
    answer: encoding === "base64" ? Buffer.from(content ?? "", "base64").toString() : (content ?? ""),
  };
}

/** An archive has a body as decoded text, or as the fields of a form. */
function readPostData(postData: Entry["request"]["postData"]): { readonly type: string; readonly bytes: Buffer } {
  const { mimeType: type = "", params = [], text } = postData ?? {};
  if (text !== undefined) return { type, bytes: Buffer.from(text, isLatin1(type) ? "latin1" : "utf8") };
  if (!/^multipart\//i.test(type)) {
    const form = new URLSearchParams(params.map(({ name, value }): [string, string] => [name, value]));
    return { type, bytes: Buffer.from(String(form)) };
  }
  const parts = params.map(({ name, value, fileName, contentType }) => {
    const file = fileName === undefined ? "" : `; filename="${fileName}"`;
    const ownType = contentType === undefined ? "" : `\r\nContent-Type: ${contentType}`;
    return `--${BOUNDARY}\r\nContent-Disposition: form-data; name="${name}"${file}${ownType}\r\n\r\n${value}\r\n`;
  });
  return { type: `multipart/form-data; boundary=${BOUNDARY}`, bytes: Buffer.from(`${parts.join("")}--${BOUNDARY}--`) };
}
