// The instructions of a Dockerfile that a scenario lacks, a line each.
import type { BuildCommand } from "./build-commands.ts";
import type { ContainerImage } from "./dockerfile.ts";
import { maskArguments } from "./variables.ts";

/** These only set permissions or options of the shell, fill or empty a cache, or test something. */
const WITHOUT_EFFECT =
  /^((chmod|chown|set|true|:|ls|pwd|if|elif|\[|test)( |$)|go mod (download|verify)|(npm|yarn|pip3?) cache |rm( -\w+)*( (\/var\/(cache|lib\/apt)|\/tmp|(\/root|~)\/\.(cache|npm))\S*)+$)/;
/** The project's own install and build stand for these. */
const OF_NODE_PROJECT =
  /^(?!.* (-g|--global|global)( |$))((npm|pnpm|yarn) (i|ci|install|prune|fetch|(run )?build\S*)( |$)|yarn( -|$)|corepack |(npx )?tsc( |$))/;
const WORDS_SHOWN = 4;

export function isNodePreparation({ words }: BuildCommand): boolean {
  return OF_NODE_PROJECT.test(words.join(" "));
}

/** @param isRepeated  True for a command that `init` names among those that install and build the project. */
export function listOmittedInstructions(
  { buildCommands = [], unread = [], dockerfile = "" }: ContainerImage,
  isRepeated: (command: BuildCommand) => boolean,
): string[] {
  const omitted = buildCommands.filter(
    (command) => !WITHOUT_EFFECT.test(command.words.join(" ")) && !isRepeated(command),
  );
  const runs = [...new Set(omitted.map(({ line }) => line))].map((line) => {
    const [first, ...others] = omitted.filter((command) => command.line === line).map(({ words }) => words);
    const programs = [...new Set(others.map(([program = ""]) => program))].filter((program) => program !== first?.[0]);
    return {
      line,
      text: `RUN ${[abbreviate(first ?? []), ...programs.map((program) => abbreviate([program]))].join(", ")}`,
    };
  });
  return [...runs, ...unread.map(({ line, words }) => ({ line, text: abbreviate(words) }))]
    .sort((a, b) => a.line - b.line)
    .map(({ line, text }) => `${dockerfile}:${line} is not taken over: ${text}`);
}

/** The text ends before a word with a value, because that may hold a secret. */
function abbreviate(words: readonly string[]): string {
  const masked = maskArguments(words);
  const end = words.findIndex(
    (word, i) => i === WORDS_SHOWN || /[=@\n]/.test(word) || word.length > 60 || masked[i] !== word,
  );
  return (end < 0 ? words : [...words.slice(0, end), "…"]).join(" ");
}
