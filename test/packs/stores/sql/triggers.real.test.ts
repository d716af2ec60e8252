import { join } from "node:path";
import { expect, it } from "vitest";
import { toLoadedScenario } from "../../../../src/examine/run-spec.ts";
import { tryPairs } from "../../../races/shop.ts";

const SCHEMA = `CREATE TABLE accounts (id int PRIMARY KEY, balance int);
  CREATE TABLE deposits (amount int);
  INSERT INTO accounts VALUES (1, 100);
  CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS
    $$ BEGIN UPDATE accounts SET balance = balance + NEW.amount; RETURN NEW; END $$;
  CREATE TRIGGER book AFTER INSERT ON deposits FOR EACH ROW EXECUTE FUNCTION book();`;

it("finds a race over a table that only a trigger changes", async () => {
  const steps = [{ request: "POST /deposit" }, { request: "POST /double" }];
  const scenario = {
    name: "accounts",
    nodes: [
      { name: "db", program: "postgres", config: { init: SCHEMA } },
      { name: "api", run: join(import.meta.dirname, "fixtures/accounts.mjs"), count: 2, after: "db" },
    ],
    workload: [{ kind: "http", target: "http://api:3000", clients: 1, rounds: 1, steps }],
    checks: ["serializable"],
  };

  const { headlines } = await tryPairs(toLoadedScenario(scenario));

  expect(headlines).toContainEqual(expect.stringMatching(/(?=.*POST \/deposit)(?=.*POST \/double)/));
});
