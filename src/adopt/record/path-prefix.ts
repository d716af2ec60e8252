// An entry may mount its routes under a prefix that the tests' own app lacks, as NestJS's `setGlobalPrefix` in `main.ts` does.
import type { RecordedRequest } from "./recording.ts";

const PREFIX_CALL = /(?:setGlobalPrefix\(|prefix\s*[:=]|\.use\()\s*["'`]([\w/.-]+)["'`]/gi;
const DEFAULT_VERSION = /defaultVersion\s*:\s*\[?\s*["'`]([\w.]+)/;

/** The prefixes that the text of an entry and its variables suggest, and the usual ones. A replay decides among them. */
export function listPrefixes(entryText: string, { process }: RecordedRequest): string[] {
  const written = [...entryText.matchAll(PREFIX_CALL)].map(([, prefix = ""]) => prefix);
  const configured = Object.entries(process.variables).flatMap(([name, value = ""]) =>
    /^(API|APP|GLOBAL|ROUTE|URL)_\w*PREFIX$/.test(name) ? value : [],
  );
  const version = `v${DEFAULT_VERSION.exec(entryText)?.[1] ?? "1"}`;
  const all = [...written, ...configured, "api"].flatMap((prefix) => [prefix, `${prefix}/${version}`]);
  return [...new Set([...all, version].map((prefix) => `/${prefix.split("/").filter(Boolean).join("/")}`))];
}

export function addPrefix(request: RecordedRequest, prefix: string): RecordedRequest {
  return { ...request, url: request.url.replace(/^\w+:\/\/[^/]*/, (origin) => origin + prefix) };
}
