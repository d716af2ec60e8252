import { expect, it } from "vitest";
import { diskErrorOf } from "../../src/ports/defaults/fs-disk-errors.ts";

it("takes a sync that found no room for one that lost bytes, and not for a full disk that can be waited for", () => {
  const full = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
  expect(diskErrorOf(full, "append", "log").code).toBe("DISK_FULL");
  expect(diskErrorOf(full, "sync", "log")).toMatchObject({ code: "DISK_IO", cause: full });
});
