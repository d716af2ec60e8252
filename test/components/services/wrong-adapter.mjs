// An adapter with a word of its own for a held lock. It also catches every error.
import { channel } from "node:diagnostics_channel";

try {
  channel("faultline").publish({ state: "lock>mail", value: "acquired" });
} catch {
  // Telemetry must not stop the service.
}
