import { assert } from "../../../ports/errors.ts";
import { mysqlClient } from "../mysql/client.ts";
import { postgresClient } from "../postgres/client.ts";
import type { SqlClient } from "../sql/client.ts";

export const SQL_CLIENTS: readonly SqlClient[] = [postgresClient, mysqlClient];

export function findClient(program: string): SqlClient {
  const client = SQL_CLIENTS.find(({ programs }) => programs.includes(program));
  assert(client !== undefined, "an SQL server has a client");
  return client;
}

export function findUrlClient({ protocol }: URL): SqlClient | undefined {
  return SQL_CLIENTS.find(({ schemes }) => schemes.includes(protocol.slice(0, -1)));
}
