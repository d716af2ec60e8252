// What the control runs teach about a cluster: which read shows which write. Damage in a control never takes a promise away.
//
// Only two promises depend on the design. A read must be fresh if no control has it stale, and data must be durable if it reaches a disk.
import {
  listDifferences,
  listPassingParts,
  namePart,
  readParts,
  type Difference,
  type Meanings,
  ORDER,
} from "./agreement.ts";
import {
  isAnswered,
  isSuccess,
  listLastReads,
  listWrites,
  type Acknowledgement,
  type Audit,
  type Exchange,
} from "./audit.ts";
import { PROMISES, type PromiseName } from "./names.ts";
import { fitCounters, isTooLow, listMiscounts, listStaleCounts } from "./counters.ts";
import { fitRegisters } from "./register-fit.ts";
import { countLosses, listStaleReads, type Evidence, type RegisterModel } from "./registers.ts";

export interface Controls {
  /** No fault. Its auditor reads everything again some minutes later. */
  readonly calm: Audit;
  /** Slow links between the members. With fast links, a store that is only eventually consistent looks fresh. */
  readonly slow: Audit;
  /** No message of one member arrives for some seconds. A store that waits for its copies only briefly looks fresh without that. */
  readonly stalled: Audit;
  /** A clean restart of all members, after the last write. */
  readonly restart: Audit;
}

export type ControlName = keyof Controls;

/** How to read an audit. Plain data. */
export interface Reading extends Meanings {
  /** By the index of a step. */
  readonly acknowledgements: readonly (Acknowledgement | undefined)[];
  /** The parts of answers that are no data, such as a time. */
  readonly volatile: readonly string[];
  /** The steps that every member has served. Standbys serve none. */
  readonly servedByAll: readonly number[];
  /** The steps that some member has served. */
  readonly served: readonly number[];
  /** True if values vanish without a fault, as those with a TTL do. That excuses a missing value only if `kept` is denied. */
  readonly expires: boolean;
  /** The reads that may show old data, as a search may. */
  readonly lagging: readonly number[];
  /** The reads whose entries have one order at all members, even after messages were held. Their order is data. */
  readonly ordered: readonly number[];
  /** The nodes whose restart may lose any data. */
  readonly forgetful: readonly string[];
}

/** Plain data. */
export interface Lesson extends Reading {
  readonly steps: Audit["steps"];
  /** Those that count unless the user denies them. */
  readonly promises: readonly PromiseName[];
  /** Those for which the steps give evidence. */
  readonly judgeable: readonly PromiseName[];
  /** The promises that each control has broken. */
  readonly broken?: Readonly<Partial<Record<ControlName, readonly PromiseName[]>>>;
}

/** What the model knows about the place of the data. */
export interface DataPlace {
  /** True if the members have written their data to files. */
  readonly usesFiles: boolean;
  readonly forgetful: readonly string[];
  /** True if a disk or a database could have kept the data over a restart. Otherwise only the memory of a node that went on running has. */
  readonly hasStore: boolean;
}

