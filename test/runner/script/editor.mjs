// An editor that sends an edit every 300 ms, and reconnects. With SERVER, the server that acknowledges each.
import WebSocket, { WebSocketServer } from "ws";

const ignore = () => undefined;
let socket;
function connect() {
  socket = new WebSocket("ws://server:8080").on("error", ({ code }) => console.error(`failed: ${code}`));
  socket.on("open", () => console.log("connected")).on("close", () => setTimeout(connect, 100));
}

if (process.env.SERVER) {
  new WebSocketServer({ port: 8080 }).on("connection", (peer) =>
    peer.on("error", ignore).on("message", (data) => {
      const { id } = JSON.parse(data);
      console.log(`stored ${id}`);
      peer.send(JSON.stringify({ type: "ack", id }));
    }),
  );
} else {
  let edits = 0;
  connect();
  setInterval(() => {
    if (socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify({ type: "edit", id: ++edits }));
  }, 300);
}
