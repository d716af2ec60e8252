/**
 * Error that aborts a run. `code` is `ESCAPE`, `DRAIN_WITHOUT_END`, `TIME_STANDS_STILL`, `STARVED`, `EVENT_LIMIT`,
 * `CHILD_WITHOUT_END`, `CHILD_UNSUPPORTED`, `MACHINE_FAILED`, `NESTED_ENTRY` or `TIME_ORDER`.
 */
export class KernelError extends Error {
  override name = "KernelError";
  readonly code: string;
  readonly facts: Readonly<Record<string, string | number>>;
  constructor(code: string, message: string, facts: Readonly<Record<string, string | number>>) {
    super(message);
    this.code = code;
    this.facts = facts;
  }
}
