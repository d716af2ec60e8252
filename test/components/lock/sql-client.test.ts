import { expect, it } from "vitest";
import { DIGITS, readRow } from "../../../src/components/lock/sql/sql-client.ts";

it("reads a row whose names the client has given a capital", () => {
  expect(readRow([{ Token: "7" }], { component: "PostgresLock", columns: { token: DIGITS } })).toEqual({ token: "7" });
});