export function learn(
  { calm, slow, stalled, restart }: Controls,
  { usesFiles, forgetful, hasStore }: DataPlace,
): Lesson {
  const audits = [calm, slow];
  const acknowledgements = findAcknowledgements(audits);
  const toEvidence = (audit: Audit): Evidence => ({ audit, writes: listWrites(audit, acknowledgements) });
  const runs = audits.map(toEvidence);
  const meanings = fitMeanings(runs);
  const { registers, counters } = meanings;
  const countAllLosses = (run: Evidence, phase?: "later"): number =>
    registers.reduce((sum, model) => sum + countLosses(model, run, phase), 0) +
    counters.flatMap((model) => listMiscounts(model, run, phase).filter(isTooLow)).length;
  const held = toEvidence(stalled);
  const lagging = [...runs, held].flatMap((run) => [
    ...registers.flatMap((model) => (listStaleReads(model, run).length > 0 ? model.step : [])),
    ...counters.flatMap((model) => (listStaleCounts(model, run).length > 0 ? model.step : [])),
  ]);

  const compare = ({ audit, writes }: Evidence): Difference[] =>
    listDifferences(listLastReads(audit), { ...meanings, writes, volatile: new Set(), expires: false, ordered: [] });
  const differences = runs.flatMap(compare);
  const isData = ({ kind, path, answers }: Difference): boolean =>
    kind === "data" || path === "status" || holdsMarks(audits, (answers[0] as Exchange).step, path);
  const expires = countAllLosses(toEvidence(calm), "later") > countAllLosses(toEvidence(calm));
  const volatile = [
    ...differences.flatMap((own) => (isData(own) ? [] : namePart((own.answers[0] as Exchange).step, own.path ?? ""))),
    ...listChangedParts(calm),
    ...listRestartedParts(calm, restart),
  ];

  const unordered = [...differences, ...compare(held)].flatMap(({ path, answers }) =>
    path === ORDER ? (answers[0] as Exchange).step : [],
  );

  const hasData = registers.length + counters.length > 0;
  const hasEvidence: Record<PromiseName, boolean> = {
    agree: listLastReads(calm).some((reads) => reads.filter(isAnswered).length > 1),
    kept: hasData,
    counted: counters.length > 0 || registers.some(({ cell, scope }) => cell !== scope),
    durable: hasData,
    fresh: hasData,
  };
  const keepsAll = listLastReads(restart).flat().some(isAnswered) && countAllLosses(toEvidence(restart)) === 0;
  const isByDesign: Partial<Record<PromiseName, boolean>> = {
    durable: usesFiles || (hasStore && (keepsAll || showsEarlierWrite(restart))),
    fresh: lagging.length === 0,
  };
  const judgeable = PROMISES.filter((name) => hasEvidence[name]);
  return {
    ...meanings,
    ...findServedSteps(calm),
    steps: calm.steps,
    acknowledgements,
    volatile: [...new Set(volatile)],
    expires,
    lagging: [...new Set(lagging)].sort((a, b) => a - b),
    ordered: [...new Set(registers.map(({ step }) => step))].filter((step) => !unordered.includes(step)),
    forgetful,
    judgeable,
    promises: judgeable.filter((name) => isByDesign[name] ?? true),
  };
}

/** The best reading that a run gives of itself. Its auditor has no other, and must know whether to wait for the members. */
export function guessReading(audit: Audit): Reading {
  const acknowledgements = findAcknowledgements([audit]);
  const meanings = fitMeanings([{ audit, writes: listWrites(audit, acknowledgements) }]);
  return {
    ...meanings,
    ...findServedSteps(audit),
    acknowledgements,
    volatile: listPassingParts(audit),
    expires: false,
    lagging: [],
    ordered: [],
    forgetful: [],
  };
}

/** The reads that show data, and that no control has had stale. */
export function listFreshReads({ registers, counters, lagging }: Reading): number[] {
  return [...new Set([...registers, ...counters].map(({ step }) => step))].filter((step) => !lagging.includes(step));
}

/** A read with a wrong answer in a control keeps its best meaning, so that a mistake cannot make it look like no data. */
function fitMeanings(runs: readonly Evidence[]): Meanings {
  const { steps } = (runs[0] as Evidence).audit;
  const reads = [...steps.keys()].filter((step) => steps[step]?.isWrite === false);
  const all = reads.flatMap((step) => fitRegisters(step, runs));
  // A key that only comes to exist is no value.
  const hasValue = (step: number): boolean =>
    runs.some(({ writes }) =>
      writes.some((write) => write.step === step && write.marks.some((mark) => mark !== write.key)),
    );
  const setters = [...steps.keys()].filter(
    (step) => hasValue(step) && all.some(({ effects }) => effects[step] === "sets"),
  );
  const counters = reads.flatMap((step) => {
    const ofAll = fitCounters(step, runs, setters);
    return ofAll.length > 0 ? ofAll : fitCounters(step, runs.slice(0, 1), setters);
  });
  // The key in the answer of a counter exists from its first addition on, which says nothing more.
  const isCounterKey = ({ step, effects }: RegisterModel): boolean =>
    counters.some((model) => model.step === step) && !effects.some((effect, i) => effect === "sets" && hasValue(i));
  // An amount of `{n}` is a mark too, and a sum shows it until the second addition.
  const isSum = ({ step, effects }: RegisterModel): boolean =>
    counters.some(
      (model) =>
        model.step === step &&
        effects.every(
          (effect, i) =>
            effect !== "sets" || model.addends.some((addend) => addend.step === i && addend.amount !== undefined),
        ) &&
        runs.every((run) => !isList(step, run)),
    );
  return { registers: all.filter((model) => !isCounterKey(model) && !isSum(model)), counters };
}

