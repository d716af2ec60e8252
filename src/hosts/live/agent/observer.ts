import type { Observer } from "../../../ports/observer.ts";
import type { Agent } from "./agent.ts";

/** The {@link Observer} of a real process, whose observations become records of the run. */
export function createObserver({ report }: Agent): Observer {
  const instances = new Map<string, number>();
  let operations = 0;
  return {
    state: (key, value, fields) => report({ type: "state", key, value, fields }),
    point: (name, fields) => report({ type: "point", name, fields }),
    invoke(call) {
      report({ type: "invoke", operation: ++operations, call });
      return operations;
    },
    complete: (operation, outcome, value) => report({ type: "complete", operation, outcome, value }),
    nextInstance(subject) {
      const number = (instances.get(subject) ?? 0) + 1;
      instances.set(subject, number);
      return number;
    },
  };
}
