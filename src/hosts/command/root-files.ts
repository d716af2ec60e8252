// The root of a new machine. It has what runtimes read at their start, and agrees with native/command/system.c.
import { hash } from "node:crypto";
import { statSync } from "node:fs";
import type { Ownership } from "../image/owners.ts";
import { NAME_SERVER } from "./name-server.ts";

/** With an image, an entry without `owner` belongs to root. `sourceMode` is the mode of the real file of which it is a copy. */
export type RootEntry = { readonly owner?: Ownership; readonly sourceMode?: number } & (
  | { readonly kind: "folder" }
  | { readonly kind: "link"; readonly target: string }
  | { readonly kind: "file"; readonly content: string | Uint8Array; readonly isExecutable?: boolean }
);

/** The guest's working folder and home. */
export const DATA_FOLDER = "/simdata";
/** Shared memory, which no boot finds again. */
export const MEMORY_FOLDER = "/shm";
/** native/command passes on what is written to it. */
export const ASSERTION_FILE = "/dev/assertions";
const FOLDERS = [DATA_FOLDER, MEMORY_FOLDER, "/tmp", "/run", "/var/lib", "/var/log", "/var/tmp", "/proc/self/fd"];
const LINKS = {
  "/var/run": "/run",
  "/dev/shm": MEMORY_FOLDER,
  "/proc/mounts": "/proc/self/mounts",
  "/proc/self/net": "/proc/net",
  "/etc/mtab": "/proc/self/mounts",
  "/dev/fd": "/proc/self/fd",
  "/dev/stdin": "/proc/self/fd/0",
  "/dev/stdout": "/proc/self/fd/1",
  "/dev/stderr": "/proc/self/fd/2",
};

export interface MachineFacts {
  readonly name: string;
  readonly address: string;
  readonly cpus: number;
}

/** A key and its value, which native/command reads at a boot. */
export type Setting = readonly [string, string | number];

/** @param mounts  Real paths by the guest's. */
export function listMachineEntries(facts: MachineFacts, mounts: ReadonlyMap<string, string>): Map<string, RootEntry> {
  const entries = new Map<string, RootEntry>(FOLDERS.map((name) => [name, { kind: "folder" }]));
  for (const [name, content] of Object.entries(describeMachine(facts))) entries.set(name, { kind: "file", content });
  // A mount needs an entry at its place, for the listings and for the folders above it.
  for (const [name, real] of mounts)
    entries.set(name, statSync(real).isDirectory() ? { kind: "folder" } : { kind: "file", content: "" });
  for (const [name, target] of Object.entries(LINKS)) entries.set(name, { kind: "link", target });
  return entries;
}

function describeMachine({ name, address, cpus }: MachineFacts): Record<string, string> {
  const numbers = Array.from({ length: cpus }, (_, i) => i);
  const range = cpus === 1 ? "0\n" : `0-${cpus - 1}\n`;
  return {
    [ASSERTION_FILE]: "",
    "/etc/hosts": `127.0.0.1 localhost\n${address} ${name}\n`,
    "/etc/resolv.conf": `nameserver ${NAME_SERVER}\n`,
    "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files dns\n",
    "/etc/hostname": `${name}\n`,
    "/etc/machine-id": `${hash("sha256", Buffer.from(name)).slice(0, 32)}\n`,
    "/etc/passwd": `root:x:0:0::/root:/bin/sh\nsim:x:1000:1000::${DATA_FOLDER}:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n`,
    "/etc/group": "root:x:0:\nsim:x:1000:\nnogroup:x:65534:\n",
    "/sys/devices/system/cpu/possible": range,
    "/sys/devices/system/cpu/online": range,
    "/proc/cpuinfo": numbers
      .map(
        (i) => `processor\t: ${i}\nmodel name\t: Faultline\ncpu MHz\t\t: 1000\nphysical id\t: 0\ncore id\t\t: ${i}\n\n`,
      )
      .join(""),
    "/proc/meminfo": "MemTotal:        4194304 kB\nMemFree:         2097152 kB\nMemAvailable:    2097152 kB\n",
    "/proc/loadavg": "0.00 0.00 0.00 1/1 100\n",
    "/proc/version": "Linux version 6.1.0\n",
    "/proc/sys/kernel/hostname": `${name}\n`,
    "/proc/sys/kernel/osrelease": "6.1.0\n",
    "/proc/sys/fs/pipe-max-size": "1048576\n",
    "/proc/sys/net/core/somaxconn": "4096\n",
    // Redis and Elasticsearch ask for these values.
    "/proc/sys/vm/overcommit_memory": "1\n",
    "/proc/sys/vm/max_map_count": "262144\n",
    "/proc/sys/kernel/pid_max": "4194304\n",
    // native/command/proc.c writes their content at each open.
    "/proc/stat": "",
    "/proc/self/stat": "",
    "/proc/self/status": "",
    "/proc/self/comm": "",
    "/proc/self/cmdline": "",
    "/proc/uptime": "",
    "/proc/net/tcp": "",
    "/proc/net/tcp6": "",
    "/proc/net/udp": "",
    "/proc/net/udp6": "",
    "/proc/net/unix": "",
    "/proc/sys/kernel/random/uuid": "",
    "/proc/sys/kernel/random/boot_id": "",
    "/proc/self/mounts": "/dev/sim / xfs rw 0 0\n",
    // Each process claims 64 MB.
    "/proc/self/statm": "16384 16384 0 0 0 0 0\n",
    // glibc finds the bounds of the first stack here. They are those of native/command/command.h.
    "/proc/self/maps": "3fffff7fe000-3fffffffe000 rw-p 00000000 00:00 0 [stack]\n",
  };
}
