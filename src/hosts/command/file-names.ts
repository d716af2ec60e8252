// The files of a guest as steps, records and faults name them.
import { DISK_MARK } from "../node-disk.ts";
import { DATA_FOLDER } from "./root-files.ts";

/** The machine's own files, memory, ids of processes, logs, and the caches of Java and Python. */
const NO_STATE =
  /^\/(?:shm|run|proc|sys|dev|var\/log)\/|^\/etc\/(?:hosts|hostname|resolv\.conf|passwd|group|nsswitch\.conf|machine-id)$|^\/tmp\/hsperfdata_|\/__pycache__\/|\.pid$/;

/** False for a path of the guest at which no program keeps its state. */
export function isState(path: string): boolean {
  return !NO_STATE.test(path);
}

/** The name starts at the guest's data folder, or else at its root. Those two have the name of the mark. */
export function nameOnDisk(path: string): string {
  const name = path.startsWith(`${DATA_FOLDER}/`) ? path.slice(DATA_FOLDER.length + 1) : path.slice(1);
  return name === "" || path === DATA_FOLDER ? DISK_MARK : name;
}
