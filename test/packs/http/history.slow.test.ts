import { describe, expect, it } from "vitest";
import { runSteps, type Ran } from "./stack.ts";

const READ = `{ request: "GET /{key}?c={client}", as: { read: "{key}", value: json.value } }`;
const WRITE = `{ request: "PUT /{key}?c={client}", body: "{n}", retries: 1, as: { write: "{key}", value: "{n}" } }`;

/** A store of text whose keys begin at 100. `write` and `read` see `key`, `client` and `all`, the values of the key so far. */
function runStore({
  write = "all.push({ body, client }); s.end();",
  read = "all.at(-1)",
  steps = `${READ}, ${WRITE}, ${READ}`,
}) {
  const handler = `const [key, client] = q.url.split("?"); const all = (state[key] ??= [{ body: "100" }]);
    if (q.method === "PUT") { ${write} } else s.end(JSON.stringify({ value: (${read}).body }));`;
  const rest = "checks: [linearizable, no-stale-read, read-your-writes, monotonic-reads]";
  return runSteps(handler, steps, { keys: "until: 1s, clients: 3, keys: 2, rate: 200/s", rest });
}

const verdicts = ({ result }: Ran): string[] => result.verdicts.slice(0, 4).map(({ verdict }) => verdict);

describe("histories of steps with as", () => {
  it("hold for a store with initial values that returns numbers as text", async () => {
    expect(verdicts(await runStore({}))).toEqual(["holds", "holds", "holds", "holds"]);
  });

  it("hold if a write with a 5xx happens late, and one with a 4xx never", async () => {
    const write = `if (n % 5 === 0) { setTimeout(() => all.push({ body }), 150); s.writeHead(500).end(); }
      else if (n % 7 === 0) s.writeHead(409).end(); else { all.push({ body }); s.end(); }`;
    const ran = await runStore({ write });
    expect(verdicts(ran)).toEqual(["holds", "holds", "holds", "holds"]);
    expect(new Set(ran.operations.map(({ outcome }) => outcome))).toEqual(new Set(["ok", "info", "fail"]));
  });

  it("hold for a store that acknowledges a repeated write without applying it again", async () => {
    const write = `if (all.some((one) => one.body === body)) s.end(); else { all.push({ body }); s.writeHead(n % 3 ? 200 : 500).end(); }`;
    expect(verdicts(await runStore({ write }))).toEqual(["holds", "holds", "holds", "holds"]);
  });

  it.each([
    ["the value before the last", { read: "all.at(-2) ?? all[0]" }, ["violated", "violated", "violated", "holds"]],
    ["the initial value", { read: "all[0]" }, ["violated", "violated", "violated", "holds"]],
    [
      "a client's own last write",
      { read: "all.findLast((one) => one.client === client) ?? all[0]" },
      ["violated", "violated", "holds", "holds"],
    ],
    [
      "a refused write",
      { write: "all.push({ body }); s.writeHead(all.length > 5 ? 409 : 200).end();" },
      ["violated", "violated", "violated", "violated"],
    ],
    [
      "nothing, because no step reads",
      { steps: WRITE },
      ["inconclusive", "inconclusive", "inconclusive", "inconclusive"],
    ],
  ])("judge a store that returns %s", async (_, store, expected) => {
    expect(verdicts(await runStore(store))).toEqual(expected);
  });

  it("show a client whose reads go back in time", async () => {
    const read = "n % 5 === 0 ? (all.at(-3) ?? all[0]) : all.at(-1)";
    const { result } = await runStore({ read, steps: `${WRITE}, ${READ}, ${READ}` });
    const [linearizable, , , monotonic] = result.verdicts;
    expect(monotonic?.violation?.message).toMatch(/^\S+ read \S+ from "\w+", and then the older \S+$/);
    expect(linearizable?.violation?.anomaly?.headline).toMatch(/ after a write of \S+ was acknowledged$/);
  });
});
