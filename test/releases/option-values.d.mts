import type { Redis } from "ioredis";

export interface Build {
  readonly parts: object;
  readonly live: object;
}

export const VALUES: Readonly<Record<string, unknown>>;
export function loadBuild(checkout: string): Promise<Build>;
export function useWith(world: Build & { readonly redis: Redis }, place: string, text: string): Promise<void>;
