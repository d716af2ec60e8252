// A BullMQ worker sends a mail without an idempotency key. A job whose worker vanishes runs again.
const { Queue, Worker } = require("bullmq");
const { FIXED, call, connectRedis, serve } = require("./kit.js");

const connection = connectRedis({ maxRetriesPerRequest: null });
if (process.argv[2] === "worker") {
  const send = ({ data }) => call("POST", "http://mail/mails", data, FIXED ? { "idempotency-key": data.id } : {});
  new Worker("mails", send, { connection }).on("error", () => {});
} else {
  const queue = new Queue("mails", { connection }).on("error", () => {});
  serve({ "POST /signups": async ({ body }) => (await queue.add("welcome", body, { jobId: body.id }), [202]) });
}
