// Finds the place at which the calls of one kind carry a fencing token.
import type { Leases } from "../../../service/leases.ts";
import type { SiteCall } from "../../../service/sites.ts";
import type { Call } from "../../../trace/calls/call.ts";

const CONTENT_MAX = 4_000;
const TOKEN_WORDS = /token|fenc|epoch|term\b/i;
/** No counter or index of a program equals a token of so many digits by chance. */
const UNMISTAKABLE_DIGITS = 7;

/** The text of a request, with the headers of HTTP. */
export function readContent({ request }: Call): string {
  const head = request.details?.["head"];
  const whole = typeof head === "string" ? `${head} ${request.field?.("body") ?? ""}` : request.field?.("");
  return (whole ?? request.operation).slice(0, CONTENT_MAX);
}

/**
 * The values of a request by their places. A value that follows a name, as in `"epoch":7`, `X-Token: 7` or `fence <= 7`, has that name.
 * A parameter of SQL or an argument of Redis has its position.
 */
export function readValues(call: Call): Map<string, string> {
  const values = new Map<string, string>();
  const isPositional = call.request.details?.["head"] === undefined;
  for (let i = 0; isPositional && i < 32; i++) {
    const value = call.request.field?.(`args.${i}`);
    if (value === undefined) break;
    values.set(`#${i}`, value);
  }
  const content = readContent(call);
  for (const [, name = "", value = ""] of content.matchAll(
    /\b([\w-]+)\\?["']?\s*(?:[:=]|[<>]=?)\s*\\?["']?([\w.@-]+)/g,
  ))
    if (!values.has(name)) values.set(name, value);
  const [, body] = /\s"?(\d+)"?$/.exec(content) ?? [];
  if (body !== undefined && !isPositional) values.set("#body", body);
  // Literals of SQL and the parts of a path.
  for (const [i, [number]] of [...call.request.operation.matchAll(/(?<![\w$])\d+\b/g)].entries())
    values.set(`#literal${i}`, number);
  return values;
}

/**
 * The token of each call of one kind; empty if they carry none visibly. A place holds a token if it has one of the sender's own in every
 * call. Small numbers may do so by chance, so they need a telling name, or must change as the sender's token does.
 */
export function findTokens<Write extends SiteCall>(actions: readonly Write[], leases: Leases): Map<Write, string> {
  const [first] = actions;
  if (first?.call === undefined) return new Map();
  const isOwn = ({ node, sent }: SiteCall, value: string | undefined): boolean =>
    leases.listWithToken(node, value ?? "").some(({ granted }) => granted.record < sent.record);
  const places = [...readValues(first.call)].flatMap(([place, value]) => (isOwn(first, value) ? place : []));
  if (places.length === 0) return new Map();
  const values = actions.map(({ call }) => readValues(call as Call));
  const isNamed = (place: string): boolean => TOKEN_WORDS.test(place.startsWith("#") ? first.kind : place);
  const candidates = places
    .map((place) => ({ place, tokens: new Map(actions.map((action, i) => [action, values[i]?.get(place) ?? ""])) }))
    .filter(({ tokens }) => [...tokens].every(([action, token]) => isOwn(action, token)))
    .filter(({ place, tokens }) => isNamed(place) || isUnmistakable(tokens))
    .map((candidate) => ({ ...candidate, distinct: new Set(candidate.tokens.values()).size }));
  return candidates.sort((a, b) => b.distinct - a.distinct)[0]?.tokens ?? new Map<Write, string>();
}

function isUnmistakable(tokens: ReadonlyMap<SiteCall, string>): boolean {
  if ([...tokens.values()].every((token) => token.length >= UNMISTAKABLE_DIGITS)) return true;
  const byNode = Map.groupBy(tokens, ([{ node }]) => node);
  return byNode.size > 1 && [...byNode.values()].some((own) => new Set(own.map(([, token]) => token)).size > 1);
}

/** A server may refuse with a successful status, as in `200 {"accepted":false}`. Its answer then differs by more than numbers. */
export function isAnsweredAlike(one: Call, other: Call): boolean {
  const readShape = ({ answered }: Call): string => {
    const body = answered?.details?.["body"] ?? answered?.details?.["rows"] ?? answered?.values ?? "";
    return `${answered?.text ?? ""} ${JSON.stringify(body)}`.replace(/\b[\w-]*\d[\w.-]*/g, "#");
  };
  return readShape(one) === readShape(other);
}
