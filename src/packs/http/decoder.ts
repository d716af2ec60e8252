import { truncate, type DecodedMessage, type Decoder } from "../../trace/decoder.ts";
import { HttpCallReader, listHttpAnswerFields } from "./call-reader.ts";

const OPENING = /^([A-Z]{3,10} (\/|\* |https?:)|CONNECT )/;
const REQUEST_LINE = /^([A-Z]{3,10}) (\S+) HTTP\/1\.[01]\r\n/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})(?: ([^\r\n]*))?\r\n/;

export const httpDecoder: Decoder = {
  protocol: "http",
  describe: describeHead,
  readCalls: (opening) => (OPENING.test(opening) ? new HttpCallReader() : undefined),
  isForServices: true,
  listAnswerFields: listHttpAnswerFields,
  remedies: {
    "lost-update": "Make the write conditional: send the `ETag` of the read as `If-Match`, and read again after a 412.",
    "check-then-act": "Let the server decide in one step, with `If-Match` or `If-None-Match`.",
  },
  describeSpan(text, answer) {
    const [, method, path, query] = /^(\S+) ([^?]*)(?:\?(.*))?/.exec(text) ?? [];
    const status = answer === undefined ? undefined : Number.parseInt(answer);
    return { "http.request.method": method, "url.path": path, "url.query": query, "http.response.status_code": status };
  },
};

function describeHead(data: string): DecodedMessage | undefined {
  const [, method, path = ""] = REQUEST_LINE.exec(data) ?? [];
  if (method !== undefined) {
    const [route = ""] = path.split("?");
    return { kind: `${method} ${truncate(route, 24)}`, text: truncate(`${method} ${path}`), isReply: false };
  }
  const [, status, reason = ""] = STATUS_LINE.exec(data) ?? [];
  if (status === undefined) return undefined;
  return { kind: status, text: `→ ${status} ${reason}`.trimEnd(), isReply: true };
}
