import { truncate, type DecodedMessage, type Decoder } from "../../trace/decoder.ts";
import { SmtpCallReader } from "./call-reader.ts";

/** The match of `AUTH` ends before the credentials. */
const COMMAND = /^(?:(?:EHLO |HELO |MAIL FROM:|RCPT TO:).*|DATA|RSET|STARTTLS|QUIT)(?=\r\n)|^AUTH (?:PLAIN|LOGIN)\b/;
const REPLY = /^([2-5][0-5]\d)[ -](.*)\r\n/;

export const smtpDecoder: Decoder = {
  protocol: "smtp",
  describe: describeLine,
  readCalls: (opening) => (/^(EHLO|HELO) /i.test(opening) ? new SmtpCallReader() : undefined),
  remedies: {
    "effect-twice":
      "A mail server cannot recognise a repetition. Claim the mail in your database first, and send it only if that claim succeeds.",
  },
  describeSpan: () => ({ "network.protocol.name": "smtp" }),
};

function describeLine(data: string): DecodedMessage | undefined {
  const [command] = COMMAND.exec(data) ?? [];
  if (command !== undefined) return { kind: command.split(" ", 1).join(), text: truncate(command), isReply: false };
  const [, code, text = ""] = REPLY.exec(data) ?? [];
  return code === undefined ? undefined : { kind: code, text: truncate(`→ ${code} ${text}`.trimEnd()), isReply: true };
}
