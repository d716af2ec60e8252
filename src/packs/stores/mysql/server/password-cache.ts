// MySQL checks a password quickly once an account has logged in since the start. Before that a client needs TLS or the server's RSA
// key, which newer drivers do not fetch by default. Faultline logs in first, so that the server is like one that has been in use.
import type { InitScript } from "../../../../hosts/init-scripts.ts";
import type { Session } from "../../../../hosts/threaded/server-kind.ts";
import { listAccounts, type Account, type MysqlConfig } from "../config.ts";
import { Operator } from "./operator.ts";
import { decodeUtf8 } from "../../../../data/utf8.ts";

const ACCOUNT = /\b([\w.-]{1,32})['"`]?(?:@\S{1,80})?\s+IDENTIFIED\s+(?:WITH\s+\S+\s+)?BY\s+(['"])(.*?)\2/gi;
const ACCOUNTS_MAX = 10;

/** The accounts with a password: those of the node's settings, and those that `init` creates. */
export function listPasswords(config: MysqlConfig, scripts: readonly InitScript[]): Account[] {
  const created = scripts.flatMap(({ text }) =>
    /IDENTIFIED\s/i.test(text)
      ? [...text.matchAll(ACCOUNT)].map(([, user = "", , bytes = ""]) => ({ user, password: decodeUtf8(bytes) }))
      : [],
  );
  return [...listAccounts(config), ...created].filter(({ password }) => password !== "").slice(0, ACCOUNTS_MAX);
}

export function fillPasswordCache(connect: () => Session, accounts: readonly Account[]): void {
  for (const account of accounts) {
    const client = new Operator(connect, { account });
    client.query("DO 0");
    client.close();
  }
}
