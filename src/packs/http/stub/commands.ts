// Admin commands of the stub's faults. Each stands until one of the same type has a share of 0.

export type Trouble = "errors" | "rate-limit" | "slow" | "no-answer";

export interface TroubleCommand {
  /** Differs for each trouble and route, so that faults of different routes do not replace each other. */
  readonly type: string;
  readonly trouble: Trouble;
  /** Empty for all routes. */
  readonly route: string;
  readonly sharePpm: number;
  readonly status?: number;
  readonly retryAfterSeconds?: number;
  readonly byMs?: number;
  readonly hangs?: boolean;
}

/** The stub writes this point, with the command's `type`, for each request that a command changes. */
export const TROUBLE_POINT = "stub.trouble";
