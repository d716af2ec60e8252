// The client of a live run, whose module is in a real process. `served-module.ts` is the other side.
import type { ClientModule } from "../../../sim/client-module.ts";
import { ClientError } from "../results.ts";
import type { ClientFunction, ClientShape, Functions, Instance } from "./functions.ts";

/** The result of the remote `open`. */
export interface Opened {
  readonly isAddressed: boolean;
  readonly hasSetup: boolean;
  readonly operations: readonly (readonly [name: string, facts: Omit<ClientFunction, "call">])[];
  /** The message of the {@link ClientError} for a module that cannot work. */
  readonly problem?: string;
}

/** The result of a remote operation. A `Response` cannot leave its process. */
export type Returned =
  | { readonly value: unknown }
  | { readonly response: { readonly ok: boolean; readonly status: number } };

export class RemoteInstance implements Instance {
  readonly #shape: ClientShape;
  readonly #callRemote: NonNullable<ClientModule["callRemote"]>;
  #opened: Opened | undefined;

  constructor({ functions, keys }: ClientShape, callRemote: NonNullable<ClientModule["callRemote"]>) {
    this.#shape = { functions, ...(keys !== undefined && { keys }) };
    this.#callRemote = callRemote;
  }

  async open(...parameters: unknown[]): Promise<boolean> {
    this.#opened = (await this.#callRemote("open", [this.#shape, parameters])) as Opened;
    return this.#opened.isAddressed;
  }

  /** `close` fails if the module has none. The real process has already applied `isDefinite` to each error. */
  listLifecycle(): Functions {
    const names = this.#opened?.hasSetup === true ? ["close", "setup"] : ["close"];
    const bind = (name: string): ClientFunction => ({
      call: (...parameters) => this.#callRemote(name, parameters),
      parameterCount: 0,
    });
    return new Map(names.map((name) => [name, bind(name)]));
  }

  listOperations(): Functions {
    const { operations = [], problem } = this.#opened ?? {};
    if (problem !== undefined) throw new ClientError(problem);
    return new Map(
      operations.map(([name, facts]) => [name, { ...facts, call: (...parameters) => this.#operate(name, parameters) }]),
    );
  }

  async #operate(name: string, parameters: readonly unknown[]): Promise<unknown> {
    const returned = (await this.#callRemote("operate", [name, parameters])) as Returned;
    return "response" in returned ? { ...returned.response, json: () => undefined } : returned.value;
  }
}
