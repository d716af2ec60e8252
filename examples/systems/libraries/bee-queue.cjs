const Queue = require(process.env.PACKAGE);

const isWorker = process.argv[2] === "worker";
const log = (error) => console.log("error", error.message);
const queue = new Queue("mail", { redis: { host: "redis" }, isWorker, getEvents: false }).on("error", log);

if (isWorker) queue.process(async (job) => console.log("did job", job.id));
else setInterval(() => queue.createJob({}).save().catch(log), 2_000);
