// Generated from release 0.7.0 by: node test/releases/bundle-lock.mjs 39b48bb
// src/system/ports/events.ts
const EVENT_CHANNEL = "faultline";
const INSTANCE_CHANNEL = "faultline.instance";
// src/system/defaults/channel-observer.ts
function openChannel(name) {
	return process.getBuiltinModule("node:diagnostics_channel").channel(name);
}
var ChannelObserver = class {
	#channel = openChannel(EVENT_CHANNEL);
	state(state, value, fields = {}) {
		if (this.#channel.hasSubscribers) this.#channel.publish({
			state,
			value,
			fields
		});
	}
	point(point, fields = {}) {
		if (this.#channel.hasSubscribers) this.#channel.publish({
			point,
			fields
		});
	}
	nextInstance(subject) {
		const request = {
			subject,
			number: 1
		};
		openChannel(INSTANCE_CHANNEL).publish(request);
		return request.number;
	}
	invoke() {
		return 0;
	}
	complete() {}
};
// src/system/defaults/system-clock.ts
const MACHINE = {
	wall: () => Date.now(),
	ran: () => performance.now(),
	booted: () => process.getBuiltinModule("node:os").uptime() * 1e3
};
const NOTICED_MS = 20;
var SystemClock = class {
	#read;
	#bootedMs;
	#wallMs;
	#sleptMs = 0;
	constructor(readings = MACHINE) {
		this.#read = readings;
		const ranMs = readings.ran();
		this.#bootedMs = readings.booted() - ranMs;
		this.#wallMs = readings.wall() - ranMs;
	}
	wall() {
		return Math.floor(this.#read.wall());
	}
	monotonic() {
		const ranMs = this.#read.ran();
		const wallMs = this.#read.wall() - ranMs;
		if (Math.abs(wallMs - this.#wallMs) >= NOTICED_MS) {
			this.#wallMs = wallMs;
			const sleptMs = this.#read.booted() - ranMs - this.#bootedMs;
			if (sleptMs >= this.#sleptMs + NOTICED_MS) this.#sleptMs = sleptMs;
		}
		return Math.floor(ranMs + this.#sleptMs);
	}
};
// src/system/ports/errors.ts
var FaultlineError = class extends Error {
	code;
	facts;
	constructor(code, message, facts = {}, options) {
		super(`${code}: ${message}`, options);
		this.name = new.target.name;
		this.code = code;
		this.facts = facts;
	}
};
function assert(condition, message, facts = {}) {
	if (!condition) throw new FaultlineError("ASSERTION", message, facts);
}
// src/system/defaults/system-random.ts
const TWO_32 = 4294967296;
var SystemRandom = class {
	uint32() {
		return randomInt(TWO_32);
	}
	integer(min, max) {
		if (!(Number.isSafeInteger(min) && Number.isSafeInteger(max) && min <= max && max - min < TWO_32)) throw new FaultlineError("RANDOM_RANGE", `integer(${String(min)}, ${String(max)}): expected safe integers, min ≤ max, less than 2^32 apart.`, {
			min,
			max
		});
		return min + randomInt(max - min + 1);
	}
};
function randomInt(limit) {
	return process.getBuiltinModule("node:crypto").randomInt(limit);
}
// src/system/ports/timers.ts
const DELAY_MS_MAX = 0xe8d4a51000;
// src/system/defaults/system-timers.ts
var SystemTimers = class {
	#pending = [];
	#sequence = 0;
	#isClosed = false;
	#wake;
	create(_name, callback) {
		return new SystemTimer(this, callback);
	}
	close() {
		this.#isClosed = true;
		this.#pending.length = 0;
		this.#wake?.cancel();
		this.#wake = void 0;
	}
	get armedCount() {
		return this.#pending.length;
	}
	arm(delayMs, callback) {
		if (!Number.isInteger(delayMs) || delayMs < 0 || delayMs > 0xe8d4a51000) throw new FaultlineError("TIMER_DELAY_RANGE", `arm(${String(delayMs)}): expected an integer 0…${String(DELAY_MS_MAX)}.`, { delayMs });
		const pending = {
			deadline: performance.now() + delayMs,
			sequence: this.#sequence++,
			callback
		};
		if (this.#isClosed) return pending;
		const place = this.#placeOf(pending);
		if (place === this.#pending.length) this.#pending.push(pending);
		else this.#pending.splice(place, 0, pending);
		this.#schedule();
		return pending;
	}
	cancel(pending) {
		const place = this.#placeOf(pending);
		if (this.#pending[place] !== pending) return;
		if (place === this.#pending.length - 1) this.#pending.pop();
		else this.#pending.splice(place, 1);
		if (this.#pending.length === 0) this.#wake?.handle.unref();
	}
	#placeOf(entry) {
		let low = 0;
		let high = this.#pending.length;
		while (low < high) {
			const middle = low + high >>> 1;
			const other = this.#pending[middle];
			if (other.deadline < entry.deadline || other.deadline === entry.deadline && other.sequence < entry.sequence) low = middle + 1;
			else high = middle;
		}
		return low;
	}
	#schedule() {
		const first = this.#pending[0];
		if (first !== void 0 && this.#wake !== void 0 && this.#wake.at <= first.deadline) {
			this.#wake.handle.ref();
			return;
		}
		this.#wake?.cancel();
		this.#wake = void 0;
		if (first === void 0) return;
		const waitMs = Math.ceil(first.deadline - performance.now());
		if (waitMs <= 0) {
			const immediate = setImmediate(this.#onWake);
			this.#wake = {
				at: first.deadline,
				handle: immediate,
				cancel: () => clearImmediate(immediate)
			};
		} else {
			const timeout = setTimeout(this.#onWake, timeoutMsOf(waitMs));
			this.#wake = {
				at: first.deadline,
				handle: timeout,
				cancel: () => clearTimeout(timeout)
			};
		}
	}
	#onWake = () => {
		this.#wake = void 0;
		const first = this.#pending[0];
		const isDue = first !== void 0 && first.deadline <= performance.now();
		if (isDue) this.#pending.shift();
		this.#schedule();
		if (isDue) first.callback();
	};
};
var SystemTimer = class {
	#timers;
	#callback;
	#pending;
	constructor(timers, callback) {
		this.#timers = timers;
		this.#callback = () => {
			this.#pending = void 0;
			callback();
		};
	}
	get isArmed() {
		return this.#pending !== void 0;
	}
	arm(delayMs) {
		this.cancel();
		this.#pending = this.#timers.arm(delayMs, this.#callback);
	}
	cancel() {
		if (this.#pending !== void 0) this.#timers.cancel(this.#pending);
		this.#pending = void 0;
	}
};
function timeoutMsOf(ms) {
	return Math.min(ms, 2147483647);
}
// src/system/defaults/ports.ts
const DEFAULTS = {
	clock: () => new SystemClock(),
	timers: () => new SystemTimers(),
	random: () => new SystemRandom(),
	observer: () => new ChannelObserver()
};
function addPorts(given, names) {
	const added = names.filter((name) => given[name] === void 0).map((name) => [name, DEFAULTS[name]()]);
	return added.length === 0 ? given : {
		...given,
		...Object.fromEntries(added)
	};
}
const ALL_PORTS = [
	"clock",
	"timers",
	"random",
	"observer"
];
// src/system/ports/redis.ts
var RedisError = class extends FaultlineError {
	definite;
	constructor(code, command, options = {}) {
		const { reply, ...cause } = options;
		super(code, TEXTS[code](command, reply), {
			command,
			...reply === void 0 ? {} : { reply }
		}, cause);
		this.definite = code === "REDIS_REPLY" || code === "REDIS_UNAVAILABLE";
	}
};
const TEXTS = {
	REDIS_REPLY: (command, reply) => `the server refused ${command}: ${reply ?? ""}`,
	REDIS_UNAVAILABLE: (command) => `${command} was not sent: there is no connection to the server.`,
	REDIS_LOST: (command) => `the connection broke before ${command} was answered; it may have taken effect.`,
	REDIS_TIMEOUT: (command) => `no answer to ${command} in time; it may have taken effect, or may take it still.`
};
// src/system/defaults/redis-commands.ts
var RedisCommands = class {
	timeoutMs;
	#digests = new Map();
	constructor(options) {
		this.timeoutMs = options.timeoutMs ?? 1e3;
	}
	toKey(key) {
		return key;
	}
	async get(key) {
		return await this.#call("GET", this.toKey(key)) ?? void 0;
	}
	async set(key, value, options = {}) {
		const end = options.ttlMs === void 0 ? [] : ["PX", String(options.ttlMs)];
		const absent = options.onlyIfAbsent === true ? ["NX"] : [];
		return await this.#call("SET", this.toKey(key), value, ...end, ...absent) === "OK";
	}
	async del(key) {
		return Number(await this.#call("DEL", this.toKey(key))) === 1;
	}
	async pttl(key) {
		const left = Number(await this.#call("PTTL", this.toKey(key)));
		return left === -2 ? void 0 : left === -1 ? Infinity : left;
	}
	async eval(script, keys, args) {
		const rest = [
			String(keys.length),
			...keys.map((key) => this.toKey(key)),
			...args
		];
		try {
			return await this.#call("EVALSHA", this.#digestOf(script), ...rest);
		} catch (error) {
			if (!(error instanceof RedisError && String(error.facts["reply"]).startsWith("NOSCRIPT"))) throw error;
			return await this.#call("EVAL", script, ...rest);
		}
	}
	#digestOf(script) {
		const digest = this.#digests.get(script) ?? process.getBuiltinModule("node:crypto").createHash("sha1").update(script).digest("hex");
		this.#digests.set(script, digest);
		return digest;
	}
	#call(command, ...args) {
		return new Promise((resolve, reject) => {
			const timeout = setTimeout(() => reject(new RedisError("REDIS_TIMEOUT", command)), this.timeoutMs);
			this.send(command, args).finally(() => clearTimeout(timeout)).then((reply) => resolve(reply), reject);
		});
	}
};
// src/system/defaults/redis-clients.ts
const NOT_SENT = /^(?:Stream isn't writeable|Cluster isn't ready)/;
var IoRedisAdapter = class extends RedisCommands {
	keyPrefix;
	host;
	#client;
	constructor(client, options = {}) {
		super(options);
		this.#client = client;
		this.keyPrefix = client.options?.keyPrefix?.toString() ?? "";
		const { host = "", sentinels } = client.options ?? {};
		this.host = Array.isArray(sentinels) ? "" : host;
	}
	async send(command, args) {
		const wasEnded = this.#client.status === "end";
		try {
			return await this.#client.call(command, ...args);
		} catch (error) {
			const { name, message } = toError(error);
			if (name === "ReplyError") throw new RedisError("REDIS_REPLY", command, {
				reply: message,
				cause: error
			});
			throw new RedisError(wasEnded || NOT_SENT.test(message) ? "REDIS_UNAVAILABLE" : "REDIS_LOST", command, { cause: error });
		}
	}
};
var NodeRedisAdapter = class extends RedisCommands {
	keyPrefix;
	host;
	#client;
	constructor(client, options) {
		super(options);
		const { keyPrefix, socket } = client.options ?? {};
		this.#client = client;
		this.keyPrefix = keyPrefix?.toString() ?? "";
		this.host = socket?.host ?? "";
	}
	toKey(key) {
		return this.keyPrefix + key;
	}
	async send(command, args) {
		try {
			return await this.#client.sendCommand([command, ...args]);
		} catch (error) {
			const { constructor, message } = toError(error);
			if ([
				"ErrorReply",
				"SimpleError",
				"BlobError"
			].includes(constructor.name)) throw new RedisError("REDIS_REPLY", command, {
				reply: message,
				cause: error
			});
			throw new RedisError(["ClientClosedError", "ClientOfflineError"].includes(constructor.name) ? "REDIS_UNAVAILABLE" : "REDIS_LOST", command, { cause: error });
		}
	}
};
function toRedisPort(client, options = {}) {
	const has = (method) => typeof Object(client)[method] === "function";
	if (has("call") && has("sendCommand")) return new IoRedisAdapter(client, options);
	if (has("getSlotMaster") || has("getMasterNode")) throw invalidClient("a cluster or sentinel client of node-redis");
	if (has("sendCommand")) return new NodeRedisAdapter(client, options);
	if (has("eval")) return client;
	if (has("call")) return new IoRedisAdapter(client, options);
	throw invalidClient(has("then") ? "a promise, which you must await first" : typeof client);
}
function invalidClient(got) {
	return new FaultlineError("REDIS_CLIENT", `Invalid option redis of a lock; expected a client of ioredis 5 or later, or one from createClient of node-redis, but got ${got}.`, { got });
}
function toError(error) {
	return error instanceof Error ? error : new Error(String(error));
}
// src/system/components/lock/lock-port.ts
var LockLostError = class extends FaultlineError {
	loss;
	constructor(key, token, loss) {
		super("LOCK_LOST", `The lock "${key}" is lost: ${loss === "expired" ? "it could not be extended in time" : "the server says that it is not ours"}. Stop what it protects.`, {
			key,
			token,
			loss
		});
		this.loss = loss;
	}
};
function acquireOptions(key, options) {
	const { ttlMs = 3e4, waitMs = 0, autoExtend = true, above = 0n, signal } = options;
	if (typeof key !== "string") throw new FaultlineError("LOCK_KEY", `A lock's key is a string; got ${typeof key}.`);
	if (key.length < 1 || key.length > 256) throw new FaultlineError("LOCK_KEY", `A lock's key has 1…256 units; got ${String(key.length)}.`, { key });
	if (!Number.isSafeInteger(ttlMs) || ttlMs < 10 || ttlMs > 864e5) throw new FaultlineError("LOCK_TTL_RANGE", `ttlMs of "${key}" is ${String(ttlMs)}; expected 10…86400000.`, { ttlMs });
	if (!Number.isSafeInteger(waitMs) || waitMs < 0) throw new FaultlineError("LOCK_WAIT_RANGE", `waitMs of "${key}" is ${String(waitMs)}; expected an integer ≥ 0.`, { waitMs });
	return {
		ttlMs,
		waitMs,
		autoExtend,
		above,
		signal
	};
}
// src/system/components/lock/granted-lock.ts
function validityMs(ttlMs) {
	return ttlMs - Math.ceil(ttlMs / 100) - 2;
}
var GrantedLock = class {
	key;
	token;
	fencing;
	#options;
	#abort = new AbortController();
	#deadline;
	#renewal;
	#untilMs;
	#isOver = false;
	#releasing;
	constructor(options) {
		this.#options = options;
		this.key = options.key;
		this.token = options.token;
		this.fencing = options.fencing;
		this.#untilMs = options.untilMs;
		this.#deadline = options.timers.create("lock deadline", () => {
			if (this.isHeld()) this.#deadline.arm(this.leftMs());
		});
		this.#renewal = options.timers.create("lock extension", () => {
			if (!this.isHeld()) return;
			this.#renewal.arm(this.#renewalMs);
			this.extend();
		});
		this.#deadline.arm(Math.max(0, this.#untilMs - options.clock.monotonic()));
		if (options.autoExtend) this.#renewal.arm(this.#renewalMs);
		options.states.hold(this, {
			untilMs: this.#untilMs,
			ttlMs: options.ttlMs
		});
	}
	get signal() {
		return this.#abort.signal;
	}
	isHeld() {
		if (!this.#isOver && this.#options.clock.monotonic() >= this.#untilMs) this.#lose("expired");
		return !this.#isOver;
	}
	leftMs() {
		return this.isHeld() ? this.#untilMs - this.#options.clock.monotonic() : 0;
	}
	async extend() {
		if (!this.isHeld()) return false;
		const { granter, clock, ttlMs, states } = this.#options;
		const sentAtMs = clock.monotonic();
		let isOurs;
		try {
			isOurs = await granter.extend(this.key, this.token, ttlMs);
		} catch {
			if (!this.isHeld()) return false;
			if (this.#options.autoExtend) this.#renewal.arm(Math.ceil(ttlMs / 10));
			return true;
		}
		if (!this.isHeld()) return false;
		if (!isOurs) {
			this.#lose("taken");
			return false;
		}
		const untilMs = sentAtMs + validityMs(ttlMs);
		if (untilMs > this.#untilMs) {
			this.#untilMs = untilMs;
			this.#deadline.arm(Math.max(0, untilMs - clock.monotonic()));
		}
		if (!this.isHeld()) return false;
		states.hold(this, {
			untilMs: this.#untilMs,
			ttlMs
		});
		return true;
	}
	release() {
		return this.#releasing ??= this.#release();
	}
	offer() {
		if (!this.isHeld()) return void 0;
		this.#end();
		this.#options.states.free(this, "offered");
		return this.token;
	}
	async #release() {
		if (this.isHeld()) {
			this.#end();
			this.#options.states.free(this, "released");
		}
		try {
			return await this.#options.granter.release(this.key, this.token) ? "released" : "lost";
		} catch {
			return "unknown";
		}
	}
	get #renewalMs() {
		return Math.floor(this.#options.ttlMs / 3);
	}
	#lose(loss) {
		this.#end();
		this.#options.states.free(this, loss);
		this.#abort.abort(new LockLostError(this.key, this.token, loss));
	}
	#end() {
		this.#isOver = true;
		this.#deadline.cancel();
		this.#renewal.cancel();
	}
};
var LockStates = class {
	#observer;
	#identity;
	#keys = new Map();
	constructor(observer, identity = {}) {
		this.#observer = observer;
		this.#identity = identity;
	}
	hold(lock, { untilMs, ttlMs }) {
		this.#of(lock.key).held = lock;
		const { token, fencing } = lock;
		const fields = {
			token,
			fencing: fencing.toString(),
			leftMs: lock.leftMs(),
			untilMs,
			ttlMs,
			...this.#identity
		};
		this.#observer.state(`lock>${lock.key}`, "held", fields);
	}
	free(lock, reason) {
		const key = this.#of(lock.key);
		if (key.held !== lock) return;
		key.held = void 0;
		this.#show(lock.key, key, reason);
	}
	wait(name, by) {
		const key = this.#of(name);
		key.waiting += by;
		if (key.held === void 0) this.#show(name, key, "not granted");
	}
	#show(name, key, reason) {
		if (key.waiting > 0) this.#observer.state(`lock>${name}`, "waiting", this.#identity);
		else {
			this.#keys.delete(name);
			this.#observer.state(`lock>${name}`, "free", {
				reason,
				...this.#identity
			});
		}
	}
	#of(name) {
		let key = this.#keys.get(name);
		if (key === void 0) this.#keys.set(name, key = {
			held: void 0,
			waiting: 0
		});
		return key;
	}
};
// src/system/components/lock/lock-client.ts
var LockClient = class {
	#ports;
	#granter;
	#states;
	constructor(ports, granter) {
		this.#ports = addPorts(ports, ALL_PORTS);
		this.#granter = granter;
		const { observer } = this.#ports;
		const { kind, server = "" } = granter.description ?? { kind: "custom" };
		const client = observer.nextInstance?.("lock") ?? 1;
		const identity = client === 1 ? {} : { client };
		this.#states = new LockStates(observer, identity);
		observer.point("lock.config", {
			kind,
			server,
			...identity
		});
	}
	acquire(key, options = {}) {
		return untilAborted(this.#acquire(key, options), options.signal);
	}
	takeOver(key, from, options = {}) {
		return untilAborted(this.#takeOver(key, from, options), options.signal);
	}
	async #acquire(key, options) {
		const wanted = acquireOptions(key, options);
		const { signal } = wanted;
		signal?.throwIfAborted();
		const { clock } = this.#ports;
		const giveUpAt = clock.monotonic() + wanted.waitMs;
		const isWaiting = wanted.waitMs > 0;
		if (isWaiting) this.#states.wait(key, 1);
		let token = this.#token();
		let isInDoubt = false;
		let result;
		for (let attempts = 1;; attempts++) {
			const attempt = await this.#attempt(key, token, wanted);
			result = attempt.result;
			isInDoubt = attempt.doubt !== "none" || isInDoubt && result.outcome === "unavailable";
			if (result.outcome === "granted" || isAborted(signal)) break;
			if (attempts === 1 && attempt.doubt === "unanswered") continue;
			if (clock.monotonic() >= giveUpAt) break;
			if (isInDoubt) {
				this.#abandon(key, token);
				token = this.#token();
				isInDoubt = false;
			}
			await this.#pause(giveUpAt - clock.monotonic(), signal);
			if (isAborted(signal)) break;
		}
		if (isWaiting) this.#states.wait(key, -1);
		if (isInDoubt) this.#abandon(key, token);
		if (result.outcome === "unavailable") this.#warn(key, result.error);
		return result;
	}
	async #takeOver(key, from, options) {
		const wanted = acquireOptions(key, options);
		wanted.signal?.throwIfAborted();
		const to = this.#token();
		let attempt = await this.#attempt(key, to, wanted, from);
		if (attempt.doubt === "unanswered") attempt = await this.#attempt(key, to, wanted, from);
		const { result, doubt } = attempt;
		if (doubt !== "none") this.#abandon(key, to);
		if (result.outcome === "unavailable") this.#warn(key, result.error);
		return result;
	}
	async #attempt(key, token, wanted, from) {
		const { clock, timers } = this.#ports;
		const { ttlMs, autoExtend } = wanted;
		const asked = await this.#ask(key, token, wanted, from);
		if (asked.outcome === "busy") return {
			result: asked,
			doubt: "none"
		};
		if (asked.outcome === "unavailable") {
			const { outcome, error } = asked;
			return {
				result: {
					outcome,
					error
				},
				doubt: asked.mayBeGranted ? "unanswered" : "none"
			};
		}
		if (isAborted(wanted.signal)) return {
			result: { outcome: "busy" },
			doubt: "unusable"
		};
		const { fencing, askedAtMs } = asked;
		const untilMs = askedAtMs + validityMs(ttlMs);
		if (clock.monotonic() >= untilMs) return {
			result: {
				outcome: "unavailable",
				error: new FaultlineError("LOCK_LATE", `the lock "${key}" was granted so late that it is over; it is given back.`, { key })
			},
			doubt: "unusable"
		};
		const grant = {
			key,
			token,
			fencing,
			ttlMs,
			untilMs,
			autoExtend
		};
		return {
			result: {
				outcome: "granted",
				lock: new GrantedLock({
					granter: this.#granter,
					clock,
					timers,
					states: this.#states,
					...grant
				})
			},
			doubt: "none"
		};
	}
	#ask(key, to, { ttlMs, above }, from) {
		if (from === void 0) return this.#granter.acquire(key, to, ttlMs, above);
		assert(this.#granter.takeOver !== void 0, "this granter passes grants on");
		return this.#granter.takeOver(key, {
			from,
			to
		}, ttlMs);
	}
	#abandon(key, token) {
		this.#granter.release(key, token).catch(() => void 0);
	}
	#pause(leftMs, signal) {
		const { timers, random, retryMs = 100 } = this.#ports;
		const delayMs = Math.min(leftMs, retryMs + random.integer(0, retryMs), 2147483647);
		return new Promise((resolve) => {
			const end = () => {
				timer.cancel();
				signal?.removeEventListener("abort", end);
				resolve();
			};
			const timer = timers.create("lock retry", end);
			timer.arm(Math.max(0, delayMs));
			signal?.addEventListener("abort", end);
		});
	}
	#token() {
		let token = "";
		for (let i = 0; i < 4; i++) token += this.#ports.random.uint32().toString(16).padStart(8, "0");
		return token;
	}
	#warn(key, error) {
		this.#ports.observer.point("lock.unavailable", {
			key,
			warning: `${error instanceof RedisError ? "Redis connection failed" : "Nobody could grant it"}. Distributed locking disabled.`,
			error: error instanceof FaultlineError ? error.code : error.name
		});
	}
};
function isAborted(signal) {
	return signal?.aborted === true;
}
function untilAborted(acquiring, signal) {
	if (signal === void 0) return acquiring;
	return new Promise((resolve, reject) => {
		const fail = reject;
		const onAbort = () => fail(signal.reason);
		signal.addEventListener("abort", onAbort);
		acquiring.finally(() => signal.removeEventListener("abort", onAbort)).then((result) => {
			if (!signal.aborted) return resolve(result);
			if (result.outcome === "granted") result.lock.release();
			onAbort();
		}, fail);
	});
}
// src/system/components/lock/lock-scripts.ts
const IN_TIME = `
local time = redis.call("TIME")
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local is_late = now > tonumber(ARGV[#ARGV])
`;
const ACQUIRE = `${IN_TIME}
if ARGV[4] ~= "" then
  local server = string.match(redis.call("INFO", "replication"), "master_replid:(%x+)")
  if server ~= ARGV[4] then
    return {now, "server", server}
  end
end
if is_late then
  return {now, "late"}
end
local holder = redis.call("GET", KEYS[1])
if holder == ARGV[1] then
  redis.call("PEXPIRE", KEYS[1], ARGV[2])
  return {now, "granted", redis.call("GET", KEYS[2])}
end
if holder then
  return {now, "busy"}
end
local last = redis.call("GET", KEYS[2]) or "0"
local floor = ARGV[3]
if #last < #floor or (#last == #floor and last < floor) then
  redis.call("SET", KEYS[2], floor)
end
redis.call("INCR", KEYS[2])
redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2])
return {now, "granted", redis.call("GET", KEYS[2])}
`;
const NO_SERVER = "none";
const EXTEND = `${IN_TIME}
if redis.call("GET", KEYS[1]) ~= ARGV[1] then
  return {now, "lost"}
end
if is_late then
  return {now, "late"}
end
redis.call("PEXPIRE", KEYS[1], ARGV[2])
return {now, "extended"}
`;
const RELEASE = `
if redis.call("GET", KEYS[1]) == ARGV[1] then
  return redis.call("DEL", KEYS[1])
end
return 0
`;
const TAKE_OVER = `${IN_TIME}
if is_late then
  return {now, "late"}
end
local holder = redis.call("GET", KEYS[1])
if holder == ARGV[1] then
  redis.call("PEXPIRE", KEYS[1], ARGV[3])
  return {now, "granted", redis.call("GET", KEYS[2])}
end
if holder ~= ARGV[2] then
  return {now, "busy"}
end
redis.call("INCR", KEYS[2])
redis.call("SET", KEYS[1], ARGV[1], "PX", ARGV[3])
return {now, "granted", redis.call("GET", KEYS[2])}
`;
// src/system/components/lock/lock-server.ts
const SLOTS = 16384;
const encoder = new TextEncoder();
function fenceKey(key, prefix) {
	return keyBeside("fence", key, prefix);
}
function keyBeside(name, key, prefix) {
	const plain = key.includes("{") ? `${name}:${key}` : `${name}:{${key}}`;
	if (prefix === void 0) return plain;
	const slot = slotOf(prefix + key);
	if (slotOf(prefix + plain) === slot) return plain;
	const numbered = `${name}:{${String(numberIn(slot))}}:${key}`;
	return slotOf(prefix + numbered) === slot ? numbered : besidePrefix(name, key, prefix);
}
const FENCE_KEYS_MAX = 1e3;
const TRIED_MAX = 1e6;
function besidePrefix(name, key, prefix) {
	const slot = slotOf(prefix + key);
	const named = (number) => `${name}:${String(number)}}:${key}`;
	let number = 0;
	while (slotOf(prefix + named(number)) !== slot && number < TRIED_MAX) number++;
	return named(number);
}
function isCrossSlot(error) {
	return error instanceof RedisError && String(error.facts["reply"]).startsWith("CROSSSLOT");
}
function slotOf(key) {
	const open = key.indexOf("{");
	const close = key.indexOf("}", open + 1);
	let crc = 0;
	for (const byte of encoder.encode(open >= 0 && close > open + 1 ? key.slice(open + 1, close) : key)) crc = step(crc, byte);
	return crc % SLOTS;
}
function step(crc, byte) {
	let next = crc ^ byte << 8;
	for (let bit = 0; bit < 8; bit++) next = (next & 32768) === 0 ? next << 1 : next << 1 ^ 4129;
	return next & 65535;
}
const NUMBERS = 11e4;
function numberIn(slot) {
	const crcs = new Uint16Array(NUMBERS);
	for (let number = 0; number < NUMBERS; number++) {
		const before = number < 10 ? 0 : crcs[Math.floor(number / 10)];
		if ((crcs[number] = step(before, 48 + number % 10)) % SLOTS === slot) return number;
	}
	return -1;
}
const TIMEOUT_MS = 1e3;
const TRIES_MAX = 3;
const RELEASE_MS_MIN = 100;
const RELEASE_MS_MAX = 1600;
var LockServer = class {
	#clock;
	#timers;
	#redis;
	#fenceKeys = new Map();
	#aheadMs;
	#isCluster = false;
	constructor({ clock, timers }, redis) {
		this.#clock = clock;
		this.#timers = timers;
		this.#redis = redis;
	}
	async grant(script, key, args) {
		const fence = this.#fenceKey(key);
		try {
			return await this.#ask(script, [key, fence], args);
		} catch (error) {
			if (!isCrossSlot(error)) throw error;
			this.#isCluster = true;
			const other = this.#fenceKey(key);
			if (other === fence) throw error;
			return await this.#ask(script, [key, other], args);
		}
	}
	async extend(key, token, ttlMs) {
		const { word } = await this.#ask(EXTEND, [key], [token, String(ttlMs)]);
		if (word === "late") throw lateError(key);
		return word === "extended";
	}
	async release(key, token) {
		try {
			return await this.#release(key, token);
		} catch (error) {
			this.#releaseIn(RELEASE_MS_MIN, key, token);
			throw error;
		}
	}
	#releaseIn(delayMs, key, token) {
		if (delayMs > RELEASE_MS_MAX) return;
		const again = () => void this.#release(key, token).catch(() => this.#releaseIn(delayMs * 4, key, token));
		this.#timers.create("lock release", again).arm(delayMs);
	}
	async #release(key, token) {
		return Number(await this.#redis.eval(RELEASE, [key], [token])) === 1;
	}
	async #ask(script, keys, args) {
		const { timeoutMs = TIMEOUT_MS } = this.#redis;
		for (let tries = 1;; tries++) {
			const askedAtMs = this.#clock.monotonic();
			const untilMs = this.#aheadMs === void 0 ? 0 : askedAtMs + this.#aheadMs + timeoutMs;
			const [nowMs, word, value] = wordsOf(await this.#redis.eval(script, keys, [...args, String(untilMs)]));
			this.#aheadMs = nowMs - askedAtMs;
			if (word !== "late" || tries === TRIES_MAX) return {
				word,
				value,
				askedAtMs
			};
		}
	}
	#fenceKey(key) {
		if (!this.#isCluster) return fenceKey(key);
		const fence = this.#fenceKeys.get(key) ?? fenceKey(key, this.#redis.keyPrefix ?? "");
		if (this.#fenceKeys.size >= FENCE_KEYS_MAX) this.#fenceKeys.clear();
		this.#fenceKeys.set(key, fence);
		return fence;
	}
};
function lateError(key) {
	return new FaultlineError("LOCK_LATE", `the server got the request for the lock "${key}" too late.`, { key });
}
function wordsOf(reply) {
	if (Array.isArray(reply)) {
		const [now, word, value] = reply;
		const nowMs = Number(now);
		if (Number.isSafeInteger(nowMs) && typeof word === "string" && (value === void 0 || typeof value === "string")) return [
			nowMs,
			word,
			value
		];
	}
	throw new FaultlineError("LOCK_REPLY", `the lock's script gave ${JSON.stringify(reply)}.`);
}
// src/system/components/lock/redis-lock.ts
const SERVERS_MAX = 3;
function fencingEpoch(epoch) {
	assert(Number.isSafeInteger(epoch) && epoch >= 0 && epoch < 2147483647, "an epoch is 0…2^31 − 2", { epoch });
	return BigInt(epoch) << 32n;
}
var RedisLock = class {
	#client;
	constructor(given) {
		const options = addPorts(given, ALL_PORTS);
		this.#client = new LockClient(options, new RedisGranter(options));
	}
	acquire(key, options) {
		return this.#client.acquire(key, options);
	}
	takeOver(key, token, options) {
		return this.#client.takeOver(key, token, options);
	}
};
var RedisGranter = class {
	description;
	#options;
	#server;
	#lives = new Map();
	#life;
	constructor(options) {
		const redis = toRedisPort(options.redis, options);
		this.description = {
			kind: "redis",
			server: redis.host
		};
		this.#options = options;
		this.#server = new LockServer(options, redis);
		this.#life = {
			id: options.epochOf === void 0 ? "" : NO_SERVER,
			floor: 0n
		};
	}
	async acquire(key, token, ttlMs, above) {
		const { epochOf } = this.#options;
		for (let servers = 1;; servers++) {
			const { id, floor: own } = this.#life;
			const floor = above > own ? above : own;
			const asked = await this.#grant(ACQUIRE, key, [
				token,
				String(ttlMs),
				floor.toString(),
				id
			]);
			if (!("otherServer" in asked)) return asked;
			if (epochOf === void 0 || servers > SERVERS_MAX) return unavailable(new FaultlineError("LOCK_SERVER", "the lock's server changed while it was asked."), false);
			try {
				this.#life = await this.#lifeOf(asked.otherServer, epochOf);
			} catch (error) {
				return unavailable(error, false);
			}
		}
	}
	extend(key, token, ttlMs) {
		return this.#server.extend(key, token, ttlMs);
	}
	release(key, token) {
		return this.#server.release(key, token);
	}
	async takeOver(key, { from, to }, ttlMs) {
		const asked = await this.#grant(TAKE_OVER, key, [
			to,
			from,
			String(ttlMs)
		]);
		assert(!("otherServer" in asked), "only an acquisition names a server");
		return asked;
	}
	async #lifeOf(id, epochOf) {
		const known = this.#lives.get(id);
		if (known !== void 0) return known;
		const life = {
			id,
			floor: fencingEpoch(await epochOf(id))
		};
		this.#lives.set(id, life);
		return life;
	}
	async #grant(script, key, args) {
		let reply;
		try {
			reply = await this.#server.grant(script, key, args);
		} catch (error) {
			return unavailable(error, !(error instanceof RedisError && error.definite));
		}
		const { word, value = "", askedAtMs } = reply;
		switch (word) {
			case "busy": return { outcome: "busy" };
			case "server": return { otherServer: value };
			case "granted": return {
				outcome: "granted",
				fencing: BigInt(value),
				askedAtMs
			};
			default: return unavailable(lateError(key), false);
		}
	}
};
function unavailable(error, mayBeGranted) {
	return {
		outcome: "unavailable",
		error: error instanceof Error ? error : new Error(String(error)),
		mayBeGranted
	};
}
export { RedisLock };
