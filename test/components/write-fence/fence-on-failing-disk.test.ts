// The write fence on a disk whose operations fail or are late at moments that are drawn, and whose machine loses power in between.
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { WriteFence } from "../../../src/components/write-fence/write-fence.ts";
import type { Disk } from "../../../src/ports/disk.ts";
import { DiskError } from "../../../src/ports/errors.ts";
import { nodeId } from "../../../src/ports/node.ts";
import { type Observer, silentObserver } from "../../../src/ports/observer.ts";
import { settled } from "../circuit-breaker/breaker-world.ts";

/** Files in memory. Each operation takes the next behaviour. */
class MoodyDisk implements Disk {
  readonly files = new Map<string, Uint8Array>();
  moods: ("well" | "fails" | "late")[] = [];
  #late: (() => void)[] = [];

  answerLate(): void {
    for (const answer of this.#late.splice(0)) answer();
  }
  read(path: string): Promise<Uint8Array | undefined> {
    return this.#do("read", path, () => this.files.get(path));
  }
  write(path: string, bytes: Uint8Array): Promise<void> {
    return this.#do("write", path, () => void this.files.set(path, bytes));
  }
  append(path: string): Promise<void> {
    return this.#do("append", path, () => undefined);
  }
  truncate(path: string): Promise<void> {
    return this.#do("truncate", path, () => undefined);
  }
  rename(from: string, to: string): Promise<void> {
    return this.#do("rename", from, () => {
      const bytes = this.files.get(from);
      if (bytes === undefined) throw new DiskError("DISK_NOT_FOUND", "rename", from);
      this.files.delete(from);
      this.files.set(to, bytes);
    });
  }
  remove(path: string): Promise<void> {
    return this.#do("remove", path, () => void this.files.delete(path));
  }
  list(): Promise<string[]> {
    return this.#do("list", "", () => [...this.files.keys()]);
  }
  sync(path: string): Promise<void> {
    return this.#do("sync", path, () => undefined);
  }
  syncDirectory(path: string): Promise<void> {
    return this.#do("sync", path, () => undefined);
  }

  async #do<T>(operation: string, path: string, act: () => T): Promise<T> {
    const mood = this.moods.shift() ?? "well";
    if (mood === "late") await new Promise<void>((resolve) => this.#late.push(resolve));
    if (mood === "fails") throw new DiskError("DISK_IO", operation, path);
    return act();
  }
}

const action = fc.record({
  what: fc.constantFrom("restore", "fence", "revoke", "restart", "foreign"),
  moods: fc.array(fc.constantFrom("well", "well", "fails", "late"), { maxLength: 8 }),
});

it("never gives an epoch back that it has fenced, and works again once the disk does", async () => {
  await fc.assert(
    fc.property(fc.array(action, { maxLength: 15 }), async (actions) => {
      const disk = new MoodyDisk();
      const made = (): WriteFence =>
        new WriteFence({ id: nodeId("n1"), disk, observer: silentObserver, mayWrite: () => true });
      let fence = made();
      let epoch = 0;
      let fenced = 0;
      for (const { what, moods } of actions) {
        disk.moods = [...moods];
        // A verified fence is not looked at again.
        if (what === "foreign" && !fence.isVerified)
          disk.files.set("litefs/.primary", new TextEncoder().encode("node-2\n"));
        const running =
          what === "restore"
            ? fence.restoreWriteAccess(++epoch)
            : what === "fence"
              ? fence.fenceWriteAccess()
              : what === "revoke"
                ? fence.revokeWriteAccess()
                : Promise.resolve();
        if (what === "fence" || what === "revoke") expect(fence.openEpoch).toBe(0);
        const outcome = running.then(
          () => "done",
          () => "failed",
        );
        await settled();
        disk.answerLate();
        disk.moods = [];
        for (let i = 0; i < 8; i++) {
          await settled();
          disk.answerLate();
        }
        const isDone = (await outcome) === "done";
        if (what === "fence" && isDone) {
          fenced = Math.max(fenced, epoch);
          expect(disk.files.has("litefs/.primary")).toBe(false);
          expect(disk.files.has("litefs/.primary.blocked")).toBe(true);
        }
        if (what === "restart") {
          fence = made();
          await fence.open();
          expect(fence.openEpoch).toBe(0);
        }
        expect(fence.openEpoch === 0 || fence.openEpoch > fenced).toBe(true);
      }
      await fence.fenceWriteAccess();
      expect([fence.isVerified, fence.openEpoch]).toEqual([true, 0]);
      if (epoch > 0) await expect(fence.restoreWriteAccess(fence.fenceEpoch)).rejects.toThrow("newer epoch");
      await fence.restoreWriteAccess(epoch + 1);
      expect(fence.openEpoch).toBe(epoch + 1);
    }),
  );
});

it("claims to be fenced and reconciled only after a refused restore has taken its marker back", async () => {
  const disk = new MoodyDisk();
  const markersAtClaims: string[][] = [];
  const state: Observer["state"] = (_key, _value, fields) => {
    if (fields?.["reconciled"] === true) markersAtClaims.push([...disk.files.keys()]);
  };
  const fence = new WriteFence({
    id: nodeId("n1"),
    disk,
    observer: { ...silentObserver, state },
    mayWrite: () => true,
  });
  await fence.fenceWriteAccess();
  // The marker is written, synced and renamed; the sync of its folder is late.
  disk.moods = ["well", "well", "well", "late"];
  const restoring = fence.restoreWriteAccess(2);
  await settled();
  expect(disk.files.has("litefs/.primary")).toBe(true);
  const revoking = fence.revokeWriteAccess();
  fence.markReconciled();
  disk.answerLate();
  await expect(restoring).rejects.toThrow("leadership ended");
  await revoking;
  await settled();
  expect(markersAtClaims).toEqual([["litefs/.primary.blocked"]]);
});
