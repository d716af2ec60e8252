import { describe, expect, it } from "vitest";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { listClusterNodes } from "../../src/lab/scenario/nodes.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { Topology } from "../../src/topology/topology.ts";

function createTopology(nodes: object[], messages: string[] = []) {
  const { loaded, problems } = checkScenario({ name: "t", duration: "1s", nodes }, createCatalog());
  expect(problems).toEqual([]);
  const topology = new Topology(listClusterNodes(loaded!.scenario.nodeList));
  for (const [from, to] of messages.map((text) => text.split(">"))) topology.addMessage({ from: from!, to: to! });
  return topology;
}

const areAlike = (one: string[], other: string[]) =>
  createTopology([{ command: one }, { command: other }]).areAlike("n1", "n2");
const words = (line: string) => line.split(" ");

describe("two commands", () => {
  it.each([
    ["etcd --name=a", "etcd --name=b --force-new-cluster"],
    ["java -Xmx1g -jar kv.jar a", "java -jar kv.jar b"],
    ["java -cp lib kv.Main", "java -classpath lib:extra kv.Main --seed"],
    ["python3 -u kv.py primary", "python3 -W ignore kv.py standby"],
    ["env MODE=a etcd", "nice -n 5 etcd"],
  ])("are alike: %s, and %s", (one, other) => expect(areAlike(words(one), words(other))).toBe(true));

  it.each([
    ["etcd", "patroni"],
    ["java -jar api.jar", "java -jar probe.jar"],
    ["java -cp all.jar api.Main", "java -cp all.jar probe.Main"],
    ["python3 -m api", "python3 -m probe"],
    ["ruby api", "ruby probe"],
    ["env A=1 etcd", "env A=1 patroni"],
    ["timeout 5s etcd", "timeout 5s patroni"],
    ["launch api.jar", "launch probe.jar"],
  ])("differ, although they share a prefix: %s, and %s", (one, other) =>
    expect(areAlike(words(one), words(other))).toBe(false),
  );

  it("are distinguished by the program that a shell ends with", () => {
    const shell = (text: string) => ["sh", "-c", text];
    expect(areAlike(shell("mkdir a && exec etcd --name a"), shell("etcd --name b"))).toBe(true);
    expect(areAlike(shell("sleep 1; exec etcd"), shell("sleep 1; exec patroni"))).toBe(false);
    expect(areAlike(shell("etcd &\nwait"), shell("patroni &\nwait"))).toBe(false);
  });
});

describe("a declared cluster", () => {
  it("joins different programs, also a command and a file", () => {
    const nodes = [
      { name: "store", command: ["etcd"], cluster: "db" },
      { name: "agent", run: "./test/clusters/early-ack.js", cluster: "db" },
    ];
    expect(createTopology(nodes, ["agent>store"]).listPeers("store")).toEqual(["agent"]);
  });

  it("separates nodes of one program, although they talk", () => {
    const nodes = [
      { name: "a", command: ["etcd"], cluster: "east" },
      { name: "b", command: ["etcd"], cluster: "west" },
      { name: "c", command: ["etcd"] },
    ];
    expect(createTopology(nodes, ["a>b", "b>c", "c>a"]).hasPeers).toBe(false);
  });
});

describe("peers", () => {
  const nodes = [
    { name: "kv", count: 3, command: ["kv"] },
    { name: "kv9", command: ["kv", "--arbiter"] },
    { name: "api", command: ["api"] },
  ];

  it("are alike nodes that talk, also through each other", () => {
    const topology = createTopology(nodes, ["kv1>kv2", "kv9>kv2", "api>kv3", "api>kv1"]);
    expect(topology.listPeers("kv1")).toEqual(["kv2", "kv9"]);
    expect(topology.listPeers("kv3")).toEqual([]);
  });

  it("are replicas by their group, whatever their names", () => {
    const topology = createTopology(nodes, ["kv1>kv2", "kv2>kv3", "kv3>kv1", "kv9>kv1"]);
    expect(topology.listReplicas("kv1")).toEqual(["kv2", "kv3"]);
    expect(topology.listCandidates()).toEqual(["kv1", "kv2", "kv3"]);
  });
});
