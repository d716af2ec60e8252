import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { watchLockTokens } from "../../lab/secrets/record-secrets.ts";
import { findScenarioSecrets } from "../../lab/secrets/scenario-secrets.ts";
import { SecretWatcher } from "../../lab/secrets/secret-watcher.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { RecordId } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { pc } from "./output.ts";

/** Shows what programs print, line by line, with the virtual time and the node. A run that starts again repeats no line. */
export class LinePrinter {
  readonly #loaded: LoadedScenario;
  readonly #say: (line: string) => void;
  #lastShown: RecordId = -1;
  #isMuted = false;

  constructor(loaded: LoadedScenario, say: (line: string) => void) {
    this.#loaded = loaded;
    this.#say = say;
  }

  /** Leaves the further lines to the next start of the run. */
  readonly mute = (): void => {
    this.#isMuted = true;
  };

  /** Call it for each start. */
  readonly createListeners = (): TraceListener[] => {
    const { input, scenario } = this.#loaded;
    const secrets = findScenarioSecrets(input);
    const watcher = new SecretWatcher(secrets, scenario.catalog.decoders);
    this.#isMuted = false;
    const printer: TraceListener = {
      triggers: ["point:stdout", "point:stderr"],
      on: (record) => {
        if (record.kind !== "point" || record.origin !== "program") return;
        if (this.#isMuted || record.id <= this.#lastShown) return;
        this.#lastShown = record.id;
        const text = watcher.flush().maskValues(String(record.fields["text"] ?? ""));
        const line = record.name === "stderr" ? pc.yellow(text) : text;
        this.#say(`${pc.dim(`${formatSeconds(record.time).padStart(11)}  ${record.node}`)}  ${line}`);
      },
    };
    return [watchLockTokens(secrets), ...watcher.listeners, printer];
  };
}
