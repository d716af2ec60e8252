import { LiteFSConfigError } from "../../ports/errors.ts";
import type { NodeEnv, Program, RunningProgram } from "../../ports/node.ts";
import type { IsolationReply, IsolationRequest } from "./protocol.ts";

/**
 * The program `isolation-device`: a switch on the management network that cuts a host off on request, whatever the
 * state of that host.
 *
 * Its state `isolates>HOST` = `yes` | `no` is the position of its switch; the simulated world cuts the host's links
 * accordingly. A request with an older epoch than any earlier one is refused, for every host, so a slow successor
 * cannot isolate the newer leader. A fenced host may ask for its own release, but no node may ask for another's.
 *
 * @throws {LiteFSConfigError} on a real machine, where it has no switch.
 */
export const isolationDevice: Program<Readonly<Record<string, never>>> = {
  name: "isolation-device",
  ambient: "refuse",
  start({ transport, observer, services }: NodeEnv): RunningProgram {
    if (services !== undefined)
      throw new LiteFSConfigError(
        "PROGRAM_CONFIG",
        "isolation-device moves the switches of a simulated world, and would not isolate any host here. Give the nodes themselves " +
          'services: { isolation: { redis: "redis1", cut: (host) => … } }.',
      );
    let lastEpoch = 0;
    transport.subscribe((from, message) => {
      if (message.type !== "isolation.request") return;
      const { id, action, target, epoch } = message as IsolationRequest;
      const isCurrent = action === "release" ? from === target : epoch >= lastEpoch;
      if (isCurrent) {
        if (epoch > lastEpoch) lastEpoch = epoch;
        observer.state(`isolates>${target}`, action === "isolate" ? "yes" : "no", { epoch });
      }
      const reply: IsolationReply = { type: "isolation.reply", id, isConfirmed: isCurrent };
      transport.send(from, reply);
    });
    return {};
  },
};
