// Real output of pg_dump as `init`. FAULTLINE_NEWER_POSTGRES may name the folder of a newer pg_dump, which then takes part too.
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findPostgres } from "../../src/packs/stores/postgres/host/programs.ts";
import { testFolder } from "../e2e/run-cli.ts";
import { runWithDatabase } from "../packs/stores/postgres/database.ts";
import { startServer } from "./postgres-server.ts";

const NAME = `my-shop's "db"`;
const SCHEMA = String.raw`
  CREATE SCHEMA sales;
  CREATE TYPE mood AS ENUM ('a;', 'b');
  CREATE TABLE sales.t (id serial PRIMARY KEY, v text, m mood DEFAULT 'a;', b bytea DEFAULT '\x000d');
  CREATE TABLE u (t int REFERENCES sales.t);
  CREATE VIEW w AS SELECT id FROM sales.t;
  CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
  CREATE TRIGGER g BEFORE INSERT ON u FOR EACH ROW EXECUTE FUNCTION f();
  CREATE POLICY p ON u USING (true);
  INSERT INTO sales.t (v) VALUES (E'a\rb'), (E'a\r\nb'), (E'\n\\.\n\\connect x'), (E'e\u0301 ä \u2028 ''; --'), (NULL);
  SELECT lo_from_bytea(7000, 'large');
  ALTER TABLE u OWNER TO shop`;
const CONTENT = "SELECT md5(string_agg(t::text, '' ORDER BY id) || lo_get(7000)::text) FROM sales.t t";

const folder = testFolder();
let server: Awaited<ReturnType<typeof startServer>>;
let content: string;
const psql = (database: string, sql: string) =>
  server.run([join(server.bin, "psql"), "-XAtc", sql], { PGDATABASE: database });

beforeAll(async () => {
  server = await startServer();
  await psql("postgres", "CREATE ROLE shop LOGIN SUPERUSER");
  await server.run([join(server.bin, "createdb"), NAME]);
  await psql(NAME, SCHEMA);
  content = (await psql(NAME, CONTENT)).trim();
});
afterAll(() => server.stop());

describe.each([findPostgres().bin, process.env["FAULTLINE_NEWER_POSTGRES"] ?? []].flat())("the output of %s", (bin) => {
  async function load(command: string, config: object, database?: string) {
    const [tool = "", ...flags] = command.split(" ");
    const init = join(folder.path, `${bin} ${command}`.replace(/\W/g, ""));
    await server.run([join(bin, tool), ...flags, "-f", init], { PGDATABASE: NAME });
    const entry = { sql: CONTENT, equals: content, ...(database && { database }) };
    const { result } = await runWithDatabase({ config: { ...config, init }, scenario: { finally: [entry] } });
    return result.verdicts.find(({ checker }) => checker === "finally");
  }

  it.each<[string, object, string?]>([
    ["pg_dump", { user: "shop" }],
    ["pg_dump --inserts --no-owner", {}],
    ["pg_dump --clean --column-inserts", { user: "shop" }],
    ["pg_dump -C", { user: "shop" }, NAME],
    ["pg_dump -C --quote-all-identifiers", { user: "shop", database: NAME }],
    ["pg_dump -C --clean --if-exists", { user: "shop", database: NAME }],
    ["pg_dumpall", {}, NAME],
    ["pg_dumpall --clean", { user: "shop" }, NAME],
  ])("%s loads the same rows into %j", async (command, config, database?) => {
    expect(await load(command, config, database)).toMatchObject({ verdict: "holds", judged: 1 });
  });

  it.each([
    ["pg_dump", /role "shop" does not exist[^]*--no-owner/],
    ["pg_dump -Fc", /archive of pg_dump.*pg_restore/],
    ["pg_dump -Ft", /archive of pg_dump.*pg_restore/],
    ["pg_dump -Fd", /archive of pg_dump.*pg_restore/],
  ])("%s is refused with its cause", async (command, message) => {
    await expect(load(command, {})).rejects.toThrow(message);
  });
});
