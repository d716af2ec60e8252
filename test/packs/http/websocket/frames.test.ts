import { createRequire } from "node:module";
import type { Writable } from "node:stream";
import { constants, deflateRawSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createCatalog } from "../../../../src/catalog/catalog.ts";
import { FrameParser, MESSAGE_BYTES_MAX } from "../../../../src/packs/http/websocket/frames.ts";
import { Conversation } from "../../../../src/trace/calls/conversation.ts";
import { describeMessage } from "../../../../src/trace/calls/message.ts";

interface Deflate {
  accept(offers: object[]): void;
  cleanup(): void;
}
interface SendOptions {
  readonly binary: boolean;
  readonly compress: boolean;
  readonly fin: boolean;
  readonly mask: boolean;
}
const { Sender, Receiver, PerMessageDeflate } = createRequire(import.meta.url)("ws") as {
  Sender: {
    new (
      socket: object,
      extensions: object,
    ): {
      send(data: Buffer, options: SendOptions, done: () => void): void;
      ping(data: Buffer, mask: boolean, done: () => void): void;
    };
    frame(data: Buffer, options: object): Buffer[];
  };
  Receiver: new (options: object) => Writable;
  PerMessageDeflate: new (options: object) => Deflate;
};

function createExtensions(isServer: boolean, offer: object = {}): { "permessage-deflate": Deflate } {
  const deflate = new PerMessageDeflate({ threshold: 0, isServer });
  deflate.accept([{ ...offer }]);
  return { "permessage-deflate": deflate };
}

// Repeated words make a compressed message refer to earlier ones.
const words = fc.array(fc.constantFrom("marmalade ", "toast ", "é€😀", '{"type":'), { maxLength: 40 });
const content = fc.oneof(
  { weight: 6, arbitrary: words.map((all) => ({ binary: false, bytes: Buffer.from(all.join("")) })) },
  { weight: 3, arbitrary: fc.uint8Array().map((all) => ({ binary: true, bytes: Buffer.from(all) })) },
  fc.constantFrom(125, 126, 65_535, 65_536).map((length) => ({ binary: false, bytes: Buffer.alloc(length, "ab") })),
);
const points = fc.array(fc.nat(), { maxLength: 12 });
const sending = fc.record({
  isClient: fc.boolean(),
  hasTakeover: fc.boolean(),
  messages: fc.array(
    fc.record({ content, compress: fc.boolean(), hasPings: fc.boolean(), cuts: fc.array(fc.nat(), { maxLength: 2 }) }),
    { minLength: 1, maxLength: 5 },
  ),
});
type Sending = typeof sending extends fc.Arbitrary<infer Value> ? Value : never;

function cut(bytes: Buffer, at: readonly number[]): Buffer[] {
  const edges = [0, ...at.map((point) => point % (bytes.length + 1)).sort((a, b) => a - b), bytes.length];
  return edges.slice(1).map((end, i) => bytes.subarray(edges[i], end));
}

async function sendWithWs({ isClient, hasTakeover, messages }: Sending): Promise<Buffer> {
  const written: Buffer[] = [];
  const write = (chunk: Buffer, done?: () => void): void => {
    written.push(Buffer.from(chunk));
    done?.();
  };
  const offer = hasTakeover ? {} : { server_no_context_takeover: [true], client_no_context_takeover: [true] };
  const extensions = createExtensions(!isClient, offer);
  const sender = new Sender({ write, cork: () => undefined, uncork: () => undefined }, extensions);
  for (const {
    content: { binary, bytes },
    compress,
    hasPings,
    cuts,
  } of messages) {
    const fragments = cut(bytes, cuts);
    for (const [i, fragment] of fragments.entries()) {
      const options = { binary, compress, fin: i === fragments.length - 1, mask: isClient };
      await new Promise<void>((done) => sender.send(Buffer.from(fragment), options, done));
      if (hasPings) await new Promise<void>((done) => sender.ping(Buffer.from("hi"), isClient, done));
    }
  }
  extensions["permessage-deflate"].cleanup();
  return Buffer.concat(written);
}

/** The messages up to the first error, each as its type and its bytes. */
async function readWithWs(stream: Buffer, isFromClient: boolean): Promise<string[]> {
  const read: string[] = [];
  const extensions = createExtensions(isFromClient);
  const receiver = new Receiver({ isServer: isFromClient, extensions, skipUTF8Validation: true });
  const add = (type: string, data: Buffer): number => read.push(`${type} ${data.toString("latin1")}`);
  receiver.on("message", (data: Buffer, isBinary: boolean) => add(isBinary ? "binary" : "text", data));
  for (const type of ["ping", "pong"]) receiver.on(type, (data: Buffer) => add(type, data));
  await new Promise((done) => receiver.on("error", done).on("conclude", done).write(Buffer.from(stream), done));
  extensions["permessage-deflate"].cleanup();
  return read;
}

function read(pieces: readonly Buffer[], isMasked: boolean): string[] {
  const parser = new FrameParser({ isMasked, mayCompress: true });
  return pieces
    .flatMap((piece) => parser.push(piece.toString("latin1")))
    .map((one) => (one.type === "opaque" ? `opaque: ${one.reason}` : `${one.type} ${one.bytes.toString("latin1")}`));
}

const frame = (data: Buffer | string, options: object = {}): Buffer =>
  Buffer.concat(Sender.frame(Buffer.from(data), { fin: true, opcode: 1, ...options }));

