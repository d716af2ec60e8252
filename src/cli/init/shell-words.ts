/** A quoted or plain part of a word, an operator, a comment, or space. */
const TOKEN = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\\n|\\(.)|(&&|\|\||[;&|\n])|([^\S\n]+)|([^\s'"\\;&|]+|.)/gs;

/** Splits a shell's command line into its commands, and those into words. Nothing is expanded. */
export function splitCommands(line: string): string[][] {
  const commands: string[][] = [[]];
  let isInWord = false;
  for (const [, single, double, escaped, operator, , plain] of line.replace(/^\s*#.*$/gm, "").matchAll(TOKEN)) {
    const words = commands.at(-1) as string[];
    const part = single ?? double?.replace(/\\(["\\$`])/g, "$1") ?? escaped ?? plain;
    if (operator !== undefined) commands.push([]);
    else if (part !== undefined) words.push(isInWord ? `${words.pop() ?? ""}${part}` : part);
    isInWord = part !== undefined;
  }
  return commands.filter((words) => words.length > 0);
}
