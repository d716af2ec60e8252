import { plural } from "../../../../text/words.ts";
import type { PointRecord, StateRecord } from "../../../../trace/record.ts";

interface Reported {
  readonly failureThreshold: number;
  readonly successThreshold: number;
  /** States it went through, as `closed → open (5 failures)`. */
  path: string;
  changes: number;
}

/** Changes of one breaker that get a story line; the rest are counted. */
const CHANGES_MAX = 12;

/** Describes the changes of circuit breakers, in words and as paths. */
export class BreakerTale {
  readonly #breakers = new Map<string, Reported>();

  made({ node, fields }: PointRecord): void {
    const failureThreshold = Number(fields["failureThreshold"]);
    const successThreshold = Number(fields["successThreshold"]);
    const path = this.#breakers.get(node)?.path ?? "closed";
    // A restarted process has a new breaker.
    this.#breakers.set(node, {
      failureThreshold,
      successThreshold,
      path: path === "closed" ? path : `${path} → (restart) closed`,
      changes: 0,
    });
  }

  /** @returns a sentence, or `""`. */
  changed({ node, value, fields }: StateRecord): string {
    const reported = this.#breakers.get(node);
    const reason = String(fields["reason"]);
    if (reported === undefined || reason === "created") return "";
    reported.changes++;
    if (reported.changes > CHANGES_MAX) return "";
    const { failureThreshold, successThreshold } = reported;
    switch (reason) {
      case "failures":
        reported.path += ` → open (${plural(failureThreshold, "failure")})`;
        return `${node}'s breaker opens after ${failureThreshold === 1 ? "a failed call" : `${failureThreshold} failed calls in a row`}.`;
      case "recovery-timeout":
        reported.path += " → half-open";
        return `${node}'s breaker is half-open: the next call is a probe.`;
      case "probe-failed":
        reported.path += " → open (probe failed)";
        return `${node}'s breaker opens again: the probe failed.`;
      case "recovered":
        reported.path += ` → closed (${plural(successThreshold, "success", "successes")})`;
        return `${node}'s breaker closes after ${plural(successThreshold, "success", "successes")}.`;
      default:
        reported.path += ` → ${value} (by hand)`;
        return `${node}'s breaker is set ${value} by hand.`;
    }
  }

  /** State changes of each breaker that ever changed. */
  paths(): { readonly node: string; readonly path: string }[] {
    return [...this.#breakers]
      .filter(([, { path }]) => path !== "closed")
      .map(([node, { path, changes }]) => ({
        node,
        path: changes > CHANGES_MAX ? `${path} … ${changes - CHANGES_MAX} more` : path,
      }));
  }
}
