const { Queue, Worker } = require(process.env.PACKAGE);

const connection = { host: "redis" };
const log = (error) => console.log("error", error.message);

if (process.argv[2] === "worker") {
  new Worker("mail", async (job) => console.log("did job", job.id), { connection }).on("error", log);
} else {
  const queue = new Queue("mail", { connection }).on("error", log);
  setInterval(() => queue.add("welcome", {}, { delay: Number(process.env.DELAY_MS ?? 0) }).catch(log), 2_000);
}
