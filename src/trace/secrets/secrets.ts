// The secrets of one run, by value. A password that a header or the scenario names is also masked where nothing names it,
// as in a printed line or a parameter.
import { MASK, maskSecrets } from "./masks.ts";

/** A shorter value occurs by chance, so it is masked only after its name. */
const LENGTH_MIN = 6;
/** Default passwords and words of error messages. Masks in their place would hide ordinary text. */
const COMMON = /^(postgres(ql)?|password|secret|default|example|undefined|required|invalid|expired|missing)$/i;

export class Secrets {
  readonly #values = new Set<string>();
  /** The lengths of the values, by a hash of their first characters. */
  readonly #lengths = new Map<number, Set<number>>();
  #sorted: string[] | undefined;

  add(value: string): void {
    if (value.length < LENGTH_MIN || this.#values.has(value) || COMMON.test(value) || value.includes(MASK)) return;
    const head = hashHead(value, 0);
    this.#values.add(value);
    this.#lengths.set(head, (this.#lengths.get(head) ?? new Set<number>()).add(value.length));
    this.#sorted = undefined;
  }

  /** Adds the values that a text names as secrets. */
  learn(text: string): void {
    maskSecrets(text, (value) => {
      const cookies = [...value.matchAll(/(?:^|; )(?!expires|path|domain|max-age|samesite)[\w.-]+=([^;]+)/gi)];
      for (const one of [value, ...cookies.map(([, own = ""]) => own)]) this.add(one);
      if (value.includes("%")) this.add(new URLSearchParams(`v=${value}`).get("v") ?? "");
    });
    for (const [, pair = ""] of text.matchAll(/\bBasic ([\w+/]{8,}=*)/g))
      this.add(/:(.*)/.exec(Buffer.from(pair, "base64").toString())?.[1] ?? "");
  }

  /** Masks secrets by name and by value. */
  readonly mask = (text: string): string => maskSecrets(this.maskValues(text));

  maskValues(text: string): string {
    if (this.#values.size === 0) return text;
    let masked = "";
    let done = 0;
    for (let at = 0; at <= text.length - LENGTH_MIN; at++) {
      const length = this.#matchAt(text, at);
      if (length === 0) continue;
      masked += text.slice(done, at) + MASK;
      done = at + length;
      at = done - 1;
    }
    return masked + text.slice(done);
  }

  /** The length of the secret at an index, or of its start if the text was cut inside it; else 0. */
  #matchAt(text: string, at: number): number {
    const lengths = this.#lengths.get(hashHead(text, at));
    if (lengths === undefined) return 0;
    const cut = text.indexOf("…", at + LENGTH_MIN);
    if (cut >= 0 && this.#hasPrefix(text.slice(at, cut))) return cut - at;
    const fitting = [...lengths].filter((n) => at + n <= text.length && this.#values.has(text.slice(at, at + n)));
    return Math.max(0, ...fitting);
  }

  #hasPrefix(prefix: string): boolean {
    const sorted = (this.#sorted ??= [...this.#values].sort());
    let low = 0;
    for (let high = sorted.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((sorted[middle] as string) < prefix) low = middle + 1;
      else high = middle;
    }
    return sorted[low]?.startsWith(prefix) === true;
  }
}

function hashHead(text: string, at: number): number {
  let hash = 0;
  for (let i = at; i < at + LENGTH_MIN; i++) hash = (hash * 31 + text.charCodeAt(i)) & 0xfffffff;
  return hash;
}

/** Applies a mask to every text in plain data. Columns of numbers stay as they are. */
export function maskTexts<Data>(data: Data, mask: (text: string) => string): Data {
  if (typeof data === "string") return mask(data) as Data;
  if (typeof data !== "object" || data === null || ArrayBuffer.isView(data)) return data;
  if (Array.isArray(data))
    return (typeof data[0] === "number" ? data : data.map((item: unknown) => maskTexts(item, mask))) as Data;
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, maskTexts(value, mask)])) as Data;
}
