const Queue = require(process.env.PACKAGE);

const log = (error) => console.log("error", error.message);
const queue = new Queue("mail", "redis://redis:6379").on("error", log);

if (process.argv[2] === "worker") void queue.process(async (job) => console.log("did job", job.id));
else setInterval(() => queue.add({}).catch(log), 2_000);
