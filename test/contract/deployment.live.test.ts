import { chmodSync, chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DockerfileParser } from "dockerfile-ast";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { snippetsOf } from "../docs/snippets.ts";
import { reserveAddresses } from "../ports.mjs";
import { javascriptOf } from "./javascript.ts";
import { compileSystem, LiveProcess } from "./live-process.ts";

const PAGE = "docs/database/live.md";
/** The user `node` of the Node images. */
const USER = 1000;

interface StatefulSet {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly replicas: number;
    readonly template: {
      readonly spec: {
        readonly securityContext: { readonly runAsUser: number; readonly fsGroup: number };
        readonly containers: readonly {
          readonly env: readonly { readonly name: string; readonly value?: string }[];
          readonly volumeMounts: readonly { readonly mountPath: string }[];
        }[];
      };
    };
  };
}

const blocks = snippetsOf(PAGE);
const documents = parseAllDocuments(readFileSync("examples/kubernetes/orders.yaml", "utf8"));
const set = documents
  .map((document) => document.toJS() as StatefulSet)
  .find(({ kind }) => kind === "StatefulSet") as StatefulSet;
const pod = set.spec.template.spec;
const [container] = pod.containers;
const ids = Array.from({ length: set.spec.replicas }, (_, i) => `${set.metadata.name}-${String(i)}`);

let root = "";
let program = "";
let peers: Readonly<Record<string, string>> = {};
const processes = new Map<string, LiveProcess>();

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "faultline-deployment-"));
  chmodSync(root, 0o755);
  compileSystem(root);
  program = join(root, "orders-node.js");
  const text = blocks.find(({ file }) => file === "orders-node.mts")?.text ?? "";
  const local = javascriptOf(PAGE, text).replaceAll(/"faultline\/(live|programs)"/g, `"./src/$1/index.js"`);
  writeFileSync(program, local);
  const addresses = await reserveAddresses(ids.length);
  peers = Object.fromEntries(ids.map((id, i) => [id, addresses[i] as string]));
});
afterEach(async () => {
  for (const one of processes.values()) await one.destroy();
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** A new volume, as a pod with `fsGroup` finds it: of root, and of the group. */
function newVolume(id: string): void {
  const volume = join(root, id);
  mkdirSync(volume);
  if (process.getuid?.() !== 0) return;
  chownSync(volume, 0, pod.securityContext.fsGroup);
  chmodSync(volume, 0o2775);
}

/** Starts a node with the manifest's variables; its names stand for addresses of this machine here. */
function start(id: string): LiveProcess {
  const variables = (container?.env ?? []).map(({ name, value = id }): [string, string] => {
    const here = value
      .replace(/^\/data\b/, join(root, id))
      .replaceAll(/(orders-\d)\.orders:7000/g, (_, peer: string) => peers[peer] ?? "");
    return [name, here];
  });
  const user = String(pod.securityContext.runAsUser);
  const one = new LiveProcess(program, null, {
    env: { ...Object.fromEntries(variables), PEER_SECRET: "made-up-secret-0123456789", LISTEN: peers[id] ?? "" },
    within: process.getuid?.() === 0 ? ["setpriv", `--reuid=${user}`, `--regid=${user}`, "--clear-groups"] : [],
  });
  processes.set(id, one);
  return one;
}

/** The first of some nodes that leads. */
const leaderAmong = (some: readonly string[]): Promise<string> =>
  Promise.any(
    some.map(async (id) => {
      await processes.get(id)?.line("it leads", ({ key, value }) => key === "role" && value === "leader");
      return id;
    }),
  );

describe("the application of the page about production", () => {
  it("leads, loses its leader, and takes the lost node back, as the manifest starts it on new volumes", async () => {
    expect(container?.volumeMounts[0]?.mountPath).toBe("/data");
    for (const id of ids) newVolume(id);
    for (const id of ids) start(id);
    const leader = await leaderAmong(ids);
    await processes.get(leader)?.destroy();
    await leaderAmong(ids.filter((id) => id !== leader));
    const again = start(leader);
    await again.line("it is back", (line) => line["incarnation"] === 2 && line.key === "role");
    for (const one of processes.values()) one.signal("SIGTERM");
    for (const one of processes.values()) expect(await one.exited).toBe(0);
  });

  it("has an image whose folder for data belongs to its user", () => {
    const file = DockerfileParser.parse(blocks.find(({ text }) => text.startsWith("FROM "))?.text ?? "");
    const instructions = file.getInstructions().map((one) => `${one.getKeyword()} ${one.getArgumentsContent() ?? ""}`);
    expect(instructions).toEqual(
      expect.arrayContaining(["RUN mkdir /data && chown node:node /data", "ENV DATA_DIR=/data/node", "USER node"]),
    );
    expect(pod.securityContext).toMatchObject({ runAsUser: USER, fsGroup: USER });
  });
});