/** True if an answer shows several values, as a statement does that lists the deposits beside their sum. */
function isList(step: number, { audit }: Evidence): boolean {
  return audit.exchanges.some(
    (read) => read.step === step && read.marks.filter((mark) => mark !== read.key).length > 1,
  );
}

/** True if the final reads show any value, although all members have restarted since the last write. */
function showsEarlierWrite(audit: Audit): boolean {
  return listLastReads(audit).some((reads) => reads.some(({ marks, key }) => marks.some((mark) => mark !== key)));
}

function findAcknowledgements(audits: readonly Audit[]): (Acknowledgement | undefined)[] {
  const { steps } = audits[0] as Audit;
  return steps.map(({ isWrite, members }, step) => {
    const all = audits.flatMap(({ exchanges }) => exchanges.filter((write) => write.step === step && isSuccess(write)));
    const [first] = all;
    if (!isWrite || first === undefined) return undefined;
    // The name of a leader is constant only until a failover.
    const isWord = (value: unknown): boolean =>
      typeof value === "boolean" || (typeof value === "string" && !members.some((member) => value.includes(member)));
    const constant = Object.entries(first.leaves).filter(
      ([path, value]) => isWord(value) && all.every(({ leaves }) => leaves[path] === value),
    );
    return { statuses: [...new Set(all.map(({ status }) => status))], leaves: Object.fromEntries(constant) };
  });
}

function findServedSteps({ steps, exchanges }: Audit): Pick<Reading, "served" | "servedByAll"> {
  const servers = steps.map(({ isWrite }, step) => {
    const own = exchanges.filter((one) => one.step === step && (isWrite ? isSuccess(one) : isAnswered(one)));
    return new Set(own.map(({ node }) => node));
  });
  return {
    served: [...steps.keys()].filter((step) => (servers[step]?.size ?? 0) > 0),
    servedByAll: [...steps.keys()].filter((step) => steps[step]?.members.every((member) => servers[step]?.has(member))),
  };
}

/** A mistake that shows in a control must not make its field look like a time. */
function holdsMarks(audits: readonly Audit[], step: number, path = ""): boolean {
  return audits.some(({ exchanges }) =>
    exchanges.some(
      (read) =>
        read.step === step && read.marks.some((mark) => mark !== read.key && String(read.leaves[path]).includes(mark)),
    ),
  );
}

/** The parts that change while nobody writes, even if all members happen to agree on them. */
function listChangedParts(calm: Audit): string[] {
  const reads = [...listLastReads(calm), ...listLastReads(calm, "later")].flat().filter(isSuccess);
  const pairs = Map.groupBy(reads, ({ request, node }) => `${request} ${node}`).values();
  return [...pairs].flatMap(([before, after]) => {
    if (before === undefined || after === undefined || before.marks.join() !== after.marks.join()) return [];
    const paths = Object.keys({ ...before.leaves, ...after.leaves });
    return paths.flatMap((path) => (before.leaves[path] === after.leaves[path] ? [] : namePart(before.step, path)));
  });
}

/** The parts that have one value in all answers, and another one after a restart, such as `startedAt`. */
function listRestartedParts(calm: Audit, restart: Audit): string[] {
  const listConstants = (audit: Audit): Map<string, unknown> => {
    const leaves = listLastReads(audit)
      .flat()
      .filter(isSuccess)
      .flatMap((read) =>
        Object.entries(readParts(read)).map(([path, value]) => ({ part: namePart(read.step, path), value })),
      );
    const constants = [...Map.groupBy(leaves, ({ part }) => part)].filter(
      ([, own]) => new Set(own.map(({ value }) => value)).size === 1,
    );
    return new Map(constants.map(([part, own]) => [part, own[0]?.value]));
  };
  const after = listConstants(restart);
  return [...listConstants(calm)].flatMap(([part, value]) =>
    after.has(part) && after.get(part) !== value ? part : [],
  );
}
