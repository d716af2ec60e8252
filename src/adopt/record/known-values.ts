// Decides which earlier answer a value of a request comes from.
import type { RecordedStep, Source } from "./recorded-step.ts";
import type { Offer } from "./timeline.ts";

/** A shorter text, or a smaller number, occurs by chance. It is an id only where the names say so. */
const SMALL = /^\d{1,6}$/;
const LENGTH_MIN = 4;
/** Keys whose numbers refer to things, whatever those are called. */
const REFERENCE = /(^|_)ids?$|[a-z]I[dD]s?$|^(from|to|source|target|parent)$/;
/** Keys that refer to people, and the nouns for those. */
const ROLE =
  /^(owner|author|assignee|sender|recipient|creator|follower|followee|following|member|sub|\w+_?by)(_?id)?$/i;
const PERSON = /user|account|customer|member|profile/i;
/** Values that a service chooses from a few, and that tests type as well. */
const CONSTANT = /^[a-z]+([ _-][a-z]+)*$|^[A-Z][a-z]+$|^[A-Z]+(_[A-Z]+)*$|^\d+\.\d+$/;
const GENERATED_KEY = /(id|slug|code|token|key|secret|handle|address)$/i;

/** `orderId`, `order_ids` and `orders` all mean `order`. */
export function toNoun(word: string): string {
  const plain = word
    .replace(/(?<=.)(_ids?|I[dD]s?)$/, "")
    .replace(/[^A-Za-z\d]+(.?)/g, (_, next: string) => next.toUpperCase());
  return plain
    .replace(/^./, (first) => first.toLowerCase())
    .replace(/ies$/, "y")
    .replace(/(?<![su])s$/, "");
}

/** The values that one process has seen. */
export class KnownValues {
  /** The latest first. */
  readonly #numbers = new Map<string, Source[]>();
  readonly #texts = new Map<string, Source>();
  /** Texts that the tests sent before any answer had them. An echo of one is no flow. */
  readonly #typed = new Set<string>();

  /** The kinds of things that fixtures have created. */
  readonly #resources = new Set<string>();

  isTyped(text: string): boolean {
    return this.#typed.has(text);
  }

  /**
   * @param key  The name that the value is sent under. In a path, it is the segment before it.
   * @param isInPath  True for a segment of a path, which always refers to something.
   */
  find(text: string, key: string, isInPath = false): Source | undefined {
    if (!SMALL.test(text)) return this.#texts.get(text);
    const sources = this.#numbers.get(text) ?? [];
    const noun = toNoun(key).toLowerCase();
    const named = sources.find((source) => noun !== "" && noun.endsWith(source.noun.toLowerCase()));
    if (ROLE.test(key)) return named ?? sources.find((source) => PERSON.test(source.noun));
    // The things of this name have ids of their own, which no answer has shown.
    if (this.#resources.has(noun)) return named;
    return named ?? (isInPath || REFERENCE.test(key) ? sources.find(({ step }) => step.isWrite) : undefined);
  }

  /** Forgets the numbers of the things that a statement has cleared, since they are given out again. */
  forgetCleared(sql: string): void {
    const nouns = new Set((sql.match(/\w+/g) ?? []).map(toNoun));
    const clearsAll = /\bCASCADE\b|^DO\b/i.test(sql);
    for (const [text, sources] of this.#numbers) {
      const left = clearsAll ? [] : sources.filter(({ noun }) => !nouns.has(noun));
      if (left.length === 0) this.#numbers.delete(text);
      else this.#numbers.set(text, left);
    }
  }

  noteTyped(text: string): void {
    if (!SMALL.test(text)) this.#typed.add(text);
  }

  /** @param resource  The last word of the step's path, or its table. */
  offer(step: RecordedStep, offers: readonly Offer[], resource: string): void {
    if (step.kind === "fixture") this.#resources.add(toNoun(resource).toLowerCase());
    for (const { text, path } of offers) {
      const [key = "", owner = ""] = path
        .replace(/\[\d+\]/g, "")
        .split(".")
        .reverse();
      const isOwnId = /^_?(id|uuid|json|text|location)$/.test(key);
      const noun =
        toNoun(isOwnId ? (/^(json|headers|data|result|items?|rows|)$/.test(owner) ? resource : owner) : key) || "id";
      const isGenerated = isOwnId || GENERATED_KEY.test(key);
      const source = { step, path, noun };
      if (SMALL.test(text)) {
        const known = this.#numbers.get(text) ?? [];
        // An answer often repeats the id that its request named.
        const isEcho =
          known.some((other) => other.noun === noun) ||
          (this.#resources.has(noun) && step.kind === "request" && !/^POST /.test(step.shape));
        if (isGenerated && !isEcho) this.#numbers.set(text, [source, ...known]);
      } else if (text.length >= LENGTH_MIN && !this.#typed.has(text) && (isGenerated || !CONSTANT.test(text))) {
        // After the database was cleared, the same slug or token means a new thing.
        const earlier = this.#texts.get(text);
        if (earlier === undefined || (earlier.step.segment !== step.segment && step.isWrite))
          this.#texts.set(text, source);
      }
    }
  }
}
