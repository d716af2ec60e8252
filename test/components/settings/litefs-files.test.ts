// The files of a LiteFS mount, byte for byte as superfly/litefs writes them: `fuse/primary_node.go`, `lag_node.go`, `pos_node.go`.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { LiteFSFiles } from "../../../src/components/settings/litefs-files.ts";
import { PrimaryMarker } from "../../../src/components/settings/primary-marker.ts";
import { parsePosition } from "../../../src/components/replication/position.ts";
import { fsMount, fsMountPoint } from "../../../src/ports/defaults/fs-mount.ts";

let mountPath: string;
beforeEach(() => {
  mountPath = mkdtempSync(join(tmpdir(), "faultline-litefs-"));
});
afterEach(() => {
  rmSync(mountPath, { recursive: true });
});

/** Go's `%+010d\n`. The kernel cuts the file at its stated size of 11 bytes. */
const lagOf = (ms: number): string => `${ms < 0 ? "-" : "+"}${String(Math.abs(ms)).padStart(9, "0")}\n`.slice(0, 11);

const NODES = [
  { node: "the primary", lag: lagOf(0), role: "primary", lagMs: 0 },
  { node: "a connected replica", lag: lagOf(812), primary: "node-1\n", role: "replica", lagMs: 812 },
  { node: "a replica that is level", lag: lagOf(0), primary: "node-1\n", role: "replica", lagMs: 0 },
  { node: "one whose primary's clock is ahead", lag: lagOf(-40), primary: "node-1\n", role: "replica", lagMs: -40 },
  { node: "one that lost its primary", lag: lagOf(91_234), role: "disconnected", lagMs: 91_234 },
  { node: "one that never had a primary", lag: lagOf(2_147_483_647), role: "disconnected", lagMs: Infinity },
] as const;

describe.each(NODES)("$node", (given) => {
  const { lag, role, lagMs } = given;
  beforeEach(() => {
    writeFileSync(join(mountPath, ".lag"), lag);
    if ("primary" in given) writeFileSync(join(mountPath, ".primary"), given.primary);
  });

  it("is known by its files", () => {
    const files = new LiteFSFiles({ mount: fsMount, mountPath });
    expect([files.role, files.lagMs]).toEqual([role, lagMs]);
  });

  it.each(["seed", "litefs"] as const)("is read as it is, whatever the setting says: %s", (semantics) => {
    const marker = new PrimaryMarker({ mount: fsMount, mountPath, semantics, nodeId: "node-0" });
    expect(marker.isPrimary()).toBe(role === "primary");
    expect(marker.primaryHostname()).toBe(role === "replica" ? "node-1" : undefined);
  });
});

it("reads the position of a database", () => {
  writeFileSync(join(mountPath, "db.sqlite3-pos"), "00000000002df417/ce552e44f23fbbdd\n");
  const files = new LiteFSFiles({ mount: fsMount, mountPath });
  expect(parsePosition(files.position("db.sqlite3") ?? "").txid).toBe(0x2df417n);
  expect(files.position("other")).toBeUndefined();
  expect([files.role, files.lagMs]).toEqual([undefined, undefined]);
});

it.each([
  { text: "node-2\n", isPrimary: false, hostname: "node-2" },
  { text: "NODE-0:20202\r\n", isPrimary: true, hostname: undefined },
  { text: "\n", isPrimary: true, hostname: undefined },
  { text: '{"epoch":3}', isPrimary: true, hostname: undefined },
  { text: '{"node":"node-0","ep', isPrimary: false, hostname: undefined },
  { text: "\0\u0001", isPrimary: false, hostname: undefined },
])("a marker in a plain folder that holds $text", ({ text, isPrimary, hostname }) => {
  writeFileSync(join(mountPath, ".primary"), text);
  const marker = new PrimaryMarker({ mount: fsMount, mountPath, semantics: "seed", nodeId: "node-0" });
  expect([marker.isPrimary(), marker.primaryHostname()]).toEqual([isPrimary, hostname]);
});

it("takes a mount for a mount, and a plain folder only where that was asked for", () => {
  const markerAt = (path: string, mount = fsMountPoint): PrimaryMarker =>
    new PrimaryMarker({ mount, mountPath: path, semantics: "litefs", nodeId: "node-0" });
  expect(markerAt("/dev").isPrimary()).toBe(true);
  expect(() => markerAt(mountPath).isPrimary()).toThrow(`nothing is mounted at "${mountPath}"`);
  expect(markerAt(mountPath, fsMount).isPrimary()).toBe(true);
  mkdirSync(join(mountPath, "inner"));
  expect(fsMountPoint.isMountPoint?.(join(mountPath, "inner"))).toBe(false);
});
