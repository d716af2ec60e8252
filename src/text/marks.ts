// A *mark* is a value or a key that a client has sent, by which its write can be recognised in other texts.

/** True for a number that could also be a term, an index or a length. */
export function isShortMark(mark: string): boolean {
  return /^\d{1,5}$/.test(mark);
}

/** Matches the mark as a word. A short one counts only as a whole text, in quotes, in its field, or as the body of a message. */
export function createMarkPattern(mark: string, field: string): RegExp {
  const own = RegExp.escape(mark);
  if (isShortMark(mark))
    return new RegExp(`(?:^|\\r\\n\\r\\n)${own}$|"${own}\\\\?"|${field}\\\\?"?[:=]${own}(?![\\w.])`);
  // The keys of the auditor, such as k114, are unique even as the end of a word.
  return new RegExp(`${/^k\d{3}/.test(mark) ? "" : "(?<![\\w.])"}${own}(?!\\w)`);
}
