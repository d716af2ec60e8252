import type { Generated } from "./generate.mjs";

export function select(generated: Generated, filter: string): Generated;
