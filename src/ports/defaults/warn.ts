import { FaultlineError } from "../errors.ts";

/** Errors of a connection or a quorum. They pass by themselves, and the client library reports its own. */
const PASSING = new Set([
  "REDIS_UNAVAILABLE",
  "REDIS_LOST",
  "REDIS_TIMEOUT",
  "POSTGRES_UNAVAILABLE",
  "POSTGRES_TIMEOUT",
  "LOCK_LATE",
  "LOCK_SERVER",
  "LOCK_MINORITY",
  "LOCK_PROPOSAL",
]);
const WARNINGS_MAX = 100;

/** The default `onError` of a component: a warning of the process for each error that somebody must look at, once for each message. */
export function createWarner(): (error: Error) => void {
  const warned = new Set<string>();
  return (error) => {
    const isPassing = error instanceof FaultlineError && PASSING.has(error.code);
    if (isPassing || warned.has(error.message) || warned.size >= WARNINGS_MAX) return;
    warned.add(error.message);
    process.emitWarning(error.message, "FaultlineWarning");
  };
}

/** A warning that the whole process gets once, such as one about an option that is read for each request. */
export const warnOnce = createWarner();
