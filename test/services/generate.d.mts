import type { Mistake } from "./mistakes.mjs";

export interface Service {
  readonly id: string;
  readonly name: string;
  readonly values: readonly string[];
  readonly seriesNames: string;
  readonly has: (...words: string[]) => boolean;
}

export interface Planted {
  readonly name: string;
  readonly service: Service;
  readonly mistake: Mistake;
}

export interface Generated {
  readonly services: readonly Service[];
  readonly planted: readonly Planted[];
}

export const CHOICES: Readonly<Record<string, readonly string[]>>;
export const EXTRAS: Readonly<Record<string, unknown>>;
export const INVALID_PAIRS: readonly (readonly string[])[];
export function createService(id: string, values: readonly string[], seriesNames: string): Service;
export function plant(service: Service, mistakeName: string): Planted;
export function generate(seed: string): Generated;
export function shuffle<Item>(list: readonly Item[], random: () => number): Item[];
