// Names messages and printed lines of unknown programs by their shape: the part that stays when ids and values change.

/** Only the beginning of a text decides its shape. */
const HEAD = 400;
const LINE_WORDS = 5;
/** The field of JSON that usually says what a message is. */
const TYPE_FIELD =
  /"_?(?:type|kind|op|cmd|command|method|action|event|rpc|msg|t|k|m)"\s*:\s*(?:"([A-Za-z][\w.-]{0,39})"|(\d{1,2})\b)/i;
const FIRST_FIELD = /"([A-Za-z_]{1,40})"\s*:/;
const MESSAGE_FIELD = /"?\b(?:msg|message)"?\s*[:=]\s*"([^"]*)"/;
/** A word without digits, and no part of an id such as `9f-cafe-07`. */
const WORD = /(?<![\w-])[A-Za-z][A-Za-z_.-]{0,38}[A-Za-z](?![\w-])/g;
const TEXT = /^[\t\n\r -~]*$/;

/**
 * `append` for `{"type":"append","term":3}`, `VOTE` for `VOTE 3 n1`, and `0x02` for a binary message with that first byte.
 *
 * @param bytes  As latin1 text. A length before the message is skipped.
 */
export function findMessageShape(bytes: string): string {
  const body = bytes.slice(countLengthBytes(bytes), HEAD);
  if (body === "") return "";
  if (!TEXT.test(body.slice(0, 8))) return `0x${body.charCodeAt(0).toString(16).padStart(2, "0")}`;
  const [, name, number] = TYPE_FIELD.exec(body) ?? [];
  if (name !== undefined) return name.replace(/[-.]?\d{3,}.*/, "");
  return number ?? FIRST_FIELD.exec(body)?.[1] ?? body.match(WORD)?.[0] ?? "";
}

/** `raft became leader at term` for `2026-01-05 10:00:01 raft: 8e9e05 became leader at term 2`. */
export function findLineShape(line: string): string {
  const head = line.slice(0, HEAD);
  const text = MESSAGE_FIELD.exec(head)?.[1] ?? head;
  return (text.match(WORD) ?? []).slice(0, LINE_WORDS).join(" ");
}

/** The size of a number at the start of a write that is the length of the write, with or without itself. */
function countLengthBytes(bytes: string): number {
  const isLength = (size: number): boolean => {
    if (bytes.length <= size) return false;
    let bigEndian = 0;
    let littleEndian = 0;
    for (let i = 0; i < size; i++) {
      bigEndian = bigEndian * 256 + bytes.charCodeAt(i);
      littleEndian = littleEndian * 256 + bytes.charCodeAt(size - 1 - i);
    }
    return [bigEndian, littleEndian].some((value) => value === bytes.length || value === bytes.length - size);
  };
  return [4, 2].find(isLength) ?? 0;
}
