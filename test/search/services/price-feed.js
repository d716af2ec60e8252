// A mirror follows a feed over a WebSocket. After a reconnection it goes on from now, and not from the last event that it has.
const { WebSocket, WebSocketServer } = require("ws");
const { FIXED, connectRedis, serve } = require("./kit.js");

const redis = connectRedis({ maxRetriesPerRequest: null });

function feed() {
  const server = serve({ "POST /prices": async ({ body }) => (await redis.rpush("prices", body.id), [201]) });
  new WebSocketServer({ server }).on("connection", async (socket, { url }) => {
    socket.on("error", () => {});
    let next = url === "/" ? await redis.llen("prices") : Number(url.slice(1));
    while (socket.readyState === WebSocket.OPEN) {
      for (const id of await redis.lrange("prices", next, -1)) socket.send(JSON.stringify({ id, next: ++next }));
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
  });
}

async function mirror() {
  const socket = new WebSocket(`ws://api/${FIXED ? Number(await redis.get("cursor")) : ""}`);
  const beat = setInterval(() => socket.readyState === WebSocket.OPEN && socket.ping(), 5_000);
  socket.on("message", (data) => {
    const { id, next } = JSON.parse(data);
    redis
      .multi()
      .sadd("mirrored", id)
      .set("cursor", next)
      .exec()
      .catch(() => socket.terminate());
  });
  socket.on("error", () => {}).on("close", () => (clearInterval(beat), setTimeout(mirror, 200)));
}

if (process.argv[2] === "mirror") mirror();
else feed();
