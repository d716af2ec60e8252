// A scenario that was written before its stack could start is a draft. `init` replaces a draft that nobody has edited.
import { createHash } from "node:crypto";

const MARK =
  /^# This stack has not started yet\. The next faultline init replaces this file, unless you edit it \((\w+)\)\.\n/m;

export function markAsDraft(text: string): string {
  return `${text}# This stack has not started yet. The next faultline init replaces this file, unless you edit it (${checksum(text)}).\n`;
}

/** @param text  With line feeds. */
export function isUneditedDraft(text: string): boolean {
  return MARK.exec(text)?.[1] === checksum(text.replace(MARK, ""));
}

function checksum(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}
