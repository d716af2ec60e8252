// The few fields of Ethernet, IPv4 (RFC 791), TCP (RFC 9293) and UDP (RFC 768) that the switch reads.
const ETHERNET_BYTES = 14;
const PROTOCOL = { tcp: 6, udp: 17 };
const TCP_HEADER_BYTES = 20;
const UDP_HEADER_BYTES = 8;
const OPTION = { end: 0, padding: 1, windowScale: 3 };
/** The flag "more fragments" and the offset of a fragment. */
const FRAGMENT_BITS = 0x3fff;
export const FLAG = { fin: 1, syn: 2, reset: 4, ack: 16 };

export interface TcpPacket {
  readonly protocol: "tcp";
  readonly sport: number;
  readonly dport: number;
  readonly seq: number;
  readonly ack: number;
  readonly flags: number;
  readonly window: number;
  /** Only a SYN has one. */
  readonly windowScale: number;
  /** Latin-1, one character for each byte. */
  readonly data: string;
}

export interface UdpPacket {
  readonly protocol: "udp";
  readonly sport: number;
  readonly dport: number;
  readonly data: string;
}

export function readAddresses(frame: Buffer): { readonly from: string; readonly to: string } {
  const header = frame.subarray(ETHERNET_BYTES);
  return { from: header.subarray(12, 16).join("."), to: header.subarray(16, 20).join(".") };
}

/** @returns `undefined` for any other packet, such as ICMP or a fragment. */
export function parsePacket(frame: Buffer): TcpPacket | UdpPacket | undefined {
  const { header, body } = splitPacket(frame);
  if ((header.readUInt16BE(6) & FRAGMENT_BITS) !== 0 || body.length < UDP_HEADER_BYTES) return undefined;
  const ports = { sport: body.readUInt16BE(0), dport: body.readUInt16BE(2) };
  if (header[9] === PROTOCOL.udp) return { protocol: "udp", ...ports, data: body.toString("latin1", UDP_HEADER_BYTES) };
  if (header[9] !== PROTOCOL.tcp || body.length < TCP_HEADER_BYTES) return undefined;
  const dataAt = (body.readUInt8(12) >> 4) * 4;
  const flags = body.readUInt8(13);
  return {
    protocol: "tcp",
    ...ports,
    seq: body.readUInt32BE(4),
    ack: body.readUInt32BE(8),
    flags,
    window: body.readUInt16BE(14),
    windowScale: flags & FLAG.syn ? findWindowScale(body.subarray(TCP_HEADER_BYTES, dataAt)) : 0,
    data: body.toString("latin1", dataAt),
  };
}

/** Turns a TCP frame into a RST of the same connection, at this sequence number. */
export function toReset(original: Buffer, seq: number): Buffer {
  const headerBytes = splitPacket(original).header.length;
  const frame = Buffer.from(original.subarray(0, ETHERNET_BYTES + headerBytes + TCP_HEADER_BYTES));
  frame.writeUInt16BE(headerBytes + TCP_HEADER_BYTES, ETHERNET_BYTES + 2);
  const { header, body } = splitPacket(frame);
  body.writeUInt32BE(seq >>> 0, 4);
  body.writeUInt8((TCP_HEADER_BYTES / 4) << 4, 12);
  body.writeUInt8(FLAG.reset | FLAG.ack, 13);
  header.writeUInt16BE(0, 10);
  header.writeUInt16BE(computeChecksum(header), 10);
  const pseudoHeader = [header.subarray(12, 20), Buffer.of(0, PROTOCOL.tcp, 0, TCP_HEADER_BYTES)];
  body.writeUInt16BE(0, 16);
  body.writeUInt16BE(computeChecksum(Buffer.concat([...pseudoHeader, body])), 16);
  return frame;
}

function splitPacket(frame: Buffer): { readonly header: Buffer; readonly body: Buffer } {
  const packet = frame.subarray(ETHERNET_BYTES);
  const headerBytes = (packet.readUInt8(0) & 15) * 4;
  return { header: packet.subarray(0, headerBytes), body: packet.subarray(headerBytes, packet.readUInt16BE(2)) };
}

function findWindowScale(options: Buffer): number {
  for (let at = 0; at + 2 < options.length && options[at] !== OPTION.end;) {
    if (options[at] === OPTION.windowScale) return options.readUInt8(at + 2);
    at += options[at] === OPTION.padding ? 1 : Math.max(2, options.readUInt8(at + 1));
  }
  return 0;
}

/** RFC 1071, for an even number of bytes. */
function computeChecksum(bytes: Buffer): number {
  let sum = 0;
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return sum ^ 0xffff;
}
