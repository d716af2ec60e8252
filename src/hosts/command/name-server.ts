// The DNS server of a guest (RFC 1035). Every runtime can ask one, and the faults of look-ups reach it.
//
// Models: the addresses of nodes, groups and aliases, and the names of addresses. No answer may be cached.
// Omits: other kinds of records, and DNS over TCP.
import { Hosts } from "../../sim/tcp/hosts.ts";
import type { LookUp, Machine } from "../../ports/machine.ts";

/** An address for documentation (RFC 5737), which no node has. */
export const NAME_SERVER = "192.0.2.53";
export const DNS_PORT = 53;

const HEADER_BYTES = 12;
const TYPE = { A: 1, PTR: 12 };
const CODE = { NO_ERROR: 0, SERVER_FAILURE: 2, NO_SUCH_NAME: 3 };
/** A response with authority, from a server that was asked to recurse and can. */
const RESPONSE_FLAGS = 0x8580;
/** A pointer to the name of the question. */
const QUESTION_NAME = 0xc000 + HEADER_BYTES;
const CLASS_INTERNET = 1;
/** So many addresses fit into the 512 bytes of an answer with any name. */
const ADDRESSES_MAX = 15;

export interface Answer {
  /** Latin-1, like the query. */
  readonly bytes: string;
  readonly delayMs: number;
  /** The name, if the query asked for the address of one that does not exist. */
  readonly unknownName: string | undefined;
}

/**
 * @param lookUps  Those of this turn, by name. A program asks for both kinds of address at once, and the two share one fate.
 * @returns `undefined` for bytes that are no query.
 */
export function answerQuery(query: string, machine: Machine, lookUps: Map<string, LookUp>): Answer | undefined {
  const question = parseQuestion(query);
  if (question === undefined) return undefined;
  const { name, type, end } = question;
  const lookUp = lookUps.get(name) ?? machine.beginLookUp?.(name) ?? { delayUs: 0, fails: false };
  lookUps.set(name, lookUp);
  const { delayUs, fails } = lookUp;
  const records = fails ? [] : findRecords(name, type, machine);
  const code = fails ? CODE.SERVER_FAILURE : records === undefined ? CODE.NO_SUCH_NAME : CODE.NO_ERROR;
  const answers = (records ?? []).map(
    (data) => encodeWords(QUESTION_NAME, type, CLASS_INTERNET, 0, 0, data.length) + data,
  );
  const unknownName = code === CODE.NO_SUCH_NAME && type === TYPE.A ? name : undefined;
  // A failure within the same instant would let a loop of look-ups stop the clock.
  const delayMs = Math.max(Math.ceil(delayUs / 1_000), code === CODE.NO_ERROR ? 0 : 1);
  const header = query.slice(0, 2) + encodeWords(RESPONSE_FLAGS + code, 1, answers.length, 0, 0);
  return { bytes: header + query.slice(HEADER_BYTES, end) + answers.join(""), delayMs, unknownName };
}

function parseQuestion(query: string): { name: string; type: number; end: number } | undefined {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = query.charCodeAt(at); length > 0; length = query.charCodeAt(at)) {
    labels.push(query.slice(at + 1, at + 1 + length));
    at += 1 + length;
  }
  // The zero after the name, the type and the class.
  const end = at + 5;
  if (end > query.length) return undefined;
  return { name: labels.join("."), type: query.charCodeAt(at + 1) * 256 + query.charCodeAt(at + 2), end };
}

/** @returns the data of each record, or `undefined` for a name that does not exist. */
function findRecords(name: string, type: number, machine: Machine): string[] | undefined {
  const hosts = Hosts.of(machine.names);
  if (type === TYPE.PTR) {
    const node = hosts.machineAt(name.split(".").slice(0, 4).reverse().join("."));
    return node && [[...node.split("."), ""].map((label) => String.fromCharCode(label.length) + label).join("")];
  }
  const addresses = machine.resolveAll(name).flatMap((node) => hosts.addressOf(node) ?? []);
  if (addresses.length === 0) return undefined;
  if (type !== TYPE.A) return [];
  return addresses.slice(0, ADDRESSES_MAX).map((address) => String.fromCharCode(...address.split(".").map(Number)));
}

function encodeWords(...words: number[]): string {
  return words.map((word) => String.fromCharCode(word >> 8, word & 255)).join("");
}
