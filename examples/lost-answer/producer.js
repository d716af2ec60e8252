import Redis from "ioredis";

// After a reconnect, ioredis sends unanswered commands again.
const redis = new Redis("redis://queue:6379").on("error", () => {});
for (const job of ["a", "b", "c"]) await redis.lpush("jobs", job);
await redis.quit();
