// The parts that the images of stores have in common: commands, options, mounted config files, and groups of replicas.
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { createCatalog } from "../../../catalog/catalog.ts";
import { splitCommands } from "../../../text/shell-words.ts";
import { isFolder, readText } from "../files.ts";
import type { NodeDraft } from "../stack-draft.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { listCopies, type ContainerImage } from "./dockerfile.ts";

export interface StoreService {
  /** Absent if the service is left out. */
  readonly server?: Pick<NodeDraft, "program" | "config" | "init" | "version" | "published">;
  /** Services with one id become one group of nodes, with the settings of the first. */
  readonly group?: { readonly id: string; readonly isFirst: boolean } | undefined;
  readonly gaps: readonly string[];
}

/** The entry point and the command of a container, as one list of words. */
export function listCommandWords({ entrypoint, command }: Service, image: ContainerImage): string[] {
  const toWords = (given: string | readonly string[] | null | undefined): readonly string[] =>
    typeof given === "string" ? splitCommands(given.replaceAll("\n", " ")).flat() : (given ?? []);
  return [...toWords(entrypoint), ...toWords(command ?? image.command)];
}

/** The arguments of the server, also inside of `sh -c`. @returns `undefined` if the container runs another program. */
export function findServerArguments(service: Service, image: ContainerImage, program: RegExp): string[] | undefined {
  const words = listCommandWords(service, image);
  if (words.length === 0 || words[0]?.startsWith("-") === true) return words;
  const isServer = (word: string): boolean => program.test(basename(word)) || /(^|\/)run\.sh$/.test(word);
  const lines = [words, ...words.filter((word) => /\s/.test(word)).flatMap(splitCommands)];
  const line = lines.findLast((one) => one.some(isServer));
  if (line !== undefined) return line.slice(line.findLastIndex(isServer) + 1);
  // A script may pass its arguments on to the server. A container with data or ports of its own is one too.
  const isLasting = (service.ports ?? []).length > 0 || words.some((word) => /entrypoint/.test(word));
  return isLasting ? words.slice(words.findIndex((word) => word.startsWith("--")) >>> 0) : undefined;
}

/** The options in `--name=value`, `--name value` and `--name`. */
export function readOptions(words: readonly string[]): [string, string | boolean][] {
  return words.flatMap((word, i): [string, string | boolean][] => {
    const [, name, attached] = /^--([A-Za-z][\w.-]*)(?:=(.*))?$/s.exec(word) ?? [];
    const next = words[i + 1] ?? "";
    return name === undefined ? [] : [[name, attached ?? (next === "" || next.startsWith("-") ? true : next)]];
  });
}

/** The texts of the project's files that a container has under a name with this pattern. */
export function listMountedTexts(service: Service, image: ContainerImage, pattern: RegExp): string[] {
  return listCopies(service, image).flatMap(({ source, target }) => {
    if (!isFolder(source)) return pattern.test(target) || pattern.test(source) ? (readText(source) ?? []) : [];
    // A folder of data may belong to the container's user.
    const names = /etc|conf/.test(target) ? readdirSync(source).filter((name) => pattern.test(name)) : [];
    return names.sort().flatMap((name) => readText(join(source, name)) ?? []);
  });
}

/** The major version in the tag of an image. */
export function findVersion({ base }: ContainerImage): string | undefined {
  return /:(?:.*pg)?(\d+)[^/]*$/.exec(base.replace(/@.*/, ""))?.[1];
}

/** False for a setting that the program refuses in a scenario. */
export function acceptsSetting(program: string, setting: readonly [name: string, value: unknown]): boolean {
  const { config } = createCatalog().programs.find(({ name }) => name === program) ?? {};
  return config?.safeParse({ settings: Object.fromEntries([setting]) }).success === true;
}
