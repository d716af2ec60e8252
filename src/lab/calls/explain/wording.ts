// Title, lede and contested value of each pattern. Every sentence states only what the rows show.
import { basename } from "node:path";
import { truncate } from "../../../trace/decoder.ts";
import type { Explanation, Row } from "../../../trace/explanation.ts";
import { maskSecrets, type Disclosure } from "../../../trace/secrets/masks.ts";
import type { CallStep, Request, RequestStep } from "../request-log.ts";
import { listCalls, type Evidence } from "./evidence.ts";
import { findOwner, findReadValue, type Race, type Repetition } from "./patterns.ts";
import type { RowList } from "./rows.ts";
import type { PatternName } from "../../../trace/calls/call.ts";

type Wording = Pick<Explanation, "pattern" | "title" | "lede" | "contested" | "remedy">;

export interface Scene {
  readonly evidence: Evidence;
  readonly list: RowList;
  readonly disclosure: Disclosure;
  /** The title where no pattern is found. */
  readonly headline: string;
}

const VALUE_MAX = 24;
const ABSENT = "absent";

/** ` at transfer.js:14`, or nothing. */
function at(row: Pick<Row, "place"> | undefined): string {
  return row?.place === undefined ? "" : ` at \`${basename(row.place.file)}:${row.place.line}\``;
}

/** Marks the reads and writes of a race. @returns its sentences, and the heading of its value. */
function markRace(race: Race, { list, disclosure }: Scene): Required<Pick<Wording, "lede" | "contested">> {
  const { read, write, between, otherRead } = race;
  const show = (value: string | undefined): string | undefined =>
    value === undefined || disclosure.isBare
      ? undefined
      : truncate(maskSecrets(`${race.name}=${value}`).slice(race.name.length + 1), VALUE_MAX);
  const [loser, winner] = [list.letterOf(between.request), list.letterOf(write.request)];
  const [seen, otherSeen] = [read, otherRead].map((step) => {
    const value = step && findReadValue(step, race);
    return value === null ? ABSENT : show(value);
  });
  const [lost, last] = [between, write].map(({ call }) => show(call.request.assigns?.value));
  for (const [step, value] of [
    [otherRead, otherSeen],
    [read, seen],
  ] as const)
    Object.assign(list.find(step) ?? {}, { isKey: true, access: "read", ...(value !== undefined && { value }) });
  markWrite(between, lost, list);
  markWrite(write, last, list);
  const { assigns, subject } = write.call.request;
  const isColumn = assigns !== undefined && !["value", "body"].includes(assigns.name);
  const key = disclosure.isBare
    ? race.name
    : (write.call.request.field?.("key") ?? (race.id === "" ? race.name : `${subject?.name ?? ""} ${race.id}`));
  const name = isColumn ? assigns.name : key;
  const what = seen === undefined ? name : seen === ABSENT ? `that ${key} was absent` : `${name} ${seen}`;
  const isBoth = otherRead !== undefined && otherSeen === seen;
  const reads = isBoth
    ? `Requests {${[loser, winner].sort().join("} and {")}} both read ${what}${at(list.find(read))}.`
    : `{${winner}} read ${what}${at(list.find(read))}.`;
  const verb = between.call.commit === undefined ? "wrote" : "committed";
  const change = lost === undefined ? `{${loser}} changed it${at(list.find(between))}` : `{${loser}} ${verb} ${lost}`;
  const over = assigns === undefined ? "added its own" : `wrote ${last === undefined ? "" : `${last} `}over it`;
  return {
    lede: [reads, `${change}. Then {${winner}} **${over}**${at(list.find(write))}.`],
    contested: { name: isColumn ? assigns.name : "value", of: key },
  };
}

/** In a transaction, a write takes the lock, and its commit sets the value. */
function markWrite(step: CallStep, value: string | undefined, list: RowList): void {
  const { commit } = step.call;
  const row = list.find(step);
  const commitRow = commit && list.find(listCalls(step.request as Request).find(({ call }) => call === commit));
  for (const part of list.rows.filter((one) => one.step === step)) part.isKey = part === row;
  Object.assign(
    row ?? {},
    { access: "write" },
    commitRow && step.call.request.assigns && { lockedBy: list.letterOf(step.request) },
  );
  Object.assign(
    commitRow ?? row ?? {},
    { isKey: true, access: "write", value: value ?? "changed" },
    commitRow && { lockedBy: "" },
  );
}

export function wordRace(race: Race, scene: Scene): Wording {
  const { list } = scene;
  const { write, between } = race;
  const marked = markRace(race, scene);
  Object.assign(list.find(write) ?? {}, { isBad: true });
  const route = nameRoute(write.request as Request);
  if (write.call.request.assigns === undefined && between.call.request.kind === write.call.request.kind) {
    return {
      ...marked,
      pattern: "effect-twice",
      title: `${route} added a row twice`,
      ...findRemedy(write, "check-then-insert"),
    };
  }
  if (between.call.request.assigns === undefined) return { ...marked, title: scene.headline };
  return { ...marked, pattern: "lost-update", title: `Lost update in ${route}`, ...findRemedy(write, "lost-update") };
}

