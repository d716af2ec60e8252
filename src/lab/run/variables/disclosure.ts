// Decides what a page may show of variables that nobody has named. Masks can only hide what looks like a secret, and a variable may hold
// anything. So this is a list of what is allowed, and everything else gets a label, which still shows whether two values are equal.
import {
  AN_OBJECT,
  formatPath,
  NOT_FOLLOWED,
  type PathStep,
  type SampledValue,
} from "../../../sim/node/api/variable-watcher.ts";
import { isSecretField, isSecretVariable } from "../../../text/secrets/names.ts";
import { looksLikeKey } from "../../../text/secrets/spelling-index.ts";
import { OBJECT_TEXT, UNKNOWN_TEXT, type VariableValue } from "../../../trace/variables.ts";
import type { FileContents } from "../../secrets/file-contents.ts";
import type { PrivateValues } from "../../secrets/private-values.ts";

const TEXT_MAX = 40;
/** A field that reads as a name in code, and not as an id. */
const FIELD_NAME = /^#?[A-Za-z_$]{1,30}\d{0,2}$/;

export interface HarmlessTexts {
  readonly literals: ReadonlySet<string>;
  readonly sent: Pick<ReadonlySet<string>, "has">;
}

export class Disclosure {
  readonly #texts: HarmlessTexts;
  readonly #private: PrivateValues;
  readonly #files: FileContents;
  readonly #labels = new Map<string, string>();
  readonly #secretPaths = new Map<PathStep, boolean>();

  constructor(texts: HarmlessTexts, privateValues: PrivateValues, files: FileContents) {
    this.#files = files;
    this.#texts = texts;
    this.#private = privateValues;
  }

  showPath(path: PathStep): string {
    return formatPath(path, ({ type, name, parent }) => {
      const isField =
        type === "field" && FIELD_NAME.test(name) && !this.#private.has(name) && !this.#files.hasOwnWord(name);
      const isNumber = /^\d{1,15}$/.test(name) && (name.length < 3 || !this.#isPrivateNumber(Number(name)));
      const isBelowSecret = type === "entry" && parent !== undefined && this.#isSecret(parent);
      return !isBelowSecret && (isField || isNumber || this.#isHarmless(name)) ? name : this.#label(name);
    });
  }

  /** @param before  The earlier value of the variable on this node. */
  showValue(path: PathStep, value: SampledValue, before: SampledValue): VariableValue {
    if (value === AN_OBJECT) return OBJECT_TEXT;
    if (value === NOT_FOLLOWED) return UNKNOWN_TEXT;
    if (value === undefined || value === null || typeof value === "boolean" || value === "") return value ?? null;
    if (path.type === "size") return value;
    if (this.#isSecret(path)) return this.#label(String(value));
    if (typeof value === "string") return this.#isHarmless(value) ? value : this.#label(value);
    if (this.#isPrivateNumber(value, before)) return this.#label(String(value));
    return Number.isFinite(value) ? value : String(value);
  }

  #isPrivateNumber(value: number, before?: SampledValue): boolean {
    if (this.#private.has(value, [before])) return true;
    // The source and the clients show their numbers anyway.
    const { literals, sent } = this.#texts;
    return this.#files.hasLongNumber(value) && !literals.has(String(value)) && !sent.has(String(value));
  }

  #isHarmless(text: string): boolean {
    const { literals, sent } = this.#texts;
    if (this.#private.isAddress(text)) return true;
    if (text.length > TEXT_MAX) return false;
    return (literals.has(text) && !looksLikeKey(text)) || (sent.has(text) && !this.#private.has(text));
  }

  #isSecret(path: PathStep): boolean {
    return this.#secretPaths.getOrInsertComputed(path, () => {
      const names = path.type === "entry" && !FIELD_NAME.test(path.name) ? [] : path.name.split(/[.:#]/);
      // `key` is the key of an entry in a store, and a fencing token is no secret.
      const isNamed = names.some(
        (name) => !/^keys?$|fenc/i.test(name) && (isSecretField(name) || isSecretVariable(name)),
      );
      return isNamed || (path.parent !== undefined && this.#isSecret(path.parent));
    });
  }

  /** The label of an id such as `n3-1a2b3c4d` keeps the name of its node: `‹n3…6›`. */
  #label(text: string): string {
    return this.#labels.getOrInsertComputed(text, () => {
      const node = this.#private.findLeadingNode(text);
      return `‹${node === undefined ? "" : `${node}…`}${this.#labels.size + 1}›`;
    });
  }
}
