// The words of a message that differ from one run to the next.

/** A word without the punctuation around it. */
const WORD = /[^\s"'`()[\]{},;:=]+/g;
/** `n1`, `order-17` or `/kv/k5`: a name and its number. */
const NUMBERED = /^((?:\D*[^\da-z])?[a-z]?)\d+(\W*)$/i;

/** Writes `#` for each number, id or other word with a digit. Mask secrets first, since the mask would miss what remains of one. */
export function maskVariableWords(text: string): string {
  return text.replace(WORD, (word) => {
    if (!/\d/.test(word)) return word;
    const [, name = "", ending = ""] = NUMBERED.exec(word) ?? [];
    return `${name === "-" ? "" : name}#${ending}`;
  });
}
