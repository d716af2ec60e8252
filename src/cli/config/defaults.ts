import type { PlanMode } from "../../search/strategies/strategies.ts";
import type { Opening } from "../open-page.ts";

/** Settings of a command, resolved in this order: flag, environment, config file, default. */
export interface Settings {
  /** Absent when nothing says which. */
  readonly scenarios?: readonly string[];
  readonly seed: string;
  readonly seeds: string;
  readonly plans: PlanMode;
  /** Absent when each scenario's own are judged. */
  readonly checks?: "all" | readonly string[];
  /** Absent when each scenario decides. */
  readonly strict?: boolean;
  readonly build?: string;
  readonly reports: string;
  readonly report: boolean;
  readonly bare: boolean;
  /** As written: `output/names.ts` reads both. */
  readonly reporters: readonly string[];
  readonly outputFiles?: unknown;
  readonly workers?: number;
  /** 0 for no limit. */
  readonly bail: number;
  readonly verify: boolean;
  readonly open: Opening;
  readonly queue?: string;
  /** The config file that was read. */
  readonly configFile?: string;
}

/** Default settings. */
export const DEFAULTS: Settings = {
  seed: "1",
  seeds: "1..100",
  plans: "scenario",
  reports: "reports",
  report: true,
  bare: false,
  reporters: ["default"],
  bail: 0,
  verify: false,
  open: false,
};
