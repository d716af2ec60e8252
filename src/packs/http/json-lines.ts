// Lines of JSON on a TCP connection, the commonest home-made protocol. They get their names as the messages of WebSocket do.
import { nameText } from "../../trace/calls/message-names.ts";
import type { MessageReader, Side, StreamMessage } from "../../trace/calls/message.ts";
import type { Decoder } from "../../trace/decoder.ts";

/** A longer line is not kept until its end. */
const LINE_MAX = 4 << 20;

export const jsonLinesDecoder: Decoder = {
  protocol: "json-lines",
  describe: () => undefined,
  // JSON without line breaks is another protocol.
  readMessages: (opening) =>
    /^(\{.*\}|\[.*\])\r?\n/.test(opening) && /^(\{\s*"|\[["{\d])/.test(opening) ? createReader() : undefined,
};

function createReader(): MessageReader {
  const rests: Record<Side, string> = { client: "", server: "" };
  return {
    read(data, sender) {
      const messages: StreamMessage[] = [];
      let start = 0;
      for (let end = data.indexOf("\n"); end >= 0; end = data.indexOf("\n", (start = end + 1))) {
        const line = (rests[sender] + data.slice(start, end)).trim();
        rests[sender] = "";
        if (line !== "") messages.push({ ...nameText(Buffer.from(line, "latin1").toString()), offset: start });
      }
      if (rests[sender].length < LINE_MAX) rests[sender] += data.slice(start);
      return messages;
    },
  };
}