export function wordRepetition({ first, second }: Repetition, race: Race | undefined, scene: Scene): Wording {
  const { list, evidence, disclosure } = scene;
  const [one, other] = [first, second].map((step) => list.letterOf(findOwner(step)));
  const isRaced =
    race !== undefined &&
    [race.write, race.between].every(({ request }) => request === findOwner(first) || request === findOwner(second));
  const marked = isRaced ? markRace(race, scene) : undefined;
  for (const [i, step] of [first, second].entries())
    Object.assign(
      list.find(step) ?? {},
      { isKey: true },
      i === 1 && { isBad: true },
      marked === undefined && { access: "write", value: `${i + 1}` },
    );
  const key = disclosure.isBare
    ? undefined
    : /^one (?:effect|line) for (?:[\w.$]+ (?="))?(.*)$/s.exec(evidence.violation.expected)?.[1]?.replaceAll('"', "");
  const named = key ?? (disclosure.isBare ? undefined : [...evidence.words][0]);
  const subject =
    named === undefined || named.startsWith("the request") ? "" : ` for ${truncate(maskSecrets(named), 40)}`;
  const title =
    second.type === "call"
      ? `${second.call.request.kind} took effect twice${subject}`
      : `"${truncate(list.find(second)?.text ?? "a line", 50)}" happened twice`;
  if (marked !== undefined && race !== undefined) {
    return { ...marked, pattern: "effect-twice", title, ...findRemedy(race.write, "check-then-act") };
  }
  const doing = second.type === "call" ? "made the call" : "printed it";
  const again =
    one === other
      ? `{${one}} **${doing} again**`
      : `${isRetry(first, second) ? "Its retry " : ""}{${other}} **${doing} again**`;
  const unheard = first.type === "call" && first.call.returned === undefined ? ", and never received the answer" : "";
  return {
    pattern: "effect-twice",
    title,
    lede: [
      `${one === "" ? first.node : `{${one}}`} ${doing}${at(list.find(first))}${unheard}.`,
      ...describeHits(scene),
      `${again}${at(list.find(second))}.`,
    ],
    contested: { name: "effects", of: subject.slice(" for ".length) },
    remedy: "Give all attempts one idempotency key, and let the receiver refuse the second.",
    ...findRemedy(second, "effect-twice"),
  };
}

/** The advice of the step's protocol, if it has any. */
function findRemedy(step: RequestStep, pattern: PatternName): Pick<Wording, "remedy"> {
  const remedy = step.type === "call" ? step.call.decoder.remedies?.[pattern] : undefined;
  return remedy === undefined ? {} : { remedy };
}

/** Without a pattern, the lede says where the faults fell. */
export function wordPlainly(scene: Scene): Wording {
  const { list, evidence } = scene;
  const last = list.find(evidence.namedSteps.at(-1)) ?? list.rows.findLast(({ type }) => type === "unsent");
  if (last !== undefined) last.isBad = true;
  return { title: scene.headline, lede: describeHits(scene) };
}

function describeHits({ list, evidence }: Scene): string[] {
  const sentences = evidence.hits
    .toSorted((a, b) => a.record - b.record)
    .slice(-3)
    .flatMap(({ sentence, record, origin, requests }) => {
      const row = list.rows.find((one) => one.type === "fault" && one.record === record);
      if (row === undefined) return [];
      const letter = list.letterOf(requests[0]);
      const start = sentence.replace(/\.$/, "");
      if (origin === undefined || row.place === undefined)
        return letter === "" ? sentence : `${start} during {${letter}}.`;
      return `${start} right ${row.isBeforeCall ? "before" : "after"} {${letter}}'s \`${truncate(origin.kind, 48)}\`${at(row)}.`;
    });
  return [...new Set(sentences)];
}

/** True if two steps serve equal requests of one client. */
function isRetry(first: RequestStep, second: RequestStep): boolean {
  return isSameRequest(findOwner(first), findOwner(second));
}

export function isSameRequest(one: Request | undefined, other: Request | undefined): boolean {
  const [a, b] = [one?.inbound?.call, other?.inbound?.call];
  if (a === undefined || b === undefined || a === b || a.from !== b.from) return false;
  const isSettled = a.returned !== undefined && a.answered?.outcome !== "failed";
  return (
    !isSettled && (a.request.field?.("") ?? a.request.operation) === (b.request.field?.("") ?? b.request.operation)
  );
}

function nameRoute({ inbound, name }: Request): string {
  return inbound?.call.request.kind ?? name;
}
