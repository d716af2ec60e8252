// Sets up the replica set of a group before any run: its members, its root user and `init`.
import type { ScenarioError } from "../../../../lab/scenario/problems.ts";
import type { NodeId } from "../../../../ports/node.ts";
import type { Bench } from "../../../../hosts/threaded/server-kind.ts";
import { DEFAULT_PORT, DEFAULT_REPLICA_SET, MONGODB, SET_SETTINGS, type MongodbConfig } from "../config.ts";
import { logIn } from "../host/log-in.ts";
import { asDocument, type Document } from "../protocol/bson.ts";
import { findError } from "../protocol/replies.ts";
import { formatValue } from "../protocol/values.ts";
import { createRunner, type RunCommand } from "./exchange.ts";
import { createInitError } from "../../../../hosts/init-scripts.ts";
import { createSetupError } from "../../../../hosts/setup-error.ts";
import { formatLog } from "../../../../hosts/threaded/template.ts";

/** Further members only copy the data. */
const VOTERS_MAX = 7;
const POLL_MS = 100;
/** Several times the default of `electionTimeoutMillis`. */
const PATIENCE_MS = 120_000;

export class ReplicaSet {
  readonly #bench: Bench;
  readonly #config: MongodbConfig;
  readonly #members: ReadonlyMap<NodeId, RunCommand>;
  readonly #first: NodeId;

  constructor(bench: Bench, config: MongodbConfig, nodes: readonly NodeId[]) {
    this.#bench = bench;
    this.#config = config;
    this.#first = nodes[0] as NodeId;
    const open = (id: NodeId): RunCommand =>
      createRunner(
        () => bench.connect(id),
        () => logIn(config),
      );
    this.#members = new Map(nodes.map((id) => [id, open(id)]));
  }

  /** Makes the first member the primary, and creates the root user as Docker's image does. */
  initiate(): void {
    const { replicaSet = DEFAULT_REPLICA_SET, port = DEFAULT_PORT, settings = {}, user, password = "" } = this.#config;
    const members = [...this.#members.keys()].map((id, _id) => ({
      _id,
      host: `${id}:${port}`,
      ...(_id >= VOTERS_MAX && { votes: 0, priority: 0 }),
    }));
    const own = Object.fromEntries(Object.entries(settings).filter(([name]) => SET_SETTINGS.includes(name)));
    this.#demand({ replSetInitiate: { _id: replicaSet, members, settings: own } }, "the settings of its replica set");
    this.#await("no secondaries", () => this.#listHellos().every((one) => one["secondary"] === true || isPrimary(one)));
    this.#await("no primary", () => {
      if (isPrimary(this.send({ hello: 1, $db: "admin" }))) return true;
      // Without this, the members would wait for a timeout, and any of them could win.
      this.send({ replSetStepUp: 1, $db: "admin" });
      return false;
    });
    if (user !== undefined) this.#demand({ createUser: user, pwd: `${password}`, roles: ["root"] }, "config.user");
  }

  /** Sends a command to the first member. */
  send(command: Document, id = this.#first): Document {
    const reply = this.#members.get(id)?.(command);
    if (reply === undefined) throw this.#createError(`did not answer ${Object.keys(command)[0] ?? ""}`, id);
    return reply;
  }

  /** Waits until there is a primary, and every member has all its writes. */
  awaitReady(): void {
    this.#await("no primary, or a member that is behind", () => {
      const hellos = this.#listHellos();
      const writes = hellos.flatMap(({ lastWrite }) => {
        const { opTime, majorityOpTime } = asDocument(lastWrite);
        return [opTime, majorityOpTime].map((one) => formatValue(one));
      });
      return hellos.some(isPrimary) && new Set(writes).size === 1;
    });
  }

  #listHellos(): Document[] {
    return [...this.#members.keys()].map((id) => this.send({ hello: 1, $db: "admin" }, id));
  }

  #demand(command: Document, subject: string): void {
    const error = findError(this.send({ ...command, $db: "admin" }));
    if (error !== undefined) throw createInitError(MONGODB, "config", `MongoDB rejects ${subject}: ${error.message}`);
  }

  #await(lack: string, isDone: () => boolean): void {
    for (let waitedMs = 0; !isDone(); waitedMs += POLL_MS) {
      if (waitedMs >= PATIENCE_MS) throw this.#createError(`had ${lack} after ${PATIENCE_MS / 1_000} s`, this.#first);
      this.#bench.sleep(POLL_MS);
    }
  }

  #createError(problem: string, id: NodeId): ScenarioError {
    const message = `MongoDB on "${id}" ${problem} while it was set up. Its last lines were:${formatLog(this.#bench.readLog(id))}`;
    return createSetupError(MONGODB, message);
  }
}

function isPrimary(hello: Document): boolean {
  return hello["isWritablePrimary"] === true;
}
