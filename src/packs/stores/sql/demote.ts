// The failover of a managed SQL server: its name moves to a replica, and the open connections stay on a server that only reads.
//
// One real server plays both parts. Each of those sessions is set to read-only behind its client's back, so the server itself decides
// what a write is. The packs then adapt the few statements and errors in which such a session differs from one on a replica.
import type { PackIncident } from "../../../lab/pack/incident-kind.ts";
import { defineFault, type DefinedFault, type FaultSchema } from "../../../sim/faults/define-fault.ts";
import { orderOnce } from "../../../sim/faults/service/services.ts";

// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- It has no fields of its own.
type NoFields = {};
type Demote<Kind extends string> = DefinedFault<Kind, FaultSchema<Kind, { readonly program: string }, NoFields>>;

/**
 * Defines `PROGRAM-demote`. The server receives the admin command `PROGRAM.demote`, and records `PROGRAM.demoted` for each connection.
 *
 * @param error  The error of a write, for the reference.
 */
export function defineDemote<const Name extends string>(program: Name, error: string): Demote<`${Name}-demote`> {
  return defineFault({
    kind: `${program}-demote` as const,
    family: "services",
    about: `Fails over as a managed service does, once. Open connections stay on a replica for good, where writes fail with ${error}. New connections reach a primary, and no data is lost.`,
    touches: "A connection that was open.",
    examples: [`{ kind: ${program}-demote, at: 5s }`],
    on: { program },
    endsItself: true,
    start: (fault) => orderOnce(fault, { order: { type: `${program}.demote` }, point: `${program}.demoted` }),
    begins: ({ does }) => `${does("fails", "fail")} over, and open connections become read-only.`,
    ends: () => "",
    draws: "A client must be written to handle it. The incidents of a service include it.",
  });
}

/** @param remedy  Names the error after which to drop a connection. */
export function defineFailoverIncident(program: string, remedy: string): PackIncident {
  return {
    programs: [program],
    kind: "failover",
    name: "{target} fails over",
    title: "{victim} fails over, and leaves connections read-only",
    families: ["errors"],
    length: "none",
    faults: ({ victim }) => [{ kind: `${program}-demote`, node: victim }],
    needsConnections: true,
    remedies: { stuck: remedy, removes: [], librarySetting: "readOnly" },
    unless: "{target} has no replica to fail over to",
  };
}

/** True for a statement after which a session may be writable again. */
export function mayEndReadOnly(sql: string): boolean {
  return /^\s*(?:DISCARD|RESET)\b|\bSET\b[^]*_read_only\b/i.test(sql);
}

/** A replica has no transaction that writes. */
export function withoutReadWrite(sql: string): string {
  return sql.replace(/(\b(?:BEGIN|TRANSACTION)\b[\w\s,]{0,80}?\bREAD\s+)WRITE\b/gi, "$1ONLY");
}
