import Redis from "ioredis";

/** A client that never repeats a command by itself. */
export function connectRedis() {
  const options = { commandTimeout: 700, socketTimeout: 2_000, connectTimeout: 2_000 };
  const once = { enableOfflineQueue: false, autoResendUnfulfilledCommands: false };
  const reconnectOnError = ({ message }) => message.includes("READONLY");
  return new Redis({ host: "redis", ...options, ...once, reconnectOnError }).on("error", () => {});
}
