// Sends the auditor's requests for one workload to chosen members, finds their marks, and records them.
import type { AuditedStep, Exchange } from "../../../history/promises/audit.ts";
import { toExchange } from "../../../lab/checkers/history/audit-log.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Message } from "../../../ports/transport.ts";
import { Content } from "../content.ts";
import { createUuid } from "../values.ts";
import type { KeptNames, Users } from "../workload/session.ts";
import { listKeptNames } from "../workload/step-names.ts";
import { StepRunner, type Exchange as Sent, type StepEnd } from "../workload/step-runner.ts";
import { splitRequest, type Step } from "../workload/steps.ts";
import { findError, recordExchange, type Origin } from "./exchanges.ts";
import { countEntries, countRepeats, findLongestList, findMarks, findShownMarks } from "./marks.ts";
import { enlargePage, findNextPage } from "./paging.ts";

/** The statuses after which the auditor logs in again. */
const REFUSALS: readonly unknown[] = [401, 403];
/** A list with more pages is judged as one page. */
const PAGES_MAX = 500;

/** One pass through the steps of a workload. */
export interface Round {
  /** From 1, over all workloads. */
  readonly number: number;
  readonly key: string;
  readonly names: KeptNames;
  /** The marks that its writes have sent so far. */
  readonly sent: Set<string>;
}

export interface MemberClientOptions {
  readonly target: URL | undefined;
  readonly users: Users;
  readonly steps: readonly Step[];
  readonly audited: readonly Omit<AuditedStep, "members">[];
  readonly logins: readonly Step[];
  /** The index of its first step in the audit. */
  readonly first: number;
  /** Those of all workloads, to which it adds. Their times are in µs of the auditor's clock. */
  readonly exchanges: Exchange[];
}

/** What a login has given. A member may know only its own sessions. */
interface Session {
  readonly names: KeptNames;
  readonly users: Users;
}

/** What a read answers about data that does not exist. */
interface Blank {
  /** How often it repeats a value of its request. Absent if it fails. */
  readonly echoes: number | undefined;
  readonly error: string | undefined;
}

export class MemberClient {
  /** The latest order `workload.members`. */
  members: Message | undefined;
  readonly #env: NodeEnv;
  readonly #options: MemberClientOptions;
  /** Its reads ask for large pages, if the server takes that. */
  readonly #steps: Step[];
  /** By member: the connections that carry no request. */
  readonly #idle = new Map<string, StepRunner[]>();
  /** By member, from its first refusal on. */
  readonly #sessions = new Map<string, Session>();
  /** By step. */
  readonly #blanks = new Map<number, Blank>();

  constructor(env: NodeEnv, options: MemberClientOptions) {
    this.#env = env;
    this.#options = options;
    this.#steps = [...options.steps];
  }

