// Gives each database the accounts that its clients use. MySQL and MongoDB check passwords, so both sides get the same one.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { PLACEHOLDER } from "../compose/variables.ts";
import { isFolder, readCode } from "../files.ts";
import { isProcess, type NodeDraft } from "../stack-draft.ts";
import { findAddresses, listConnections, type StoreAddress, type Variables } from "./addresses.ts";

type Config = Record<string, string | undefined>;
/** Returns the password for the scenario: the same one if the project's code has it anyway, and otherwise a placeholder. */
type Protect = (password: string) => string;

const PASSWORD_KEYS = ["password", "rootPassword"];

/** Gives PostgreSQL the account that a process uses, and any database the SQL of its migrations. */
export function prepareDatabase(db: NodeDraft, process: Variables, sql: readonly string[]): NodeDraft {
  if (db.program !== "postgres") return { ...db, init: [...new Set([...(db.init ?? []), ...sql])] };
  const { user, database, options } = findAddresses("postgres", process)[0] ?? {};
  const schema = options?.get("schema") ?? "public";
  const config = { ...db.config } as Config;
  const quote = (name: string): string => `"${name.replaceAll('"', '""')}"`;
  const init = [...(db.init ?? [])];
  // The project's own scripts may create further accounts.
  if (init.length === 0) {
    if (user !== "postgres" && config["user"] === undefined && user !== undefined) config["user"] = user;
    else if (user !== undefined && user !== "postgres" && user !== config["user"])
      init.push(`CREATE ROLE ${quote(user)} SUPERUSER LOGIN;`);
    if (database !== undefined && database !== (config["database"] ?? config["user"] ?? "postgres"))
      config["database"] = database;
  }
  // Prisma applies its SQL to the schema that its URL names.
  if (sql.length > 0 && schema !== "public")
    init.push(`CREATE SCHEMA ${quote(schema)}; ALTER ROLE CURRENT_USER SET search_path = ${quote(schema)};`);
  return { ...db, config, init: [...new Set([...init, ...sql])] };
}

export interface Settled {
  readonly nodes: NodeDraft[];
  /** The variables whose secrets now fit a server. */
  readonly settled: ReadonlySet<string>;
}

/** @param readAll  Returns the code of the project, with its init scripts. */
export function settleAccounts(nodes: readonly NodeDraft[], readAll: () => string): Settled {
  let code: string | undefined;
  const isInCode = (password: string): boolean => {
    code ??= readAll();
    return ['"', "'", "`"].some((quote) => code?.includes(quote + password + quote));
  };
  const protect: Protect = (password) => (password === "" || isInCode(password) ? password : PLACEHOLDER);
  const servers = new Map(
    nodes
      .filter(({ program = "" }) => /^(mysql|mariadb|mongodb)$/.test(program))
      .map((node) => [node.name, new Accounts(node, protect)]),
  );
  const settled = new Set<string>();
  const processes = nodes.map((node) => {
    const env = { ...node.env };
    const exact = { ...node.variables, ...node.secrets };
    for (const store of ["mysql", "mongodb"] as const)
      for (const address of listConnections(store, exact, nodes)) {
        const password = servers.get(address.server.name)?.admit(address);
        const { passwordKey: key, options } = address;
        if (password === undefined || key === undefined) continue;
        const url = env[key] ?? node.variables?.[key] ?? "";
        const login = `://${encodeURIComponent(address.user ?? "")}:${encodeURIComponent(password)}@`;
        const value = options === undefined ? password : url.replace(/:\/\/.*@/, () => login);
        if (key in env || value !== exact[key]) env[key] = value;
        settled.add(key);
      }
    return isProcess(node) ? { ...node, env } : node;
  });
  return { nodes: processes.map((node) => servers.get(node.name)?.toNode() ?? node), settled };
}

/** The accounts of a MySQL or a MongoDB. */
class Accounts {
  readonly #node: NodeDraft;
  readonly #protect: Protect;
  readonly #config: Config;
  /** Statements for further accounts and databases. */
  readonly #added = new Set<string>();

  constructor(node: NodeDraft, protect: Protect) {
    this.#node = node;
    this.#protect = protect;
    this.#config = { ...node.config } as Config;
    for (const key of PASSWORD_KEYS) this.#config[key] &&= protect(this.#config[key]);
  }

  toNode(): NodeDraft {
    return { ...this.#node, config: this.#config, init: [...this.#added, ...(this.#node.init ?? [])] };
  }

  /** Lets a client in. @returns the password that it must send; `undefined` if its own stays. */
  admit(address: StoreAddress): string | undefined {
    const password = address.password === undefined ? undefined : this.#protect(address.password);
    return this.#node.program === "mongodb"
      ? this.#admitToMongodb(address, password)
      : this.#admitToMysql(address, password);
  }

  #admitToMysql({ user, database, passwordKey }: StoreAddress, given: string | undefined): string | undefined {
    const config = this.#config;
    const name = (text: string): string => `\`${text.replaceAll("`", "``")}\``;
    const literal = (text: string): string => `'${text.replace(/['\\]/g, "$&$&")}'`;
    config["database"] ??= database;
    if (database !== undefined && database !== config["database"] && !this.#isCreated("DATABASE|SCHEMA", database))
      this.#added.add(`CREATE DATABASE IF NOT EXISTS ${name(database)};`);
    if (user !== undefined && this.#isCreated("USER", user)) return given;
    if (user !== "root") config["user"] ??= user;
    const isFurther = user !== undefined && user !== "root" && user !== config["user"];
    const account = `${literal(user ?? "")}@'%'`;
    if (isFurther) this.#added.add(`CREATE USER IF NOT EXISTS ${account} IDENTIFIED BY ${literal(given ?? "")};`);
    if (
      isFurther ||
      (user === config["user"] && user !== undefined && (database ?? config["database"]) !== config["database"])
    )
      this.#added.add(`GRANT ALL ON *.* TO ${account};`);
    if (isFurther) return given;
    // Without a variable, the password stands in the code, and is that of the image.
    if (passwordKey === undefined) return undefined;
    const key = user === "root" || config["user"] === undefined ? "rootPassword" : "password";
    config[key] = given || undefined;
    return given;
  }

  #admitToMongodb({ user, database, options }: StoreAddress, given: string | undefined): string | undefined {
    const config = this.#config;
    config["database"] ??= database;
    config["replicaSet"] ??= options?.get("replicaSet") ?? undefined;
    if (user === undefined || !given) return undefined;
    const sources =
      options === undefined ? ["admin", database ?? "admin"] : [options.get("authSource") ?? database ?? "admin"];
    if (user === config["user"]) config["password"] = given;
    if (this.#isCreated("createUser", "")) return given;
    // Without a URL, the code decides the database that it logs in to.
    for (const source of sources.filter((one) => user !== config["user"] || one !== "admin")) {
      const account = JSON.stringify({ user, pwd: given, roles: [{ role: "root", db: "admin" }] });
      this.#added.add(`db.getSiblingDB(${JSON.stringify(source)}).createUser(${account});`);
    }
    return given;
  }

  /** True if an init script of the project creates the thing. */
  #isCreated(kind: string, name: string): boolean {
    const pattern = new RegExp(kind === "createUser" ? kind : `CREATE\\s+(${kind})\\b.*`, "gi");
    return (this.#node.init ?? []).some((path) =>
      readScripts(path)
        .match(pattern)
        ?.some((line) => line.includes(name)),
    );
  }
}

function readScripts(path: string): string {
  return isFolder(path)
    ? readdirSync(path)
        .map((name) => readCode(join(path, name)))
        .join("\n")
    : readCode(path);
}
