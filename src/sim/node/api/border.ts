// The border between the paths of this machine, the host, and those of a node. No other module translates them.
//
//   host                                      node
//   C:\repo\shop\src\api.ts                   /_faultline/_/_/_project/src/api.ts
//   C:\repo\shared\ids.ts                     /_faultline/_/_/shared/ids.ts
//   D:\work\logger\index.js, after npm link   /_faultline/_/_/_project/node_modules/logger/index.js
//   E:\store\node_modules\pg\index.js         /_linked/1/node_modules/pg/index.js
//
// The project is the program's workspace, or else its package. The three folders above it have fixed names, so `../shared` leads where it
// does on the host, while neither the name nor the depth of a checkout reaches the digest. Any other path means on a node what it means
// on the host, which keeps real absolute paths working. The underscores keep these names apart from real ones; a dot would hide the
// files from globs and from static file servers.
//
// Module registries and the simulated disk use the node's paths. `loader/node-files.ts` and `files/real-files.ts` cross to the host, whose
// paths name the compiled scripts and the hashes of a result. Paths that are printed or stored come from `text/paths.ts`.

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, posix, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isBelow, isInside } from "../../../data/folders.ts";
import { outsideNodes as outside, sandbox } from "../patches/sandbox.ts";

/** The project's folder on a node, and the folders above it. */
const LEVELS = ["/_faultline/_/_/_project", "/_faultline/_/_", "/_faultline/_", "/_faultline"] as const;
const [PROJECT] = LEVELS;
/** Holds a numbered folder for each other place from which a process loads code. */
const LINKED = "/_linked";

const IS_WINDOWS = sep === "\\";
/** A real path of Windows. A node takes it for a relative one, and may have put a folder before it. */
const DRIVE_PATH = /(?:^|\/)([A-Za-z]:(?:[\\/].*)?)$/s;
const POSIX = { windows: false };

/** One folder under both its names. */
interface Mount {
  readonly host: string;
  readonly node: string;
}

/** What the host says about a project. */
interface Layout {
  /** The mounts of {@link LEVELS}, as far as the host has folders. */
  readonly levels: readonly Mount[];
  /** The mounts that hold the project's files, the innermost first. */
  readonly own: readonly Mount[];
  /** Other paths by which a node can reach one of the levels. */
  readonly aliases: ReadonlyMap<string, string>;
  /** The `file:` URL of the project on the host, with a final slash. */
  readonly url: string;
}

/** A normalized path that its URL contains unchanged. The loader converts hundreds at each boot, and parsing a URL is slow. */
const PLAIN_PATH = /^(?:\/(?!\.\.?(?:\/|$))[\w.@+-]+)+$/;

const NO_PROJECT: Layout = { levels: [], own: [], aliases: new Map(), url: "\0" };
const createLayoutCache = (): Map<string, Layout> => new Map();

/** The border of one process, with its threads and children. */
export class Border {
  readonly #layout: Layout;
  /** Folders outside the repository, in the order in which the process first used them. */
  readonly #linked: Mount[] = [];
  /** A file outside the repository keeps its first name, even if a later mount holds it too. */
  readonly #outsiders = new Map<string, string>();

  /** @param folder  A folder of the project on the host. A program that is defined in code has none, and sees the host's paths. */
  constructor(folder?: string) {
    this.#layout = folder === undefined ? NO_PROJECT : findLayout(folder);
  }

