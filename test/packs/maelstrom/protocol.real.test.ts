import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runStack, type Ran } from "../http/stack.ts";

const NODES = "nodes: [{ run: ./node.cjs, count: 2, protocol: maelstrom }]";
const ECHO = "workload: [{ kind: echo, until: 500ms }]";
const BROADCAST = { "broadcast.mjs": readFileSync("examples/maelstrom/broadcast.mjs", "utf8") };

/** The code handles each message but `init`. It sees `line`, `src`, `dest`, `body`, `send` and `reply`. */
function runHandler(handler: string, yaml = `${NODES}\n${ECHO}`): Promise<Ran> {
  const code = `require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const send = (to, body, from = dest) => console.log(JSON.stringify({ src: from, dest: to, body }));
  const reply = (fields) => send(src, { type: body.type + "_ok", in_reply_to: body.msg_id, ...fields });
  if (body.type === "init") reply({}); else { ${handler} }
});`;
  return runStack(yaml, { "node.cjs": code });
}

describe("a breach of the protocol", () => {
  it.each([
    ['console.log("got it")', "printed a line that is no JSON: got it"],
    ['console.log("[1]")', "printed a line that is no JSON object: [1]"],
    [`console.log('{"src":"n0","body":{}}')`, 'printed a message without a text in "dest": {"src":"n0","body":{}}'],
    [`console.log('{"src":"n0","dest":"n1"}')`, 'without an object in "body": {"src":"n0","dest":"n1"}'],
    ['send("n7", {})', 'printed a message to "n7", which does not exist'],
    ['send(src, { type: "echo_ok" })', 'a message without a number in "in_reply_to": {"type":"echo_ok"}'],
    ['reply({ type: "echo" })', 'gave a wrong answer to {"type":"echo","echo":"Please echo 1"}: {"type":"echo",'],
    ['reply({ echo: "no" })', '"echo":"no"}'],
    ["reply({})", '{"type":"echo_ok","in_reply_to":1}'],
    ['reply({ type: "error" })', '{"type":"error","in_reply_to":1}'],
  ])("is quoted: %s", async (handler, message) => {
    const { findings } = await runHandler(handler);
    expect(findings).toMatch(/^maelstrom-protocol: n\d /m);
    expect(findings).toContain(message);
  });

  it("is a zero in place of null, as a map of Go returns it", async () => {
    const handler = "reply({ txn: body.txn.map(([f, key, value]) => [f, key, value ?? 0]) })";
    const { findings } = await runHandler(handler, `${NODES}\nworkload: [{ kind: txn-rw-register, until: 500ms }]`);
    expect(findings).toMatch(/^maelstrom-protocol: .*\["r",\d,0\]/m);
  });

  it("is also a missing answer to init, whatever rules the scenario lists", async () => {
    const ran = await runStack(`${NODES}\n${ECHO}\nchecks: [no-uncaught-exception]`, {
      "node.cjs": "process.stdin.resume();",
    });
    expect(ran.findings).toContain("n0 did not answer init within 10 s");
  });
});

it.each([
  [11, "fail"],
  [30, "fail"],
  [13, "info"],
  [1000, "info"],
])("the error code %i ends an operation as %s", async (code, outcome) => {
  const { operations } = await runHandler(`reply({ type: "error", code: ${code}, text: "no" })`);
  expect(operations[0]).toEqual({ outcome, error: `error ${code}: no` });
});

it("lets a node forward a request under the client's name", async () => {
  const ran = await runHandler('if (dest === "n0") send("n1", body, src); else reply({ echo: body.echo });');
  expect(ran.outcome).toBe("holds");
  expect(ran.result.counts.info).toBe(0);
});

it("delivers a body whatever its type is", async () => {
  const handler = `if (body.type === "echo") send(dest, { type: [undefined, 7, "tcp.data"][body.msg_id % 3], src, asked: body });
    else send(body.src, { type: "echo_ok", in_reply_to: body.asked.msg_id, echo: body.type === [undefined, 7, "tcp.data"][body.asked.msg_id % 3] && body.asked.echo });`;
  const ran = await runHandler(handler);
  expect(ran.outcome).toBe("holds");
  expect(ran.result.counts.info).toBe(0);
});

it("keeps all digits of a 64-bit id", async () => {
  const handler = `globalThis.n = (globalThis.n ?? 0n) + 2n;
    const id = 2n ** 62n + globalThis.n + BigInt(dest.slice(1));
    console.log(\`{"src":"\${dest}","dest":"\${src}","body":{"type":"generate_ok","in_reply_to":\${body.msg_id},"id":\${id}}}\`);`;
  const ran = await runHandler(handler, `${NODES}\nworkload: [{ kind: unique-ids, until: 500ms }]`);
  expect(ran.outcome).toBe("holds");
  expect(ran.operations[0]?.["value"]).toMatch(/^46116860184273879\d\d$/);
});

it("starts a fault at the type of a message, and repeats the handshake after a restart", async () => {
  const yaml = `nodes: [{ run: ./broadcast.mjs, count: 2, protocol: maelstrom }]
workload: [{ kind: broadcast, until: 1s, settle: 1s }]
faults: [{ kind: kill, node: n0, for: 100ms, at: { before: "n0 -> n1 message broadcast", nth: 5 } }]`;
  const ran = await runStack(yaml, BROADCAST);
  const handshakes = [...ran.trace].filter((one) => one.kind === "point" && one.name === "maelstrom.ready");
  expect(handshakes.map(({ node }) => node)).toEqual(["n0", "n1", "n0"]);
  expect(ran.findings).toMatch(/^replicas-agree: /m);
});

it.runIf(process.platform === "linux" && process.arch === "x64")("carries long lines of a command", async () => {
  const program = `import json, select, sys
while select.select([0], [], []):
    message = json.loads(sys.stdin.readline())
    body = message["body"]
    send = lambda dest, body: print(json.dumps({"src": message["dest"], "dest": dest, "body": body}, ensure_ascii=False))
    if body["type"] == "echo": send(message["dest"], {"type": "long", "text": "é" * 50000, "request": message})
    elif body["type"] == "init": send(message["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif body["text"] == "é" * 50000:
        asked = body["request"]
        send(asked["src"], {"type": "echo_ok", "echo": asked["body"]["echo"], "in_reply_to": asked["body"]["msg_id"]})
`;
  const yaml = `nodes: [{ command: [python3, ./node.py], protocol: maelstrom }]
workload: [{ kind: echo, clients: 1, rate: 20/s, until: 1s }]`;
  const ran = await runStack(yaml, { "node.py": program });
  expect(ran.findings).toBe("");
  expect(ran.result.counts.ok).toBeGreaterThan(10);
});

it.each([
  [`nodes: [{ run: ./node.cjs }]\n${ECHO}`, "is for nodes with the protocol maelstrom"],
  [`nodes: [{ run: ./node.cjs, protocol: malestrom }]\n${ECHO}`, 'Did you mean "maelstrom"?'],
  [`nodes: [{ program: redis, protocol: maelstrom }]\n${ECHO}`, "no such key without run"],
  [`${NODES}\nworkload: [{ kind: echo, client: ./node.cjs }]`, "takes no client"],
  [`${NODES}\nworkload: [{ kind: g-set }, { kind: broadcast }]`, "one scenario for each"],
  [`${NODES}\nworkload: [{ kind: g-set, topology: line }]`, 'unknown key "topology"'],
])("refuses the scenario %j", async (yaml, message) => {
  await expect(runStack(yaml, { "node.cjs": "" })).rejects.toThrow(message);
});
