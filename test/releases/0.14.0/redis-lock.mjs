// Generated from release 0.14.0 by: node test/releases/bundle-lock.mjs 7c8c52f
import { AsyncResource } from "node:async_hooks";
// src/ports/events.ts
const EVENT_CHANNEL = "faultline";
const INSTANCE_CHANNEL = "faultline.instance";
const ASSERTION_CHANNEL = "faultline.assertion";
// src/ports/defaults/channel-observer.ts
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
// src/ports/defaults/system-clock.ts
const MACHINE = {
	wall: () => Date.now(),
	ran: () => performance.now(),
	booted: () => process.platform === "linux" ? process.getBuiltinModule("node:os").uptime() * 1e3 : performance.now()
};
const NOTICED_MS = 20;
const READING_MS_MAX = 5;
const READINGS_MAX = 5;
var SystemClock = class {
	#read;
	#bootedMs;
	#wallMs;
	#sleptMs = 0;
	constructor(readings = MACHINE) {
		this.#read = readings;
		this.#bootedMs = this.#readUptimeLead().atMostMs;
		this.#wallMs = readings.wall() - readings.ran();
	}
	wall() {
		return Math.floor(this.#read.wall());
	}
	monotonic() {
		const ranMs = this.#read.ran();
		const wallMs = this.#read.wall() - ranMs;
		if (Math.abs(wallMs - this.#wallMs) >= NOTICED_MS) {
			this.#wallMs = wallMs;
			const sleptMs = this.#readUptimeLead().atLeastMs - this.#bootedMs;
			if (sleptMs >= this.#sleptMs + NOTICED_MS) this.#sleptMs = sleptMs;
		}
		return Math.floor(ranMs + this.#sleptMs);
	}
	#readUptimeLead() {
		for (let readings = 1;; readings++) {
			const beforeMs = this.#read.ran();
			const bootedMs = this.#read.booted();
			const afterMs = this.#read.ran();
			if (afterMs - beforeMs <= READING_MS_MAX || readings === READINGS_MAX) return {
				atLeastMs: bootedMs - afterMs,
				atMostMs: bootedMs - beforeMs
			};
		}
	}
};
// src/ports/errors.ts
const BRAND = Symbol.for("faultline.error");
var FaultlineError = class extends Error {
	static className = "FaultlineError";
	static [Symbol.hasInstance](value) {
		if (typeof value !== "object" || value === null || !(BRAND in value)) return false;
		if (Object.prototype.isPrototypeOf.call(this.prototype, value)) return true;
		const name = findClassName(this);
		if (name === void 0) return false;
		for (let type = value.constructor; type !== null; type = Object.getPrototypeOf(type)) if (findClassName(type) === name) return true;
		return false;
	}
	static {
		Object.defineProperty(this.prototype, BRAND, { value: true });
	}
	code;
	facts;
	constructor(code, message, facts = {}, options) {
		super(`${code}: ${message}`, options);
		this.name = findClassName(new.target) ?? new.target.name;
		this.code = code;
		this.facts = facts;
	}
};
function findClassName(type) {
	return Object.hasOwn(type, "className") ? type.className : void 0;
}
function assert(condition, message, facts = {}) {
	if (!condition) throw new FaultlineError("ASSERTION", message, facts);
}
function toError(thrown) {
	return thrown instanceof Error ? thrown : new Error(String(thrown), { cause: thrown });
}
// src/ports/defaults/system-random.ts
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
// src/ports/timers.ts
const DELAY_MS_MAX = 1e12;
// src/ports/defaults/async-context.ts
function captureContext() {
	return new AsyncResource("FaultlineCallback");
}
// src/ports/defaults/system-timers.ts
var SystemTimers = class {
	#pending = [];
	#sequence = 0;
	#isClosed = false;
	#wake;
	#catchUps = 0;
	#isBackground;
	constructor(options = {}) {
		this.#isBackground = options.isBackground ?? false;
	}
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
	arm(pending, delayMs) {
		if (!Number.isInteger(delayMs) || delayMs < 0 || delayMs > 1e12) throw new FaultlineError("TIMER_DELAY_RANGE", `arm(${String(delayMs)}): expected an integer 0…${String(DELAY_MS_MAX)}.`, { delayMs });
		pending.deadline = performance.now() + delayMs;
		pending.sequence = this.#sequence++;
		if (this.#isClosed) return;
		const place = this.#placeOf(pending);
		if (place === this.#pending.length) this.#pending.push(pending);
		else this.#pending.splice(place, 0, pending);
		this.#schedule();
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
		if (this.#catchUps > 0) return;
		const first = this.#pending[0];
		if (first !== void 0 && this.#wake !== void 0 && this.#wake.at <= first.deadline) {
			if (!this.#isBackground) this.#wake.handle.ref();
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
		if (this.#isBackground) this.#wake.handle.unref();
	}
	#onWake = () => {
		this.#wake = void 0;
		const due = this.#placeOf({
			deadline: performance.now(),
			sequence: 1e400
		});
		const first = due > 0 ? this.#pending.shift() : void 0;
		this.#catchUps = Math.max(0, due - 1);
		for (let i = 1; i < due; i++) setImmediate(this.#onCatchUp);
		this.#schedule();
		first?.fire();
	};
	#onCatchUp = () => {
		this.#catchUps--;
		const first = (this.#pending[0]?.deadline ?? 1e400) <= performance.now() ? this.#pending.shift() : void 0;
		this.#schedule();
		first?.fire();
	};
};
var SystemTimer = class {
	deadline = 1e400;
	sequence = 0;
	#timers;
	#callback;
	#context;
	constructor(timers, callback) {
		this.#timers = timers;
		this.#callback = callback;
	}
	get isArmed() {
		return this.#context !== void 0;
	}
	arm(delayMs) {
		this.cancel();
		const context = captureContext();
		this.#timers.arm(this, delayMs);
		this.#context = context;
	}
	cancel() {
		if (this.#context !== void 0) this.#timers.cancel(this);
		this.#context = void 0;
	}
	fire() {
		const context = this.#context;
		this.#context = void 0;
		context?.runInAsyncScope(this.#callback);
	}
};
function timeoutMsOf(ms) {
	return Math.min(ms, 0x7fffffff);
}
// src/ports/defaults/ports.ts
const DEFAULTS = {
	clock: () => new SystemClock(),
	timers: () => new SystemTimers(),
	random: () => new SystemRandom(),
	observer: () => new ChannelObserver()
};
var WholeClock = class {
	#clock;
	constructor(clock) {
		this.#clock = clock;
	}
	wall() {
		return Math.floor(this.#clock.wall());
	}
	monotonic() {
		return Math.floor(this.#clock.monotonic());
	}
};
function isForeignClock(clock) {
	if (clock instanceof SystemClock || clock instanceof WholeClock || clock?.monotonicMicros !== void 0) return false;
	return typeof clock?.wall === "function" && typeof clock.monotonic === "function";
}
function addPorts(given, names) {
	const added = names.filter((name) => given[name] === void 0).map((name) => [name, DEFAULTS[name]()]);
	const { clock, timers } = given;
	if (timers === void 0 && names.includes("timers") && isForeignClock(clock)) added.push(["clock", new WholeClock(clock)]);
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
// src/ports/redis.ts
var RedisError = class extends FaultlineError {
	static className = "RedisError";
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
// src/ports/defaults/node-redis-reconnect.ts
const BLOCKED_MS_MAX = 3e4;
async function reconnectIfDead(client, timeoutMs, silence) {
	const isSuspect = () => isConnected(client) && silence.lasts();
	const isDead = async (probe) => {
		await probe.sendCommand(["TIME"]);
		return !(await isAnyHeldUp(probe) ?? silence.lastedMs < BLOCKED_MS_MAX);
	};
	if (!isSuspect() || !await askNewConnection(client, timeoutMs, isDead)) return;
	await wait(timeoutMs);
	if (isSuspect()) await reconnect(client, timeoutMs);
}
async function reconnectIfDemoted(client, timeoutMs) {
	const isPrimary = async (probe) => !/"role"[,:]"replica"/.test(JSON.stringify(await probe.sendCommand(["HELLO"]).catch(() => null)));
	if (await askNewConnection(client, timeoutMs, isPrimary) && isConnected(client)) await reconnect(client, timeoutMs);
	else await wait(timeoutMs);
}
async function isAnyHeldUp(probe) {
	const ask = (...words) => probe.sendCommand(words).then(String, () => void 0);
	if (/^blocked_clients:0\s/m.test(await ask("INFO", "clients") ?? "")) return false;
	return (await ask("CLIENT", "LIST"))?.split("\n").some((line) => / flags=\S*b.* qbuf=[1-9]/.test(line));
}
async function askNewConnection(client, timeoutMs, ask) {
	const reconnectStrategy = () => new Error("A probe connects only once.");
	const probe = client.duplicate({ socket: {
		...client.options?.socket,
		connectTimeout: timeoutMs,
		reconnectStrategy
	} });
	probe.on("error", () => void 0);
	const answer = probe.connect().then(() => ask(probe));
	try {
		return await Promise.race([answer, wait(2 * timeoutMs).then(() => false)]);
	} catch {
		return false;
	} finally {
		if (probe.isOpen) close(probe);
	}
}
async function reconnect(client, timeoutMs) {
	await Promise.race([close(client), wait(timeoutMs)]);
	await client.connect();
}
function isConnected(client) {
	return client.isOpen && client.isReady !== false;
}
async function close(client) {
	try {
		if (client.destroy === void 0) await client.disconnect();
		else client.destroy();
	} catch {}
}
function wait(ms) {
	return new Promise((resolve) => void setTimeout(resolve, ms).unref());
}
// src/ports/option-checks.ts
const PORT_METHODS = {
	clock: ["monotonic"],
	timers: ["create"],
	random: ["integer"],
	observer: ["state", "point"],
	disk: ["read", "write"]
};
var OptionChecks = class {
	#component;
	constructor(component) {
		this.#component = component;
	}
	integer(option, got, { min = 1, max = Number.MAX_SAFE_INTEGER } = {}) {
		if (got === void 0 || Number.isInteger(got) && got >= min && got <= max) return;
		const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
		throw this.invalid(option, `an integer ${range}`, got);
	}
	delayMs(option, got, { min = 1, max = DELAY_MS_MAX } = {}) {
		this.integer(option, got, {
			min,
			max
		});
	}
	positive(option, got, { mayBeInfinite = false } = {}) {
		if (got === void 0 || typeof got === "number" && got > 0 && (mayBeInfinite || got < 1e400)) return;
		throw this.invalid(option, "a number above 0", got);
	}
	required(options, names, prefix = "") {
		const missing = names.find((name) => Object(options)[name] === void 0);
		if (missing !== void 0) throw this.invalid(prefix + missing, "a value", void 0);
	}
	type(option, got, type) {
		if (got === void 0 || typeof got === type && got !== null) return;
		throw this.invalid(option, type === "object" ? "an object" : `a ${type}`, got);
	}
	functions(options, names) {
		for (const name of names) this.type(name, options[name], "function");
	}
	oneOf(option, got, values) {
		if (got === void 0 || values.includes(got)) return;
		throw this.invalid(option, values.map(describe).join(" or "), got);
	}
	methods(option, got, names) {
		const has = (name) => typeof Object(got)[name] === "function";
		if (got === void 0 || names.every(has)) return;
		throw this.invalid(option, `an object with ${names.map((name) => `${name}()`).join(", ")}`, got);
	}
	ports(options, used = Object.keys(PORT_METHODS)) {
		for (const name of used) this.methods(name, options[name], PORT_METHODS[name]);
	}
	invalid(option, expected, got, code = "OPTION_INVALID") {
		return new FaultlineError(code, `Invalid option ${option} of ${this.#component}; expected ${expected}, but got ${describe(got)}.`, {
			option,
			got
		});
	}
};
function describe(value) {
	if (typeof value === "string") return JSON.stringify(value);
	if (typeof value === "bigint") return `${value}n`;
	if (typeof value === "function") return "a function";
	if (value instanceof Promise) return "a promise, which you must await first";
	return typeof value === "object" && value !== null ? "another kind of object" : String(value);
}
// src/ports/defaults/warn.ts
const PASSING = new Set([
	"REDIS_UNAVAILABLE",
	"REDIS_LOST",
	"REDIS_TIMEOUT",
	"POSTGRES_UNAVAILABLE",
	"POSTGRES_TIMEOUT",
	"LOCK_LATE",
	"LOCK_SERVER",
	"LOCK_MINORITY",
	"LOCK_PROPOSAL"
]);
const WARNINGS_MAX = 100;
function createWarner() {
	const warned = new Set();
	return (error) => {
		if (error instanceof FaultlineError && PASSING.has(error.code) || warned.has(error.message) || warned.size >= WARNINGS_MAX) return;
		warned.add(error.message);
		process.emitWarning(error.message, "FaultlineWarning");
	};
}
const warnOnce = createWarner();
// src/ports/defaults/convert-options.ts
function convertOptions(component, given, conversions) {
	const changes = {};
	for (const [option, convert] of Object.entries(conversions)) {
		const got = Object(given)[option];
		const used = got === void 0 ? got : convert(got);
		if (Object.is(used, got)) continue;
		changes[option] = used;
		if (got === null) continue;
		warnOnce(new Error(`The option ${option} of ${component} is ${describe(got)}; ${describe(used)} is used instead.`));
	}
	if (Object.keys(changes).length === 0) return given;
	return Object.assign(Object.create(Object.getPrototypeOf(given)), given, changes);
}
const toDefault = (got) => got ?? void 0;
const toNumber = (got) => {
	return (typeof got === "bigint" || typeof got === "string" && got.trim() !== "") && !Number.isNaN(Number(got)) ? Number(got) : toDefault(got);
};
function toDelay({ zeroMs = 0, max = DELAY_MS_MAX } = {}) {
	return (got) => {
		const delayMs = toNumber(got);
		if (typeof delayMs !== "number" || !(delayMs >= 0)) return delayMs;
		return delayMs === 0 ? zeroMs : Math.min(max, Math.ceil(delayMs));
	};
}
// src/ports/defaults/redis-commands.ts
const TIMEOUT_MS_MAX = 1e9;
var RedisCommands = class {
	timeoutMs;
	wait = async (replicas, timeoutMs) => Number(await this.#call("WAIT", String(replicas), String(timeoutMs)));
	#digests = new Map();
	constructor(options) {
		const { timeoutMs = 1e3 } = convertOptions("a lock", options, { timeoutMs: toDelay({ max: TIMEOUT_MS_MAX }) });
		new OptionChecks("a lock").delayMs("timeoutMs", timeoutMs, { max: TIMEOUT_MS_MAX });
		this.timeoutMs = timeoutMs;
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
		return left === -2 ? void 0 : left === -1 ? 1e400 : left;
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
			const timeout = setTimeout(() => {
				reject(new RedisError("REDIS_TIMEOUT", command));
				this.onTimeout?.();
			}, this.timeoutMs);
			this.send(command, args).finally(() => clearTimeout(timeout)).then((reply) => resolve(reply), reject);
		});
	}
};
// src/ports/defaults/redis-clients.ts
const NOT_SENT = /^(?:Stream isn't writeable|Cluster isn't ready)/;
var IoRedisAdapter = class extends RedisCommands {
	keyPrefix;
	host;
	isCluster;
	#client;
	constructor(client, options = {}) {
		super(options);
		this.#client = client;
		this.keyPrefix = client.options?.keyPrefix?.toString() ?? "";
		const { host = "", sentinels } = client.options ?? {};
		this.host = Array.isArray(sentinels) ? "" : host;
		this.isCluster = client.isCluster === true;
		if (this.isCluster) this.wait = void 0;
	}
	async send(command, args) {
		const wasEnded = this.#client.status === "end";
		try {
			const name = command.toLowerCase();
			return await (sortsPipelines(this.#client) ? callAlone(this.#client, name, args) : this.#client.call(name, ...args));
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
function sortsPipelines(client) {
	const { isCluster, options } = client;
	return isCluster === true && options?.enableAutoPipelining === true;
}
async function callAlone(client, command, args) {
	const [[error, reply] = [null, null]] = await client.pipeline().call(command, ...args).exec() ?? [];
	if (error !== null) throw error;
	return reply;
}
const SERVER_REPLY = /^[A-Z]{3,}(?: |$)/;
const REPLICA_REPLY = /^(?:READONLY|MASTERDOWN) /;
const NODE_REDIS_NOT_SENT = /^The client is (?:closed|offline)$/;
const PLAIN_REPLIES = { typeMapping: {} };
var NodeRedisAdapter = class extends RedisCommands {
	keyPrefix;
	host;
	#client;
	#answers = 0;
	#silence;
	#checked = new Set();
	constructor(client, options) {
		super(options);
		const { _keyPrefix: prefixOfPool } = client;
		const { keyPrefix = prefixOfPool, socket } = client.options ?? {};
		this.#client = client;
		this.keyPrefix = keyPrefix?.toString() ?? "";
		this.host = socket?.host ?? "";
		if (client.options === void 0) this.wait = void 0;
	}
	toKey(key) {
		return this.keyPrefix + key;
	}
	async send(command, args) {
		let sender = this.#client;
		const sendWith = (client) => (sender = client).sendCommand([command, ...args], PLAIN_REPLIES);
		try {
			const reply = await (isPool(this.#client) ? this.#client.execute(sendWith) : sendWith(this.#client));
			this.#answers++;
			return reply;
		} catch (error) {
			const { message, code } = toError(error);
			if (code === void 0 && SERVER_REPLY.test(message)) {
				this.#answers++;
				if (REPLICA_REPLY.test(message)) this.#check(sender, (client) => reconnectIfDemoted(client, this.timeoutMs));
				throw new RedisError("REDIS_REPLY", command, {
					reply: message,
					cause: error
				});
			}
			throw new RedisError(NODE_REDIS_NOT_SENT.test(message) ? "REDIS_UNAVAILABLE" : "REDIS_LOST", command, { cause: error });
		}
	}
	onTimeout() {
		const answers = this.#answers;
		const nowMs = performance.now();
		if (this.#silence?.answers !== answers) this.#silence = {
			answers,
			sinceMs: nowMs
		};
		const silence = {
			lastedMs: nowMs - this.#silence.sinceMs,
			lasts: () => this.#answers === answers
		};
		this.#check(this.#client, (client) => reconnectIfDead(client, this.timeoutMs, silence));
	}
	#check(client, reconnect) {
		if (this.#checked.has(client) || !("duplicate" in client)) return;
		this.#checked.add(client);
		reconnect(client).catch(() => void 0).finally(() => this.#checked.delete(client));
	}
};
function isPool(client) {
	return "idleClients" in client && "execute" in client;
}
function toRedisPort(client, options = {}) {
	const has = (method) => typeof Object(client)[method] === "function";
	if (has("call") && has("sendCommand")) return new IoRedisAdapter(client, options);
	if (has("getSlotMaster") || has("getMasterNode")) throw invalidClient("a cluster or sentinel client of node-redis");
	if (has("send_command")) throw invalidClient("a client of node-redis 3 or older");
	if (Object(client).options?.legacyMode === true) throw invalidClient("a client of node-redis in legacyMode");
	if (has("sendCommand")) return new NodeRedisAdapter(client, options);
	if (has("eval")) return client;
	if (has("call")) return new IoRedisAdapter(client, options);
	throw invalidClient(has("then") ? "a promise, which you must await first" : typeof client);
}
function invalidClient(got) {
	return new FaultlineError("REDIS_CLIENT", `Invalid option redis of a lock; expected a client of ioredis 5 or later, or one from createClient of node-redis 4 or later, but got ${got}.`, { got });
}
// src/ports/listeners.ts
var Listeners = class {
	#observer;
	#onError;
	constructor(observer, onError) {
		this.#observer = observer;
		this.#onError = onError;
	}
	call(name, listener) {
		try {
			const result = listener();
			if (result instanceof Promise) result.catch((error) => {
				this.#report(name, error);
			});
		} catch (error) {
			this.#report(name, error);
		}
	}
	fail(error) {
		this.call("onError", () => this.#onError?.(toError(error)));
	}
	#report(name, error) {
		if (name !== "onError") this.fail(error);
		try {
			this.#observer.point("listener-failed", {
				listener: name,
				error: String(error)
			});
		} catch {}
	}
};
// src/components/lock/lock-port.ts
const LOSS_TEXTS = {
	expired: "it could not be extended in time",
	taken: "the server says that it is not ours",
	overtaken: "another server has granted it with a larger token"
};
var LockLostError = class extends FaultlineError {
	static className = "LockLostError";
	loss;
	constructor(key, token, reason) {
		const loss = reason === "overtaken" ? "taken" : reason;
		const why = LOSS_TEXTS[reason];
		super("LOCK_LOST", `The lock "${key}" is lost: ${why}. Stop what it protects.`, {
			key,
			token,
			loss
		});
		this.loss = loss;
	}
};
function acquireOptions(key, options) {
	const { ttlMs = 3e4, waitMs = 0, autoExtend = true, above = 0n, holder, signal } = options;
	if (typeof key !== "string") throw new FaultlineError("LOCK_KEY", `A lock's key is a string; got ${typeof key}.`);
	if (key.length < 1 || key.length > 256) throw new FaultlineError("LOCK_KEY", `A lock's key has 1…256 units; got ${String(key.length)}.`, { key });
	if (!Number.isSafeInteger(ttlMs) || ttlMs < 10 || ttlMs > 864e5) throw new FaultlineError("LOCK_TTL_RANGE", `ttlMs of "${key}" is ${String(ttlMs)}; expected 10…86400000.`, { ttlMs });
	if (!Number.isSafeInteger(waitMs) || waitMs < 0) throw new FaultlineError("LOCK_WAIT_RANGE", `waitMs of "${key}" is ${String(waitMs)}; expected an integer ≥ 0.`, { waitMs });
	const check = new OptionChecks("a request for a lock");
	check.type("autoExtend", autoExtend, "boolean");
	check.methods("signal", signal, ["addEventListener", "throwIfAborted"]);
	const floor = String(above);
	if (!/^\d{1,19}$/.test(floor)) throw check.invalid("above", "a fencing token", above);
	if (holder !== void 0 && !isHolderName(holder)) throw check.invalid("holder", HOLDER_NAME, holder);
	return {
		ttlMs,
		waitMs,
		autoExtend,
		above: BigInt(floor),
		holder,
		signal
	};
}
const HOLDER_NAME = "1 to 256 characters without white space";
function isHolderName(name) {
	return typeof name === "string" && /^\S{1,256}$/.test(name);
}
// src/components/lock/signals.ts
function followSignal(signal, onAbort) {
	signal.addEventListener("abort", onAbort);
	return () => signal.removeEventListener("abort", onAbort);
}
function checkOnRead(signal, check) {
	const prototype = Object.getPrototypeOf(signal);
	const isAborted = () => {
		check();
		return Reflect.get(prototype, "aborted", signal);
	};
	const throwIfAborted = () => {
		check();
		prototype.throwIfAborted.call(signal);
	};
	Object.defineProperties(signal, {
		aborted: {
			get: isAborted,
			configurable: true
		},
		throwIfAborted: {
			value: throwIfAborted,
			configurable: true,
			writable: true
		}
	});
}
// src/components/lock/granted-lock.ts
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
		checkOnRead(this.#abort.signal, () => this.isHeld());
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
			isOurs = await granter.extend(this.key, this.token, ttlMs, this.fencing);
		} catch (error) {
			if (error instanceof LockLostError && this.isHeld()) this.#lose(error.loss, error);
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
	#lose(loss, error = new LockLostError(this.key, this.token, loss)) {
		this.#end();
		this.#options.states.free(this, loss);
		this.#abort.abort(error);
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
// src/components/lock/run-locked.ts
async function runLocked(lock, work, own) {
	const { signal, unfollow } = own === void 0 ? { signal: lock.signal } : joinSignals(lock, own);
	let value;
	try {
		value = await work(lock.fencing, signal, lock);
	} finally {
		unfollow?.();
		await lock.release();
	}
	const lost = await findLoss(lock);
	return lost === void 0 ? {
		outcome: "done",
		value
	} : {
		outcome: "lost",
		value,
		lost
	};
}
function joinSignals(lock, own) {
	if (own.aborted) return { signal: AbortSignal.abort(own.reason) };
	const joined = new AbortController();
	checkOnRead(joined.signal, () => lock.isHeld());
	if (lock.signal.aborted) joined.abort(lock.signal.reason);
	lock.signal.addEventListener("abort", () => joined.abort(lock.signal.reason));
	return {
		signal: joined.signal,
		unfollow: followSignal(own, () => joined.abort(own.reason))
	};
}
async function findLoss(released) {
	if (released.signal.aborted) return released.signal.reason;
	return await released.release() === "lost" ? new LockLostError(released.key, released.token, "taken") : void 0;
}
// src/components/lock/waiter-pace.ts
const RETRY_MS_MIN = 4;
const RETRY_MS_MAX = 100;
const ATTEMPTS_PER_HOLD = 32;
const CROWD_SIZE = 22;
const CROWD_MS = 50;
const COMPETITORS_PER_RACE = 2;
var WaiterPace = class {
	#options;
	#seen;
	#competitors = 0;
	#pauseMs = RETRY_MS_MAX;
	constructor(options) {
		this.#options = options;
	}
	get isQuick() {
		return this.#seen !== void 0 && this.#pauseMs < RETRY_MS_MAX;
	}
	noteLostRace() {
		this.#competitors += COMPETITORS_PER_RACE;
	}
	drawPauseMs(grant) {
		const { clock, random, retryMs } = this.#options;
		const nowMs = clock.monotonic();
		if (grant === void 0) this.#seen = void 0;
		else if (grant !== this.#seen?.grant) {
			this.#seen = {
				grant,
				atMs: nowMs
			};
			this.#competitors++;
		}
		const heldMs = nowMs - (this.#seen?.atMs ?? -1e400);
		const crowding = Math.min(1, this.#competitors / CROWD_SIZE - 1);
		const fittingMs = Math.floor(Math.max(heldMs / ATTEMPTS_PER_HOLD, crowding * CROWD_MS));
		this.#pauseMs = retryMs ?? Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, fittingMs));
		return this.#pauseMs + random.integer(0, this.#pauseMs);
	}
};
// src/components/assertions/assertions.ts
const channels = process.getBuiltinModule("node:diagnostics_channel");
const simulation = channels.channel(ASSERTION_CHANNEL);
const events = channels.channel(EVENT_CHANNEL);
function tell(call) {
	simulation.publish(call);
	return call.isTrue;
}
function reportBroken(kind, message, details) {
	if (events.hasSubscribers) events.publish({
		point: "assertion.broken",
		fields: {
			kind,
			message,
			details
		}
	});
}
function always(condition, message, details) {
	if (simulation.hasSubscribers) tell({
		kind: "always",
		name: message,
		isTrue: Boolean(condition),
		value: details,
		callee: always
	});
	else if (!condition) reportBroken("always", message, details);
}
function faultPoint(name) {
	if (simulation.hasSubscribers) tell({
		kind: "faultPoint",
		name,
		isTrue: true,
		value: void 0,
		callee: faultPoint
	});
}
// src/components/lock/lock-client.ts
var LockClient = class {
	#ports;
	#granter;
	#states;
	constructor(given, granter) {
		const max = 1e9;
		const ports = convertOptions("a lock", given, { retryMs: toDelay({
			zeroMs: 1,
			max
		}) });
		const check = new OptionChecks("a lock");
		check.ports(ports, ALL_PORTS);
		check.delayMs("retryMs", ports.retryMs, { max });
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
	async using(key, options, work) {
		if (typeof work !== "function") throw new OptionChecks("using(key, options, work)").invalid("work", "a function", work);
		const { signal: own } = acquireOptions(key, { ...options });
		const got = await this.acquire(key, options);
		if (got.outcome !== "granted") return got;
		return await runLocked(got.lock, work, own);
	}
	takeOver(key, token, options = {}) {
		return untilAborted(this.#takeOver(key, token, options), options.signal);
	}
	async #acquire(key, options) {
		const wanted = acquireOptions(key, options);
		const { signal } = wanted;
		signal?.throwIfAborted();
		const { clock } = this.#ports;
		const giveUpAt = clock.monotonic() + wanted.waitMs;
		const isWaiting = wanted.waitMs > 0;
		if (isWaiting) this.#states.wait(key, 1);
		let token = this.#token(wanted);
		const pace = new WaiterPace(this.#ports);
		let isInDoubt = false;
		let result;
		for (let attempts = 1;; attempts++) {
			const attempt = await (pace.isQuick ? this.#poll(key, token, {
				wanted,
				pace
			}) : this.#attempt(key, token, wanted));
			result = attempt.result;
			isInDoubt = attempt.doubt !== "none" || isInDoubt && result.outcome === "unavailable";
			if (result.outcome === "granted" || isAborted(signal)) break;
			if (attempts === 1 && attempt.doubt === "unanswered") continue;
			if (clock.monotonic() >= giveUpAt) break;
			if (isInDoubt) {
				this.#abandon(key, token);
				token = this.#token(wanted);
				isInDoubt = false;
			}
			await this.#pause(Math.min(giveUpAt - clock.monotonic(), pace.drawPauseMs(attempt.grant)), signal);
			if (isAborted(signal)) break;
		}
		if (isWaiting) this.#states.wait(key, -1);
		if (isInDoubt) this.#abandon(key, token);
		if (result.outcome === "unavailable") this.#warn(key, result.error);
		return result;
	}
	async #takeOver(key, offered, options) {
		const wanted = acquireOptions(key, options);
		wanted.signal?.throwIfAborted();
		if (offered === void 0) warnOnce(new Error("takeOver got no token, so it takes the lock only if that is free."));
		const from = offered?.toString();
		if (offered === null || from === "") return { outcome: "busy" };
		const to = this.#token(wanted);
		let attempt = await this.#attempt(key, to, wanted, from);
		if (attempt.doubt === "unanswered") attempt = await this.#attempt(key, to, wanted, from);
		const { result, doubt } = attempt;
		if (doubt !== "none") this.#abandon(key, to);
		if (result.outcome === "unavailable") this.#warn(key, result.error);
		return result;
	}
	async #poll(key, token, { wanted, pace }) {
		if (this.#granter.findGrant === void 0) return await this.#attempt(key, token, wanted);
		try {
			const grant = await this.#granter.findGrant(key);
			if (grant !== void 0) return {
				result: { outcome: "busy" },
				doubt: "none",
				grant
			};
		} catch (error) {
			return {
				result: {
					outcome: "unavailable",
					error: toError(error)
				},
				doubt: "none"
			};
		}
		const attempt = await this.#attempt(key, token, wanted);
		if (attempt.result.outcome === "busy") pace.noteLostRace();
		return attempt;
	}
	async #attempt(key, token, wanted, from) {
		const { clock, timers } = this.#ports;
		const { ttlMs, autoExtend } = wanted;
		const asked = await this.#ask(key, token, wanted, from);
		if (asked.outcome === "busy") return {
			result: { outcome: "busy" },
			doubt: "none",
			grant: asked.grant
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
		always(untilMs <= askedAtMs + ttlMs, "a holder counts on no more time than it has asked for");
		faultPoint("after a lock is granted, before its holder knows");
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
	#pause(delayMs, signal) {
		const { timers } = this.#ports;
		return new Promise((resolve) => {
			const end = () => {
				timer.cancel();
				unfollow?.();
				resolve();
			};
			const timer = timers.create("lock retry", end);
			timer.arm(Math.max(0, delayMs));
			const unfollow = signal && followSignal(signal, end);
		});
	}
	#token({ holder }) {
		let token = "";
		for (let i = 0; i < 4; i++) token += this.#ports.random.uint32().toString(16).padStart(8, "0");
		return holder === void 0 ? token : `${token}:${holder}`;
	}
	#warn(key, error) {
		const isConnection = error instanceof RedisError && error.code !== "REDIS_REPLY";
		this.#ports.observer.point("lock.unavailable", {
			key,
			warning: isConnection ? "Redis connection failed. Distributed locking disabled." : error.message,
			error: error instanceof FaultlineError ? error.code : error.name
		});
	}
};
function readHolder(token) {
	return /^[0-9a-f]{32}:(.+)$/.exec(token)?.[1] ?? "";
}
function isAborted(signal) {
	return signal?.aborted === true;
}
function untilAborted(acquiring, signal) {
	if (signal === void 0) return acquiring;
	return new Promise((resolve, reject) => {
		const fail = reject;
		const onAbort = () => fail(signal.reason);
		acquiring.finally(followSignal(signal, onAbort)).then((result) => {
			if (!signal.aborted) return resolve(result);
			if (result.outcome === "granted") result.lock.release();
			onAbort();
		}, fail);
	});
}
// src/components/lock/redis-assumptions.ts
function checkAssumptions(check, options) {
	for (const name of [
		"allowEviction",
		"assumeNoEviction",
		"assumeFirstStart"
	]) check.type(name, options[name], "boolean");
}
// src/components/lock/lock-keys.ts
const LIFE_KEY = "fence:life";
const SINCE_KEY = "fence:since";
const SLOTS = 16384;
const encoder = new TextEncoder();
function fenceKey(key, prefix) {
	return keyBeside("fence", key, prefix);
}
function noticeKey(key, token) {
	return `${fenceKey(key)}:${token}`;
}
function keyBeside(name, key, prefix) {
	const plain = key.includes("{") ? `${name}:${key}` : `${name}:{${key}}`;
	if (prefix === void 0) return plain;
	const slot = slotOf(prefix + key);
	if (slotOf(prefix + plain) === slot) return plain;
	const numbered = `${name}:{${String(numberIn(slot))}}:${key}`;
	return slotOf(prefix + numbered) === slot ? numbered : besidePrefix(name, key, prefix);
}
function keyInSlot(name, key, prefix) {
	const slot = slotOf(prefix + key);
	const numbered = `${name}:{${String(numberIn(slot))}}`;
	return slotOf(prefix + numbered) === slot ? numbered : besidePrefix(name, key, prefix);
}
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
function isKeyForbidden(error) {
	return error instanceof RedisError && /^NOPERM .* to access .*\bkeys?\b/.test(String(error.facts["reply"]));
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
// src/components/lock/lock-scripts.ts
const IN_TIME = `
local time = redis.call("TIME")
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local is_late = now > tonumber(ARGV[#ARGV])
`;
const FIND_LIFE = `
local function find_life(life_key, replication, replid)
  local life, is_reset = replid, false
  if life_key == nil then
    local statistics = redis.call("INFO", "commandstats")
    local reset = string.match(statistics, "cmdstat_config|resetstat:calls=%d+,usec=%d+")
    local marks = reset or ""
    for line in string.gmatch(statistics, "cmdstat_flush%a+:calls=[1-9]%d*,usec=%d+") do
      marks = marks .. line
    end
    life, is_reset = marks == "" and replid or redis.sha1hex(replid .. marks), reset ~= nil
  else
    life = string.match(redis.call("GET", life_key) or "", "^" .. replid .. " (%x+)$")
    if life == nil then
      life = redis.sha1hex(replid .. ARGV[1] .. time[1] .. time[2])
      redis.call("SET", life_key, replid .. " " .. life)
    end
  end
  local is_primary = string.find(replication, "role:master", 1, true)
  local syncs = is_primary and string.match(redis.call("INFO", "stats"), "sync_full:[1-9]%d*")
  return syncs and redis.sha1hex(life .. syncs) or life, is_reset
end
`;
const UNKNOWN_POLICY = "unknown";
const FIND_EVICTION = `
local function find_eviction()
  local memory = redis.pcall("INFO", "memory")
  if type(memory) ~= "string" then
    return "${UNKNOWN_POLICY}"
  end
  local policy = string.match(memory, "maxmemory_policy:(%S+)") or "${UNKNOWN_POLICY}"
  local is_unlimited = string.match(memory, "\\nmaxmemory:(%d+)") == "0"
  return (is_unlimited or policy == "noeviction") and "" or policy
end
`;
const FIND_AGE = `
local function find_age(since_key)
  local server = redis.pcall("INFO", "server")
  local uptime = type(server) == "string" and string.match(server, "uptime_in_seconds:(%-?%d+)")
  if uptime then
    return (uptime - 1) * 1000 + now % 1000
  end
  if since_key == nil then
    return nil
  end
  local since = tonumber(redis.call("GET", since_key) or "")
  if since == nil or since > now then
    since = now
    redis.call("SET", since_key, string.format("%.0f", now))
  end
  return now - since
end
`;
const INFO_NEEDED = "The option epochOf needs the command INFO inside a script. Give the user of the lock +info, or use a PostgresLock if this server forbids it.";
const GRANT = `${IN_TIME}${FIND_LIFE}${FIND_EVICTION}${FIND_AGE}
local function is_below(a, b)
  return #a < #b or (#a == #b and a < b)
end
local token, ttl, former, meant_life, floor, proof, is_floor_new, old_fence, eviction, start = unpack(ARGV)
if meant_life ~= "" then
  local replication = redis.pcall("INFO", "replication")
  if type(replication) ~= "string" then
    return redis.error_reply(replication.err .. ". ${INFO_NEEDED}")
  end
  local replid = string.match(replication, "master_replid:(%x+)")
  if replid == nil then
    return redis.error_reply("ERR INFO shows no master_replid. ${INFO_NEEDED}")
  end
  local life, is_reset = find_life(KEYS[3], replication, replid)
  if life ~= meant_life then
    local predecessor = string.match(replication, "master_replid2:(%x+)") or ""
    return {now, "server", life, find_eviction(), replid, predecessor, is_reset and "reset" or ""}
  end
end
if is_late then
  return {now, "late", "", find_eviction()}
end
local last = redis.call("GET", KEYS[2]) or "0"
if is_below(last, proof) then
  return {now, "behind", redis.sha1hex(meant_life .. proof)}
end
local holder = redis.call("GET", KEYS[1]) or ""
if holder == token and is_below(floor, last) then
  redis.call("PEXPIRE", KEYS[1], ttl)
  return {now, "granted", last}
end
if holder ~= token and holder ~= former then
  return {now, "busy", last, holder}
end
local policy = find_eviction()
if policy ~= "" and eviction ~= "allowed" and eviction ~= policy then
  return {now, "evicts", "", policy}
end
if last == "0" and holder == "" and start ~= "first" then
  local age = find_age(meant_life == "" and KEYS[3] or nil)
  if age == nil then
    return meant_life == "" and {now, "ageless"} or redis.error_reply("ERR INFO shows no uptime. ${INFO_NEEDED}")
  end
  if age < tonumber(ttl) then
    return {now, "young", string.format("%.0f", ttl - age)}
  end
end
if last == "0" and meant_life ~= "" and is_floor_new == "" and string.match(policy, "^allkeys") then
  return {now, "evicted", redis.sha1hex(meant_life .. token .. time[1] .. time[2]), policy}
end
if last == "0" and old_fence ~= "" then
  local old = string.match(tostring(redis.pcall("GET", old_fence)), "^[1-9]%d*$") or "0"
  floor = is_below(floor, old) and old or floor
end
local clock = time[1] .. string.format("%06d", time[2])
if meant_life == "" and is_below(floor, clock) and string.match(last, "^%d+$") then
  floor = clock
end
if is_below(last, floor) then
  redis.call("SET", KEYS[2], floor)
end
redis.call("INCR", KEYS[2])
redis.call("SET", KEYS[1], token, "PX", ttl)
return {now, "granted", redis.call("GET", KEYS[2])}
`;
const NO_LIFE = "none";
function listGrantArguments(request) {
	const { token, ttlMs, former = "", life = "", floor = 0n, proof = 0n, oldFence = "" } = request;
	const isFloorNew = request.isFloorNew === true ? "new" : "";
	const assumedPolicy = request.assumeNoEviction === true ? UNKNOWN_POLICY : "";
	const eviction = request.allowEviction === true ? "allowed" : assumedPolicy;
	const start = request.assumeFirstStart === true ? "first" : "";
	return [
		token,
		String(ttlMs),
		former,
		life,
		String(floor),
		String(proof),
		isFloorNew,
		oldFence,
		eviction,
		start
	];
}
const EXTEND = `${IN_TIME}${FIND_LIFE}
if redis.call("GET", KEYS[1]) ~= ARGV[1] then
  return {now, "lost"}
end
if is_late then
  return {now, "late"}
end
redis.call("PEXPIRE", KEYS[1], ARGV[2])
local replication = ARGV[3] == "life" and redis.pcall("INFO", "replication")
local replid = type(replication) == "string" and string.match(replication, "master_replid:(%x+)")
if not replid then
  return {now, "extended"}
end
local life = find_life(KEYS[2], replication, replid)
return {now, "extended", life, replid, string.match(replication, "master_replid2:(%x+)") or ""}
`;
const RELEASE = `
if redis.call("GET", KEYS[1]) == ARGV[1] then
  return redis.call("DEL", KEYS[1])
end
return 0
`;
const FIND_HOLDER = `${IN_TIME}
local holder = redis.call("GET", KEYS[1])
if not holder then
  return {now, "free"}
end
return {now, "held", redis.call("GET", KEYS[2]) or "0", holder}
`;
// src/components/lock/lock-server.ts
const CLUSTER_KEYS_MAX = 1e3;
const TIMEOUT_MS = 1e3;
const TRIES_MAX = 3;
const RELEASE_MS_MIN = 100;
const RELEASE_MS_MAX = 1600;
const WORDS_WITH_POLICY = [
	"late",
	"server",
	"evicted",
	"evicts"
];
var LockServer = class {
	eviction = "";
	#clock;
	#timers;
	#redis;
	#replicas;
	#assumptions;
	#fenceKeys = new Map();
	#lifeKeys = new Map();
	#sinceKeys = new Map();
	#aheadMs;
	#isCluster;
	#areStatisticsReset = false;
	#isLifeKeyForbidden = false;
	#isUptimeHidden = false;
	constructor(options, redis) {
		const { clock, timers, replicas = 0, allowEviction, assumeNoEviction, assumeFirstStart } = options;
		this.#clock = clock;
		this.#timers = timers;
		this.#redis = redis;
		this.#replicas = replicas;
		this.#assumptions = {
			allowEviction,
			assumeNoEviction,
			assumeFirstStart
		};
		this.#isCluster = redis.isCluster === true;
	}
	get isCluster() {
		return this.#isCluster;
	}
	findSlot(key) {
		return this.#isCluster ? slotOf((this.#redis.keyPrefix ?? "") + key) : 0;
	}
	async grant(key, wanted) {
		const request = {
			...wanted,
			...this.#assumptions
		};
		const reply = await this.#inOneSlot(() => request.life === void 0 ? this.#grantWithoutEpochs(key, request) : this.#grantInLife(key, request));
		if (reply.word === "granted" && this.#replicas > 0) await this.#awaitReplicas(key);
		return reply;
	}
	findToken(key) {
		return this.#redis.get(key);
	}
	async findHolder(key) {
		const ask = () => this.#ask(FIND_HOLDER, [key, this.#fenceKey(key)], []);
		const { word, values } = await this.#inOneSlot(ask);
		const [fencing = "", token = ""] = values;
		return word === "held" ? {
			token,
			fencing: BigInt(fencing)
		} : void 0;
	}
	async extend(key, token, ttlMs, onLife) {
		const keys = onLife === void 0 || this.#isLifeKeyForbidden ? [key] : [key, LIFE_KEY];
		const args = [token, String(ttlMs)];
		const { word, values } = await this.#ask(EXTEND, keys, onLife === void 0 ? args : [...args, "life"]);
		if (word === "late") throw lateError(key);
		if (word === "extended" && this.#replicas > 0) await this.#awaitReplicas(key);
		const [id, replid = "", predecessor = ""] = values;
		if (id !== void 0) onLife?.({
			id,
			replid,
			predecessor
		});
		return word === "extended";
	}
	endLife() {
		if (!this.#isCluster && !this.#isLifeKeyForbidden) this.#redis.del(LIFE_KEY).catch(() => void 0);
	}
	async release(key, token) {
		try {
			return await this.#release(key, token);
		} catch (error) {
			this.#releaseIn(RELEASE_MS_MIN, key, token);
			throw error;
		}
	}
	async #grantWithoutEpochs(key, request) {
		const fence = this.#fenceKey(key);
		const oldFence = (this.#redis.keyPrefix ?? "") === "" ? "" : fence;
		const args = listGrantArguments({
			...request,
			oldFence
		});
		if (!this.#isUptimeHidden) {
			const reply = await this.#ask(GRANT, [key, fence], args);
			if (reply.word !== "ageless") return reply;
			this.#isUptimeHidden = true;
		}
		return await this.#ask(GRANT, [
			key,
			fence,
			this.#findServerKey(SINCE_KEY, key, this.#sinceKeys)
		], args);
	}
	async #grantInLife(key, request) {
		const fence = this.#fenceKey(key);
		const ask = (...keys) => this.#ask(GRANT, keys, listGrantArguments(request));
		if (this.#isLifeKeyForbidden) return await ask(key, fence);
		if (!(this.findSlot("fence:life") === this.findSlot(key)) && !this.#areStatisticsReset) {
			const reply = await ask(key, fence);
			if (reply.word !== "server" || reply.values[4] !== "reset") return reply;
			this.#areStatisticsReset = true;
		}
		try {
			return await ask(key, fence, this.#findServerKey(LIFE_KEY, key, this.#lifeKeys));
		} catch (error) {
			if (!isKeyForbidden(error)) throw error;
			const reply = await ask(key, fence);
			this.#isLifeKeyForbidden = true;
			return reply;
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
			const [nowMs, word, ...values] = wordsOf(await this.#redis.eval(script, keys, [...args, String(untilMs)]));
			this.#aheadMs = nowMs - askedAtMs;
			if (WORDS_WITH_POLICY.includes(word)) this.#notePolicy(values[1] ?? this.eviction);
			if (word !== "late" || tries === TRIES_MAX) return {
				word,
				values,
				askedAtMs
			};
		}
	}
	#notePolicy(policy) {
		this.eviction = policy === "unknown" && this.#assumptions.assumeNoEviction === true ? "" : policy;
	}
	async #inOneSlot(ask) {
		const wasCluster = this.#isCluster;
		try {
			return await ask();
		} catch (error) {
			if (wasCluster || !isCrossSlot(error)) throw error;
			this.#isCluster = true;
			return await ask();
		}
	}
	async #awaitReplicas(key) {
		const { timeoutMs = TIMEOUT_MS } = this.#redis;
		const needed = this.#replicas;
		assert(this.#redis.wait !== void 0, "a lock with replicas has a client that can wait for them");
		const confirmed = await this.#redis.wait(needed, Math.ceil(timeoutMs / 2));
		if (confirmed >= needed) return;
		throw new FaultlineError("LOCK_REPLICAS", `${confirmed} of ${needed} replicas confirmed the lock "${key}" in time. Check the replicas of this Redis.`, {
			key,
			confirmed,
			needed
		});
	}
	#fenceKey(key) {
		return this.#isCluster ? this.#nameBeside(key, this.#fenceKeys, fenceKey) : fenceKey(key);
	}
	#findServerKey(name, key, known) {
		if (this.findSlot(name) === this.findSlot(key)) return name;
		return this.#nameBeside(key, known, (_, prefix) => keyInSlot(name, key, prefix));
	}
	#nameBeside(key, known, find) {
		const name = known.get(key) ?? find(key, this.#redis.keyPrefix ?? "");
		if (known.size >= CLUSTER_KEYS_MAX) known.clear();
		known.set(key, name);
		return name;
	}
};
function lateError(key) {
	return new FaultlineError("LOCK_LATE", `the server got the request for the lock "${key}" too late.`, { key });
}
function youngServerError(key, waitMs) {
	return new FaultlineError("LOCK_SERVER_YOUNG", `Redis may have restarted within the TTL of the lock "${key}", and has no record of it, so a former holder may still be at work. It grants the lock in ${Math.ceil(waitMs / 1e3)} s. For a server that a test has just started, set assumeFirstStart.`, {
		key,
		waitMs
	});
}
function evictionError(policy) {
	if (policy === "unknown") return new FaultlineError("LOCK_EVICTION", "Redis does not let the lock read its maxmemory-policy, so it may drop a held lock. Give the user of the lock +info. Where scripts may not call INFO, as on Redis Cloud and Redis Enterprise, set the policy to noeviction, and set assumeNoEviction.", { policy });
	return new FaultlineError("LOCK_EVICTION", `Redis has maxmemory-policy ${policy}, so it may drop ${policy.startsWith("allkeys") ? "a held lock or its last fencing token" : "a held lock"}. Set the policy to noeviction, or give the locks a Redis of their own. If two holders at a time do no harm, set allowEviction.`, { policy });
}
function wordsOf(reply) {
	if (Array.isArray(reply)) {
		const [now, word, ...values] = reply;
		const nowMs = Number(now);
		if (Number.isSafeInteger(nowMs) && typeof word === "string" && values.every((value) => typeof value === "string")) return [
			nowMs,
			word,
			...values
		];
	}
	throw new FaultlineError("LOCK_REPLY", `the lock's script gave ${JSON.stringify(reply)}.`);
}
// src/ports/time-limit.ts
function withinLimit(work, limit) {
	return new Promise((resolve, reject) => {
		const timer = limit.timers.create(limit.name, () => reject(limit.createError()));
		timer.arm(limit.limitMs);
		work.finally(() => timer.cancel()).then(resolve, reject);
	});
}
// src/components/lock/server-epochs.ts
const EPOCH_MAX = 0x7ffffffe;
const LIVES_MAX = 2e3;
const ASK_AGAIN_MS = 2e3;
function fencingEpoch(epoch) {
	assert(Number.isSafeInteger(epoch) && epoch >= 0 && epoch <= EPOCH_MAX, "an epoch is 0…2^31 − 2", { epoch });
	return BigInt(epoch) << 32n;
}
function epochOfToken(fencing) {
	return fencing <= 0n ? 0 : Number(fencing - 1n >> 32n);
}
var ServerEpochs = class {
	#options;
	#known = new Map();
	#asking = new Map();
	constructor(options) {
		this.#options = options;
	}
	async find(life) {
		return this.#known.get(life) ?? await (this.#asking.get(life) ?? this.#askInTime(life));
	}
	#askInTime(life) {
		const { timers, limitMs } = this.#options;
		const createError = () => new FaultlineError("LOCK_EPOCH", `epochOf gave no answer within ${limitMs} ms. Check its store, or raise epochTimeoutMs.`, { limitMs });
		let again;
		const asking = withinLimit(new Promise((resolve, reject) => {
			const ask = (nextMs) => {
				this.#ask(life).then(resolve, reject);
				again = timers.create("lock epoch again", () => ask(2 * nextMs));
				if (nextMs < limitMs) again.arm(nextMs);
			};
			ask(ASK_AGAIN_MS);
		}), {
			timers,
			name: "lock epoch",
			limitMs,
			createError
		}).finally(() => {
			again?.cancel();
			this.#asking.delete(life);
		});
		this.#asking.set(life, asking);
		return asking;
	}
	async #ask(life) {
		const epoch = parseEpoch(await this.#options.epochOf(life));
		if (this.#known.size >= LIVES_MAX) this.#known.clear();
		this.#known.set(life, epoch);
		return epoch;
	}
};
function parseEpoch(answer) {
	if ((typeof answer === "number" || typeof answer === "bigint" || typeof answer === "string") && /^\d{1,10}$/.test(String(answer)) && Number(answer) <= EPOCH_MAX) return Number(answer);
	const got = describe(answer);
	throw new FaultlineError("LOCK_EPOCH", `epochOf gave ${got}; expected a whole number from 1 to ${EPOCH_MAX}.`, { got });
}
// src/components/lock/overtaken-grants.ts
const KEYS_MAX = 1e3;
const NOTICE_MS = 864e5;
var OvertakenGrants = class {
	#redis;
	#lastTokens = new Map();
	constructor(redis) {
		this.#redis = redis;
	}
	noteOwnGrant(key, fencing) {
		this.#lastTokens.delete(key);
		this.#lastTokens.set(key, fencing);
		if (this.#lastTokens.size <= KEYS_MAX) return;
		const [oldest = ""] = this.#lastTokens.keys();
		this.#lastTokens.delete(oldest);
	}
	noteHolder({ key, token, fencing }) {
		const own = this.#lastTokens.get(key) ?? 0n;
		if (token === "" || own <= fencing) return;
		this.#redis.set(noticeKey(key, token), String(own), { ttlMs: NOTICE_MS }).catch(() => void 0);
	}
	async isOvertaken({ key, token, fencing }, presentEpoch) {
		const ownEpoch = epochOfToken(fencing);
		if (presentEpoch <= ownEpoch + 1) return false;
		try {
			const otherEpoch = epochOfToken(BigInt(await this.#redis.get(noticeKey(key, token)) ?? 0));
			return ownEpoch < otherEpoch && otherEpoch < presentEpoch;
		} catch {
			return false;
		}
	}
};
// src/components/lock/known-primaries.ts
const PRIMARIES_MAX = 2e3;
var KnownPrimaries = class {
	#primaries = new Map();
	#lives = new Map();
	#replaced = new Set();
	#grantedEpoch = 0;
	#busyEpochs = new Map();
	findLatestEpoch(asked) {
		let latest = this.#grantedEpoch;
		for (const [replid, epoch] of this.#busyEpochs) if (replid !== asked?.predecessor) latest = Math.max(latest, epoch);
		return latest;
	}
	guessLife(slot) {
		const known = this.#lives.get(slot);
		if (known !== void 0) return known;
		let nearest;
		for (const other of this.#lives.keys()) if (nearest === void 0 || Math.abs(other - slot) < Math.abs(nearest - slot)) nearest = other;
		return nearest === void 0 ? void 0 : this.#lives.get(nearest);
	}
	meet(slot, { id, replid, predecessor }, epoch) {
		const primary = this.#primaries.get(replid) ?? {
			replid,
			predecessor,
			epoch
		};
		primary.epoch = Math.max(primary.epoch, epoch);
		if (this.#primaries.size >= PRIMARIES_MAX) this.#primaries.clear();
		this.#primaries.set(replid, primary);
		const former = this.#lives.get(slot)?.id;
		if (former !== void 0 && former !== id) {
			for (const [other, life] of this.#lives) if (life.id === former) this.#lives.delete(other);
		}
		const life = {
			id,
			primary
		};
		this.#lives.set(slot, life);
		return life;
	}
	noteAnswer({ replid, predecessor }, epoch, isGrant) {
		if (isGrant) this.#grantedEpoch = Math.max(this.#grantedEpoch, epoch);
		else this.#busyEpochs.set(replid, Math.max(this.#busyEpochs.get(replid) ?? 0, epoch));
		for (const [other, busyEpoch] of this.#busyEpochs) if (busyEpoch <= this.#grantedEpoch || this.#busyEpochs.size > PRIMARIES_MAX) this.#busyEpochs.delete(other);
		if (this.#replaced.size >= PRIMARIES_MAX) this.#replaced.clear();
		this.#replaced.add(predecessor);
	}
	isReplaced({ replid }) {
		return this.#replaced.has(replid);
	}
};
// src/components/lock/redis-granter.ts
const EPOCHS_MAX = 4;
const REFUSAL_MS = 1e4;
var RedisGranter = class {
	description;
	#options;
	#primaries = new KnownPrimaries();
	#refused;
	#foreignEpoch;
	#eviction = "";
	constructor(options) {
		this.description = {
			kind: "redis",
			server: options.host
		};
		this.#options = options;
		this.#foreignEpoch = options.sharesEpochs ? 1e400 : 0;
	}
	acquire(key, token, ttlMs, above) {
		return this.#grant(key, {
			token,
			ttlMs,
			above
		});
	}
	findGrant(key) {
		return this.#options.server.findToken(key);
	}
	takeOver(key, { from, to }, ttlMs) {
		return this.#grant(key, {
			token: to,
			ttlMs,
			former: from,
			above: 0n
		});
	}
	async extend(key, token, ttlMs, fencing = 0n) {
		const { server, epochs, overtaken } = this.#options;
		if (epochs === void 0 || server.isCluster) return await server.extend(key, token, ttlMs);
		const isOvertaken = overtaken.isOvertaken({
			key,
			token,
			fencing
		}, this.#primaries.guessLife(0)?.primary.epoch ?? 0);
		const isOurs = await server.extend(key, token, ttlMs, (named) => {
			if (named.id === this.#primaries.guessLife(0)?.id) return;
			epochs.find(named.id).then((epoch) => this.#primaries.meet(0, named, epoch), () => void 0);
		});
		if (isOurs && await isOvertaken) throw new LockLostError(key, token, "overtaken");
		return isOurs;
	}
	release(key, token) {
		return this.#options.server.release(key, token);
	}
	async #grant(key, wanted) {
		const { server, epochs } = this.#options;
		let life = this.#primaries.guessLife(server.findSlot(key));
		let isFloorNew = false;
		let wasOvertaken = false;
		for (let asked = 0;; asked++) {
			const epoch = life?.primary.epoch ?? 0;
			const latestEpoch = this.#primaries.findLatestEpoch(life?.primary);
			const isOld = epoch < latestEpoch;
			let reply;
			try {
				reply = await server.grant(key, {
					...this.#bind(wanted, life),
					isFloorNew
				});
			} catch (error) {
				return unavailable(error, !(error instanceof RedisError && error.definite));
			}
			this.#noteEviction();
			const { word, values } = reply;
			if (word === "late") return unavailable(lateError(key), false);
			if (word === "evicts") return unavailable(evictionError(server.eviction), false);
			if (word === "young") return unavailable(youngServerError(key, Number(values[0])), false);
			if (word === "granted" || word === "busy") {
				if (wasOvertaken) server.endLife();
				this.#compareTokens(key, reply);
				return this.#read(reply, life, epoch);
			}
			if (word === "behind" && isOld && life !== void 0 && this.#isRefused(life.primary)) return unavailable(oldServerError(key, epoch, latestEpoch), false);
			if (epochs === void 0 || asked === EPOCHS_MAX) return unavailable(new FaultlineError("LOCK_SERVER", "the lock's server changed while it was asked."), false);
			const [id = "", , replid = "", predecessor = ""] = values;
			let next;
			try {
				next = await epochs.find(id);
			} catch (error) {
				return unavailable(error, false);
			}
			isFloorNew = word === "evicted";
			if (word === "server" || life === void 0) life = this.#primaries.meet(server.findSlot(key), {
				id,
				replid,
				predecessor
			}, next);
			else life.primary.epoch = Math.max(life.primary.epoch, next);
			if (word !== "behind") continue;
			const aboveEpoch = epochOfToken(wanted.above);
			if (isOld || next > aboveEpoch) wasOvertaken = true;
			else if (next < aboveEpoch) this.#foreignEpoch = Math.min(this.#foreignEpoch, aboveEpoch);
		}
	}
	#bind({ above, ...request }, life) {
		if (this.#options.epochs === void 0) return {
			...request,
			floor: above
		};
		if (life === void 0) return {
			...request,
			life: NO_LIFE
		};
		const { epoch } = life.primary;
		const aboveEpoch = epochOfToken(above) < this.#foreignEpoch ? epochOfToken(above) : 0;
		const laterEpoch = [this.#primaries.findLatestEpoch(life.primary), aboveEpoch].find((other) => other > epoch) ?? 0;
		const first = fencingEpoch(epoch);
		return {
			...request,
			life: life.id,
			floor: above > first ? above : first,
			proof: BigInt(laterEpoch) << 32n
		};
	}
	#compareTokens(key, { word, values: [fencing = "", holder = ""] }) {
		const { server, epochs, overtaken } = this.#options;
		if (epochs === void 0 || server.isCluster) return;
		if (word === "granted") overtaken.noteOwnGrant(key, BigInt(fencing));
		else if (/^\d+$/.test(fencing)) overtaken.noteHolder({
			key,
			token: holder,
			fencing: BigInt(fencing)
		});
	}
	#read({ word, values: [fencing = "", holder = ""], askedAtMs }, life, epoch) {
		if (life !== void 0 && !this.#options.server.isCluster) this.#primaries.noteAnswer(life.primary, epoch, word === "granted");
		if (life?.primary !== this.#refused?.primary) this.#refused = void 0;
		return word === "busy" ? {
			outcome: "busy",
			grant: holder
		} : {
			outcome: "granted",
			fencing: BigInt(fencing),
			askedAtMs
		};
	}
	#isRefused(primary) {
		const nowMs = this.#options.clock.monotonic();
		if (this.#refused?.primary !== primary) this.#refused = {
			primary,
			sinceMs: nowMs
		};
		return this.#primaries.isReplaced(primary) || nowMs - this.#refused.sinceMs < REFUSAL_MS;
	}
	#noteEviction() {
		const { eviction } = this.#options.server;
		if (eviction === this.#eviction) return;
		this.#eviction = eviction;
		if (eviction !== "") this.#options.onEviction(evictionError(eviction));
	}
};
function unavailable(error, mayBeGranted) {
	return {
		outcome: "unavailable",
		error: toError(error),
		mayBeGranted
	};
}
function oldServerError(key, epoch, latestEpoch) {
	return new FaultlineError("LOCK_OLD_SERVER", `the Redis that was asked for the lock "${key}" has epoch ${epoch}, but another has answered this client in epoch ${latestEpoch}. The lock works again once one of the two is a replica of the other. If the other is gone and this error lasts, delete the key ${LIFE_KEY} to begin a new epoch.`, {
		key,
		epoch,
		latestEpoch
	});
}
// src/components/lock/redis-lock.ts
var RedisLock = class extends LockClient {
	#server;
	constructor(given) {
		const options = addPorts(given, ALL_PORTS);
		const { timers, observer, epochOf, epochTimeoutMs = 3e4, replicas = 0, onWarning = createWarner() } = options;
		const check = new OptionChecks("RedisLock");
		check.type("epochOf", epochOf, "function");
		check.type("sharesEpochs", options.sharesEpochs, "boolean");
		check.delayMs("epochTimeoutMs", epochTimeoutMs);
		check.integer("replicas", replicas, { min: 0 });
		checkAssumptions(check, options);
		check.type("onWarning", onWarning, "function");
		const redis = toRedisPort(options.redis, options);
		if (replicas > 0 && redis.wait === void 0) throw check.invalid("replicas", "0 for a cluster, a pool or a port without wait()", replicas);
		const listeners = new Listeners(observer);
		const server = new LockServer(options, redis);
		const granter = new RedisGranter({
			server,
			overtaken: new OvertakenGrants(redis),
			clock: options.clock,
			host: redis.host,
			epochs: epochOf && new ServerEpochs({
				epochOf,
				timers,
				limitMs: epochTimeoutMs
			}),
			sharesEpochs: options.sharesEpochs ?? true,
			onEviction: (warning) => {
				observer.point("lock.eviction", { policy: String(warning.facts["policy"]) });
				listeners.call("onWarning", () => onWarning(warning));
			}
		});
		super(options, granter);
		this.#server = server;
	}
	async findHolder(key) {
		acquireOptions(key, {});
		const found = await this.#server.findHolder(key);
		return found && {
			holder: readHolder(found.token),
			fencing: found.fencing
		};
	}
};
export { RedisLock };
