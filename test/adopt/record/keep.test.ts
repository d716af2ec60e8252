import { createHmac } from "node:crypto";
import { expect, it } from "vitest";
import type { CaseContent } from "../../../src/adopt/record/keep/case-files.ts";
import { findSecrets, isSigned, replaceSecrets } from "../../../src/adopt/record/keep/case-secrets.ts";
import { loadCopier } from "../../../src/adopt/record/copiers.ts";

it("replaces a secret by one value in variables, accounts, rows and steps, and signs cookies again", () => {
  const sign = (key: string): string =>
    `sid=${encodeURIComponent(`s:abc.${createHmac("sha256", key).update("abc").digest("base64").slice(0, -1)}`)}`;
  const create = (password: string, key: string, token: string): CaseContent => ({
    input: {
      name: "case",
      about: "",
      nodes: [{ name: "db", program: "mysql", config: { user: "ann", password } }],
      workload: [
        {
          kind: "http",
          steps: [{ request: `POST /?t=${token}`, headers: { cookie: sign(key) }, keep: { token: "token" } }],
        },
      ],
    },
    variables: [
      { node: 1, name: "SESSION_SECRET", value: key },
      { node: 1, name: "DATABASE_URL", value: `mysql://ann:${encodeURIComponent(password)}@localhost/shop` },
    ],
    rows: [{ node: 0, group: 0, table: "users", values: { name: "ann", tokens: [{ value: token }] } }],
  });
  const content = create("p@ss/w", "keyboard cat 1234", "0123456789abcdef");
  const found = findSecrets(content);
  const secrets = found.filter(({ value }) => !isSigned(value, found));
  expect(replaceSecrets(content, secrets)).toEqual(create("No-2xx", "Not-a-secret-1xxx", "0000000000000004"));
});

it.each([
  ["postgres", '\\connect "a"\nSET b;\nCOPY public."my t" (id, "1, x") FROM stdin;\n', "1\tx\n", "2\t\\\\.\\n\n\\.\n"],
  [
    "mysql",
    "USE `a`;\nSET b;\nCREATE TABLE `t` ();\nINSERT INTO `t` (`it's`, `1`) VALUES\n",
    "('', NULL),\n",
    "('a''),\n(\\\\', X'00');\n",
  ],
  ["mongodb", '[\n{"create":"t"},\n{"insert":"t","documents":[', '{"a":"x"},', '{"a":{"$numberLong":"1"}}]}\n]\n'],
  ["redis", "[\n", '[0,"a","x",null],\n', '[0,"b",{"hash":[["z","x"],["1","y"]]},5]\n]\n'],
] as const)(
  "takes a row out of a copy of %s, and leaves the rest as it is",
  async (kind, ...[head = "", first = "", rest = ""]) => {
    const { rows, format } = (await loadCopier(kind)).parse([head + first + rest]);
    expect(format(rows)).toBe(head + first + rest);
    expect(format(rows.slice(1))).toBe(head + rest);
  },
);
