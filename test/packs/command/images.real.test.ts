import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { loadImage } from "../../../src/hosts/image/image.ts";
import { findCatalog } from "../../../src/catalog/catalog.ts";
import { loadScenarioFile } from "../../../src/lab/scenario/load.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import {
  copyPrograms,
  formatArchive,
  writeLayout,
  type ImageParts,
  type TarEntry,
} from "../../hosts/image/build-image.ts";
import { buildGuest, runGuests } from "./guests.ts";

const folder = fs.mkdtempSync(join(tmpdir(), "faultline-images-"));
const image = (tag: string): string => `${folder}/oci:${tag}`;
const file = (path: string, content: string, mode = 0o644): TarEntry => ({ path, content, mode });
const TOOLS = "sh cat chmod chown getent id ln ls mkdir mv rm rmdir setpriv sleep stat touch".split(" ");

/** As the official ones do, it writes its settings as root, without a sync, and then becomes the server. */
const ENTRYPOINT = `#!/bin/sh
[ -e /etc/settings ] || { echo "for $HOSTNAME" > /etc/settings; echo created; }
exec setpriv --reuid db --regid db --clear-groups "$@"
`;
const SERVER = `#!/bin/sh
trap 'echo interrupted; exit' INT
echo "$VERSION $(id -u) $PWD settings=$(cat /etc/settings) data=$(cat data 2> /dev/null) $*"
echo unsynced > data
sleep 2; touch /tmp/up
while :; do sleep 1 & wait; done
`;

