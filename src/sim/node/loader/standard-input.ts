import { PassThrough } from "node:stream";
import type { StandardStreams } from "../../../ports/streams.ts";
import type { NodeProcess } from "../api/node-process.ts";

/** Creates a `process.stdin` that is a pipe from `streams`. As in Node.js, it keeps the process alive only while the program listens. */
export function openStandardInput(node: NodeProcess, streams: StandardStreams): PassThrough {
  const input = Object.assign(new PassThrough(), { fd: 0 });
  node.loop.add({
    get keepsLoopAlive() {
      return !input.destroyed && (input.readableFlowing === true || input.listenerCount("readable") > 0);
    },
  });
  streams.connectInput((text) => {
    if (input.writable) input.write(text);
  });
  return input;
}