  /** Sends a request without recording it. After a refusal it logs in at that member, and tries once more. */
  async run(member: string, step: Step, names: KeptNames): Promise<StepEnd> {
    const { logins } = this.#options;
    const end = await this.#runInSession(member, step, names);
    if (logins.length === 0 || logins.includes(step) || !REFUSALS.includes(end.exchange?.result.answer?.status))
      return end;
    const session = { names: new Map(names), users: this.#options.users.copy() };
    for (const login of logins) if ((await this.#request(member, login, session)).type !== "succeeded") return end;
    const kept = listKeptNames(logins);
    this.#sessions.set(member, {
      ...session,
      names: new Map([...session.names].filter(([name]) => kept.includes(name))),
    });
    return this.#runInSession(member, step, names);
  }

  /** Reads data that nobody has written, to learn what the answer looks like then. @returns false without an answer. */
  async readBlank(member: string, step: number, names: KeptNames): Promise<boolean> {
    const written = this.#steps[step] as Step;
    const request = enlargePage(written.request);
    if (
      request !== undefined &&
      (await this.run(member, { ...written, request }, names)).exchange?.result.answer?.status === 200
    )
      this.#steps[step] = { ...written, request };
    const { exchange } = await this.run(member, this.#steps[step] as Step, names);
    const answer = exchange?.result.answer;
    if (exchange === undefined || answer === undefined || answer.status >= 500) return false;
    const asked = listAskedMarks(exchange);
    const error = findError(answer);
    const isShown = answer.status < 300 && error === undefined;
    const echoes = isShown ? findShownMarks(answer.text).filter((mark) => asked.includes(mark)).length : undefined;
    this.#blanks.set(step, { echoes, error });
    return true;
  }

  /** @returns true if the round can go on. */
  async send(
    member: string,
    step: number,
    { round, phase }: { round: Round; phase: Exchange["phase"] },
  ): Promise<boolean> {
    const { audited, exchanges, first } = this.#options;
    const { isWrite, scope } = audited[step] as AuditedStep;
    const written = this.#steps[step] as Step;
    round.names.set("uuid", createUuid(this.#env.random));
    const after = exchanges.length;
    const { type, exchange: firstPage } = await this.run(member, written, round.names);
    if (firstPage === undefined) return false;
    // While writes go on, the pages of a list do not fit together.
    const isWhole = !isWrite && phase !== "load";
    const exchange = isWhole
      ? await this.#followPages(member, { step: written, names: round.names }, firstPage)
      : firstPage;
    const found = isWrite ? listSentMarks(exchange, round) : this.#readAnswer(exchange, step, round);
    const isCutOff = !isWrite && hasNextPage(exchange);
    // A read that does not depend on its round or its key is the same read in every round.
    const subject = {
      round: isWrite || scope === "round" ? round.number : 0,
      key: isWrite || scope !== "all" ? round.key : "",
    };
    const origin = { step: first + step, phase, after, ...found, ...subject, ...(isCutOff && { isPage: true }) };
    const fields = recordExchange(this.#env, origin, exchange);
    const record = { time: 1_000 * this.#env.clock.monotonic(), id: exchanges.length };
    if (fields !== undefined) exchanges.push(toExchange(fields, record, exchanges));
    return type === "succeeded" || (!isWrite && written.keep === undefined);
  }

  /** A fault may have broken a connection without a sign. */
  closeIdle(): void {
    for (const runners of this.#idle.values()) for (const runner of runners) runner.close();
  }

  async #runInSession(member: string, step: Step, names: KeptNames): Promise<StepEnd> {
    const session = this.#sessions.get(member);
    for (const [name, value] of session?.names ?? []) names.set(name, value);
    return this.#request(member, step, { names, users: session?.users ?? this.#options.users });
  }

  async #request(member: string, step: Step, session: Session): Promise<StepEnd> {
    const idle = this.#idle.getOrInsertComputed(member, () => []);
    const runner = idle.pop() ?? this.#connect(member);
    if (this.members !== undefined) runner.follow(this.members);
    const end = await new Promise<StepEnd>((resolve) => runner.run(step, session, resolve));
    idle.push(runner);
    return end;
  }

  #connect(member: string): StepRunner {
    const runner = new StepRunner(this.#env, this.#options.target, 0);
    runner.recordsOperations = false;
    runner.stayAt(member);
    return runner;
  }

  /** @returns an exchange whose answer has all pages, or else the first one that has failed. */
  async #followPages(member: string, { step, names }: { step: Step; names: KeptNames }, first: Sent): Promise<Sent> {
    const { method } = splitRequest(step.request);
    const { keep: _, ...plain } = step;
    const pages = [first];
    for (let last = first; pages.length < PAGES_MAX; pages.push(last)) {
      const { answer } = last.result;
      const next =
        answer?.status === 200 && countEntries(answer) > 0 ? findNextPage(answer, last.request.url) : undefined;
      if (next === undefined) return pages.length === 1 ? first : joinPages(pages);
      const request = `${method} {nextPage}`;
      const { exchange } = await this.run(member, { ...plain, request }, new Map(names).set("nextPage", next));
      const { status = 0, text } = exchange?.result.answer ?? {};
      // The guess at the name of a parameter was wrong.
      if (exchange === undefined || text === answer?.text || (status >= 400 && status < 500)) return first;
      if (status !== 200) return { ...exchange, request: first.request };
      last = exchange;
    }
    return first;
  }

  #readAnswer(sent: Sent, step: number, round: Round): Pick<Origin, "marks" | "entries" | "repeats" | "status"> {
    const { answer } = sent.result;
    if (answer === undefined || answer.status >= 300) return { marks: [] };
    const { echoes, error: notFound } = this.#blanks.get(step) ?? {};
    const error = findError(answer);
    if (error !== undefined) return { marks: [], ...(error === notFound && { status: 404 }) };
    const asked = listAskedMarks(sent);
    const found = findShownMarks(answer.text);
    const others = found.filter((mark) => !asked.includes(mark));
    const exists = echoes === undefined || found.length - others.length > echoes;
    const isOfRound = this.#options.audited[step]?.scope === "round";
    const repeats = Object.entries(countRepeats(answer)).filter(([mark]) => !asked.includes(mark));
    return {
      marks: [...new Set([...others, ...(exists ? asked : []), ...(exists && isOfRound ? [nameRound(round)] : [])])],
      entries: countEntries(answer),
      ...(repeats.length > 0 && { repeats: Object.fromEntries(repeats) }),
    };
  }
}

function hasNextPage({ request, result: { answer } }: Sent): boolean {
  return answer?.status === 200 && countEntries(answer) > 0 && findNextPage(answer, request.url) !== undefined;
}

/** One answer with the entries of all pages as its list. */
function joinPages(pages: readonly Sent[]): Sent {
  const [first] = pages as [Sent];
  const entries = pages.flatMap(({ result: { answer } }) => findLongestList(answer as Content));
  const bytes = Buffer.from(JSON.stringify(entries)).toString("latin1");
  const answer = new Content({ status: 200, headers: [["content-type", "application/json"]] }, bytes);
  return { ...first, result: { ...first.result, answer } };
}

function listAskedMarks({ request }: Sent): string[] {
  return findMarks(`${request.path} ${request.body ?? ""}`);
}

/** The values that tell a write from the earlier ones of its round. Without any, it can only show by the existence of its subject. */
function listSentMarks(sent: Sent, round: Round): Pick<Origin, "marks" | "resent"> {
  const all = listAskedMarks(sent);
  const values = [...new Set(all)].filter((mark) => mark !== round.key);
  const resent = values.filter((mark) => round.sent.has(mark));
  const fresh = values.filter((mark) => !round.sent.has(mark));
  for (const mark of fresh) round.sent.add(mark);
  if (fresh.length > 0) return { marks: fresh, ...(resent.length > 0 && { resent }) };
  return { marks: values.length > 0 ? values : [all.includes(round.key) ? round.key : nameRound(round)] };
}

function nameRound({ number }: Round): string {
  return `round ${number}`;
}