describe("frames of WebSocket", () => {
  it("give the messages that ws reads, wherever the stream is split", async () => {
    const property = fc.property(sending, points, async (sent, at) => {
      const stream = await sendWithWs(sent);
      const expected = await readWithWs(stream, sent.isClient);
      expect(expected.filter((one) => !one.startsWith("ping"))).toHaveLength(sent.messages.length);
      expect(read(cut(stream, at), sent.isClient)).toEqual(expected);
    });
    await fc.assert(property);
  });

  it("give at least the messages that ws reads from a damaged stream, and never throw", async () => {
    const property = fc.property(sending, points, fc.nat(), fc.nat(7), async (sent, at, place, bit) => {
      const stream = await sendWithWs(sent);
      const intact = await readWithWs(stream, sent.isClient);
      stream[place % Math.min(stream.length, 200)]! ^= 1 << bit;
      const expected = await readWithWs(stream, sent.isClient);
      const got = read(cut(stream, at), sent.isClient).slice(0, expected.length);
      // Damage can leave the decompressor of ws inside a block, which garbles later messages. Ours may read those as they were sent.
      const isRecovered = (i: number) =>
        i > 0 && got[i] === intact[i] && got.slice(0, i).join() !== intact.slice(0, i).join();
      // Damage can also mark a block as final. ws drops the rest of that message, although RFC 7692 §7.2.1 lets it go on.
      const isCutShort = (i: number) => got[i] === intact[i] && intact[i]?.startsWith(expected[i]!) === true;
      expect(got).toEqual(expected.map((one, i) => (isRecovered(i) || isCutShort(i) ? intact[i] : one)));
    });
    await fc.assert(property);
  });

  it("are opaque from an invalid frame on", () => {
    const reason = "opaque: a frame has the unknown opcode 3";
    expect(read([frame("a"), frame("b", { opcode: 3 }), frame("c")], false)).toEqual(["text a", reason, reason]);
  });

  it("skip a message over the limit, also one that only inflates to that size", () => {
    const huge = Buffer.alloc(MESSAGE_BYTES_MAX + 1);
    const deflated = deflateRawSync(huge, { finishFlush: constants.Z_SYNC_FLUSH }).subarray(0, -4);
    const tooLong = "opaque: the message has more than 1048576 bytes";
    const frames = [frame(huge), frame("a"), frame(deflated, { rsv1: true }), frame("b")];
    expect(read(frames, false)).toEqual([tooLong, "text a", tooLong, "text b"]);
  });
});

describe("the name of a message", () => {
  function describeAfterUpgrade(target: string, data: string | Buffer): string[] {
    const conversation = new Conversation(createCatalog().decoders, 80, { readsMessages: true });
    conversation.readRequests(`GET ${target} HTTP/1.1\r\n\r\n`);
    const sent = frame(data, { opcode: typeof data === "string" ? 1 : 2 }).toString("latin1");
    conversation.readAnswers(`HTTP/1.1 101 Go\r\nUpgrade: WebSocket\r\n\r\n${sent}`);
    return conversation.takeMessages()?.messages.map(describeMessage) ?? [];
  }

  it.each([
    ['{"payload":{"type":"inner"},"type":"edit"}', 'edit {"payload":{"type":"inner"}}'],
    ['{"op":2}', 'op=2 {"op":2}'],
    ['{"jsonrpc":"2.0","id":1,"result":3}', 'result {"jsonrpc":"2.0","id":1,"result":3}'],
    ['{"msg":"two words"}', 'msg {"msg":"two words"}'],
    ['["EVENT",7]', 'EVENT ["EVENT",7]'],
    ["JOIN room 7", "JOIN room 7"],
    [Buffer.from([2, 65]), 'binary 0x02 {"length":2,"text":"·A"}'],
    [`${"[".repeat(9_000)}${"]".repeat(9_000)}`, `text ${"[".repeat(200)}`],
  ])("follows from its content: %#", (data, expected) => {
    expect(describeAfterUpgrade("/", data)).toEqual([expected]);
  });

  it.each([
    ['42["chat message","hi"]', 'chat message {"args":["hi"]}'],
    ['451-/admin,12["file",{}]', 'file {"args":[{}],"id":12,"namespace":"/admin","attachments":1}'],
    ['4312["ok"]', 'ack {"args":["ok"],"id":12}'],
    ['40{"sid":"a"}', 'connect {"data":{"sid":"a"}}'],
    ["2", "ping"],
    ["4hello there", "hello there"],
  ])("is the event or the packet of Socket.IO: %s", (data, expected) => {
    expect(describeAfterUpgrade("/socket.io/?EIO=4&transport=websocket", data)).toEqual([expected]);
  });
});

it("reads on after a final block of DEFLATE, with its window", () => {
  const second = deflateRawSync("Hello again", {
    dictionary: Buffer.from("Hello, "),
    finishFlush: constants.Z_SYNC_FLUSH,
  });
  const payload = Buffer.concat([deflateRawSync("Hello, "), second.subarray(0, -4)]);
  const data = Buffer.concat([Buffer.from([0xc1, payload.length]), payload]).toString("latin1");
  expect(new FrameParser({ isMasked: false, mayCompress: true }).push(data)).toEqual([
    { type: "text", offset: 0, bytes: Buffer.from("Hello, Hello again") },
  ]);
});
