import { truncate, truncateWords } from "../trace/decoder.ts";
import { shortenUuids } from "../text/words.ts";
import { maskIds } from "../trace/calls/call.ts";
import { maskSecrets, type Disclosure } from "../text/secrets/masks.ts";
import { formatLine, type CodeLocation, type CodeLocator } from "./code-locations.ts";
import type { LoggedRequest, RequestStep } from "./request-log.ts";
import { describeCall, describePoint } from "./step-text.ts";
import { isAimedAt, type FaultHit } from "./faults.ts";
import type { CodeEvent, Wording } from "./diagnosis.ts";
import { isIdentifying, type DataAccess } from "./accesses.ts";

export const LETTERS = ["A", "B", "C"] as const;
const VALUE_MAX = 24;
const CALL_MAX = 56;

/** Words one explanation, and knows the letters of its requests. */
export class ExplanationWording implements Wording {
  /** In the order of their letters. */
  readonly requests: readonly LoggedRequest[];
  readonly #places: CodeLocator;
  readonly #disclosure: Disclosure;

  constructor(requests: readonly LoggedRequest[], places: CodeLocator, disclosure: Disclosure) {
    this.requests = requests;
    this.#places = places;
    this.#disclosure = disclosure;
  }

  letterOf(request: LoggedRequest | undefined): string {
    return LETTERS[this.requests.indexOf(request as LoggedRequest)] ?? "";
  }

  placeOf(subject: RequestStep | CodeEvent | FaultHit): CodeLocation {
    if ("type" in subject) return subject;
    const stack = "stack" in subject ? subject.stack : (subject.origin?.stack ?? []);
    return this.#places.choose([stack, ...(subject.request?.steps ?? []).map((step) => step.stack)])[0] ?? {};
  }

  who(subject: LoggedRequest | RequestStep | undefined): string {
    const letter = this.letterOf(subject !== undefined && "type" in subject ? subject.request : subject);
    return letter === "" ? (subject?.node ?? "another request") : `{${letter}}`;
  }

  at(subject: RequestStep | CodeEvent | FaultHit | undefined): string {
    const { place, caller } = subject === undefined ? {} : this.placeOf(subject);
    return place === undefined
      ? ""
      : ` at \`${formatLine(place)}${caller === undefined ? "" : ` ← ${formatLine(caller)}`}\``;
  }

  call(step: RequestStep, isKind = false): string {
    const text =
      step.type === "point"
        ? describePoint(step.point, this.#disclosure)
        : describeCall(step.call, { isBare: isKind || this.#disclosure.isBare }, "brief");
    return quote(text);
  }

  lock(key: string): string {
    return this.#disclosure.isBare ? "a lock" : `the lock ${quote(maskSecrets(key))}`;
  }

  data({ name, where = {}, isLoose }: DataAccess): string {
    if (this.#disclosure.isBare) return maskIds(name);
    const conditions = Object.entries(where).filter(
      ([, values]) => isLoose !== true && values.length === 1 && isIdentifying(values[0] ?? null),
    );
    const row = conditions.slice(0, 2).map(([column, [value]]) => `${column} ${this.value(column, value) ?? ""}`);
    return `${truncate(maskSecrets(name), 48)}${row.length === 0 ? "" : ` (${row.join(", ")})`}`;
  }

  value(name: string, value: string | null | undefined): string | undefined {
    if (value === null) return "absent";
    if (value === undefined || this.#disclosure.isBare) return undefined;
    const masked = maskSecrets(`${name}=${value}`);
    return truncate(shortenUuids(masked.startsWith(`${name}=`) ? masked.slice(name.length + 1) : "•••"), VALUE_MAX);
  }

  /** Says what each letter in these sentences stands for. */
  introduce(sentences: readonly string[]): string[] {
    const named = this.requests.filter((request) => sentences.some((sentence) => sentence.includes(this.who(request))));
    return named.map((request) => {
      const name = request.inbound === undefined ? quote(maskSecrets(request.name)) : this.call(request.inbound);
      return `${this.who(request)} is ${name} on ${request.node}.`;
    });
  }

  /** Says where a fault fell. */
  describeHit(hit: FaultHit): string {
    const { sentence, origin, request, isBefore, call, interruption } = hit;
    if (interruption !== undefined) return `${interruption.text} ${this.who(interruption.request)}.`;
    if (origin !== undefined && this.letterOf(request) !== "") {
      const text =
        call === undefined ? quote(this.#disclosure.isBare ? origin.kind : maskSecrets(origin.text)) : this.call(call);
      return `${sentence} right ${isBefore ? "before" : "after"} ${this.who(request)}'s ${text}${this.at(hit)}.`;
    }
    const served = this.requests.find((one) => isAimedAt(hit, one));
    return served === undefined || isBefore ? `${sentence}.` : `${sentence} while ${this.who(served)} is in progress.`;
  }
}

function quote(text: string): string {
  return `\`${truncateWords(shortenUuids(text).replaceAll("`", "'"), CALL_MAX)}\``;
}
