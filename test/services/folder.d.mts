import type { Service } from "./generate.mjs";
import type { Mistake } from "./mistakes.mjs";

export function createFiles(service: Service, mistake?: Mistake): Record<string, string>;
