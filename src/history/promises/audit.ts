// Start here. This folder judges the data of a cluster from plain requests, of which nobody has said what they mean.
//
// An example. A workload has the steps `PUT /kv/{key}` with the body `{ value: {n} }`, `GET /kv/{key}` and `DELETE /kv/{key}`:
//
// 1. An *auditor* sends those steps to every member, with values that occur nowhere else. Such a value is a *mark*. After the load it
//    reads everything at every member. Its requests with their answers are the *audit* of a run, which this file describes.
// 2. Four *control* runs show what the steps mean. `register-fit.ts` finds that the GET shows the mark of the last PUT, unless a DELETE
//    came later. `counters.ts` finds numbers that are the sum of earlier writes.
// 3. `learn.ts` adds the *promises* for which those meanings give evidence. They are assumed, whatever the controls have lost.
// 4. `breaches.ts` judges any audit by that *lesson*, also those of the controls, and `agreement.ts` compares the members' last answers.
// 5. `gaps.ts` lists the evidence that a pass would need, and that an audit lacks.
import { byCodeUnit } from "../../data/plain.ts";

/** The writes that a read can show: those of its round, those with its key, or all. */
export type Scope = "round" | "key" | "all";

export interface AuditedStep {
  /** As the scenario writes it: `GET /kv/{key}`. */
  readonly name: string;
  readonly isWrite: boolean;
  /** True if it gets a token or a cookie for the other steps, and so writes no data. */
  readonly isLogin?: boolean;
  /** The nodes that were asked in the end. */
  readonly members: readonly string[];
  /** Of a write: the step that would probably read its effect. */
  readonly readBack?: string;
  readonly scope: Scope;
  /** True if it sends `{key}`, or something that `setup` has kept for that key. */
  readonly hasKey: boolean;
  /** True if all attempts of a request carry one id, by which the server is meant to drop a repetition. */
  readonly hasId: boolean;
}

/** The parts of an answer by their paths, such as `json.total`. */
export type Leaves = Readonly<Record<string, string | number | boolean | null>>;

/** One request, with the answer to its last attempt. Times have any unit. */
export interface Exchange {
  /** Its index in {@link Audit.steps}. */
  readonly step: number;
  /** As it was sent: `GET /kv/k101`. */
  readonly request: string;
  readonly node: string;
  /** From 1. It is 0 for a write of the workload's own clients, which has no marks. */
  readonly round: number;
  readonly key: string;
  readonly begunAt: number;
  readonly time: number;
  readonly record: number;
  /** 0 without an answer. */
  readonly status: number;
  readonly attempts: number;
  /** The marks that a write sends, or those that a read shows, in their order. */
  readonly marks: readonly string[];
  /** Of a write: the marks of earlier writes of its round that it sends again. */
  readonly resent?: readonly string[] | undefined;
  /** Of a read: for each mark that several entries of one list have, the number of those entries. */
  readonly repeats?: Readonly<Record<string, number>> | undefined;
  /** Of a read: the length of its longest list, over all pages that it has followed. */
  readonly entries?: number | undefined;
  /** True for a read that shows only one page of a list, so that a missing mark says nothing. See `pages.ts`. */
  readonly isPage?: boolean;
  readonly leaves: Leaves;
  /** The numbers in the body of a write, by their paths. */
  readonly amounts: Readonly<Record<string, number>>;
  /** `final`: a read after the load. `later`: the same read, minutes after the members have settled. `again`: a last round of steps. */
  readonly phase: "load" | "final" | "later" | "again";
}

export interface Audit {
  readonly steps: readonly AuditedStep[];
  /** In the order of their ends. */
  readonly exchanges: readonly Exchange[];
  /** The last time at which a node started again; absent if none did. */
  readonly restartedAt?: number | undefined;
  /** The same for each node that did. */
  readonly restarts?: Readonly<Record<string, number>> | undefined;
  /** True if the run has ended while the auditor still waited for the members. */
  readonly isCutShort?: boolean;
}

/** How a write is acknowledged without faults. A 200 may say `accepted: false` in its body. */
export interface Acknowledgement {
  readonly statuses: readonly number[];
  readonly leaves: Leaves;
}

/** A write with what is known of its effect. */
export interface Write extends Exchange {
  readonly isAcknowledged: boolean;
}

export function isSuccess({ status }: Pick<Exchange, "status">): boolean {
  return status >= 200 && status < 300;
}

/** True if a read has shown data, or that there is none. */
export function isAnswered(read: Exchange): boolean {
  return isSuccess(read) || read.status === 404 || read.status === 410;
}

/** True if a read is evidence for the marks that it lacks. */
export function showsAll(read: Exchange): boolean {
  return isAnswered(read) && read.isPage !== true;
}

/** An answer may have other values that look like marks, such as the id of a request. Only those that a write has sent are data. */
export function keepWrittenMarks({ steps, exchanges }: Pick<Audit, "steps" | "exchanges">): Exchange[] {
  const written = new Set(exchanges.flatMap(({ step, marks }) => (steps[step]?.isWrite === true ? marks : [])));
  return exchanges.map((exchange) => ({ ...exchange, marks: exchange.marks.filter((mark) => written.has(mark)) }));
}

/** @param usual  By the index of a step. */
export function listWrites(audit: Audit, usual: readonly (Acknowledgement | undefined)[]): Write[] {
  const isUsual = ({ step, status, leaves }: Exchange): boolean => {
    const { statuses = [], leaves: wanted = {} } = usual[step] ?? {};
    return statuses.includes(status) && Object.entries(wanted).every(([path, value]) => leaves[path] === value);
  };
  return audit.exchanges
    .filter(({ step }) => audit.steps[step]?.isWrite === true)
    .map((write) => ({ ...write, isAcknowledged: isUsual(write) }));
}

/** The answered reads of one step while the load went on. */
export function listEarlyReads({ exchanges }: Audit, step: number): Exchange[] {
  return exchanges.filter((read) => read.step === step && read.phase === "load" && showsAll(read));
}

/** For each thing that was read after the load: the latest attempt at each member, whether or not that got an answer. */
export function listLastReads({ exchanges }: Audit, phase: "final" | "later" = "final"): Exchange[][] {
  const reads = exchanges.filter((read) => read.phase === phase);
  return [...Map.groupBy(reads, nameSubject).values()].map((own) =>
    [...new Map(own.map((read) => [read.node, read])).values()].sort((a, b) => byCodeUnit(a.node, b.node)),
  );
}

/** The same for one step, with only the answered reads. */
export function listLastAnswers(audit: Audit, step: number, phase?: "final" | "later"): Exchange[][] {
  return listLastReads(audit, phase)
    .map((reads) => reads.filter((read) => read.step === step && showsAll(read)))
    .filter((answers) => answers.length > 0);
}

/** Equal for the reads of one thing at several members. */
export function nameSubject({ step, round, key }: Pick<Exchange, "step" | "round" | "key">): string {
  return `${step} ${round} ${key}`;
}

/** The part of the data to which an exchange belongs, if the data is divided by this scope. */
export function findCell({ round, key }: Exchange, scope: Scope): string {
  if (scope === "all") return "";
  return scope === "key" ? key : String(round);
}
