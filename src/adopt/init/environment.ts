// The variables of a process, divided between `envFile` and `env` so that no secret is copied.
import { basename } from "node:path";
import { readEnvFile } from "../../lab/scenario/env-file.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { readComposeEnv } from "../../lab/scenario/compose/env-syntax.ts";
import { createPlaceholder, hasRedisPassword, redact } from "./compose/variables.ts";
import { interpolate } from "../../lab/scenario/compose/interpolate.ts";
import type { NodeDraft } from "./stack-draft.ts";

type Variables = Readonly<Record<string, string>>;

/** Variables from one source. */
export interface VariableLayer {
  readonly exact: Variables;
  /** The same, where references to secrets have received the placeholder. */
  readonly masked?: Variables;
  /** True for usual names that `init` adds, whether or not the program reads them. */
  readonly isGuess?: boolean;
  /** Files that may supply some of them. */
  readonly files?: readonly string[];
}

export interface ProcessEnvironment extends Required<Pick<NodeDraft, "env" | "envFile" | "variables" | "secrets">> {
  /** Variables whose secret no file supplies. */
  readonly replaced: readonly string[];
}

/** Variables of a container that mean nothing to a simulated machine. */
const OF_CONTAINER = /^(PATH|PNPM_HOME|NPM_CONFIG_\w+)$/i;
/** Keys that an example leaves empty, and that any value satisfies. */
const OWN_KEY = /^(\w+_)?(JWT|SESSION|COOKIE|APP|AUTH|ENCRYPTION)(_[A-Z]+)?_(SECRET|KEY)$/;

/** The simulated PostgreSQL accepts any password. */
const POSTGRES_PASSWORD = /^(PG|(DB|DATABASE|POSTGRES)_)PASS(WORD)?=|^\w+=postgres(ql)?:\/\//;

/** The variables of a file that the program reads itself. As with dotenv-expand, references are replaced. */
export function readLayer(path: string): VariableLayer {
  const plain = tryToRead(path);
  const read = (mask: typeof redact = (_, value) => value): Variables => {
    if (plain === undefined) return readComposeEnv(path, { mask });
    const values = new Map<string, string>();
    const lookUp = (name: string): string | undefined =>
      values.has(name) ? mask(name, values.get(name) ?? "") : undefined;
    for (const [key, value] of Object.entries(plain))
      values.set(
        key,
        value.replace(/\$\{[A-Za-z_]\w*(:?-[^{}]*)?\}/g, (text) => interpolate(text, lookUp, () => undefined)),
      );
    return Object.fromEntries(values);
  };
  return { exact: read(), masked: read(redact), files: [path] };
}

/** @param layers  Later ones win. */
export function createEnvironment(layers: readonly VariableLayer[]): ProcessEnvironment {
  const paths = layers.flatMap(({ files = [] }) => files);
  const readable = paths.filter((path, i) => paths.lastIndexOf(path) === i && tryToRead(path) !== undefined);
  const inFiles = new Map(readable.flatMap((path) => Object.entries(tryToRead(path) ?? {})));
  const exact = new Map([...inFiles, ...layers.flatMap((layer) => Object.entries(layer.exact))]);
  const masked = new Map([...inFiles, ...layers.flatMap((layer) => Object.entries(layer.masked ?? layer.exact))]);
  const hasExample = paths.some((path) => basename(path) !== ".env");
  const variables = new Map<string, string>();
  const env: [string, string][] = [];
  const replaced: string[] = [];
  for (const [key, value] of exact) {
    if (OF_CONTAINER.test(key)) continue;
    const isUnfilled = hasExample && value === "" && OWN_KEY.test(key);
    const shown = isUnfilled ? createPlaceholder() : redact(key, masked.get(key) ?? value);
    variables.set(key, shown);
    // The simulated Redis has the placeholder as its password.
    if (inFiles.get(key) === value && !isUnfilled && !hasRedisPassword(key, value)) continue;
    env.push([key, shown]);
    if (shown !== value && inFiles.get(key) !== value && !isUnfilled && !POSTGRES_PASSWORD.test(`${key}=${value}`))
      replaced.push(key);
  }
  const secrets = Object.fromEntries([...exact].filter(([key, value]) => (variables.get(key) ?? value) !== value));
  return {
    secrets,
    env: Object.fromEntries(env),
    envFile: readable,
    variables: Object.fromEntries(variables),
    replaced,
  };
}

/** @returns `undefined` for a file that only Compose can read. */
function tryToRead(path: string): Variables | undefined {
  try {
    return readEnvFile(path);
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
}
