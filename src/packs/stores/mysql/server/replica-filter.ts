// Makes one connection look like one to a replica with `read_only`, from a failover on. `sql/demote.ts` has the idea.
import { mayEndReadOnly, withoutReadWrite } from "../../sql/demote.ts";
import { COMMAND, encodeInteger, encodePacket, PacketParser, readInteger, type Packet } from "../protocol/packets.ts";

const ER_OPTION_PREVENTS_STATEMENT = 1290;
const ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION = 1792;
const ERROR_HEADER = "\xff";
/** With this capability, a query begins with the number of its attributes and of their sets. */
const NO_ATTRIBUTES = "\x00\x01";
const READ_ONLY_VARIABLE = /@@(?:global\.)?(?:innodb_)?read_only\b/gi;

export interface ReplicaOptions {
  /** `MySQL` or `MariaDB`, as the server calls itself in an error. */
  readonly title: string;
  readonly hasQueryAttributes: boolean;
}

/** It must begin at a moment when no command is under way. */
export class ReplicaFilter {
  readonly #options: ReplicaOptions;
  readonly #requests = new PacketParser();
  readonly #answers = new PacketParser();
  #isDue = true;
  /** True until the server has answered the statement that the filter has added. */
  #isSetting = false;

  constructor(options: ReplicaOptions) {
    this.#options = options;
  }

  /** @param isIdle  True if all earlier commands are answered, so that the next answer is that to the first of these bytes. */
  fromClient(bytes: string, isIdle: boolean): string {
    let rewritten = "";
    if (this.#isDue && isIdle) {
      const attributes = this.#options.hasQueryAttributes ? NO_ATTRIBUTES : "";
      rewritten = encodePacket(0, `${encodeInteger(COMMAND.query, 1)}${attributes}SET SESSION TRANSACTION READ ONLY`);
      this.#isDue = false;
      this.#isSetting = true;
    }
    this.#requests.push(bytes);
    for (let packet; (packet = this.#requests.next()) !== undefined;)
      rewritten += encodePacket(packet.sequence, this.#rewrite(packet));
    return rewritten;
  }

  toClient(bytes: string): string {
    let passed = "";
    this.#answers.push(bytes);
    for (let packet; (packet = this.#answers.next()) !== undefined;) {
      if (!this.#isSetting) passed += encodePacket(packet.sequence, this.#translate(packet.payload));
      this.#isSetting = false;
    }
    return passed;
  }

  #rewrite({ sequence, payload }: Packet): string {
    const command = sequence === 0 ? payload.charCodeAt(0) : undefined;
    if (command === COMMAND.resetConnection || command === COMMAND.changeUser) this.#isDue = true;
    if (command !== COMMAND.query && command !== COMMAND.prepare) return payload;
    this.#isDue ||= mayEndReadOnly(payload);
    // NAME_CONST keeps the name of the column.
    return withoutReadWrite(payload).replace(READ_ONLY_VARIABLE, "NAME_CONST('$&', 1)");
  }

  #translate(payload: string): string {
    if (!payload.startsWith(ERROR_HEADER) || readInteger(payload, 1, 2) !== ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION)
      return payload;
    const message = `The ${this.#options.title} server is running with the --read-only option so it cannot execute this statement`;
    return `${ERROR_HEADER}${encodeInteger(ER_OPTION_PREVENTS_STATEMENT, 2)}#HY000${message}`;
  }
}
