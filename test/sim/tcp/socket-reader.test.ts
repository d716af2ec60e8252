import { describe, expect, it } from "vitest";
import { SocketReader, type SocketReaderOptions, type TcpConnection } from "../../../src/index.ts";
import { CLIENT, PORT, SERVER, TcpWorld, type Peer } from "./tcp-world.ts";

interface Setup {
  /** Acts at 50 ms, while the client is paused if `isLate`. */
  readonly server?: (peer: Peer) => void;
  readonly client?: (socket: TcpConnection, log: string[], reader: () => SocketReader) => object;
  readonly isLate?: boolean;
  readonly port?: number;
}

async function listEvents({ server, client, isLate, port = PORT }: Setup) {
  const log: string[] = [];
  const world = new TcpWorld();
  world.as(CLIENT, 10, ({ machine }) => {
    const socket = machine!.connect!(SERVER, port) as TcpConnection;
    const options: SocketReaderOptions = {
      onConnect: () => log.push("connect"),
      onData: (bytes) => log.push(bytes),
      onEnd: () => log.push("end"),
      onFailure: (errno) => log.push(errno),
      onDrain: () => log.push("drain"),
      ...client?.(socket, log, () => reader),
    };
    const reader: SocketReader = new SocketReader(socket, options);
  });
  world.as(SERVER, 50, () => server?.(world.served[0]!));
  if (isLate) world.at(40, () => world.cluster.pause(CLIENT)).at(500, () => world.cluster.resume(CLIENT));
  await world.run(5_000);
  return log;
}

const finish = ({ connection }: Peer) => {
  connection.write("abc");
  connection.close();
};
const abort = ({ connection }: Peer) => {
  connection.write("abc");
  connection.flush();
  connection.reset();
};

describe("a SocketReader", () => {
  it.each<[string, Setup, string[]]>([
    ["reports data before the end", { server: finish }, ["connect", "abc", "end"]],
    ["reports data before a failure", { server: abort, isLate: true }, ["connect", "abc", "ECONNRESET"]],
    ["reports a refused connection", { port: 81 }, ["ECONNREFUSED"]],
    [
      "counts a failure as the end by default",
      { server: abort, client: () => ({ onFailure: undefined }) },
      ["connect", "abc", "end"],
    ],
    [
      "reports a failure that waits behind several pieces",
      { server: abort, isLate: true, client: () => ({ bytesMax: 2 }) },
      ["connect", "ab", "c", "ECONNRESET"],
    ],
    [
      "reports a failure after the end",
      { server: finish, client: (socket, log) => ({ onEnd: () => log.push("end") && socket.write("more") }) },
      ["connect", "abc", "end", "EPIPE"],
    ],
    [
      "reports nothing after a close",
      { server: finish, client: (socket) => ({ onData: () => socket.close() }) },
      ["connect"],
    ],
    [
      "leaves the bytes to read() without onData",
      {
        server: finish,
        client: (_, log, reader) => ({
          onData: undefined,
          onReadable: () => log.push(`${reader().read(2)}|${reader().read(2)}|${reader().read(2)}`),
        }),
      },
      ["connect", "||", "ab|c|undefined", "end"],
    ],
    [
      "reports once that a full send buffer has space",
      {
        client: (socket, log, reader) => ({
          onConnect() {
            socket.write("x".repeat(1_000_000));
            log.push(`writable: ${socket.isWritable}`);
            reader().awaitDrain();
          },
        }),
      },
      ["writable: false", "drain"],
    ],
  ])("%s", async (_, setup, expected) => {
    expect(await listEvents(setup)).toEqual(expected);
  });
});
