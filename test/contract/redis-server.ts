import { spawn, type ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reservePort } from "../ports.mjs";
import { findOldRedisEnv } from "./old-redis.ts";

/** What the tests call a Redis: `REDIS_SERVER=valkey-server` runs them on another one. */
const PROGRAM = process.env["REDIS_SERVER"] ?? "redis-server";

/** A real redis-server on a free loopback port, without persistence but where it is asked for: the process of one test. */
export class RedisServer {
  readonly port: number;
  readonly #args: readonly string[];
  /** Where a cluster keeps who has which slots. */
  readonly #nodesFile: string | undefined;
  /** A replica stores what it receives here, which no later server may load. */
  readonly #folder = join(tmpdir(), `redis-${randomUUID()}`);
  /** The configuration of a Sentinel, which takes it only from a file. */
  #sentinelSettings: string | undefined;
  #process: ChildProcess | undefined;
  #hasTrueUptime = false;

  private constructor(port: number, args: readonly string[], nodesFile?: string) {
    this.port = port;
    this.#args = args;
    this.#nodesFile = nodesFile;
  }

  /** @param args  Further settings, which weigh more than those of every test: `--appendonly yes --dir …`. */
  static async start(args: readonly string[] = []): Promise<RedisServer> {
    const server = new RedisServer(await reservePort(), args);
    await server.#launch();
    return server;
  }

  /** One that reports its true uptime. Every other one seems to have run for days, also after a restart. */
  static async startYoung(args: readonly string[] = []): Promise<RedisServer> {
    const server = new RedisServer(await reservePort(), args);
    server.#hasTrueUptime = true;
    await server.#launch();
    return server;
  }

  /** One that is a whole Redis Cluster: it has all slots. With `hasSlots` false it has none, and waits for one to {@link join}. */
  static async startCluster({ hasSlots = true } = {}): Promise<RedisServer> {
    const file = join(tmpdir(), `nodes-${randomUUID()}.conf`);
    const cluster = ["--cluster-enabled", "yes", "--cluster-config-file", file, "--cluster-announce-ip", "127.0.0.1"];
    const args = [...cluster, "--cluster-port", String(await reservePort())];
    const server = new RedisServer(await reservePort(), args, file);
    await server.#launch();
    if (!hasSlots) return server;
    await server.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
    await server.#joined();
    return server;
  }

  /** A Sentinel that decides alone, and replaces a primary which has been silent for 2 s. */
  static async startSentinel(name: string, primary: RedisServer): Promise<RedisServer> {
    const server = new RedisServer(await reservePort(), ["--sentinel"]);
    const monitor = `sentinel monitor ${name} 127.0.0.1 ${String(primary.port)} 1`;
    server.#sentinelSettings = `${monitor}\nsentinel down-after-milliseconds ${name} 2000\n`;
    await server.#launch();
    return server;
  }

  /** Becomes a part of another one's cluster. */
  async join(other: RedisServer): Promise<void> {
    await this.ask("CLUSTER", "MEET", "127.0.0.1", String(other.port), other.#busPort);
    await this.#joined();
    while (!(await other.ask("CLUSTER", "NODES")).includes(`:${String(this.port)}@`))
      await new Promise((resolve) => setTimeout(resolve, 20));
  }

  get #busPort(): string {
    return this.#args[this.#args.indexOf("--cluster-port") + 1] ?? "";
  }

  /** What it answers, as it is on the wire; for commands of an operator. */
  async ask(...words: readonly string[]): Promise<string> {
    const socket = connect(this.port, "127.0.0.1");
    const parts = words.map((word) => `$${String(Buffer.byteLength(word))}\r\n${word}\r\n`);
    socket.write(`*${String(words.length)}\r\n${parts.join("")}`);
    const [answer] = (await once(socket, "data")) as [Buffer];
    socket.destroy();
    return answer.toString();
  }

  signal(signal: "SIGSTOP" | "SIGCONT"): void {
    this.#process?.kill(signal);
  }

  /** Kills it, as a power loss would, and waits until it serves again. */
  async restart(): Promise<void> {
    await this.#kill();
    await this.#launch();
    if (this.#nodesFile !== undefined) await this.#joined();
  }

  async stop(): Promise<void> {
    await this.#kill();
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });
    if (this.#nodesFile !== undefined) rmSync(this.#nodesFile, { force: true });
  }

  /** A node of a cluster takes writes two seconds after its start. */
  async #joined(): Promise<void> {
    while (!(await this.ask("CLUSTER", "INFO")).includes("cluster_state:ok"))
      await new Promise((resolve) => setTimeout(resolve, 20));
  }

  async #kill(): Promise<void> {
    const process = this.#process;
    this.#process = undefined;
    if (process === undefined || process.exitCode !== null) return;
    const exited = once(process, "exit");
    process.kill("SIGKILL");
    await exited;
  }

  async #launch(): Promise<void> {
    const args = ["--port", String(this.port), "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"];
    rmSync(this.#folder, { recursive: true, force: true });
    mkdirSync(this.#folder);
    if (this.#sentinelSettings !== undefined) {
      const file = join(this.#folder, "sentinel.conf");
      writeFileSync(file, this.#sentinelSettings);
      args.unshift(file);
    }
    const env = this.#hasTrueUptime ? undefined : findOldRedisEnv();
    const process = spawn(PROGRAM, [...args, "--dir", this.#folder, ...this.#args], { stdio: "ignore", env });
    this.#process = process;
    for (let tries = 0; tries < 6_000; tries++) {
      if (process.exitCode !== null) throw new Error(`redis-server ended with ${String(process.exitCode)}.`);
      if (await isListening(this.port)) return;
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    throw new Error("redis-server does not answer.");
  }
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}
