const { Scheduler } = require(process.env.PACKAGE);

// Later versions call the master a leader.
const times = { timeout: 1_000, masterLockTimeout: 5, leaderLockTimeout: 5 };
const scheduler = new Scheduler({ connection: { host: "redis", port: 6379 }, ...times });
scheduler.on("error", (error) => console.log("error", error.message));
scheduler.on("poll", () => console.log("polls as the leader"));
void scheduler.connect().then(() => scheduler.start());
