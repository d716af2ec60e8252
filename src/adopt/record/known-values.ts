// Decides which earlier answer a value of a request comes from.

/** A value of an answer, with its path as `keep` writes it. */
export interface Offer {
  readonly text: string;
  readonly path: string;
}

/** The place from which a later step takes a value. */
export interface Source {
  /** The index of the step whose answer has it. */
  readonly step: number;
  readonly path: string;
  /** A name for it, such as `order`. */
  readonly noun: string;
  readonly isFromPost: boolean;
}

export interface Answer {
  readonly step: number;
  readonly isFromPost: boolean;
  /** The last word of the request's path. */
  readonly resource: string;
  readonly offers: readonly Offer[];
}

/** A shorter text, or a smaller number, occurs by chance. It is an id only where the names say so. */
export const SMALL = /^\d{1,6}$/;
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

/** The values that one flow has seen. */
export class KnownValues {
  /** The latest first. */
  readonly #numbers = new Map<string, Source[]>();
  readonly #texts = new Map<string, Source>();
  /** Texts that the tests sent before any answer had them. An echo of one is no flow. */
  readonly #typed = new Set<string>();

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
    return named ?? (isInPath || REFERENCE.test(key) ? sources.find(({ isFromPost }) => isFromPost) : undefined);
  }

  noteTyped(text: string): void {
    if (!SMALL.test(text)) this.#typed.add(text);
  }

  offer({ step, isFromPost, resource, offers }: Answer): void {
    for (const { text, path } of offers) {
      const [key = "", owner = ""] = path
        .replace(/\[\d+\]/g, "")
        .split(".")
        .reverse();
      const isOwnId = /^_?(id|uuid|json|text|location)$/.test(key);
      const noun =
        toNoun(isOwnId ? (/^(json|headers|data|result|items?|rows|)$/.test(owner) ? resource : owner) : key) || "id";
      const isGenerated = isOwnId || GENERATED_KEY.test(key);
      const source = { step, path, noun, isFromPost };
      if (SMALL.test(text)) {
        const known = this.#numbers.get(text) ?? [];
        // An answer often repeats the id that its request named.
        const isEcho = known.some((other) => other.noun === noun);
        if (isGenerated && !isEcho) this.#numbers.set(text, [source, ...known]);
      } else if (text.length >= LENGTH_MIN && !this.#typed.has(text) && (isGenerated || !CONSTANT.test(text))) {
        if (!this.#texts.has(text)) this.#texts.set(text, source);
      }
    }
  }
}
