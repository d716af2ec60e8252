// The words of a Dockerfile: quotes, escapes and variables, as "Environment replacement" in its reference describes them.

export type Variables = Readonly<Record<string, string>>;

const RAW_WORD = /(?:\\.|'[^']*'|"(?:\\.|[^"\\])*"|\S)+/gs;
/** `$NAME`, or `${NAME}` with an operator and its word, which may have one further level of braces. */
const REFERENCE = String.raw`\$(?:([A-Za-z_]\w*)|\{(\w+)(:?[-+?]|##?|%%?|//?)?((?:\$\{[^}]*\}|[^}])*)\})`;
const IN_WORD = new RegExp(String.raw`${REFERENCE}|\\(.)|'([^']*)'|"((?:\\.|[^"\\])*)"`, "gs");
const IN_QUOTES = new RegExp(String.raw`${REFERENCE}|\\(["$\\])`, "gs");
const IN_TEXT = new RegExp(String.raw`${REFERENCE}|\\([$\\])`, "gs");

/** Splits at white space outside quotes, and changes nothing else. */
export function splitRawWords(text: string): string[] {
  return text.match(RAW_WORD) ?? [];
}

/** Removes quotes and escapes, and replaces the variables outside single quotes. An unknown variable is empty. */
export function expandWord(word: string, variables: Variables): string {
  return replaceParts(word, IN_WORD, variables);
}

/** The same for a here-document, in which quotes have no meaning. */
export function expandText(text: string, variables: Variables): string {
  return replaceParts(text, IN_TEXT, variables);
}

function replaceParts(text: string, parts: RegExp, variables: Variables): string {
  return text.replace(parts, (...match: (string | undefined)[]) => {
    const [, bare, braced, operator = "", operand = "", escaped, single, double = ""] = match;
    const name = bare ?? braced;
    if (name === undefined) return escaped ?? single ?? replaceParts(double, IN_QUOTES, variables);
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    return applyOperator(value, operator, expandWord(operand, variables));
  });
}

function applyOperator(given: string | undefined, operator: string, word: string): string {
  const value = given ?? "";
  const isSet = operator.startsWith(":") ? value !== "" : given !== undefined;
  if (operator.endsWith("-")) return isSet ? value : word;
  if (operator.endsWith("+")) return isSet ? word : "";
  if (operator.startsWith("/")) {
    const [pattern = "", replacement = ""] = word.split(/\/(.*)/s);
    return value.replace(new RegExp(toSource(pattern, ".*"), operator === "//" ? "g" : ""), () => replacement);
  }
  if (operator.startsWith("#"))
    return value.replace(new RegExp(`^${toSource(word, operator === "#" ? ".*?" : ".*")}`), "");
  if (operator === "%") return value.replace(new RegExp(`^(.*)${toSource(word, ".*")}$`), "$1");
  if (operator === "%%") return value.replace(new RegExp(`${toSource(word, ".*")}$`), "");
  return value;
}

/** @param star  The expression for `*`, which decides between the shortest and the longest match. */
function toSource(pattern: string, star: string): string {
  return pattern
    .split("*")
    .map((part) =>
      part
        .split("?")
        .map((text) => RegExp.escape(text))
        .join("."),
    )
    .join(star);
}
