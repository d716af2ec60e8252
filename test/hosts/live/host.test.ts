// The parts of the live host that need no real process.
import { describe, expect, it } from "vitest";
import { FLAG, parsePacket, readAddresses, toReset } from "../../../src/hosts/live/frames.ts";
import { RealTimePacer } from "../../../src/hosts/live/pacer.ts";
import { Decoder, encode, readMachineMicros, type JournalEntry } from "../../../src/hosts/live/protocol.ts";
import { Kernel } from "../../../src/sim/kernel/kernel.ts";
import { TraceWriter } from "../../../src/trace/trace-writer.ts";

/** From 10.0.0.1:40000 to 10.0.0.2:80, with the sequence number 1,000. */
function createFrame({ flags, options = "", data = "" }: { flags: number; options?: string; data?: string }): Buffer {
  const tcp = Buffer.from(
    `9c400050000003e8000007d0${(5 + options.length / 8).toString(16)}000ffff00000000${options}`,
    "hex",
  );
  tcp[13] = flags;
  const ip = Buffer.from("450000000000400040060000" + "0a000001" + "0a000002", "hex");
  ip.writeUInt16BE(ip.length + tcp.length + data.length, 2);
  return Buffer.concat([Buffer.alloc(14), ip, tcp, Buffer.from(data, "latin1")]);
}

/** A block with a right checksum adds up to a multiple of 0xffff (RFC 1071). */
function sumWords(bytes: Buffer): number {
  return Array.from({ length: bytes.length / 2 }, (_, i) => bytes.readUInt16BE(2 * i)).reduce(
    (sum, word) => sum + word,
  );
}

describe("a frame", () => {
  it("has its addresses, ports and data, without the padding of Ethernet", () => {
    const frame = Buffer.concat([createFrame({ flags: FLAG.ack, data: "h\xe9" }), Buffer.alloc(4)]);
    expect(readAddresses(frame)).toEqual({ from: "10.0.0.1", to: "10.0.0.2" });
    expect(parsePacket(frame)).toMatchObject({ sport: 40_000, dport: 80, seq: 1_000, ack: 2_000, data: "h\xe9" });
  });

  it("has the window scale that a SYN offers after other options", () => {
    expect(parsePacket(createFrame({ flags: FLAG.syn, options: "020405b401030307" }))).toMatchObject({
      windowScale: 7,
    });
  });

  it("is not read if it is a fragment", () => {
    const frame = createFrame({ flags: FLAG.ack });
    frame.writeUInt16BE(0x2000, 20);
    expect(parsePacket(frame)).toBeUndefined();
  });

  it("becomes a reset without data, and with right checksums", () => {
    const reset = toReset(createFrame({ flags: FLAG.ack, options: "01010101", data: "late" }), 2 ** 32 + 5);
    expect(parsePacket(reset)).toMatchObject({ flags: FLAG.reset | FLAG.ack, seq: 5, data: "" });
    expect(sumWords(reset.subarray(14, 34)) % 0xffff).toBe(0);
    expect((sumWords(reset.subarray(26)) + 6 + 20) % 0xffff).toBe(0);
  });
});

it("reads entries of the journal that arrive byte by byte", () => {
  const entries: JournalEntry[] = [
    [0, 1, { type: "returned", call: 1, value: new Set([1n]) }],
    [1, 2, { type: "prepared" }],
  ];
  const decoder = new Decoder<JournalEntry>();
  expect([...Buffer.concat(entries.map(encode))].flatMap((byte) => decoder.add(Uint8Array.of(byte)))).toEqual(entries);
});

describe("a paced kernel", () => {
  function create(collect: () => void = () => undefined) {
    const pacer = new RealTimePacer({ prepare: () => Promise.resolve(), collect });
    const kernel = new Kernel({ trace: new TraceWriter({ keep: false }), pacer });
    const handler = kernel.register((_a, _b, work) => (work as () => void)());
    return { pacer, kernel, at: (time: number, work: () => void) => kernel.schedule(time, handler, 0, 0, work) };
  }

  function computeFor(durationUs: number): void {
    for (const end = readMachineMicros() + durationUs; readMachineMicros() < end;);
  }

  it("gives a late event the time at which it runs, after what processes did meanwhile, and notes the stall", async () => {
    const events: (readonly [string, number])[] = [];
    let processUs: number | undefined;
    const { pacer, kernel, at } = create(() => {
      if (processUs !== undefined) pacer.replay(processUs, () => events.push(["process", kernel.now]));
      processUs = undefined;
    });
    at(0, () => {
      at(kernel.now + 1_000, () => {
        events.push(["fault", kernel.now]);
        kernel.stop();
      });
      computeFor(10_000);
      processUs = readMachineMicros();
      computeFor(50_000);
    });

    await kernel.run(60_000_000);

    expect(events.map(([name]) => name)).toEqual(["process", "fault"]);
    expect(events[0]![1]).toBeGreaterThanOrEqual(10_000);
    expect(events[1]![1] - events[0]![1]).toBeGreaterThanOrEqual(50_000);
    expect(pacer.stalls.at(-1)?.until).toBe(events[1]![1]);
  });

  it("keeps the order of events of one time, runs none after the end, and ends no sooner than the real clock", async () => {
    const { kernel, at } = create();
    const order: string[] = [];
    for (const [time, name] of [
      [2_000, "b"],
      [1_000, "a"],
      [2_000, "c"],
      [60_000_000, "never"],
    ] as const)
      at(time, () => order.push(name));
    const startUs = readMachineMicros();

    await kernel.run(10_000);

    expect(order).toEqual(["a", "b", "c"]);
    expect(kernel.now).toBe(10_000);
    expect(readMachineMicros() - startUs).toBeGreaterThanOrEqual(10_000);
  });
});
