import { join } from "node:path";
import { Channel, type Reply, type Request } from "./channel.ts";
import { openEnd } from "./fifos.ts";
import { ForkServer, type ForkServerLaunch } from "./fork-server.ts";

export interface CoreLaunch extends Omit<ForkServerLaunch<Channel>, "fifos" | "openChannel"> {
  /** The real folder in which its two FIFOs are created. */
  readonly fifoFolder: string;
}

/** A fork server that speaks the protocol of native/core, as those of commands and of threaded servers do. */
export abstract class CoreForkServer extends ForkServer<Channel> {
  protected constructor({ fifoFolder, ...launch }: CoreLaunch) {
    const fifos = { requests: join(fifoFolder, "requests"), replies: join(fifoFolder, "replies") };
    const openChannel = (): Channel =>
      new Channel({ requests: openEnd(fifos.requests, "w"), replies: openEnd(fifos.replies, "r") });
    super({ ...launch, fifos, openChannel });
  }

  /** Sends requests, and blocks until the forked process waits or has ended. */
  exchange(requests: readonly Request[], onReply: (reply: Reply) => void): void {
    this.converse((channel) => channel.exchange(requests, onReply));
  }

  /**
   * Blocks until it is ready or has ended, which {@link isAlive} then shows.
   *
   * @returns the feature that the kernel of this machine refused, if that has ended it.
   */
  protected awaitStart(): string | undefined {
    let refusal: string | undefined;
    this.exchange([], ({ type, bytes }) => {
      if (type === "refused") refusal = bytes;
    });
    return refusal;
  }
}
