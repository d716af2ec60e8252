import { AsyncLocalStorage } from "node:async_hooks";
import { once } from "node:events";
import { connect, type NetConnectOpts, type ServerOpts, Socket } from "node:net";
import type { Server } from "node:net";
import type { Endpoint } from "./endpoint.ts";

/** Two endpoints that are written for Node.js alone. */
export interface Dialogue {
  readonly options?: ServerOpts;
  /** Takes each connection; without it everything is read. */
  readonly serve?: (socket: Socket, log: Endpoint, server: Server) => void;
  /** Is over when the client has nothing more to do; then the server closes. */
  readonly play: (to: Target, log: Endpoint, options: PlayOptions) => Promise<unknown>;
}

export interface Target {
  readonly host: string;
  readonly port: number;
}

/** Where a server of the test's own has listened, and has closed. */
export interface PlayOptions {
  readonly closedPort: number;
}

/** A client that is connected, and noted. */
function open(to: Target, log: Endpoint, options: Partial<NetConnectOpts> = {}): Socket {
  return log.watch(connect({ ...to, ...options }));
}

/** Once a socket is closed. */
function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    if (socket.closed) resolve();
    else
      socket.once("close", () => {
        resolve();
      });
  });
}

export function wait(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}

const echo: Dialogue["serve"] = (socket, log) => {
  log.watch(socket, false);
  socket.pipe(socket);
};
const context = new AsyncLocalStorage();
/** More than any system keeps for a reader that is slow. */
const BIG = Buffer.alloc(16_000_000, "x");

