import { assert } from "../../ports/errors.ts";
import type { Micros } from "../../trace/record.ts";
import type { RngStream } from "../kernel/rng.ts";
import type { LatencySampler } from "./distributions.ts";
import { LinkBandwidth } from "./link-bandwidth.ts";
import type { LinkEffect } from "./link-effect.ts";
import { LinkQueue } from "./link-queue.ts";

/** An effect with all optional properties present. One object shape keeps the accesses for each message monomorphic. */
type NormalizedEffect = { readonly [K in keyof Required<LinkEffect>]: LinkEffect[K] | undefined } & Pick<
  LinkEffect,
  "fault" | "touch"
>;

function normalize(effect: LinkEffect): NormalizedEffect {
  return {
    fault: effect.fault,
    cut: effect.cut,
    blackhole: effect.blackhole,
    hold: effect.hold,
    resolvesTo: effect.resolvesTo,
    extraLatency: effect.extraLatency,
    lossPpm: effect.lossPpm,
    loses: effect.loses,
    duplicatePpm: effect.duplicatePpm,
    reorderPpm: effect.reorderPpm,
    corruptPpm: effect.corruptPpm,
    bytesPerSecond: effect.bytesPerSecond,
    queueMax: effect.queueMax,
    reorderBy: effect.reorderBy,
    touch: () => {
      effect.touch();
    },
  };
}

/** An effect on one link, with its random stream and its samples for the current message. */
export class ActiveEffect {
  readonly effect: NormalizedEffect;
  loses = false;
  /** Delay of the duplicate; −1 for none. */
  copyDelay: Micros = -1;
  delay: Micros = 0;
  corrupts = false;
  readonly queue: LinkQueue | undefined;
  readonly bandwidth: LinkBandwidth | undefined;
  readonly #random: RngStream;
  readonly #copyRandom: RngStream;
  readonly #latency: LatencySampler;
  readonly #reorderBy: Micros;

  constructor(options: {
    effect: LinkEffect;
    random: RngStream;
    copyRandom: RngStream;
    latency: LatencySampler;
    reorderBy: Micros;
  }) {
    this.effect = normalize(options.effect);
    this.#random = options.random;
    this.#copyRandom = options.copyRandom;
    this.#latency = options.latency;
    const { reorderBy, queueMax, bytesPerSecond } = options.effect;
    this.#reorderBy = reorderBy ?? options.reorderBy;
    this.queue = queueMax === undefined ? undefined : new LinkQueue(queueMax);
    this.bandwidth = bytesPerSecond === undefined ? undefined : new LinkBandwidth(bytesPerSecond);
  }

  /** Samples the effect for one message. It consumes the same random numbers whether or not the message arrives. */
  sample(now: Micros): void {
    const effect = this.effect;
    const random = this.#random;
    this.loses = effect.lossPpm !== undefined && random.chance(effect.lossPpm);
    const copies = effect.duplicatePpm !== undefined && random.chance(effect.duplicatePpm);
    this.copyDelay = copies ? this.#latency(this.#copyRandom.uint32()) : -1;
    let delay = effect.reorderPpm !== undefined && random.chance(effect.reorderPpm) ? this.#reorderBy : 0;
    if (effect.extraLatency !== undefined) delay += effect.extraLatency(random);
    assert(Number.isInteger(delay) && delay >= 0, "an effect delays a message by integer µs ≥ 0", {
      fault: effect.fault,
      delay,
    });
    this.delay = delay;
    if (effect.loses?.(random, now) === true) this.loses = true;
    this.corrupts = effect.corruptPpm !== undefined && random.chance(effect.corruptPpm);
  }
}

/** Counts a hit for each effect that cuts the link. @returns the first such fault. */
export function countCutHits(effects: readonly ActiveEffect[]): string {
  return countHits(effects, (active) => active.effect.cut === true);
}

/** Counts a hit for each black hole. @returns the first such fault, if any. */
export function countBlackholeHits(effects: readonly ActiveEffect[]): string | undefined {
  if (!effects.some((active) => active.effect.blackhole === true)) return undefined;
  return countHits(effects, (active) => active.effect.blackhole === true);
}

/** Counts a hit for each effect that changes name resolution. @returns the newest such effect, if any. */
export function countStaleHits(effects: readonly ActiveEffect[]): NormalizedEffect | undefined {
  let youngest: NormalizedEffect | undefined;
  for (const { effect } of effects) {
    if (effect.resolvesTo === undefined) continue;
    effect.touch();
    youngest = effect;
  }
  return youngest;
}

/** Counts a hit for each effect that loses the message. @returns the first such fault, if any. */
export function countLossHits(effects: readonly ActiveEffect[]): string | undefined {
  return effects.some((active) => active.loses) ? countHits(effects, (active) => active.loses) : undefined;
}

/** Counts a hit for each effect whose queue is full. @returns the first such fault, if any. */
export function countQueueFullHits(effects: readonly ActiveEffect[], now: Micros): string | undefined {
  const isFull = (active: ActiveEffect): boolean => active.queue?.isFull(now) === true;
  return effects.some(isFull) ? countHits(effects, isFull) : undefined;
}

/** Counts a hit for each effect that corrupts the message. @returns the first such fault, if any. */
export function countCorruptionHits(effects: readonly ActiveEffect[]): string | undefined {
  return effects.some((active) => active.corrupts) ? countHits(effects, (active) => active.corrupts) : undefined;
}

/** Each of these faults alone would have dropped the message, so all of them count as effective. */
function countHits(effects: readonly ActiveEffect[], did: (active: ActiveEffect) => boolean): string {
  let first: string | undefined;
  for (const active of effects) {
    if (!did(active)) continue;
    active.effect.touch();
    first ??= active.effect.fault;
  }
  return first ?? "";
}
