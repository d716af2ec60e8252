// The messages of WebSocket. The decoder of HTTP hands a connection over at its upgrade. `frames.ts` then turns each direction into
// payloads, and `names.ts` gives those their names and bodies.
import type { MessageReader, StreamMessage, Upgrade } from "../../../trace/calls/message.ts";
import type { Decoder } from "../../../trace/decoder.ts";
import { FrameParser, type Payload } from "./frames.ts";
import { nameBinary, nameEnginePacket, nameText } from "../../../trace/calls/message-names.ts";

export const webSocketDecoder: Decoder = {
  protocol: "websocket",
  describe: () => undefined,
  readUpgrade: (upgrade) => (upgrade.protocol === "websocket" ? createReader(upgrade) : undefined),
};

function createReader({ target, headers }: Upgrade): MessageReader {
  const mayCompress = /\bpermessage-deflate\b/.test(headers["sec-websocket-extensions"] ?? "");
  const parsers = {
    client: new FrameParser({ isMasked: true, mayCompress }),
    server: new FrameParser({ isMasked: false, mayCompress }),
  };
  const readText = /[?&]EIO=\d/.test(target) ? nameEnginePacket : nameText;
  return {
    read: (data, sender) =>
      parsers[sender].push(data).map((payload) => ({ ...toMessage(payload, readText), offset: payload.offset })),
  };
}

function toMessage(payload: Payload, readText: (text: string) => StreamMessage): StreamMessage {
  if (payload.type === "opaque") return { name: "opaque", body: { length: payload.length, reason: payload.reason } };
  const { type, bytes } = payload;
  switch (type) {
    case "text":
      return readText(bytes.toString());
    case "binary":
      return nameBinary(bytes);
    case "close":
      if (bytes.length < 2) return { name: type };
      return { name: type, body: { code: bytes.readUInt16BE(0), reason: bytes.toString("utf8", 2) } };
    case "ping":
    case "pong":
      return { name: type, isHeartbeat: true };
  }
}
