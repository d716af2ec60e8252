// The functions that `packs/workloads` calls, as the requests of Maelstrom's doc/workloads.md.
import { toCanonicalText } from "../../data/exact-json.ts";
import type { Plain } from "../../data/plain.ts";
import { ErrorAnswer, type Connection, type ResultField } from "./connection.ts";
import { ERRORS, isBody, quote } from "./messages.ts";

/** Returns the functions of a client, as a user's module would export them. */
export type CreateClient = (connection: Connection, options: ClientOptions) => object;

export interface ClientOptions {
  /** The workload's ordinary keys. Higher ones are written only once. */
  readonly keys: number;
}

type Step = readonly [f: string, key: string, value: Plain];

/** Most writes are of positive integers. The kinds would take 0 for no value, and "5" for 5, as they do for a driver. */
function isWritten(value: Plain | undefined): value is number {
  return Number.isSafeInteger(value) && (value as number) > 0;
}

/** Go prints an empty list as null, which Maelstrom accepts. */
function parseList(value: Plain, isItem = isWritten): readonly number[] | undefined {
  if (value === null) return [];
  return Array.isArray(value) && value.every(isItem) ? value : undefined;
}

/** The elements of a set begin with 0. */
function isElement(value: Plain | undefined): value is number {
  return value === 0 || isWritten(value);
}

function parseRegister(value: Plain): number | null | undefined {
  return value === null || isWritten(value) ? value : undefined;
}

function listIn(name: string): ResultField<readonly number[]> {
  return { name, expected: "a list of the integers that were added", parse: (value) => parseList(value, isElement) };
}

function integerIn(name: string): ResultField<number> {
  return {
    name,
    expected: "an integer",
    parse: (value) => (Number.isSafeInteger(value) ? (value as number) : undefined),
  };
}

/** Turns the errors with these codes into a result. */
function recover<Result>(codes: readonly number[], result: Result): (error: unknown) => Result {
  return (error) => {
    if (error instanceof ErrorAnswer && codes.includes(error.code)) return result;
    throw error;
  };
}

export const echoClient: CreateClient = (connection) => ({
  echo: (text: string) =>
    connection.ask(
      { type: "echo", echo: text },
      { name: "echo", expected: quote(text), parse: (value) => (value === text ? text : undefined) },
    ),
});

export const idClient: CreateClient = (connection) => ({
  generate: () => connection.ask({ type: "generate" }, { name: "id", expected: "a value", parse: formatId }),
});

/** An id may be any value, and 1 is not "1". Only a text that looks like no other value loses its quotes. */
function formatId(id: Plain): string {
  return typeof id === "string" && /^(?!true$|false$|null$)\w.*[^\d.]|^[a-z]\d/i.test(id) ? id : toCanonicalText(id);
}

/** A node may list a message twice, which Maelstrom does not mind. */
export const broadcastClient: CreateClient = (connection) => ({
  add: (message: number) => connection.send({ type: "broadcast", message }),
  read: async () => new Set(await connection.ask({ type: "read" }, listIn("messages"))),
});

export const setClient: CreateClient = (connection) => ({
  add: (element: number) => connection.send({ type: "add", element }),
  read: () => connection.ask({ type: "read" }, listIn("value")),
});

export const counterClient: CreateClient = (connection) => ({
  add: (delta: number) => connection.send({ type: "add", delta }),
  read: () => connection.ask({ type: "read" }, integerIn("value")),
});

/** Programs in typed languages expect integer keys, as Maelstrom sends them. */
export const registerClient: CreateClient = (connection, { keys }) => ({
  write: (key: string, value: number) => connection.send({ type: "write", key: Number(key), value }),
  read: (key: string) =>
    connection
      .ask(
        { type: "read", key: Number(key) },
        {
          name: "value",
          expected: "the error 20, or an integer that was written",
          parse: (value) => (value === 0 && Number(key) >= keys ? 0 : parseRegister(value)),
        },
      )
      .catch(recover([ERRORS.keyDoesNotExist], null)),
  cas: (key: string, from: number, to: number) =>
    connection
      .send({ type: "cas", key: Number(key), from, to })
      .then(() => true, recover([ERRORS.keyDoesNotExist, ERRORS.preconditionFailed], false)),
});

function createTransactionClient(result: string, parseRead: (value: Plain) => Plain | undefined): CreateClient {
  return (connection) => ({
    transaction(steps: readonly Step[]) {
      const txn = steps.map(([f, key, value]) => [f, Number(key), value] as const);
      const parse = (answer: Plain): Plain | undefined => {
        if (!Array.isArray(answer) || answer.length !== txn.length) return undefined;
        const done = txn.map(([f, key, value], index) => {
          const step: unknown = answer[index];
          if (!Array.isArray(step) || step[0] !== f || step[1] !== key) return undefined;
          const read = f === "r" ? parseRead((step[2] ?? null) as Plain) : value;
          return read === undefined ? undefined : [f, key, read];
        });
        return done.every((step) => step !== undefined) ? done : undefined;
      };
      return connection.ask(
        { type: "txn", txn },
        { name: "txn", expected: `the same steps, each read with null or ${result},`, parse },
      );
    },
  });
}

export const listAppendClient = createTransactionClient("a list of appended integers", parseList);
export const rwRegisterClient = createTransactionClient("an integer that was written", parseRegister);

/** Finds the entry of one topic in a map. An absent one, or an absent map, gives null. */
function entryIn(
  name: string,
  topic: string,
  { expected, parse }: Omit<ResultField<Plain>, "name">,
): ResultField<Plain> {
  return {
    name,
    expected: `a map from each key to ${expected}`,
    parse(map) {
      if (map !== null && !isBody(map)) return undefined;
      const entry = map?.[topic] ?? null;
      return entry === null ? null : parse(entry);
    },
  };
}

function parseRecords(records: Plain): Plain | undefined {
  const isPair = (record: readonly Plain[]): boolean =>
    Array.isArray(record) && record.length === 2 && Number.isSafeInteger(record[0]) && isWritten(record[1] as Plain);
  return Array.isArray(records) && records.every(isPair) ? records : undefined;
}

/** As in Maelstrom, a request names all topics that its client has used. The workload judges the answer for one of them. */
export const logClient: CreateClient = (connection) => {
  const polled: Record<string, number> = {};
  const committed: Record<string, number> = {};
  const withEarlier = (earlier: Record<string, number>, key: string, offset: number): Record<string, number> => ({
    ...Object.assign(earlier, { [key]: offset }),
  });
  return {
    send: (key: string, msg: number) => connection.ask({ type: "send", key, msg }, integerIn("offset")),
    poll: (key: string, offset: number) =>
      connection.ask(
        { type: "poll", offsets: withEarlier(polled, key, offset) },
        entryIn("msgs", key, { expected: "pairs of an offset and a message that was sent", parse: parseRecords }),
      ),
    commit: (key: string, offset: number) =>
      connection.send({ type: "commit_offsets", offsets: withEarlier(committed, key, offset) }),
    committed: (key: string) =>
      connection.ask(
        { type: "list_committed_offsets", keys: [...new Set([...Object.keys(polled), key])] },
        entryIn("offsets", key, integerIn("offsets")),
      ),
  };
};