export const DIALOGUES: Readonly<Record<string, Dialogue>> = {
  "an echo": {
    serve: echo,
    async play(to, log) {
      const socket = open(to, log);
      socket.write("hello");
      await once(socket, "data");
      socket.end(" again");
      await closed(socket);
    },
  },
  "the client ends first, and reads on": {
    options: { allowHalfOpen: true },
    serve(socket, log) {
      log.watch(socket);
      socket.on("end", () => socket.end("all that I have to say"));
    },
    async play(to, log) {
      const socket = open(to, log, { allowHalfOpen: true });
      socket.end("a question");
      await closed(socket);
    },
  },
  "the server ends first, and reads on": {
    options: { allowHalfOpen: true },
    serve(socket, log) {
      log.watch(socket);
      socket.end("welcome");
    },
    async play(to, log) {
      const socket = open(to, log, { allowHalfOpen: true });
      await once(socket, "end");
      log.note(`writable ${String(socket.writable)}, ${socket.readyState}`);
      socket.write("thanks");
      socket.end();
      await closed(socket);
    },
  },
  "the server ends, and the client is not half open": {
    serve(socket, log) {
      log.watch(socket);
      socket.end("good bye");
    },
    async play(to, log) {
      await closed(open(to, log));
    },
  },
  "the server resets": {
    serve(socket, log) {
      log.watch(socket);
      socket.once("data", () => socket.resetAndDestroy());
    },
    async play(to, log) {
      const socket = open(to, log);
      socket.write("hello");
      await closed(socket);
    },
  },
  "the client resets": {
    serve(socket, log) {
      log.watch(socket);
      socket.write("welcome");
    },
    async play(to, log) {
      const socket = open(to, log);
      await once(socket, "data");
      socket.resetAndDestroy();
      await closed(socket);
    },
  },
  "the client resets while it connects": {
    serve(socket, log) {
      log.watch(socket);
    },
    async play(to, log) {
      const socket = open(to, log);
      socket.resetAndDestroy();
      await closed(socket);
    },
  },
  "nobody listens": {
    async play(to, log, { closedPort }) {
      await closed(open({ ...to, port: closedPort }, log));
    },
  },
  "a big write to a slow reader": {
    serve(socket, log) {
      log.watch(socket);
      socket.on("data", () => {
        socket.pause();
        setTimeout(() => socket.resume(), 1);
      });
    },
    async play(to, log) {
      const socket = open(to, log);
      log.note(`write ${String(socket.write(BIG))}`);
      await once(socket, "drain");
      socket.end();
      await closed(socket);
    },
  },
  "writes as long as there is room": {
    serve(socket, log) {
      log.watch(socket);
    },
    async play(to, log) {
      const socket = open(to, log);
      await once(socket, "connect");
      // More than a stream keeps for itself, so that it says each time that it is full.
      for (let i = 0; i < 40; i++) if (!socket.write(BIG.subarray(0, 100_000))) await once(socket, "drain");
      socket.end();
      await closed(socket);
      log.note(`${String(socket.bytesWritten)} written, ${String(socket.bytesRead)} read`);
    },
  },
  "a client that pauses": {
    serve(socket, log) {
      log.watch(socket);
      socket.end("x".repeat(200_000));
    },
    async play(to, log) {
      const socket = open(to, log);
      socket.pause();
      await wait(50);
      log.note(`paused ${String(socket.isPaused())}`);
      socket.resume();
      await closed(socket);
    },
  },
  "a silence that is too long": {
    serve(socket, log) {
      log.watch(socket);
    },
    async play(to, log) {
      const socket = open(to, log);
      socket.setTimeout(60, () => socket.end("I have waited"));
      log.note(`timeout ${String(socket.timeout)}`);
      await closed(socket);
    },
  },
  "a timeout that talk puts off": {
    serve: echo,
    async play(to, log) {
      const socket = open(to, log);
      socket.setTimeout(300);
      for (let i = 0; i < 5; i++) {
        socket.write("still here");
        await wait(100);
      }
      socket.setTimeout(0);
      await wait(400);
      socket.end();
      await closed(socket);
    },
  },
  "a write after its own end": {
    serve(socket, log) {
      log.watch(socket);
    },
    async play(to, log) {
      const socket = open(to, log);
      await once(socket, "connect");
      socket.end("last words");
      socket.write("one more");
      await closed(socket);
    },
  },
  "a write after the other's end": {
    serve(socket, log) {
      log.watch(socket);
      socket.end();
    },
    async play(to, log) {
      const socket = open(to, log);
      socket.on("end", () => {
        socket.write("too late", (error) => {
          log.note(`written ${String(error?.message)}`);
        });
      });
      await closed(socket);
    },
  },
  "writes to one who is gone": {
    serve(socket, log) {
      log.watch(socket);
      socket.destroy();
    },
    async play(to, log) {
      const socket = open(to, log, { allowHalfOpen: true });
      await once(socket, "end");
      socket.write("anybody there?");
      await wait(50);
      socket.write("hello?");
      await closed(socket);
    },
  },
  "one socket connects twice": {
    serve: echo,
    async play(to, log) {
      const socket = open(to, log);
      socket.end("first");
      await closed(socket);
      socket.connect(to);
      socket.end("second");
      await closed(socket);
    },
  },
  "a socket that is made first, and connected later": {
    serve: echo,
    async play(to, log) {
      const socket = log.watch(new Socket());
      log.note(`pending ${String(socket.pending)}, ${socket.readyState}`);
      socket.setTimeout(5_000);
      socket.setNoDelay(true).setKeepAlive(true, 1_000);
      socket.connect(to.port, to.host, () => {
        log.note("called back");
      });
      log.note(`connecting ${String(socket.connecting)}, ${socket.readyState}`);
      await once(socket, "ready");
      socket.end("hello");
      await closed(socket);
    },
  },
  "many small writes": {
    serve: echo,
    async play(to, log) {
      const socket = open(to, log);
      for (let i = 0; i < 1_000; i++) socket.write(`line ${String(i)} of a thousand, with ümlauts\n`);
      socket.end();
      await closed(socket);
    },
  },
  "a server that closes while a connection is open": {
    serve(socket, log, server) {
      log.watch(socket);
      server.close((error) => {
        log.note(`closed ${String(error)}`);
      });
      log.note(`listening ${String(server.listening)}, address ${String(server.address() === null)}`);
      server.getConnections((error, count) => {
        log.note(`${String(error)}, ${String(count)} open`);
      });
      socket.on("data", () => socket.end());
    },
    async play(to, log) {
      const socket = open(to, log);
      await wait(50);
      await closed(open(to, log));
      socket.write("I am done");
      await closed(socket);
    },
  },
  "destroyed while it connects": {
    serve(socket, log) {
      log.watch(socket);
    },
    async play(to, log) {
      const socket = open(to, log);
      socket.write("never sent", (error) => {
        log.note(String(error?.message));
      });
      socket.destroy();
      await closed(socket);
    },
  },
  "destroyed with an error of its own": {
    serve(socket, log) {
      log.watch(socket);
    },
    async play(to, log) {
      const socket = open(to, log);
      await once(socket, "connect");
      socket.destroy(new Error("enough"));
      await closed(socket);
    },
  },
  "destroyed with bytes that nobody read": {
    serve(socket, log) {
      log.watch(socket);
      socket.write("x".repeat(100));
    },
    async play(to, log) {
      const socket = log.watch(connect(to), false);
      socket.pause();
      await wait(50);
      socket.destroy();
      await closed(socket);
    },
  },
  "destroyed soon, with bytes on their way": {
    serve(socket, log) {
      log.watch(socket);
    },
    async play(to, log) {
      const socket = open(to, log);
      socket.write(BIG.subarray(0, 1_000_000));
      socket.destroySoon();
      await closed(socket);
    },
  },
  "aborted by a signal": {
    serve(socket, log) {
      log.watch(socket);
    },
    async play(to, log) {
      const controller = new AbortController();
      const socket = open(to, log, { signal: controller.signal });
      await once(socket, "connect");
      controller.abort();
      await closed(socket);
    },
  },
  "more connections than the server wants": {
    serve(socket, log, server) {
      log.watch(socket);
      server.maxConnections = 1;
      server.on("drop", (facts) => {
        log.note(`dropped ${String(facts?.remoteFamily)}`);
      });
    },
    async play(to, log) {
      const first = open(to, log);
      await once(first, "connect");
      await closed(open(to, log));
      first.end();
      await closed(first);
    },
  },
  "a server that takes them paused": {
    options: { pauseOnConnect: true },
    serve(socket, log) {
      log.watch(socket);
      log.note(`paused ${String(socket.isPaused())}`);
      setTimeout(() => socket.resume(), 20);
    },
    async play(to, log) {
      const socket = open(to, log);
      socket.end("wait for me");
      await closed(socket);
    },
  },
  "contexts that go with what they began": {
    serve(socket, log) {
      socket.on("data", (data) => {
        log.note(`data in ${String(context.getStore())}`);
        context.run("answer", () => {
          socket.end(data, () => {
            log.note(`ended in ${String(context.getStore())}`);
          });
        });
      });
    },
    async play(to, log) {
      const socket = context.run("question", () => connect(to));
      for (const event of ["connect", "data", "end", "close"])
        socket.on(event, () => {
          log.note(`${event} in ${String(context.getStore())}`);
        });
      socket.write("hello");
      await closed(socket);
    },
  },
  "a reader with a buffer of its own": {
    serve(socket, log) {
      log.watch(socket);
      socket.end("x".repeat(1_000));
    },
    async play(to, log) {
      const onread = {
        buffer: Buffer.alloc(64),
        callback: (count: number, buffer: Uint8Array) => {
          log.data(buffer.subarray(0, count));
          return true;
        },
      };
      const socket = log.watch(connect({ ...to, onread }), false);
      await closed(socket);
    },
  },
};
