import { FaultlineError } from "../../ports/errors.ts";

/**
 * Behaviour of a mock OFD. `failing`: every registration fails without effect. `timeout-after-accept`: accepted
 * registrations are not answered. `slow`: handling begins `byMs` after the arrival. `duplicate-delivery`: every
 * registration is handled twice at once, like behind a proxy that repeats requests, and the first answer is returned.
 */
export type OfdMode =
  | { readonly mode: "success" | "failing" | "timeout-after-accept" | "duplicate-delivery" }
  | { readonly mode: "slow"; readonly byMs: number };

/** The normal mode of the mock OFD, in which it registers every receipt at once. */
export const OFD_SUCCESS: OfdMode = { mode: "success" };

const BY_MS_MAX = 86_400_000;

/**
 * Validates a behaviour for the mock OFD that was given as JSON, such as `{"mode": "slow", "byMs": 500}`.
 *
 * @throws {FaultlineError} `OFD_MODE` for anything else.
 */
export function parseOfdMode(given: unknown): OfdMode {
  const { mode, byMs } = (given ?? {}) as { readonly mode?: unknown; readonly byMs?: unknown };
  switch (mode) {
    case "success":
    case "failing":
    case "timeout-after-accept":
    case "duplicate-delivery":
      return { mode };
    case "slow":
      if (typeof byMs === "number" && Number.isSafeInteger(byMs) && byMs >= 1 && byMs <= BY_MS_MAX)
        return { mode, byMs };
      throw wrongMode(`byMs of mode "slow" is ${String(byMs)}; expected an integer, 1…${String(BY_MS_MAX)}`);
    default:
      throw wrongMode(
        `"${String(mode)}" is no mode of an OFD; expected success, failing, timeout-after-accept, slow or duplicate-delivery`,
      );
  }
}

function wrongMode(text: string): FaultlineError {
  return new FaultlineError("OFD_MODE", `${text}.`, {});
}
