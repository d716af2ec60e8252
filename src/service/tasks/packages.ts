// An application may live in node_modules, as the file that a node runs or as a package that a few lines of the project start.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** `own`: it counts as the project's code. `imported`: it counts where the project's lines say nothing. */
export type PackageRole = "own" | "imported" | "library";

/** Packages that carry the calls of an application, and decide none of them. */
const LIBRARIES = new RegExp(
  `^(${[
    // Stores that no pack has, clients and loggers.
    "mysql2?|(better-)?sqlite3|.*[-/]adapter(-.*)?|amqplib|kafkajs|nats|nodemailer|ws|socket\\.io(-.*)?",
    "undici|axios|got|ky|node-fetch|superagent|pino(-.*)?|winston|bunyan|morgan|debug|@opentelemetry/.*|@sentry/.*",
    // Frameworks, launchers and control flow.
    "express|router|koa|@koa/.*|fastify(-cli)?|hono|@hono/.*|@hapi/.*|restify|h3|@nestjs/.*|@trpc/.*|@adonisjs/.*",
    "graphql(-.*)?|@apollo/.*|mercurius|next|nuxt|tsx|ts-node|nodemon|pm2|dotenv(-cli)?|cross-env",
    "rxjs|bluebird|async|lodash|tslib|effect|dataloader|p-.*|async-.*|opossum|cockatiel|(node-)?cron|croner",
    // Locks. Their loops have so many stacks that they would pass for a mounted application.
    "faultline-components|(.*[-/])?redlock|redis-semaphore",
  ].join("|")})$`,
);
/** Our components, which are outside node_modules if Faultline is linked. */
const COMPONENTS = ["components", "ports", "live", "programs"].flatMap((folder) =>
  ["dist", "src"].map((root) => fileURLToPath(new URL(`../../../${root}/${folder}/`, import.meta.url))),
);
const ROOT = /^.*[\\/]node_modules[\\/](@[^\\/]+[\\/])?[^\\/]+/;
const IMPORT = /\b(?:from|import|require)\s*\(?\s*["'`]((?:@[\w.-]+\/)?\w[\w.-]*)/g;

/** The roles of the packages that the programs of one run load. */
export class Packages {
  readonly #entries = new Set<string>();
  readonly #imported = new Set<string>();
  readonly #names = new Map<string, string>();

  readonly #ofPacks: readonly RegExp[];

  /** @param ofPacks  Match the names of further libraries. */
  constructor(ofPacks: readonly RegExp[]) {
    this.#ofPacks = ofPacks;
  }

  /** Notes the folder of a file that a node runs. */
  addEntry(folder: string): void {
    const name = this.#findName(folder);
    if (name !== undefined && !this.#isLibrary(name)) this.#entries.add(name).add(findFamily(name));
  }

  /** Notes the packages that a file of the project names. */
  addImports(code: string): void {
    for (const [, name = ""] of code.matchAll(IMPORT)) this.#imported.add(name);
  }

  findRole(path: string): PackageRole {
    if (COMPONENTS.some((folder) => path.startsWith(folder))) return "library";
    const name = this.#findName(path);
    if (name === undefined) return "own";
    if (this.#isLibrary(name)) return "library";
    if (this.#entries.has(name) || this.#entries.has(findFamily(name))) return "own";
    return this.#imported.has(name) ? "imported" : "library";
  }

  #isLibrary(name: string): boolean {
    return [LIBRARIES, ...this.#ofPacks].some((names) => names.test(name));
  }

  /** The name in the manifest, since an alias changes that of the folder. */
  #findName(path: string): string | undefined {
    const root = ROOT.exec(path)?.[0];
    if (root === undefined) return undefined;
    if (!this.#names.has(root)) this.#names.set(root, readName(root));
    return this.#names.get(root);
  }
}

/** `shop` and `@shop/api` are parts of one application. */
function findFamily(name: string): string {
  return `@${name.replace(/^@|\/.*/g, "")}`;
}

function readName(root: string): string {
  const folder = root.replaceAll("\\", "/").replace(/^.*\/node_modules\//, "");
  try {
    return (JSON.parse(readFileSync(`${root}/package.json`, "utf8")) as { name?: string }).name ?? folder;
  } catch {
    return folder;
  }
}
