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
const PASSING$1 = new Set([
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
		if (error instanceof FaultlineError && PASSING$1.has(error.code) || warned.has(error.message) || warned.size >= WARNINGS_MAX) return;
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
// src/components/lock/sql/sql-errors.ts
const SQL_STATE = /^(?:\d[\dA-Z]|F0|HV|P0|XX)[\dA-Z]{3}$/;
const DEPTH_MAX = 8;
function listCauses(error) {
	const causes = [];
	for (let next = error; typeof next === "object" && next !== null && causes.length < DEPTH_MAX;) {
		const fields = next;
		causes.push(fields);
		next = fields.original ?? fields.meta?.driverAdapterError ?? fields.cause;
	}
	return causes;
}
function listErrorCodes(error) {
	return listCauses(error).flatMap(({ code, originalCode, kind }) => [
		code,
		originalCode,
		kind
	]).filter((code) => typeof code === "string");
}
function findSqlState(error) {
	return listErrorCodes(error).find((code) => SQL_STATE.test(code));
}
function findReason(error) {
	return (listCauses(error).flatMap(({ message }) => typeof message === "string" && message.trim() || []).at(-1) ?? listErrorCodes(error).at(-1) ?? String(error)).replace(/^(?:WITH|SELECT|DO) .* - /s, "");
}
// src/components/lock/sql/sql-client.ts
const EXPECTED = "a client of pg or postgres, or a function that runs a statement of PostgreSQL and gives its rows";
const ADAPTERS = "docs/components/postgres.md has adapters for Drizzle, Prisma, Knex, Kysely and Sequelize";
const KNEX_REFUSAL = /^Expected \d+ bindings, saw 0$/;
function toQuery(client, component, option = "client") {
	const check = new OptionChecks(component);
	const { query, unsafe, escapeId, queryBuilder, getQueryInterface } = Object(client);
	if (typeof escapeId === "function") throw check.invalid(option, `${EXPECTED}; MySQL is not supported`, client);
	const needsAdapter = typeof queryBuilder === "function" || typeof getQueryInterface === "function";
	const method = [
		unsafe,
		query,
		client
	].find((found) => typeof found === "function");
	if (method === void 0 || needsAdapter) throw check.invalid(option, `${EXPECTED} (${ADAPTERS})`, client);
	return async (text, values = []) => {
		let result;
		try {
			result = await method.call(client, text, [...values]);
		} catch (error) {
			if (!KNEX_REFUSAL.test(String(Object(error).message))) throw error;
			result = await method.call(client, text.replace(/\$\d+/g, "?"), [...values]);
		}
		const rows = Array.isArray(result) ? result : Object(result).rows;
		if (!Array.isArray(rows)) throw unreadableAnswer(component, "a list of rows", describe(result));
		return rows;
	};
}
const DIGITS = /^\d+$/;
function readOptionalRow(rows, shape) {
	return rows.length === 0 ? void 0 : readRow(rows, shape);
}
function readRow(rows, { component, columns }) {
	const [row] = rows;
	const expected = `one row like { ${Object.keys(columns).join(", ")} }`;
	if (Array.isArray(row)) throw unreadableAnswer(component, expected, "a list in place of a row, as in [rows, metadata]");
	if (rows.length !== 1) throw unreadableAnswer(component, expected, `${rows.length} rows`);
	const values = Object.fromEntries(Object.entries(Object(row)).map(([name, value]) => [name.toLowerCase(), value]));
	for (const [column, pattern] of Object.entries(columns)) {
		const value = values[column];
		if (typeof value !== "string" || !pattern.test(value)) throw unreadableAnswer(component, expected, `a row whose ${column} is ${describe(value)}`);
	}
	return values;
}
function unreadableAnswer(component, expected, got) {
	return new FaultlineError("OPTION_INVALID", `${component} cannot read the answer of its client; expected ${expected}, but got ${got}. Let the function return only the rows, as plain objects; ${ADAPTERS}.`, {
		option: "client",
		got
	});
}
// src/components/lock/sql/table-catalog.ts
function removeSchema(name) {
	return name.slice(name.indexOf(".") + 1);
}
function addSchema(schema, name) {
	const escaped = schema.replace(/[?$\\]/g, (character) => `\\00${character.charCodeAt(0).toString(16)}`);
	return `${escaped === schema ? "" : "U&"}${escaped}.${removeSchema(name)}`;
}
function formatDefinition({ name, columns }) {
	return `CREATE TABLE IF NOT EXISTS ${name} (${columns})`;
}
function formatSchemasWith(name) {
	const table = removeSchema(name);
	return `FROM (SELECT oid, nspname FROM pg_namespace
    UNION SELECT to_regnamespace(quote_ident(nspname))::oid, nspname FROM unnest(current_schemas(true)) AS nspname) AS space
  LEFT JOIN pg_class AS class ON relnamespace = space.oid AND relname = '${table}'
  WHERE ${table === name ? "NOT pg_is_other_temp_schema(space.oid)" : `nspname || '.${table}' = '${name}'`} AND CASE WHEN has_schema_privilege(space.oid, 'USAGE')
    THEN to_regclass(quote_ident(nspname) || '.${table}') IS NOT NULL ELSE class.oid IS NOT NULL END`;
}
const SERVER_LIFE = "extract(epoch FROM greatest(pg_postmaster_start_time(), pg_stat_get_bgwriter_stat_reset_time()))::text";
const CREATOR = `CASE WHEN txid_current_if_assigned() IS NOT NULL THEN (
    SELECT json_build_object('id', (txid_current() + ((class.xmin::text::bigint - txid_current()) & 4294967295))::text,
      'serverLife', ${SERVER_LIFE}) FROM pg_locks
    WHERE relation = class.oid AND pid = pg_backend_pid() AND mode = 'AccessExclusiveLock') END`;
function formatScope(name) {
	const path = `, current_user, current_setting('search_path'), current_schemas(false), to_regclass('${name}')::oid`;
	return `json_build_array(current_database()${name === removeSchema(name) ? path : ""})::text`;
}
function parseScope(scope) {
	const [database, role, setting, path] = JSON.parse(scope);
	return {
		scope,
		database,
		role,
		setting,
		path
	};
}
function formatDestination(name) {
	return `json_build_array(current_database(), ${name === removeSchema(name) ? `to_regclass('${name}')::oid` : "NULL"})::text`;
}
const WITH_FRESH_CATALOG = "FROM pg_relation_is_updatable('pg_catalog.pg_ts_parser', false)";
async function findScope(query, { name, component }) {
	return readRow(await query(`SELECT ${formatScope(name)} AS scope ${WITH_FRESH_CATALOG}`), {
		component,
		columns: { scope: SCOPE }
	}).scope;
}
const SCOPE = /^\[/;
async function findTables(query, { name, component, marker }) {
	const oid = `coalesce(class.oid, to_regclass(quote_ident(nspname) || '.${removeSchema(name)}'))::bigint`;
	const isReadable = `has_schema_privilege(space.oid, 'USAGE') AND EXISTS (SELECT FROM pg_attribute
    WHERE attrelid = class.oid AND attname = '${marker.column}' AND has_column_privilege(attrelid, attnum, 'SELECT'))`;
	const rows = await query(`SELECT json_build_object('scope', ${formatScope(name)}, 'tables', array(
  SELECT json_build_object('schema', quote_ident(nspname), 'schemaName', nspname, 'oid', ${oid},
    'isReadable', ${isReadable}, 'creator', ${CREATOR})
  ${formatSchemasWith(name)} ORDER BY class.oid
), 'database', current_database(), 'role', current_user, 'setting', current_setting('search_path'),
'mayRunBlocks', CASE WHEN to_regproc('plpgsql_call_handler') IS NULL THEN false ELSE has_language_privilege('plpgsql', 'USAGE') END,
'maySeeActivity', has_function_privilege('pg_stat_get_activity(integer)', 'EXECUTE'),
'destination', ${formatDestination(name)}, 'path', current_schemas(true))::text AS found ${WITH_FRESH_CATALOG}`);
	return JSON.parse(readRow(rows, {
		component,
		columns: { found: /^\{/ }
	}).found);
}
async function hasCommitted(query, { id, serverLife }, { component }) {
	return readRow(await query(`SELECT coalesce(${`CASE WHEN ${SERVER_LIFE} = $1::text THEN txid_status($2::bigint) END`}, 'unknown') AS status`, [serverLife, id]), {
		component,
		columns: { status: /./ }
	}).status === "committed";
}
async function createTable(query, spec, lookup) {
	await runAsOnlyCreator(query, spec, `IF ${lookup.tables.length === 0 ? `NOT EXISTS (SELECT ${formatSchemasWith(spec.name)})` : "true"} THEN ${formatDefinition(spec)}; END IF`);
}
function waitForCreator(query, spec) {
	return runAsOnlyCreator(query, spec, "NULL");
}
async function runAsOnlyCreator(query, { name }, statement) {
	await runBlock(query, [
		"SET LOCAL client_min_messages = warning",
		"IF current_setting('synchronous_commit') = 'off' THEN SET LOCAL synchronous_commit = on; END IF",
		`PERFORM pg_advisory_xact_lock(hashtext('${name}'))`,
		"PERFORM FROM pg_catalog.pg_conversion LIMIT 0",
		statement
	]);
}
function waitForWriters(query, table) {
	return runBlock(query, [`LOCK TABLE ${table} IN SHARE MODE`]);
}
async function runBlock(query, steps) {
	await query(`DO 'BEGIN ${steps.join("; ").replaceAll("'", "''")}; END'`);
}
// src/components/lock/sql/table-markers.ts
const BOOLEAN$1 = /^(?:true|false)$/;
const PASSING = /^(?:40...|53...|55P03|25006|42P01)$/;
const INTERRUPTION = /^(?:08|57)/;
const WAIT_MS_MAX = 10;
const ATTEMPTS = "faultline.marker_attempts";
function formatMarker(schemaName) {
	return `\\used by schema ${schemaName}`;
}
function listPathEntries({ setting, role }) {
	return (setting.match(/"(?:[^"]|"")*"|[^\s,]+/g) ?? []).map(parseIdentifier).map((entry) => entry === "$user" ? role : entry);
}
function listSchemasAhead(session, { schemaName }) {
	const { path, role } = session;
	const entries = listPathEntries(session);
	if (!path.includes(schemaName)) return entries;
	return entries.slice(0, Math.max(0, entries.indexOf(schemaName))).filter((entry) => entry !== role || path.includes(role));
}
function parseIdentifier(text) {
	if (text.startsWith("\"")) return text.slice(1, -1).replaceAll("\"\"", "\"");
	return text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}
function addMarker(query, spec, marker) {
	return spec.marker.isInUserTransaction ? addInUserTransaction(query, spec, marker) : addAlone(query, spec, marker);
}
async function addAlone(query, spec, marker) {
	const steps = `SET LOCAL synchronous_commit = local; ${formatInsert(spec, marker)}`;
	try {
		await runBlock(query, [`${formatVariables(marker)} BEGIN ${steps}; END`]);
		return { type: "committed" };
	} catch (error) {
		const sqlState = findSqlState(error);
		if (sqlState === void 0 || INTERRUPTION.test(sqlState)) throw error;
		return judgeFailure(sqlState, findReason(error));
	}
}
async function addInUserTransaction(query, spec, marker) {
	const id = toHex(JSON.stringify([marker.table, marker.schemaName]));
	const attempts = `coalesce(nullif(current_setting('${ATTEMPTS}', true), ''), '{}')`;
	await runBlock(query, [`${formatVariables(marker)} user_timeout text = current_setting('lock_timeout'); attempts jsonb = ${attempts};
BEGIN
  IF attempts ->> '${id}' IS NOT NULL THEN RETURN; END IF;
  BEGIN
    ${formatInsert(spec, marker)};
    EXECUTE 'SET LOCAL lock_timeout = ' || quote_literal(user_timeout);
  EXCEPTION WHEN OTHERS THEN attempt = jsonb_build_object('sqlState', SQLSTATE, 'reason', SQLERRM);
  END;
  EXECUTE 'SET LOCAL ${ATTEMPTS} = ' || quote_literal(attempts || jsonb_build_object('${id}', attempt));
END`]);
	const row = readRow(await query(`WITH table_marker AS (SELECT ${attempts} AS attempts) SELECT attempts FROM table_marker`), {
		component: spec.component,
		columns: { attempts: /^\{/ }
	});
	const attempt = JSON.parse(row.attempts)[id];
	if (typeof attempt === "object") return judgeFailure(attempt.sqlState, attempt.reason);
	return { type: attempt === "found" ? "committed" : "pending" };
}
function judgeFailure(sqlState, reason) {
	return PASSING.test(sqlState) ? { type: "pending" } : {
		type: "omitted",
		reason
	};
}
function formatVariables({ schemaName }) {
	return `DECLARE marker text = ${`convert_from(decode('${toHex(formatMarker(schemaName))}', 'hex'), 'UTF8')`}; row_type oid; attempt jsonb = to_jsonb('found'::text);`;
}
function toHex(text) {
	return Array.from(new TextEncoder().encode(text), (byte) => byte.toString(16).padStart(2, "0")).join("");
}
function formatInsert({ marker: row }, { table }) {
	const exists = `EXISTS (SELECT FROM ${table} AS stored WHERE stored.${row.column}::text = marker)`;
	const refuseSerializable = `IF current_setting('transaction_isolation') = 'serializable' THEN
    RAISE 'it could cause serialization failures under SERIALIZABLE'; END IF`;
	const insert = [
		`row_type = pg_typeof(NULL::${table})`,
		"IF NOT EXISTS (SELECT FROM pg_class WHERE reltype = row_type) THEN RAISE serialization_failure; END IF",
		`IF NOT EXISTS (SELECT FROM pg_class WHERE reltype = row_type AND relkind = 'r' AND NOT relhasrules
      AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = pg_class.oid AND tgtype & 4 > 0)) THEN
      RAISE 'that is not a plain table, or it has a trigger, a rule or a foreign key'; END IF`,
		...row.isInUserTransaction ? [`IF NOT pg_try_advisory_xact_lock(hashtextextended(marker, row_type::bigint)) THEN RAISE lock_not_available; END IF`] : [],
		`INSERT INTO ${table} (${row.columns}) VALUES (${row.values}) ON CONFLICT DO NOTHING`,
		`IF NOT ${exists} THEN RAISE 'it conflicts with another row'; END IF`,
		"attempt = to_jsonb('added'::text)"
	];
	return [
		`SET LOCAL lock_timeout = ${WAIT_MS_MAX}`,
		...row.repeatsConflicts ? [] : [refuseSerializable],
		`IF NOT ${exists} THEN ${insert.join("; ")}; END IF`
	].join("; ");
}
async function hasMarker(query, spec, { of, within }) {
	if (!within.isReadable) return false;
	return readRow(await query(`WITH table_marker AS (SELECT $1::text AS marker)
SELECT EXISTS (SELECT FROM ${addSchema(within.schema, spec.name)} AS stored, table_marker
  WHERE stored.${spec.marker.column}::text = table_marker.marker)::text AS found`, [formatMarker(of.schemaName)]), {
		component: spec.component,
		columns: { found: BOOLEAN$1 }
	}).found === "true";
}
// src/components/lock/sql/sql-table.ts
const TABLE_NAME = /^(?:[a-z_][a-z0-9_]{0,62}\.)?[a-z_][a-z0-9_]{0,62}$/;
const MISSING = ["42P01", "3F000"];
const TRIES_MAX$2 = 100;
const WITHOUT_BLOCKS = {
	type: "omitted",
	reason: "its role may not use the language plpgsql"
};
var SqlTable = class {
	name;
	#spec;
	#placements = new Map();
	#used = new Map();
	#latest;
	constructor(name, spec) {
		if (typeof name !== "string" || !TABLE_NAME.test(name)) throw new OptionChecks(spec.component).invalid("table", "a name of lower-case letters, digits and _", name);
		this.name = name;
		this.#spec = {
			...spec,
			name
		};
	}
	get definition() {
		return formatDefinition(this.#spec);
	}
	get resolvedName() {
		return this.#latest?.table;
	}
	async use(query, work) {
		let placement = await this.#locate(query);
		for (let tries = 0; tries < TRIES_MAX$2; tries++) {
			const used = placement;
			const value = await work(used).catch((error) => {
				this.forgetIfMissing(used, error);
				throw error;
			});
			if (!used.canMove) return value;
			await this.mark(query, used);
			placement = await this.#locate(query);
			if (placement.table === used.table) return value;
		}
		throw this.createUnsteadyError();
	}
	async mark(query, { table, unmarked, lookup }) {
		for (const schemaName of unmarked) {
			const result = lookup.mayRunBlocks ? await addMarker(query, this.#spec, {
				table,
				schemaName
			}) : WITHOUT_BLOCKS;
			if (result.type !== "pending") unmarked.delete(schemaName);
			if (result.type === "omitted") this.#warnOfOmitted(table, result.reason);
		}
	}
	share({ lookup, found }, scope) {
		const choice = {
			found,
			formers: [],
			servesAnyPath: true
		};
		return this.#placements.get(scope) ?? this.#place({
			...lookup,
			...parseScope(scope)
		}, choice);
	}
	findKnown(scope) {
		return this.#placements.get(scope);
	}
	forgetIfMissing({ scope }, error) {
		const isMissing = MISSING.includes(findSqlState(error) ?? "");
		if (isMissing) this.#placements.delete(scope);
		return isMissing;
	}
	async resolve(query) {
		let lookup = await findTables(query, this.#spec);
		for (let tries = 0; tries < TRIES_MAX$2; tries++) {
			const table = this.#choose(lookup);
			const lost = await this.#findLost(query, lookup, table);
			if (table !== void 0 && lost === void 0) return this.#place(lookup, await this.#findFormers(query, lookup, table));
			if (lost !== void 0 && tries > 0) throw this.#createDroppedError(lost.schema);
			if (lost !== void 0) await waitForCreator(query, this.#spec);
			else await createTable(query, this.#spec, lookup);
			lookup = await findTables(query, this.#spec);
		}
		throw this.createUnsteadyError();
	}
	createUnsteadyError() {
		return new FaultlineError("POSTGRES_ERROR", `the statements of one call of ${this.#spec.component} kept reaching connections with different tables ${this.name}. Give the option table with its schema.`, { table: this.name });
	}
	async #locate(query) {
		if (this.#placements.size === 0) return await this.resolve(query);
		const scope = this.name !== removeSchema(this.name) && this.#used.size === 1 && this.#latest !== void 0 ? this.#latest.scope : await findScope(query, this.#spec);
		return this.#placements.get(scope) ?? await this.resolve(query);
	}
	#choose(lookup) {
		const { tables } = lookup;
		const [own] = listOnPath(lookup);
		if (own !== void 0) return own;
		if (tables.length === 1) return tables[0];
		const [current] = this.#listUsed(lookup);
		return tables.find(({ schema }) => schema === current?.schema);
	}
	async #findLost(query, lookup, chosen) {
		const histories = lookup.tables.length === 0 ? [...this.#used.get(lookup.database)?.values() ?? []] : [this.#listUsed(lookup)];
		for (const [used] of histories) {
			if (used === void 0 || lookup.tables.some(({ schema, oid }) => schema === used.schema || oid === used.oid)) continue;
			if (chosen !== void 0 && isPreferred(lookup, {
				table: chosen,
				to: used
			})) continue;
			if (used.creator === null || await hasCommitted(query, used.creator, this.#spec)) return used;
		}
	}
	#place(lookup, { found: table, formers, servesAnyPath }) {
		const hasSchema = this.name !== removeSchema(this.name);
		const isOnPath = lookup.path.includes(table.schemaName);
		const schemasAhead = hasSchema ? [] : listSchemasAhead(lookup, table);
		const placement = {
			scope: lookup.scope,
			table: addSchema(table.schema, this.name),
			followsPath: isOnPath && lookup.tables.length > 1,
			formerTables: formers.map(({ schema }) => addSchema(schema, this.name)),
			canMove: !hasSchema && (!isOnPath || schemasAhead.length > 0),
			unmarked: new Set(schemasAhead),
			servesAnyPath: servesAnyPath && !hasSchema,
			lookup,
			found: table
		};
		const ofDatabase = this.#used.get(lookup.database) ?? new Map();
		this.#used.set(lookup.database, ofDatabase.set(nameSessions(lookup), [table, ...formers]));
		if (table.creator === null) this.#placements.set(placement.scope, placement);
		this.#latest = placement;
		if (!hasSchema && !isOnPath) this.#warnOfForeign(placement.table);
		if (placement.followsPath) this.#warnOfSeveral(lookup.tables);
		return placement;
	}
	async #findFormers(query, lookup, table) {
		if (!lookup.path.includes(table.schemaName)) return {
			found: table,
			formers: [],
			servesAnyPath: false
		};
		const used = this.#listUsed(lookup).map(({ schema }) => schema);
		const remembered = lookup.tables.filter(({ schema }) => used.includes(schema));
		const formers = [];
		const candidates = new Set([
			...listOnPath(lookup),
			...remembered,
			...lookup.tables.slice(0, 1)
		]);
		for (const other of candidates) {
			if (other === table) continue;
			if (remembered.includes(other) || await hasMarker(query, this.#spec, {
				of: table,
				within: other
			})) formers.push(other);
		}
		const everUsed = [...this.#used.get(lookup.database)?.values() ?? []].flat();
		const isRuledOut = (older) => candidates.has(older) && older.isReadable && !everUsed.some(({ schema }) => schema === older.schema);
		const olderTables = lookup.tables.slice(0, lookup.tables.indexOf(table));
		return {
			found: table,
			formers,
			servesAnyPath: formers.length === 0 && olderTables.every(isRuledOut)
		};
	}
	#listUsed(lookup) {
		return this.#used.get(lookup.database)?.get(nameSessions(lookup)) ?? [];
	}
	#warnOfForeign(table) {
		const message = `${this.#spec.component} uses the table ${table}, which is the only one of that name, but is not on the search_path of its connection. Give the option table with a schema: this one to share the table, or another to keep the clients apart.`;
		warnOnce(new Error(message));
	}
	#warnOfOmitted(table, reason) {
		const message = `${this.#spec.component} leaves no marker in ${table}: ${reason}. If a schema on its search_path is to get a table of that name, stop the clients and copy the rows when you create it. Otherwise give the option table with its schema.`;
		warnOnce(new Error(message));
	}
	#warnOfSeveral(tables) {
		const [first, second] = tables.map(({ schema }) => schema);
		const message = `${this.#spec.component} found a table ${this.name} in several schemas, such as ${first} and ${second}. Each connection uses the one on its search_path, and clients of different tables do not see each other. Give the option table with its schema.`;
		warnOnce(new Error(message));
	}
	#createDroppedError(schema) {
		const table = addSchema(schema, this.name);
		return new FaultlineError("POSTGRES_ERROR", `the table ${table} is gone. ${this.#spec.component} does not create it again, because its numbers would start over. Restore it with its rows, and tell your migration tool to keep it.`, { table });
	}
};
function listOnPath({ path, tables }) {
	return path.flatMap((name) => tables.filter(({ schemaName }) => schemaName === name));
}
function isPreferred(lookup, { table, to }) {
	return listPathEntries(lookup).find((entry) => entry === table.schemaName || entry === to.schemaName) === table.schemaName;
}
function nameSessions({ role, setting }) {
	return JSON.stringify([role, setting]);
}
// src/components/lock/postgres/postgres-errors.ts
const READ_ONLY_SQL_TRANSACTION = "25006";
const INSUFFICIENT_PRIVILEGE = "42501";
const UNDEFINED_TABLE = "42P01";
const PROTOCOL_VIOLATION = "08P01";
const CONFLICTS = ["40001", "40P01"];
const PASSING_STATES = /^(?:08...|57014|57P0[1235]|53300|55P03)$/;
const POOLER_OUTAGE = /timeout|crashed|shutting down|no more connections|cannot connect|try again later/i;
const CONNECTION_CODES = [
	/^E(?:CONN\w+|HOST\w+|NET\w+|AI_AGAIN|PIPE|TIMEDOUT|NOTFOUND)$/,
	/^(?:CONNECTION_\w+|\w+_TIMEOUT)$/,
	/^(?:DatabaseNotReachable|ConnectionClosed|SocketTimeout)$/
];
const CONNECTION_WORDS = /connection (?:terminated|ended|error)|timeout/i;
function isConflict(error) {
	return CONFLICTS.includes(findSqlState(error) ?? "");
}
function isRefusal(error) {
	const sqlState = findSqlState(error);
	return sqlState !== void 0 && !/^(?:08|57)/.test(sqlState);
}
function isAnswer(error) {
	return findSqlState(error)?.startsWith("08") === false;
}
function isReadOnly(error) {
	return findSqlState(error) === READ_ONLY_SQL_TRANSACTION;
}
function isForbidden(error) {
	return findSqlState(error) === INSUFFICIENT_PRIVILEGE;
}
function createTimeoutError(timeoutMs) {
	return new FaultlineError("POSTGRES_TIMEOUT", `PostgreSQL gave the lock no answer within ${timeoutMs} ms. Check the server, and that the pool has a free connection.`, { timeoutMs });
}
function explainError(error, table) {
	if (error instanceof FaultlineError) return error;
	const sqlState = findSqlState(error);
	const reason = findReason(error).replace(/\.$/, "");
	const facts = {
		table: table.name,
		sqlState
	};
	if (isPassing(error)) return new FaultlineError("POSTGRES_UNAVAILABLE", `the lock cannot use PostgreSQL now: ${reason}.`, facts, { cause: error });
	return new FaultlineError("POSTGRES_ERROR", `the lock's statement on ${table.name} failed: ${reason}. ${advise(error, table)}`, facts, { cause: error });
}
function isPassing(error) {
	const sqlState = findSqlState(error);
	if (sqlState === PROTOCOL_VIOLATION) return POOLER_OUTAGE.test(findReason(error));
	if (sqlState !== void 0) return PASSING_STATES.test(sqlState) || isConflict(error);
	return listErrorCodes(error).some((code) => CONNECTION_CODES.some((pattern) => pattern.test(code))) || CONNECTION_WORDS.test(findReason(error));
}
function advise(error, table) {
	if (isReadOnly(error)) return "Give the lock a pool that leads to the primary, and may write.";
	if (findSqlState(error) === UNDEFINED_TABLE) return "If it was dropped, restore it with its rows.";
	if (!isForbidden(error)) return "Check the settings of the pool, and the columns of that table.";
	const found = table.resolvedName;
	if (found === void 0) return `Run "${table.definition}" in a migration, and grant this role SELECT, INSERT and UPDATE on it.`;
	if (findReason(error).includes("row-level security")) return `The lock needs all rows: run "CREATE POLICY faultline ON ${found} TO role_name USING (true)" for this role.`;
	return `Grant this role SELECT, INSERT and UPDATE on ${found}, and USAGE on its schema. If its locks are meant to be separate, give it another name in the option table.`;
}
// src/components/lock/postgres/backend-budget.ts
const RECOUNT_MS = 100;
const ABANDONED_MAX = 10;
const STALL_SHARE = .75;
var BackendBudget = class {
	#size;
	#clock;
	#active = new Set();
	#abandoned = new Map();
	#waiters = new Set();
	#nextCountAtMs = -1e400;
	constructor(size, clock) {
		this.#size = size;
		this.#clock = clock;
	}
	findStallMs(timeoutMs) {
		return this.#size === void 0 ? Math.ceil(timeoutMs * STALL_SHARE) : void 0;
	}
	async use(caller, work) {
		const slot = { isUnanswered: false };
		if (this.#hasFreeSlot()) this.#active.add(slot);
		else await this.#waitForSlot(slot, caller);
		caller.signal.addEventListener("abort", () => this.#leave(slot));
		try {
			caller.signal.throwIfAborted();
			return await work((query) => trackAnswers(query, slot));
		} finally {
			this.#leave(slot);
		}
	}
	#hasFreeSlot() {
		if (this.#size === void 0) return this.#abandoned.size < ABANDONED_MAX;
		return this.#active.size + this.#abandoned.size < this.#size;
	}
	#waitForSlot(slot, caller) {
		return new Promise((resolve, reject) => {
			const poll = () => {
				timer.arm(RECOUNT_MS);
				this.#serveWaiters();
			};
			const timer = caller.timers.create("lock slot", poll);
			const stopWaiting = () => {
				timer.cancel();
				this.#waiters.delete(waiter);
			};
			const waiter = {
				...caller,
				admit: () => {
					stopWaiting();
					this.#active.add(slot);
					resolve();
				},
				fail: (error) => {
					stopWaiting();
					reject(error);
				}
			};
			caller.signal.addEventListener("abort", () => waiter.fail(toError(caller.signal.reason)));
			this.#waiters.add(waiter);
			poll();
		});
	}
	#leave(slot) {
		this.#active.delete(slot);
		if (slot.isUnanswered) this.#abandoned.set(slot, this.#clock.monotonic());
		else this.#abandoned.delete(slot);
		this.#serveWaiters();
	}
	#serveWaiters() {
		for (const waiter of this.#waiters) {
			if (!this.#hasFreeSlot()) {
				if (this.#abandoned.size > 0 && this.#clock.monotonic() >= this.#nextCountAtMs) this.#reclaim(waiter);
				return;
			}
			waiter.admit();
		}
	}
	async #reclaim(waiter) {
		const slots = [...this.#abandoned.keys()];
		const ageMs = this.#clock.monotonic() - Math.max(...this.#abandoned.values());
		let pauseMs = 0;
		this.#nextCountAtMs = 1e400;
		try {
			const ended = slots.slice(await waiter.countRunning(ageMs));
			for (const slot of ended) this.#abandoned.delete(slot);
			if (ended.length === 0) pauseMs = RECOUNT_MS;
		} catch (error) {
			waiter.fail(toError(error));
		}
		this.#nextCountAtMs = this.#clock.monotonic() + pauseMs;
		this.#serveWaiters();
	}
};
function trackAnswers(query, slot) {
	return async (text, values) => {
		slot.isUnanswered = true;
		try {
			const rows = await query(text, values);
			slot.isUnanswered = false;
			return rows;
		} catch (error) {
			slot.isUnanswered = !isAnswer(error);
			throw error;
		}
	};
}
const budgets = new WeakMap();
function shareBudget(pool, table, create) {
	const ofPool = budgets.get(pool) ?? new Map();
	const budget = ofPool.get(table) ?? create();
	budgets.set(pool, ofPool.set(table, budget));
	return budget;
}
// src/components/lock/postgres/lock-statements.ts
const COMPONENT$2 = "PostgresLock";
const COLUMNS$2 = "key text PRIMARY KEY, owner text NOT NULL, token numeric(20) NOT NULL, expires_at timestamptz NOT NULL";
const MARKER$2 = {
	column: "key",
	columns: "key, owner, token, expires_at",
	values: "marker, '', 0, clock_timestamp()",
	isInUserTransaction: false,
	repeatsConflicts: true
};
const STATEMENT_START = "WITH lock_request AS";
const NOW_MS = "floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint";
const NOW_US = "floor(extract(epoch FROM clock_timestamp()) * 1000000)::bigint";
const EXPIRY = "clock_timestamp() + request.ttl * interval '1 millisecond'";
const HOLDER = "CASE WHEN stored.expires_at > clock_timestamp() THEN stored.owner ELSE '' END";
const COMMIT_DURABLY = "CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'on', true) END AS durability";
const SHOW_WARNINGS = "set_config('client_min_messages', 'warning', true) AS warnings";
function limitWaiting(parameter) {
	return `set_config('lock_timeout', ${parameter}, true) AS patience`;
}
function formatAdmission({ name, stallMs }, parameter) {
	const waiting = `EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep' AND strpos(query, '${STATEMENT_START}') > 0
    AND query_start < clock_timestamp() - ${stallMs} * interval '1 millisecond')`;
	return `scope, expected, stalled, expected AND NOT stalled AS admitted
  FROM (SELECT scope, strpos(listed, scope) > 0 OR strpos(listed, ${formatDestination(name)}) > 0 AS expected,
      ${stallMs === void 0 ? "false" : waiting} AS stalled
    FROM (SELECT ${formatScope(name)} AS scope, ${parameter}::text AS listed OFFSET 0) AS settings OFFSET 0) AS session`;
}
const ADMISSION_COLUMNS = "lock_request.scope, lock_request.expected::text, lock_request.stalled::text";
function formatGrant(target) {
	const { table } = target;
	return `${STATEMENT_START} (
  SELECT $1::text AS key, $2::text AS owner, $3::text AS former, $4::numeric AS above, $5::integer AS ttl, $6::bigint AS deadline,
    ${limitWaiting("$7")}, ${COMMIT_DURABLY}, ${SHOW_WARNINGS}, ${formatAdmission(target, "$8")}
), present AS (
  SELECT ${HOLDER} AS holder, stored.token FROM ${table} AS stored WHERE stored.key = (SELECT key FROM lock_request)
), granted AS (
  INSERT INTO ${table} AS stored (key, owner, token, expires_at)
  SELECT request.key, request.owner, greatest(request.above + 1, ${NOW_US}), ${EXPIRY} FROM lock_request AS request
  WHERE request.admitted AND coalesce((SELECT holder FROM present), '') IN (request.owner, request.former) AND ${NOW_MS} <= request.deadline
  ON CONFLICT (key) DO UPDATE SET
    owner = excluded.owner,
    token = CASE WHEN stored.owner = excluded.owner THEN greatest(stored.token, (SELECT above + 1 FROM lock_request))
      ELSE greatest(stored.token + 1, excluded.token) END,
    expires_at = (SELECT ${EXPIRY} FROM lock_request AS request)
  WHERE ${HOLDER} IN (excluded.owner, (SELECT former FROM lock_request)) AND ${NOW_MS} <= (SELECT deadline FROM lock_request)
  RETURNING stored.token
)
SELECT ${NOW_MS}::text AS now, coalesce(granted.token::text, '') AS token, coalesce((SELECT token FROM present), 0)::text AS last,
  ${ADMISSION_COLUMNS}
FROM lock_request LEFT JOIN granted ON true`;
}
function formatExtend(target) {
	return `${STATEMENT_START} (
  SELECT $1::text AS key, $2::text AS owner, $3::integer AS ttl, $4::bigint AS deadline, ${limitWaiting("$5")}, ${COMMIT_DURABLY}, ${SHOW_WARNINGS},
    ${formatAdmission(target, "$6")}
), extended AS (
  UPDATE ${target.table} AS stored SET expires_at = ${EXPIRY} FROM lock_request AS request
  WHERE request.admitted AND stored.key = request.key AND ${HOLDER} = request.owner AND ${NOW_MS} <= request.deadline
  RETURNING stored.token
)
SELECT ${NOW_MS}::text AS now, coalesce(extended.token::text, '') AS token, ${ADMISSION_COLUMNS}
FROM lock_request LEFT JOIN extended ON true`;
}
function formatRelease(target) {
	return `${STATEMENT_START} (
  SELECT $1::text AS key, $2::text AS owner, ${limitWaiting("$3")}, ${formatAdmission(target, "$4")}
), released AS (
  UPDATE ${target.table} AS stored SET owner = '' FROM lock_request AS request
  WHERE request.admitted AND stored.key = request.key AND ${HOLDER} = request.owner
  RETURNING stored.token
)
SELECT coalesce(released.token::text, '') AS token, ${ADMISSION_COLUMNS} FROM lock_request LEFT JOIN released ON true`;
}
function formatFindHolder(target) {
	return `${STATEMENT_START} (SELECT $1::text AS key, ${formatAdmission({
		...target,
		stallMs: void 0
	}, "$2")})
SELECT coalesce(stored.owner, '') AS owner, coalesce(stored.token::text, '') AS token, ${ADMISSION_COLUMNS}
FROM lock_request LEFT JOIN ${target.table} AS stored ON stored.key = lock_request.key AND ${HOLDER} <> ''`;
}
function formatIsLeftBehind(table) {
	return `stored.key = request.key AND NOT EXISTS (SELECT FROM ${table} AS own WHERE own.key = request.key)`;
}
function formatFindInFormer({ table, former }) {
	return `${STATEMENT_START} (SELECT $1::text AS key, 'former table' AS purpose)
SELECT EXISTS (SELECT FROM ${former} AS stored, lock_request AS request WHERE ${formatIsLeftBehind(table)})::text AS stays`;
}
function formatMove({ table, former }) {
	return `${STATEMENT_START} (SELECT $1::text AS key, 'former table' AS purpose, ${limitWaiting("$2")}), behind AS (
  UPDATE ${former} AS stored SET owner = stored.owner FROM lock_request AS request WHERE ${formatIsLeftBehind(table)}
  RETURNING stored.key, stored.token, stored.expires_at, ${HOLDER} AS holder
), moved AS (
  INSERT INTO ${table} (key, owner, token, expires_at) SELECT key, '', token, expires_at FROM behind WHERE holder = '' ON CONFLICT DO NOTHING
)
SELECT EXISTS (SELECT FROM behind WHERE holder <> '')::text AS stays`;
}
const COUNT_RUNNING = `${STATEMENT_START} (SELECT $1::text AS name, $2::bigint * interval '1 millisecond' AS age)
SELECT count(*)::text AS running FROM pg_stat_activity AS backend, lock_request AS request
WHERE datname = current_database() AND usename = session_user AND pid <> pg_backend_pid() AND CASE coalesce(state, 'disabled')
  WHEN 'active' THEN strpos(query, request.name) > 0 AND query_start <= statement_timestamp() - request.age
    AND wait_event_type IS DISTINCT FROM 'Client'
  WHEN 'disabled' THEN pid IN (SELECT pid FROM pg_locks JOIN pg_class ON oid = relation WHERE relname = request.name)
END`;
function escapeText(text) {
	return text.replace(/[^ -[\]-~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
function unescapeText(stored) {
	return stored.replace(/\\u([0-9a-f]{4})/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
}
// src/components/lock/postgres/cancelled-commits.ts
var CancelledCommits = class {
	#count = 0;
	onNotice = ({ routine }) => {
		if (routine === "SyncRepWaitForLSN") this.#count++;
	};
	watch(query) {
		return async (text, values) => {
			const countBefore = this.#count;
			const rows = await query(text, values);
			if (this.#count === countBefore) return rows;
			throw new FaultlineError("POSTGRES_UNAVAILABLE", "the wait for the synchronous standby was cancelled, so the lock does not count on its commit. Check that standby.");
		};
	}
};
// src/components/lock/postgres/pools.ts
function toConnectionSource(pool, clock) {
	const query = toQuery(pool, COMPONENT$2, "pool");
	const { totalCount, connect, escapeLiteral, savepoint, release, reserve, options } = pool;
	if ([
		escapeLiteral,
		savepoint,
		release
	].some((method) => typeof method === "function")) throw new OptionChecks(COMPONENT$2).invalid("pool", "a pool, and not one connection or a transaction", pool);
	if (typeof totalCount === "number" && typeof connect === "function") return new PgSource(pool, clock);
	if (typeof reserve === "function" && "cancel_timeout" in Object(options)) return new PostgresJsSource(pool);
	return {
		host: void 0,
		use: (_signal, work) => work(query)
	};
}
function findPoolSize(pool) {
	const max = Number(pool.options?.max);
	return max >= 1 ? max : void 0;
}
const CONNECT_MS_MAX = 5e3;
var PgSource = class {
	host;
	#pool;
	#clock;
	#connectingSince = new WeakMap();
	constructor(pool, clock) {
		const { connectionString = "", host } = pool.options ?? {};
		this.host = URL.canParse(connectionString) && new URL(connectionString).hostname || host;
		this.#pool = pool;
		this.#clock = clock;
	}
	async use(signal, work) {
		const client = await this.#connect(signal);
		if (signal.aborted) client.release(false);
		signal.throwIfAborted();
		const commits = new CancelledCommits();
		let isReleased = false;
		const release = (destroy) => {
			if (isReleased) return;
			isReleased = true;
			client.release(destroy);
			client.off("error", ignore);
			client.off("notice", commits.onNotice);
		};
		client.on("error", ignore);
		client.on("notice", commits.onNotice);
		signal.addEventListener("abort", () => release(true));
		try {
			const value = await work(commits.watch(toQuery(client, COMPONENT$2)));
			release(false);
			return value;
		} finally {
			release(true);
		}
	}
	async #connect(signal) {
		const onAbort = () => this.#endStuckClients();
		signal.addEventListener("abort", onAbort);
		try {
			return await this.#pool.connect();
		} finally {
			signal.removeEventListener("abort", onAbort);
		}
	}
	#endStuckClients() {
		if (this.#pool.options?.connectionTimeoutMillis) return;
		const nowMs = this.#clock.monotonic();
		for (const client of this.#pool._clients ?? []) {
			if (client._connecting !== true) continue;
			const sinceMs = this.#connectingSince.get(client) ?? nowMs;
			this.#connectingSince.set(client, sinceMs);
			if (nowMs - sinceMs >= CONNECT_MS_MAX) client.connection?.stream?.destroy();
		}
	}
};
const TEXT_OID = 25;
const watchedPools = new WeakMap();
function watchNotices(pool) {
	const watched = watchedPools.get(pool);
	if (watched !== void 0) return watched;
	const commits = new CancelledCommits();
	const onnotice = pool.options.onnotice ?? ((notice) => console.log(notice));
	pool.options.onnotice = (notice) => {
		commits.onNotice(notice);
		return onnotice && onnotice(notice);
	};
	watchedPools.set(pool, commits);
	return commits;
}
var PostgresJsSource = class {
	host;
	#pool;
	#commits;
	constructor(pool) {
		const [host, another] = pool.options.host;
		this.host = another === void 0 ? host : void 0;
		this.#commits = watchNotices(pool);
		this.#pool = pool;
	}
	async use(signal, work) {
		const reserved = await this.#pool.reserve().signal(signal);
		const addType = (value) => this.#pool.typed(value, TEXT_OID);
		const query = async (text, values = []) => await reserved.unsafe(text, values.map(addType)).signal(signal);
		try {
			return await work(this.#commits.watch(query));
		} catch (error) {
			if (isReadOnly(error)) await query("SELECT pg_terminate_backend(pg_backend_pid())").catch(ignore);
			throw error;
		} finally {
			reserved.release();
		}
	}
};
function ignore() {}
// src/ports/time-limit.ts
function withinLimit(work, limit) {
	return new Promise((resolve, reject) => {
		const timer = limit.timers.create(limit.name, () => reject(limit.createError()));
		timer.arm(limit.limitMs);
		work.finally(() => timer.cancel()).then(resolve, reject);
	});
}
// src/components/lock/lock-server.ts
function lateError(key) {
	return new FaultlineError("LOCK_LATE", `the server got the request for the lock "${key}" too late.`, { key });
}
// src/components/lock/postgres/table-router.ts
const SCOPES_MAX = 16;
const TRIES_MAX$1 = 100;
const BOOLEAN = /^(?:true|false)$/;
const ADMISSION_ROW = {
	component: COMPONENT$2,
	columns: {
		scope: SCOPE,
		expected: BOOLEAN,
		stalled: BOOLEAN
	}
};
const MOVE_ROW = {
	component: COMPONENT$2,
	columns: { stays: BOOLEAN }
};
var WrongScope = class extends Error {
	scope;
	constructor(scope) {
		super(`The connection has the scope ${scope}.`);
		this.scope = scope;
	}
};
var TableRouter = class {
	#options;
	#recent = [];
	#drained = new WeakSet();
	constructor(options) {
		this.#options = options;
	}
	async use(query, request, work) {
		const { table } = this.#options;
		let placement = this.#recent[0] ?? await table.resolve(query);
		for (let tries = 0; tries < TRIES_MAX$1; tries++) {
			const tried = placement;
			const others = this.#recent.filter(({ scope }) => scope !== tried.scope);
			this.#recent = [tried, ...others].slice(0, SCOPES_MAX);
			try {
				return await work(await this.#route(query, request, tried));
			} catch (error) {
				placement = await this.#chooseAgain(query, tried, error);
			}
		}
		throw table.createUnsteadyError();
	}
	async #chooseAgain(query, tried, error) {
		const { table } = this.#options;
		if (error instanceof WrongScope) return table.findKnown(error.scope) ?? await table.resolve(query);
		if (!table.forgetIfMissing(tried, error) && !isForbidden(error)) throw error;
		this.#recent = this.#recent.filter((placement) => placement !== tried);
		const placement = await table.resolve(query);
		if (describePlacement(placement) === describePlacement(tried)) throw error;
		return placement;
	}
	async #route(query, request, placement) {
		const { table } = this.#options;
		const { lookup, servesAnyPath } = placement;
		const stallMs = lookup.maySeeActivity ? this.#options.stallMs : void 0;
		if (request.mayGrant) await table.mark(query, placement);
		const former = await this.#findFormer(query, request, placement);
		const target = {
			table: former ?? this.#nameInStatement(placement),
			name: table.name,
			stallMs
		};
		const scopes = this.#listScopes(request, placement);
		const listed = [...scopes, ...servesAnyPath ? [lookup.destination] : []].join(" ");
		const send = async (format, values) => {
			const rows = await query(format(target), [...values, listed]);
			const { scope, expected, stalled } = readRow(rows, ADMISSION_ROW);
			if (expected === "false") throw new WrongScope(scope);
			if (stalled === "true") throw createStalledError();
			if (!scopes.includes(scope)) {
				const shared = table.share(placement, scope);
				if (request.mayGrant) await table.mark(query, shared);
			}
			return rows;
		};
		return {
			isFormer: former !== void 0,
			send
		};
	}
	async #findFormer(query, { key, mayGrant }, placement) {
		const { table, formerTables } = placement;
		if (mayGrant && !this.#drained.has(placement)) {
			for (const former of formerTables) await drain(query, former);
			this.#drained.add(placement);
		}
		for (const former of formerTables) if (readRow(await (mayGrant ? query(formatMove({
			table,
			former
		}), [key, String(this.#options.timeoutMs)]) : query(formatFindInFormer({
			table,
			former
		}), [key])), MOVE_ROW).stays === "true") return former;
	}
	#nameInStatement({ table, followsPath }) {
		return followsPath ? this.#options.table.name : table;
	}
	#listScopes({ mayGrant }, placement) {
		const isAlike = (other) => this.#nameInStatement(other) === this.#nameInStatement(placement) && other.formerTables.length + placement.formerTables.length === 0 && (other.unmarked.size === 0 || !mayGrant);
		return [...new Set([placement, ...this.#recent.filter(isAlike)].map(({ scope }) => scope))];
	}
};
async function drain(query, former) {
	try {
		await waitForWriters(query, former);
	} catch (error) {
		if (!isForbidden(error)) throw error;
		const message = `${COMPONENT$2} may not lock its former table ${former}, so it can miss a grant that began there just as the new table was created. Grant this role UPDATE on that whole table.`;
		warnOnce(new Error(message));
	}
}
function describePlacement({ scope, table, formerTables, lookup }) {
	return JSON.stringify([
		scope,
		table,
		formerTables,
		lookup.maySeeActivity
	]);
}
function createStalledError() {
	return new FaultlineError("POSTGRES_UNAVAILABLE", "an earlier commit of the lock is still waiting for the synchronous standby. Check that standby.");
}
// src/components/lock/postgres/token-history.ts
const KEYS_MAX = 1e3;
var TokenHistory = class {
	#tokens = new Map();
	#warn = createWarner();
	expectGrant(key) {
		const earlier = this.#tokens.get(key);
		return (fencing) => {
			this.#remember(key, fencing);
			if (earlier === void 0 || fencing > earlier) return;
			const message = `PostgresLock got the token ${fencing} for "${key}" after ${earlier}, so two holders may have the same token. The database has lost grants, as in an asynchronous failover, and its clock is behind that of the former server. Correct its clock, or raise the tokens; docs/components/postgres.md has the statement.`;
			this.#warn(new Error(message));
		};
	}
	#remember(key, fencing) {
		this.#tokens.delete(key);
		this.#tokens.set(key, fencing);
		if (this.#tokens.size <= KEYS_MAX) return;
		const [oldest = key] = this.#tokens.keys();
		this.#tokens.delete(oldest);
	}
};
// src/components/lock/postgres/postgres-granter.ts
const LATE_TRIES_MAX = 3;
const CONFLICT_TRIES_MAX = 100;
const RELEASE_PAUSES_MS = [
	100,
	400,
	1600
];
const EXTEND_ROW = {
	component: COMPONENT$2,
	columns: {
		now: DIGITS,
		token: /^\d*$/
	}
};
const GRANT_ROW = {
	component: COMPONENT$2,
	columns: {
		...EXTEND_ROW.columns,
		last: DIGITS
	}
};
const RELEASE_ROW = {
	component: COMPONENT$2,
	columns: { token: /^\d*$/ }
};
const RUNNING_ROW = {
	component: COMPONENT$2,
	columns: { running: DIGITS }
};
const HOLDER_ROW = {
	component: COMPONENT$2,
	columns: {
		owner: /^/,
		token: /^\d*$/
	}
};
var PostgresGranter = class {
	description;
	#options;
	#router;
	#history = new TokenHistory();
	#aheadMs;
	constructor(options) {
		this.description = {
			kind: "postgres",
			server: options.source.host
		};
		this.#options = options;
		const { table, timeoutMs, budget } = options;
		this.#router = new TableRouter({
			table,
			timeoutMs,
			stallMs: budget.findStallMs(timeoutMs)
		});
	}
	acquire(key, token, ttlMs, above) {
		return this.#grant(key, {
			owner: token,
			former: "",
			ttlMs,
			above
		});
	}
	async findGrant(key) {
		return (await this.findHolder(key))?.fencing.toString();
	}
	takeOver(key, { from, to }, ttlMs) {
		return this.#grant(key, {
			owner: to,
			former: from,
			ttlMs,
			above: 0n
		});
	}
	async extend(key, token, ttlMs) {
		const { timeoutMs } = this.#options;
		const values = [
			escapeText(key),
			escapeText(token),
			String(ttlMs)
		];
		const { row } = await this.#call({
			key: escapeText(key),
			mayGrant: false
		}, (session) => this.#sendInTime(key, session, async (deadline) => {
			return readRow(await session.send(formatExtend, [
				...values,
				deadline,
				String(timeoutMs)
			]), EXTEND_ROW);
		}));
		return row.token !== "";
	}
	release(key, token) {
		return this.#release(key, token, RELEASE_PAUSES_MS);
	}
	async findHolder(key) {
		const request = {
			key: escapeText(key),
			mayGrant: false
		};
		const row = readRow(await this.#call(request, ({ send }) => send(formatFindHolder, [request.key])), HOLDER_ROW);
		if (row.token === "") return void 0;
		return {
			token: unescapeText(row.owner),
			fencing: BigInt(row.token)
		};
	}
	async #grant(key, { owner, former, ttlMs, above }) {
		const { timeoutMs } = this.#options;
		const noteGrant = this.#history.expectGrant(key);
		let sent = 0;
		try {
			const { row, askedAtMs } = await this.#call({
				key: escapeText(key),
				mayGrant: true
			}, (session) => this.#sendInTime(key, session, async (deadline) => {
				sent++;
				const holder = session.isFormer && former === "" ? owner : former;
				const values = [
					escapeText(key),
					escapeText(owner),
					escapeText(holder),
					String(above),
					String(ttlMs)
				];
				return readRow(await session.send(formatGrant, [
					...values,
					deadline,
					String(timeoutMs)
				]), GRANT_ROW);
			}));
			if (row.token === "") return {
				outcome: "busy",
				grant: row.last
			};
			const fencing = BigInt(row.token);
			noteGrant(fencing);
			return {
				outcome: "granted",
				fencing,
				askedAtMs
			};
		} catch (error) {
			return {
				outcome: "unavailable",
				error: toError(error),
				mayBeGranted: sent > 0 && !isRefusal(error)
			};
		}
	}
	async #release(key, token, [pauseMs, ...laterPausesMs]) {
		const { timeoutMs, timers } = this.#options;
		const values = [
			escapeText(key),
			escapeText(token),
			String(timeoutMs)
		];
		try {
			return readRow(await this.#call({
				key: escapeText(key),
				mayGrant: false
			}, ({ send }) => send(formatRelease, values)), RELEASE_ROW).token !== "";
		} catch (error) {
			const repeat = () => void this.#release(key, token, laterPausesMs).catch(() => void 0);
			if (pauseMs !== void 0) timers.create("lock release", repeat).arm(pauseMs);
			throw error;
		}
	}
	async #sendInTime(key, { giveUpAtMs }, send) {
		for (let tries = 0; tries < LATE_TRIES_MAX; tries++) {
			const askedAtMs = this.#options.clock.monotonic();
			const deadlineMs = this.#aheadMs === void 0 ? 0 : Math.ceil(giveUpAtMs + this.#aheadMs);
			const row = await send(String(deadlineMs));
			const nowMs = Number(row.now);
			this.#aheadMs = nowMs - askedAtMs;
			if (row.token !== "" || nowMs <= deadlineMs) return {
				row,
				askedAtMs
			};
		}
		throw lateError(key);
	}
	#call(request, work) {
		const { source, budget, timeoutMs, clock, timers } = this.#options;
		const giveUpAtMs = clock.monotonic() + timeoutMs;
		const countRunning = (ageMs) => this.#countRunning(ageMs);
		return this.#limit((signal) => budget.use({
			signal,
			timers,
			countRunning
		}, (track) => source.use(signal, (send) => {
			const query = repeatOnConflict(track(send), signal);
			return this.#router.use(query, request, (route) => work({
				...route,
				giveUpAtMs
			}));
		})));
	}
	async #countRunning(ageMs) {
		const { source, table, timeoutMs } = this.#options;
		const values = [removeSchema(table.name), String(Math.floor(ageMs - timeoutMs))];
		try {
			const rows = await this.#limit((signal) => source.use(signal, (query) => query(COUNT_RUNNING, values)));
			return Number(readRow(rows, RUNNING_ROW).running);
		} catch (error) {
			if (isForbidden(error)) return 0;
			throw error;
		}
	}
	async #limit(work) {
		const { table, timeoutMs, timers } = this.#options;
		const abort = new AbortController();
		const working = work(abort.signal);
		const giveUp = () => {
			const error = createTimeoutError(timeoutMs);
			abort.abort(error);
			return error;
		};
		try {
			return await withinLimit(working, {
				timers,
				name: "lock request",
				limitMs: timeoutMs,
				createError: giveUp
			});
		} catch (error) {
			throw explainError(error, table);
		}
	}
};
function repeatOnConflict(send, signal) {
	return async (text, values) => {
		for (let tries = 1;; tries++) {
			signal.throwIfAborted();
			try {
				return await send(text, values);
			} catch (error) {
				if (!isConflict(error) || tries === CONFLICT_TRIES_MAX) throw error;
			}
		}
	};
}
// src/components/lock/postgres/postgres-lock.ts
const TIMEOUT_MS_MAX = 1e9;
var PostgresLock = class extends LockClient {
	#granter;
	constructor(given) {
		const check = new OptionChecks(COMPONENT$2);
		check.required(given, ["pool"]);
		check.delayMs("timeoutMs", given.timeoutMs, { max: TIMEOUT_MS_MAX });
		check.integer("poolSize", given.poolSize);
		const options = addPorts(given, ALL_PORTS);
		const { pool, table = "faultline_locks", timeoutMs = 2e3, clock, timers } = options;
		const poolSize = options.poolSize ?? findPoolSize(pool);
		const granter = new PostgresGranter({
			source: toConnectionSource(pool, clock),
			budget: shareBudget(pool, table, () => new BackendBudget(poolSize, clock)),
			table: new SqlTable(table, {
				columns: COLUMNS$2,
				component: COMPONENT$2,
				marker: MARKER$2
			}),
			timeoutMs,
			clock,
			timers
		});
		super(options, granter);
		this.#granter = granter;
	}
	async findHolder(key) {
		acquireOptions(key, {});
		const found = await this.#granter.findHolder(key);
		return found && {
			holder: readHolder(found.token),
			fencing: found.fencing
		};
	}
};
// src/components/lock/sql/sql-epoch-book.ts
const COMPONENT$1 = "SqlEpochBook";
const COLUMNS$1 = "epoch integer PRIMARY KEY, server text NOT NULL UNIQUE";
const MARKER$1 = {
	column: "server",
	columns: "epoch, server",
	values: "-1 - (hashtext(marker) & 2147483647), marker",
	isInUserTransaction: false,
	repeatsConflicts: false
};
const TRIES_MAX = 100;
var SqlEpochBook = class {
	#query;
	#table;
	constructor({ client, table = "faultline_epochs" }) {
		this.#query = toQuery(client, COMPONENT$1);
		this.#table = new SqlTable(table, {
			columns: COLUMNS$1,
			component: COMPONENT$1,
			marker: MARKER$1
		});
	}
	epochOf = (serverId) => this.#table.use(this.#query, (placement) => this.#find(serverId, placement));
	async #find(serverId, { table, formerTables }) {
		for (const former of formerTables) await this.#query(`INSERT INTO ${table} (epoch, server) SELECT epoch, server FROM ${former} WHERE epoch > 0 AND NOT EXISTS (SELECT FROM ${table} WHERE epoch > 0) ORDER BY epoch ON CONFLICT DO NOTHING`);
		for (let tries = 0; tries < TRIES_MAX; tries++) {
			const row = readOptionalRow(await this.#query(`SELECT epoch::text FROM ${table} WHERE server = $1`, [serverId]), {
				component: COMPONENT$1,
				columns: { epoch: DIGITS }
			});
			if (row !== void 0) return Number(row.epoch);
			await this.#query(`INSERT INTO ${table} (epoch, server) SELECT coalesce(max(epoch), 0) + 1, $1 FROM ${table} ON CONFLICT DO NOTHING`, [serverId]);
		}
		throw new FaultlineError("LOCK_EPOCH", `${table} shows no epoch after ${TRIES_MAX} inserts. Give SqlEpochBook a client of the primary, outside any transaction.`);
	}
};
// src/components/lock/fencing-guard.ts
const DECIMAL = /^\d{1,20}$/;
function parseToken(token) {
	if ((typeof token !== "number" || Number.isSafeInteger(token)) && DECIMAL.test(String(token))) return BigInt(token);
	throw new FaultlineError("FENCING_TOKEN", `Invalid fencing token ${String(token).slice(0, 40)}; expected a whole number ≥ 0. Send a token above 2^53 as decimal text.`, { token });
}
// src/components/lock/sql/sql-fencing-guard.ts
var StaleTokenError = class extends FaultlineError {
	static className = "StaleTokenError";
	constructor(facts) {
		const { name, fencing, highest } = facts;
		const message = `"${name}" has accepted the fencing token ${highest}, so it refuses ${fencing}. Roll back, and stop this work.`;
		super("FENCING_STALE", message, facts);
	}
};
const COMPONENT = "SqlFencingGuard";
const COLUMNS = "name text, key text, token numeric(20) NOT NULL, PRIMARY KEY (name, key)";
const MARKER = {
	column: "name",
	columns: "name, key, token",
	values: "marker, marker, 0",
	isInUserTransaction: true,
	repeatsConflicts: false
};
const NO_ACTIVE_TRANSACTION = "25P01";
const TOKEN_ROW = {
	component: COMPONENT,
	columns: { token: DIGITS }
};
var SqlFencingGuard = class {
	#name;
	#table;
	#observer;
	#isConcurrent;
	constructor(options) {
		const check = new OptionChecks(COMPONENT);
		check.required(options, ["name"]);
		check.type("name", options.name, "string");
		check.type("concurrent", options.concurrent, "boolean");
		check.ports(options);
		const { name, table = "faultline_tokens", observer } = addPorts(options, ["observer"]);
		this.#name = name;
		this.#table = new SqlTable(table, {
			columns: COLUMNS,
			component: COMPONENT,
			marker: MARKER
		});
		this.#observer = observer;
		this.#isConcurrent = options.concurrent ?? false;
	}
	async check(client, token, key = "") {
		const query = toQuery(client, COMPONENT);
		const facts = {
			name: this.#name,
			key: String(key),
			fencing: String(parseToken(token))
		};
		const highest = await this.#table.use(query, async ({ table, formerTables }) => {
			const claim = {
				...facts,
				table
			};
			await this.#requireTransaction(query, table);
			for (const former of formerTables) await this.#inherit(query, claim, former);
			return await (this.#isConcurrent ? this.#share(query, claim) : this.#store(query, claim)) ? void 0 : readRow(await this.#select(query, claim), TOKEN_ROW).token;
		});
		if (highest === void 0) return;
		const refusal = {
			...facts,
			highest
		};
		this.#observer.point("token.reject", refusal);
		throw new StaleTokenError(refusal);
	}
	async #inherit(query, { table, name, key, fencing }, former) {
		await query(`WITH guard_claim AS (SELECT $1::text AS name, $2::text AS key, least($3::numeric, 1) AS token), former AS (
  INSERT INTO ${former} AS stored (name, key, token) SELECT name, key, token FROM guard_claim AS claim
  WHERE NOT EXISTS (SELECT FROM ${table} AS own WHERE own.name = claim.name AND own.key = claim.key)
  ON CONFLICT (name, key) DO UPDATE SET token = stored.token RETURNING name, key, token
) INSERT INTO ${table} (name, key, token) SELECT name, key, token FROM former WHERE token > 0 ON CONFLICT DO NOTHING`, [
			name,
			key,
			fencing
		]);
	}
	async #store(query, { table, name, key, fencing }) {
		return readOptionalRow(await query(`INSERT INTO ${table} AS stored (name, key, token) VALUES ($1, $2, $3::numeric) ON CONFLICT (name, key) DO UPDATE SET token = excluded.token WHERE stored.token <= excluded.token RETURNING token::text`, [
			name,
			key,
			fencing
		]), {
			component: COMPONENT,
			columns: { token: new RegExp(`^${fencing}$`) }
		}) !== void 0;
	}
	async #share(query, claim) {
		const fencing = BigInt(claim.fencing);
		const queue = JSON.stringify([
			this.#table.name,
			claim.name,
			claim.key
		]);
		let stored = await this.#findStored(query, claim);
		if (stored < fencing) {
			await query("SELECT CASE WHEN NOT pg_try_advisory_xact_lock(id) THEN pg_advisory_xact_lock_shared(id)::text END FROM hashtextextended($1, 0) AS id", [queue + claim.fencing]);
			stored = await this.#findStored(query, claim);
		}
		if (stored > fencing) return false;
		if (stored === fencing) {
			await query("SELECT pg_advisory_xact_lock_shared(hashtextextended($1, 0))::text", [queue]);
			stored = await this.#findStored(query, claim, " FOR SHARE");
			if (stored >= fencing) return stored === fencing;
		}
		await query("SELECT pg_advisory_xact_lock(hashtextextended($1, 0))::text", [queue]);
		return await this.#store(query, claim);
	}
	async #findStored(query, claim, locking = "") {
		return BigInt(readOptionalRow(await this.#select(query, claim, locking), TOKEN_ROW)?.token ?? -1);
	}
	#select(query, { table, name, key }, locking = "") {
		return query(`SELECT token::text FROM ${table} WHERE name = $1 AND key = $2${locking}`, [name, key]);
	}
	async #requireTransaction(query, table) {
		try {
			await query(`LOCK TABLE ${table} IN ROW EXCLUSIVE MODE`);
		} catch (error) {
			if (findSqlState(error) !== NO_ACTIVE_TRANSACTION) throw error;
			throw new FaultlineError("FENCING_TRANSACTION", `the token for "${this.#name}" was checked outside a transaction, where it protects no write. Pass the connection on which you sent BEGIN, not the pool.`, { name: this.#name }, { cause: error });
		}
	}
};
export { PostgresLock, SqlEpochBook, SqlFencingGuard };
