// Finds out whether this machine can host a live run, by booting one empty machine.
import { accessSync, closeSync, constants, mkdirSync, openSync } from "node:fs";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { Boot } from "./boot.ts";
import { describeRefusal, Hub } from "./hub.ts";
import { findMkfs } from "./machine.ts";

export interface LiveSupport {
  /** A sentence, if no live run can start. */
  readonly obstacle?: string;
  /** What a power loss lacks, as the end of "A power loss needs …". */
  readonly powerLossNeeds?: string | undefined;
}

let support: Promise<LiveSupport> | undefined;

/** A process probes only once. */
export function probeLiveSupport(): Promise<LiveSupport> {
  return (support ??= probe());
}

async function probe(): Promise<LiveSupport> {
  const { platform, arch } = process;
  if (platform !== "linux" || arch !== "x64")
    return { obstacle: `A live run needs Linux on x86-64, and this machine has ${platform} on ${arch}.` };
  let hub: Hub | undefined;
  try {
    hub = await Hub.open(() => undefined);
    const failure = await bootEmptyMachine(hub);
    return failure === undefined ? { powerLossNeeds: findPowerLossLack(hub) } : { obstacle: describeRefusal(failure) };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return { obstacle: error.problems.map(({ message }) => message).join(" ") };
  } finally {
    await hub?.close();
  }
}

async function bootEmptyMachine(hub: Hub): Promise<string | undefined> {
  for (const folder of ["proc", "shm"]) mkdirSync(hub.reach(`root/${folder}`), { recursive: true });
  const journal = openSync(hub.reach("journal"), "a");
  const settings = ["hostname", "probe", "address", "10.0.0.1", "root", hub.locate("root")];
  const boot = new Boot({ hub, settings, journal });
  const failure = await boot.booted;
  boot.end({ losesPower: false });
  await boot.ended;
  closeSync(journal);
  return failure;
}

function findPowerLossLack(hub: Hub): string | undefined {
  if (!hub.isPrivileged) return "root, because only root can mount ext4 on a loop device";
  try {
    accessSync("/dev/loop-control", constants.W_OK);
  } catch {
    return "loop devices, and this machine has no /dev/loop-control";
  }
  return findMkfs() === undefined ? "mkfs.ext4 from the package e2fsprogs" : undefined;
}
