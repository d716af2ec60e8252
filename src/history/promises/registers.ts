// A read as a set of registers. Each must show the mark of a write that no acknowledged write has replaced.
//
// `GET /kv/{key}` is one register for its key. `GET /notes`, which lists what each round has posted, is one register for each round.
import {
  findCell,
  listEarlyReads,
  listLastAnswers,
  type Audit,
  type Exchange,
  type Scope,
  type Write,
} from "./audit.ts";

export type Effect = "sets" | "clears" | "none";

export interface RegisterModel {
  /** The step that reads. */
  readonly step: number;
  /** The writes that it can show. */
  readonly scope: Scope;
  /** Which of those writes replace each other. */
  readonly cell: Scope;
  /** By the index of a step. */
  readonly effects: readonly Effect[];
}

/** An audit with its writes. */
export interface Evidence {
  readonly audit: Audit;
  readonly writes: readonly Write[];
}

/** An answer that lacks an acknowledged write. */
export interface Miss {
  readonly read: Exchange;
  readonly write: Write;
  /** The replaced write that it shows instead; absent if it shows nothing. */
  readonly shown: Write | undefined;
}

/** `real-time`: a write replaces all that ended before it began. `per-member`: only those at the same member. */
export type WriteOrder = "real-time" | "per-member" | "none";

export class Registers {
  readonly #scope: Scope;
  /** The steps that write a value. */
  readonly #setters: ReadonlySet<number>;
  readonly #order: WriteOrder;
  /** By the scope of a read: the writes of each register. */
  readonly #cells: ReadonlyMap<string, readonly (readonly Write[])[]>;

  /** @param models  Those of one step. */
  constructor(models: readonly RegisterModel[], writes: readonly Write[], order: WriteOrder) {
    const { scope } = models[0] as RegisterModel;
    const cells = models.flatMap(({ cell, effects }) => {
      const own = writes.filter(({ step }) => effects[step] !== "none");
      return [...Map.groupBy(own, (write) => `${findCell(write, scope)} ${findCell(write, cell)}`).values()];
    });
    this.#scope = scope;
    this.#setters = new Set(models.flatMap(listSettingSteps));
    this.#order = order;
    this.#cells = Map.groupBy(cells, ([first]) => findCell(first as Write, scope));
  }

  /** The writes whose marks a read may show. */
  listSetters(read: Exchange): Write[] {
    const writes = this.#cells.get(findCell(read, this.#scope))?.flat() ?? [];
    return writes.filter((write) => this.#leavesMark(write));
  }

  listMisses(read: Exchange): Miss[] {
    const marks = new Set(read.marks);
    const cells = this.#cells.get(findCell(read, this.#scope)) ?? [];
    return cells.flatMap((writes) => this.#findMiss(read, marks, writes) ?? []);
  }

  /** The values that an answer shows beyond those that a register may: its latest, and the one before. */
  countSurplus(read: Exchange): number {
    const marks = new Set(read.marks);
    const cells = this.#cells.get(findCell(read, this.#scope)) ?? [];
    const isShown = (write: Write): boolean =>
      this.#leavesMark(write) && write.marks.some((mark) => mark !== write.key && marks.has(mark));
    return cells.reduce((sum, writes) => sum + Math.max(0, writes.filter(isShown).length - 2), 0);
  }

  /** The writes that none of these answers shows. A member need not hold all data. */
  listLosses(answers: readonly Exchange[]): Miss[] {
    const [first = [], ...others] = answers.map((read) => this.listMisses(read));
    return first.filter(({ write }) => others.every((misses) => misses.some((miss) => miss.write === write)));
  }

  #findMiss(read: Exchange, marks: ReadonlySet<string>, all: readonly Write[]): Miss | undefined {
    const writes = all.filter(({ begunAt }) => begunAt <= read.time);
    const done = writes.filter(({ isAcknowledged, time }) => isAcknowledged && time < read.begunAt);
    const last = done.at(-1);
    if (last === undefined) return undefined;
    const shown = writes.filter((write) => this.#leavesMark(write) && write.marks.some((mark) => marks.has(mark)));
    const sources = shown.length > 0 ? shown : writes.filter((write) => !this.#leavesMark(write));
    const successors = sources.map((source) => done.findLast((later) => this.#replaces(later, source)));
    if (successors.includes(undefined)) return undefined;
    const write = shown.length > 0 ? (successors.at(-1) as Write) : done.findLast((own) => this.#leavesMark(own));
    return { read, write: write ?? last, shown: shown.at(-1) };
  }

  #leavesMark({ step, marks }: Write): boolean {
    return this.#setters.has(step) && marks.length > 0;
  }

  /** A write without an acknowledgement may take effect at any later time. So may an earlier attempt of a repeated one. */
  #replaces(later: Write, earlier: Write): boolean {
    if (!earlier.isAcknowledged || earlier.attempts > 1 || later.begunAt <= earlier.time) return false;
    return this.#order === "real-time" || (this.#order === "per-member" && later.node === earlier.node);
  }
}

function listSettingSteps({ effects }: RegisterModel): number[] {
  return [...effects.keys()].filter((step) => effects[step] === "sets");
}

/** Unless reads are fresh, writes at two members have no order. Behind a gateway, nobody knows which member has taken a write. */
export function chooseOrder({ steps }: Audit, step: number, isFresh: boolean): WriteOrder {
  if (isFresh) return "real-time";
  return (steps[step]?.members.length ?? 0) > 1 ? "per-member" : "none";
}

function listLosses(model: RegisterModel, { audit, writes }: Evidence, phase?: "final" | "later"): Miss[] {
  const registers = new Registers([model], writes, chooseOrder(audit, model.step, false));
  return listLastAnswers(audit, model.step, phase).flatMap((answers) => registers.listLosses(answers));
}

export function countLosses(model: RegisterModel, run: Evidence, phase?: "final" | "later"): number {
  return listLosses(model, run, phase).length;
}

/** Without this, a list that has lost some entries would be explained better as one register that only its last write decides. */
export function countSurplus(model: RegisterModel, { audit, writes }: Evidence): number {
  const registers = new Registers([model], writes, "none");
  return listLastAnswers(audit, model.step).reduce((sum, [read]) => sum + registers.countSurplus(read as Exchange), 0);
}

export function listStaleReads(model: RegisterModel, { audit, writes }: Evidence): Miss[] {
  const registers = new Registers([model], writes, "real-time");
  return listEarlyReads(audit, model.step).flatMap((read) => registers.listMisses(read));
}
