import type { Service } from "./generate.mjs";

export interface Mistake {
  readonly name: string;
  readonly harm: string;
  readonly fits: (service: Service) => boolean;
}

export const MISTAKES: readonly Mistake[];
