// The secrets that the Node.js processes of a run put into `process.env`, from whatever source.
import type { Aside } from "../../ports/machine.ts";
import { findFileSecrets, findVariableSecrets } from "../../text/secrets/variables.ts";

interface Environment {
  /** The object behind `process.env`. */
  readonly variables: Readonly<Record<string, string>>;
  readonly atStart: Readonly<Record<string, string>>;
}

export class ProcessSecrets {
  readonly #environments: Environment[] = [];
  readonly #loaded = new Set<string>();

  note(aside: Aside): void {
    if (aside.type === "environment")
      this.#environments.push({ variables: aside.variables, atStart: { ...aside.variables } });
    else if (aside.type === "env-file")
      for (const [name, value] of Object.entries(aside.variables))
        for (const secret of findFileSecrets(name, value)) this.#loaded.add(secret);
  }

  /** What a process was given at its start is in the scenario, and so is left out. */
  list(): string[] {
    const changed = this.#environments.flatMap(({ variables, atStart }) =>
      Object.entries(variables).filter(([name, value]) => value !== atStart[name]),
    );
    return [...new Set([...this.#loaded, ...changed.flatMap(([name, value]) => findVariableSecrets(name, value))])];
  }
}
