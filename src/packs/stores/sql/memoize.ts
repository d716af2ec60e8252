const KNOWN_MAX = 500;
const KNOWN_LENGTH_MAX = 20_000;

/**
 * Keeps the results of a pure function of a text, since an ORM sends the same long statements again and again. All callers share a
 * result, so none may change it.
 *
 * @param knownMax  Number of texts at which all are forgotten.
 */
export function memoizeByText<Result extends object | string | boolean>(
  compute: (text: string) => Result,
  knownMax = KNOWN_MAX,
): (text: string) => Result {
  const known = new Map<string, Result>();
  return (text) => {
    if (text.length > KNOWN_LENGTH_MAX) return compute(text);
    let result = known.get(text);
    if (result === undefined) {
      result = compute(text);
      if (known.size >= knownMax) known.clear();
      known.set(text, result);
    }
    return result;
  };
}
