import { refuse } from "../patches/sandbox.ts";

/** Modules that run before the entry file: first those of `--require`, then those of `--import`. */
export interface Preloads {
  readonly required: readonly string[];
  readonly imported: readonly string[];
  /** Options that only forbid something, and are not applied. */
  readonly skipped: readonly string[];
}

/** Options about memory, warnings, debugging and certificates. A simulated process behaves the same without them. */
const WITHOUT_EFFECT =
  /^--(?:max-(?:old|semi)-space-size|stack-trace-limit|(?:no-)?(?:enable-source-maps|warnings|deprecation)|disable-(?:warning|proto)|trace-|inspect|report-|heapsnapshot-|diagnostic-dir|dns-result-order|use-(?:openssl|bundled|system)-ca|tls-|no-node-snapshot|(?:no-)?network-family-|experimental-(?:strip-types|transform-types|require-module|detect-module|vm-modules|fetch)|unhandled-rejections=(?:strict|throw)$)/;
/** A program that works with these options also works without them. */
const HARDENING =
  /^--(?:disallow-code-generation-from-strings|frozen-intrinsics|no-addons|jitless|disable-sigusr1|secure-heap|(?:experimental-)?permission|allow-)/;
/** Loaders for TypeScript, which the simulated loader replaces. */
const TYPESCRIPT_LOADERS = /^(?:tsx|ts-node(?:-maintained)?|@swc-node\/register|esbuild-register|jiti)(?:\/|$)/;

/**
 * Parses `NODE_OPTIONS` or `execArgv`.
 *
 * @param source  Where the words come from, for the error.
 * @throws {EscapeError} for an option that would change the program's behaviour.
 */
export function parseNodeOptions(words: readonly string[], source = "NODE_OPTIONS or execArgv"): Preloads {
  const required: string[] = [];
  const imported: string[] = [];
  const skipped: string[] = [];
  const rest = [...words];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, given = "", inline] = /^([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    const name = given.replaceAll("_", "-");
    // A word without a dash is the value of the option before it.
    if (!name.startsWith("-") || WITHOUT_EFFECT.test(word.replaceAll("_", "-"))) continue;
    if (HARDENING.test(name)) {
      skipped.push(name);
      continue;
    }
    const takesModule = ["-r", "--require", "--import", "--loader", "--experimental-loader"].includes(name);
    const value = takesModule ? (inline ?? rest.shift()) : undefined;
    if (value !== undefined && TYPESCRIPT_LOADERS.test(value)) continue;
    if (value === undefined || name.endsWith("loader"))
      throw refuse(
        `node ${name}`,
        `Remove it from ${source}, or run the program on the real Node.js with command: [node, FILE]. Of the options with an effect, only --require and --import with a module are simulated.`,
      );
    (name === "--import" ? imported : required).push(value);
  }
  return { required, imported, skipped };
}

/** Splits `NODE_OPTIONS` at spaces. Double quotes group, and within them a backslash escapes. */
export function splitNodeOptions(text = ""): string[] {
  const unquote = (_: string, inside: string): string => inside.replace(/\\(.)/g, "$1");
  return (text.match(/(?:"(?:\\.|[^"\\])*"|\S)+/g) ?? []).map((word) => word.replace(/"((?:\\.|[^"\\])*)"/g, unquote));
}
