// Calls of SMTP. One mail is one call, which begins with the line that ends its message. All commands are handshakes.
import type { CallAnswer, CallReader, CallRequest, CallSecret } from "../../trace/calls/call.ts";
import { findIds } from "../../trace/calls/overlap.ts";
import { CommandParser, parseAddress, type ClientPart } from "./command-parser.ts";
import { listAttachments, MAIL, parseMail, type Envelope } from "./mail.ts";

const VERBS = /^(EHLO|HELO|STARTTLS|DATA|RSET|NOOP|VRFY|QUIT)$/;
/** Characters of a body that the details of a call keep. */
const BODY_MAX = 8_192;

export class SmtpCallReader implements CallReader {
  readonly #parser = new CommandParser();
  readonly #unanswered: { readonly request: CallRequest; readonly onRefusal: () => void }[] = [];
  #envelope: { readonly from: string; readonly to: string[] } = { from: "", to: [] };
  #bytesRead = 0;
  #replies = "";
  #isChallenged = false;

  readRequests(data: string): CallRequest[] {
    const found: CallRequest[] = [];
    this.#parser.push(data);
    for (let part = this.#parser.next(); part !== undefined; part = this.#parser.next())
      found.push(this.#read(part, Math.max(0, part.offset - this.#bytesRead)));
    this.#bytesRead += data.length;
    return found;
  }

  readAnswers(data: string): CallAnswer[] {
    const lines = (this.#replies + data).split("\r\n");
    this.#replies = lines.pop() ?? "";
    return lines.filter((line) => /^\d{3}( |$)/.test(line)).flatMap((line) => this.#answer(line) ?? []);
  }

  #answer(line: string): CallAnswer | undefined {
    const code = line.slice(0, 3);
    const [first] = this.#unanswered;
    // The server's first 220 answers nothing, even if the client has already sent a command.
    if (first === undefined || (code === "220" && first.request.kind !== "STARTTLS")) return undefined;
    this.#unanswered.shift();
    this.#isChallenged = code === "334";
    if (code >= "400") first.onRefusal();
    const answer = { request: first.request, text: line.trimEnd(), kind: code };
    if (code < "400") return { ...answer, outcome: "ok" };
    return code < "500"
      ? { ...answer, outcome: "failed", isUnavailable: code === "421" }
      : { ...answer, outcome: "rejected", isError: true };
  }

  #read(part: ClientPart, offset: number): CallRequest {
    const expect = (request: CallRequest, onRefusal = (): void => this.#parser.cancel()): CallRequest => {
      this.#unanswered.push({ request, onRefusal });
      return request;
    };
    const prepare = (kind: string, rest = ""): CallRequest => ({
      operation: `${kind} ${rest}`.trimEnd(),
      kind,
      offset,
      isHandshake: true,
    });
    if (part.type === "message") return expect(describeMail(this.#envelope, part.bytes, offset));
    if (part.type === "credential")
      return expect({ ...prepare("AUTH"), findSecrets: () => (part.isLast ? listSecrets(part.text) : []) });
    const { verb, argument } = part;
    if (verb === "AUTH") {
      const [mechanism = "", initial = ""] = argument.split(" ");
      return expect({
        ...prepare(verb, mechanism),
        findSecrets: () => (/^LOGIN$/i.test(mechanism) ? [] : listSecrets(initial)),
      });
    }
    if (verb === "MAIL") {
      this.#envelope = { from: parseAddress("FROM", argument) ?? "", to: [] };
      // Under its own verb, it would match the patterns for mails.
      return expect(prepare("FROM", this.#envelope.from));
    }
    if (verb === "RCPT") {
      const { to } = this.#envelope;
      const address = parseAddress("TO", argument) ?? "";
      to.push(address);
      return expect(prepare(verb, address), () => to.splice(to.indexOf(address), 1));
    }
    // An unknown line may answer the challenge of another mechanism, so its text is not shown.
    return expect(prepare(VERBS.test(verb) ? verb : this.#isChallenged ? "AUTH" : "UNKNOWN"));
  }
}

function describeMail(envelope: Envelope, bytes: string, offset: number): CallRequest {
  const mail = parseMail(envelope, bytes);
  const { from, subject, text, html } = mail;
  const to = mail.to.join(",");
  const operation = `${MAIL} ${to} ${subject.replace(/\s+/g, " ")}`.trimEnd();
  const body = text || html;
  // The same people get the mail, whatever the order and the case of their addresses.
  const recipients = [...new Set(mail.to.map((address) => address.toLowerCase()))].sort().join(",");
  const whole = [MAIL, recipients, subject.replace(/\s+/g, " "), body, ...listAttachments(bytes)].join(" ").trimEnd();
  const fields = new Map(Object.entries({ to: recipients, from, subject, text, html, "": whole }));
  return {
    operation,
    kind: MAIL,
    offset,
    change: "adds",
    subject: { name: MAIL, ids: findIds(`${to} ${subject}`) },
    details: { head: `From: ${from}\r\nTo: ${to}\r\nSubject: ${subject}\r\n\r\n`, body: body.slice(0, BODY_MAX) },
    fieldNames: ["to", "subject", "text", "html"],
    field: (name) => fields.get(name),
  };
}

/** The credentials as they were sent, and the password in them: the last field of PLAIN, or the whole line of LOGIN. */
function listSecrets(base64: string): CallSecret[] {
  const password = Buffer.from(base64, "base64").toString().split("\0").at(-1) ?? "";
  return password === "" ? [] : [{ value: base64 }, { value: password }];
}
