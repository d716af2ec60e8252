// The parts of a call by the names that checks have for them. A decoder names the plain parts, such as `$1` or `args.1`. This file adds
// the JSON inside any of those, as in `args.1.json.order`, and the answer, as in `answer.json.id`.
import type { Call, CallId, CallRequest } from "./call.ts";
import { listJsonPaths, readJsonPath } from "./json-path.ts";

type Values = readonly (string | undefined)[];

/** A whole call, or one of its parts. */
export interface CallPart {
  readonly call: Call;
  readonly request: CallRequest;
}

const ANSWER = "answer";
/** The name of a part, and a path in its JSON. Without the first, the part is the body. */
const JSON_NAME = /^(?:(.+?)\.)?json((?:[.[].*)?)$/s;

export function isAnswerField(name: string): boolean {
  return name === ANSWER || name.startsWith(`${ANSWER}.`);
}

/** @returns one value, or one for each document, row or element of a batch. A missing one is `undefined`. */
export function readField(part: CallPart, name: string): Values {
  const [, base = "", path] = JSON_NAME.exec(name) ?? [];
  if (path === undefined) return readPlain(part, name);
  const body = readPlain(part, base === "" ? "body" : base === ANSWER ? `${ANSWER}.body` : base);
  const texts = body[0] === undefined && base === ANSWER ? readPlain(part, base) : body;
  // A document may have a field that is called json.
  if (texts[0] === undefined) return readPlain(part, name);
  return texts.flatMap((text) => (text === undefined ? [undefined] : readJsonPath(text, path)));
}

function readPlain({ call, request }: CallPart, name: string): Values {
  const fields = isAnswerField(name) ? listAnswerFields(call, name.slice(ANSWER.length + 1)) : [];
  const values = fields.filter((field) => field.name === name).map(({ value }) => value);
  return values.length > 0 ? values : (request.listFields?.(name) ?? [request.field?.(name)]);
}

export function listAnswerFields({ decoder, answered }: Call, wanted?: string): Pick<CallId, "name" | "value">[] {
  if (answered === undefined) return [];
  const fields = decoder.listAnswerFields?.(answered, wanted);
  return (
    fields?.map(({ name, value }) => ({ name: `${ANSWER}.${name}`, value })) ?? [{ name: ANSWER, value: answered.text }]
  );
}

/** The names that have a value in this call, the most readable first. A part with JSON is replaced by the paths in it. */
export function listFieldNames(part: CallPart): string[] {
  const ofAnswer = new Set(listAnswerFields(part.call).map(({ name }) => name));
  return [...(part.request.fieldNames ?? []), ...ofAnswer].flatMap((name) => {
    const [value] = readPlain(part, name);
    const paths = listJsonPaths(value ?? "");
    if (paths.length === 0) return value === undefined || value === "" ? [] : name;
    const base = /^(answer\.)?body$/.test(name) ? name.replace("body", "json") : `${name}.json`;
    return paths.map((path) => base + path);
  });
}
