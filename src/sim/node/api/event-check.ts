// Checks the events that a program publishes on the channel `faultline`. The rules read a missing or unknown value as a default, so an
// adapter with a wrong spelling would make them pass a broken program, or blame a correct one.

type Entries = Readonly<Record<string, unknown>>;

/** The form of one field. */
interface Form {
  readonly expected: string;
  readonly fits: (value: unknown) => boolean;
}

type Forms = Readonly<Record<string, Form>>;

const TEXT: Form = { expected: "a string", fits: (value) => typeof value === "string" };
const NUMBER: Form = { expected: "a number", fits: (value) => typeof value === "number" && !Number.isNaN(value) };
const DIGITS: Form = {
  expected: "a bigint, or a string of digits",
  fits: (value) => typeof value === "bigint" || (typeof value === "string" && /^\d+$/.test(value)),
};
const CALL_ID: Form = { expected: "an integer, such as a counter of the calls", fits: Number.isInteger };

function oneOf(...words: string[]): Form {
  const quoted = words.map((word) => `"${word}"`);
  return {
    expected: `${quoted.slice(0, -1).join(", ")} or ${quoted.at(-1) ?? ""}`,
    fits: (value) => words.includes(value as string),
  };
}

function optional({ expected, fits }: Form): Form {
  return { expected, fits: (value) => value === undefined || fits(value) };
}

/** The states of the components, by the part of their key before `>`. */
const STATES: ReadonlyMap<string, { readonly value: Form; readonly fields?: Forms }> = new Map([
  ["breaker", { value: oneOf("closed", "open", "half-open") }],
  [
    "lock",
    {
      value: oneOf("held", "waiting", "free"),
      fields: { ttlMs: optional(NUMBER), leftMs: optional(NUMBER) },
    },
  ],
  ["fence", { value: oneOf("open", "fencing", "fenced", "failed"), fields: { epoch: optional(NUMBER) } }],
  ["coordinator", { value: oneOf("healthy", "split_brain_detected", "resolved", "failed") }],
]);

const NAME = optional(TEXT);
const KEY = { key: TEXT };

/** The fields that the rules read. */
const POINTS: ReadonlyMap<string, Forms> = new Map(
  Object.entries<Forms>({
    "breaker.config": {
      name: NAME,
      mode: optional(oneOf("consecutive", "count", "time")),
      recoveryTimeoutMs: NUMBER,
      halfOpenCallsMax: NUMBER,
      failureThreshold: optional(NUMBER),
      successThreshold: optional(NUMBER),
      callTimeoutMs: optional(NUMBER),
    },
    "breaker.call": { name: NAME, id: CALL_ID },
    "breaker.result": { name: NAME, id: CALL_ID, result: oneOf("success", "failure", "timeout", "ignored") },
    "breaker.refuse": { name: NAME },
    "lock.config": { server: optional(TEXT) },
    "lock.unavailable": {},
    "lock.eviction": {},
    "lock.apply": {},
    "lock.grant": { ...KEY, fencing: DIGITS, ttlMs: NUMBER },
    "lock.extend": { ...KEY, ttlMs: NUMBER },
    "lock.release": KEY,
    "lock.expire": KEY,
    "lock.forget": KEY,
    "token.accept": { name: NAME, fencing: DIGITS },
    "token.reject": { name: NAME, fencing: DIGITS },
    "fence.pass": { name: NAME, epoch: NUMBER },
    "fence.gate": { name: NAME, epoch: NUMBER },
    hlc: { stamp: TEXT, ms: NUMBER, counter: NUMBER },
  }),
);

/** {@link POINTS} has every point of these components. */
const CLOSED_FAMILIES = /^(breaker|lock)\./i;
/** A key that is meant as that of a lock or a breaker, such as `lock:mail`. */
const NEAR_KEY = /^(breaker|lock)(?:[>:./ ](.*))?$/is;

/** Checks the events of one process, in their order. */
export class EventCheck {
  /** The breakers that have published a state, and those that have published a point. */
  readonly #breakersWithState = new Set<string>();
  readonly #breakersWithPoint = new Set<string>();
  readonly #breakersWithCall = new Set<string>();

  /** @returns what the rules expect in place of this event, as a phrase; `undefined` if they can read it. */
  findExpected(event: unknown): string | undefined {
    const { state, value, point, fields = {} } = (event ?? {}) as Entries;
    if (typeof fields !== "object") return "fields to be an object";
    const given = (fields ?? {}) as Entries;
    if (typeof state === "string") return this.#checkState(state, value, given);
    if (typeof point === "string") return this.#checkPoint(point, given);
    return "{ state, value, fields } or { point, fields }";
  }

  #checkState(key: string, value: unknown, fields: Entries): string | undefined {
    const [family = "", name = ""] = key.split(/>(.*)/s);
    const form = STATES.get(family);
    const near = NEAR_KEY.exec(key);
    if (near !== null && (form === undefined || (family === "lock" && name === ""))) {
      const meant = `${(near[1] ?? "").toLowerCase()}>${near[2] || "NAME"}`;
      return `the state "${meant}". For a state of your own, publish its value on the channel "faultline:${key}"`;
    }
    if (form === undefined) return isValue(value) ? undefined : "value to be a string, a number or a boolean";
    if (family === "breaker") this.#breakersWithState.add(name);
    return form.value.fits(value) ? checkFields(fields, form.fields ?? {}) : `value to be ${form.value.expected}`;
  }

  #checkPoint(point: string, fields: Entries): string | undefined {
    const forms = POINTS.get(point);
    if (forms !== undefined)
      return (
        checkFields(fields, forms) ?? (point.startsWith("breaker.") ? this.#checkBreaker(point, fields) : undefined)
      );
    const family = CLOSED_FAMILIES.exec(point)?.[1]?.toLowerCase();
    if (family === undefined) return undefined;
    if (family === "lock") return 'the state "lock>NAME", with the value "held", "waiting" or "free"';
    return 'the point "breaker.config", "breaker.call", "breaker.result" or "breaker.refuse", or the state "breaker>NAME"';
  }

  #checkBreaker(point: string, fields: Entries): string | undefined {
    const name = (fields["name"] ?? "") as string;
    this.#breakersWithPoint.add(name);
    if (point === "breaker.config") {
      const lacksThreshold = fields["mode"] === "consecutive" && fields["failureThreshold"] === undefined;
      return lacksThreshold ? 'fields.failureThreshold to be a number, because the mode is "consecutive"' : undefined;
    }
    if (point === "breaker.call") this.#breakersWithCall.add(name);
    if (point === "breaker.result" && !this.#breakersWithCall.has(name))
      return 'a point "breaker.call" with the same name and id before it';
    if (this.#breakersWithState.has(name)) return undefined;
    // The states of one breaker and the points of another are most likely the two halves of one.
    const other = [...this.#breakersWithState].find((known) => !this.#breakersWithPoint.has(known));
    return other === undefined ? undefined : `fields.name to be "${other}", the name in the breaker's state`;
  }
}

export function isValue(value: unknown): value is string | number | boolean {
  return typeof value === "string" || typeof value === "number" || typeof value === "boolean";
}

function checkFields(fields: Entries, forms: Forms): string | undefined {
  for (const key of Object.keys(forms)) {
    const { expected, fits } = forms[key] as Form;
    if (!fits(fields[key])) return `fields.${key} to be ${expected}`;
  }
  return undefined;
}
