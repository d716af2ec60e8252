// The keys of a node that say how its container is stopped, and on what it is built.
import { posix } from "node:path";
import { findSignal } from "../../../hosts/command/signals.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { isProcess, type NodeDraft } from "../stack-draft.ts";
import type { ContainerImage } from "./dockerfile.ts";

export function describeContainer(service: Service, image: ContainerImage): Pick<NodeDraft, "stopSignal" | "images"> {
  const signal = service.stop_signal || image.stopSignal;
  const isUsual = signal === undefined || findSignal(signal) === findSignal("SIGTERM");
  return { stopSignal: isUsual ? undefined : signal, images: [image.base, ...(image.builders ?? [])] };
}

/** The simulated Node.js always gets SIGTERM, and has no shell before it. Whether a node runs there is known only after its first start. */
export function listStopGaps(nodes: readonly NodeDraft[]): string[] {
  return nodes
    .filter(isProcess)
    .flatMap(({ name, real, run = "", stopSignal, isBehindShell }) => [
      ...(stopSignal !== undefined && real === undefined
        ? [
            `${name}: its container is stopped with ${stopSignal}, but a node with run gets SIGTERM. A command takes config.stopSignal.`,
          ]
        : []),
      ...(isBehindShell === true
        ? [
            `${name}: a shell starts ${posix.basename(run)} without exec, and may pass no stop signal on. Here the program gets that signal, so a deployment may cost more than it shows.`,
          ]
        : []),
    ]);
}
