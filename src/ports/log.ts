import type { ErrorFacts } from "./errors.ts";

export type LogLevel = "info" | "warning" | "error" | "critical";

/** Logs a message for the operator of the node. It must not throw. */
export type Log = (level: LogLevel, message: string, facts?: ErrorFacts) => void;

/** A {@link Log} that discards every message. */
export const silentLog: Log = () => undefined;
