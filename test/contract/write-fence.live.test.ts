import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import { WriteFence, type WriteFenceOptions } from "../../src/components/write-fence/write-fence.ts";
import { FsDisk } from "../../src/ports/defaults/fs-disk.ts";
import { nodeId } from "../../src/ports/node.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { liveWorld } from "./live-world.ts";
import { describeWriteFence } from "./write-fence.contract.ts";

describeWriteFence("live", liveWorld);

const root = mkdtempSync(join(tmpdir(), "faultline-fence-"));
const folder = join(root, "markers");
const mount = join(root, "mount");
mkdirSync(mount);

const hasMount = ((): boolean => {
  try {
    execFileSync("mount", ["-t", "tmpfs", "tmpfs", mount], { stdio: "pipe" });
    return true;
  } catch {
    return false;
  }
})();
afterAll(() => {
  if (hasMount) execFileSync("umount", [mount]);
  rmSync(root, { recursive: true });
});

async function fenceIn(where: Pick<WriteFenceOptions, "directory" | "mountPath">): Promise<WriteFence> {
  const disk = await FsDisk.open(root);
  return new WriteFence({ id: nodeId("n1"), disk, observer: silentObserver, mayWrite: () => true, ...where });
}

describe("what only a real file system has under a marker's name", () => {
  beforeEach(() => {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
  });

  const PUT: Readonly<Record<string, (path: string) => void>> = {
    "a directory": (path) => {
      mkdirSync(path);
      writeFileSync(join(path, "inside"), "");
    },
    "a link": (path) => {
      symlinkSync("/etc/hostname", path);
    },
    "a link to nothing": (path) => {
      symlinkSync("nowhere", path);
    },
    "a link to itself": (path) => {
      symlinkSync(path, path);
    },
    "more than fits into memory": (path) => {
      writeFileSync(path, "");
      truncateSync(path, 5_000_000_000);
    },
  };

  it.each(Object.entries(PUT))("is moved away: %s", async (_, put) => {
    put(join(folder, ".primary"));
    put(join(folder, ".primary.blocked"));
    const fence = await fenceIn({ directory: "markers" });
    await fence.fenceWriteAccess();
    const moved = [".primary.blocked.foreign-1", ".primary.foreign-1"];
    expect(readdirSync(folder).sort()).toEqual([".primary.blocked", ...moved]);
    put(join(folder, ".primary"));
    await fence.restoreWriteAccess(1);
    expect(readdirSync(folder)).toContain(".primary");
    expect(fence.openEpoch).toBe(1);
  });
});

describe("a directory that ought to be a mount", () => {
  it("is refused by its name while it is missing, or an empty folder", async () => {
    await expect(fenceIn({ mountPath: "/litefs" })).rejects.toThrow('Invalid mountPath "/litefs"');
    await expect(fenceIn({ directory: "/litefs" })).rejects.toThrow('Invalid directory "/litefs"');
    const missing = await fenceIn({ mountPath: "missing" });
    await expect(missing.fenceWriteAccess()).rejects.toThrow(`Nothing is mounted at "${join(root, "missing")}"`);
    expect([missing.isFenced, missing.isVerified, readdirSync(root).includes("missing")]).toEqual([true, false, false]);
    mkdirSync(join(root, "empty"));
    const empty = await fenceIn({ mountPath: "empty" });
    await expect(empty.open()).rejects.toThrow("it is a plain folder");
    await expect(empty.restoreWriteAccess(1)).rejects.toThrow("it is a plain folder");
  });

  it.runIf(hasMount)("holds the markers when it is mounted, unless it is LiteFS's own", async () => {
    const fence = await fenceIn({ mountPath: "mount" });
    await fence.open();
    await fence.restoreWriteAccess(1);
    await fence.fenceWriteAccess();
    expect(readdirSync(mount)).toEqual([".primary.blocked"]);
    writeFileSync(join(mount, ".lag"), "+000000000\n");
    await expect((await fenceIn({ mountPath: "mount" })).open()).rejects.toThrow("LiteFS's own mount");
  });
});
