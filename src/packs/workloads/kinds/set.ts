import { checkSet } from "../../../history/models/set.ts";
import { durableReadsField } from "../fields.ts";
import { chance, hasFailedToWrite, listParts, OK, ONLY_KEY, pick, SHARDED_KEYS } from "../kind.ts";
import type { Caller, Generator, GeneratorOptions, Kind, Part, Request, Turn } from "../kind.ts";
import { refuseResult, toList } from "../results.ts";
import { defineHistoryRule, demandsDurableReads } from "../rules/history-rule.ts";

/** Each read has the whole set, so reads are few. */
const PERCENT = { read: 5, readAfterFailure: 25, remove: 20 };
/** Above this size, reads become rarer as the set grows, so that the history does not grow with the square of its length. */
const LARGE = 2_000;

const setComplete = defineHistoryRule("set-complete", {
  title: "The set keeps its elements",
  headline: "The set lost an element, or has one that it should not",
  rule: "In the end, the set has each element whose add was acknowledged, and none that was removed, refused or never added.",
  models: ["set"],
  needsFinalReads: true,
  check: (judged) => checkSet(judged.history, { keepsWhatWasRead: demandsDurableReads(judged) }),
});

export const set: Kind = {
  name: "set",
  keepsVariables: true,
  functions: [
    { name: "add", parameters: ["element"] },
    { name: "read", parameters: [] },
    { name: "remove", aliases: ["delete", "del"], parameters: ["element"], isOptional: true },
  ],
  fields: { durableReads: durableReadsField },
  optionalKeys: SHARDED_KEYS,
  rule: setComplete,
  toReplicaReads: (history) => history,
  createGenerator: (options) => new SetGenerator(options),
};

/** The facts about one set. */
interface Contents {
  readonly key: Part;
  /** Elements whose add was acknowledged, and that no client has tried to remove. */
  readonly present: number[];
  readonly removed: number[];
  lastRead: ReadonlySet<unknown>;
}

class SetGenerator implements Generator {
  readonly parts: readonly Part[];
  readonly setupArguments: readonly unknown[];
  readonly #sets: readonly Contents[];
  readonly #canRemove: boolean;
  readonly #readPercent: number;
  #lastElement: number;

  constructor({ keys, countParameters, readPercent = PERCENT.read, usesZero = false }: GeneratorOptions) {
    this.#lastElement = usesZero ? -1 : 0;
    this.parts = listParts(keys);
    this.setupArguments = [this.parts.map((key) => key ?? ONLY_KEY)];
    this.#sets = this.parts.map((key) => ({ key, present: [], removed: [], lastRead: new Set() }));
    this.#readPercent = readPercent;
    this.#canRemove = countParameters("remove") !== undefined;
  }

  next({ random, last }: Turn): Request {
    const contents = pick(random, this.#sets);
    const { key, present, removed } = contents;
    const readPercent = Math.max(this.#readPercent, hasFailedToWrite(last) ? PERCENT.readAfterFailure : 0);
    if (chance(random, readPercent) && (this.#lastElement <= LARGE || random.integer(1, this.#lastElement) <= LARGE))
      return createRead(contents);
    if (!this.#canRemove || present.length === 0 || !chance(random, PERCENT.remove))
      return { key, ...createChange("add", ++this.#lastElement, present) };
    const [element] = present.splice(random.integer(0, present.length - 1), 1);
    return { key, ...createChange("remove", element as number, removed) };
  }

  async readAll(caller: Caller, part: Part): Promise<string | undefined> {
    const contents = this.#sets[this.parts.indexOf(part)] as Contents;
    const { outcome } = await caller.perform(createRead(contents));
    return outcome === "ok" ? [...contents.lastRead].map(String).sort().join() : undefined;
  }

  isWaiting(): boolean {
    return this.#sets.some(({ present, removed, lastRead }) => {
      const isThere = (element: number): boolean => lastRead.has(element);
      return !present.every(isThere) || removed.some(isThere);
    });
  }
}

function createRead(contents: Contents): Request {
  return {
    call: "read",
    arguments: [],
    key: contents.key,
    value: null,
    isRead: true,
    parse: (returned) => {
      const value = toList(returned) ?? refuseResult("read", returned, "the elements, such as [1, 2, 5]");
      contents.lastRead = new Set(value);
      return { outcome: "ok", value };
    },
  };
}

function createChange(call: string, element: number, acknowledged: number[]): Request {
  return {
    call,
    arguments: [element],
    value: element,
    parse: () => {
      acknowledged.push(element);
      return OK;
    },
  };
}
