// The env files that a program loads by itself, as with dotenv or `process.loadEnvFile()`.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { readEnvFile } from "../scenario/env-file.ts";
import { ScenarioError } from "../scenario/problems.ts";

/** `.env`, `.env.local`, `.envrc` or `prod.env`. */
const ENV_FILE = /(?:^|[\\/])(?:\.envrc|[^\\/]*\.env|\.env[.-][^\\/]*)$/;
/** Code that reads an env file, or a template without real values. */
const OTHER_FILE = /\.(?:[cm]?[jt]s|example|sample|template|dist)$/;

export function isEnvFile(path: string): boolean {
  return ENV_FILE.test(path) && !OTHER_FILE.test(path);
}

/** Reads a file as leniently as a program does. One that cannot be read has no variables. */
export function readVariables(path: string): [name: string, value: string][] {
  try {
    return Object.entries(readEnvFile(path));
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
  }
  try {
    return Object.entries(parseEnv(readFileSync(path, "utf8")) as Record<string, string>);
  } catch {
    return [];
  }
}

export function listEnvFilesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
      .filter(isEnvFile)
      .sort()
      .map((name) => join(folder, name));
  } catch {
    return [];
  }
}
