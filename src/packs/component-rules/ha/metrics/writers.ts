// The nodes of one cluster that may write by one state, and the times between them.
import type { Impairments } from "../../../../lab/checkers/faults/impairments.ts";
import { findLargest, IDLE, type MetricValue } from "../../../../lab/checkers/meter.ts";
import type { Micros } from "../../../../trace/record.ts";

export type WriterKind = "writable" | "fence" | "role";

/** The latest writer has stopped, and none has followed yet. */
interface Vacancy {
  readonly onset: Micros;
  /** False if no fault explains it, as when a leader resigns. */
  readonly hasFault: boolean;
}

interface WriterTimes {
  readonly failover: MetricValue;
  readonly detection: MetricValue;
  readonly gap: MetricValue;
  readonly overlap: MetricValue;
}

export class Writers {
  readonly kind: WriterKind;
  changes = 0;
  readonly #impairments: Impairments;
  readonly #claims = new Set<string>();
  readonly #paused = new Set<string>();
  /** The number of claims of running nodes, and the time of the last change. A paused node writes nothing. */
  #count = 0;
  #countedAt: Micros;
  #gapSince: Micros;
  /** The node that began to write last, and the last moment at which it was known to be well. */
  #latest: string | undefined;
  #renewedAt: Micros = 0;
  /** The first time since then at which any node has doubted it. */
  #suspectedAt: Micros | undefined;
  #vacancy: Vacancy | undefined;
  #failover = IDLE;
  #detection = IDLE;
  #gap: MetricValue = { value: 0 };
  #overlap: Micros = 0;

  constructor(kind: WriterKind, impairments: Impairments, now: Micros) {
    this.kind = kind;
    this.#impairments = impairments;
    this.#countedAt = now;
    this.#gapSince = now;
  }

  /** Any program may have a state `role`, and a fence may be used without epochs. */
  get isMeaningful(): boolean {
    return this.kind === "writable" || this.#latest !== undefined;
  }

  renew(node: string, time: Micros): void {
    if (node !== this.#latest || this.#vacancy !== undefined) return;
    this.#renewedAt = time;
    this.#suspectedAt = undefined;
  }

  suspect(time: Micros): void {
    // A follower that is cut off campaigns in vain, long before a later fault hits the leader.
    const onset = this.#vacancy?.onset ?? this.#findOnset(time) ?? time;
    if (this.#suspectedAt === undefined || this.#suspectedAt < onset) this.#suspectedAt = time;
  }

  /** A node campaigns, or has won. */
  challenge(node: string, time: Micros): void {
    if (node !== this.#latest) this.suspect(time);
  }

  setClaim(node: string, mayWrite: boolean, time: Micros): void {
    if (mayWrite === this.#claims.has(node)) return;
    if (mayWrite) {
      this.#claims.add(node);
      this.#takeOver(node, time);
    } else {
      this.#claims.delete(node);
      if (node === this.#latest) {
        this.#vacate(time);
        this.suspect(time);
      }
    }
    this.#recount(time);
  }

  setProcess(node: string, state: string, time: Micros): void {
    if (state === "paused") this.#paused.add(node);
    else this.#paused.delete(node);
    if (state === "down" && this.#claims.delete(node) && node === this.#latest) this.#vacate(time);
    this.#recount(time);
  }

  read(now: Micros): WriterTimes {
    const overlap = this.#overlap + (this.#count > 1 ? now - this.#countedAt : 0);
    const since = (from: Micros): MetricValue => ({ value: now - from, isOpen: true });
    const isLatestPaused = this.#count === 0 && this.#paused.has(this.#latest ?? "");
    const vacancy = this.#vacancy ?? (isLatestPaused ? this.#describeVacancy(now) : undefined);
    const detection = vacancy?.hasFault === true ? (this.#measureDetection(vacancy) ?? since(vacancy.onset)) : IDLE;
    return {
      failover: findLargest([this.#failover, vacancy === undefined ? IDLE : since(vacancy.onset)]),
      detection: findLargest([this.#detection, detection]),
      gap: findLargest([this.#gap, this.#count === 0 ? since(this.#gapSince) : IDLE]),
      overlap: { value: overlap, ...(this.#count > 1 && { isOpen: true }) },
    };
  }

  #vacate(time: Micros): void {
    this.#vacancy ??= this.#describeVacancy(time);
  }

  #describeVacancy(time: Micros): Vacancy {
    const onset = this.#findOnset(time);
    return { onset: onset ?? time, hasFault: onset !== undefined };
  }

  /** Under a lasting fault, such as a lossy link, the trouble begins after the last renewal that got through. */
  #findOnset(time: Micros): Micros | undefined {
    const onset = this.#impairments.findOnset(this.#latest ?? "", this.#renewedAt, time);
    return onset ?? (this.#impairments.isActive ? this.#renewedAt : undefined);
  }

  #measureDetection({ onset }: Vacancy): MetricValue | undefined {
    const at = this.#suspectedAt;
    return at === undefined || at < onset ? undefined : { value: at - onset };
  }

  #takeOver(node: string, time: Micros): void {
    if (this.#latest !== undefined) {
      const vacancy = this.#vacancy ?? this.#describeVacancy(time);
      const failover = { value: time - vacancy.onset };
      this.#failover = findLargest([this.#failover, failover]);
      if (vacancy.hasFault)
        this.#detection = findLargest([this.#detection, this.#measureDetection(vacancy) ?? failover]);
      if (node !== this.#latest) this.changes++;
    } else this.#gapSince = time;
    this.#latest = node;
    this.#renewedAt = time;
    this.#suspectedAt = undefined;
    this.#vacancy = undefined;
  }

  #recount(time: Micros): void {
    const count = [...this.#claims].filter((node) => !this.#paused.has(node)).length;
    if (this.#count > 1) this.#overlap += time - this.#countedAt;
    if (this.#count > 0 && count === 0) this.#gapSince = time;
    if (this.#count === 0 && count > 0) this.#gap = findLargest([this.#gap, { value: time - this.#gapSince }]);
    this.#count = count;
    this.#countedAt = time;
  }
}