describe.runIf(process.platform === "linux" && process.arch === "x64")("a node with an image", () => {
  beforeAll(() => {
    const base: TarEntry[] = [
      ...copyPrograms(TOOLS),
      file("etc/passwd", "root:x:0:0::/root:\ndb:x:70:70::/data:\n"),
      file("etc/group", "root:x:0:\ndb:x:70:\n"),
      file("etc/secret", "", 0o600),
      file("etc/motd", "hello\n"),
      ...["etc/gone", "tree/a", "tree/inner/b"].map((path) => file(path, `${path.at(-1)}\n`)),
      { path: "link", type: "SymbolicLink", linkpath: "/tree" },
      { path: "data", type: "Directory", uid: 70, gid: 70, mode: 0o2750 },
      { path: "tmp", type: "Directory", mode: 0o1777 },
    ];
    const layers = [
      base,
      [file("etc/.wh.gone", ""), file("bin/entrypoint", ENTRYPOINT, 0o755), file("bin/server", SERVER, 0o755)],
    ];
    const server = (version: string): object => ({
      Entrypoint: ["entrypoint"],
      Cmd: ["server", "{name}"],
      Env: ["PATH=/bin", `VERSION=${version}`],
      WorkingDir: "/data",
      StopSignal: "SIGINT",
      Healthcheck: { Test: ["CMD-SHELL", "cat /tmp/up"], Interval: 1.5e9 },
    });
    const next = [file("etc/.wh.motd", ""), file("etc/news", "new\n")];
    writeLayout(join(folder, "oci"), {
      shell: { layers },
      server: { layers, config: server("v1") },
      next: { layers: [...layers, next], config: server("v2") },
    });
    const program = fs.readFileSync(buildGuest("whoami", folder, ["-static"]));
    const config = { Entrypoint: ["/whoami"], Cmd: ["default"], User: "65532:7", Volumes: { "/data": {} } };
    const scratch: ImageParts = { layers: [[{ path: "whoami", content: program, mode: 0o755 }]], config };
    fs.writeFileSync(join(folder, "scratch.tar"), formatArchive(scratch));
  });
  afterAll(() => fs.rmSync(folder, { recursive: true }));

  it("changes files and users as a container does, with one digest, and leaves the image as it was", async () => {
    const files = { "/check.sh": join(import.meta.dirname, "programs/container.sh") };
    const nodes = [{ name: "box", image: image("shell"), command: ["sh", "/check.sh"], files }];
    const first = await runGuests(folder, nodes);
    expect(first.lines).toEqual(["done"]);
    expect((await runGuests(folder, nodes)).result.digest).toBe(first.result.digest);
    expect(fs.readFileSync(join((await loadImage(image("shell"))).root, "etc/motd"), "utf8")).toBe("hello\n");
  });

  it("runs a static program from an archive, and records the image's id", async () => {
    const archive = join(folder, "scratch.tar");
    const { lines, result } = await runGuests(folder, [
      { name: "a", image: archive },
      { name: "b", image: archive, command: ["{name}"], user: 0, after: "a" },
    ]);
    expect(lines).toEqual([
      "default as 65532:7, volume written, root refused",
      "b as 0:0, volume written, root written",
    ]);
    expect(result.nodes[0]?.software).toBe(`image sha256:${(await loadImage(archive)).id}`);
  });

  it("keeps what its entrypoint wrote at a power loss, but not what its server wrote", async () => {
    const faults = [
      { kind: "kill", node: "db", at: "1s", for: "100ms" },
      { kind: "crash", node: "db", at: "2s", for: "100ms" },
      { kind: "stop", node: "db", at: "3s" },
    ];
    const { lines } = await runGuests(folder, [{ name: "db", image: image("server") }], { faults });
    const start = (data: string): string => `v1 70 /data settings=for db data=${data} {name}`;
    expect(lines).toEqual(["created", start(""), start("unsynced"), start(""), "interrupted"]);
  });

  it("keeps its own files when it restarts with another image, and loses those in a tmpfs", async () => {
    const script =
      "echo $VERSION $(ls /etc/motd /etc/news /etc/mine /run/own/mine 2> /dev/null); touch /etc/mine /run/own/mine; sleep 9";
    const node = {
      name: "db",
      image: image("server"),
      entrypoint: ["sh", "-c", script],
      config: { tmpfs: ["/run/own"] },
    };
    const faults = [{ kind: "restart", node: "db", at: "1s", down: "100ms", how: "kill", image: image("next") }];
    expect((await runGuests(folder, [node], { faults })).lines).toEqual(["v1 /etc/motd", "v2 /etc/mine /etc/news"]);
  });

  it("names a health check that never passes", async () => {
    const { result } = await runGuests(folder, [
      { name: "db", image: image("server"), ready: { exec: ["cat", "/never"] } },
      {
        name: "api",
        image: image("shell"),
        command: ["/run.sh"],
        files: { "/run.sh": { text: "#!/bin/sh" } },
        after: "db",
      },
    ]);
    expect(JSON.stringify(result)).toContain("db was never ready: its health check, cat /never, exited with code 1.");
  });

  it("comes from a Compose file, with its address, names, files and the health check of its image", async () => {
    fs.mkdirSync(join(folder, "conf/inner"), { recursive: true });
    fs.writeFileSync(join(folder, "conf/inner/text"), "mounted\n");
    fs.writeFileSync(join(folder, "stack.yaml"), "compose: compose.yaml\nduration: 5s\n");
    fs.writeFileSync(
      join(folder, "compose.yaml"),
      `services:
  db: { image: "./oci:server", hostname: primary, networks: { back: { ipv4_address: 172.20.0.9 } } }
  job:
    image: ./oci:shell
    command: sh -c 'echo $$(getent hosts primary) $$(ls /link/) $$(cat /link/inner/text)'
    volumes: ["./conf:/link"]
    depends_on: { db: { condition: service_healthy } }`,
    );
    const packageModule = () => import("../../../src/index.ts");
    const [loaded] = await loadScenarioFile({ path: join(folder, "stack.yaml"), findCatalog, packageModule });
    const { trace } = await runScenario(loaded!, { seed: "1", keepTrace: true });
    const lines = [...trace!].flatMap((record) =>
      record.kind === "point" && record.name === "stdout"
        ? `${Math.round(record.time / 1e6)} s ${record.fields["text"] as string}`
        : [],
    );
    expect(lines.slice(1)).toEqual([
      "0 s v1 70 /data settings=for primary data= {name}",
      "3 s 172.20.0.9 primary inner mounted",
    ]);
  });

  it.each([
    [{ command: ["missing"] }, "The program missing was not found on the PATH of the image"],
    [{}, "names no program. Give the node a command."],
    [{ command: ["id"], user: "nobody" }, 'has no user "nobody"'],
  ])("is refused before the run with %j", async (keys, words) => {
    await expect(runGuests(folder, [{ image: image("shell"), ...keys }])).rejects.toThrow(words);
  });

  it("takes a name from docker, pulls it only if it is missing, and saves each version once", async () => {
    const bin = fs.mkdtempSync(join(folder, "bin-"));
    const docker = `#!/bin/sh
PATH=/usr/bin:/bin; cd ${bin}; echo $1 >> calls
case $1 in image) cat id ;; pull) echo ${bin} > id ;; save) cp ../scratch.tar "$3" ;; esac`;
    fs.writeFileSync(join(bin, "docker"), docker, { mode: 0o755 });
    const listCalls = (): string => fs.readFileSync(join(bin, "calls"), "utf8").trim().replaceAll("\n", " ");
    vi.stubEnv("PATH", bin);
    try {
      const { id } = await loadImage("example.test/app:1");
      expect(listCalls()).toBe("image pull image save");
      expect((await loadImage("example.test/app:same")).id).toBe(id);
      expect(listCalls()).toBe("image pull image save image");
      fs.rmSync(join(bin, "docker"));
      await expect(loadImage("example.test/other")).rejects.toThrow(
        /docker is not installed[^]*skopeo is not installed/,
      );
    } finally {
      vi.unstubAllEnvs();
    }
  });
});
