// The statements by which a read-only session of the primary behaves like a session of a standby.
//
// A standby has advisory locks of its own. Here their keys are changed by XOR with a number for each failover, so the sessions that
// one failover has left behind exclude each other, and no other session.
//
// A standby also refuses some things that a read-only session may do. They are made to fail by naming a setting that does not exist, so
// that the server itself aborts the transaction. The name of that setting is the standby's message, and `toStandbyError` restores it.
import { withoutReadWrite } from "../../sql/demote.ts";
import { tokenize, type Token } from "../../sql/text.ts";
import { parseError } from "../protocol/messages.ts";

const READ_ONLY_SQL_TRANSACTION = "25006";
/** Any number that keys are unlikely to differ by. With the number of the failover added, it still fits an `int4`. */
const KEY_MASK = 0x5a17_0000;

const MAY_DIFFER = /listen|notify|_advisory_|pg_is_in_recovery|txid_current|pg_current_xact_id/i;
const ADVISORY_CALL = /^pg_(?:try_)?advisory_(?:xact_)?(?:un)?lock(?:_shared)?$/;
const REFUSAL = /^unrecognized configuration parameter "(cannot execute \S+ during recovery)"$/;

/** Replaces the text from `start` to before `end`. */
interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** True if a standby may answer otherwise than a read-only session. */
export function mayDifferOnStandby(sql: string): boolean {
  return MAY_DIFFER.test(sql);
}

/** @param failover  The number of the failover that has left the session behind. */
export function rewriteForStandby(sql: string, failover: number): string {
  if (!mayDifferOnStandby(sql)) return withoutReadWrite(sql);
  const tokens = [...tokenize(sql)].filter(({ kind }) => kind !== "space");
  const edits = tokens.flatMap((_, at) => [...editStatement(tokens, at), ...editCall(tokens, at, failover)]);
  let rewritten = "";
  let copied = 0;
  for (const { start, end, text } of edits.sort((a, b) => a.start - b.start)) {
    rewritten += sql.slice(copied, start) + text;
    copied = end;
  }
  return withoutReadWrite(rewritten + sql.slice(copied));
}

function editStatement(tokens: readonly Token[], at: number): Edit[] {
  const first = tokens[at] as Token;
  const verb = first.text.toUpperCase();
  if ((verb !== "LISTEN" && verb !== "NOTIFY") || (at > 0 && tokens[at - 1]?.text !== ";")) return [];
  const last = tokens.find((_, i) => i >= at && (tokens[i + 1]?.text ?? ";") === ";") as Token;
  return [{ start: first.start, end: endOf(last), text: `SET "${describeRefusal(verb)}" = on` }];
}

function editCall(tokens: readonly Token[], at: number, failover: number): Edit[] {
  const word = tokens[at] as Token;
  const marks = word.kind === "word" ? listArgumentMarks(tokens, at + 1) : [];
  const [opening, afterFirst] = marks;
  if (opening === undefined || afterFirst === undefined) return [];
  const name = word.text.toLowerCase();
  const start = tokens[at - 1]?.text === "." ? (tokens[at - 2] ?? word).start : word.start;
  const replaceCall = (text: string): Edit[] => [{ start, end: endOf(afterFirst), text }];
  const wrapFirstArgument = (operation: string): Edit[] => [
    { start: opening.start, end: endOf(opening), text: `(${operation} (` },
    { start: afterFirst.start, end: afterFirst.start, text: ")" },
  ];
  const refuse = (what: string): string => `current_setting('${describeRefusal(what)}')`;

  if (name === "pg_is_in_recovery") return replaceCall("(SELECT true AS pg_is_in_recovery)");
  if (name === "txid_current" || name === "pg_current_xact_id")
    return replaceCall(`(SELECT ${name}() WHERE ${refuse("pg_current_xact_id()")} = '')`);
  if (name === "pg_notify") return wrapFirstArgument(`${refuse("NOTIFY")} ||`);
  if (!ADVISORY_CALL.test(name)) return [];
  const hasTwoKeys = afterFirst.text === ",";
  return wrapFirstArgument(`${KEY_MASK + failover}::${hasTwoKeys ? "int4" : "int8"} #`);
}

/** The parentheses and commas of the list that begins at an index; none if no list begins there. */
function listArgumentMarks(tokens: readonly Token[], from: number): Token[] {
  const marks: Token[] = [];
  if (tokens[from]?.text !== "(") return marks;
  let depth = 0;
  for (const token of tokens.slice(from)) {
    if (token.text === "(" || token.text === "[") depth++;
    if (depth === 1 && ["(", ",", ")"].includes(token.text)) marks.push(token);
    if ((token.text === ")" || token.text === "]") && --depth === 0) break;
  }
  return marks;
}

function endOf({ start, text }: Token): number {
  return start + text.length;
}

function describeRefusal(what: string): string {
  return `cannot execute ${what} during recovery`;
}

/** The standby's error for that of a statement which was made to fail; `undefined` for any other message. */
export function findStandbyError(
  ownMessage: string,
): { readonly sqlstate: string; readonly message: string } | undefined {
  const [, message] = REFUSAL.exec(ownMessage) ?? [];
  return message === undefined ? undefined : { sqlstate: READ_ONLY_SQL_TRANSACTION, message };
}

/** @param body  Of an ErrorResponse. */
export function toStandbyError(body: string): string {
  const error = findStandbyError(parseError(body).message);
  return error === undefined ? body : `SERROR\0VERROR\0C${error.sqlstate}\0M${error.message}\0\0`;
}

/**
 * A statement that gives the advisory locks of a session their changed keys, each as often as it is held.
 *
 * @param options.mayWait  True if it waits for a lock that another session has moved already. Otherwise it loses that lock.
 */
export function moveAdvisoryLocks(failover: number, { mayWait }: { readonly mayWait: boolean }): string {
  const mask = KEY_MASK + failover;
  // `pg_locks` shows a key of 64 bits as its two halves, with the `objsubid` 1. The new lock is tried before the old one is released,
  // because the release wakes a session that waits for it.
  return `DO $$ DECLARE held record; old_key text; new_key text; suffix text; is_moved boolean; BEGIN
    FOR held IN SELECT * FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid() LOOP
      suffix := CASE held.mode WHEN 'ShareLock' THEN '_shared' ELSE '' END;
      old_key := CASE held.objsubid
        WHEN 1 THEN format('%L::int8', held.classid::int8 << 32 | held.objid::int8)
        ELSE format('%L::int4, %L::int4', held.classid::int4, held.objid::int4) END;
      new_key := '${mask} # ' || old_key;
      WHILE EXISTS (SELECT FROM pg_locks WHERE (locktype, pid, classid, objid, objsubid, mode) =
          (held.locktype, held.pid, held.classid, held.objid, held.objsubid, held.mode)) LOOP
        EXECUTE format('SELECT pg_try_advisory_lock%s(%s)', suffix, new_key) INTO is_moved;
        EXECUTE format('SELECT pg_advisory_unlock%s(%s)', suffix, old_key);
        IF NOT is_moved AND ${String(mayWait)} THEN
          EXECUTE format('SELECT pg_advisory_lock%s(%s)', suffix, new_key);
        END IF;
      END LOOP;
    END LOOP;
  END $$`;
}
