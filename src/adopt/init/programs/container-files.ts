// The files of a container on a command node. That node has a copy of one folder of the project at /app, wherever the image has it.
import { existsSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { isBelow, isInside } from "../../../data/folders.ts";
import type { Copy } from "../commands/shell-context.ts";
import { formatPath, isFile, isFolder } from "../files.ts";
import { globFiles } from "../../../runner/files/glob-files.ts";

const APP = "/app";
/** A node has these folders already, or may only read them. */
const NO_PLACE_FOR_LINK = /^\/(usr|s?bin|lib|lib64|app)\/|^\/(usr|data|tmp|etc)$/;
/** Only the build of an image reads these. */
const OF_BUILD = /^(requirements.*\.txt|go\.(mod|sum)|.*\.lock|Pipfile|Dockerfile|LICENSE.*|README.*)$/;

export class ContainerFiles {
  /** The folder of this machine that becomes /app. */
  readonly root: string;
  /** True if that folder comes from the image, and not from a mount, which `.dockerignore` does not touch. */
  readonly isCopied: boolean;
  /** The path of that folder in the container. */
  readonly #target: string;
  /** Each with the whole path of its target, and without patterns. */
  readonly #copies: readonly Copy[];

  /** @param place.context  The folder that the image is built from. */
  constructor(copies: readonly Copy[], place: { workdir: string; context: string; project: string }) {
    // A mount such as that of /etc/localtime belongs to the developer's machine.
    const own = copies.filter(({ source }) => isInside(source, place.project) || isInside(source, place.context));
    this.#copies = own.flatMap(expandCopy);
    const covering = this.#copies.findLast(({ source, target }) => isFolder(source) && isBelow(place.workdir, target));
    this.root = covering?.source ?? place.context;
    this.isCopied = covering?.isMount !== true;
    this.#target = covering?.target ?? place.workdir;
  }

  /** The folder of this machine for a working directory of the container. */
  findFolder(workdir: string): string {
    const folder = join(this.root, posix.relative(this.#target, workdir));
    return isBelow(workdir, this.#target) && isFolder(folder) ? folder : this.root;
  }

  /** The node's path of a file of this machine; `undefined` if the copy at /app lacks it. */
  findOnNode(real: string): string | undefined {
    return isInside(real, this.root) ? posix.join(APP, formatPath(this.root, real)) : undefined;
  }

  /** Leads the paths in an argument or a variable to /app, where the program may also write. */
  translate(text: string): string {
    if (this.#target === "/") return text;
    const target = RegExp.escape(this.#target);
    return text.replace(new RegExp(`(?<=^|[\\s=:,]|:///?)${target}(?=$|[/\\s:,])(?<!://[^/]*)`, "g"), APP);
  }

  /** The files and folders that the copy at /app lacks, by their paths on the node. */
  listFiles(): Record<string, string> {
    const entries = this.#copies.flatMap(({ source, target }) => {
      if (!existsSync(source) || OF_BUILD.test(basename(source)) || this.#isWhole(source)) return [];
      const isInPlace =
        isBelow(target, this.#target) && join(this.root, posix.relative(this.#target, target)) === source;
      if (this.#target !== "/") return isInPlace ? [] : [[this.translate(target), source] as const];
      // Without a WORKDIR, a relative name starts at /app on the node.
      const paths = isInPlace || posix.dirname(target) !== "/" ? [target] : [target, posix.join(APP, target)];
      return target === "/" ? [] : paths.map((path) => [path, source] as const);
    });
    return Object.fromEntries(entries);
  }

  /** The other paths at which the container has the whole folder, for scripts and code that name them. A mount is read-only. */
  listOtherPaths(): { links: Record<string, string>; mounts: Record<string, string> } {
    const whole = this.#copies.filter(({ source, target }) => this.#isWhole(source) && !["/", APP].includes(target));
    const isLink = ({ source, target }: Copy): boolean => source === this.root && !NO_PLACE_FOR_LINK.test(target);
    return {
      links: Object.fromEntries(whole.filter(isLink).map(({ target }) => [target, APP])),
      mounts: Object.fromEntries(
        whole.filter((copy) => !isLink(copy)).map(({ target, source }) => [target, formatPath(this.root, source)]),
      ),
    };
  }

  /** The file of the project that a build has yet to write, if the container has it at this path. */
  findUnbuilt(path: string): string | undefined {
    const matching = this.#copies.filter(({ target }) => target === path);
    return matching.some(({ source }) => existsSync(source)) ? undefined : matching.at(-1)?.source;
  }

  #isWhole(source: string): boolean {
    return isInside(this.root, source);
  }
}

function expandCopy({ source, target, isIntoFolder = false, isMount = false }: Copy): Copy[] {
  const [, folder = "", rest] = /^([^*?]*[\\/])(.*[*?].*)$/.exec(source) ?? [];
  const pattern = rest?.replaceAll("\\", "/");
  const matches =
    pattern === undefined
      ? []
      : globFiles(pattern.endsWith("*") ? pattern : `${pattern}{,/**}`, folder).map((name) => join(folder, name));
  const path = target.replace(/(?<=.)\/$/, "");
  return (matches.length > 0 ? matches : [source]).map((file) => {
    const keepsName = isIntoFolder && (isFile(file) || !existsSync(file));
    return { source: file, target: keepsName ? posix.join(path, basename(file)) : path, isMount };
  });
}