  /** The name under which a node sees an absolute path of the host. */
  toNode(path: string): string {
    const own = this.#layout.own.find(({ host }) => isInside(path, host));
    if (own !== undefined) return toNodeIn(own, path);
    if (this.#layout === NO_PROJECT) return withSlashes(path);
    const placed = this.#outsiders.get(path) ?? outside(() => this.#place(path));
    this.#outsiders.set(path, placed);
    return placed;
  }

  /** As {@link toNode}, for a folder that the user has named. One that has nothing to do with the project keeps its name. */
  toNodeIfOwn(path: string): string {
    return this.#layout.own.some(({ host }) => isInside(path, host)) ? this.toNode(path) : withSlashes(path);
  }

  /** The place on the host of a normalized, absolute path of a node. */
  toHost(path: string): string {
    const real = IS_WINDOWS ? DRIVE_PATH.exec(path)?.[1] : undefined;
    if (real !== undefined) return join(real, real.length === 2 ? sep : "");
    const holds = ({ node }: Mount): boolean => isBelow(path, node);
    const mount = this.#linked.find(holds) ?? this.#layout.own.find(holds) ?? this.#layout.levels.find(holds);
    if (mount === undefined) return path;
    const rest = path.slice(mount.node.length);
    return IS_WINDOWS || mount.host === sep ? join(mount.host, rest) : mount.host + rest;
  }

  /** {@link toNode} for a URL. Only those of files change. */
  toNodeUrl(url: string): string {
    const { url: project } = this.#layout;
    if (url.startsWith(project)) return `file://${PROJECT}/${url.slice(project.length)}`;
    return url.startsWith("file:") ? toFileUrl(this.toNode(fileURLToPath(url))).href + readSuffix(url) : url;
  }

  /** {@link toHost} for the URL of a file. */
  toHostUrl(url: string): string {
    const path = this.toHost(toFilePath(url));
    return (PLAIN_PATH.test(path) && !IS_WINDOWS ? `file://${path}` : pathToFileURL(path).href) + readSuffix(url);
  }

  /** Translates the paths in a message of the host, such as an error of the resolver. */
  toNodeText(text: string): string {
    const mounts = this.#listMounts().filter(({ host }) => dirname(host) !== host);
    const pairs = mounts.map(({ host, node }) => [host, node] as const);
    const urls = pairs.map(([host, node]) => [pathToFileURL(host).href, `file://${node}`] as const);
    const translated = replaceFolders(text, new Map([...pairs, ...urls]));
    return IS_WINDOWS && translated !== text ? translated.replaceAll("\\", "/") : translated;
  }

  /** Translates the paths in a text of the node, such as a stack that its program has formatted. */
  toHostText(text: string): string {
    const toUrl = (host: string): string => outside(() => pathToFileURL(host).href);
    const pairs = this.#listMounts().map(({ host, node }) => [node, host] as const);
    return replaceFolders(
      text,
      new Map([...pairs, ...pairs.map(([node, host]) => [`file://${node}`, toUrl(host)] as const)]),
    );
  }

  /** A path that a program gives to a system call, as a POSIX path. */
  normalize(given: string): string {
    const real = IS_WINDOWS ? DRIVE_PATH.exec(given)?.[1] : undefined;
    return real === undefined ? given : withSlashes(real);
  }

  /** The one name of a folder that a node reaches in several ways, such as the project by its real path. */
  resolveAlias(path: string): string {
    return this.#layout.aliases.get(path) ?? path;
  }

  /** True for a folder that exists only to lead to a mount. */
  isMountParent(path: string): boolean {
    return this.#listMounts().some(({ node }) => node !== path && isBelow(node, path));
  }

  #listMounts(): Mount[] {
    return [...this.#linked, ...this.#layout.own, ...this.#layout.levels];
  }

  /** Finds a place for a path outside the repository. */
  #place(path: string): string {
    const holds = ({ host }: Mount): boolean => isInside(path, host);
    const known = this.#linked.find(holds);
    if (known !== undefined) return toNodeIn(known, path);
    const modules = /^.*?[\\/]node_modules(?=[\\/])/s.exec(path)?.[0];
    const link = modules === undefined ? this.#findLink(path) : undefined;
    // The program has named such a file by a relative path, so its distance is the same in every checkout.
    const level = modules === undefined && link === undefined ? this.#layout.levels.find(holds) : undefined;
    if (level !== undefined) return toNodeIn(level, path);
    const numbered = `${LINKED}/${this.#linked.filter(({ node }) => isBelow(node, LINKED)).length + 1}`;
    const mount =
      link ??
      (modules === undefined
        ? { host: findRepository(dirname(path)), node: numbered }
        : { host: modules, node: `${numbered}/node_modules` });
    this.#linked.push(mount);
    return toNodeIn(mount, path);
  }

  /** A package to which the project has a link appears where an installed one would. */
  #findLink(path: string): Mount | undefined {
    const project = this.toHost(PROJECT);
    for (const folder of listFoldersUp(dirname(path))) {
      const name = readManifest(folder)?.name;
      if (typeof name !== "string") continue;
      const links = listFoldersUp(project).map((above) => join(above, "node_modules", name));
      if (links.some((link) => resolveLinks(link) === folder))
        return { host: folder, node: `${PROJECT}/node_modules/${name}` };
    }
    return undefined;
  }
}

/** True if a path of a node lies in the project or in a folder above it, so that a relative path to it fits the host too. */
export function isNearProject(path: string): boolean {
  return isBelow(path, LEVELS[3]);
}

