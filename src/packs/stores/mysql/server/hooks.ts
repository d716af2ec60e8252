// One process of the server in a run: its clients, the errors and lock waits of their calls, and its admin commands.
import type { Store } from "../../../../lab/pack/store.ts";
import type { Connection } from "../../../../sim/tcp/connection.ts";
import type { Message } from "../../../../ports/transport.ts";
import type { CallRequest } from "../../../../trace/calls/call.ts";
import { truncate } from "../../../../trace/decoder.ts";
import type { Client, ClientHooks, ServerHooks, ServerNode } from "../../../../hosts/threaded/server-kind.ts";
import type { Account } from "../config.ts";
import { MysqlCallReader } from "../protocol/call-reader.ts";
import { CAPABILITY, parseError } from "../protocol/packets.ts";
import { Statement } from "../protocol/statement.ts";
import { MysqlDialect } from "../store/dialect.ts";
import { SqlStore } from "../../sql/store.ts";
import { Front } from "./front.ts";
import { LockSurvey } from "./lock-waits.ts";
import { Operator } from "./operator.ts";
import { fillPasswordCache } from "./password-cache.ts";
import { ReplicaFilter } from "./replica-filter.ts";
import { withPlainReplicaLink } from "./replica-link.ts";

const TEXT_MAX = 200;
/** A statement that sleeps or computes is examined for a lock wait so many times at most. */
const SURVEYS_MAX = 3;

interface Link {
  readonly socket: Connection;
  readonly front: Front;
  readonly reader: MysqlCallReader;
  /** The statement that was examined last, and the number of surveys that it may still cause. */
  examined?: { readonly request: CallRequest; left: number };
  /** True after a failover. It gets its `replica` with its next command. */
  isDemoted?: boolean;
  replica?: ReplicaFilter;
}

export class MysqlHooks implements ServerHooks {
  readonly #node: ServerNode;
  readonly #program: string;
  readonly #operator: Operator;
  readonly #uncached: Account[];
  readonly #links = new Set<Link>();
  /** True if a client has sent or received anything since the last survey. */
  #hasChanged = false;
  #publicKey: string | undefined;

  /** @param accounts  Those whose passwords the server caches. */
  constructor(node: ServerNode, program: string, accounts: readonly Account[]) {
    this.#uncached = node.isBooted ? [] : [...accounts];
    this.#node = node;
    this.#program = program;
    this.#operator = new Operator(() => node.connect());
  }

  admit({ socket }: Client): ClientHooks {
    const front = new Front({
      offersTls: this.#node.env.machine?.findRealTls?.(socket.peer) === undefined,
      write: (bytes) => socket.write(bytes),
      readPublicKey: () => this.#readPublicKey(),
    });
    const link: Link = { socket, front, reader: new MysqlCallReader() };
    this.#links.add(link);
    return {
      fromClient: (received) => {
        // The first answer to the server's hello shows that the boot has ended.
        fillPasswordCache(() => this.#node.connect(), this.#uncached.splice(0));
        const bytes = front.fromClient(received);
        this.#hasChanged = true;
        const { isIdle } = link.reader;
        if (link.isDemoted === true && isIdle) link.replica ??= this.#createReplica(link);
        link.reader.readRequests(bytes);
        return withPlainReplicaLink(link.replica?.fromClient(bytes, isIdle) ?? bytes);
      },
      toClient: (sent) => {
        const bytes = link.replica?.toClient(sent) ?? sent;
        this.#hasChanged = true;
        this.#readAnswers(link, bytes);
        return front.toClient(bytes);
      },
      onClose: () => void this.#links.delete(link),
    };
  }

  onIdle(): void {
    if (!this.#hasChanged || this.#links.size < 2) return;
    this.#hasChanged = false;
    let survey: LockSurvey | undefined;
    for (const link of [...this.#links]) {
      const request = link.reader.running;
      if (!(request instanceof Statement) || request.role === "commit") continue;
      if (link.examined?.request !== request) link.examined = { request, left: SURVEYS_MAX };
      if (link.examined.left-- > 0 && this.#reportWait(link, request, (survey ??= new LockSurvey(this.#operator))))
        link.examined.left = 0;
    }
  }

  control(order: Message): boolean {
    if (order.type === `${this.#program}.terminate`) this.#terminateOne(order);
    else if (order.type === `${this.#program}.demote`) this.#demote();
    else return false;
    return true;
  }

  #demote(): void {
    for (const link of this.#links) {
      link.isDemoted = true;
      this.#node.env.observer.point(`${this.#program}.demoted`, { to: link.socket.peer });
    }
  }

  #createReplica({ reader }: Link): ReplicaFilter {
    const isMysql = this.#program === "mysql";
    // Drivers ask MariaDB for query attributes too, which it does not have.
    const hasQueryAttributes = isMysql && (reader.capabilities & CAPABILITY.queryAttributes) !== 0;
    return new ReplicaFilter({ title: isMysql ? "MySQL" : "MariaDB", hasQueryAttributes });
  }

  #terminateOne({ peer, port }: Message): void {
    const { random, observer } = this.#node.env;
    const links = [...this.#links].filter(
      ({ socket, front }) =>
        front.greeting !== undefined && (peer === undefined || (socket.peer === peer && socket.peerPort === port)),
    );
    if (links.length === 0) return;
    const link = links[random.integer(0, links.length - 1)] as Link;
    observer.point(`${this.#program}.terminated`, { to: link.socket.peer });
    this.#operator.query(`KILL CONNECTION ${findId(link)}`);
  }

  openStore(): Store {
    return new SqlStore(new MysqlDialect(() => this.#node.connect()));
  }

  #readAnswers({ socket, reader }: Link, bytes: string): void {
    const report = (error: { errno?: unknown; message?: unknown }, request?: CallRequest): void =>
      this.#node.env.observer.point("mysql.error", {
        to: socket.peer,
        errno: Number(error.errno),
        message: truncate(String(error.message), TEXT_MAX),
        statement: request === undefined || request.kind === "CONNECT" ? "" : truncate(request.operation, TEXT_MAX),
        isLogin: request?.kind === "CONNECT",
      });
    // An error in place of the hello, or before the end of an idle session, does not answer a call. Errors for a client that has left are skipped.
    const hasLeft = socket.hasFin || socket.failure !== undefined;
    if (reader.running === undefined && !hasLeft && /^[^]\0\0[^]\xff/.test(bytes)) report(parseError(bytes.slice(4)));
    for (const { request, details } of reader.readAnswers(bytes))
      if (details?.["errno"] !== undefined) report(details, request);
  }

  #reportWait(link: Link, request: Statement, survey: LockSurvey): boolean {
    const others = [...this.#links].filter((one) => one !== link);
    const inTransaction = others.filter(({ reader }) => reader.isInTransaction).map(findId);
    const wait = survey.findWait(findId(link), { statement: request.summary, inTransaction });
    if (wait === undefined || link.reader.running !== request) return false;
    const holder = others.find((one) => findId(one) === wait.holder)?.socket;
    this.#node.env.observer.point("call.waits", {
      peer: link.socket.peer,
      port: link.socket.peerPort,
      lock: wait.lock,
      holder: holder?.peer ?? "",
      holderPort: holder?.peerPort ?? 0,
      statement: truncate(request.operation, TEXT_MAX),
    });
    return true;
  }

  #readPublicKey(): string {
    this.#publicKey ??= this.#operator.readRows("SHOW STATUS LIKE 'Caching_sha2_password_rsa_public_key'")[0]?.[1];
    return this.#publicKey ?? "";
  }
}

function findId({ front }: Link): number {
  return front.greeting?.connectionId ?? 0;
}
