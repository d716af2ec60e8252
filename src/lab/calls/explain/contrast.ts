import { basename } from "node:path";
import { truncate } from "../../../trace/decoder.ts";
import type { Contrast } from "../../../trace/explanation.ts";
import type { CallStep, Request, RequestLog } from "../request-log.ts";
import { describeAnswer } from "../step-text.ts";
import { listCalls } from "./evidence.ts";
import { listRaces } from "./patterns.ts";
import { LETTERS } from "./rows.ts";

const DIFFERENCES_MAX = 3;
const SHOWN = { isBare: false };
const NO_START = { here: "started", there: "not started" };
const NO_REQUEST = { here: "sent", there: "not sent" };

type Difference = Contrast["differences"][number];

/**
 * Finds what the chosen requests did differently in a run of the same seed that passes. A request is matched by its text and
 * its number among equal ones, and a step by its kind and line.
 */
export function compareRequests(requests: readonly Request[], here: RequestLog, there: RequestLog): Difference[] {
  const all = requests.map((request, column) => {
    const letter = LETTERS[column] ?? "";
    const key = identify(request);
    const twin = there.requests.filter((one) => identify(one) === key)[
      here.requests.filter((one) => identify(one) === key).indexOf(request)
    ];
    if (twin !== undefined) return compareSteps(request, twin, letter);
    return request.kind === "request" || request.kind === "start"
      ? [{ what: letter, ...(request.kind === "start" ? NO_START : NO_REQUEST) }]
      : [];
  });
  // The first difference of each request explains its later ones.
  return [0, 1, 2].flatMap((rank) => all.flatMap((own) => own[rank] ?? [])).slice(0, DIFFERENCES_MAX);
}

/** Of a run with another seed, only the absence of the race compares. */
export function compareRaces(here: RequestLog, there: RequestLog): Difference[] {
  const [own, other] = [here, there].map(({ requests }) => listRaces(requests).length);
  return own === other ? [] : [{ what: "writes over an unseen change", here: `${own ?? 0}`, there: `${other ?? 0}` }];
}

function identify({ kind, name, inbound, node }: Request): string {
  return inbound === undefined
    ? `${kind} ${node} ${name}`
    : `${inbound.call.from} ${inbound.call.request.field?.("") ?? name}`;
}

function compareSteps(request: Request, twin: Request, letter: string): Difference[] {
  const index = (steps: readonly CallStep[]): Map<string, CallStep> => {
    const byKey = new Map<string, CallStep>();
    for (const step of steps) {
      const place = step.caller ?? step.place;
      const name = `${truncate(step.call.request.kind.split(" ", 1)[0] ?? "", 16)}${place === undefined ? "" : ` at ${basename(place.file)}:${place.line}`}`;
      let key = name;
      for (let n = 2; byKey.has(key); n++) key = `${name} (no. ${n})`;
      byKey.set(key, step);
    }
    return byKey;
  };
  const [own, other] = [index(listCalls(request)), index(listCalls(twin))];
  const describe = (step: CallStep | undefined): string =>
    step === undefined ? "not sent" : truncate(describeAnswer(step.call, SHOWN), 32);
  const steps = [...new Set([...own.keys(), ...other.keys()])].map((key) => ({
    what: `${letter}'s ${key}`,
    here: describe(own.get(key)),
    there: describe(other.get(key)),
  }));
  const answer = { what: `${letter}'s answer`, here: describe(request.inbound), there: describe(twin.inbound) };
  return [...steps, answer].filter(({ here, there }) => here !== there);
}