/** Makes the paths in a text relative to a node's working directory. They then fit the host too, and are the same on every host. */
export function shortenPaths(text: string, cwd: string): string {
  if (!isNearProject(cwd)) return text;
  return text.replace(/(?:file:\/\/)?(\/_faultline(?:\/[^\s'"`:,()]+)?)/g, (_whole, path: string) => {
    const short = posix.relative(cwd, path);
    return short.startsWith("..") ? short : `./${short}`;
  });
}

/** `url.fileURLToPath` of a node. */
export function toFilePath(url: string | URL): string {
  const path = typeof url === "string" && url.startsWith("file://") ? url.slice("file://".length) : "";
  return PLAIN_PATH.test(path) ? path : fileURLToPath(url, POSIX);
}

/** `url.pathToFileURL` of a node. */
export function toFileUrl(path: string): URL {
  return pathToFileURL(path, POSIX);
}

/** On the host: the nearest folder with a Git repository, else the outermost with a `package.json`, else the folder itself. */
export function findRepository(folder: string): string {
  let outermost = folder;
  for (const here of listFoldersUp(folder).slice(0, -1)) {
    if (existsSync(join(here, ".git"))) return here;
    if (existsSync(join(here, "package.json"))) outermost = here;
  }
  return outermost;
}

function findLayout(folder: string): Layout {
  const known = sandbox.cached(createLayoutCache);
  const layout = known.get(folder) ?? outside(() => readLayout(folder));
  known.set(folder, layout);
  return layout;
}

function readLayout(folder: string): Layout {
  const given = findProject(folder);
  const project = resolveLinks(given) ?? given;
  const folders = listFoldersUp(project);
  const levels = LEVELS.flatMap((node, level) => folders.slice(level, level + 1).map((host) => ({ host, node })));
  const repository = findRepository(project);
  const modules = resolveLinks(join(project, "node_modules"));
  const own = [
    ...(modules === undefined || isInside(modules, project)
      ? []
      : [{ host: modules, node: `${PROJECT}/node_modules` }]),
    { host: project, node: PROJECT },
    ...(given === project ? [] : [{ host: given, node: PROJECT }]),
    ...levels.slice(1).filter(({ host }) => isInside(host, repository)),
  ];
  const aliases = new Map([
    ...levels.slice(0, -1).map(({ host, node }) => [posix.join(node, "..", basename(host)), node] as const),
    ...[project, given].flatMap((host) => listSpellings(withSlashes(host)).map((name) => [name, PROJECT] as const)),
  ]);
  return { levels, own, aliases, url: pathToFileURL(join(project, sep)).href };
}

/** The root of the workspace, else the nearest package, else the folder itself. All three are the same in every checkout. */
function findProject(given: string): string {
  const folder = given.replace(/[\\/]node_modules(?:[\\/].*)?$/s, "") || given;
  const repository = findRepository(folder);
  const folders = listFoldersUp(folder).filter((here) => isInside(here, repository));
  const isWorkspace = (here: string): boolean =>
    readManifest(here)?.workspaces !== undefined || existsSync(join(here, "pnpm-workspace.yaml"));
  const project = folders.find(isWorkspace) ?? folders.find((here) => existsSync(join(here, "package.json"))) ?? folder;
  // The whole repository must fit into the levels.
  return folders[Math.max(folders.indexOf(project), folders.length - LEVELS.length)] ?? project;
}

/** A folder of the host and all those above it, the nearest first. */
function listFoldersUp(folder: string): string[] {
  const above = dirname(folder);
  return above === folder ? [folder] : [folder, ...listFoldersUp(above)];
}

function readManifest(folder: string): { readonly name?: unknown; readonly workspaces?: unknown } | undefined {
  try {
    return Object(JSON.parse(readFileSync(join(folder, "package.json"), "utf8"))) as object;
  } catch {
    // The loader reports a damaged one.
    return undefined;
  }
}

function resolveLinks(path: string): string | undefined {
  return existsSync(path) ? realpathSync(path) : undefined;
}

function toNodeIn({ host, node }: Mount, path: string): string {
  const rest = path.slice(host.endsWith(sep) ? host.length - 1 : host.length);
  return node + (IS_WINDOWS ? rest.replaceAll(sep, "/") : rest).replace(/\/$/, "");
}

/** An absolute path of the host as a POSIX path: `C:\shop` is `/C:/shop`, as in its URL. */
function withSlashes(path: string): string {
  return IS_WINDOWS ? path.replaceAll(sep, "/").replace(/^(?!\/)/, "/") : path;
}

function listSpellings(path: string): string[] {
  const [, drive, rest = ""] = (IS_WINDOWS ? /^(\/\w:)(.*)$/s.exec(path) : null) ?? [];
  return drive === undefined ? [path] : [drive.toLowerCase() + rest, drive.toUpperCase() + rest];
}

/** The query and the fragment of a URL. */
function readSuffix(url: string): string {
  return /[?#].*$/s.exec(url)?.[0] ?? "";
}

/** Replaces each of these folders where a path of the text begins with it. The longest one wins. */
function replaceFolders(text: string, folders: ReadonlyMap<string, string>): string {
  const names = [...folders.keys()].filter((name) => text.includes(name)).sort((a, b) => b.length - a.length);
  if (names.length === 0) return text;
  const choices = names.map((name) => RegExp.escape(name)).join("|");
  return text.replace(new RegExp(`(?<![\\w/.-])(?:${choices})(?![\\w-])`, "g"), (name) => folders.get(name) ?? name);
}
