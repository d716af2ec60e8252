import type { Planted, Service } from "./generate.mjs";

export interface Run {
  readonly outcome: "pass" | "warn" | "fail" | "inconclusive";
  readonly failures: Readonly<Record<string, string>>;
}

export interface AuditedRun extends Run {
  readonly harms: readonly string[];
}

export interface Aimed {
  readonly isProven: boolean;
  readonly outcome?: Run["outcome"];
  readonly wrong: AuditedRun;
  readonly correct: AuditedRun;
  readonly calm?: AuditedRun;
}

export class Bench {
  constructor(checkout: string);
  close(): void;
  aim(planted: Planted): Promise<Aimed>;
  runPlans(service: Service, count: number): Promise<Run[]>;
  explore(
    form: { service: Service } | Planted,
    runsMax: number,
  ): Run & { readonly runs: number; readonly reason?: string };
}
