import { existsSync } from "node:fs";
import { join } from "node:path";
import { readEnvFile } from "../../lab/scenario/env-file.ts";
import { POSTGRES_PORT } from "./compose/postgres-service.ts";
import { redact } from "./compose/variables.ts";
import type { NodeDraft, StackDraft } from "./stack-draft.ts";
import { readPackage } from "./start-file.ts";

const CLIENTS = ["pg", "postgres", "pg-promise", "pg-boss", "graphile-worker", "slonik", "@prisma/adapter-pg"];
/** Groups: the part before the host, the user, the part after the port, and the database. */
const URL_PARTS = /^(postgres(?:ql)?:\/\/(?:([^:@/]*)(?::.*)?@)?)[^@/?]*((?:\/([^?]*))?.*)$/;
const ADDRESS = /^(?:PG|(?:DB|DATABASE|POSTGRES|PG)_)(HOST|PORT)$/;

/**
 * Adds PostgreSQL to a service that runs on the developer's machine, and points the addresses of its `.env` at that node.
 *
 * @param server  The node from a Compose file. Without it, the service gets one if it has a driver.
 */
export function withLocalPostgres(stack: StackDraft, folder: string, server?: NodeDraft): StackDraft {
  const app = stack.nodes.find(({ run }) => run !== undefined);
  const { dependencies = {} } = readPackage(folder);
  if (app === undefined || (server === undefined && !CLIENTS.some((name) => name in dependencies))) return stack;
  const files = [join(folder, ".env"), ...(app.envFile ?? [])].filter(existsSync);
  const variables = [...files.flatMap((path) => Object.entries(readEnvFile(path))), ...Object.entries(app.env ?? {})];
  const [, , user, , database] =
    variables.map(([, value]) => URL_PARTS.exec(value)).find((parts) => parts !== null) ?? [];
  const db = server ?? {
    name: "db",
    program: "postgres",
    config: { user: user || undefined, database: database || undefined },
  };
  const config = db.config as { readonly user?: string; readonly database?: string; readonly port?: number };
  const port = `${config.port ?? POSTGRES_PORT}`;
  const moved = variables.flatMap(([key, value]): [string, string][] => {
    if (URL_PARTS.test(value))
      return [
        [
          key,
          redact(
            key,
            value.replace(URL_PARTS, (_, start: string, _user, end: string) => `${start}${db.name}:${port}${end}`),
          ),
        ],
      ];
    const part = ADDRESS.exec(key)?.[1];
    return part === undefined ? [] : [[key, part === "HOST" ? db.name : port]];
  });
  const owner = config.user ?? "postgres";
  const env =
    moved.length > 0
      ? Object.fromEntries(moved)
      : { DATABASE_URL: `postgres://${owner}@${db.name}:${port}/${config.database ?? owner}` };
  const gaps = [
    ...(moved.length > 0
      ? []
      : [`PostgreSQL is the host ${db.name}, not localhost; rename DATABASE_URL to what your code reads.`]),
    ...(db.init?.length
      ? []
      : [`${db.name} starts empty; name your SQL files in its config.init, or run your migrations as a node.`]),
  ];
  const connected = { ...app, after: [...(app.after ?? []), db.name], env: { ...app.env, ...env } };
  return {
    ...stack,
    nodes: [db, ...stack.nodes.map((node) => (node === app ? connected : node))],
    gaps: [...stack.gaps, ...gaps],
  };
}
