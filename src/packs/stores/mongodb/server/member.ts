// One process of a member in a run: its role, its clients' errors and waits, and the orders of faults.
import type { Store } from "../../../../lab/pack/store.ts";
import { OptionalTls } from "../../../../ports/tls-hello.ts";
import type { Message } from "../../../../ports/transport.ts";
import { truncate } from "../../../../trace/decoder.ts";
import type { Client, ClientHooks, ServerHooks, ServerNode } from "../../../../hosts/threaded/server-kind.ts";
import type { MongodbConfig } from "../config.ts";
import { logIn } from "../host/log-in.ts";
import { asDocument, readInt32, type Document } from "../protocol/bson.ts";
import { MongodbCallReader } from "../protocol/call-reader.ts";
import type { Command } from "../protocol/command.ts";
import { encodeCommand, MessageSplitter, parseMessage, parseReply } from "../protocol/messages.ts";
import { findError } from "../protocol/replies.ts";
import { toText } from "../protocol/values.ts";
import { createRunner, openSession, type RunCommand } from "./exchange.ts";
import { MongodbStore } from "./store.ts";
import { WaitFinder, type Sent } from "./waits.ts";

const TEXT_MAX = 200;
/** Ids of log lines, which stay the same in all versions. */
const TRANSITION = 21_358;
const ELECTED = 21_450;
const ROLLED_BACK = 21_612;
const WANTED_LINE = new RegExp(`"id":(${TRANSITION}|${ELECTED}|${ROLLED_BACK}),`);
/** The default of `secondaryCatchUpPeriodSecs`. */
const CATCH_UP_SECONDS = 10;

/** The facts that the members of a replica set share in a run. */
export interface Group {
  readonly isAlone: boolean;
  /** True once a client has opened a change stream. */
  isWatched: boolean;
  /** True once a client has sent a write that needs no secondary. */
  hasWeakWrites: boolean;
}

export class Member implements ServerHooks {
  readonly #node: ServerNode;
  readonly #config: MongodbConfig;
  readonly #group: Group;
  readonly #run: RunCommand;
  readonly #waits = new WaitFinder();
  #role = "";
  #term = 0;

  constructor(node: ServerNode, config: MongodbConfig, group: Group) {
    this.#node = node;
    this.#config = config;
    this.#group = group;
    this.#run = createRunner(
      () => node.connect(),
      () => logIn(config),
    );
  }

  onListen(): void {
    if (!this.#node.isBooted) return;
    const session = this.#node.connect();
    const hello = session.request(encodeCommand({ hello: 1, $db: "admin" }), parseReply) ?? {};
    session.close();
    this.#term = Number(toText(asDocument(asDocument(hello["lastWrite"])["opTime"])["t"]));
    this.#setRole(
      hello["isWritablePrimary"] === true ? "primary" : hello["secondary"] === true ? "secondary" : "starting",
    );
    // The secondaries connect again now. Each would drop a source that is not ahead of it, and copy nothing for half a second.
    if (this.#role === "primary" && !this.#group.isAlone)
      this.#run({ appendOplogNote: 1, data: {}, writeConcern: { w: 1 }, $db: "admin" });
  }

  onLog(line: string): void {
    if (!WANTED_LINE.test(line.slice(0, 100))) return;
    const { id, attr } = JSON.parse(line) as { readonly id: number; readonly attr: Document };
    if (id === ELECTED) this.#term = Number(attr["term"]);
    else if (id === TRANSITION)
      this.#setRole(
        String(attr["newState"])
          .toLowerCase()
          .replace(/^startup2?$/, "starting"),
      );
    else this.#onRollback(asDocument(attr["rollbackCommandCounts"]));
  }

  admit(client: Client): ClientHooks {
    const tls = new OptionalTls(client.socket);
    const requests = new MongodbCallReader();
    const replies = new MessageSplitter();
    /** A driver sends a connection's next command only after the reply. */
    let current: Command | undefined;
    return {
      fromClient: (data) => {
        const bytes = tls.receive(data);
        for (const command of requests.readCommands(bytes)) {
          current = command;
          this.#group.isWatched ||= command.name === "aggregate" && command.kind.includes("$changeStream");
          this.#group.hasWeakWrites ||=
            [0, 1].includes(asDocument(command.body["writeConcern"])["w"] as number) && !command.isHandshake;
          this.#waits.onRequest({ client, command });
        }
        return bytes;
      },
      toClient: (data) => {
        for (const { bytes } of requests.isFromMember ? [] : replies.push(data)) {
          if (current?.id !== readInt32(bytes, 8)) continue;
          this.#onReply({ client, command: current }, bytes);
          current = undefined;
        }
        return data;
      },
      onClose: () => this.#waits.onClose(client),
    };
  }

  onIdle(): void {
    for (const { client, command, lock, holder } of this.#waits.find(this.#run))
      this.#node.env.observer.point("call.waits", {
        peer: client.socket.peer,
        port: client.socket.peerPort,
        lock,
        holder: holder.client.socket.peer,
        holderPort: holder.client.socket.peerPort,
        holderTransaction: holder.command.transaction ?? "",
        statement: truncate(command.kind, TEXT_MAX),
      });
  }

  control({ type, freezeSeconds, force }: Message): boolean {
    if (type !== "mongodb.step-down") return false;
    if (this.#role === "primary") this.#stepDown(Number(freezeSeconds), force === true || this.#group.isAlone);
    return true;
  }

  openStore(): Store {
    return new MongodbStore({
      run: this.#run,
      isAlone: this.#group.isAlone,
      isPrimary: () => this.#role === "primary",
      isWatched: () => this.#group.isWatched,
    });
  }

  #setRole(role: string): void {
    if (role !== this.#role)
      this.#node.env.observer.state("role", role, role === "primary" ? { term: this.#term } : {});
    this.#role = role;
  }

  #onRollback(counts: Document): void {
    const { observer } = this.#node.env;
    const writes = ["insert", "update", "delete"].reduce((sum, key) => sum + Number(counts[key] ?? 0), 0);
    if (writes === 0) return;
    observer.point("mongodb.rollback", { writes, hasWeakWrites: this.#group.hasWeakWrites });
    observer.state("undone", `${writes} ${writes === 1 ? "write" : "writes"}`);
  }

  #onReply(sent: Sent, bytes: string): void {
    const error = bytes.includes("\u0002errmsg\0") ? findError(parseMessage(bytes).body) : undefined;
    this.#waits.onAnswer(sent, error !== undefined);
    const { client, command } = sent;
    // A driver aborts a transaction that an error has already ended.
    if (error === undefined || command.control === "rollback") return;
    this.#node.env.observer.point("mongodb.error", {
      to: client.socket.peer,
      code: error.code,
      error: error.name,
      message: truncate(error.message, TEXT_MAX),
      statement: truncate(command.kind, TEXT_MAX),
    });
  }

  #stepDown(seconds: number, force: boolean): void {
    const { observer } = this.#node.env;
    const session = openSession(this.#node.connect(), logIn(this.#config));
    if (session.isClosed) return;
    observer.point("mongodb.step-down", { force });
    const secondaryCatchUpPeriodSecs = force ? 0 : Math.min(CATCH_UP_SECONDS, seconds);
    let received = "";
    session.send(
      encodeCommand({ replSetStepDown: seconds, secondaryCatchUpPeriodSecs, force, $db: "admin" }),
      (bytes) => {
        const reply = parseReply((received += bytes));
        if (reply === undefined) return;
        session.close();
        const error = findError(reply);
        if (error !== undefined) observer.point("mongodb.stays", { error: error.name });
      },
    );
  }
}
