// Generated from release 0.12.0 by: node test/releases/bundle-lock.mjs 98f596b6
import { SourceMap, createRequire, isBuiltin } from "node:module";
import * as fs from "node:fs";
import { closeSync, constants, existsSync, fstatSync, fsyncSync, mkdirSync, openSync, read, readFileSync, readSync, readdirSync, readlinkSync, realpathSync, renameSync, rmSync, rmdirSync, statSync, statfsSync, writeFileSync, writeSync } from "node:fs";
import { basename, dirname, isAbsolute, join, parse, resolve, sep, toNamespacedPath } from "node:path";
import { setImmediate as setImmediate$1, setTimeout as setTimeout$1 } from "node:timers/promises";
import { spawn, spawnSync } from "node:child_process";
import { hostname } from "node:os";
import { lstat, mkdir, open, readFile, readdir, rename, rm, truncate } from "node:fs/promises";
import { once } from "node:events";
import { Agent, STATUS_CODES, createServer, request } from "node:http";
import { pipeline } from "node:stream/promises";
import { Socket, connect, createServer as createServer$1, isIPv6 } from "node:net";
import { TLSSocket } from "node:tls";
import { Agent as Agent$1, request as request$1 } from "node:https";
import { AsyncResource } from "node:async_hooks";
import { createHash, randomBytes, randomInt } from "node:crypto";
import { promisify } from "node:util";
import * as zlib from "node:zlib";
import { fileURLToPath } from "node:url";
import { lookup } from "node:dns";
import { z } from "zod";
// src/system/ports/errors.ts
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
var FailStopError = class extends FaultlineError {
	static className = "FailStopError";
	constructor(message, facts = {}, options) {
		super("FAIL_STOP", message, facts, options);
	}
};
var DiskError = class extends FaultlineError {
	static className = "DiskError";
	constructor(code, operation, path, options) {
		const advice = code === "DISK_READ_ONLY" && options?.cause !== void 0 ? " Choose a directory that this process may read and write." : "";
		super(code, `${operation} of "${path}" failed.${advice}`, {
			operation,
			path
		}, options);
	}
};
var LiteFSConfigError = class extends FaultlineError {
	static className = "LiteFSConfigError";
};
var SplitBrainDetectedError = class extends LiteFSConfigError {
	static className = "SplitBrainDetectedError";
	constructor(message, facts = {}, options) {
		super("SPLIT_BRAIN_DETECTED", message, facts, options);
	}
};
var FenceFailedError = class extends SplitBrainDetectedError {
	static className = "FenceFailedError";
};
function assert(condition, message, facts = {}) {
	if (!condition) throw new FaultlineError("ASSERTION", message, facts);
}
function toError(thrown) {
	return thrown instanceof Error ? thrown : new Error(String(thrown), { cause: thrown });
}
// src/system/live/ownership.ts
function takeOwnership(owned) {
	const { file, refuse } = owned;
	for (;;) {
		const descriptor = openOwner(owned);
		let isTaken = false;
		try {
			const attempt = lockFile(descriptor);
			if (attempt === "held") throw refuse(`${nameOfHolder(owned)} has it open`);
			if (!isStillThere(file, descriptor)) continue;
			if (attempt === "taken") settle(owned, { isLocked: true });
			else throughGate(owned, () => settle(owned, {
				isLocked: false,
				why: attempt.unavailable
			}));
			isTaken = true;
		} finally {
			if (!isTaken) closeSync(descriptor);
		}
		return () => {
			rmSync(file, { force: true });
			closeSync(descriptor);
		};
	}
}
function openOwner({ file, refuse }) {
	try {
		return openSync(file, "a+");
	} catch (error) {
		const { code = "" } = error;
		if (code === "ENOENT") throw refuse(`the folder "${dirname(file)}" does not exist`, error);
		if (code === "EACCES" || code === "EPERM" || code === "EROFS") throw refuse(`this user (${String(process.getuid?.() ?? "unknown")}) may not write "${file}" (${code})`, error);
		throw refuse(`"${file}" cannot be opened (${code})`, error);
	}
}
function isStillThere(file, descriptor) {
	const named = statSync(file, { throwIfNoEntry: false });
	const opened = fstatSync(descriptor);
	return named?.ino === opened.ino && named.dev === opened.dev;
}
function settle(owned, lock) {
	const { file, refuse } = owned;
	const before = readOwner(owned);
	const self = thisProcess();
	if (!(before === void 0 || lock.isLocked && before.isLocked === true && (isSameBoot(before, self) || isLocalFileSystem(file)))) {
		const state = stateOf(before, self);
		if (state === "alive") throw refuse(`${nameOf$2(before)} has it open`);
		if (state === "out of sight") {
			const because = lock.why === void 0 ? "" : `, and the file cannot be locked (${lock.why})`;
			throw refuse(`${nameOf$2(before)} has it, which cannot be seen from here${because}; if that process is dead, remove "${file}"`);
		}
	}
	try {
		owned.onFree(before);
		writeFileSync(file, JSON.stringify(lock.isLocked ? {
			...self,
			isLocked: true
		} : self), { flush: true });
	} catch (error) {
		const { code, syscall } = error;
		throw syscall === void 0 ? error : refuse(`nothing can be written there (${code ?? syscall})`, error);
	}
}
function throughGate({ gate, refuse }, work) {
	try {
		mkdirSync(gate);
	} catch (error) {
		throw refuse(`another process is just opening it; if none is, remove "${gate}"`, error);
	}
	try {
		work();
	} finally {
		rmdirSync(gate);
	}
}
function readOwner({ file, refuse }) {
	let text;
	try {
		text = readFileSync(file, "utf8");
	} catch (error) {
		if (error.code === "ENOENT") return void 0;
		throw refuse("its owner cannot be read", error);
	}
	try {
		return JSON.parse(text);
	} catch {
		return;
	}
}
function nameOfHolder(owned) {
	const holder = readOwner(owned);
	return holder === void 0 ? "another process" : nameOf$2(holder);
}
function lockFile(descriptor) {
	const { status, stderr, error } = spawnSync("flock", ["-n", "3"], {
		stdio: [
			"ignore",
			"ignore",
			"pipe",
			descriptor
		],
		encoding: "utf8"
	});
	if (status === 0) return "taken";
	if (status === 1 && stderr === "") return "held";
	return { unavailable: error?.message ?? stderr.trim() };
}
const LOCAL_FILE_SYSTEMS = new Set([
	61267,
	1481003842,
	2435016766,
	4076150800,
	801189825,
	16914836,
	2035054128
]);
function isLocalFileSystem(path) {
	return LOCAL_FILE_SYSTEMS.has(statfsSync(path).type >>> 0);
}
function nameOf$2(owner) {
	return `process ${String(owner.pid)} on ${owner.host}`;
}
function isSameBoot(owner, self) {
	return owner.boot !== "" && owner.boot === self.boot;
}
function stateOf(owner, self) {
	if (!(isSameBoot(owner, self) && owner.namespace !== void 0 ? owner.namespace === self.namespace : owner.host === self.host)) return "out of sight";
	if (owner.boot !== self.boot || owner.pid === self.pid) return "dead";
	try {
		process.kill(owner.pid, 0);
	} catch (error) {
		if (error.code === "ESRCH") return "dead";
	}
	const started = startOf(owner.pid);
	return started === "" || started === owner.started ? "alive" : "dead";
}
function thisProcess() {
	const namespace = namespaceOfThis();
	return {
		host: hostname(),
		boot: textOf$2("/proc/sys/kernel/random/boot_id"),
		pid: process.pid,
		started: startOf(process.pid),
		...namespace === void 0 ? {} : { namespace }
	};
}
function namespaceOfThis() {
	try {
		return readlinkSync("/proc/self/ns/pid");
	} catch {
		return;
	}
}
function startOf(pid) {
	const stat = textOf$2(`/proc/${String(pid)}/stat`);
	return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19] ?? "";
}
function textOf$2(path) {
	try {
		return readFileSync(path, "utf8").trim();
	} catch {
		return "";
	}
}
// src/system/defaults/fs-disk-errors.ts
const CODES = new Map([
	["ENOSPC", "DISK_FULL"],
	["EDQUOT", "DISK_FULL"],
	["EFBIG", "DISK_FULL"],
	["ENOENT", "DISK_NOT_FOUND"],
	["EROFS", "DISK_READ_ONLY"],
	["EACCES", "DISK_READ_ONLY"],
	["EPERM", "DISK_READ_ONLY"],
	["ENAMETOOLONG", "DISK_PATH"],
	["ENOTDIR", "DISK_PATH"],
	["EISDIR", "DISK_PATH"],
	["ELOOP", "DISK_PATH"],
	["ERR_FS_FILE_TOO_LARGE", "DISK_PATH"],
	["EEXIST", "DISK_PATH"],
	["ENOTEMPTY", "DISK_PATH"],
	["EINVAL", "DISK_IO"]
]);
function diskErrorOf(error, operation, path) {
	const cause = error?.code;
	const code = CODES.get(cause ?? "") ?? "DISK_IO";
	return new DiskError(operation === "sync" && code === "DISK_FULL" ? "DISK_IO" : code, operation, path, { cause: error });
}
function validatePath(operation, path) {
	if (!(path !== "" && !path.includes("\0") && !path.includes("\\") && path.split("/").every((segment) => segment !== "" && segment !== "." && segment !== ".."))) throw new DiskError("DISK_PATH", operation, path);
}
function validateDirectory(operation, directory) {
	if (directory !== "") validatePath(operation, directory);
}
// src/system/defaults/fs-mount.ts
const fsMount = {
	isDirectory: (path) => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true,
	readText: readTextIfThere
};
({ ...fsMount });
function isMountPoint(path) {
	const directory = realpathSync(path);
	const parent = dirname(directory);
	if (parent === directory || statSync(parent).dev !== statSync(directory).dev) return true;
	return (readTextIfThere("/proc/self/mountinfo") ?? "").split("\n").some((line) => unescaped(line.split(" ")[4] ?? "") === directory);
}
function unescaped(path) {
	return path.replace(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(parseInt(octal, 8)));
}
function readTextIfThere(path) {
	try {
		return readFileSync(path, "utf8");
	} catch (error) {
		if (error.code === "ENOENT") return void 0;
		throw error;
	}
}
// src/system/defaults/path-queue.ts
var PathQueue = class {
	#tails = new Map();
	async run(paths, action) {
		const before = paths.map((path) => this.#tails.get(path)).filter((tail) => tail !== void 0);
		const result = before.length === 0 ? action() : Promise.all(before).then(action);
		const tail = result.then(ignore, ignore);
		for (const path of paths) this.#tails.set(path, tail);
		try {
			return await result;
		} finally {
			for (const path of paths) if (this.#tails.get(path) === tail) this.#tails.delete(path);
		}
	}
	async runAfterAll(action) {
		await Promise.all(this.#tails.values());
		return action();
	}
	async idle() {
		while (this.#tails.size > 0) await Promise.all(this.#tails.values());
	}
};
function ignore() {}
// src/system/defaults/sync-folder.ts
const UNSUPPORTED = [
	"EINVAL",
	"ENOTSUP",
	"EOPNOTSUPP"
];
function isUnsupported(error) {
	const { code = "" } = error;
	return UNSUPPORTED.includes(code) || code === "EPERM" && process.platform === "win32";
}
async function syncFolder(path) {
	const folder = await open(path, "r");
	try {
		await folder.sync();
	} catch (error) {
		if (!isUnsupported(error)) throw error;
	} finally {
		await folder.close();
	}
}
function syncFolderNow(path) {
	const folder = openSync(path, "r");
	try {
		fsyncSync(folder);
	} catch (error) {
		if (!isUnsupported(error)) throw error;
	} finally {
		closeSync(folder);
	}
}
// src/system/defaults/fs-disk.ts
const OPEN_MAX = 128;
const APPEND_EXISTING = constants.O_WRONLY | constants.O_APPEND;
const FORBIDDEN = [
	"EACCES",
	"EPERM",
	"EROFS"
];
const SHARING_ERRORS = [
	"EACCES",
	"EPERM",
	"EBUSY"
];
const SHARING_PAUSES_MS = [
	1,
	2,
	5,
	10,
	20,
	50,
	100,
	200,
	500
];
var FsDisk = class FsDisk {
	isShared = true;
	#root;
	#queue = new PathQueue();
	#dirty = new Map();
	#failed = new Set();
	constructor(root) {
		this.#root = root;
	}
	static at(root) {
		return new FsDisk(resolve(root));
	}
	static async open(root) {
		const path = resolve(root);
		try {
			const first = await mkdir(path, { recursive: true });
			if (first !== void 0) for (let at = path; at !== dirname(at); at = dirname(at)) {
				await syncFolder(dirname(at));
				if (toNamespacedPath(at) === toNamespacedPath(first)) break;
			}
		} catch (error) {
			throw diskErrorOf(error, "open", root);
		}
		return new FsDisk(path);
	}
	async read(path) {
		return this.#on("read", [path], async () => {
			try {
				const bytes = await outlastSharing(() => readFile(this.#at(path)));
				return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
			} catch (error) {
				if (isMissing(error) && !await this.#isLink(path)) return void 0;
				throw error;
			}
		});
	}
	async write(path, bytes) {
		const content = bytes.slice();
		return this.#on("write", [path], async () => {
			const handle = await this.#openFor(path);
			await cut({
				handle,
				path: this.#at(path)
			}, 0);
			await writeAll({
				handle,
				path: this.#at(path)
			}, content);
			this.#failed.delete(path);
		});
	}
	async append(path, bytes) {
		const content = bytes.slice();
		return this.#on("append", [path], async () => {
			await writeAll({
				handle: await this.#openFor(path),
				path: this.#at(path)
			}, content);
		});
	}
	async truncate(path, length) {
		return this.#on("truncate", [path], async () => {
			const handle = this.#dirty.get(path) ?? this.#keep(path, await open(this.#at(path), APPEND_EXISTING));
			const { size } = await handle.stat();
			if (!Number.isInteger(length) || length < 0 || length > size) throw new RangeError(`Cannot cut to ${String(length)}: expected an integer 0…${String(size)}.`);
			await cut({
				handle,
				path: this.#at(path)
			}, length);
		});
	}
	async rename(from, to) {
		return this.#on("rename", [from, to], async () => {
			if (from !== to) await this.#makeParents(to);
			if (from !== to && isWindows()) await this.#close(to);
			await outlastSharing(() => rename(this.#at(from), this.#at(to)));
			if (from === to) return;
			await this.#forget(to);
			const handle = this.#dirty.get(from);
			this.#dirty.delete(from);
			if (handle !== void 0) this.#dirty.set(to, handle);
			if (this.#failed.delete(from)) this.#failed.add(to);
		});
	}
	async remove(path) {
		return this.#on("remove", [path], async () => {
			await outlastSharing(() => rm(this.#at(path), { force: true }));
			await this.#forget(path);
		});
	}
	async list(directory) {
		return this.#onDirectory("list", directory, async () => {
			try {
				return (await readdir(this.#at(directory), { withFileTypes: true })).filter((entry) => !entry.isDirectory()).map((entry) => entry.name).sort((a, b) => a < b ? -1 : a > b ? 1 : 0);
			} catch (error) {
				if (isMissing(error)) return [];
				throw error;
			}
		});
	}
	async directory(directory) {
		const path = this.#at(directory);
		return this.#onDirectory("stat", directory, () => Promise.resolve({
			path,
			kind: !fsMount.isDirectory(path) ? "missing" : isMountPoint(path) ? "mount" : "folder"
		}));
	}
	async sync(path) {
		return this.#on("sync", [path], async () => {
			if (this.#failed.has(path)) throw new Error("An earlier sync of this file failed; its bytes may be lost.");
			const handle = this.#dirty.get(path) ?? await open(this.#at(path), "r+");
			this.#dirty.delete(path);
			try {
				await handle.sync();
			} catch (error) {
				this.#failed.add(path);
				throw error;
			} finally {
				await handle.close();
			}
		});
	}
	async syncDirectory(directory) {
		return this.#onDirectory("syncDirectory", directory, async () => {
			const parts = directory === "" ? [] : directory.split("/");
			for (let depth = parts.length; depth >= 0; depth--) try {
				await syncFolder(this.#at(parts.slice(0, depth).join("/")));
			} catch (error) {
				const isForeign = depth < parts.length && FORBIDDEN.includes(codeOf$1(error));
				if (!isMissing(error) && !isForeign) throw error;
			}
		});
	}
	async close() {
		await this.#queue.idle();
		for (const path of [...this.#dirty.keys()]) await this.#forget(path);
	}
	#at(path) {
		return join(this.#root, path);
	}
	async #on(operation, paths, action) {
		for (const path of paths) validatePath(operation, path);
		return this.#queue.run(paths, () => named(operation, paths[0] ?? "", action));
	}
	async #onDirectory(operation, directory, action) {
		validateDirectory(operation, directory);
		return this.#queue.runAfterAll(() => named(operation, directory, action));
	}
	async #isLink(path) {
		return (await lstat(this.#at(path)).catch(() => void 0))?.isSymbolicLink() === true;
	}
	async #makeParents(path) {
		if (path.includes("/")) await mkdir(dirname(this.#at(path)), { recursive: true });
	}
	async #openFor(path) {
		const known = this.#dirty.get(path);
		if (known !== void 0) return known;
		try {
			return this.#keep(path, await open(this.#at(path), "a"));
		} catch (error) {
			if (!isMissing(error)) throw error;
			await this.#makeParents(path);
			return this.#keep(path, await open(this.#at(path), "a"));
		}
	}
	#keep(path, handle) {
		const [oldest] = this.#dirty.keys();
		this.#dirty.set(path, handle);
		if (this.#dirty.size > OPEN_MAX && oldest !== void 0) this.#queue.run([oldest], () => this.#close(oldest)).catch(() => this.#failed.add(oldest));
		return handle;
	}
	async #forget(path) {
		this.#failed.delete(path);
		await this.#close(path);
	}
	async #close(path) {
		const handle = this.#dirty.get(path);
		this.#dirty.delete(path);
		await handle?.close();
	}
};
async function named(operation, path, action) {
	try {
		return await action();
	} catch (error) {
		throw error instanceof DiskError ? error : diskErrorOf(error, operation, path);
	}
}
async function writeAll(file, bytes) {
	const { handle } = file;
	let at = 0;
	try {
		while (at < bytes.length) at += (await handle.write(bytes, at, bytes.length - at)).bytesWritten;
	} catch (error) {
		if (at > 0) await cut(file, (await handle.stat()).size - at);
		throw error;
	}
}
function cut({ handle, path }, length) {
	return isWindows() ? truncate(path, length) : handle.truncate(length);
}
function outlastSharing(call, tries = 0) {
	const pauseMs = SHARING_PAUSES_MS[tries];
	if (!isWindows() || pauseMs === void 0) return call();
	return call().catch(async (error) => {
		if (!SHARING_ERRORS.includes(codeOf$1(error))) throw error;
		await new Promise((resolve) => setTimeout(resolve, pauseMs));
		return outlastSharing(call, tries + 1);
	});
}
function isWindows() {
	return process.platform === "win32";
}
function isMissing(error) {
	return codeOf$1(error) === "ENOENT";
}
function codeOf$1(error) {
	return error.code ?? "";
}
// src/system/live/data-dir.ts
const ADDRESS_FILE = "address";
const INCARNATION_FILE = "incarnation";
const taken$1 = new Set();
function takeDataDir(path, id) {
	const directory = resolve(path);
	const refuse = (why, cause) => new FailStopError(`Node ${id} cannot have the data directory "${directory}": ${why}.`, {
		id,
		directory
	}, { cause });
	const refuseOthers = () => {
		const node = nodeOf(directory);
		if (node !== void 0 && node !== id) throw refuse(`it belongs to node ${node}`);
	};
	if (taken$1.has(directory)) throw refuse("this process has it already");
	try {
		mkdirSync(directory, { recursive: true });
	} catch (error) {
		throw refuse(`it cannot be made (${error.code ?? "unknown"})`, error);
	}
	refuseOthers();
	const giveBack = takeOwnership({
		file: join(directory, "owner"),
		gate: join(directory, "opening"),
		onFree: () => {
			refuseOthers();
			if (nodeOf(directory) === void 0) enterNode(directory, id);
		},
		refuse
	});
	taken$1.add(directory);
	return () => {
		if (taken$1.delete(directory)) giveBack();
	};
}
function enterNode(directory, id) {
	const file = join(directory, "node");
	writeFileSync(`${file}.next`, `${id}\n`, { flush: true });
	renameSync(`${file}.next`, file);
}
function nodeOf(directory) {
	try {
		return readFileSync(join(directory, "node"), "utf8").trim();
	} catch (error) {
		if (error.code === "ENOENT") return void 0;
		throw error;
	}
}
async function nextIncarnation(dataDir) {
	const disk = await FsDisk.open(dataDir);
	const incarnation = await readIncarnation(disk) + 1;
	await disk.write(`${INCARNATION_FILE}.next`, new TextEncoder().encode(`${String(incarnation)}\n`));
	await disk.sync(`${INCARNATION_FILE}.next`);
	await disk.rename(`${INCARNATION_FILE}.next`, INCARNATION_FILE);
	await disk.syncDirectory("");
	await disk.close();
	return incarnation;
}
async function readIncarnation(disk) {
	const bytes = await disk.read(INCARNATION_FILE);
	if (bytes === void 0) return 0;
	const text = new TextDecoder().decode(bytes);
	const value = /^[1-9]\d{0,14}\n$/.test(text) ? Number(text) : NaN;
	if (!Number.isSafeInteger(value)) throw new FaultlineError("LIVE_INCARNATION", `The file "${INCARNATION_FILE}" in the data directory is damaged; expected a number.`, { text });
	return value;
}
// src/system/live/fs-data-folder.ts
function fsDataFolder(path) {
	const folder = resolve(path);
	const withFile = (name, work) => {
		const file = openSync(join(folder, name), "r+");
		try {
			work(file);
		} finally {
			closeSync(file);
		}
	};
	return {
		read: (name) => fsMount.readText(join(folder, name)),
		write: (name, text) => {
			const file = join(folder, name);
			writeFileSync(`${file}.next`, text, { flush: true });
			renameSync(`${file}.next`, file);
			syncFolderNow(folder);
		},
		overwrite: (name, text) => withFile(name, (file) => writeSync(file, text, 0)),
		sync: (name) => withFile(name, fsyncSync),
		remove: (name) => rmSync(join(folder, name), { force: true }),
		size: (name) => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0
	};
}
// src/components/proxy/session-mark.ts
const COOKIE = "__txid";
const VALUE = /^([0-9a-f]{16})(?:\.(0|[1-9][0-9]{0,14}))?$/i;
const LIFETIME_S = 300;
function markOf$1(cookies) {
	for (const pair of cookies.split(";")) {
		const [name = "", value = ""] = pair.split(/=(.*)/s);
		if (name.trim() !== COOKIE) continue;
		const [, txid, epoch] = VALUE.exec(value.trim().replace(/^"(.*)"$/, "$1")) ?? [];
		return txid === void 0 ? void 0 : {
			txid: BigInt(`0x${txid}`),
			epoch: Number(epoch ?? -1)
		};
	}
}
function formatMark({ txid, epoch }) {
	const digits = txid.toString(16).padStart(16, "0");
	return epoch < 0 ? digits : `${digits}.${String(epoch)}`;
}
function setCookieOf(mark) {
	return `${COOKIE}=${formatMark(mark)}; Path=/; HttpOnly; Max-Age=${String(LIFETIME_S)}`;
}
const CLEARED_COOKIE = `${COOKIE}=; Path=/; HttpOnly; Max-Age=0`;
// src/components/proxy/proxy-answer.ts
const FORWARDED_HEADER = "x-litefs-forwarded";
const PRIMARY_HEADER = "x-litefs-primary-node";
const RETRY_AFTER_S = 30;
const STATUS = {
	PROXY_BEHIND: 504,
	READ_YOUR_WRITES_LOST: 409,
	PROXY_NO_PRIMARY: 503,
	PROXY_NOT_PRIMARY: 503,
	PROXY_WRITE_UNCONFIRMED: 503,
	PROXY_UPSTREAM: 502,
	PROXY_UPSTREAM_TIMEOUT: 504,
	PROXY_HEALTHY: 200,
	PROXY_LAGGING: 503
};
function ownAnswer(code, reason, headers = {}) {
	const status = STATUS[code];
	return {
		kind: "own",
		code,
		status,
		headers: {
			"content-type": "application/json",
			"cache-control": "no-store",
			...status === 503 ? { "retry-after": String(RETRY_AFTER_S) } : {},
			...code === "READ_YOUR_WRITES_LOST" ? { "set-cookie": CLEARED_COOKIE } : {},
			...headers
		},
		body: `${JSON.stringify({
			code,
			reason
		})}\n`
	};
}
// src/system/ports/observer.ts
const silentObserver = {
	state: () => void 0,
	point: () => void 0,
	invoke: () => 0,
	complete: () => void 0
};
function nameInstance(observer, kind, name) {
	const number = observer.nextInstance?.(`${kind}>${name}`) ?? 1;
	return number === 1 ? name : `${name}#${number}`;
}
function toStateKey(kind, name) {
	return name === "" ? kind : `${kind}>${name}`;
}
function observeAs(observer, name) {
	if (name === "") return observer;
	return {
		...silentObserver,
		state: (key, value, fields) => observer.state(toStateKey(key, name), value, fields),
		point: (point, fields) => observer.point(point, {
			name,
			...fields
		})
	};
}
// src/components/proxy/answer-time.ts
var TimedAnswer = class {
	#timer;
	#limitMs;
	#isOver = false;
	constructor(options) {
		this.#limitMs = options.limitMs;
		this.#timer = options.timers.create("upstream", () => options.onOver());
		this.start();
	}
	hold() {
		this.#timer.cancel();
	}
	start(moreMs = 0) {
		if (!this.#isOver) this.#timer.arm(this.#limitMs + moreMs);
	}
	end() {
		this.#isOver = true;
		this.#timer.cancel();
	}
};
var ConditionPoll = class {
	#clock;
	#timer;
	#pollMs;
	#waits = new Set();
	constructor(options) {
		this.#clock = options.clock;
		this.#pollMs = options.pollMs;
		this.#timer = options.timers.create("replication position", () => this.#look());
	}
	wait(condition, limitMs, signal) {
		if (condition()) return Promise.resolve(true);
		return new Promise((resolve, reject) => {
			signal?.throwIfAborted();
			const end = () => {
				this.#waits.delete(wait);
				signal?.removeEventListener("abort", onAbort);
			};
			const fail = reject;
			const onAbort = () => {
				end();
				fail(signal?.reason);
			};
			const wait = {
				condition,
				deadlineMs: this.#clock.monotonic() + limitMs,
				end: (isMet) => {
					end();
					resolve(isMet);
				}
			};
			signal?.addEventListener("abort", onAbort, { once: true });
			this.#waits.add(wait);
			if (!this.#timer.isArmed) this.#timer.arm(this.#pollMs);
		});
	}
	#look() {
		const now = this.#clock.monotonic();
		for (const wait of [...this.#waits]) if (wait.condition()) wait.end(true);
		else if (now >= wait.deadlineMs) wait.end(false);
		if (this.#waits.size > 0) this.#timer.arm(this.#pollMs);
	}
};
// src/components/proxy/proxy-config.ts
function resolveProxyConfig(config) {
	const { passthrough = [], alwaysForward = [], onReplica = "forward", monotonicReads = false } = config;
	const timeMs = (name, value, min = 1) => {
		if (Number.isSafeInteger(value) && value >= min && value <= 2147483647) return value;
		const expected = `integer ms of at least ${String(min)}`;
		throw new LiteFSConfigError("PROXY_CONFIG", `${name} is ${String(value)}; expected ${expected}.`, { [name]: value });
	};
	return {
		isPassthrough: matcherOf("passthrough", passthrough),
		isAlwaysForward: matcherOf("alwaysForward", alwaysForward),
		onReplica,
		monotonicReads,
		readTimeoutMs: timeMs("readTimeoutMs", config.readTimeoutMs ?? 5e3),
		primaryTimeoutMs: timeMs("primaryTimeoutMs", config.primaryTimeoutMs ?? 5e3),
		upstreamTimeoutMs: timeMs("upstreamTimeoutMs", config.upstreamTimeoutMs ?? 3e4),
		pollMs: timeMs("pollMs", config.pollMs ?? 1),
		lagMaxMs: timeMs("lagMaxMs", config.lagMaxMs ?? 1e4, 0)
	};
}
function matcherOf(name, patterns) {
	const split = patterns.map((pattern) => {
		if (/^[/*]/.test(pattern)) return pattern.split("*");
		throw new LiteFSConfigError("PROXY_CONFIG", `${name} has "${pattern}"; expected a path that begins with / or *.`, { pattern });
	});
	return (path) => {
		const plain = decoded$1(path);
		return split.some((parts) => matches(plain, parts));
	};
}
function decoded$1(path) {
	try {
		return decodeURIComponent(path);
	} catch {
		return path;
	}
}
function matches(path, parts) {
	const first = parts[0];
	const last = parts.at(-1);
	if (parts.length === 1) return path === first;
	if (!path.startsWith(first) || !path.endsWith(last) || path.length < first.length + last.length) return false;
	let from = first.length;
	for (const part of parts.slice(1, -1)) {
		const at = path.indexOf(part, from);
		if (at < 0) return false;
		from = at + part.length;
	}
	return from + last.length <= path.length;
}
// src/components/proxy/read-your-writes-proxy.ts
const HEALTH_PATH = "/litefs/health";
var ReadYourWritesProxy = class {
	#node;
	#timers;
	#clock;
	#observer;
	#config;
	#poll;
	constructor(options) {
		const { node, clock, timers, observer = silentObserver, config = {} } = options;
		this.#node = node;
		this.#timers = timers;
		this.#clock = clock;
		this.#observer = observer;
		this.#config = resolveProxyConfig(config);
		this.#poll = new ConditionPoll({
			clock,
			timers,
			pollMs: this.#config.pollMs
		});
	}
	async handle(request, upstream, signal) {
		const { isPassthrough, isAlwaysForward } = this.#config;
		const { method, path } = request;
		const isRead = method === "GET" || method === "HEAD";
		if (isPassthrough(path)) return this.#exchange("target", (...ended) => upstream.target(...ended), signal);
		if (path === HEALTH_PATH && isRead) return this.#health();
		const answer = await (isRead && !isAlwaysForward(path) ? this.#read(request, upstream, signal) : this.#write(request, upstream, signal));
		if (answer.kind === "own") this.#observer.point("proxy.refuse", {
			code: answer.code,
			status: answer.status,
			method,
			path
		});
		return answer;
	}
	async #read(request, upstream, signal) {
		const { monotonicReads } = this.#config;
		const asked = markOf$1(request.cookies);
		if (asked !== void 0) {
			const standing = await this.#reach(asked, signal);
			if (standing !== "reached") return this.#unreached(asked, standing);
		}
		const mark = asked ?? (monotonicReads ? this.#node.position() : void 0);
		if (monotonicReads && mark === void 0) return ownAnswer("PROXY_BEHIND", "another history is being put in place");
		const answer = await this.#exchange("target", (...ended) => upstream.target(...ended), signal);
		if (answer.kind === "own" || mark === void 0) return answer;
		const standing = this.#standing(mark);
		if (standing !== "reached") {
			answer.response.discard();
			return this.#unreached(mark, standing);
		}
		return monotonicReads ? {
			...answer,
			setCookie: this.#cookie()
		} : answer;
	}
	async #write(request, upstream, signal) {
		const node = this.#node;
		const { primaryTimeoutMs } = this.#config;
		if (!await this.#poll.wait(() => node.isPrimary || this.#otherPrimary() !== void 0, primaryTimeoutMs, signal)) return ownAnswer("PROXY_NO_PRIMARY", `nobody was the primary for ${String(primaryTimeoutMs)} ms`);
		if (!node.isPrimary) return this.#redirect(request, upstream, this.#otherPrimary(), signal);
		const mark = markOf$1(request.cookies);
		if (mark !== void 0 && this.#standing(mark) !== "reached") {
			if (mark.epoch > node.epoch) return ownAnswer("PROXY_NOT_PRIMARY", "the session has seen a newer primary than this one");
			if (mark.epoch >= 0) return this.#unreached(mark, "lost");
		}
		return this.#writeHere(upstream, signal);
	}
	async #writeHere(upstream, signal) {
		const node = this.#node;
		const { epoch } = node;
		const answer = await this.#exchange("target", (...ended) => upstream.target(...ended), signal);
		if (answer.kind === "own") return answer;
		if (node.isPrimary && node.epoch === epoch) return {
			...answer,
			setCookie: this.#cookie()
		};
		if (answer.response.status >= 400) return answer;
		answer.response.discard();
		return ownAnswer("PROXY_WRITE_UNCONFIRMED", "this node was no longer the primary when the write was done");
	}
	async #redirect(request, upstream, primary, signal) {
		const named = { [PRIMARY_HEADER]: primary };
		if (request.forwardedBy !== "") return ownAnswer("PROXY_NOT_PRIMARY", `${request.forwardedBy} took this node for the primary`, named);
		if (this.#config.onReplica === "fly-replay") return ownAnswer("PROXY_NOT_PRIMARY", `${primary} is the primary`, {
			...named,
			"fly-replay": `instance=${primary}`
		});
		return this.#exchange("primary", (...ended) => upstream.primary(primary, ...ended), signal);
	}
	async #reach(mark, signal) {
		const { readTimeoutMs } = this.#config;
		const startMs = this.#clock.monotonic();
		await this.#poll.wait(() => this.#standing(mark) !== "behind", readTimeoutMs, signal);
		const waitedMs = this.#clock.monotonic() - startMs;
		if (waitedMs > 0) this.#observer.point("proxy.wait", {
			mark: formatMark(mark),
			waitedMs
		});
		return this.#standing(mark);
	}
	#standing(mark) {
		const node = this.#node;
		const standing = node.standing(mark);
		return standing === "behind" && mark.epoch >= 0 && mark.epoch <= node.epoch && node.isPrimary ? "lost" : standing;
	}
	#unreached(mark, standing) {
		const { readTimeoutMs } = this.#config;
		const [code, reason] = standing === "lost" ? ["READ_YOUR_WRITES_LOST", `transaction ${formatMark(mark)} is not in the history of the database any more`] : ["PROXY_BEHIND", `this node did not get transaction ${formatMark(mark)} within ${String(readTimeoutMs)} ms`];
		return ownAnswer(code, reason);
	}
	#otherPrimary() {
		const primary = this.#node.primary();
		return primary === this.#node.id ? void 0 : primary;
	}
	#cookie() {
		const mark = this.#node.position();
		return mark === void 0 || mark.txid === 0n ? "" : setCookieOf(mark);
	}
	#health() {
		const { lagMs } = this.#node;
		const { lagMaxMs } = this.#config;
		if (lagMaxMs === 0) return ownAnswer("PROXY_HEALTHY", "any lag is allowed");
		if (lagMs <= lagMaxMs) return ownAnswer("PROXY_HEALTHY", `${String(lagMs)} ms behind at most`);
		return ownAnswer("PROXY_LAGGING", `${lagMs === Infinity ? "it never had all that the primary has" : `${String(lagMs)} ms behind`}; at most ${String(lagMaxMs)} ms are allowed`);
	}
	async #exchange(from, ask, signal) {
		const { upstreamTimeoutMs } = this.#config;
		const control = new AbortController();
		let over;
		const onAbort = () => control.abort(signal?.reason);
		signal?.throwIfAborted();
		signal?.addEventListener("abort", onAbort, { once: true });
		const time = new TimedAnswer({
			timers: this.#timers,
			limitMs: upstreamTimeoutMs,
			onOver: () => control.abort(over = new Error("timeout"))
		});
		try {
			return {
				kind: "relay",
				from,
				response: await ask(control.signal, time),
				setCookie: ""
			};
		} catch (error) {
			signal?.throwIfAborted();
			const what = from === "target" ? "the target" : "the primary";
			if (over !== void 0 && control.signal.reason === over) return ownAnswer("PROXY_UPSTREAM_TIMEOUT", `${what} did not answer within ${String(upstreamTimeoutMs)} ms`);
			return ownAnswer("PROXY_UPSTREAM", `${what} did not answer: ${error instanceof Error ? error.message : "unknown"}`);
		} finally {
			time.end();
			signal?.removeEventListener("abort", onAbort);
		}
	}
};
// src/system/live/http-message.ts
const PER_HOP = [
	"connection",
	"keep-alive",
	"proxy-authenticate",
	"proxy-authorization",
	"proxy-connection",
	"te",
	"trailer",
	"transfer-encoding",
	"upgrade",
	"http2-settings",
	"expect"
];
function endToEndHeaders({ rawHeaders, headers }) {
	const named = (headers.connection ?? "").split(",").map((name) => name.trim().toLowerCase());
	return pairsOf(rawHeaders).filter(([name]) => {
		const lower = name.toLowerCase();
		return !PER_HOP.includes(lower) && !named.includes(lower);
	});
}
function pairsOf(raw) {
	return Array.from({ length: raw.length >> 1 }, (_, i) => [raw[2 * i], raw[2 * i + 1]]);
}
function headersByName(headers) {
	const byName = new Map();
	for (const [name, value] of headers) {
		const known = byName.get(name.toLowerCase());
		if (known === void 0) byName.set(name.toLowerCase(), {
			name,
			values: [value]
		});
		else known.values.push(value);
	}
	const single = [...byName.values()].map(({ name, values: [first = "", ...rest] }) => {
		return [name, rest.length === 0 ? first : [first, ...rest]];
	});
	return Object.fromEntries(single);
}
function isChunked({ headers }) {
	return headers["transfer-encoding"] !== void 0;
}
function trailerHeader(message) {
	const { trailer } = message.headers;
	return trailer === void 0 || !isChunked(message) ? [] : [["Trailer", trailer]];
}
const HOST_AND_PORT = /^(\[[0-9a-f:.%]+\]|[a-z0-9._-]*):([0-9]{1,5})$/i;
function httpAddress(text) {
	const [, host, port] = HOST_AND_PORT.exec(text.trim()) ?? [];
	const full = port === void 0 ? text.trim() : `http://${host === "" ? "localhost" : String(host)}:${port}`;
	const url = URL.canParse(full) ? new URL(full) : void 0;
	const isServer = url !== void 0 && ["http:", "https:"].includes(url.protocol) && url.port !== "0";
	if (isServer && url.pathname === "/" && url.search === "" && url.hash === "") return url;
	throw new LiteFSConfigError("PROXY_CONFIG", `"${text}" ${isServer ? "has a path, but the proxy keeps the path of each request" : "is not the address of an HTTP server"}; expected a host and a port, such as "localhost:8000" or "http://127.0.0.1:8000".`, { url: text });
}
function pathOf(url) {
	return originForm(url).replace(/[?#].*$/s, "");
}
function originForm(url) {
	const rest = url.replace(/^[a-z][a-z0-9+.-]*:\/\/[^/?#]*/i, "");
	return /^[/*]/.test(rest) ? rest : `/${rest}`;
}
// src/system/live/http-upstream.ts
const RETRY_MS$5 = 100;
const CONTINUE_MS = 1e3;
const HEADER_BYTES_MAX = 1048576;
var HttpUpstream = class {
	#agent = new Agent({ keepAlive: true });
	#tlsAgent = new Agent$1({ keepAlive: true });
	#connectTimeoutMs;
	constructor(connectTimeoutMs) {
		this.#connectTimeoutMs = connectTimeoutMs;
	}
	async pass(passage, destination) {
		const { incoming, signal } = passage;
		let isKept = (incoming.method === "GET" || incoming.method === "HEAD") && !hasBody(incoming) && passage.upgrade === void 0;
		const giveUpAtMs = performance.now() + this.#connectTimeoutMs;
		passage.time.hold();
		for (;;) {
			const request = this.#request(passage, destination, isKept);
			const leftMs = giveUpAtMs - performance.now();
			try {
				return await answerOf$1(request, passage, {
					leftMs,
					moreMs: destination.moreMs ?? 0
				});
			} catch (error) {
				if (signal.aborted) throw error;
				if (request.reusedSocket) isKept = false;
				else if (destination.isRestarting !== true || !isRefused(error) || leftMs <= RETRY_MS$5) throw error;
				else await setTimeout$1(RETRY_MS$5, void 0, { signal });
			}
		}
	}
	close() {
		this.#agent.destroy();
		this.#tlsAgent.destroy();
	}
	#request({ incoming, onContinue, upgrade }, { base, added = {} }, isKept) {
		const isTls = base.protocol === "https:";
		const given = endToEndHeaders(incoming).filter(([name]) => added[name.toLowerCase()] === void 0);
		const ofConnection = trailerHeader(incoming);
		if (isChunked(incoming)) ofConnection.push(["Transfer-Encoding", "chunked"]);
		if (onContinue !== void 0) ofConnection.push(["Expect", "100-continue"]);
		if (upgrade !== void 0) ofConnection.push(["Connection", "Upgrade"], ["Upgrade", upgrade]);
		const options = {
			protocol: base.protocol,
			hostname: base.hostname.replace(/^\[(.*)\]$/, "$1"),
			port: base.port,
			method: incoming.method ?? "GET",
			path: originForm(incoming.url ?? "/"),
			headers: headersByName([
				...given,
				...Object.entries(added),
				...ofConnection
			]),
			agent: isKept ? isTls ? this.#tlsAgent : this.#agent : false,
			maxHeaderSize: HEADER_BYTES_MAX,
			allowHalfOpen: upgrade !== void 0
		};
		const request$3 = isTls ? request$1(options) : request(options);
		request$3.maxHeadersCount = 0;
		return request$3;
	}
};
function hasBody(incoming) {
	return incoming.headers["content-length"] !== void 0 || isChunked(incoming);
}
function isRefused(error) {
	return error.code === "ECONNREFUSED";
}
function answerOf$1(request, { incoming, signal, time, onContinue, upgrade }, { leftMs, moreMs }) {
	return new Promise((resolve, reject) => {
		const onAbort = () => void request.destroy(signal.reason);
		const connecting = setTimeout(() => request.destroy(new Error("there was no connection in time")), leftMs);
		let continuing;
		const settle = () => {
			clearTimeout(connecting);
			clearTimeout(continuing);
			signal.removeEventListener("abort", onAbort);
		};
		const send = () => {
			clearTimeout(continuing);
			request.off("continue", send);
			onContinue?.();
			sendBody(incoming, request, time, moreMs);
		};
		request.once("socket", (socket) => {
			const onConnection = () => {
				clearTimeout(connecting);
				time.start(moreMs);
				if (onContinue !== void 0) continuing = setTimeout(send, CONTINUE_MS);
				else if (hasBody(incoming)) send();
			};
			if (socket.connecting) socket.once("connect", onConnection);
			else onConnection();
		});
		request.on("error", (error) => {
			settle();
			reject(error);
		});
		request.once("response", (message) => {
			settle();
			resolve({
				message,
				status: message.statusCode ?? 0,
				discard: () => void message.destroy()
			});
		});
		const onUpgrade = (message, socket, head) => {
			settle();
			if (head.length > 0) socket.unshift(head);
			resolve({
				message,
				status: 101,
				tunnel: socket,
				discard: () => void socket.destroy()
			});
		};
		if (upgrade !== void 0) request.once("upgrade", onUpgrade);
		signal.addEventListener("abort", onAbort, { once: true });
		if (signal.aborted) onAbort();
		else if (onContinue !== void 0) request.once("continue", send);
		else if (!hasBody(incoming)) request.end();
	});
}
function sendBody(incoming, request, time, moreMs) {
	time.hold();
	const onData = (chunk) => {
		if (request.write(chunk)) return;
		incoming.pause();
		time.start(moreMs);
	};
	const onDrain = () => {
		time.hold();
		incoming.resume();
	};
	const onEnd = () => {
		request.off("drain", onDrain);
		request.addTrailers(pairsOf(incoming.rawTrailers));
		request.end();
		time.start(moreMs);
	};
	request.on("drain", onDrain);
	request.once("close", () => {
		incoming.off("data", onData).off("end", onEnd);
		incoming.resume();
	});
	incoming.on("data", onData).once("end", onEnd);
}
// src/system/live/http-tunnel.ts
function tunnelOf(incoming) {
	const { upgrade = "" } = incoming.headers;
	const isHttp = /(^|,)\s*(h2c|http|tls)\b/i.test(upgrade);
	return incoming.method === "GET" && !isHttp && !hasBody(incoming) ? upgrade : void 0;
}
const OF_UPGRADE = ["upgrade", "http2-settings"];
function withoutUpgrade(connection) {
	return connection.split(",").map((name) => name.trim()).filter((name) => !OF_UPGRADE.includes(name.toLowerCase())).join(", ");
}
function stayHttp(server, incoming, socket, head) {
	const { method = "GET", url = "/", httpVersion, rawHeaders } = incoming;
	const kept = pairsOf(rawHeaders).filter(([name]) => !OF_UPGRADE.includes(name.toLowerCase())).map(([name, value]) => [name, name.toLowerCase() === "connection" ? withoutUpgrade(value) : value]);
	socket.unshift(Buffer.concat([headOf(`${method} ${url} HTTP/${httpVersion}`, kept), head]));
	server.emit("connection", socket);
}
function answerUpgrade(client, answer) {
	if (answer.kind === "own") {
		const { status, headers, body } = answer;
		const length = String(Buffer.byteLength(body));
		client.write(statusHead(status, "", [
			...Object.entries(headers),
			["content-length", length],
			["connection", "close"]
		]));
		client.end(body);
		return;
	}
	const { message, tunnel } = answer.response;
	const headers = endToEndHeaders(message);
	if (answer.setCookie !== "") headers.push(["Set-Cookie", answer.setCookie]);
	const { statusCode = 502, statusMessage = "" } = message;
	if (tunnel === void 0) {
		client.write(statusHead(statusCode, statusMessage, [...headers, ["Connection", "close"]]));
		message.once("close", () => message.complete || client.destroy());
		message.pipe(client);
		return;
	}
	const changed = [["Connection", "Upgrade"], ["Upgrade", message.headers.upgrade ?? ""]];
	client.write(statusHead(statusCode, statusMessage, [...changed, ...headers]));
	passOn(client, tunnel);
	passOn(tunnel, client);
}
function passOn(from, to) {
	from.on("error", () => breakOff(to));
	from.once("close", () => {
		if (!from.readableEnded) breakOff(to);
	});
	from.pipe(to);
}
function breakOff(socket) {
	if (socket instanceof Socket && !(socket instanceof TLSSocket)) socket.resetAndDestroy();
	else socket.destroy();
}
function statusHead(status, message, headers) {
	return headOf(`HTTP/1.1 ${String(status)} ${message || (STATUS_CODES[status] ?? "")}`, headers);
}
function headOf(firstLine, headers) {
	const lines = [firstLine, ...headers.map(([name, value]) => `${name}: ${value}`)];
	return Buffer.from(`${lines.join("\r\n")}\r\n\r\n`, "latin1");
}
// src/system/defaults/system-clock.ts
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
// src/system/ports/timers.ts
const DELAY_MS_MAX = 0xe8d4a51000;
// src/system/defaults/async-context.ts
function captureContext() {
	return new AsyncResource("FaultlineCallback");
}
// src/system/defaults/system-timers.ts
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
		if (!Number.isInteger(delayMs) || delayMs < 0 || delayMs > 0xe8d4a51000) throw new FaultlineError("TIMER_DELAY_RANGE", `arm(${String(delayMs)}): expected an integer 0…${String(DELAY_MS_MAX)}.`, { delayMs });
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
			sequence: Infinity
		});
		const first = due > 0 ? this.#pending.shift() : void 0;
		this.#catchUps = Math.max(0, due - 1);
		for (let i = 1; i < due; i++) setImmediate(this.#onCatchUp);
		this.#schedule();
		first?.fire();
	};
	#onCatchUp = () => {
		this.#catchUps--;
		const first = (this.#pending[0]?.deadline ?? Infinity) <= performance.now() ? this.#pending.shift() : void 0;
		this.#schedule();
		first?.fire();
	};
};
var SystemTimer = class {
	deadline = Infinity;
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
	return Math.min(ms, 2147483647);
}
// src/system/live/http-server.ts
function addressOf$1(server) {
	const { address, port } = server.address();
	return {
		url: `http://${address.includes(":") ? `[${address}]` : address}:${String(port)}`,
		port
	};
}
async function listen(server, { port = 0, host = "127.0.0.1" }) {
	server.listen(port, host);
	await once(server, "listening");
}
// src/system/live/http-proxy.ts
const TCP_KEEP_ALIVE_MS = 15e3;
async function startHttpProxy(options) {
	const { node, config, observer } = options;
	const target = httpAddress(options.target);
	const idleTimeoutMs = timeoutMs("idleTimeoutMs", options.idleTimeoutMs ?? 75e3);
	const connectTimeoutMs = timeoutMs("connectTimeoutMs", options.connectTimeoutMs ?? 3e4);
	const timers = new SystemTimers();
	const server = createServer({
		keepAliveTimeout: idleTimeoutMs,
		headersTimeout: idleTimeoutMs,
		requestTimeout: 0,
		maxHeaderSize: HEADER_BYTES_MAX,
		keepAlive: true,
		keepAliveInitialDelay: TCP_KEEP_ALIVE_MS,
		shouldUpgradeCallback: (request) => tunnelOf(request) !== void 0
	});
	server.maxHeadersCount = 0;
	try {
		const proxy = new ReadYourWritesProxy({
			node,
			clock: new SystemClock(),
			timers,
			...config === void 0 ? {} : { config },
			...observer === void 0 ? {} : { observer }
		});
		await listen(server, options);
		const { port: own } = addressOf$1(server);
		return new HttpProxy({
			server,
			proxy,
			timers,
			target,
			primaryUrl: options.primaryUrl ?? ((name) => `http://${name}:${String(own)}`),
			nodeId: node.id,
			connectTimeoutMs
		});
	} catch (error) {
		timers.close();
		throw error;
	}
}
var HttpProxy = class {
	url;
	port;
	#parts;
	#upstream;
	#sockets = new Set();
	constructor(parts) {
		const { server, connectTimeoutMs } = parts;
		const { url, port } = addressOf$1(server);
		this.url = url;
		this.port = port;
		this.#parts = parts;
		this.#upstream = new HttpUpstream(connectTimeoutMs);
		server.on("connection", (socket) => this.#track(socket));
		server.on("request", (request, response) => void this.#serve(request, response));
		server.on("checkContinue", (request, response) => void this.#serve(request, response, true));
		server.on("upgrade", (request, socket, head) => void this.#upgrade(request, socket, head));
	}
	async close() {
		const { server, timers } = this.#parts;
		if (!server.listening) return;
		const closed = once(server, "close");
		server.close();
		for (const socket of this.#sockets) socket.destroy();
		await closed;
		this.#upstream.close();
		timers.close();
	}
	#track(socket) {
		if (this.#sockets.has(socket)) return;
		this.#sockets.add(socket);
		socket.once("close", () => this.#sockets.delete(socket));
	}
	async #serve(incoming, response, asksFirst = false) {
		const gone = new AbortController();
		response.on("error", () => void 0);
		response.once("close", () => gone.abort(new Error("the client is gone")));
		const onContinue = () => response.writeContinue();
		try {
			const answer = await this.#ask({
				incoming,
				signal: gone.signal,
				...asksFirst ? { onContinue } : {}
			});
			if (answer.kind === "own") sendOwn(response, answer, incoming.method);
			else await relay(response, answer.response, answer.setCookie);
		} catch {
			response.destroy();
		}
	}
	async #upgrade(incoming, socket, head) {
		const upgrade = tunnelOf(incoming);
		if (upgrade === void 0) {
			stayHttp(this.#parts.server, incoming, socket, head);
			return;
		}
		if (head.length > 0) socket.unshift(head);
		const gone = new AbortController();
		socket.on("error", () => void 0);
		socket.once("close", () => gone.abort(new Error("the client is gone")));
		try {
			answerUpgrade(socket, await this.#ask({
				incoming,
				signal: gone.signal,
				upgrade
			}));
		} catch {
			socket.destroy();
		}
	}
	#ask(passage) {
		const { proxy, target, nodeId, primaryUrl, connectTimeoutMs } = this.#parts;
		const { headers, method = "GET", url = "/" } = passage.incoming;
		const forwardedBy = headers[FORWARDED_HEADER];
		const asked = {
			method,
			path: pathOf(url),
			cookies: headers.cookie ?? "",
			forwardedBy: typeof forwardedBy === "string" ? forwardedBy : ""
		};
		return proxy.handle(asked, {
			target: (signal, time) => this.#upstream.pass({
				...passage,
				signal,
				time
			}, {
				base: target,
				isRestarting: true
			}),
			primary: async (name, signal, time) => {
				const added = { [FORWARDED_HEADER]: nodeId };
				const destination = {
					base: httpAddress(primaryUrl(name)),
					added,
					moreMs: connectTimeoutMs
				};
				return this.#upstream.pass({
					...passage,
					signal,
					time
				}, destination);
			}
		}, passage.signal);
	}
};
function sendOwn(response, { status, headers, body }, method) {
	response.writeHead(status, {
		...headers,
		"content-length": Buffer.byteLength(body)
	});
	response.end(method === "HEAD" ? void 0 : body);
}
async function relay(response, { message }, setCookie) {
	const headers = endToEndHeaders(message);
	if (setCookie !== "") headers.push(["Set-Cookie", setCookie]);
	if (response.req.httpVersion !== "1.0" && response.req.method !== "HEAD") headers.push(...trailerHeader(message));
	response.writeHead(message.statusCode ?? 502, message.statusMessage ?? "", headersByName(headers));
	await pipeline(message, response, { end: false });
	response.addTrailers(pairsOf(message.rawTrailers));
	response.end();
}
function timeoutMs(name, value) {
	if (Number.isSafeInteger(value) && value >= 1 && value <= 2147483647) return value;
	throw new LiteFSConfigError("PROXY_CONFIG", `Invalid ${name} ${String(value)}; expected integer ms from 1.`, { [name]: value });
}
// src/system/ports/sql-engine.ts
const READS_CLOCK = "reads this machine's clock or time zone";
var SqlError = class extends FaultlineError {
	constructor(sql, reason, options) {
		super("SQL", `${reason}, in: ${sql.trim().replace(/\s+/g, " ").slice(0, 200)}`, {
			sql,
			reason
		}, options);
	}
};
// src/components/replication/position.ts
const START = {
	txid: 0n,
	checksum: 0n
};
const TXID_MAX = 18446744073709551615n;
const bits = new DataView(new ArrayBuffer(8));
const DIGITS = Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));
const numberUnits = new Array(16).fill(0);
const positionUnits = new Array(33).fill("/".charCodeAt(0));
function hex16(value) {
	writeDigits(numberUnits, 0, value);
	return String.fromCharCode(...numberUnits);
}
function formatPosition({ txid, checksum }) {
	writeDigits(positionUnits, 0, txid);
	writeDigits(positionUnits, 17, checksum);
	return String.fromCharCode(...positionUnits);
}
function writeDigits(units, at, value) {
	bits.setBigUint64(0, value);
	for (let i = 0; i < 8; i++) {
		const byte = bits.getUint8(i);
		units[at + 2 * i] = DIGITS[byte >> 4];
		units[at + 2 * i + 1] = DIGITS[byte & 15];
	}
}
function readHex16(text, at = 0) {
	for (let i = 0; i < 8; i++) {
		const byte = digitOf(text.charCodeAt(at + 2 * i)) << 4 | digitOf(text.charCodeAt(at + 2 * i + 1));
		if (byte < 0) return void 0;
		bits.setUint8(i, byte);
	}
	return bits.getBigUint64(0);
}
function digitOf(unit) {
	if (unit >= 48 && unit <= 57) return unit - 48;
	return unit >= 97 && unit <= 102 ? unit - 97 + 10 : -1;
}
function parsePosition(text) {
	const isShaped = typeof text === "string" && text.length === 33 && text[16] === "/";
	const txid = isShaped ? readHex16(text) : void 0;
	const checksum = isShaped ? readHex16(text, 17) : void 0;
	if (txid === void 0 || checksum === void 0) throw new FaultlineError("REPLICATION_POSITION", `a position is 16 hex digits, "/" and 16 hex digits; got "${text}".`, { text });
	return {
		txid,
		checksum
	};
}
function isSamePosition(a, b) {
	return a.txid === b.txid && a.checksum === b.checksum;
}
function nextPosition(pre, epoch, changes) {
	assert(pre.txid < TXID_MAX, "transaction numbers fit into 64 bits");
	const checksum = hash64(`${formatPosition(pre)}/${String(epoch)}/${JSON.stringify(changes)}`);
	return {
		txid: pre.txid + 1n,
		checksum
	};
}
function hash64(text) {
	let high = 3735928559;
	let low = 1103547991;
	for (let i = 0; i < text.length; i++) {
		const unit = text.charCodeAt(i);
		high = Math.imul(high ^ unit, 2654435761);
		low = Math.imul(low ^ unit, 1597334677);
	}
	high = Math.imul(high ^ high >>> 16, 2246822507) ^ Math.imul(low ^ low >>> 13, 3266489909);
	low = Math.imul(low ^ low >>> 16, 2246822507) ^ Math.imul(high ^ high >>> 13, 3266489909);
	bits.setInt32(0, high);
	bits.setInt32(4, low);
	return bits.getBigUint64(0);
}
// src/components/replication/sql-parameters.ts
function plainParameter(value) {
	if (typeof value === "bigint") return { integer: String(value) };
	if (value instanceof Uint8Array) return { blob: hexOf(value) };
	return value;
}
function sqlParameter(value) {
	if (typeof value !== "object" || value === null) return value;
	const tagged = value;
	return "integer" in tagged ? BigInt(tagged.integer) : bytesOf(tagged.blob);
}
function parameterRefusal(value) {
	if (value === null || typeof value === "boolean") return void 0;
	if (typeof value === "number") return Number.isFinite(value) ? void 0 : `${String(value)} is no parameter`;
	if (typeof value === "string") return value.includes("\0") ? "a text with a character U+0000 is no parameter: send it as bytes" : void 0;
	const { integer, blob } = value ?? {};
	if (typeof integer === "string" && /^-?\d{1,19}$/.test(integer) && BigInt.asIntN(64, BigInt(integer)) === BigInt(integer)) return void 0;
	if (typeof blob === "string" && blob.length % 2 === 0 && !/[^\da-f]/.test(blob)) return void 0;
	return `a parameter is text, a number, a bigint, a boolean, bytes or null; got ${typeof value}`;
}
function hexOf(bytes) {
	return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex");
}
function bytesOf(hex) {
	return new Uint8Array(Buffer.from(hex, "hex"));
}
// src/system/ports/sql-text.ts
const KINDS = [
	"text",
	"name",
	"variable",
	"word",
	"sign"
];
const TOKEN = new RegExp([
	String.raw`\s+|--[^\n]*|\/\*[^]*?(?:\*\/|$)`,
	String.raw`('[^']*(?:''[^']*)*')`,
	String.raw`("[^"]*(?:""[^"]*)*"|\u0060[^\u0060]*(?:\u0060\u0060[^\u0060]*)*\u0060|\[[^\]]*\])`,
	String.raw`(\?\d*|[:@$#][\w$\u0080-\uffff]+(?:::[\w$\u0080-\uffff]*)*(?:\([^\s)]*\))?)`,
	String.raw`([A-Za-z_\u0080-\uffff][\w$\u0080-\uffff]*)`,
	String.raw`((?:\d[\w.]*(?:(?<=[eE])[+-]\d+)?)|[^])`
].join("|"), "y");
function sqlTokens(sql) {
	const tokens = [];
	TOKEN.lastIndex = 0;
	for (;;) {
		const match = TOKEN.exec(sql);
		if (match === null) return tokens;
		const kind = KINDS.find((_, i) => match[i + 1] !== void 0);
		if (kind !== void 0) tokens.push({
			kind,
			text: match[0],
			at: match.index
		});
	}
}
function isWord(token, ...words) {
	return token?.kind === "word" && words.includes(token.text.toLowerCase());
}
function depthsOf(tokens) {
	let depth = 0;
	return tokens.map(({ text }) => {
		if (text === ")") depth--;
		return text === "(" ? depth++ : depth;
	});
}
function statementEnd(tokens) {
	const create = isWord(tokens[0], "explain") ? 1 : 0;
	const trigger = isWord(tokens[create + 1], "temp", "temporary") ? create + 2 : create + 1;
	const isTrigger = isWord(tokens[create], "create") && isWord(tokens[trigger], "trigger");
	const end = tokens.findIndex(({ text }, i) => text === ";" && (!isTrigger || isWord(tokens[i - 1], "end") && tokens[i - 2]?.text === ";"));
	return end < 0 ? tokens.length : end;
}
function sqlVerb(tokens) {
	if (!isWord(tokens[0], "with")) return tokens[0]?.kind === "word" ? tokens[0].text.toLowerCase() : "";
	const depths = depthsOf(tokens);
	const verbs = [
		"select",
		"values",
		"insert",
		"replace",
		"update",
		"delete"
	];
	return tokens.find((token, i) => depths[i] === 0 && isWord(token, ...verbs))?.text.toLowerCase() ?? "";
}
// src/components/replication/sql-program.ts
const CALL = /^(?:Function|PureFunc|Agg\w+)$/;
function compile(engine, sql) {
	let steps;
	try {
		steps = engine.all(`EXPLAIN ${sql}`);
	} catch (error) {
		if (error instanceof SqlError) return String(error.facts["reason"]);
		throw error;
	}
	const has = (opcode, test = () => true) => steps.some((step) => step["opcode"] === opcode && test(step));
	return {
		functions: steps.filter((step) => CALL.test(String(step["opcode"]))).map(({ opcode, p4 }) => ({
			name: String(p4).replace(/\(-?\d+\)$/, "").toLowerCase(),
			isPure: opcode === "PureFunc"
		})),
		leavesFile: has("Transaction", ({ p1 }) => p1 !== 0),
		readsSchema: has("OpenRead", ({ p2, p3 }) => p2 === 1 && p3 === 0),
		opensVirtualTable: has("VOpen"),
		writesVirtualTable: has("VUpdate"),
		tables: [...new Set(steps.flatMap(({ opcode, p4 }) => opcode === "Insert" && p4 !== null ? [String(p4)] : []))],
		setsRowid: has("MustBeInt"),
		changesSchema: has("SetCookie")
	};
}
const STEADY = new Set(`-> ->> abs avg ceil ceiling char coalesce concat concat_ws count cume_dist date datetime degrees dense_rank first_value floor format
  fts5_get_locale fts5_insttoken fts5_locale glob group_concat hex highlight if ifnull iif instr json json_array json_array_insert
  json_array_length json_error_position json_extract json_group_array json_group_object json_insert json_object json_patch json_pretty
  json_quote json_remove json_replace json_set json_type json_valid jsonb jsonb_array jsonb_array_insert jsonb_extract jsonb_group_array
  jsonb_group_object jsonb_insert jsonb_object jsonb_patch jsonb_remove jsonb_replace jsonb_set julianday lag last_value lead length like
  likelihood likely lower ltrim match max min mod nth_value ntile nullif octet_length percent_rank pi printf quote radians rank replace
  round row_number rtrim sign snippet sqrt strftime string_agg substr substring subtype sum time timediff total trim trunc typeof unhex
  unicode unistr unistr_quote unixepoch unlikely upper zeroblob`.split(/\s+/));
const OF_TRANSACTION = "last_insert_rowid";
const DATES = new Set([
	"date",
	"time",
	"datetime",
	"unixepoch",
	"strftime",
	"timediff"
]);
const CLOCK = new Set([
	"current_date",
	"current_time",
	"current_timestamp"
]);
const CHANCE = new Set(["random", "randomblob"]);
const MATHS = new Set("acos acosh asin asinh atan atan2 atanh bm25 cos cosh exp ln log log10 log2 pow power sin sinh tan tanh".split(" "));
function isDateFunction(name) {
	return DATES.has(name);
}
function functionRefusal(name, isDeclaredSteady) {
	if (STEADY.has(name) || name === OF_TRANSACTION) return void 0;
	if (CLOCK.has(name)) return `${name} is another time on every copy`;
	if (CHANCE.has(name)) return `${name}() gives something else on every copy`;
	if (MATHS.has(name)) return `${name}() differs in its last digits between machines`;
	if (name === "changes" || name === "total_changes") return `${name}() counts what this copy did before`;
	return !name.startsWith("geopoly_") && isDeclaredSteady(name) ? void 0 : `${name}() is not the same with every engine and version of SQLite`;
}
// src/components/replication/sql-tables.ts
const POSITION_TABLE = "_replication_position";
const ROWID_NAMES = [
	"rowid",
	"_rowid_",
	"oid"
];
function tablesOf(engine) {
	return engine.all("SELECT name, type, wr FROM pragma_table_list WHERE schema = 'main' AND type <> 'view' ORDER BY name").filter(({ name }) => !/^sqlite_/i.test(String(name)) && name !== "_replication_position").map((row) => tableOf(engine, row));
}
function tableOf(engine, { name, type, wr }) {
	if (type === "virtual") return {
		name: String(name),
		type,
		columns: [],
		isRowidColumn: false,
		isRowidHidden: false
	};
	const all = engine.all("SELECT name, type, pk, hidden FROM pragma_table_xinfo(?)", [name ?? null]);
	const table = {
		name: String(name),
		type,
		columns: all.filter(({ hidden }) => hidden === 0).map((one) => ({
			name: String(one["name"]),
			type: String(one["type"])
		}))
	};
	if (wr === 1) return {
		...table,
		isRowidColumn: false,
		isRowidHidden: false
	};
	const [key, ...more] = all.filter(({ pk }) => pk !== 0);
	if (more.length === 0 && String(key?.["type"]).toLowerCase() === "integer" && engine.all("SELECT 1 FROM pragma_index_list(?) WHERE origin = 'pk'", [table.name]).length === 0) return {
		...table,
		rowid: String(key?.["name"]),
		isRowidColumn: true,
		isRowidHidden: false
	};
	const taken = new Set(all.map((one) => String(one["name"]).toLowerCase()));
	const rowid = ROWID_NAMES.find((one) => !taken.has(one));
	return rowid === void 0 ? {
		...table,
		isRowidColumn: false,
		isRowidHidden: true
	} : {
		...table,
		rowid,
		isRowidColumn: false,
		isRowidHidden: false
	};
}
function schemaRefusal(engine) {
	const hidden = tablesOf(engine).find(({ isRowidHidden }) => isRowidHidden);
	return hidden === void 0 ? void 0 : `table ${hidden.name} hides its rowid, which a copy needs: leave out one of the columns ${ROWID_NAMES.join(", ")}`;
}
function quote(name) {
	return `"${name.replaceAll("\"", "\"\"")}"`;
}
// src/components/replication/sql-rules.ts
const ROWID_MAX = 9223372032559808512n;
const UNKNOWN = {
	callsDates: false,
	callsJulianday: false,
	changesSchema: false,
	rowidChecks: [],
	isCompiled: false
};
const VERBS = [
	"insert",
	"replace",
	"update",
	"delete",
	"create",
	"drop",
	"alter"
];
const MODULES = ["fts5", "fts5vocab"];
const OF_THIS_COPY = /^(?:pragma_\w+|dbstat|sqlite_(?!sequence$)\w+|bytecode|tables_used)$/;
const OF_ENGINE = /^(?:near |incomplete input|unrecognized token|no such (?:function|module|collation)|wrong number of arg)/;
const KNOWN_MAX = 500;
var SqlRules = class {
	#engine;
	#known = new Map();
	constructor(engine) {
		this.#engine = engine;
	}
	factsOf(sql) {
		const known = this.#known.get(sql);
		if (known !== void 0) return known;
		const facts = this.#judge(sql);
		if (this.#known.size >= KNOWN_MAX) this.#known.clear();
		if (facts.isCompiled) this.#known.set(sql, facts);
		return facts;
	}
	forget() {
		this.#known.clear();
	}
	#judge(sql) {
		const tokens = sqlTokens(sql);
		const verb = sqlVerb(tokens);
		const refusal = textRefusal(tokens, verb);
		if (refusal !== void 0) return {
			...UNKNOWN,
			refusal
		};
		const program = compile(this.#engine, sql);
		if (typeof program === "string") return {
			...UNKNOWN,
			refusal: OF_ENGINE.test(program) ? program : this.#callRefusal(sql, tokens)
		};
		const isInternal = verb === "alter" || verb === "drop";
		const calls = isInternal ? [] : program.functions;
		return {
			refusal: isInternal ? void 0 : this.#programRefusal(program, tokens),
			callsDates: calls.some(({ name }) => isDateFunction(name)),
			callsJulianday: calls.some(({ name, isPure }) => name === "julianday" && !isPure),
			changesSchema: program.changesSchema,
			rowidChecks: isInternal ? [] : this.#rowidChecks(program),
			isCompiled: true
		};
	}
	#programRefusal(program, tokens) {
		if (program.leavesFile) return "temporary tables and attached databases are on this copy alone";
		if (program.readsSchema) return "the table of the schema is not the same on every copy";
		const foreign = program.opensVirtualTable ? tokens.find(({ text }) => OF_THIS_COPY.test(nameOf$1(text))) : void 0;
		if (foreign !== void 0) return `${foreign.text} is not the same on every copy`;
		for (const { name } of program.functions) {
			const refusal = functionRefusal(name, (one) => this.#isDeclaredSteady(one));
			if (refusal !== void 0) return `${refusal}: send the value as a parameter`;
		}
		return CAREFUL.find(({ name, isHarmless }) => program.functions.some((one) => one.name === name && !(one.isPure && name === "julianday")) && !this.#textsWith(tokens).every((text) => callsOf(text, name).every(isHarmless)))?.refusal;
	}
	#textsWith(tokens) {
		return [tokens, ...this.#engine.all("SELECT sql FROM sqlite_master WHERE sql IS NOT NULL").map(({ sql }) => sqlTokens(String(sql)))];
	}
	#rowidChecks({ tables, setsRowid, writesVirtualTable }) {
		const sequence = `SELECT 1 FROM sqlite_sequence WHERE seq > ${String(ROWID_MAX)}`;
		const isWritten = ({ name, type }) => setsRowid && tables.includes(name) || writesVirtualTable && type === "shadow" && name.endsWith("_content");
		const checks = (setsRowid || writesVirtualTable ? tablesOf(this.#engine).filter(isWritten) : []).flatMap(({ name, rowid }) => rowid === void 0 ? [] : [`SELECT 1 FROM ${quote(name)} WHERE ${quote(rowid)} > ${String(ROWID_MAX)}`]);
		return tables.includes("sqlite_sequence") ? [...checks, sequence] : checks;
	}
	#isDeclaredSteady(name) {
		return this.#engine.all("SELECT count(*) AS n FROM pragma_function_list WHERE name = ? AND builtin = 0 AND flags & 0x800", [name])[0]?.["n"] !== 0;
	}
	#callRefusal(sql, tokens) {
		const depths = depthsOf(tokens);
		for (const [i, token] of tokens.entries()) {
			const isCall = tokens[i + 1]?.text === "(";
			if (token.kind !== "word" || !(isCall || isWord(token, "current_date", "current_time", "current_timestamp"))) continue;
			const last = tokens[isCall ? tokens.findIndex(({ text }, k) => k > i && text === ")" && depths[k] === depths[i]) : i];
			const call = last === void 0 ? "" : `SELECT ${sql.slice(token.at, last.at + last.text.length)}`;
			const program = call === "" ? "" : compile(this.#engine, call);
			if (typeof program === "string") continue;
			const refusal = this.#programRefusal(program, tokens) ?? this.#clockRefusal(call);
			if (refusal !== void 0) return refusal;
		}
	}
	#clockRefusal(query) {
		try {
			this.#engine.withoutClock?.(() => this.#engine.all(query));
			return;
		} catch (error) {
			return clockRefusal(error);
		}
	}
};
function clockRefusal(error) {
	if (!(error instanceof SqlError)) throw error;
	const reason = String(error.facts["reason"]);
	return reason.includes("reads this machine's clock or time zone") ? `${reason}: send the time as a parameter` : void 0;
}
function isClockWord(value) {
	return typeof value === "string" && /^(?:now|subsec|subsecond|localtime|utc)$/i.test(value);
}
function textRefusal(tokens, verb) {
	if (tokens.slice(statementEnd(tokens)).some(({ text }) => text !== ";")) return "more than one statement in one text: send each by itself";
	if (!VERBS.includes(verb)) return "not a statement that changes data";
	if (tokens.some(({ text }) => nameOf$1(text) === "_replication_position")) return `${POSITION_TABLE} belongs to the replication`;
	if (verb === "create") {
		if (isWord(tokens[1], "temp", "temporary")) return "temporary tables and triggers are on this copy alone";
		const module = tokens[tokens.findIndex((token) => isWord(token, "using")) + 1];
		if (isWord(tokens[1], "virtual") && module !== void 0 && !MODULES.includes(nameOf$1(module.text))) return `not every engine has the module ${module.text}; every one has fts5`;
		const foreign = tokens.find(({ text }) => OF_THIS_COPY.test(nameOf$1(text)));
		if (isWord(tokens[1], "view", "trigger") && foreign !== void 0) return `${foreign.text} is not the same on every copy`;
	}
	return hasLooseLimit(tokens, verb) ? "LIMIT without ORDER BY takes other rows on another copy: say ORDER BY, or select the rows first" : void 0;
}
function hasLooseLimit(tokens, verb) {
	const depths = depthsOf(tokens);
	const ordered = new Set();
	return tokens.some((token, i) => {
		const depth = depths[i];
		if (token.text === "(") ordered.delete(depth + 1);
		if (isWord(token, "select") || token.text === ";") ordered.delete(depth);
		if (isWord(token, "order")) ordered.add(depth);
		return isWord(token, "limit") && (!ordered.has(depth) || depth === 0 && (verb === "update" || verb === "delete"));
	});
}
const CAREFUL = [
	{
		name: "julianday",
		isHarmless: (values) => values.length > 0 && values.every(isConstant),
		refusal: "julianday() of a column may read the clock: use unixepoch(), or send the value as a parameter"
	},
	...["substr", "substring"].map((name) => ({
		name,
		isHarmless: (values) => !values.some(({ kind, text }) => kind === "sign" && /\d{10}/.test(text)),
		refusal: `versions of SQLite differ in what ${name}() makes of numbers beyond 2^31`
	})),
	...["printf", "format"].map((name) => ({
		name,
		isHarmless: ([format]) => format?.kind === "text" && isNeverEmpty(format.text.slice(1, -1)),
		refusal: `some versions of SQLite make NULL of an empty text of ${name}(): use ||, or a format with some text of its own`
	}))
];
function isConstant({ kind, text }) {
	return kind === "variable" || kind === "text" && !isClockWord(text.slice(1, -1)) || /^[\d,.+-]/.test(text);
}
function isNeverEmpty(format) {
	return /^(?:%[-+ 0,#!]*(?:\d+|\*)?(?:\.(?:\d+|\*))?l{0,2}[sqQwczn])*(?:[^%]|%%|%[-+ 0,#!]*\d*(?:\.\d+)?l{0,2}[dixXofeEgGp])/.test(format);
}
function callsOf(tokens, name) {
	const depths = depthsOf(tokens);
	return tokens.flatMap((token, i) => {
		if (!isWord(token, name) || tokens[i + 1]?.text !== "(") return [];
		const end = tokens.findIndex(({ text }, k) => k > i && text === ")" && depths[k] === depths[i]);
		return [tokens.slice(i + 2, end)];
	});
}
function nameOf$1(text) {
	return text.replace(/^["'`[](.*)["'`\]]$/s, "$1").toLowerCase();
}
// src/components/replication/sqlite-snapshot.ts
const SEQUENCE = {
	name: "sqlite_sequence",
	type: "table",
	rowid: "rowid",
	isRowidColumn: false,
	isRowidHidden: false,
	columns: [{
		name: "name",
		type: ""
	}, {
		name: "seq",
		type: ""
	}]
};
function takeSnapshot(engine) {
	const tables = tablesOf(engine);
	const typeOf = new Map(tables.map(({ name, type }) => [name, type]));
	const objects = engine.all("SELECT type, name, sql FROM sqlite_master WHERE sql IS NOT NULL AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name <> ? ORDER BY rowid", [POSITION_TABLE]);
	const textsOf = (isWanted) => objects.filter(({ type, name }) => isWanted(type, typeOf.get(String(name)))).map(({ sql }) => String(sql));
	const rows = tables.filter(({ type }) => type !== "virtual").map((table) => rowsOf$1(engine, table));
	if (hasSequence(engine)) rows.push(rowsOf$1(engine, SEQUENCE));
	return {
		tables: textsOf((type, kind) => type === "table" && kind === "table"),
		others: textsOf((type) => type !== "table"),
		virtuals: textsOf((type, kind) => type === "table" && kind === "virtual"),
		rows
	};
}
function putSnapshot(engine, { tables, others, virtuals = [], rows }) {
	const drop = (type, name) => {
		engine.exec(`DROP ${type} IF EXISTS ${quote(String(name))}`);
	};
	for (const { name } of engine.all("SELECT name FROM sqlite_master WHERE type = 'view'")) drop("VIEW", name);
	for (const kind of ["virtual", "table"]) for (const { name, type } of tablesOf(engine)) if (type === kind) drop("TABLE", name);
	for (const sql of [...tables, ...virtuals]) engine.exec(sql);
	const shadows = new Set(tablesOf(engine).flatMap(({ name, type }) => type === "shadow" ? [name] : []));
	for (const one of rows) {
		if (one.table === "sqlite_sequence" || shadows.has(one.table)) engine.run(`DELETE FROM ${quote(one.table)}`);
		putRows(engine, one);
	}
	for (const sql of others) engine.exec(sql);
}
function copySettings({ from, to }) {
	const statistics = (engine) => engine.all("SELECT name FROM sqlite_master WHERE name GLOB 'sqlite_stat[14]'").map(({ name }) => String(name));
	to.transaction(() => {
		for (const name of ["user_version", "application_id"]) to.exec(`PRAGMA ${name} = ${Number(from.all(`PRAGMA ${name}`)[0]?.[name])}`);
		const tables = statistics(from);
		if (tables.length + statistics(to).length === 0) return;
		to.exec("ANALYZE sqlite_master");
		for (const name of statistics(to)) {
			to.exec(`DELETE FROM ${name}`);
			if (!tables.includes(name)) continue;
			const columns = from.all("SELECT name FROM pragma_table_info(?)", [name]).map((one) => String(one["name"]));
			putRows(to, rowsOf$1(from, {
				...SEQUENCE,
				name,
				columns: columns.map((column) => ({
					name: column,
					type: ""
				}))
			}));
		}
		to.exec("ANALYZE sqlite_master");
	});
}
function putRows(engine, { table, columns, values }) {
	const into = `INSERT INTO ${quote(table)} (${columns.map(quote).join(", ")}) VALUES`;
	for (const cells of values) engine.all(`${into} (${cells.map(placeOf).join(", ")})`, cells.map(valueOf));
}
function rowsOf$1(engine, { name: table, columns: own, rowid, isRowidColumn }) {
	const columns = [...rowid === void 0 || isRowidColumn ? [] : [{
		name: rowid,
		type: "INTEGER"
	}], ...own];
	const parts = columns.map(({ name }, i) => `${typeSql(quote(name))} AS t${String(i)}, ${valueSql(quote(name))} AS v${String(i)}`);
	const order = rowid === void 0 ? "" : ` ORDER BY ${quote(rowid)}`;
	const rows = engine.all(`SELECT ${parts.join(", ")} FROM ${quote(table)}${order}`);
	const isReal = columns.map(({ type }) => /real|floa|doub/i.test(type));
	const cell = (row, i) => cellOf(row[`t${String(i)}`] ?? null, row[`v${String(i)}`] ?? null, isReal[i] === true);
	return {
		table,
		columns: columns.map(({ name }) => name),
		values: rows.map((row) => columns.map((_, i) => cell(row, i)))
	};
}
const NOT_ASCII = "*[^-]*";
const IS_ODD = (column) => `(${column} GLOB '${NOT_ASCII}' OR instr(${column}, char(0)))`;
const IS_SMALL = (column) => `${column} BETWEEN -9007199254740991 AND 9007199254740991`;
function typeSql(column) {
	return `CASE typeof(${column}) WHEN 'text' THEN iif(${IS_ODD(column)}, 'text', NULL) WHEN 'integer' THEN
    iif(${IS_SMALL(column)}, NULL, 'integer') WHEN 'null' THEN NULL ELSE typeof(${column}) END`;
}
function valueSql(column) {
	return `CASE typeof(${column}) WHEN 'text' THEN iif(${IS_ODD(column)}, hex(${column}), ${column}) WHEN 'integer' THEN
    iif(${IS_SMALL(column)}, ${column}, CAST(${column} AS TEXT)) WHEN 'blob' THEN hex(${column}) ELSE ${column} END`;
}
function cellOf(type, value, isRealColumn) {
	if (type === "real") return realCell(Number(value), isRealColumn);
	if (type === "text") return textCell(String(value));
	return type === null ? value : [type, String(value)];
}
function realCell(value, isRealColumn) {
	if (!Number.isFinite(value)) return ["real", value > 0 ? "9e999" : "-9e999"];
	if (Object.is(value, -0)) return ["real", "-0.0"];
	return Number.isSafeInteger(value) && !isRealColumn ? ["real", String(value)] : value;
}
const utf8$1 = new TextDecoder("utf-8", {
	fatal: true,
	ignoreBOM: true
});
function textCell(hex) {
	try {
		const bytes = Uint8Array.from({ length: hex.length / 2 }, (_, i) => Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16));
		const text = utf8$1.decode(bytes);
		return text.includes("\0") ? ["text", hex] : text;
	} catch {
		return ["text", hex];
	}
}
function placeOf(cell) {
	if (!isSpecial(cell)) return "?";
	return {
		integer: "CAST(? AS INTEGER)",
		real: "CAST(? AS REAL)",
		blob: "unhex(?)",
		text: "CAST(unhex(?) AS TEXT)"
	}[cell[0]];
}
function valueOf(cell) {
	return isSpecial(cell) ? cell[1] : cell;
}
function isSpecial(cell) {
	return Array.isArray(cell);
}
function hasSequence(engine) {
	return engine.all("SELECT 1 FROM sqlite_master WHERE name = 'sqlite_sequence'").length > 0;
}
// src/components/replication/sqlite-state-machine.ts
const LOCAL = new Set([
	"attempt to write a readonly database",
	"database disk image is malformed",
	"database is locked",
	"database or disk is full",
	"database table is locked",
	"disk I/O error",
	"file is not a database",
	"interrupted",
	"locking protocol",
	"out of memory",
	"unable to open database file"
]);
const FIRST_USE = [{ sql: "CREATE TABLE _replication_trial (id INTEGER PRIMARY KEY, a UNIQUE)" }, {
	sql: "INSERT INTO _replication_trial (a) VALUES (?)",
	parameters: ["a"]
}];
var TrialEnd = class extends Error {};
function sqlChanges(statements) {
	return {
		statements: statements.map(({ sql, parameters = [] }) => ({
			sql,
			parameters: parameters.map(plainParameter)
		})),
		isChecked: true
	};
}
var SqliteStateMachine = class {
	isDurable = true;
	#engine;
	#rules;
	#position;
	#origin;
	constructor(engine) {
		this.#engine = engine;
		this.#rules = new SqlRules(engine);
		engine.exec("PRAGMA foreign_keys = ON; PRAGMA recursive_triggers = OFF; PRAGMA ignore_check_constraints = OFF");
		engine.exec(`CREATE TABLE IF NOT EXISTS ${POSITION_TABLE} (id INTEGER PRIMARY KEY CHECK (id = 1), position TEXT NOT NULL)`);
		const { position = START, origin = "" } = readStoredPosition(engine) ?? {};
		this.#position = position;
		this.#origin = origin;
		this.refusal(sqlChanges(FIRST_USE));
	}
	get position() {
		return this.#position;
	}
	begin(position, origin) {
		const engine = this.#engine;
		const columns = engine.all(`SELECT 1 FROM pragma_table_info('${POSITION_TABLE}') WHERE name = 'origin'`);
		if (origin !== "" && columns.length === 0) engine.exec(`ALTER TABLE ${POSITION_TABLE} ADD COLUMN origin TEXT`);
		this.#origin = origin;
		this.#savePosition(position);
		this.#position = position;
	}
	refusal(changes) {
		const statements = statementsOf(changes);
		if (statements.length === 0) return "changes of a SQLite database are { statements: [{ sql, parameters }] }.";
		const facts = statements.map((one) => this.#factsOf(one));
		const refused = facts.findIndex(({ refusal }) => refusal !== void 0);
		if (refused >= 0) return refusalText(facts[refused]?.refusal, statements[refused]);
		return facts.every(({ callsDates, changesSchema, rowidChecks, isCompiled }, i) => isCompiled && !callsDates && !changesSchema && (rowidChecks.length === 0 || !hasLargeNumber(statements[i]))) ? void 0 : this.#try(statements);
	}
	apply({ changes, position }) {
		const result = this.#engine.transaction(() => {
			this.#savePosition(position);
			return this.#run(changes);
		});
		this.#position = position;
		return result;
	}
	snapshot() {
		return takeSnapshot(this.#engine);
	}
	restore(snapshot, position) {
		const engine = this.#engine;
		const work = () => {
			engine.transaction(() => {
				putSnapshot(engine, snapshot);
				this.#savePosition(position);
			});
		};
		engine.exec("PRAGMA foreign_keys = OFF; PRAGMA ignore_check_constraints = ON");
		try {
			if (engine.withShadowTables === void 0) work();
			else engine.withShadowTables(work);
		} finally {
			engine.exec("PRAGMA foreign_keys = ON; PRAGMA ignore_check_constraints = OFF");
			engine.exec("PRAGMA writable_schema = RESET");
			this.#rules.forget();
		}
		this.#position = position;
	}
	#try(statements) {
		let refusal;
		try {
			this.#engine.transaction(() => {
				refusal = this.#trial(statements);
				throw new TrialEnd();
			});
		} catch (error) {
			if (!(error instanceof TrialEnd)) throw error;
		} finally {
			this.#rules.forget();
		}
		return refusal;
	}
	#trial(statements) {
		for (const statement of statements) {
			const facts = this.#factsOf(statement);
			if (facts.refusal !== void 0) return refusalText(facts.refusal, statement);
			try {
				this.#step(statement, facts, true);
			} catch (error) {
				const refusal = clockRefusal(error) ?? localFailure(error) ?? rowidFailure(error, statement);
				return refusal === void 0 ? void 0 : refusalText(refusal, statement);
			}
			const refusal = facts.changesSchema ? schemaRefusal(this.#engine) : void 0;
			if (refusal !== void 0) return refusalText(refusal, statement);
		}
	}
	#run(changes) {
		const engine = this.#engine;
		const { isChecked = false } = changes;
		engine.exec("SAVEPOINT changes");
		try {
			let rows = 0;
			for (const statement of statementsOf(changes)) {
				const facts = this.#factsOf(statement);
				if (isChecked && facts.refusal !== void 0) throw new SqlError(statement.sql, facts.refusal);
				rows += this.#step(statement, facts, isChecked);
			}
			engine.exec("RELEASE changes");
			return {
				ok: true,
				rows
			};
		} catch (error) {
			if (!(error instanceof SqlError)) throw error;
			if (localFailure(error) !== void 0) throw new FailStopError("SQLite could not apply a transaction that other copies may have applied.", { reason: String(error.facts["reason"]) }, { cause: error });
			engine.exec("ROLLBACK TO changes");
			engine.exec("RELEASE changes");
			this.#rules.forget();
			return {
				ok: false,
				error: String(error.facts["reason"])
			};
		}
	}
	#step({ sql, parameters = [] }, facts, isChecked) {
		const engine = this.#engine;
		const work = () => engine.run(sql, parameters.map(sqlParameter));
		const rows = isChecked && facts.callsDates ? engine.withoutClock?.(work) ?? 0 : work();
		if (isChecked && facts.rowidChecks.some((query) => engine.all(query).length > 0)) throw new SqlError(sql, "a rowid near 2^63 would leave the next ones to chance");
		if (facts.changesSchema) this.#rules.forget();
		return rows;
	}
	#factsOf({ sql, parameters = [] }) {
		const facts = this.#rules.factsOf(sql);
		if (facts.refusal !== void 0) return facts;
		const refusal = parameters.map(parameterRefusal).find((one) => one !== void 0);
		if (refusal !== void 0) return {
			...facts,
			refusal
		};
		if (facts.callsJulianday && parameters.some(isClockWord)) return {
			...facts,
			refusal: "julianday() would read the clock: send the time as a parameter"
		};
		return facts.callsDates && this.#engine.withoutClock === void 0 ? {
			...facts,
			refusal: "this engine cannot keep date functions from the clock: send the value as a parameter"
		} : facts;
	}
	#savePosition(position) {
		const [column, value] = this.#origin === "" ? ["", ""] : [", origin", `, '${this.#origin.replaceAll("'", "''")}'`];
		this.#engine.exec(`REPLACE INTO ${POSITION_TABLE} (id, position${column}) VALUES (1, '${formatPosition(position)}'${value})`);
	}
};
function readStoredPosition(engine) {
	if (engine.all("SELECT 1 FROM sqlite_master WHERE name = ?", ["_replication_position"]).length === 0) return void 0;
	const [row] = engine.all(`SELECT * FROM ${POSITION_TABLE}`);
	return row && {
		position: parsePosition(String(row["position"])),
		origin: String(row["origin"] ?? "")
	};
}
function copyDatabase({ from, to }) {
	new SqliteStateMachine(to).restore(takeSnapshot(from), readStoredPosition(from)?.position ?? START);
	copySettings({
		from,
		to
	});
}
function localFailure(error) {
	if (!(error instanceof SqlError)) return void 0;
	const reason = String(error.facts["reason"]);
	const { cause } = error;
	const isCrash = cause instanceof RangeError || cause instanceof Error && cause.name === "RuntimeError";
	return LOCAL.has(reason) || isCrash ? reason : void 0;
}
function rowidFailure(error, statement) {
	const reason = error instanceof SqlError ? error.facts["reason"] : "";
	return reason === "datatype mismatch" && hasLargeNumber(statement) ? reason : void 0;
}
function hasLargeNumber(statement) {
	return /\d{18}|\de\+?\d\d|0x/i.test(JSON.stringify(statement));
}
function refusalText(refusal, statement) {
	return `${refusal ?? ""}. In: ${statement?.sql ?? ""}`;
}
function statementsOf(changes) {
	const { statements } = changes ?? {};
	if (!Array.isArray(statements)) return [];
	const all = statements;
	return all.every(isStatement) ? all : [];
}
function isStatement(value) {
	return typeof value === "object" && value !== null && typeof value.sql === "string";
}
// src/system/live/sqlite-clock.ts
const FUNCTIONS = [
	"date",
	"time",
	"datetime",
	"unixepoch",
	"strftime",
	"timediff"
];
var ReadsClockError = class extends Error {
	toString() {
		return this.message;
	}
};
var SqliteClock = class {
	#own;
	#statements = new Map();
	#isForbidden = false;
	constructor(database) {
		this.#own = database.open(":memory:");
		for (const name of FUNCTIONS) database.define(name, (values) => this.#call(name, values));
	}
	forbidden(work) {
		const before = this.#isForbidden;
		this.#isForbidden = true;
		try {
			return work();
		} finally {
			this.#isForbidden = before;
		}
	}
	close() {
		for (const statement of this.#statements.values()) statement.close();
		this.#own.close();
	}
	#call(name, values) {
		if (this.#isForbidden && readsClock(name, values)) throw new ReadsClockError(`${name}(${values.map((value) => typeof value === "string" ? `'${value}'` : String(value)).join(", ")}) ${READS_CLOCK}`);
		const sql = `SELECT ${name}(${values.map(() => "?").join(", ")}) AS value`;
		let statement = this.#statements.get(sql);
		if (statement === void 0) this.#statements.set(sql, statement = this.#own.prepare(sql, false));
		const value = statement.all(values)[0]?.["value"] ?? null;
		return typeof value === "number" && Number.isSafeInteger(value) ? BigInt(value) : value;
	}
};
function readsClock(name, values) {
	const [time = "now", ...rest] = (name === "strftime" ? values.slice(1) : values).map(textOf$1);
	if ([
		"now",
		"subsec",
		"subsecond"
	].includes(time)) return name !== "strftime" || values.length > 0;
	return rest.some((text) => ["localtime", "utc"].includes(text) || name === "timediff" && text === "now");
}
function textOf$1(value) {
	return (value instanceof Uint8Array ? new TextDecoder().decode(value) : String(value)).toLowerCase();
}
// src/system/ports/node-version.ts
const NODE_VERSIONS = "^20.19.0 || ^22.12.0 || >=23.0.0";
function nodeProblem() {
	if ("crc32" in zlib) return void 0;
	return `Faultline needs Node ${NODE_VERSIONS}; this is ${process.versions.node} (${process.execPath}). Install one of those, such as the newest LTS.`;
}
// src/system/ports/crc32.ts
const problem = nodeProblem();
if (problem !== void 0) throw new FaultlineError("NODE_VERSION", problem, { node: process.versions.node });
const crc32 = zlib.crc32;
const BLOCK_BYTES = 1 << 20;
const readAt = promisify(read);
function readPageSize(header) {
	if (header.length < 100 || header.toString("latin1", 0, 16) !== "SQLite format 3\0") return void 0;
	const size = header.readUInt16BE(16);
	return size === 1 ? 65536 : size;
}
var PageSum = class {
	#pages = [];
	#replaced;
	#pageBytes = 0;
	#zeros = 0;
	#markedPages = 0;
	#low = 0;
	#high = 0;
	get checksum() {
		const hex = (word) => (word >>> 0).toString(16).padStart(8, "0");
		return `${hex(this.#pages.length)}${hex(this.#high)}${hex(this.#low)}`;
	}
	addBlock(block) {
		const size = this.#pages.length === 0 ? readPageSize(block) : this.#pageBytes;
		if (size === void 0 || size < 512) return;
		for (let at = 0; at + size <= block.length; at += size) this.set(this.#pages.length + 1, block.subarray(at, at + size));
	}
	set(number, page) {
		if (page.length !== this.#pageBytes) {
			this.#pageBytes = page.length;
			this.#zeros = crc32(Buffer.alloc(page.length));
		}
		this.#put(number, this.#sumOf(number, page));
	}
	mark() {
		this.#replaced = new Map();
		this.#markedPages = this.#pages.length;
	}
	forgetReplaced() {
		this.#replaced = void 0;
	}
	matchesReplaced(file) {
		const page = Buffer.alloc(this.#pageBytes);
		for (const [number, sum] of this.#replaced ?? []) if (!(readSync(file, page, 0, page.length, (number - 1) * page.length) === page.length) || this.#sumOf(number, page) !== sum) return false;
		return true;
	}
	resize(count) {
		for (let number = this.#pages.length; number > count; number--) this.#put(number, 0);
		while (this.#pages.length < count) this.#pages.push(0);
		this.#pages.length = count;
	}
	#sumOf(number, page) {
		return crc32(number === 1 ? page.subarray(100) : page) ^ this.#zeros;
	}
	#put(number, crc) {
		while (this.#pages.length < number) this.#pages.push(0);
		const old = this.#pages[number - 1];
		if (number <= this.#markedPages && this.#replaced?.has(number) === false) this.#replaced.set(number, old);
		this.#pages[number - 1] = crc;
		this.#low = this.#low + mix(crc ^ number) - mix(old ^ number) | 0;
		this.#high = this.#high + mix(crc + mix(number)) - mix(old + mix(number)) | 0;
	}
};
function mix(word) {
	const first = Math.imul(word ^ word >>> 16, 2246822507);
	const second = Math.imul(first ^ first >>> 13, 3266489909);
	return second ^ second >>> 16;
}
function sumPages(file) {
	const sum = new PageSum();
	const block = Buffer.allocUnsafe(BLOCK_BYTES);
	for (let at = 0;; at += BLOCK_BYTES) {
		const bytes = readSync(file, block, 0, BLOCK_BYTES, at);
		if (bytes === 0) return sum;
		sum.addBlock(block.subarray(0, bytes));
	}
}
async function* readBlocks(file) {
	const block = Buffer.allocUnsafe(BLOCK_BYTES);
	for (let at = 0;;) {
		const { bytesRead } = await readAt(file(), block, 0, BLOCK_BYTES, at);
		if (bytesRead === 0) return;
		yield block.subarray(0, bytesRead);
		at += bytesRead;
	}
}
function formatSalt(salt) {
	return salt.toString(16).padStart(16, "0");
}
var WalReader = class {
	#salt = 0n;
	#frames = 0;
	get salt() {
		return formatSalt(this.#salt);
	}
	get frames() {
		return this.#frames;
	}
	follow(wal, sum) {
		const head = Buffer.allocUnsafe(32);
		const isEmpty = readSync(wal, head, 0, 32, 0) < 32;
		const salt = isEmpty ? 0n : head.readBigUInt64BE(16);
		if (salt !== this.#salt) this.#frames = 0;
		this.#salt = salt;
		const pageBytes = isEmpty ? 0 : head.readUInt32BE(8);
		if (pageBytes < 512 || pageBytes > 65536) return [];
		const frame = Buffer.allocUnsafe(24 + pageBytes);
		const read = (index) => readSync(wal, frame, 0, frame.length, 32 + index * frame.length) === frame.length && frame.readBigUInt64BE(8) === salt;
		const checksums = [];
		for (let index = this.#frames; read(index); index++) {
			const pagesAfterCommit = frame.readUInt32BE(4);
			if (pagesAfterCommit === 0) continue;
			for (; this.#frames <= index && read(this.#frames); this.#frames++) sum.set(frame.readUInt32BE(0), frame.subarray(24));
			sum.resize(pagesAfterCommit);
			if (sum.checksum !== checksums.at(-1)) checksums.push(sum.checksum);
		}
		return checksums;
	}
};
// src/system/live/sqlite-wal.ts
const MAGIC = 931071618;
function readWal(file) {
	const header = readBytes(file, 0, 32);
	if (header.length < 32 || (header.readUInt32BE(0) & -2) !== MAGIC) return void 0;
	const pageBytes = header.readUInt32BE(8);
	const checksum = new WalChecksum((header.readUInt32BE(0) & 1) === 0);
	if (pageBytes < 512 || pageBytes > 65536 || pageBytes % 8 !== 0) return void 0;
	if (!checksum.add(header.subarray(0, 24)).isAt(header, 24)) return void 0;
	const frames = [];
	const frame = Buffer.alloc(24 + pageBytes);
	for (let at = 32; readSync(file, frame, 0, frame.length, at) === frame.length; at += frame.length) {
		checksum.add(frame.subarray(0, 8)).add(frame.subarray(24));
		const page = frame.readUInt32BE(0);
		if (page === 0 || header.compare(frame, 8, 16, 16, 24) !== 0 || !checksum.isAt(frame, 16)) break;
		const read = () => readBytes(file, at + 24, pageBytes);
		frames.push({
			page,
			pagesAfterCommit: frame.readUInt32BE(4),
			read
		});
	}
	frames.length = frames.findLastIndex(({ pagesAfterCommit }) => pagesAfterCommit > 0) + 1;
	return frames.length === 0 ? void 0 : {
		salt: formatSalt(header.readBigUInt64BE(16)),
		pageBytes,
		frames
	};
}
function addCommits(sum, wal) {
	const checksums = [sum.checksum];
	for (const frame of wal?.frames ?? []) {
		sum.set(frame.page, frame.read());
		if (frame.pagesAfterCommit === 0) continue;
		sum.resize(frame.pagesAfterCommit);
		if (sum.checksum !== checksums.at(-1)) checksums.push(sum.checksum);
	}
	return checksums;
}
function readBytes(file, at, count) {
	const bytes = Buffer.alloc(count);
	return bytes.subarray(0, readSync(file, bytes, 0, count, at));
}
var WalChecksum = class {
	#isLittleEndian;
	#first = 0;
	#second = 0;
	constructor(isLittleEndian) {
		this.#isLittleEndian = isLittleEndian;
	}
	add(bytes) {
		const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
		for (let at = 0; at < bytes.length; at += 8) {
			this.#first = this.#first + words.getInt32(at, this.#isLittleEndian) + this.#second | 0;
			this.#second = this.#second + words.getInt32(at + 4, this.#isLittleEndian) + this.#first | 0;
		}
		return this;
	}
	isAt(bytes, at) {
		return bytes.readInt32BE(at) === this.#first && bytes.readInt32BE(at + 4) === this.#second;
	}
};
// src/system/live/sqlite-pairing.ts
const AT = {
	readVersion: 19,
	changeCounter: 24,
	pageCount: 28,
	schemaCookie: 40,
	largestRoot: 52
};
const WAL_VERSION = 2;
const TABLE_LEAF = 13;
function isInWalMode(header) {
	return header[AT.readVersion] === WAL_VERSION;
}
function excludesWal(header, wal) {
	const pageBytes = readPageSize(header);
	if (pageBytes === void 0) return header.length === 0 && wal !== void 0;
	return !isInWalMode(header) || pageBytes !== (wal?.pageBytes ?? pageBytes);
}
function judgeWal(file, wal, seal) {
	const readPage = (page) => readBytes(file, (page - 1) * wal.pageBytes, wal.pageBytes);
	const first = readPage(1);
	if (excludesWal(first, wal)) return "stray";
	if (readPageSize(first) === void 0 || first.length < wal.pageBytes) return "misfit";
	const latest = new Map(wal.frames.map((frame) => [frame.page, frame]));
	const pages = wal.frames.at(-1)?.pagesAfterCommit ?? 0;
	if ([...latest].every(([page, frame]) => page > pages || frame.read().equals(readPage(page))) && fstatSync(file).size === pages * wal.pageBytes) return "own";
	if (seal?.log?.salt === wal.salt) return sumPages(file).checksum === seal.log.checksum ? "own" : "stray";
	const positions = comparePositions(wal, readPage);
	if (positions === "restarted" && latest.size === 1) return "own";
	if (positions === "continued" && seal && addCommits(sumPages(file), wal).includes(seal.checksum)) return "own";
	const headers = wal.frames.filter(({ page }) => page === 1).map((frame) => frame.read());
	const keepsSchema = headers.every((one) => word$1(one, "schemaCookie") === word$1(first, "schemaCookie"));
	if ((positions === "broken" || positions === "missing") && keepsSchema) return "stray";
	return headers.some((one) => one.equals(first)) || continuesHeader(wal, first) ? "plausible" : "misfit";
}
function coversAllPages({ frames }) {
	const pages = frames.at(-1)?.pagesAfterCommit ?? 0;
	return new Set(frames.flatMap(({ page }) => page <= pages ? [page] : [])).size === pages;
}
function continuesHeader({ frames }, before) {
	const pages = word$1(before, "pageCount");
	const at = frames.findIndex(({ page }) => page === 1);
	if (frames.slice(0, at < 0 ? void 0 : at).some((one) => ![0, pages].includes(one.pagesAfterCommit))) return false;
	const after = frames[at]?.read();
	if (after === void 0) return true;
	const rise = (field) => word$1(after, field) - word$1(before, field) | 0;
	if (![0, 1].includes(rise("changeCounter"))) return false;
	if (rise("schemaCookie") !== 0) return rise("schemaCookie") > 0;
	return word$1(before, "largestRoot") !== 0 || rise("pageCount") >= 0 && after.subarray(100).equals(before.subarray(100));
}
function comparePositions(wal, readPage) {
	const page = wal.frames.findLast((frame) => readPosition(frame.read()) !== void 0)?.page;
	if (page === void 0) return "absent";
	const logged = wal.frames.flatMap((frame) => frame.page === page ? readPosition(frame.read()) ?? [] : []);
	const stored = readPosition(readPage(page));
	if (stored === void 0) return "missing";
	if (logged[0]?.origin === stored.origin && logged[0].txid === stored.txid + 1n || logged.some(({ text }) => text === stored.text)) return "continued";
	return logged[0]?.origin === stored.origin ? "broken" : "restarted";
}
const POSITION_ROW = /^.\x01[\x03\x04]\x00\x4f.?([\da-f]{16}\/[\da-f]{16})([\da-f]{16})?/s;
function readPosition(page) {
	if (page.length < 100 || page[0] !== TABLE_LEAF || page.readUInt16BE(3) !== 1) return void 0;
	const at = page.readUInt16BE(8);
	const [, position, origin = ""] = POSITION_ROW.exec(page.toString("latin1", at, at + 64)) ?? [];
	return position === void 0 ? void 0 : {
		text: position + origin,
		txid: parsePosition(position).txid,
		origin
	};
}
function word$1(header, field) {
	return header.readUInt32BE(AT[field]);
}
function isJournalOfSwitch(file, journal) {
	const header = readBytes(journal, 0, 28);
	if (header.length < 28) return false;
	const pages = header.readUInt32BE(16);
	const sectorBytes = header.readUInt32BE(20);
	const pageBytes = header.readUInt32BE(24);
	const fileBytes = fstatSync(file).size;
	const journalBytes = fstatSync(journal).size;
	if (pageBytes < 512 || pageBytes > 65536 || journalBytes >= sectorBytes + 2 * pageBytes) return false;
	if (pages === 0) return fileBytes <= pageBytes;
	const record = readBytes(journal, sectorBytes, 4 + pageBytes);
	const isFirstPage = record.length === 4 + pageBytes && record.readUInt32BE(0) === 1;
	const content = readBytes(file, 100, pageBytes - 100);
	return isFirstPage && fileBytes === pages * pageBytes && record.subarray(104).equals(content);
}
// src/system/live/sqlite-files.ts
const LINKS_MAX = 40;
var SqliteFiles = class {
	path;
	notes = [];
	#names;
	#file;
	constructor(path) {
		this.path = followLinks(path);
		this.#names = [...new Set([this.path, path])];
	}
	get isChangedByUse() {
		const header = this.#header;
		return this.#logs("-wal").length + this.#hotJournals.length > 0 || readPageSize(header) !== void 0 && !isInWalMode(header);
	}
	get mayHaveRows() {
		const pageBytes = readPageSize(this.#header);
		return pageBytes !== void 0 && fs.fstatSync(this.#descriptor).size > pageBytes;
	}
	get journalRefusal() {
		const [journal] = this.#hotJournals;
		if (journal === void 0) return void 0;
		return `"${journal}" is an unfinished transaction, and nothing shows whether it is one of "${this.path}". Nothing was changed. If it is, run \`sqlite3 FILE "PRAGMA integrity_check"\` on the database, which rolls it back. If not, move the journal away.`;
	}
	setStraysAside() {
		for (const wal of this.#logs("-wal")) if (withWal(wal, (log) => excludesWal(this.#header, log))) this.setAside(wal);
		if (excludesWal(this.#header, void 0)) fs.rmSync(`${this.path}-wal`, { force: true });
		for (const journal of this.#hotJournals) if (this.#header.length === 0 || withFile(journal, (file) => isJournalOfSwitch(this.#descriptor, file))) this.setAside(journal);
	}
	judge(seal) {
		this.setStraysAside();
		const refusal = this.journalRefusal;
		if (refusal !== void 0) return {
			kind: "refused",
			reason: refusal
		};
		const [first, second] = this.#logs("-wal").flatMap((wal) => {
			const pairing = withWal(wal, (log) => log && judgeWal(this.#descriptor, log, seal));
			if (pairing === "stray") this.setAside(wal);
			return pairing === void 0 || pairing === "stray" ? [] : [{
				wal,
				pairing
			}];
		});
		const reason = this.#linkRefusal(first?.wal, seal);
		if (reason !== void 0) return {
			kind: "refused",
			reason
		};
		if (first === void 0) return { kind: "sound" };
		const { wal, pairing } = first;
		if (second !== void 0) return {
			kind: "refused",
			reason: this.describeDoubt(wal, `"${second.wal}" exists too`)
		};
		if (pairing === "misfit") return {
			kind: "refused",
			reason: this.describeDoubt(wal, "it does not continue the file's header")
		};
		if (pairing === "own") return { kind: "sound" };
		return {
			kind: "plausible",
			wal,
			coversAllPages: withWal(wal, (log) => log !== void 0 && coversAllPages(log))
		};
	}
	describeDoubt(wal, reason) {
		return `"${wal}" may be the log of another database than "${this.path}": ${reason}. Nothing was changed. If another file has left it, move it away. If it came with this file, run \`sqlite3 FILE "PRAGMA wal_checkpoint"\` on a copy of both, and use that copy.`;
	}
	setStrayWalsAside() {
		for (const wal of this.#logs("-wal")) if (withWal(wal, (log) => log && judgeWal(this.#descriptor, log, void 0)) === "stray") this.setAside(wal);
	}
	gatherWal() {
		const own = `${this.path}-wal`;
		const [wal, other] = this.#logs("-wal").filter((one) => withWal(one, (log) => log !== void 0));
		if (wal === void 0 || wal === own || other !== void 0) return;
		withFile(wal, (file) => copyDurably(file, own));
		fs.rmSync(wal);
	}
	checksums(wal) {
		const sum = sumPages(this.#descriptor);
		return wal === void 0 ? [sum.checksum] : withWal(wal, (log) => addCommits(sum, log));
	}
	async hash() {
		const hash = createHash("sha256");
		const logs = this.#logs("-wal").map((wal) => fs.openSync(wal, "r"));
		try {
			for (const file of [this.#descriptor, ...logs]) for await (const block of readBlocks(() => file)) hash.update(block);
		} finally {
			for (const file of logs) fs.closeSync(file);
		}
		return hash.digest("hex");
	}
	copyTo(path, wal) {
		copyDurably(this.#descriptor, path);
		if (wal !== void 0) withFile(wal, (file) => copyDurably(file, `${path}-wal`));
	}
	get logs() {
		return [...this.#logs("-wal"), ...this.#hotJournals];
	}
	setAside(log) {
		const name = log.slice(0, log.lastIndexOf("-"));
		const kind = log.slice(log.lastIndexOf("-") + 1);
		const path = freePath((number) => `${name}.stray-${number}.${kind}`);
		fs.renameSync(log, path);
		fs.rmSync(`${name}-shm`, { force: true });
		syncFolderNow(dirname(log));
		this.notes.push(`"${log}" is not known to belong to the database beside it, and is kept as "${path}".`);
	}
	close() {
		if (this.#file !== void 0) fs.closeSync(this.#file);
		this.#file = void 0;
	}
	#linkRefusal(wal, seal) {
		const own = `${this.path}-wal`;
		if (fs.lstatSync(own, { throwIfNoEntry: false })?.isSymbolicLink() === true) return `"${own}" is a symbolic link. Nothing was changed. Put the log itself there, or remove the link.`;
		const shared = [this.path, wal].find((one) => one && (fs.statSync(one, { throwIfNoEntry: false })?.nlink ?? 0) > 1);
		if (shared === void 0 || this.#header.length === 0) return void 0;
		if (seal !== void 0 && this.checksums(wal).includes(seal.checksum)) return void 0;
		return `"${shared}" is a hard link, and a write would change the file under its other names too. Nothing was changed. Put a copy in its place.`;
	}
	get #descriptor() {
		return this.#file ??= fs.openSync(this.path, "r");
	}
	get #header() {
		return this.#file !== void 0 || fs.statSync(this.path, { throwIfNoEntry: false })?.isFile() === true ? readBytes(this.#descriptor, 0, 100) : Buffer.alloc(0);
	}
	get #hotJournals() {
		return this.#logs("-journal").filter(isHotJournal);
	}
	#logs(suffix) {
		const logs = new Map();
		for (const name of this.#names) {
			const { size = 0n, dev, ino } = fs.statSync(name + suffix, {
				bigint: true,
				throwIfNoEntry: false
			}) ?? {};
			if (size > 0n && !logs.has(`${dev}/${ino}`)) logs.set(`${dev}/${ino}`, name + suffix);
		}
		return [...logs.values()];
	}
};
function isHotJournal(path) {
	return fs.existsSync(path) && withFile(path, (file) => (readBytes(file, 0, 1)[0] ?? 0) !== 0);
}
function followLinks(path) {
	let target = path;
	for (let links = 0; links < LINKS_MAX; links++) {
		if (fs.lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink() !== true) break;
		target = resolve(fs.realpathSync(dirname(target)), fs.readlinkSync(target));
	}
	return target;
}
function freeKeptPath(path) {
	return freePath((number) => `${path}.kept-${number}`);
}
function freePath(pathOf) {
	const isTaken = (path) => [
		"",
		"-wal",
		"-journal"
	].some((suffix) => fs.lstatSync(path + suffix, { throwIfNoEntry: false }) !== void 0);
	let number = 1;
	while (isTaken(pathOf(number))) number++;
	return pathOf(number);
}
function copyDurably(file, path) {
	const part = `${path}.${randomBytes(4).toString("hex")}.part`;
	const target = fs.openSync(part, "wx", fs.fstatSync(file).mode & 511 | 384);
	try {
		const block = Buffer.allocUnsafe(BLOCK_BYTES);
		for (let at = 0, bytes; (bytes = fs.readSync(file, block, 0, BLOCK_BYTES, at)) > 0; at += bytes) fs.writeFileSync(target, block.subarray(0, bytes));
		fs.fsyncSync(target);
		fs.renameSync(part, path);
	} finally {
		fs.closeSync(target);
		fs.rmSync(part, { force: true });
	}
	syncFolderNow(dirname(path));
}
function withWal(path, work) {
	return withFile(path, (file) => work(readWal(file)));
}
function withFile(path, work) {
	const file = fs.openSync(path, "r");
	try {
		return work(file);
	} finally {
		fs.closeSync(file);
	}
}
// src/system/live/sqlite-digest.ts
const STEP_MS = 10;
const COLUMNS_PER_VALUE = 100;
const OBJECTS = `SELECT type, name, sql, rootpage > 0 AS isStored FROM sqlite_master
  WHERE (name NOT LIKE 'sqlite\\_%' ESCAPE '\\' OR name = 'sqlite_sequence') AND name <> '${POSITION_TABLE}' ORDER BY name, type`;
async function digestDatabase(driver) {
	const hash = createHash("sha256");
	let stepEnd = performance.now() + STEP_MS;
	try {
		for (const { type, name, sql, isStored } of [...rowsOf(driver, OBJECTS)]) {
			if (name !== "sqlite_sequence") hash.update(`\0${String(sql)}\0`);
			if (type !== "table" || Number(isStored) === 0) continue;
			for (const row of rowsOf(driver, selectRows(driver, String(name)))) {
				for (const bytes of Object.values(row)) hash.update(bytes);
				if (performance.now() < stepEnd) continue;
				await setImmediate$1();
				stepEnd = performance.now() + STEP_MS;
			}
		}
	} catch (error) {
		throw new SqlError("read all rows", error instanceof Error ? error.message : String(error), { cause: error });
	}
	return hash.digest("hex");
}
function* hashRows(driver) {
	for (const { type, name, isStored } of [...rowsOf(driver, OBJECTS)]) {
		if (type !== "table" || Number(isStored) === 0 || name === "sqlite_sequence") continue;
		for (const row of rowsOf(driver, selectRows(driver, String(name)))) {
			const hash = createHash("sha256").update(String(name));
			for (const bytes of Object.values(row)) hash.update(bytes);
			yield hash.digest("base64");
		}
	}
}
function* rowsOf(driver, sql) {
	const statement = driver.prepare(sql, false);
	try {
		yield* statement.iterate?.() ?? statement.all([]);
	} finally {
		statement.close();
	}
}
function selectRows(driver, table) {
	const literal = `'${table.replaceAll("'", "''")}'`;
	const columns = [...rowsOf(driver, `SELECT name, hidden FROM pragma_table_xinfo(${literal})`)];
	const names = columns.map(({ name }) => String(name).toLowerCase());
	const [info] = [...rowsOf(driver, `SELECT wr FROM pragma_table_list(${literal}) WHERE schema = 'main'`)];
	const rowids = Number(info?.["wr"]) === 1 ? [] : [
		"rowid",
		"_rowid_",
		"oid"
	].filter((one) => !names.includes(one));
	const stored = columns.filter(({ hidden }) => Number(hidden) === 0).map(({ name }) => quote(String(name)));
	const cells = [...rowids.slice(0, 1), ...stored].map((one) => `CASE typeof(${one}) WHEN 'text' THEN length(CAST(${one} AS BLOB)) || ':' || ${one} ELSE quote(${one}) END || ','`);
	const values = [];
	for (let at = 0; at < cells.length; at += COLUMNS_PER_VALUE) values.push(`CAST(${cells.slice(at, at + COLUMNS_PER_VALUE).join(" || ")} AS BLOB) AS v${at}`);
	return `SELECT ${values.join(", ")} FROM ${quote(table)} NOT INDEXED`;
}
// src/system/live/sqlite-values.ts
function storedValue(sql, value) {
	switch (typeof value) {
		case "string":
			if (value.includes("\0")) throw new SqlError(sql, "text with the character U+0000 is not supported; pass it as bytes");
			return value.replaceAll(/\p{Surrogate}/gu, "�");
		case "number":
			if (Number.isNaN(value)) return null;
			return Number.isSafeInteger(value) ? BigInt(value) : value;
		case "boolean": return value ? 1n : 0n;
		case "bigint":
			if (BigInt.asIntN(64, value) !== value) throw new SqlError(sql, `${String(value)} does not fit into 64 bits`);
			return value;
		default:
			if (value === null || value instanceof Uint8Array) return value;
			throw new SqlError(sql, `invalid parameter of type ${typeof value}; expected text, a number, a bigint, a boolean, bytes or null`);
	}
}
function plainRow(sql, row) {
	const plain = {};
	for (const [column, value] of Object.entries(row)) plain[column] = plainValue(sql, column, value);
	return plain;
}
function plainValue(sql, column, value) {
	if (typeof value === "bigint") {
		if (Number.isSafeInteger(Number(value))) return Number(value);
		throw new SqlError(sql, `column "${column}" holds an integer beyond 2^53; select CAST(… AS TEXT)`);
	}
	if (value === null || typeof value === "string" || typeof value === "number") return value;
	throw new SqlError(sql, `column "${column}" holds bytes; select hex(…)`);
}
function connectAlone(engine, path) {
	const driver = engine.open(path);
	driver.exec("PRAGMA locking_mode = EXCLUSIVE");
	return driver;
}
function allOnce(driver, sql, values = [], isNumbered = false) {
	const statement = driver.prepare(sql, isNumbered);
	try {
		return statement.all(values);
	} finally {
		statement.close();
	}
}
function guarded(sql, work) {
	try {
		return work();
	} catch (error) {
		if (error instanceof SqlError) throw error;
		throw new SqlError(sql, error instanceof Error ? error.message : String(error), { cause: error });
	}
}
// src/system/live/sqlite-trial.ts
const TEMPORARY = ".image-";
const NOT_CHECKABLE = /^(?:no such|unknown) (?:function|collation|module|tokenizer)/;
function tryWal(files, { wal, coversAllPages }, engine) {
	let trial;
	try {
		removeTemporaries(files.path);
		const rows = coversAllPages && files.mayHaveRows ? readRowsWithoutLog(files, engine) : new Set();
		trial = openCopy(files, engine, wal);
		const reason = findDamage(trial.driver) ?? (rows.size > 0 ? findNoRowOf(trial.driver, rows) : void 0);
		if (reason === void 0) return trial;
		trial.end();
		return files.describeDoubt(wal, reason);
	} catch (error) {
		trial?.end();
		removeTemporaries(files.path);
		const { message, syscall } = error;
		if (syscall === void 0) return files.describeDoubt(wal, `together they cannot be read (${message})`);
		return `"${wal}" must be tried on a copy of "${files.path}", which cannot be written (${message}). Nothing was changed. Make room for one more copy in that folder.`;
	}
}
function removeTemporaries(path) {
	const folder = dirname(path);
	const own = basename(path);
	const pattern = /^\.(?:image-\d+(?:-wal|-shm|\.lock)?|(?:image|kept)-\d+(?:-wal)?\.[\da-f]{8}\.part)$/;
	for (const name of readdirSync(folder)) if (name.startsWith(own) && pattern.test(name.slice(own.length))) rmSync(join(folder, name), {
		force: true,
		recursive: true
	});
}
function openCopy(files, engine, wal) {
	const path = `${files.path}${TEMPORARY}0`;
	files.copyTo(path, wal);
	const driver = connectAlone(engine, path);
	const end = () => {
		driver.close();
		for (const suffix of [
			"",
			"-wal",
			"-shm",
			".lock"
		]) rmSync(path + suffix, {
			force: true,
			recursive: true
		});
	};
	return {
		driver,
		end
	};
}
function readRowsWithoutLog(files, engine) {
	const copy = openCopy(files, engine);
	try {
		return new Set(hashRows(copy.driver));
	} catch {
		return new Set();
	} finally {
		copy.end();
	}
}
function findNoRowOf(driver, rows) {
	for (const row of hashRows(driver)) if (rows.has(row)) return void 0;
	return "it would replace every row of the file";
}
function findDamage(driver) {
	driver.exec("PRAGMA ignore_check_constraints = ON");
	for (const check of ["integrity_check", "quick_check"]) try {
		const result = String(allOnce(driver, `PRAGMA ${check}(1)`)[0]?.[check]).replaceAll("\n", " ");
		return result === "ok" ? void 0 : `together they are damaged (${result})`;
	} catch (error) {
		if (!NOT_CHECKABLE.test(error.message)) throw error;
	}
}
// src/system/live/sqlite-connection.ts
var SqliteConnection = class {
	#options;
	#driver;
	#isClaimed = false;
	#isExamined = false;
	#trial;
	#refusal;
	constructor(driver, options) {
		this.#driver = driver;
		this.#options = options;
		try {
			if (options.files?.isChangedByUse !== true) this.claim();
		} catch (error) {
			this.close();
			throw error;
		}
	}
	get files() {
		return this.#options.files;
	}
	get isClaimed() {
		return this.#isClaimed;
	}
	get canReconnect() {
		return this.#options.connect !== void 0;
	}
	get driver() {
		this.claim();
		return this.#driver;
	}
	get reader() {
		if (this.#refusal !== void 0) throw new SqlError("read", this.#refusal);
		return this.#trial?.driver ?? this.#driver;
	}
	examine(seal) {
		const { files } = this;
		if (this.#isClaimed && files.logs.length > 0) return void 0;
		this.#isExamined = true;
		const judgement = files.judge(seal);
		if (judgement.kind === "refused") this.#refusal = judgement.reason;
		else if (judgement.kind === "plausible") {
			const trial = tryWal(files, judgement, this.#driver);
			if (typeof trial === "string") this.#refusal = trial;
			else this.#trial = {
				...trial,
				wal: judgement.wal
			};
		} else if (files.logs.length > 0 || !files.isChangedByUse) this.claim();
		return this.#refusal;
	}
	checksums() {
		return this.files.checksums(this.#trial?.wal);
	}
	claim() {
		if (this.#isClaimed) return;
		const { files } = this.#options;
		if (this.#refusal !== void 0) throw new SqlError("open", this.#refusal);
		guarded("open", () => {
			const trial = this.#trial;
			if (trial !== void 0 && files?.mayHaveRows === true) {
				const kept = freeKeptPath(files.path);
				files.copyTo(kept);
				files.notes.push(`"${trial.wal}" fits its database, and is applied. The file without it is kept as "${kept}".`);
			}
			this.#endTrial();
			if (!this.#isExamined) files?.setStrayWalsAside();
			files?.gatherWal();
			makeDurable(this.#driver, this.#options.isExclusive);
		});
		this.#isClaimed = true;
	}
	reconnect(work) {
		const { connect, isExclusive } = this.#options;
		this.close();
		try {
			work();
		} finally {
			this.#driver = guarded("open", connect);
			makeDurable(this.#driver, isExclusive);
		}
	}
	close() {
		guarded("close", () => {
			try {
				this.#endTrial();
				this.#driver.close();
			} finally {
				this.#options.files?.close();
			}
		});
	}
	#endTrial() {
		this.#trial?.end();
		this.#trial = void 0;
	}
};
function makeDurable(driver, isExclusive) {
	const mode = (sql) => guarded(sql, () => allOnce(driver, sql))[0]?.["journal_mode"];
	if (isExclusive) mode("PRAGMA locking_mode = EXCLUSIVE");
	const sql = "PRAGMA journal_mode = WAL";
	const journal = mode(sql);
	if (journal !== "wal") throw new SqlError(sql, `the journal mode is "${String(journal)}", not WAL`);
	mode("PRAGMA synchronous = FULL");
}
// src/system/live/sqlite-image.ts
const JOURNAL_AT = 18;
const ROLLBACK_JOURNAL = 1;
const UNFINISHED = /\.[\da-f]{8}\.part$/;
var SqliteImage = class SqliteImage {
	path;
	#handle;
	#engine;
	#size = 0;
	#checksum = "";
	constructor(path, handle, engine) {
		this.path = path;
		this.#handle = handle;
		this.#engine = engine;
	}
	static async create(path, options = {}) {
		return new SqliteImage(path, await open(path, "w+", options.mode), options.engine);
	}
	static async createFor(path, mode) {
		const side = [path, followLinks(path)].flatMap((name) => [`${name}-wal`, `${name}-journal`]).find(existsSync);
		if (side !== void 0) throw notWritten(path, `"${side}" shows that it is in use. Choose another name`);
		return SqliteImage.create(`${path}.${randomBytes(4).toString("hex")}.part`, { mode }).catch((error) => {
			throw notWritten(path, error.message, error);
		});
	}
	get size() {
		return this.#size;
	}
	get checksum() {
		return this.#checksum;
	}
	async read(at, bytes) {
		const { buffer, bytesRead } = await this.#handle.read(Buffer.allocUnsafe(bytes), 0, bytes, at);
		return buffer.toString("base64", 0, bytesRead);
	}
	append(base64) {
		return this.appendBytes(Buffer.from(base64, "base64"));
	}
	async appendBytes(bytes) {
		for (let at = 0; at < bytes.length;) {
			const { bytesWritten } = await this.#handle.write(bytes, at, bytes.length - at, this.#size);
			at += bytesWritten;
			this.#size += bytesWritten;
			if (this.#size % 16777216 < bytesWritten) await this.#handle.datasync();
		}
	}
	async finish(checksum) {
		await this.#handle.sync();
		const sum = new PageSum();
		const block = Buffer.allocUnsafe(BLOCK_BYTES);
		for (let at = 0; at < this.#size; at += BLOCK_BYTES) sum.addBlock(block.subarray(0, (await this.#handle.read(block, 0, BLOCK_BYTES, at)).bytesRead));
		if (sum.checksum !== checksum) throw new FaultlineError("DATABASE_IMAGE", `The copy "${this.path}" has the checksum ${sum.checksum}; expected ${checksum}. Check the disk, and that no other program writes to the database.`, { path: this.path });
		this.#checksum = checksum;
	}
	async digest() {
		const driver = this.connect();
		try {
			return await digestDatabase(driver);
		} finally {
			driver.close();
		}
	}
	connect() {
		if (this.#engine === void 0) throw new FaultlineError("DATABASE_IMAGE", "This image has no engine.");
		return connectAlone(this.#engine(), this.path);
	}
	async publish() {
		const path = this.path.replace(UNFINISHED, "");
		try {
			const { buffer } = await this.#handle.read(Buffer.alloc(100), 0, 100, 0);
			if (readPageSize(buffer) !== void 0) await this.#handle.write(Buffer.alloc(2, ROLLBACK_JOURNAL), 0, 2, JOURNAL_AT);
			await this.#handle.sync();
			await this.#handle.close();
			await rename(this.path, path);
			await syncFolder(dirname(path));
		} catch (error) {
			await this.remove();
			throw notWritten(path, error.message, error);
		}
	}
	async remove() {
		await Promise.allSettled([rm(this.path, { force: true }), this.#handle.close()]);
	}
};
function removeSideFiles(path) {
	for (const suffix of [
		"-wal",
		"-shm",
		"-journal"
	]) rmSync(path + suffix, { force: true });
}
function notWritten(path, reason, cause) {
	return new FaultlineError("DATABASE_BACKUP", `"${path}" cannot be written: ${reason}.`, { path }, { cause });
}
// src/system/live/sqlite-file.ts
var SqliteFile = class {
	path;
	#host;
	#isShared;
	#owner;
	#file;
	#wal;
	#sum = new PageSum();
	#log = new WalReader();
	#states = [];
	#stamp = "";
	#reading;
	#isCheckpointing = false;
	#mayLackCommits = false;
	#images = 0;
	#closings = 0;
	constructor(host) {
		this.path = host.connection().files.path;
		this.#host = host;
		this.#isShared = !host.connection().canReconnect;
	}
	examine(owner) {
		this.#owner = owner;
		return this.#host.connection().examine(owner.seal);
	}
	takeNotes() {
		return this.#host.connection().files.notes.splice(0);
	}
	read(work) {
		return this.#host.read(work);
	}
	scan() {
		const connection = this.#host.connection();
		if (!connection.isClaimed) return connection.checksums();
		if (this.#file === void 0 && this.#images === 0) removeTemporaries(this.path);
		connection.driver.exec("PRAGMA wal_autocheckpoint = 0; SELECT count(*) FROM sqlite_master");
		const checksums = this.#sumAll();
		if (checksums.length === 1) return checksums;
		this.#runCheckpoint("TRUNCATE");
		const last = this.#sumAll().at(-1);
		return checksums.includes(last) ? checksums.slice(0, checksums.lastIndexOf(last) + 1) : [last];
	}
	claim() {
		this.#host.connection().claim();
		if (this.#file === void 0) this.scan();
	}
	checksum() {
		this.#follow();
		return this.#sum.checksum;
	}
	get logSeal() {
		return this.#isCheckpointing ? void 0 : {
			salt: this.#log.salt,
			checksum: this.#states[0]
		};
	}
	get loggedPages() {
		return this.#states.length > 1 ? this.#log.frames : 0;
	}
	get isTouched() {
		return this.#readStamp() !== this.#stamp;
	}
	checkpoint() {
		if (this.#reading !== void 0) return;
		this.#follow();
		if (this.loggedPages === 0) return;
		this.#checkReplacedPages();
		if (!this.isTouched) this.#runCheckpoint("PASSIVE");
	}
	release() {
		if (this.#file === void 0) return;
		if (this.#mayLackCommits && this.isTouched && !this.#isMoved) this.#sumAll();
		if (this.#reading === void 0 && !this.isTouched) this.#runCheckpoint("TRUNCATE");
		this.#isCheckpointing = true;
		this.#owner?.onCheckpoint();
		this.#host.connection().driver.exec("PRAGMA wal_autocheckpoint = 1000");
	}
	digest() {
		return digestDatabase(this.#host.connection().reader);
	}
	hashBytes() {
		return this.#host.connection().files.hash();
	}
	verify() {
		return this.#reading === void 0 ? this.#whileReading(this.#verify()) : void 0;
	}
	copy(path) {
		this.checkpoint();
		if (this.#reading !== void 0 || this.isTouched) return void 0;
		return this.#whileReading(this.#copy(path, this.#file, this.#sum.checksum));
	}
	async keep() {
		while (this.#reading !== void 0) await this.#reading.catch(() => void 0);
		if (!existsSync(this.path)) return void 0;
		this.checkpoint();
		const path = freeKeptPath(this.path);
		const moved = this.#isMoved ? openSync(this.path, "r") : void 0;
		try {
			const checksum = !this.isTouched ? this.#sum.checksum : void 0;
			await (await this.#whileReading(this.#copy(path, moved ?? this.#file, checksum))).publish();
		} finally {
			if (moved !== void 0) closeSync(moved);
		}
		return path;
	}
	receive() {
		return SqliteImage.create(this.#temporaryPath(), {
			mode: this.#mode,
			engine: () => this.#host.connection().reader
		});
	}
	replace(image) {
		const source = image;
		if (!this.#isShared) {
			const path = source?.path ?? this.#temporaryPath();
			if (source === void 0) writeFileSync(path, "", {
				flush: true,
				mode: this.#mode
			});
			this.#host.reconnect(() => {
				this.close();
				removeSideFiles(this.path);
				renameSync(path, this.path);
				syncFolderNow(dirname(this.path));
			});
		} else this.#copyRows(source);
		source?.remove();
		this.scan();
	}
	onForeignCheckpoint() {
		this.#mayLackCommits = true;
	}
	close() {
		this.#closings++;
		for (const file of [this.#file, this.#wal]) if (file !== void 0) closeSync(file);
		this.#file = this.#wal = void 0;
	}
	#checkReplacedPages() {
		if (this.isTouched || this.#sum.matchesReplaced(this.#file)) return;
		this.#stamp = "";
		this.#sum.forgetReplaced();
	}
	#copyRows(source) {
		if (this.#isMoved) throw new FailStopError(`The database "${this.path}" was moved or deleted while it was open. Restart the node.`);
		const other = source?.connect() ?? this.#host.connection().driver.open(":memory:");
		try {
			this.#host.copyRowsFrom(other);
		} finally {
			other.close();
		}
	}
	#whileReading(work) {
		const reading = work.finally(() => this.#reading = void 0);
		this.#reading = reading;
		return reading;
	}
	async #verify() {
		const stamp = this.#readStamp();
		if (this.#isMoved) return false;
		const sum = new PageSum();
		for await (const block of this.#blocks(this.#file)) sum.addBlock(block);
		if (stamp !== this.#readStamp()) return void 0;
		this.#follow();
		let isIntact = this.#states.includes(sum.checksum);
		if (!isIntact && this.loggedPages > 0 && (this.#isCheckpointing || this.#isShared)) isIntact = new WalReader().follow(this.#wal, sum).at(-1) === this.#sum.checksum;
		if (isIntact) this.#trust(stamp);
		else if (this.#mayLackCommits) this.#sumAll();
		else this.#stamp = "";
		return this.#stamp !== "";
	}
	async #copy(path, file, checksum) {
		const blocks = this.#blocks(file);
		const image = await (path === void 0 ? this.receive() : SqliteImage.createFor(path, this.#mode));
		try {
			for await (const block of blocks) await image.appendBytes(block);
			if (checksum !== void 0) await image.finish(checksum).catch((error) => {
				if (this.loggedPages === 0) this.#stamp = "";
				throw error;
			});
			return image;
		} catch (error) {
			await image.remove();
			throw error;
		}
	}
	#blocks(file) {
		const closings = this.#closings;
		return readBlocks(() => {
			if (closings !== this.#closings) throw new SqlError("copy", "the database was closed or replaced");
			return file;
		});
	}
	get #mode() {
		return this.#file === void 0 ? 384 : fstatSync(this.#file).mode & 511;
	}
	get #isMoved() {
		return statSync(this.path, {
			bigint: true,
			throwIfNoEntry: false
		})?.ino !== fstatSync(this.#file, { bigint: true }).ino;
	}
	#trust(stamp) {
		this.#stamp = stamp;
		this.#mayLackCommits = false;
	}
	#readStamp() {
		const { ino, size, mtimeNs, ctimeNs } = statSync(this.path, {
			bigint: true,
			throwIfNoEntry: false
		}) ?? {};
		return [
			ino,
			size,
			mtimeNs,
			ctimeNs
		].join();
	}
	#sumAll() {
		this.#file ??= openSync(this.path, "r");
		const stamp = this.#readStamp();
		this.#sum = sumPages(this.#file);
		this.#sum.mark();
		this.#log = new WalReader();
		this.#states = [this.#sum.checksum];
		this.#follow();
		this.#trust(stamp);
		return [...this.#states];
	}
	#follow() {
		if (this.#wal === void 0 && existsSync(`${this.path}-wal`)) this.#wal = openSync(`${this.path}-wal`, "r");
		if (this.#wal === void 0) return;
		const { salt } = this.#log;
		const { checksum } = this.#sum;
		const checksums = this.#log.follow(this.#wal, this.#sum);
		if (salt !== this.#log.salt) {
			this.#states = [checksum];
			this.#isCheckpointing = false;
			if (this.#isShared) this.#mayLackCommits = true;
		}
		for (const one of checksums) this.#states.push(one);
	}
	#runCheckpoint(mode) {
		this.#isCheckpointing = true;
		this.#owner?.onCheckpoint();
		try {
			const [{ busy, log, checkpointed } = {}] = allOnce(this.#host.connection().driver, `PRAGMA wal_checkpoint(${mode})`);
			if (Number(busy) === 0 && log === checkpointed) {
				this.#states = [this.#sum.checksum];
				this.#sum.mark();
				this.#isCheckpointing = false;
			}
		} catch {}
		this.#trust(this.#readStamp());
		this.#owner?.onCheckpoint();
	}
	#temporaryPath() {
		return `${this.path}${TEMPORARY}${++this.#images}`;
	}
};
// src/system/live/sqlite-driver.ts
const TEXTS_MAX = 500;
function sqliteEngine(driver, options) {
	const connection = new SqliteConnection(driver, options);
	return new DriverSqlEngine(connection, connection, options.onClosed);
}
var DriverSqlEngine = class DriverSqlEngine {
	#drivers;
	#connection;
	#onClosed;
	#texts = new Map();
	#clock;
	#file;
	#isInTransaction = false;
	#isReading = false;
	#isClosed = false;
	constructor(drivers, connection, onClosed) {
		this.#drivers = drivers;
		this.#connection = connection;
		this.#onClosed = onClosed;
	}
	get file() {
		const connection = this.#connection;
		if (connection === void 0) return void 0;
		this.#file ??= new SqliteFile({
			connection: () => this.#do("use the file", () => connection),
			read: (work) => this.#read(work),
			reconnect: (work) => {
				this.#closeClock();
				connection.reconnect(work);
			},
			copyRowsFrom: (other) => copyDatabase({
				from: new DriverSqlEngine({
					driver: other,
					reader: other
				}),
				to: this
			})
		});
		return this.#file;
	}
	exec(sql) {
		this.#do(sql, () => {
			this.#driver.exec(sql);
		});
	}
	run(sql, parameters = []) {
		return this.#do(sql, () => {
			this.#all(sql, parameters);
			return this.#textOf(sql).isCounted ? Number(allOnce(this.#driver, "SELECT changes() AS rows")[0]?.["rows"]) : 0;
		});
	}
	all(sql, parameters = []) {
		return this.#do(sql, () => this.#all(sql, parameters)).map((row) => plainRow(sql, row));
	}
	transaction(work) {
		if (this.#isInTransaction) throw new SqlError("BEGIN IMMEDIATE", "a transaction is under way; they do not nest");
		this.exec("BEGIN IMMEDIATE");
		this.#isInTransaction = true;
		try {
			const result = work();
			if (result instanceof Promise) throw new SqlError("COMMIT", "a transaction is synchronous, and its work gave a promise");
			this.exec("COMMIT");
			return result;
		} catch (error) {
			this.#rollBack();
			throw error;
		} finally {
			this.#isInTransaction = false;
		}
	}
	withoutClock(work) {
		this.#clock ??= guarded("date functions", () => new SqliteClock(this.#driver));
		return this.#clock.forbidden(work);
	}
	withShadowTables(work) {
		this.#driver.allowShadowWrites?.(true);
		try {
			return work();
		} finally {
			this.#driver.allowShadowWrites?.(false);
		}
	}
	close() {
		if (this.#isClosed) return;
		this.#isClosed = true;
		try {
			this.#connection?.close();
			this.#closeClock();
		} finally {
			this.#file?.close();
			this.#onClosed?.();
		}
	}
	get #driver() {
		return this.#isReading ? this.#drivers.reader : this.#drivers.driver;
	}
	#read(work) {
		const wasReading = this.#isReading;
		this.#isReading = true;
		try {
			return work();
		} finally {
			this.#isReading = wasReading;
		}
	}
	#closeClock() {
		guarded("close", () => this.#clock?.close());
		this.#clock = void 0;
	}
	#do(sql, work) {
		if (this.#isClosed) throw new SqlError(sql, "the database is closed");
		const fixed = fixedPragma(sql);
		if (fixed !== void 0) throw new SqlError(sql, `${fixed} is fixed: what is committed has to be durable`);
		if (/wal_(?:auto)?checkpoint/i.test(sql)) this.#file?.onForeignCheckpoint();
		return guarded(sql, work);
	}
	#all(sql, parameters) {
		const text = this.#textOf(sql);
		const values = parameters.map((value) => storedValue(sql, value));
		if (values.length > text.parameters) throw new SqlError(sql, `${String(values.length)} values for ${String(text.parameters)} parameters`);
		while (values.length < text.parameters) values.push(null);
		return allOnce(this.#driver, text.sql, values, text.isNumbered);
	}
	#textOf(sql) {
		const known = this.#texts.get(sql);
		if (known !== void 0) return known;
		const text = statementText(sql);
		if (this.#texts.size >= TEXTS_MAX) this.#texts.clear();
		this.#texts.set(sql, text);
		return text;
	}
	#rollBack() {
		if (this.#isClosed) return;
		try {
			this.#driver.exec("ROLLBACK");
		} catch {}
	}
};
const COUNTED = [
	"insert",
	"replace",
	"update",
	"delete"
];
const FIXED = [
	"journal_mode",
	"locking_mode",
	"synchronous"
];
function statementText(sql) {
	const tokens = sqlTokens(sql);
	const end = statementEnd(tokens);
	if (end === 0) throw new SqlError(sql, "no statement");
	if (tokens.slice(end).some(({ text }) => text !== ";")) throw new SqlError(sql, "more than one statement in one text; run each by itself");
	const isCounted = COUNTED.includes(sqlVerb(tokens));
	const variables = tokens.filter(({ kind }) => kind === "variable");
	if (variables.every(({ text }) => text === "?")) return {
		sql,
		parameters: variables.length,
		isNumbered: false,
		isCounted
	};
	return {
		...numbered(sql, variables),
		isNumbered: true,
		isCounted
	};
}
function numbered(sql, variables) {
	const known = new Map();
	let parameters = 0;
	let end = 0;
	let text = "";
	for (const variable of variables) {
		const number = (/^\?\d/.test(variable.text) ? Number(variable.text.slice(1)) : known.get(variable.text)) ?? parameters + 1;
		if (variable.text !== "?") known.set(variable.text, number);
		parameters = Math.max(parameters, number);
		text += `${sql.slice(end, variable.at)}?${String(number)}`;
		end = variable.at + variable.text.length;
	}
	return {
		sql: text + sql.slice(end),
		parameters
	};
}
function fixedPragma(sql) {
	if (!/pragma/i.test(sql)) return void 0;
	const tokens = sqlTokens(sql);
	for (const [i, token] of tokens.entries()) {
		if (!isWord(token, "pragma") || i > 0 && tokens[i - 1]?.text !== ";") continue;
		const at = tokens[i + 2]?.text === "." ? i + 3 : i + 1;
		const name = tokens[at]?.text.replaceAll(/["'`[\]]/g, "").toLowerCase() ?? "";
		if (FIXED.includes(name) && ["=", "("].includes(tokens[at + 1]?.text ?? "")) return name;
	}
}
// src/system/live/sqlite-owner.ts
const open$1 = new Set();
function takeSqliteFile(path) {
	const file = followLinks(resolve(path));
	const refuse = (why, cause) => new SqlError(`open "${file}"`, why, { cause });
	if (open$1.has(file)) throw refuse("this process has it open already");
	const giveBack = takeOwnership({
		file: `${file}.owner`,
		gate: `${file}.opening`,
		onFree: (before) => {
			const lock = `${file}.lock`;
			if (statSync(lock, { throwIfNoEntry: false }) === void 0) return;
			if (before === void 0) throw refuse(`it is locked, nobody knows by whom; if nobody uses it, remove "${lock}"`);
			rmdirSync(lock);
		},
		refuse
	});
	open$1.add(file);
	return () => {
		if (open$1.delete(file)) giveBack();
	};
}
function openOwnFile(path, open) {
	const release = takeSqliteFile(path);
	const files = new SqliteFiles(path === ":memory:" ? path : resolve(path));
	const connect = () => open(files.path);
	try {
		files.setStraysAside();
		return sqliteEngine(connect(), {
			isExclusive: true,
			files,
			connect,
			onClosed: release
		});
	} catch (error) {
		files.close();
		release();
		throw error instanceof SqlError ? error : new SqlError(`open "${path}"`, String(error), { cause: error });
	}
}
// src/system/live/node-sqlite.ts
async function openNodeSqlite(path) {
	const { DatabaseSync } = await load$1();
	return openOwnFile(path, (file) => nodeDriver(new DatabaseSync(file), DatabaseSync));
}
function nodeDriver(database, DatabaseSync) {
	return {
		exec: (sql) => {
			database.exec(sql);
		},
		prepare: (sql) => {
			const statement = database.prepare(sql);
			statement.setReadBigInts(true);
			return {
				all: (values) => statement.all(...values),
				iterate: () => statement.iterate?.(),
				close: () => void 0
			};
		},
		define: (name, work) => {
			database.function(name, {
				varargs: true,
				deterministic: true,
				useBigIntArguments: true
			}, (...values) => work(values));
		},
		allowShadowWrites: (isAllowed) => {
			database.enableDefensive?.(!isAllowed);
		},
		open: (path) => nodeDriver(new DatabaseSync(path), DatabaseSync),
		close: () => {
			database.close();
		}
	};
}
async function load$1() {
	const name = "node:sqlite";
	try {
		return await import(name);
	} catch (error) {
		throw new SqlError("open", `Node ${process.versions.node} has no node:sqlite, which requires 22.5; use openWasmSqlite`, { cause: error });
	}
}
// src/system/live/wasm-sqlite.ts
async function openWasmSqlite(path) {
	const { Database } = await load();
	return openOwnFile(path, (file) => {
		const journal = `${file}-journal`;
		if (isHotJournal(journal)) throw new SqlError(`open "${path}"`, `"${journal}" is a transaction to roll back, which node-sqlite3-wasm does not do; open the file once with another SQLite`);
		return wasmDriver(new Database(file), Database);
	});
}
function wasmDriver(database, Database) {
	return {
		exec: (sql) => {
			database.exec(sql);
		},
		prepare: (sql) => {
			const statement = database.prepare(sql);
			return {
				all: (values) => statement.all([...values]),
				iterate: () => statement.iterate(),
				close: () => {
					statement.finalize();
				}
			};
		},
		define: (name, work) => {
			const own = (...values) => work(values);
			Object.defineProperty(own, "length", { value: -1 });
			database.function(name, own, { deterministic: true });
		},
		open: (path) => wasmDriver(new Database(path), Database),
		close: () => {
			database.close();
		}
	};
}
async function load() {
	try {
		const { default: module } = await import("node-sqlite3-wasm");
		return module;
	} catch (error) {
		throw new SqlError("open", "missing package node-sqlite3-wasm; run `npm install node-sqlite3-wasm`", { cause: error });
	}
}
// src/system/live/open-sqlite.ts
async function openSqlite(path) {
	return isInstalled("node-sqlite3-wasm") || !isBuiltin("node:sqlite") ? openWasmSqlite(path) : openNodeSqlite(path);
}
function isInstalled(name) {
	try {
		createRequire(import.meta.url).resolve(name);
		return true;
	} catch {
		return false;
	}
}
// src/system/ports/node-id.ts
function nodeId(name) {
	return name;
}
// src/system/ports/ofd.ts
var OfdError = class extends FaultlineError {
	definite;
	isBusiness;
	retryAfterMs;
	constructor(code, key, reason, facts = {}) {
		super(code, `receipt "${key}" was not confirmed: ${reason}.`, {
			key,
			...facts
		});
		this.definite = code !== "OFD_LOST" && code !== "OFD_TIMEOUT" && code !== "OFD_FAILED";
		this.retryAfterMs = facts.retryAfterMs ?? 0;
		this.isBusiness = code === "OFD_REFUSED" || code === "OFD_STALE_TOKEN" || code === "OFD_IN_FLIGHT";
	}
};
// src/system/live/http-ofd-client.ts
const BODY_BYTES_MAX = 1048576;
const RETRY_AFTER_MS_MAX = 36e5;
var HttpOfdClient = class {
	#url;
	#agent;
	#onStamp;
	constructor(options) {
		this.#url = new URL("receipts", options.url.endsWith("/") ? options.url : `${options.url}/`);
		const settings = {
			keepAlive: true,
			maxSockets: options.socketsMax ?? 4
		};
		this.#agent = this.#url.protocol === "https:" ? new Agent$1(settings) : new Agent(settings);
		this.#onStamp = options.onStamp;
	}
	async register(registration, { signal, hlc }) {
		signal.throwIfAborted();
		const { key } = registration;
		for (;;) {
			const request = this.#request(registration, hlc);
			const onAbort = () => void request.destroy();
			signal.addEventListener("abort", onAbort, { once: true });
			try {
				const answer = await answerOf(request, key);
				this.#hear(answer);
				return acceptanceOf(key, answer);
			} catch (error) {
				signal.throwIfAborted();
				if (!(error instanceof StaleConnectionError)) throw error;
			} finally {
				signal.removeEventListener("abort", onAbort);
			}
		}
	}
	close() {
		this.#agent.destroy();
	}
	#hear({ stamp }) {
		if (stamp === "") return;
		try {
			this.#onStamp?.(stamp);
		} catch {}
	}
	#request({ key, posId, payload, receiptHlc, fencing }, hlc) {
		const body = Buffer.from(JSON.stringify({
			posId,
			payload,
			receiptHlc
		}));
		const request$2 = (this.#url.protocol === "https:" ? request$1 : request)(this.#url, {
			method: "POST",
			agent: this.#agent,
			headers: {
				"Content-Type": "application/json",
				"Content-Length": body.length,
				"Idempotency-Key": key,
				"X-Fencing-Token": fencing,
				"X-Hlc": hlc
			}
		});
		request$2.end(body);
		return request$2;
	}
};
var StaleConnectionError = class extends Error {};
function answerOf(request, key) {
	return new Promise((resolve, reject) => {
		let isConnected = false;
		request.once("socket", (socket) => {
			if (request.reusedSocket) isConnected = true;
			else socket.once(socket instanceof TLSSocket ? "secureConnect" : "connect", () => isConnected = true);
		});
		const fail = (error) => {
			const [code, reason] = isConnected ? ["OFD_LOST", "the connection broke"] : ["OFD_UNAVAILABLE", "there is no connection"];
			reject(new OfdError(code, key, `${reason} (${error.message})`));
		};
		const onError = (error) => {
			if (request.reusedSocket) reject(new StaleConnectionError());
			else fail(error);
		};
		request.on("error", onError);
		request.once("response", (response) => {
			request.off("error", onError).on("error", fail);
			const { headers, statusCode: status = 0 } = response;
			const stamp = headers["x-hlc"];
			const head = {
				status,
				stamp: typeof stamp === "string" ? stamp : "",
				retryAfterMs: retryAfterMs(headers),
				location: headers.location ?? ""
			};
			readBody(response).then((body) => resolve({
				...head,
				body
			}), fail);
		});
	});
}
function retryAfterMs(headers) {
	const text = headers["retry-after"] ?? "";
	const givenMs = /^\d+$/.test(text) ? Number(text) * 1e3 : Date.parse(text) - Date.parse(headers.date ?? "");
	return givenMs > 0 ? Math.min(givenMs, RETRY_AFTER_MS_MAX) : 0;
}
async function readBody(response) {
	const chunks = [];
	let size = 0;
	for await (const chunk of response) {
		size += chunk.length;
		if (size > BODY_BYTES_MAX) throw new Error(`an answer of more than ${String(BODY_BYTES_MAX)} bytes`);
		chunks.push(chunk);
	}
	return Buffer.concat(chunks).toString("utf8");
}
function acceptanceOf(key, { status, body, location, retryAfterMs }) {
	const { isReplay, hlc, code, reason, largest } = parsed(body);
	if (status >= 200 && status < 300) {
		if (typeof isReplay === "boolean" && typeof hlc === "string") return {
			isReplay,
			hlc
		};
		throw new OfdError("OFD_LOST", key, `the answer, with status ${String(status)}, is not an OFD's`);
	}
	const leads = location === "" ? "" : `, which leads to ${location}`;
	const why = typeof reason === "string" ? reason : `status ${String(status)}${leads}`;
	throw new OfdError(code === codeOf(status) ? codeOf(status) : "OFD_FAILED", key, why, {
		...typeof largest === "string" && largest !== "" ? { largest } : {},
		...retryAfterMs > 0 ? { retryAfterMs } : {}
	});
}
function parsed(body) {
	try {
		return JSON.parse(body) ?? {};
	} catch {
		return {};
	}
}
const REFUSALS = [
	400,
	410,
	413,
	422
];
function codeOf(status) {
	if (status === 409) return "OFD_IN_FLIGHT";
	if (status === 412) return "OFD_STALE_TOKEN";
	return REFUSALS.includes(status) ? "OFD_REFUSED" : "OFD_FAILED";
}
// src/system/ports/redis.ts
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
// src/system/defaults/node-redis-reconnect.ts
const BLOCKED_MS_MAX = 3e4;
async function reconnectIfDead(client, timeoutMs, silence) {
	const isSuspect = () => isConnected(client) && silence.lasts();
	const isDead = async (probe) => {
		await probe.sendCommand(["TIME"]);
		return !(await isAnyHeldUp(probe) ?? silence.lastedMs < BLOCKED_MS_MAX);
	};
	if (!isSuspect() || !await askNewConnection(client, timeoutMs, isDead)) return;
	await wait$1(timeoutMs);
	if (isSuspect()) await reconnect(client, timeoutMs);
}
async function reconnectIfDemoted(client, timeoutMs) {
	const isPrimary = async (probe) => !/"role"[,:]"replica"/.test(JSON.stringify(await probe.sendCommand(["HELLO"]).catch(() => null)));
	if (await askNewConnection(client, timeoutMs, isPrimary) && isConnected(client)) await reconnect(client, timeoutMs);
	else await wait$1(timeoutMs);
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
		return await Promise.race([answer, wait$1(2 * timeoutMs).then(() => false)]);
	} catch {
		return false;
	} finally {
		if (probe.isOpen) close$1(probe);
	}
}
async function reconnect(client, timeoutMs) {
	await Promise.race([close$1(client), wait$1(timeoutMs)]);
	await client.connect();
}
function isConnected(client) {
	return client.isOpen && client.isReady !== false;
}
async function close$1(client) {
	try {
		if (client.destroy === void 0) await client.disconnect();
		else client.destroy();
	} catch {}
}
function wait$1(ms) {
	return new Promise((resolve) => void setTimeout(resolve, ms).unref());
}
// src/system/ports/option-checks.ts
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
		if (got === void 0 || typeof got === "number" && got > 0 && (mayBeInfinite || got < Infinity)) return;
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
		throw this.invalid(option, values.map(describe$1).join(" or "), got);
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
		return new FaultlineError(code, `Invalid option ${option} of ${this.#component}; expected ${expected}, but got ${describe$1(got)}.`, {
			option,
			got
		});
	}
};
function describe$1(value) {
	if (typeof value === "string") return JSON.stringify(value);
	if (typeof value === "bigint") return `${value}n`;
	if (typeof value === "function") return "a function";
	if (value instanceof Promise) return "a promise, which you must await first";
	return typeof value === "object" && value !== null ? "another kind of object" : String(value);
}
// src/system/defaults/warn.ts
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
// src/system/defaults/convert-options.ts
function convertOptions(component, given, conversions) {
	const changes = {};
	for (const [option, convert] of Object.entries(conversions)) {
		const got = Object(given)[option];
		const used = got === void 0 ? got : convert(got);
		if (Object.is(used, got)) continue;
		changes[option] = used;
		if (got === null || used === void 0 && !got) continue;
		const instead = used === void 0 ? "its default" : describe$1(used);
		warnOnce(new Error(`The option ${option} of ${component} is ${describe$1(got)}; ${instead} is used instead.`));
	}
	if (Object.keys(changes).length === 0) return given;
	return Object.assign(Object.create(Object.getPrototypeOf(given)), given, changes);
}
const toDefault = (got) => got ?? void 0;
const toOptional = (got) => got || void 0;
const toFlag = Boolean;
const toText = (got) => got?.toString();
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
// src/system/defaults/redis-commands.ts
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
			const timeout = setTimeout(() => {
				reject(new RedisError("REDIS_TIMEOUT", command));
				this.onTimeout?.();
			}, this.timeoutMs);
			this.send(command, args).finally(() => clearTimeout(timeout)).then((reply) => resolve(reply), reject);
		});
	}
};
// src/system/defaults/redis-clients.ts
const LOCK_REDIS_OPTIONS = {
	autoResendUnfulfilledCommands: false,
	enableOfflineQueue: false,
	maxRetriesPerRequest: 0,
	connectTimeout: 2e3,
	socketTimeout: 2e3,
	retryStrategy: (times) => Math.min(1e3, 50 * times),
	reconnectOnError: (error) => error.message.startsWith("READONLY")
};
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
// src/system/live/wrong-package.ts
function wrongPackage(used) {
	const { name, from } = used;
	const facts = {
		package: name,
		needed: `>=${from}`,
		found: installedVersion(name)
	};
	return new FaultlineError("PACKAGE_VERSION", `${wrongPackageText(used)} Run: npm install ${name}@latest`, facts);
}
function wrongPackageText({ name, from, by, lacks }) {
	const found = installedVersion(name);
	return `${by} needs ${name} ${from} or later: what it got has no ${lacks}, and ${found === void 0 ? `no ${name} is` : `${name} ${found} is`} installed.`;
}
function installedVersion(name) {
	for (const place of [import.meta.url, join(process.cwd(), "package.json")]) for (const folder of createRequire(place).resolve.paths(name) ?? []) {
		const version = versionIn(join(folder, name, "package.json"));
		if (version !== void 0) return version;
	}
}
function versionIn(file) {
	try {
		return JSON.parse(readFileSync(file, "utf8")).version;
	} catch {
		return;
	}
}
// src/system/live/ioredis-client.ts
var IoRedisClient = class extends IoRedisAdapter {
	constructor(client, options = {}) {
		if (typeof client.call !== "function") throw wrongPackage({
			name: "ioredis",
			from: "5.0.0",
			by: "IoRedisClient",
			lacks: "call()"
		});
		super(client, options);
	}
};
// src/system/live/redis-connection.ts
const QUIT_MS = 1e3;
function connectRedis(address, warn) {
	const servers = redisAddresses(address);
	const where = addressText(servers);
	const client = newClient(servers);
	let isAway = false;
	client.on("error", (error) => {
		if (!isAway) warn(`at ${where} ${reasonOf(error)}; this node waits for it.`);
		isAway = true;
	});
	client.on("ready", () => isAway = false);
	const refusals = new Set();
	const onRefusal = (command, error) => {
		const [kind = ""] = error.message.split(" ");
		if (error.name !== "ReplyError" || kind === "NOSCRIPT" || refusals.has(kind)) return;
		refusals.add(kind);
		warn(`at ${where} refuses ${command.toUpperCase()}: ${error.message}`);
	};
	return {
		client: watched(client, onRefusal),
		close: () => close(client)
	};
}
function watched(client, onFailure) {
	return {
		get status() {
			return client.status;
		},
		...client.options && { options: client.options },
		call: async (command, ...args) => {
			try {
				return await client.call(command, ...args);
			} catch (error) {
				onFailure(command, error);
				throw error;
			}
		}
	};
}
function reasonOf(error) {
	const [word = ""] = error.message.split(" ");
	if ([
		"NOAUTH",
		"WRONGPASS",
		"NOPERM"
	].includes(word)) return `does not accept this user and password (${word})`;
	return `cannot be reached (${error.code ?? error.message})`;
}
function newClient(servers) {
	const { Redis, Cluster } = ioredis();
	const [first, ...others] = servers;
	if (others.length === 0) return new Redis({
		...first,
		...LOCK_REDIS_OPTIONS
	});
	const { username, password, tls } = first;
	return new Cluster(servers.map(({ host, port }) => ({
		host,
		port
	})), {
		enableOfflineQueue: false,
		clusterRetryStrategy: LOCK_REDIS_OPTIONS.retryStrategy,
		redisOptions: {
			...LOCK_REDIS_OPTIONS,
			username,
			password,
			tls
		}
	});
}
function ioredis() {
	try {
		return createRequire(import.meta.url)("ioredis");
	} catch (error) {
		if (error.code !== "MODULE_NOT_FOUND") throw error;
		throw new FaultlineError("LIVE_PACKAGE", "Missing package ioredis, which connects to Redis. Run: npm install ioredis", { package: "ioredis" }, { cause: error });
	}
}
async function close(client) {
	const ended = async () => {
		for (let round = 0; round < 2; round++) await client.call("PING");
		await client.quit();
	};
	let timeout;
	const late = new Promise((resolve) => timeout = setTimeout(resolve, QUIT_MS));
	await Promise.race([ended().catch(() => void 0), late]);
	clearTimeout(timeout);
	client.disconnect();
}
const EXPECTED = "redis://user:password@host:port/database, rediss:// for TLS, or host:port";
const BETWEEN = /\s*,\s*(?=rediss?:\/\/|[^@]*$)/i;
function redisAddresses(given) {
	const addresses = (typeof given === "string" ? [given] : given).flatMap((text) => text.trim().split(BETWEEN)).map(addressOf);
	if (addresses.length === 0) throw refusal$5("");
	return addresses;
}
function addressText(addresses) {
	return addresses.map(({ host, port }) => `${host.includes(":") ? `[${host}]` : host}:${String(port)}`).join(", ");
}
function addressOf(text) {
	const [, scheme = "redis", username = "", password = "", place = ""] = /^(?:(rediss?):\/\/)?(?:([^:]*)(?::(.*))?@)?([^@]+)$/is.exec(text) ?? [];
	const url = URL.canParse(`redis://${place}`) ? new URL(`redis://${place}`) : void 0;
	const database = /^\/?(\d{0,4})$/.exec(url?.pathname ?? "-")?.[1];
	url?.searchParams.delete("family");
	if (url === void 0 || url.hostname === "" || database === void 0 || url.search !== "" || url.hash !== "") throw refusal$5(text);
	return {
		host: url.hostname.replace(/^\[(.*)\]$/, "$1"),
		port: url.port === "" ? 6379 : Number(url.port),
		db: Number(database),
		...username === "" ? {} : { username: decoded(username) },
		...password === "" ? {} : { password: decoded(password) },
		...scheme.toLowerCase() === "rediss" ? { tls: {} } : {}
	};
}
function decoded(text) {
	try {
		return decodeURIComponent(text);
	} catch {
		return text;
	}
}
function refusal$5(text) {
	const got = text.replace(/^(.*?:\/\/)?.*@/s, "$1…@");
	return new FaultlineError("REDIS_ADDRESS", `Invalid address "${got}" of a Redis server; expected ${EXPECTED}.`, { got });
}
// src/system/live/redis-isolation.ts
const ISOLATE = `
if tonumber(ARGV[2]) < tonumber(redis.call("HGET", KEYS[1], "epoch") or "0") then
  return 0
end
redis.call("HSET", KEYS[1], "epoch", ARGV[2], "host:" .. ARGV[1], ARGV[2])
return 1
`;
const RELEASE$1 = `
if redis.call("HGET", KEYS[1], "host:" .. ARGV[1]) == ARGV[2] then
  return redis.call("HDEL", KEYS[1], "host:" .. ARGV[1])
end
return 0
`;
const ORDER = `
return redis.call("HGET", KEYS[1], "host:" .. ARGV[1])
`;
var RedisIsolation = class {
	#redis;
	#switch;
	#key;
	constructor(options) {
		this.#redis = options.redis;
		this.#switch = options.hostSwitch;
		this.#key = options.key;
	}
	async isolate(host, epoch) {
		if (await this.#redis.eval(ISOLATE, [this.#key], [host, String(epoch)]) !== 1) return { isConfirmed: false };
		await this.#switch.cut(host);
		return { isConfirmed: true };
	}
	async release(host) {
		if (this.#switch.restore === void 0) return;
		const order = await this.#redis.eval(ORDER, [this.#key], [host]);
		if (typeof order !== "string") return;
		await this.#switch.restore(host);
		if (await this.#redis.eval(RELEASE$1, [this.#key], [host, order]) !== 1) await this.#switch.cut(host);
	}
};
// src/system/live/live-services.ts
const NODE = /^tcp:\/\/([^/]+)\/?$/;
function nodesAmong(services) {
	const addresses = {};
	for (const [name, service] of Object.entries(services)) {
		const address = typeof service === "string" ? NODE.exec(service)?.[1] : void 0;
		if (address !== void 0) addresses[name] = address;
	}
	return addresses;
}
var LiveServices = class {
	#services;
	#log;
	#connections = new Map();
	#closes = [];
	constructor(options) {
		this.#services = options.services;
		this.#log = options.log;
	}
	redis(name, options = {}) {
		const service = this.#find(name, "a Redis", `"redis://127.0.0.1:6379"`);
		if (isNode(service)) return void 0;
		if (typeof service === "string" || isList$1(service)) return new IoRedisClient((this.#connections.get(name) ?? this.#connect(name, service)).client, options);
		if ("call" in service) return new IoRedisClient(service, options);
		if ("eval" in service) return service;
		throw this.#wrong(name, "a Redis", `"redis://127.0.0.1:6379"`);
	}
	ofd(name, options = {}) {
		const service = this.#find(name, "an OFD", `"https://ofd.example"`);
		if (isNode(service)) return void 0;
		if (typeof service === "string") {
			const client = new HttpOfdClient({
				url: /^https?:\/\//i.test(service) ? service : `http://${service}`,
				...options
			});
			this.#closes.push(() => client.close());
			return client;
		}
		if ("register" in service) return service;
		throw this.#wrong(name, "an OFD", `"https://ofd.example"`);
	}
	isolation(name) {
		const example = "{ redis: \"redis1\", cut: (host) => …, restore: (host) => … }";
		const service = this.#find(name, "an isolation device", example);
		if (isNode(service)) return void 0;
		if (typeof service === "object" && "isolate" in service) return this.#guarded(service);
		if (typeof service !== "object" || !("cut" in service)) throw this.#wrong(name, "an isolation device", example);
		const redis = this.redis(service.redis);
		if (redis === void 0) throw this.#wrong(service.redis, "a Redis", `"redis://127.0.0.1:6379"`);
		return this.#guarded(new RedisIsolation({
			redis,
			hostSwitch: service,
			key: service.key ?? "isolation"
		}));
	}
	async close() {
		for (const close of this.#closes) close();
		await Promise.all([...this.#connections.values()].map((connection) => connection.close()));
	}
	#connect(name, address) {
		const connection = connectRedis(address, (what) => this.#log("warning", `The Redis "${name}" ${what}`, { name }));
		this.#connections.set(name, connection);
		return connection;
	}
	#guarded(device) {
		let last = "";
		const failed = (host, error) => {
			const text = `The isolation device failed for ${host}: ${error instanceof Error ? error.message : String(error)}`;
			if (text !== last) this.#log("error", text, { host });
			last = text;
		};
		let isReleasing = false;
		return {
			isolate: async (host, epoch) => {
				try {
					return await device.isolate(host, epoch);
				} catch (error) {
					failed(host, error);
					return { isConfirmed: false };
				}
			},
			release: async (host, epoch) => {
				if (isReleasing) return;
				isReleasing = true;
				try {
					await device.release?.(host, epoch);
				} catch (error) {
					failed(host, error);
				} finally {
					isReleasing = false;
				}
			}
		};
	}
	#find(name, what, example) {
		const service = this.#services[name];
		if (service !== void 0) return service;
		throw serviceError(name, `Missing service "${name}", which must be ${what}`, example);
	}
	#wrong(name, what, example) {
		return serviceError(name, `Invalid service "${name}", which must be ${what}`, example);
	}
};
function serviceError(name, what, example) {
	return new FaultlineError("LIVE_CONFIG", `${what}; expected runLive({ services: { ${/^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name)}: ${example} } }).`, { name });
}
function isNode(service) {
	return typeof service === "string" && NODE.test(service);
}
function isList$1(service) {
	return Array.isArray(service);
}
function exitCodeOf(error) {
	if (hasCode(error, "PROCESS_EXIT")) return error.exitCode;
	return isFailStop(error) ? 75 : 70;
}
function isFailStop(error) {
	return error instanceof FailStopError || hasCode(error, "FAIL_STOP");
}
function endText(node, error) {
	const code = exitCodeOf(error);
	const who = `Node ${node.id} (${node.program})`;
	if (hasCode(error, "PROCESS_EXIT")) return `${who} ended itself with exit code ${String(code)}.`;
	return `${who} ${isFailStop(error) ? `stopped itself, as it was not safe to go on; it may be started again, and checks its data first. Exit code ${String(code)}` : `ends because of an error that its program did not catch. Exit code ${String(code)}`}.\n${mappedStack(error)}`;
}
function hasCode(error, code) {
	return error instanceof Error && error.code === code;
}
const PLACE = /((?:file:\/\/|\/|[A-Za-z]:[\\/])[^()]*?):(\d+):(\d+)(\)?)$/;
const MAP = /^\/\/[#@] ?sourceMappingURL=(\S+)\s*$/gm;
const CAUSES_MAX = 5;
function mappedStack(error) {
	const parts = [];
	let one = error;
	for (let i = 0; i < CAUSES_MAX && one instanceof Error; i++) {
		parts.push((one.stack ?? `${one.name}: ${one.message}`).split("\n").map(mappedLine).join("\n"));
		one = one.cause;
	}
	return parts.length === 0 ? String(error) : parts.join("\ncaused by ");
}
function mappedLine(line) {
	const [place, file = "", row, column, end = ""] = PLACE.exec(line) ?? [];
	if (place === void 0) return line;
	try {
		const found = mapOf(file.startsWith("file:") ? fileURLToPath(file) : file)?.findEntry(Number(row) - 1, Number(column) - 1);
		if (found === void 0 || !("originalSource" in found)) return line;
		const { originalSource, originalLine, originalColumn } = found;
		return `${line.slice(0, -place.length)}${originalSource}:${String(originalLine + 1)}:${String(originalColumn + 1)}${end}`;
	} catch {
		return line;
	}
}
function mapOf(path) {
	const url = [...readFileSync(path, "utf8").matchAll(MAP)].at(-1)?.[1];
	if (url === void 0) return void 0;
	const encoded = /^data:application\/json[^,]*;base64,(.*)$/.exec(url)?.[1];
	const file = encoded === void 0 ? resolve(dirname(path), decodeURIComponent(url)) : path;
	const text = encoded === void 0 ? readFileSync(file, "utf8") : Buffer.from(encoded, "base64").toString("utf8");
	const payload = JSON.parse(text);
	const { sourceRoot = "" } = payload;
	const sources = payload.sources.map((source) => source.startsWith("file:") ? fileURLToPath(source) : resolve(dirname(file), sourceRoot, source));
	return new SourceMap({
		...payload,
		sourceRoot: "",
		sources
	});
}
// src/system/live/process-watchdog.ts
const SCRIPT = `
const target = Number(process.argv[1]);
let timer;
let until = Infinity;
const look = () => {
  const leftMs = until - performance.now();
  // A timeout of Node.js holds at most 2^31 - 1 ms, and fires at once beyond.
  if (leftMs > 0) {
    timer = setTimeout(look, Math.min(leftMs, 2_147_483_647));
    return;
  }
  try {
    process.kill(target, "SIGKILL");
  } catch {}
  process.exit(0);
};
let rest = "";
process.stdin.setEncoding("utf8").on("data", (text) => {
  const words = (rest + text).split("\\n");
  rest = words.pop();
  if (words.length === 0) return;
  const timeoutMs = Number(words.at(-1));
  clearTimeout(timer);
  until = performance.now() + timeoutMs;
  if (timeoutMs > 0) look();
}).on("end", () => process.exit(0));
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => {});
process.stdout.write("ready");
`;
var ProcessWatchdog = class ProcessWatchdog {
	#pid;
	#child;
	#timeoutMs = 0;
	#isClosed = false;
	constructor(pid, child) {
		this.#pid = pid;
		this.#child = child;
		this.#keep(child);
	}
	static async start(options = {}) {
		const pid = options.pid ?? process.pid;
		return new ProcessWatchdog(pid, await startWatching(pid));
	}
	get watcherPid() {
		return this.#child.pid ?? 0;
	}
	arm(timeoutMs) {
		if (!Number.isSafeInteger(timeoutMs) || timeoutMs < 1) throw new FaultlineError("LIVE_WATCHDOG", "Invalid timeout of a watchdog; expected integer ms from 1.", { timeoutMs });
		this.#timeoutMs = timeoutMs;
		this.#say(timeoutMs);
	}
	feed() {
		if (this.#timeoutMs > 0) this.#say(this.#timeoutMs);
	}
	disarm() {
		this.#timeoutMs = 0;
		this.#say(0);
	}
	close() {
		this.#isClosed = true;
		return new Promise((resolve) => {
			if (this.#child.exitCode !== null || this.#child.signalCode !== null) {
				resolve();
				return;
			}
			this.#child.ref();
			this.#child.once("exit", () => {
				resolve();
			});
			this.#child.stdin?.end();
		});
	}
	#say(timeoutMs) {
		this.#child.stdin?.write(`${String(timeoutMs)}\n`);
	}
	#keep(child) {
		child.unref();
		for (const stream of [child.stdin, child.stdout]) stream.unref?.();
		child.once("exit", (code) => {
			if (!this.#isClosed && code !== 0) this.#replace();
		});
	}
	async #replace() {
		const child = await startWatching(this.#pid);
		this.#child = child;
		this.#keep(child);
		if (this.#isClosed) child.stdin?.end();
		else this.feed();
	}
};
async function startWatching(pid) {
	const child = spawn(process.execPath, [
		"-e",
		SCRIPT,
		String(pid)
	], {
		stdio: [
			"pipe",
			"pipe",
			"ignore"
		],
		env: {
			...process.env,
			NODE_OPTIONS: ""
		}
	});
	child.stdin.on("error", () => void 0);
	await new Promise((resolve, reject) => {
		const fail = (reason) => {
			reject(new FaultlineError("LIVE_WATCHDOG", `Cannot start the watchdog process: ${reason}.`, { pid }));
		};
		child.stdout.once("data", () => {
			resolve();
		});
		child.once("error", (error) => {
			fail(error.message);
		});
		child.once("exit", (code) => {
			fail(`it exited with code ${String(code)}`);
		});
	});
	return child;
}
var WatchdogOnDemand = class {
	#starting;
	#watchdog;
	#timeoutMs = 0;
	arm(timeoutMs) {
		this.#timeoutMs = timeoutMs;
		this.#watchdog?.arm(timeoutMs);
		this.#starting ??= this.#start();
	}
	feed() {
		this.#watchdog?.feed();
	}
	disarm() {
		this.#timeoutMs = 0;
		this.#watchdog?.disarm();
	}
	async close() {
		await this.#starting;
		await this.#watchdog?.close();
	}
	async #start() {
		this.#watchdog = await ProcessWatchdog.start();
		if (this.#timeoutMs > 0) this.#watchdog.arm(this.#timeoutMs);
	}
};
// src/system/live/stderr-log.ts
const stderrLog = (_level, message) => void process.stderr.write(`${message}\n`);
// src/system/defaults/system-random.ts
const TWO_32 = 4294967296;
var SystemRandom = class {
	uint32() {
		return randomInt$1(TWO_32);
	}
	integer(min, max) {
		if (!(Number.isSafeInteger(min) && Number.isSafeInteger(max) && min <= max && max - min < TWO_32)) throw new FaultlineError("RANDOM_RANGE", `integer(${String(min)}, ${String(max)}): expected safe integers, min ≤ max, less than 2^32 apart.`, {
			min,
			max
		});
		return min + randomInt$1(max - min + 1);
	}
};
function randomInt$1(limit) {
	return process.getBuiltinModule("node:crypto").randomInt(limit);
}
// src/system/ports/log.ts
const silentLog = () => void 0;
// src/system/live/frames.ts
const FRAME_BYTES_MAX$1 = 16777216;
const HEAD_BYTES = 8;
var FrameError = class extends FaultlineError {
	constructor(code, message, options) {
		super(code, message, {}, options);
	}
};
function encodeFrame(json) {
	const length = Buffer.byteLength(json, "utf8");
	const frame = Buffer.allocUnsafe(HEAD_BYTES + length);
	frame.write(json, HEAD_BYTES, "utf8");
	frame.writeUInt32BE(length, 0);
	frame.writeUInt32BE(crc32(frame.subarray(HEAD_BYTES)), 4);
	return frame;
}
var FrameReader = class {
	#lengthMax;
	#chunks = [];
	#size = 0;
	constructor(lengthMax = FRAME_BYTES_MAX$1) {
		this.#lengthMax = lengthMax;
	}
	get isInFrame() {
		return this.#size > 0;
	}
	*push(chunk) {
		this.#chunks.push(chunk);
		this.#size += chunk.length;
		for (;;) {
			const head = this.#peek(HEAD_BYTES);
			if (head === void 0) return;
			const length = head.readUInt32BE(0);
			if (length > this.#lengthMax) throw new FrameError("FRAME_LENGTH", `A frame says it has ${String(length)} bytes; the limit is ${String(this.#lengthMax)}.`);
			const frame = this.#peek(HEAD_BYTES + length);
			if (frame === void 0) return;
			this.#drop(HEAD_BYTES + length);
			yield decode(frame.subarray(HEAD_BYTES, HEAD_BYTES + length), frame.readUInt32BE(4));
		}
	}
	#peek(length) {
		if (this.#size < length) return void 0;
		const first = this.#chunks[0];
		if (first.length >= length) return first;
		const joined = Buffer.concat(this.#chunks, this.#size);
		this.#chunks = [joined];
		return joined;
	}
	#drop(length) {
		const rest = this.#chunks[0].subarray(length);
		if (rest.length === 0) this.#chunks.shift();
		else this.#chunks[0] = rest;
		this.#size -= length;
	}
};
const utf8 = new TextDecoder("utf-8", {
	fatal: true,
	ignoreBOM: true
});
function decode(payload, checksum) {
	if (crc32(payload) !== checksum) throw new FrameError("FRAME_CHECKSUM", "A frame's checksum does not fit its bytes.");
	try {
		return JSON.parse(utf8.decode(payload));
	} catch (error) {
		throw new FrameError("FRAME_TEXT", "A frame's checksum fits, but its bytes are not JSON in UTF-8.", { cause: error });
	}
}
const LEVELS_MAX = 64;
function encodePlain(value) {
	checkPlain(value, "", 0);
	return JSON.stringify(value);
}
function checkPlain(value, path, depth) {
	switch (typeof value) {
		case "string":
		case "boolean": return;
		case "number":
			if (Number.isFinite(value)) return;
			break;
		case "object":
			if (value === null) return;
			if (depth >= LEVELS_MAX) throw notPlain(path, `more than ${String(LEVELS_MAX)} levels deep`);
			if (Array.isArray(value)) {
				for (let i = 0; i < value.length; i++) checkPlain(value[i], `${path}[${String(i)}]`, depth + 1);
				return;
			}
			if (isRecord(value)) {
				for (const key of Object.keys(value)) checkPlain(value[key], `${path}.${key}`, depth + 1);
				return;
			}
	}
	throw notPlain(path, describe(value));
}
function notPlain(path, what) {
	return new FaultlineError("MESSAGE_NOT_PLAIN", `message${path} is ${what}; expected text, a finite number, a boolean, null, a list or an object of these.`, { path });
}
function isRecord(value) {
	const prototype = Object.getPrototypeOf(value);
	return prototype === Object.prototype || prototype === null;
}
function describe(value) {
	if (typeof value === "object" && value !== null) return `an instance of ${value.constructor.name}`;
	return typeof value === "number" || value === void 0 ? String(value) : `a ${typeof value}`;
}
// src/system/live/tcp-limits.ts
const TCP_LIMITS = {
	frameBytesMax: FRAME_BYTES_MAX$1,
	bufferBytesMax: 33554432,
	queueMax: 256,
	queueMsMax: 1e3,
	handshakeMs: 2e3,
	answerMs: 2e3,
	stallMs: 1e4,
	backoffMsMin: 20,
	backoffMsMax: 500
};
var TcpDeadline = class {
	#onPassed;
	#timer;
	constructor(onPassed) {
		this.#onPassed = onPassed;
	}
	get isSet() {
		return this.#timer !== void 0;
	}
	set(ms) {
		this.clear();
		const timer = setTimeout(() => {
			setImmediate(() => {
				if (this.#timer !== timer) return;
				this.#timer = void 0;
				this.#onPassed();
			});
		}, timeoutMsOf(ms));
		this.#timer = timer;
	}
	clear() {
		clearTimeout(this.#timer);
		this.#timer = void 0;
	}
};
// src/system/live/tcp-socket.ts
const ACKNOWLEDGE_MS = 100;
function isAcknowledgement(value) {
	return typeof value?.read === "number" && !isMessage(value);
}
function isHello(value) {
	const hello = value;
	return typeof hello === "object" && hello?.faultline === 1 && typeof hello.from === "string" && typeof hello.to === "string";
}
function isOfCluster(hello, cluster) {
	return cluster === void 0 || hello.cluster === void 0 || hello.cluster === cluster;
}
function isMessage(value) {
	return typeof value === "object" && value !== null && !Array.isArray(value) && typeof value.type === "string";
}
var TcpSocket = class {
	#socket;
	#limits;
	#counters;
	#reader;
	#deadline;
	#isGreeted = false;
	#isReplaced = false;
	#isAcknowledged = false;
	#frameBytesMax;
	#bytesSent = 0;
	#messagesEnd = 0;
	#bytesAcknowledged = 0;
	#bytesRead = 0;
	#acknowledging;
	constructor(options) {
		this.#socket = options.socket;
		this.#limits = options.limits;
		this.#counters = options.counters;
		this.#frameBytesMax = options.limits.frameBytesMax;
		this.#reader = new FrameReader(options.limits.frameBytesMax);
		const { socket } = options;
		socket.setNoDelay(true);
		socket.setKeepAlive(true, 1e4);
		socket.on("data", (chunk) => this.#onData(chunk, options));
		this.#deadline = new TcpDeadline(() => {
			if (this.#isAcknowledged && !this.#isReplaced) this.#counters.unanswered++;
			socket.destroy();
		});
		socket.on("error", () => void 0);
		socket.on("close", () => {
			this.#deadline.clear();
			clearTimeout(this.#acknowledging);
			options.onClose();
		});
		this.#deadline.set(options.limits.handshakeMs);
	}
	get frameBytesMax() {
		return this.#frameBytesMax;
	}
	greet({ from, to, cluster }) {
		const hello = {
			faultline: 1,
			from,
			to,
			acknowledges: true,
			frameBytesMax: this.#limits.frameBytesMax,
			...cluster === void 0 ? {} : { cluster }
		};
		this.#put(encodeFrame(JSON.stringify(hello)));
	}
	write(frame) {
		if (frame.length > this.#frameBytesMax) {
			this.#counters.droppedTooLong++;
			return;
		}
		if (this.#socket.destroyed || this.#socket.writableLength + frame.length > this.#limits.bufferBytesMax) {
			this.#counters.droppedQueueFull++;
			return;
		}
		this.#counters.sent++;
		this.#put(frame, this.#isAcknowledged ? void 0 : this.#onFlushed);
		this.#messagesEnd = this.#bytesSent;
		if (this.#deadline.isSet) return;
		if (this.#isAcknowledged) this.#deadline.set(this.#limits.answerMs);
		else if (this.#socket.writableLength > 0) this.#deadline.set(this.#limits.stallMs);
	}
	#onFlushed = () => {
		if (this.#socket.writableLength === 0) this.#expectNothing();
	};
	replace() {
		this.#isReplaced = true;
		this.#deadline.set(this.#limits.handshakeMs);
	}
	destroy() {
		this.#socket.destroy();
	}
	#put(frame, onFlushed) {
		this.#bytesSent += frame.length;
		this.#socket.write(frame, onFlushed);
	}
	#onData(chunk, options) {
		this.#bytesRead += chunk.length;
		if (this.#isReplaced) this.#deadline.set(this.#limits.handshakeMs);
		let isOwed = false;
		try {
			for (const value of this.#reader.push(chunk)) {
				if (this.#socket.destroyed) return;
				if (!this.#isGreeted) {
					if (!isHello(value)) return this.#refuse();
					this.#isGreeted = true;
					this.#isAcknowledged = value.acknowledges === true;
					this.#frameBytesMax = Math.min(this.#frameBytesMax, value.frameBytesMax ?? Infinity);
					this.#expectNothing();
					if (!options.onHello(value)) return this.#refuse();
				} else if (this.#isAcknowledged && isAcknowledgement(value)) this.#onAcknowledged(value.read);
				else {
					if (!isMessage(value)) return this.#refuse();
					isOwed = true;
					options.onMessage(value);
				}
			}
		} catch {
			return this.#refuse();
		}
		if (isOwed || this.#reader.isInFrame) this.#acknowledgeSoon();
	}
	#acknowledgeSoon() {
		if (!this.#isAcknowledged) return;
		this.#acknowledging ??= setTimeout(() => {
			this.#acknowledging = void 0;
			if (!this.#socket.destroyed) this.#put(encodeFrame(JSON.stringify({ read: this.#bytesRead })));
		}, ACKNOWLEDGE_MS);
	}
	#onAcknowledged(read) {
		if (read >= this.#messagesEnd) this.#expectNothing();
		else if (read > this.#bytesAcknowledged) this.#deadline.set(this.#limits.answerMs);
		this.#bytesAcknowledged = read;
	}
	#refuse() {
		this.#counters.refused++;
		this.#socket.destroy();
	}
	#expectNothing() {
		if (!this.#isReplaced) this.#deadline.clear();
	}
};
// src/system/live/tcp-link.ts
var TcpLink = class {
	#options;
	#address;
	#socket;
	#isOpen = false;
	#isClosed = false;
	#isStranger = false;
	#queue = [];
	#queuedBytes = 0;
	#failures = 0;
	#retry;
	constructor(options) {
		this.#options = options;
		this.#address = options.address;
	}
	get frameBytesMax() {
		return this.#socket?.frameBytesMax ?? this.#options.limits.frameBytesMax;
	}
	moveTo(address) {
		if (address.host === this.#address.host && address.port === this.#address.port) return;
		this.#address = address;
		this.#failures = 0;
		this.#socket?.destroy();
	}
	send(frame) {
		if (this.#isClosed) return;
		if (this.#isOpen && this.#socket !== void 0) {
			this.#socket.write(frame);
			return;
		}
		this.#queue.push({
			frame,
			at: performance.now()
		});
		this.#queuedBytes += frame.length;
		const { limits, counters } = this.#options;
		while (this.#queue.length > limits.queueMax || this.#queuedBytes > limits.bufferBytesMax) {
			this.#queuedBytes -= this.#queue.shift()?.frame.length ?? 0;
			counters.droppedQueueFull++;
		}
		if (this.#socket === void 0 && this.#retry === void 0) this.#dial();
	}
	close() {
		this.#isClosed = true;
		this.#queue = [];
		this.#queuedBytes = 0;
		clearTimeout(this.#retry);
		this.#retry = void 0;
		this.#socket?.destroy();
	}
	#dial() {
		const { own, cluster, peer, limits, counters, lookup, onMessage } = this.#options;
		const socket = new TcpSocket({
			socket: connect({
				...this.#address,
				lookup
			}),
			limits,
			counters,
			onMessage,
			onHello: (hello) => {
				if (hello.from !== peer || hello.to !== own || !isOfCluster(hello, cluster)) {
					this.#onStranger(hello);
					return false;
				}
				this.#isStranger = false;
				this.#onOpen();
				return true;
			},
			onClose: () => this.#onClose()
		});
		this.#socket = socket;
		socket.greet({
			from: own,
			to: peer,
			cluster
		});
	}
	#onStranger(hello) {
		if (this.#isStranger) return;
		this.#isStranger = true;
		const { host, port } = this.#address;
		const { peer, cluster } = this.#options;
		const got = nameOf(hello.from, hello.cluster);
		const expected = nameOf(peer, cluster);
		const facts = {
			host,
			port,
			got,
			expected
		};
		this.#options.log("warning", `${got} answers at ${host}:${String(port)}; expected ${expected}`, facts);
	}
	#onOpen() {
		this.#isOpen = true;
		this.#failures = 0;
		this.#dropOld();
		const waiting = this.#queue;
		this.#queue = [];
		this.#queuedBytes = 0;
		for (const { frame } of waiting) this.#socket?.write(frame);
	}
	#onClose() {
		const wasOpen = this.#isOpen;
		this.#socket = void 0;
		this.#isOpen = false;
		if (this.#isClosed) return;
		this.#dropOld();
		const { backoffMsMin, backoffMsMax } = this.#options.limits;
		const pauseMs = Math.min(backoffMsMin * (1 << Math.min(this.#failures, 16)), backoffMsMax);
		if (!wasOpen) this.#failures++;
		this.#retry = setTimeout(() => this.#onRetry(), pauseMs - randomInt((pauseMs >> 1) + 1));
	}
	#onRetry() {
		this.#retry = void 0;
		this.#dropOld();
		if (this.#queue.length > 0) this.#dial();
	}
	#dropOld() {
		const oldest = performance.now() - this.#options.limits.queueMsMax;
		const kept = this.#queue.filter(({ at }) => at >= oldest);
		this.#options.counters.droppedAway += this.#queue.length - kept.length;
		this.#queue = kept;
		this.#queuedBytes = kept.reduce((sum, { frame }) => sum + frame.length, 0);
	}
};
function nameOf(node, cluster) {
	return cluster === void 0 ? node : `${node} of cluster "${cluster}"`;
}
// src/system/live/tcp-names.ts
const LOOKUPS_MAX = 2;
const PATIENCE_MS = 500;
var TcpNames = class {
	#find;
	#names = new Map();
	#underWay = 0;
	constructor(find = lookup) {
		this.#find = find;
	}
	lookup = (hostname, options, callback) => {
		const name = this.#names.get(hostname) ?? {
			options,
			waiting: [],
			isUnderWay: false
		};
		this.#names.set(hostname, name);
		name.waiting.push(callback);
		this.#next();
		if (name.known === void 0) return;
		setTimeout(() => {
			if (name.waiting.includes(callback) && name.known !== void 0) answer(name, name.known);
		}, PATIENCE_MS).unref();
	};
	#next() {
		for (const [hostname, name] of this.#names) {
			if (this.#underWay >= LOOKUPS_MAX) return;
			if (name.isUnderWay || name.waiting.length === 0) continue;
			name.isUnderWay = true;
			this.#underWay++;
			this.#names.delete(hostname);
			this.#names.set(hostname, name);
			this.#find(hostname, name.options, (...found) => {
				name.isUnderWay = false;
				this.#underWay--;
				if (found[0] === null) name.known = found;
				answer(name, name.known ?? found);
				this.#next();
			});
		}
	}
};
function answer(name, found) {
	const { waiting } = name;
	name.waiting = [];
	for (const callback of waiting) callback(...found);
}
// src/system/live/tcp-transport.ts
var TcpTransport = class TcpTransport {
	id;
	#cluster;
	#limits;
	#counters = {
		sent: 0,
		delivered: 0,
		droppedAway: 0,
		droppedQueueFull: 0,
		droppedUnknown: 0,
		droppedTooLong: 0,
		refused: 0,
		unanswered: 0
	};
	#log;
	#names;
	#server;
	#links = new Map();
	#accepted = new Set();
	#callers = new Map();
	#tooLong = new Set();
	#handlers = [];
	#address = "";
	#isClosed = false;
	constructor(options) {
		this.id = options.id;
		this.#cluster = options.cluster;
		this.#limits = {
			...TCP_LIMITS,
			...options.limits
		};
		this.#log = options.log ?? silentLog;
		this.#names = new TcpNames(options.lookup);
		this.#server = createServer$1((socket) => this.#onConnection(socket));
		for (const [peer, address] of Object.entries(options.peers ?? {})) this.setAddress(nodeId(peer), address);
	}
	static async listen(options) {
		const transport = new TcpTransport(options);
		const { host, port } = parseAddress(options.listen);
		await new Promise((resolve, reject) => {
			transport.#server.once("error", (error) => {
				reject(new FaultlineError("TRANSPORT_LISTEN", `Node ${options.id} cannot listen on ${options.listen}.`, { listen: options.listen }, { cause: error }));
			});
			transport.#server.listen({
				host,
				port
			}, resolve);
		});
		const place = transport.#server.address();
		transport.#address = `${isIPv6(place.address) ? `[${place.address}]` : place.address}:${String(place.port)}`;
		transport.#server.on("error", () => void 0);
		return transport;
	}
	get address() {
		return this.#address;
	}
	get messageBytesMax() {
		return this.#limits.frameBytesMax;
	}
	get counters() {
		return this.#counters;
	}
	setAddress(peer, address) {
		const place = parseAddress(address);
		const known = this.#links.get(peer);
		if (known !== void 0) {
			known.moveTo(place);
			return;
		}
		const link = new TcpLink({
			own: this.id,
			cluster: this.#cluster,
			peer,
			address: place,
			limits: this.#limits,
			counters: this.#counters,
			lookup: this.#names.lookup,
			log: this.#log,
			onMessage: (message) => this.#deliver(peer, message)
		});
		this.#links.set(peer, link);
	}
	send(to, message) {
		const json = encodePlain(message);
		if (this.#isClosed) return;
		if (to === this.id) {
			this.#counters.sent++;
			this.#deliver(to, JSON.parse(json));
			return;
		}
		const way = this.#links.get(to) ?? this.#callers.get(to);
		if (way === void 0) {
			this.#counters.droppedUnknown++;
			return;
		}
		const frame = encodeFrame(json);
		const bytesMax = way.frameBytesMax;
		if (frame.length > bytesMax) this.#dropTooLong({
			to,
			type: message.type,
			bytes: frame.length,
			bytesMax
		});
		else if (way instanceof TcpLink) way.send(frame);
		else way.write(frame);
	}
	#dropTooLong(facts) {
		const { to, type, bytes, bytesMax } = facts;
		this.#counters.droppedTooLong++;
		if (this.#tooLong.has(`${to} ${type}`)) return;
		this.#tooLong.add(`${to} ${type}`);
		const problem = `A message ${type} of ${bytes} bytes is too large for ${to}, and was dropped; the limit is ${bytesMax}.`;
		this.#log("error", `${problem} Raise limits.frameBytesMax on all nodes, or empty the folders of ${to}.`, facts);
	}
	subscribe(handler) {
		const entry = { handler };
		this.#handlers = [...this.#handlers, entry];
		return () => {
			this.#handlers = this.#handlers.filter((other) => other !== entry);
		};
	}
	async close() {
		if (this.#isClosed) return;
		this.#isClosed = true;
		for (const link of this.#links.values()) link.close();
		for (const socket of this.#accepted) socket.destroy();
		await new Promise((resolve) => this.#server.close(() => resolve()));
	}
	#deliver(from, message) {
		setImmediate(() => {
			if (this.#isClosed) return;
			this.#counters.delivered++;
			for (const { handler } of this.#handlers) handler(from, message);
		});
	}
	#onConnection(raw) {
		let from;
		const socket = new TcpSocket({
			socket: raw,
			limits: this.#limits,
			counters: this.#counters,
			onHello: (hello) => {
				socket.greet({
					from: this.id,
					to: hello.from,
					cluster: this.#cluster
				});
				if (hello.to !== this.id || hello.from === this.id || !isOfCluster(hello, this.#cluster)) return false;
				from = nodeId(hello.from);
				this.#callers.get(from)?.replace();
				this.#callers.set(from, socket);
				return true;
			},
			onMessage: (message) => this.#deliver(from, message),
			onClose: () => {
				this.#accepted.delete(socket);
				if (from !== void 0 && this.#callers.get(from) === socket) this.#callers.delete(from);
			}
		});
		this.#accepted.add(socket);
	}
};
function parseAddress(text) {
	const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+)):(\d{1,5})$/.exec(text);
	const host = match?.[1] ?? match?.[2];
	const port = Number(match?.[3]);
	if (host === void 0 || port > 65535) throw new FaultlineError("TRANSPORT_ADDRESS", `Invalid address "${text}"; expected host:port, such as 127.0.0.1:7001.`, { got: text });
	return {
		host,
		port
	};
}
// src/system/live/run-live.ts
const NODE_ID = /^[a-z][a-z0-9-]{0,31}$/;
async function runLive(options) {
	const id = checkId(options.id);
	const others = Object.keys(options.peers).filter((peer) => peer !== id);
	const peers = others.map(checkId).sort((a, b) => a < b ? -1 : 1);
	const listen = options.listen ?? options.peers[id];
	if (listen === void 0) throw new FaultlineError("LIVE_CONFIG", `Missing address of node ${id}; expected "listen", or an entry for the node in "peers".`, { id });
	const giveBack = takeDataDir(options.dataDir, id);
	try {
		return await start$1(options, {
			id,
			peers,
			others,
			listen,
			giveBack
		});
	} catch (error) {
		giveBack();
		throw error;
	}
}
async function start$1(options, place) {
	const { id, peers, others, listen, giveBack } = place;
	const incarnation = await nextIncarnation(options.dataDir);
	const disk = await FsDisk.open(join(options.dataDir, "files"));
	const { program, services: named = {}, log = stderrLog } = options;
	const addresses = Object.fromEntries(others.map((peer) => [peer, options.peers[peer]]));
	const transport = await TcpTransport.listen({
		id,
		listen,
		peers: {
			...nodesAmong(named),
			...addresses
		},
		log,
		...options.cluster === void 0 ? {} : { cluster: options.cluster },
		...options.limits && { limits: options.limits }
	});
	const dataFolder = fsDataFolder(options.dataDir);
	writeFileSync(join(options.dataDir, ADDRESS_FILE), `${transport.address}\n`);
	const clock = new SystemClock();
	const timers = new SystemTimers();
	const observer = options.observer?.({
		id,
		incarnation,
		clock
	}) ?? silentObserver;
	const watchdog = options.watchdog === true ? await ProcessWatchdog.start() : new WatchdogOnDemand();
	const services = new LiveServices({
		services: named,
		log
	});
	const env = {
		id,
		incarnation,
		peers,
		clock,
		timers,
		transport,
		disk,
		observer,
		services,
		log,
		dataFolder,
		random: new SystemRandom(),
		...options.watchdog === false ? {} : { watchdog }
	};
	let running;
	let isEnding = false;
	const release = async () => {
		timers.close();
		await services.close();
		await transport.close();
		await disk.close();
		await watchdog.close();
		dataFolder.remove(ADDRESS_FILE);
		giveBack();
		process.off("uncaughtException", onUncaught);
	};
	const onUncaught = (error, origin) => {
		if (isEnding) return;
		const code = exitCodeOf(error);
		if (code === 70 && running?.caught?.(error, origin === "unhandledRejection") === true) return;
		isEnding = true;
		timers.close();
		transport.close();
		if (code !== 0) log("critical", endText({
			id,
			program: program.name
		}, error), {
			id,
			code
		});
		options.onExit?.({
			code,
			error
		});
		(options.exit ?? process.exit)(code);
	};
	process.on("uncaughtException", onUncaught);
	try {
		running = program.start(env, options.config ?? {});
	} catch (error) {
		if (isRefusal(error)) {
			await release();
			throw error;
		}
		onUncaught(error);
	}
	return {
		env,
		address: transport.address,
		stop: async () => {
			if (!isEnding) running?.stop?.();
			isEnding = true;
			await release();
		}
	};
}
function isRefusal(error) {
	return error instanceof FaultlineError && /_(CONFIG|ADDRESS|PACKAGE|VERSION)$/.test(error.code);
}
function checkId(id) {
	if (!NODE_ID.test(id)) throw new FaultlineError("LIVE_CONFIG", `Invalid node name "${id}"; expected ${NODE_ID.source}.`, { got: id });
	return nodeId(id);
}
// src/system/programs/sql-node/refusals.ts
var CopyRefusedError = class extends FailStopError {
	constructor(reason, path) {
		super(reason, { path });
	}
};
const RESTORE = "stop all nodes, run `faultline restore FILE` on one of them, and start them.";
const CHOOSE_COPY = `Make a backup on each node with \`faultline backup\`. To choose one, ${RESTORE}`;
function describeDispute(nodes) {
	return `The copies of ${nodes.join(" and ")} differ at the same position, and no majority of the copies agrees. Nothing was replaced, and writes are refused. Start any node that is down, so that its copy can decide. Otherwise you must choose. ${CHOOSE_COPY}`;
}
const DIVERGENCE_CAUSES = "Check that nothing but `write` changes the rows, and that all nodes have the same engine and functions.";
const WAYS_OUT = `To take the cluster's data, move the file away and start the node. To give all nodes this file, ${RESTORE}`;
function describeVerdict(verdict) {
	switch (verdict) {
		case "edited": return `Another program has changed it. ${WAYS_OUT}`;
		case "foreign": return `It is not of this cluster's history. ${WAYS_OUT}`;
		case "outdated": return `It is an older copy, and is brought up to date. To set the cluster back to it instead, ${RESTORE}`;
		case "suspect": return "Another program has opened it after a crash, so it is replaced by another node's copy or compared with it.";
	}
}
// src/system/programs/sql-node/origin.ts
const CONTENT = {
	nothing: 0,
	tables: 1,
	rows: 2
};
const EARLIER_RELEASE = {
	id: "",
	base: formatPosition(START),
	digest: "",
	content: CONTENT.nothing,
	foundedAtMs: 0,
	restoredAtMs: 0
};
function baseOf(origin) {
	return parsePosition(origin.base);
}
function admitsEarlierRelease({ digest, restoredAtMs }) {
	return digest === "" && restoredAtMs === 0;
}
function isRestoredOver(origin, restoredAtMs) {
	return restoredAtMs > origin.foundedAtMs;
}
function yieldsTo(own, other) {
	if (own.origin.id === other.origin.id) return false;
	if (isRestoredOver(own.origin, other.origin.restoredAtMs)) return true;
	if (isRestoredOver(other.origin, own.origin.restoredAtMs) || own.isWritten) return false;
	if (own.origin.content === CONTENT.rows && own.origin.digest !== other.origin.digest) return false;
	if (other.isWritten || other.origin.content > own.origin.content) return true;
	return other.origin.content === own.origin.content && other.origin.id < own.origin.id;
}
// src/system/programs/sql-node/seal.ts
const SEAL = "seal";
const REPLACING = "replacing\n";
const NO_LOG = `${"-".repeat(16)} ${"-".repeat(24)}`;
function formatSeal({ position, checksum, log }) {
	return `${formatPosition(position)} ${checksum}\n${log === void 0 ? NO_LOG : `${log.salt} ${log.checksum}`}\n`;
}
function readSeal(folder) {
	const text = folder.read("seal") ?? "";
	if (text.startsWith("replacing\n")) return "replacing";
	const [, position, checksum] = /^([\da-f]{16}\/[\da-f]{16}) ([\da-f]{24})\n/.exec(text) ?? [];
	if (position === void 0 || checksum === void 0) return void 0;
	const [, salt, base] = /\n([\da-f]{16}) ([\da-f]{24})\n/.exec(text) ?? [];
	const log = salt === void 0 || base === void 0 ? void 0 : {
		salt,
		checksum: base
	};
	return {
		position: parsePosition(position),
		checksum,
		log
	};
}
function checkSeal(file, seal, origin) {
	const { checksums, content, stored } = file;
	if (seal === "replacing") return "outdated";
	if (seal !== void 0 && seal.checksum === checksums.at(-1)) return "intact";
	if (stored === void 0 && content === CONTENT.nothing) return "outdated";
	if (stored !== void 0 && stored.origin !== "" && stored.origin !== origin) return "foreign";
	if (seal === void 0) return "unsealed";
	if (stored === void 0) return "foreign";
	const unsealed = Number(stored.position.txid - seal.position.txid);
	if (unsealed < 0) return "outdated";
	if (unsealed === 0) return "edited";
	const sealedAt = checksums.lastIndexOf(seal.checksum);
	if (sealedAt >= 0) return checksums.length - 1 - sealedAt <= unsealed ? "intact" : "edited";
	if (stored.origin === "" && unsealed > 1) return "unsealed";
	return "suspect";
}
// src/system/ports/port-answer.ts
function requireBoolean(call, answer) {
	if (typeof answer !== "boolean") throw wrongAnswer(call, "true or false", answer);
	return answer;
}
function isCertain(call, question) {
	try {
		return requireBoolean(call, question());
	} catch {
		return false;
	}
}
function requireNumber(call, answer) {
	if (typeof answer !== "number" || Number.isNaN(answer)) throw wrongAnswer(call, "a number", answer);
	return answer;
}
function requireRole(call, answer) {
	if (answer !== "primary" && answer !== "replica") throw wrongAnswer(call, "primary or replica", answer);
	return answer;
}
function wrongAnswer(call, expected, answer) {
	return new FaultlineError("PORT_ANSWER", `${call} returned ${isPromise(answer) ? "a promise" : String(answer)}; expected ${expected}.`, { call });
}
function isPromise(value) {
	if (typeof value !== "object" || value === null || !("then" in value)) return false;
	Promise.resolve(value).catch(() => void 0);
	return true;
}
// src/system/ports/database-errors.ts
var DatabaseError = class extends FaultlineError {};
var NotPrimaryError = class extends DatabaseError {
	primaryHostname;
	constructor(primaryHostname, facts = {}, options) {
		const where = primaryHostname === void 0 ? "No primary is known; try again later." : `It is ${primaryHostname}.`;
		super("ENOTPRIMARY", `This node is not the primary. ${where}`, {
			...facts,
			primaryHostname
		}, options);
		this.primaryHostname = primaryHostname;
	}
};
var SplitBrainError = class extends DatabaseError {
	constructor(reason, facts = {}, options) {
		super("ESPLITBRAIN", `Split-brain condition detected: ${reason}. Writes are disabled; try again later.`, facts, options);
	}
};
var StaleEpochError = class extends DatabaseError {
	epoch;
	maxEpoch;
	constructor(epoch, maxEpoch, options) {
		super("ESTALEEPOCH", `The write belongs to epoch ${epoch}, and epoch ${maxEpoch} has begun. Look for the new primary.`, {
			epoch,
			maxEpoch
		}, options);
		this.epoch = epoch;
		this.maxEpoch = maxEpoch;
	}
};
// src/components/guard/coordinator-watch.ts
var CoordinatorWatch = class {
	#options;
	#coordinator;
	#making;
	#madeAtMs = -1;
	#checks = 0;
	#failedCheck = 0;
	#failure;
	#hasSucceeded = false;
	#pendingSinceMs = -1;
	constructor(options) {
		this.#options = options;
		if (typeof options.coordinator !== "function") this.#coordinator = options.coordinator;
	}
	get state() {
		if (this.#failure !== void 0) return "broken";
		if (this.#coordinator === void 0) return "starting";
		const state = this.#stateOf(this.#coordinator);
		if (state !== "healthy") return state;
		if (this.#isOverdue) return "broken";
		return this.#hasSucceeded ? "healthy" : "starting";
	}
	get failure() {
		return this.#failure ?? (this.#isOverdue ? "the check does not end" : void 0);
	}
	get isPending() {
		return this.#making !== void 0 || this.#pendingSinceMs >= 0;
	}
	check() {
		const coordinator = this.#coordinator;
		if (coordinator === void 0) return this.#make();
		const check = ++this.#checks;
		if (this.#pendingSinceMs < 0) this.#pendingSinceMs = this.#now();
		let running;
		try {
			running = coordinator.checkAndResolveSplitBrain();
		} catch (error) {
			this.#fail(check, error);
			return Promise.resolve();
		}
		return running.then(() => {
			this.#succeed(check);
		}, (error) => {
			this.#fail(check, error);
		});
	}
	get #isOverdue() {
		return this.#pendingSinceMs >= 0 && this.#now() - this.#pendingSinceMs > this.#options.checkMsMax;
	}
	#stateOf(coordinator) {
		try {
			return coordinator.state;
		} catch {
			return "broken";
		}
	}
	#make() {
		if (this.#making !== void 0) return this.#making;
		const now = this.#now();
		if (this.#madeAtMs >= 0 && now - this.#madeAtMs < this.#options.retryMs) return Promise.resolve();
		this.#madeAtMs = now;
		const making = this.#made().then((coordinator) => {
			this.#making = void 0;
			this.#coordinator = coordinator;
			this.#failure = void 0;
			return this.check();
		}, (error) => {
			this.#making = void 0;
			if (error instanceof FaultlineError && error.code === "NODE_STARTING") return;
			this.#failure = error;
			this.#options.onSettled(error);
		});
		this.#making = making;
		return making;
	}
	async #made() {
		const { coordinator } = this.#options;
		const made = typeof coordinator === "function" ? await coordinator() : coordinator;
		if (made === void 0) throw new LiteFSConfigError("GUARD_COORDINATOR", "Split-brain detection requires a coordinator.");
		return made;
	}
	#succeed(check) {
		this.#pendingSinceMs = -1;
		this.#hasSucceeded = true;
		if (check > this.#failedCheck) this.#failure = void 0;
		this.#options.onSettled();
	}
	#fail(check, error) {
		this.#pendingSinceMs = -1;
		this.#failedCheck = Math.max(this.#failedCheck, check);
		this.#failure = error ?? "a check failed without a reason";
		this.#options.onSettled(error);
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
// src/components/guard/guard-state.ts
function isSplit(state) {
	return state === "split_brain_detected" || state === "resolved" || state === "failed";
}
var Signal = class {
	#receivers = new Set();
	connect(receiver) {
		this.#receivers.add(receiver);
		return () => {
			this.#receivers.delete(receiver);
		};
	}
	send(payload) {
		const errors = [];
		for (const receiver of [...this.#receivers]) try {
			receiver(payload);
		} catch (error) {
			errors.push(error);
		}
		return errors;
	}
};
// src/components/guard/split-brain-guard.ts
var SplitBrainGuard = class {
	splitBrainDetected = new Signal();
	#options;
	#interval;
	#pollMs;
	#checkMsMax;
	#watch;
	#poll;
	#log;
	#state;
	#isSplit = false;
	#requests = 0;
	#toldFailure = "";
	#checkedAtMs;
	constructor(options) {
		const { clock, timers, isEnabled = true, interval = 100, pollMs = 100, checkMsMax = 1e3 } = options;
		requireInteger({
			name: "interval",
			value: interval,
			least: 1
		});
		requireInteger({
			name: "pollMs",
			value: pollMs,
			least: 0
		});
		requireInteger({
			name: "checkMsMax",
			value: checkMsMax,
			least: 1
		});
		this.#options = options;
		this.#interval = interval;
		this.#pollMs = pollMs;
		this.#checkMsMax = checkMsMax;
		this.#log = options.log ?? silentLog;
		this.#state = isEnabled ? "starting" : "off";
		this.#checkedAtMs = clock.monotonic();
		if (!isEnabled) return;
		this.#watch = new CoordinatorWatch({
			coordinator: options.coordinator,
			clock,
			checkMsMax,
			retryMs: Math.max(pollMs, 100),
			onSettled: (error) => {
				this.#noteFailure(error);
				this.#observe();
			}
		});
		if (pollMs > 0) this.#poll = timers?.create("split-brain guard", () => {
			this.#poll?.arm(pollMs);
			this.#check("time");
		});
	}
	get state() {
		return this.#watch?.state ?? "off";
	}
	get requests() {
		return this.#requests;
	}
	async start() {
		if (this.#watch === void 0 || this.#poll?.isArmed === true) return;
		this.#poll?.arm(this.#pollMs);
		await this.#check("start");
	}
	stop() {
		this.#poll?.cancel();
	}
	async request(kind) {
		this.#count();
		if (kind === "read") return void 0;
		const checked = this.#check("write");
		await Promise.resolve();
		if ((this.#state === "healthy" || this.#state === "starting") && this.#watch?.isPending === true) await this.#atMost(checked);
		return this.#refusal();
	}
	refusal() {
		this.#check("write");
		return this.#refusal();
	}
	noteEvent(event) {
		this.#observe(event);
	}
	#noteFailure(error) {
		const reason = error instanceof Error ? error.message : error === void 0 ? "" : "no error";
		if (reason !== "" && reason !== this.#toldFailure) this.#log("error", "The split-brain check failed; writes are refused.", { error });
		this.#toldFailure = reason;
	}
	#count() {
		this.#requests++;
		if (this.#watch === void 0) return;
		if (this.#poll !== void 0 && !this.#poll.isArmed && this.#requests === 1) this.start();
		if (this.#requests % this.#interval === 0) this.#check("count");
		else if (this.#poll === void 0 && this.#pollMs > 0 && this.#now() - this.#checkedAtMs >= this.#pollMs) this.#check("time");
	}
	#check(by) {
		if (this.#watch === void 0) return Promise.resolve();
		this.#checkedAtMs = this.#now();
		const checked = this.#watch.check();
		this.#observe();
		if (by !== "write") this.#options.observer?.point("guard.check", {
			by,
			request: this.#requests,
			state: this.#state
		});
		return checked;
	}
	#refusal() {
		const { primary, nodeId } = this.#options;
		const { state } = this;
		const facts = nodeId === void 0 ? { state } : {
			state,
			nodeId
		};
		if (state !== "off" && state !== "healthy") return new SplitBrainError(WHY[state], facts, { cause: this.#watch?.failure });
		if (primary === void 0) return void 0;
		try {
			if (!requireBoolean("isPrimary()", primary.isPrimary())) return new NotPrimaryError(primary.primaryHostname?.(), facts);
		} catch (error) {
			return new SplitBrainError("nobody can say whether this node is the primary", facts, { cause: error });
		}
	}
	#atMost(checked) {
		const { timers } = this.#options;
		if (timers === void 0) return Promise.resolve();
		return new Promise((resolve) => {
			const timer = timers.create("split-brain check", resolve);
			timer.arm(this.#checkMsMax + 1);
			checked.then(() => {
				timer.cancel();
				resolve();
			});
		});
	}
	#observe(event) {
		const { state } = this;
		const from = this.#state;
		if (state === from) return;
		this.#state = state;
		const reason = event?.reason ?? WHY[state];
		(this.#options.observer ?? silentObserver).state("guard", state, { reason });
		const isGood = state === "healthy" || state === "starting";
		this.#log(isGood ? "info" : "warning", `Split-brain state: ${state}`, {
			from,
			reason
		});
		this.#options.onState?.({
			state,
			from,
			reason
		});
		if (state === "healthy") this.#isSplit = false;
		else if (isSplit(state) && !this.#isSplit) this.#signal({
			state,
			from,
			reason
		}, event);
	}
	#signal(edge, known) {
		const { state, from, reason } = edge;
		if (!isSplit(state)) return;
		this.#isSplit = true;
		if (from === "starting" && state === "resolved") return;
		const { clock, nodeId } = this.#options;
		const event = known ?? {
			detected: true,
			state,
			from: "healthy",
			timestamp: clock.wall(),
			reason,
			...nodeId === void 0 ? {} : { nodeId }
		};
		this.#log("critical", "Split-brain condition detected", {
			state,
			reason: event.reason
		});
		for (const error of this.splitBrainDetected.send({
			status: {
				isSplitBrain: true,
				state
			},
			event
		})) this.#log("error", "A receiver of splitBrainDetected threw.", { error });
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
const WHY = {
	off: "detection is off",
	healthy: "a check found nothing",
	starting: "no check has been made yet",
	broken: "the check cannot be made",
	split_brain_detected: "this node leads without a majority",
	resolved: "this node was fenced and is not back yet",
	failed: "this node led without a majority and could not be fenced"
};
function requireInteger({ name, value, least }) {
	if (Number.isSafeInteger(value) && value >= least) return;
	throw new LiteFSConfigError("GUARD_CONFIG", `${name} must be an integer ≥ ${least}, not ${value}.`, {
		name,
		value
	});
}
// src/components/proxy/proxy-node.ts
function standingOn(database, mark) {
	const shown = database.appliedPosition;
	if (database.hasOnChain(shown) !== true) return "behind";
	if (mark.txid === 0n) return "reached";
	const isShown = mark.txid <= shown.txid;
	if (mark.epoch < 0) return isShown ? "reached" : "behind";
	const { marks } = database;
	const place = marks.findIndex(({ epoch }) => epoch === mark.epoch);
	const end = marks[place]?.position.txid ?? 0n;
	if ((marks[place - 1]?.position.txid ?? 0n) < mark.txid && mark.txid <= end) return isShown ? "reached" : "behind";
	return marks.some(({ epoch }) => epoch > mark.epoch) ? "lost" : "behind";
}
function markShown(database) {
	const shown = database.appliedPosition;
	if (database.hasOnChain(shown) !== true) return void 0;
	const { txid } = shown;
	return {
		txid,
		epoch: database.marks.find(({ position }) => position.txid >= txid)?.epoch ?? 0
	};
}
// src/components/replication/replication-errors.ts
var PositionMismatchError = class extends FaultlineError {
	constructor(expected, got) {
		super("REPLICATION_POSITION_MISMATCH", `a transaction made at ${formatPosition(got)} came to a database at ${formatPosition(expected)}.`, {
			expected: formatPosition(expected),
			got: formatPosition(got)
		});
	}
};
var NoCheckpointError = class extends FaultlineError {
	constructor(position, oldest) {
		super("REPLICATION_NO_CHECKPOINT", `nothing is kept to go back to ${formatPosition(position)}; the oldest checkpoint is ${formatPosition(oldest)}.`, {
			position: formatPosition(position),
			oldest: formatPosition(oldest)
		});
	}
};
var WriteTooLargeError = class extends FaultlineError {
	constructor(bytes, bytesMax) {
		super("WRITE_TOO_LARGE", `The write has ${bytes} bytes, and the limit is ${bytesMax}. Nothing was changed. Split it into several writes.`, {
			bytes,
			bytesMax
		});
	}
};
var ChangesRefusedError = class extends FaultlineError {
	constructor(reason) {
		super("REPLICATION_CHANGES", reason, { reason });
	}
};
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
// src/system/ports/listeners.ts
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
// src/components/split-brain/reintegration.ts
const HOLD_DOWN_MS_MAX = 6e4;
var Reintegration = class {
	#electionTimeoutMs;
	#quorumSinceMs = -1;
	#holdDownMs;
	#reintegratedAtMs = -1;
	constructor(electionTimeoutMs) {
		this.#electionTimeoutMs = electionTimeoutMs;
		this.#holdDownMs = 5 * electionTimeoutMs;
	}
	lost() {
		this.#quorumSinceMs = -1;
	}
	seen(nowMs) {
		if (this.#quorumSinceMs < 0) this.#quorumSinceMs = nowMs;
		return nowMs - this.#quorumSinceMs >= 2 * this.#electionTimeoutMs;
	}
	done(nowMs) {
		const isFlapping = this.#reintegratedAtMs >= 0 && nowMs - this.#reintegratedAtMs < 2 * this.#holdDownMs;
		this.#holdDownMs = isFlapping ? Math.min(2 * this.#holdDownMs, HOLD_DOWN_MS_MAX) : 5 * this.#electionTimeoutMs;
		this.#reintegratedAtMs = nowMs;
		return this.#holdDownMs;
	}
};
// src/components/split-brain/resolution.ts
async function resolveOnce(options) {
	const { resolver, failover, strategy, isCurrent } = options;
	const own = [];
	const election = [];
	const attempt = async (errors, step) => {
		if (!isCurrent()) return;
		try {
			await step();
		} catch (error) {
			errors.push(error);
		}
	};
	await attempt(own, () => resolver.fenceWriteAccess());
	await attempt(own, () => resolver.applyResolutionStrategy(strategy));
	await attempt(election, () => failover.leaderElection.demoteFromLeader());
	await attempt(election, () => failover.coordinateTransition());
	const stillLeads = election.length === 0 && leadsStill(failover, election);
	const errors = [...own, ...election];
	if (errors.length === 0 && !stillLeads) return { isDangerous: false };
	return {
		failure: errors.length === 0 ? "still the leader after the demotion" : String(errors[0]),
		isDangerous: own.length > 0 || stillLeads
	};
}
function leadsStill(failover, errors) {
	try {
		const isElected = requireBoolean("isLeaderElected()", failover.leaderElection.isLeaderElected());
		return requireRole("state", failover.state) === "primary" || isElected;
	} catch (error) {
		errors.push(error);
		return false;
	}
}
// src/components/split-brain/rounds.ts
var Rounds = class {
	#apartMs;
	#lastMs = -Infinity;
	#value = 0;
	constructor(apartMs) {
		this.#apartMs = apartMs;
	}
	get value() {
		return this.#value;
	}
	count(nowMs) {
		if (nowMs - this.#lastMs < this.#apartMs) return;
		this.#lastMs = nowMs;
		this.#value++;
	}
	clear() {
		this.#lastMs = -Infinity;
		this.#value = 0;
	}
};
// src/components/split-brain/split-brain-coordinator.ts
const FAILED_TRIES_MAX = 3;
var SplitBrainCoordinator = class {
	#options;
	#observer;
	#listeners;
	#electionTimeoutMs;
	#detectionToFenceMsMax;
	#strategy;
	#state;
	#attempt;
	#tries;
	#joins;
	#reintegration;
	#detectedAtMs = 0;
	#leftAtMs = -1;
	constructor(given) {
		const options = addPorts(given, ["clock", "observer"]);
		const { name = "" } = options;
		this.#options = options;
		this.#observer = observeAs(options.observer, name);
		this.#listeners = new Listeners(this.#observer);
		this.#electionTimeoutMs = options.electionTimeoutMs ?? 300;
		this.#detectionToFenceMsMax = options.detectionToFenceMsMax ?? 2 * this.#electionTimeoutMs + 200;
		this.#strategy = options.strategy ?? "force_replica";
		this.#tries = new Rounds(this.#electionTimeoutMs / 4);
		this.#joins = new Rounds(this.#electionTimeoutMs / 4);
		this.#reintegration = new Reintegration(this.#electionTimeoutMs);
		this.#state = options.initialState ?? "healthy";
		this.#observer.point("detector.config", {
			name,
			electionTimeoutMs: this.#electionTimeoutMs,
			...options.announces
		});
		this.#observer.state("coordinator", this.#state, { reason: "start" });
	}
	get state() {
		return this.#state;
	}
	checkAndResolveSplitBrain() {
		if (this.#attempt !== void 0) {
			const { ended } = this.#attempt;
			this.#leaveIfLate(this.#attempt);
			return ended;
		}
		switch (this.#state) {
			case "healthy": {
				const reason = this.#findStaleness();
				if (reason === void 0) break;
				this.#detectedAtMs = this.#now();
				this.#tries.clear();
				this.#leftAtMs = -1;
				this.#move("split_brain_detected", reason);
				return this.#resolve();
			}
			case "split_brain_detected":
			case "failed": return this.#resolve();
			case "resolved": this.#reintegrate();
		}
		return Promise.resolve(this.#state);
	}
	#findStaleness() {
		const { detector, findStaleness } = this.#options;
		try {
			if (requireBoolean("detectStaleLeadership()", detector.detectStaleLeadership())) return "elected-without-quorum";
			return findStaleness?.();
		} catch (error) {
			this.#listeners.call("observer", () => {
				this.#observer.point("stale-leadership", {
					reason: "detector-error",
					error: String(error)
				});
			});
			return this.#isReplica() ? void 0 : "detector-error";
		}
	}
	#isReplica() {
		try {
			return requireRole("state", this.#options.failover.state) === "replica";
		} catch {
			return false;
		}
	}
	#resolve() {
		const { resolver, failover } = this.#options;
		this.#joins.clear();
		let end;
		const ended = new Promise((resolve) => {
			end = () => {
				resolve(this.#state);
			};
		});
		const attempt = {
			startedAtMs: this.#now(),
			ended,
			end
		};
		this.#attempt = attempt;
		const isCurrent = () => this.#attempt === attempt;
		this.#tries.count(attempt.startedAtMs);
		resolveOnce({
			resolver,
			failover,
			strategy: this.#strategy,
			isCurrent
		}).then(async (outcome) => {
			if (!isCurrent()) return;
			if (outcome.failure === void 0) {
				this.#reintegration.lost();
				this.#move("resolved", "fenced, demoted and replica");
			} else {
				if (this.#state !== "failed") this.#move("failed", outcome.failure);
				const isLate = this.#now() - this.#detectedAtMs > this.#detectionToFenceMsMax;
				if (outcome.isDangerous && (this.#tries.value >= FAILED_TRIES_MAX || isLate)) await this.#leave();
			}
			if (isCurrent()) this.#attempt = void 0;
			end();
		});
		return ended;
	}
	#leaveIfLate(attempt) {
		const now = this.#now();
		this.#joins.count(now);
		const late = (now - this.#detectedAtMs) / this.#detectionToFenceMsMax;
		if (late <= 1 || this.#joins.value < FAILED_TRIES_MAX) return;
		if (this.#state === "split_brain_detected") {
			this.#move("failed", "the resolution takes too long");
			return;
		}
		if (late <= 2 || this.#joins.value < 6) return;
		this.#leave();
		if (now - attempt.startedAtMs <= 2 * this.#detectionToFenceMsMax) return;
		this.#attempt = void 0;
		attempt.end();
	}
	async #leave() {
		const now = this.#now();
		if (this.#leftAtMs >= 0 && now - this.#leftAtMs <= this.#detectionToFenceMsMax) return;
		this.#leftAtMs = now;
		try {
			await this.#options.resolver.applyResolutionStrategy("shutdown_safe");
			if (this.#leftAtMs === now) this.#leftAtMs = Infinity;
		} catch {}
	}
	#reintegrate() {
		const { detector, isReconciled, onReintegrated } = this.#options;
		const now = this.#now();
		if (!isCertain("hasQuorum()", () => detector.hasQuorum())) {
			this.#reintegration.lost();
			return;
		}
		if (!this.#reintegration.seen(now)) return;
		if (isReconciled !== void 0 && !isCertain("isReconciled()", isReconciled)) return;
		const holdDownMs = this.#reintegration.done(now);
		this.#listeners.call("onReintegrated", () => onReintegrated?.(holdDownMs));
		this.#move("healthy", "quorum seen and reconciled");
	}
	#move(state, reason) {
		const { clock, nodeId, onEvent } = this.#options;
		const from = this.#state;
		this.#state = state;
		const detected = state === "split_brain_detected";
		this.#listeners.call("observer", () => {
			this.#observer.state("coordinator", state, { reason });
			this.#observer.point("split-brain", {
				detected,
				state,
				from
			});
		});
		const node = nodeId === void 0 ? {} : { nodeId };
		this.#listeners.call("onEvent", () => onEvent?.({
			detected,
			state,
			from,
			...node,
			timestamp: clock.wall(),
			reason
		}));
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
// src/system/programs/isolation-device/client.ts
const ANSWER_MS = 500;
var RemoteIsolation = class {
	#device;
	#transport;
	#timers;
	#waiting = new Map();
	#nextId = 1;
	constructor(options) {
		this.#device = options.device;
		this.#transport = options.transport;
		this.#timers = options.timers;
	}
	isolate(target, epoch) {
		return new Promise((resolve) => {
			const id = this.#nextId++;
			const timeout = this.#timers.create("isolation answer", () => {
				this.#waiting.delete(id);
				resolve({ isConfirmed: false });
			});
			this.#waiting.set(id, (isConfirmed) => {
				timeout.cancel();
				resolve({ isConfirmed });
			});
			timeout.arm(ANSWER_MS);
			this.#transport.send(this.#device, {
				type: "isolation.request",
				id,
				action: "isolate",
				target,
				epoch
			});
		});
	}
	release(target, epoch) {
		this.#transport.send(this.#device, {
			type: "isolation.request",
			id: this.#nextId++,
			action: "release",
			target,
			epoch
		});
	}
	receive(from, message) {
		const reply = message;
		if (from !== this.#device) return;
		this.#waiting.get(reply.id)?.(reply.isConfirmed);
		this.#waiting.delete(reply.id);
	}
};
function isolationOf(env, name) {
	const { services, transport, timers } = env;
	return services?.isolation(name) ?? new RemoteIsolation({
		device: name,
		transport,
		timers
	});
}
// src/components/raft/raft-config.ts
function raftConfig(given = {}) {
	const electionTimeoutMs = given.electionTimeoutMs ?? 300;
	const config = {
		electionTimeoutMs,
		heartbeatMs: given.heartbeatMs ?? 50,
		leaseMs: given.leaseMs ?? Math.floor(electionTimeoutMs * 3 / 4),
		rhoPpm: given.rhoPpm ?? 1e4,
		batchMax: given.batchMax ?? 64,
		windowMax: given.windowMax ?? 8,
		snapshotEntries: given.snapshotEntries ?? 8192,
		...given.partSize === void 0 ? {} : { partSize: given.partSize }
	};
	for (const [key, value] of Object.entries(config)) if (!Number.isSafeInteger(value) || value < (key === "rhoPpm" ? 0 : 1)) throw new LiteFSConfigError("RAFT_CONFIG", `${key} must be a positive integer; got ${String(value)}.`, {
		key,
		value
	});
	if (config.heartbeatMs >= config.electionTimeoutMs) throw new LiteFSConfigError("RAFT_CONFIG", `heartbeatMs (${String(config.heartbeatMs)}) must be smaller than electionTimeoutMs (${String(config.electionTimeoutMs)}). Advised: a fifth of it or less.`, { ...config });
	if (config.leaseMs * (1e6 + config.rhoPpm) > config.electionTimeoutMs * (1e6 - config.rhoPpm)) throw new LiteFSConfigError("RAFT_CONFIG", `leaseMs (${String(config.leaseMs)}) on a slow clock must not exceed electionTimeoutMs (${String(config.electionTimeoutMs)}) on a fast one, where clocks may be off by ${String(config.rhoPpm / 1e4)} %. Shorten the lease.`, { ...config });
	return config;
}
function votersOf(id, peers) {
	return [id, ...peers].sort((a, b) => a < b ? -1 : a > b ? 1 : 0);
}
// src/system/programs/ha-node/combinations.ts
function contradictions(config) {
	const { election = "raft", durability = "quorum", halt, promotion, leases, primary, leaseStore } = config;
	const found = [];
	const expect = (key, expected, isMet) => {
		if (!isMet) found.push({
			key,
			expected
		});
	};
	const isAsync = durability === "async";
	expect("halt", "durability: async beside it", halt === void 0 || isAsync);
	if (election === "raft") return found;
	expect("election", `durability: async beside election: ${election}`, isAsync);
	if (election === "static") {
		expect("election", "primary: the node that leads, beside election: static", primary !== void 0);
		return found;
	}
	expect("election", "leaseStore: the node that keeps the lease, beside election: lease", leaseStore !== void 0);
	expect("promotion", "wait-out or isolate beside election: lease", promotion !== "immediate");
	expect("leases", "strict beside election: lease", leases !== "off");
	return found;
}
function requirePossible(env, config) {
	const { election, durability, promotion, leases, primary, leaseStore, watchdogMs } = config;
	const refuse = (key, expected) => {
		const facts = {
			election,
			durability,
			promotion,
			leases,
			primary,
			leaseStore,
			watchdogMs
		};
		throw new LiteFSConfigError("HA_NODE_CONFIG", `Invalid ${key}; expected ${expected}.`, facts);
	};
	const [first] = contradictions({
		...config,
		primary: primary || void 0,
		leaseStore: leaseStore || void 0
	});
	if (first !== void 0) refuse(first.key, first.expected);
	const members = votersOf(env.id, env.peers);
	if (election === "static" && !members.includes(primary)) refuse(`primary "${primary}"`, `one of ${members.join(", ")}`);
	if (election === "lease" && members.includes(leaseStore)) refuse(`leaseStore "${leaseStore}"`, "a Redis, not a node that wants the lease");
	if (watchdogMs > 0 && env.watchdog === void 0) refuse("watchdogMs", "0 on a machine without a watchdog");
}
function writeModeOf({ durability, promotion, leases }) {
	if (durability === "quorum") return {
		promotion: void 0,
		leases,
		isSticky: false
	};
	const isSticky = promotion === "immediate";
	return {
		promotion,
		leases: isSticky ? "off" : leases,
		isSticky
	};
}
// src/components/settings/durations.ts
const UNIT_MS = {
	ms: 1,
	s: 1e3,
	m: 6e4,
	h: 36e5
};
const PART = /(\d+(?:\.\d+)?)(ms|s|m|h)/g;
function parseDuration(text) {
	const parts = [...text.matchAll(PART)];
	if (parts.map(([part]) => part).join("") !== text) return void 0;
	const ms = parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit], 0);
	const rounded = Math.floor(ms);
	return rounded > 0 && Number.isSafeInteger(rounded) ? rounded : void 0;
}
// src/system/programs/settings-taken.ts
function settingsTaken(program, given, kinds) {
	return taken(program, given, kinds);
}
function taken(owner, given, kinds) {
	const settings = {};
	for (const [written, value] of Object.entries(given)) {
		if (value === void 0) continue;
		const key = written in kinds ? written : `${written}Ms`;
		const kind = kinds[key];
		if (kind === void 0) throw refusal$4(`Unknown setting "${written}" of ${owner}`, Object.keys(kinds).join(", "), written);
		settings[key] = valueTaken(`"${written}" of ${owner}`, value, kind);
	}
	return settings;
}
function valueTaken(name, value, kind) {
	if (kind === "known") return value;
	if (kind === "ms") {
		const ms = typeof value === "string" ? parseDuration(value) : value;
		if (typeof ms === "number" && Number.isSafeInteger(ms) && ms >= 0) return ms;
		throw refusal$4(`Invalid value ${JSON.stringify(value)} of ${name}`, `integer ms, or a text such as "500ms" or "10s"`, value);
	}
	if (Array.isArray(kind)) {
		if (kind.includes(value)) return value;
		throw refusal$4(`Invalid value ${JSON.stringify(value)} of ${name}`, kind.join(", "), value);
	}
	if (typeof value === "object" && value !== null) return taken(name, value, kind);
	throw refusal$4(`Invalid value ${JSON.stringify(value)} of ${name}`, `settings: ${Object.keys(kind).join(", ")}`, value);
}
function refusal$4(what, expected, got) {
	return new LiteFSConfigError("PROGRAM_CONFIG", `${what}; expected ${expected}.`, { got });
}
// src/system/programs/ha-node/config.ts
const HA_NODE_SETTINGS = {
	electionTimeoutMs: "ms",
	heartbeatMs: "ms",
	leaseMs: "ms",
	pollMs: "ms",
	leases: ["strict", "off"],
	detector: [
		"fixed",
		"adaptive",
		"phi"
	],
	isolation: "known",
	batchMax: "known",
	windowMax: "known",
	partSize: "known",
	snapshotEntries: "known",
	durability: ["quorum", "async"],
	election: [
		"raft",
		"static",
		"lease"
	],
	primary: "known",
	leaseStore: "known",
	leaseKey: "known",
	leaseTtlMs: "ms",
	promotion: [
		"wait-out",
		"isolate",
		"immediate"
	],
	retentionMs: "ms",
	halt: {
		ttlMs: "ms",
		acquireTimeoutMs: "ms",
		sweepMs: "ms",
		keepMs: "ms"
	},
	guard: {
		interval: "known",
		pollMs: "ms"
	},
	strategy: [
		"force_replica",
		"rollback_to_checkpoint",
		"shutdown_safe"
	],
	watchdogMs: "ms",
	voters: "known",
	witnesses: "known",
	learners: "known",
	weights: "known",
	transferOnUnhealthy: "known",
	clockOffsetMaxMs: "ms",
	transferOnClockOffset: "known",
	reads: ["lease", "read-index"]
};
function resolveHaNodeConfig(given) {
	const config = settingsTaken("ha-node", given, HA_NODE_SETTINGS);
	const electionTimeoutMs = config.electionTimeoutMs ?? 300;
	return {
		electionTimeoutMs,
		heartbeatMs: config.heartbeatMs ?? 50,
		leaseMs: config.leaseMs ?? Math.floor(electionTimeoutMs * 3 / 4),
		pollMs: config.pollMs ?? 100,
		leases: config.leases ?? "strict",
		detector: config.detector ?? "fixed",
		isolation: config.isolation === true ? "isolation" : config.isolation || "",
		batchMax: config.batchMax ?? 64,
		...config.windowMax === void 0 ? {} : { windowMax: config.windowMax },
		...config.partSize === void 0 ? {} : { partSize: config.partSize },
		snapshotEntries: config.snapshotEntries ?? 8192,
		durability: config.durability ?? "quorum",
		election: config.election ?? "raft",
		primary: config.primary ?? "",
		leaseStore: config.leaseStore ?? "",
		leaseKey: config.leaseKey ?? "ha-node",
		leaseTtlMs: config.leaseTtlMs ?? 1e4,
		promotion: config.promotion ?? "wait-out",
		retentionMs: config.retentionMs ?? 36e5,
		strategy: config.strategy ?? "force_replica",
		watchdogMs: config.watchdogMs ?? 0,
		halt: config.halt === void 0 ? void 0 : {
			ttlMs: 3e4,
			acquireTimeoutMs: 1e4,
			sweepMs: 5e3,
			keepMs: 1e3,
			...config.halt
		},
		guard: config.guard,
		group: groupOf(config),
		transferOnUnhealthy: config.transferOnUnhealthy ?? true,
		clockOffsetMaxMs: config.clockOffsetMaxMs ?? 0,
		transferOnClockOffset: config.transferOnClockOffset ?? false,
		reads: config.reads ?? "lease"
	};
}
function describeDatabase(config) {
	const { election, durability, leases, promotion, reads, pollMs, leaseStore, leaseTtlMs } = config;
	const { electionTimeoutMs, heartbeatMs, leaseMs } = config;
	return {
		election,
		durability,
		leases,
		promotion,
		reads,
		leaseStore,
		electionTimeoutMs,
		heartbeatMs,
		leaseMs,
		leaseTtlMs,
		pollMs,
		...config.halt && { halt: true }
	};
}
function groupOf({ voters, witnesses, learners, weights }) {
	return {
		...voters === void 0 ? {} : { voters },
		...witnesses === void 0 ? {} : { witnesses },
		...learners === void 0 ? {} : { learners },
		...weights === void 0 ? {} : { weights }
	};
}
// src/components/raft/raft-election-port.ts
var RaftLeaderElection = class {
	kind = "raft";
	#raft;
	#isReachable;
	#isHolding;
	constructor(options) {
		this.#raft = options.raft;
		this.#isReachable = options.isReachable ?? (() => true);
		this.#isHolding = options.isHolding ?? (() => false);
	}
	get epoch() {
		return this.#raft.term;
	}
	get electionTimeoutMs() {
		return this.#raft.config.electionTimeoutMs;
	}
	isReady() {
		return this.#raft.hasLease && this.#raft.isReady;
	}
	onChange(listener) {
		return this.#raft.onChange(listener);
	}
	holdDown(durationMs) {
		this.#raft.holdDown(durationMs);
	}
	isLeaderElected() {
		return this.#raft.isLeader;
	}
	electAsLeader() {
		this.#raft.requestElection();
	}
	demoteFromLeader() {
		this.#raft.demote("demoted through the leader-election port");
	}
	getClusterMembers() {
		return this.#raft.voters;
	}
	isMemberInCluster(node) {
		return this.#raft.voters.includes(node);
	}
	getElectionTimeout() {
		return this.#raft.config.electionTimeoutMs / 1e3;
	}
	getHeartbeatInterval() {
		return this.#raft.config.heartbeatMs / 1e3;
	}
	isQuorumReached() {
		if (this.#raft.isLeader) return this.#raft.isQuorumAcked;
		if (!this.#raft.hearsLeader && !this.#isHolding()) return false;
		return this.#raft.isQuorum((id) => id === this.#raft.id || this.#isReachable(id));
	}
};
// src/system/defaults/disk.ts
function locate$1(disk, path) {
	if (disk !== void 0) return {
		disk,
		path
	};
	const absolute = resolve(path);
	const root = !isAbsolute(path) && (absolute + sep).startsWith(resolve() + sep) ? resolve() : parse(absolute).root;
	const within = absolute.slice(root.length).split(sep);
	return {
		disk: FsDisk.at(root),
		path: within.filter((part) => part !== "").join("/")
	};
}
// src/components/raft/describe-group.ts
function describeGroup({ id, peers, group = {} }, config) {
	const { electionTimeoutMs, heartbeatMs, leaseMs } = config;
	const { voters, witnesses, learners, weights } = group;
	return {
		id,
		peers: peers.join(","),
		electionTimeoutMs,
		heartbeatMs,
		leaseMs,
		...voters && { voters: voters.join(",") },
		...witnesses && { witnesses: witnesses.join(",") },
		...learners && { learners: learners.join(",") },
		...weights && { weights: JSON.stringify(weights) }
	};
}
// src/components/raft/quorum-policy.ts
const SMALL_GROUP = 32;
var Majority = class {
	voters;
	#quorum;
	constructor(voters) {
		this.voters = voters;
		this.#quorum = Math.floor(voters.length / 2) + 1;
	}
	reached(values) {
		if (values.length > SMALL_GROUP) return new Float64Array(values).sort()[values.length - this.#quorum];
		for (let i = 1; i < values.length; i++) {
			const value = values[i];
			let at = i;
			for (; at > 0 && values[at - 1] < value; at--) values[at] = values[at - 1];
			values[at] = value;
		}
		return values[this.#quorum - 1];
	}
};
var WeightedMajority = class {
	voters;
	#weights;
	#total;
	constructor(voters) {
		this.voters = voters;
		this.#weights = voters.map(({ weight }) => weight);
		this.#total = this.#weights.reduce((sum, weight) => sum + weight, 0);
	}
	reached(values) {
		const order = values.map((_, i) => i).sort((a, b) => values[b] - values[a] || a - b);
		let weight = 0;
		for (const i of order) {
			weight += this.#weights[i];
			if (weight * 2 > this.#total) return values[i];
		}
		return -Infinity;
	}
};
var Joint = class {
	voters;
	#before;
	#after;
	constructor(before, after) {
		this.#before = before;
		this.#after = after;
		this.voters = [...before.voters, ...after.voters];
	}
	reached(values) {
		const before = this.#before.reached(values.slice(0, this.#before.voters.length));
		const after = this.#after.reached(values.slice(this.#before.voters.length));
		return before < after ? before : after;
	}
};
function quorumPolicy(voters, old = []) {
	const after = majorityOf(voters);
	return old.length === 0 ? after : new Joint(majorityOf(old), after);
}
function isQuorum(policy, has) {
	return policy.reached(policy.voters.map((voter) => has(voter) ? 1 : 0)) === 1;
}
function majorityOf(voters) {
	return voters.every(({ weight }) => weight === 1) ? new Majority(voters) : new WeightedMajority(voters);
}
// src/components/raft/campaign.ts
var Campaign = class {
	stage;
	term;
	transfer;
	#policy;
	#granted = new Map();
	#isWon = false;
	constructor(options) {
		this.stage = options.stage;
		this.term = options.term;
		this.transfer = options.transfer;
		this.#policy = options.policy;
	}
	grant({ id, disk }) {
		this.#granted.set(id, [...this.#granted.get(id) ?? [], disk]);
		if (this.#isWon) return false;
		this.#isWon = isQuorum(this.#policy, (voter) => this.#has(voter));
		return this.#isWon;
	}
	grantedBy() {
		return [...new Set(this.#policy.voters.filter((voter) => this.#has(voter)).map(({ id }) => id))];
	}
	#has({ id, disk }) {
		return this.#granted.get(id)?.includes(disk) === true;
	}
};
// src/components/raft/election.ts
const VACANT_TIMEOUTS = 4;
var Election = class {
	#host;
	#state;
	#timer;
	#campaign;
	#dueMs = 0;
	#graceUntilMs = 0;
	#holdDownUntilMs = 0;
	#heldDownAtMs = 0;
	constructor(host) {
		this.#host = host;
		this.#state = host.state;
		this.#timer = host.timers.create("election", () => {
			this.#onTimeout();
		});
	}
	open(isRestart) {
		const { electionTimeoutMs, rhoPpm } = this.#host.config;
		const graceMs = isRestart ? electionTimeoutMs + Math.ceil(electionTimeoutMs * rhoPpm / 1e6) : 0;
		this.#graceUntilMs = this.#now() + graceMs;
		this.arm(graceMs);
	}
	arm(extraMs = 0) {
		const { electionTimeoutMs } = this.#host.config;
		const delayMs = extraMs + this.#host.random.integer(electionTimeoutMs, 2 * electionTimeoutMs - 1);
		this.#dueMs = this.#now() + delayMs;
		this.#timer.arm(delayMs);
	}
	get isByOrder() {
		const campaign = this.#campaign;
		return campaign?.stage === "pre-vote" && (campaign.transfer ?? 0) > this.#state.revoked;
	}
	abandon() {
		this.#campaign = void 0;
	}
	holdDown(durationMs) {
		this.#heldDownAtMs = this.#now();
		const until = this.#heldDownAtMs + durationMs;
		if (until > this.#holdDownUntilMs) this.#holdDownUntilMs = until;
	}
	request() {
		if (this.#state.role !== "follower" || this.#state.hearsLeader) return;
		this.#dueMs = this.#now();
		this.#onTimeout();
	}
	#onTimeout() {
		if (this.#state.isLeader) return;
		const lateMs = this.#now() - this.#dueMs;
		this.arm();
		if (lateMs > 2 * this.#host.config.heartbeatMs) return;
		if (!this.#mayCampaign()) {
			if (this.#state.role !== "follower") this.#setRole("follower");
			this.#state.leader = this.#state.hearsLeader ? this.#state.leader : "";
			this.#state.observeRole();
			return;
		}
		this.#askWhether();
	}
	#askWhether(transfer) {
		this.#state.leader = "";
		const campaign = new Campaign({
			stage: "pre-vote",
			term: this.#state.term + 1,
			transfer,
			policy: this.#host.policy()
		});
		this.#campaign = campaign;
		this.#setRole("pre-candidate");
		this.#ask("raft.pre-vote", campaign);
		this.#count(this.#host.id, this.#host.disk());
	}
	#mayCampaign() {
		const now = this.#now();
		return now >= this.#graceUntilMs && !this.#isHeldDown(now) && this.#host.mayCampaign();
	}
	#isHeldDown(now) {
		const vacantMs = now - Math.max(this.#heldDownAtMs, this.#state.leaderHeardMs);
		return now < this.#holdDownUntilMs && vacantMs < VACANT_TIMEOUTS * this.#host.config.electionTimeoutMs;
	}
	#ask(type, { term, transfer }) {
		const { id, log } = this.#host;
		const { lastIndex, lastTerm } = log;
		const disk = this.#host.disk();
		const request = {
			type,
			term,
			lastIndex,
			lastTerm,
			...disk === "" ? {} : { disk },
			...transfer === void 0 ? {} : { transfer }
		};
		for (const voter of new Set(this.#host.policy().voters.map((one) => one.id))) if (voter !== id) this.#host.send(voter, request);
	}
	#count(id, disk) {
		const campaign = this.#campaign;
		if (campaign?.grant({
			id,
			disk
		}) !== true) return;
		if (campaign.stage === "pre-vote") this.#campaignForReal(campaign);
		else this.#win(campaign);
	}
	#campaignForReal({ term, transfer }) {
		const { id, log, observer } = this.#host;
		this.#state.setTerm(term, id);
		const campaign = new Campaign({
			stage: "vote",
			term,
			transfer,
			policy: this.#host.policy()
		});
		this.#campaign = campaign;
		this.#setRole("candidate");
		this.arm();
		log.whenDurable(() => {
			if (this.#state.term !== term || this.#state.role !== "candidate") return;
			observer.point("raft.vote", {
				term,
				candidate: id
			});
			this.#ask("raft.vote", campaign);
			this.#count(id, this.#host.disk());
		});
	}
	#win(campaign) {
		this.#campaign = void 0;
		this.#timer.cancel();
		this.#host.becomeLeader(campaign.grantedBy());
	}
	#refuses(isWanted = false) {
		const state = this.#state;
		if (this.#now() < this.#graceUntilMs || this.#host.hasLease()) return true;
		return !isWanted && !state.isLeader && state.hearsLeader;
	}
	onTimeoutNow(from, { term, transfer }) {
		const state = this.#state;
		if (term !== state.term || state.role !== "follower" || state.leader !== from) return;
		if (transfer <= state.revoked || !this.#mayCampaign()) return;
		this.arm();
		this.#askWhether(transfer);
	}
	#isWanted({ term, transfer }) {
		const state = this.#state;
		if (transfer === void 0 || term <= state.term) return false;
		return term > state.term + 1 || transfer > state.revoked;
	}
	onPreVote(from, request) {
		const { term, lastIndex, lastTerm } = request;
		const state = this.#state;
		const granted = term > state.term && !this.#refuses(this.#isWanted(request)) && this.#host.log.isUpToDate(lastTerm, lastIndex);
		const disk = this.#host.disk();
		const reply = {
			type: "raft.pre-vote-reply",
			term: state.term,
			asked: term,
			granted
		};
		this.#host.send(from, disk === "" ? reply : {
			...reply,
			disk
		});
	}
	onVote(from, request) {
		const { term, lastIndex, lastTerm } = request;
		const { log, observer } = this.#host;
		const state = this.#state;
		if (term < state.term || this.#refuses(this.#isWanted(request))) {
			this.#host.reply(from, {
				type: "raft.vote-reply",
				term: state.term,
				granted: false
			});
			return;
		}
		this.#host.adoptHigher(term);
		const granted = (state.votedFor === "" || state.votedFor === from) && !state.isLeader && log.isUpToDate(lastTerm, lastIndex);
		if (granted && state.votedFor === "") {
			state.setTerm(term, from);
			this.arm();
			log.whenDurable(() => {
				observer.point("raft.vote", {
					term,
					candidate: from
				});
			});
		}
		this.#host.reply(from, {
			type: "raft.vote-reply",
			term,
			granted
		});
	}
	onVoteReply(from, reply) {
		if (this.#host.adoptHigher(reply.term)) return;
		const campaign = this.#campaign;
		if (campaign === void 0 || !reply.granted) return;
		const isPreVote = reply.type === "raft.pre-vote-reply";
		if (isPreVote !== (campaign.stage === "pre-vote") || (isPreVote ? reply.asked : reply.term) !== campaign.term) return;
		this.#count(from, reply.disk ?? "");
	}
	#setRole(role) {
		this.#state.role = role;
		if (role === "follower") this.#campaign = void 0;
		this.#state.observeRole();
	}
	#now() {
		return this.#host.clock.monotonic();
	}
};
// src/components/raft/commit-watch.ts
var CommitWatch = class {
	#patienceMs;
	#commitIndex = 0;
	#sinceMs;
	constructor(patienceMs, now) {
		this.#patienceMs = patienceMs;
		this.#sinceMs = now;
	}
	isStuck({ commitIndex, lastIndex }, now) {
		if (commitIndex === lastIndex || commitIndex !== this.#commitIndex) {
			this.#commitIndex = commitIndex;
			this.#sinceMs = now;
		}
		return now - this.#sinceMs >= this.#patienceMs;
	}
};
// src/components/raft/group-config.ts
const WEIGHT_MAX = 255;
function foundingConfig(nodes, group = {}) {
	const { witnesses = [], learners = [], weights = {} } = group;
	const config = {
		members: sortMembers([
			...(group.voters ?? nodes.filter((id) => !witnesses.includes(id) && !learners.includes(id))).map((id) => memberOf$1(id, "voter", weights[id])),
			...witnesses.map((id) => memberOf$1(id, "witness", weights[id])),
			...learners.map((id) => memberOf$1(id, "learner"))
		]),
		old: []
	};
	const problem = problemOf(config);
	if (problem !== void 0) throw new LiteFSConfigError("RAFT_GROUP", `${problem}.`, { ...group });
	return config;
}
function memberOf$1(id, kind, weight = 1) {
	return {
		id,
		disk: "",
		kind,
		weight,
		becomes: ""
	};
}
function changeGroup(config, change) {
	const { addVoters = [], addWitnesses = [], addLearners = [], remove = [], weights = {} } = change;
	const members = new Map(config.members.map((member) => [member.id, member]));
	for (const id of remove) if (!members.delete(id)) return `${id} is not a member`;
	const added = [
		...addVoters.map((id) => [id, "voter"]),
		...addWitnesses.map((id) => [id, "witness"]),
		...addLearners.map((id) => [id, ""])
	];
	for (const [id, becomes] of added) {
		const known = members.get(id);
		if (known !== void 0 && (known.kind !== "learner" || becomes === "witness")) return `${id} is a ${known.kind} already; remove it first`;
		members.set(id, {
			...known ?? memberOf$1(id, "learner", weights[id]),
			becomes
		});
	}
	for (const [id, weight] of Object.entries(weights)) {
		const known = members.get(id);
		if (known === void 0) return `${id} is not a member`;
		members.set(known.id, {
			...known,
			weight
		});
	}
	const changed = joinFrom(config, [...members.values()]);
	return problemOf(changed) ?? changed;
}
function joinFrom(config, members) {
	const sorted = sortMembers(members);
	const before = countedOf(config);
	const after = sorted.filter(isCounted);
	return {
		members: sorted,
		old: before.length === after.length && before.every((one, i) => isSameIdentity(one, after[i]) && one.weight === after[i]?.weight) ? [] : before
	};
}
function countedOf(config) {
	return config.members.filter(isCounted);
}
function policyOf(config) {
	return quorumPolicy(countedOf(config), config.old);
}
function findMember(config, { id, disk }) {
	const isIt = (member) => member.id === id && member.disk === disk;
	return config.members.find(isIt) ?? config.old.find(isIt);
}
function namesOf$2(config) {
	return [...new Set([...config.members, ...config.old].map(({ id }) => id))];
}
function keepsNoPayload(config, id) {
	const member = config.members.find((one) => one.id === id) ?? config.old.find((one) => one.id === id);
	return member?.kind === "witness" || member?.becomes === "witness";
}
function describeConfig({ members, old }) {
	const of = (kind) => listOf(members.filter((member) => member.kind === kind));
	const counted = members.filter(isCounted);
	const weighted = [...counted, ...old].some(({ weight }) => weight !== 1);
	return {
		voters: listOf(counted),
		old: listOf(old),
		learners: of("learner"),
		witnesses: of("witness"),
		weights: weighted ? weightsOf(counted) : "",
		oldWeights: weighted ? weightsOf(old) : "",
		phase: old.length > 0 ? "joint" : "final"
	};
}
function toCommand(config) {
	return config;
}
function fromCommand(command) {
	return command;
}
function problemOf({ members, old }) {
	if (new Set(members.map(({ id }) => id)).size !== members.length) return "A node is named twice in the group";
	for (const { id, weight } of members) if (!Number.isInteger(weight) || weight < 0 || weight > WEIGHT_MAX) return `The weight of ${id} must be an integer from 0 to ${String(WEIGHT_MAX)}; got ${String(weight)}`;
	const counted = members.filter(isCounted);
	if (counted.every(({ weight }) => weight === 0)) return "The group needs voters with a weight above 0";
	if (!counted.some(({ kind }) => kind === "voter")) return "The group needs a voter that may lead";
	return old.length > 0 && old.every(({ weight }) => weight === 0) ? "The voters before had no weight" : void 0;
}
function isCounted({ kind }) {
	return kind !== "learner";
}
function isSameIdentity(a, b) {
	return a.id === b.id && a.disk === b.disk;
}
function listOf(members) {
	return members.map(({ id, disk }) => disk === "" ? id : `${id}/${disk}`).join(",");
}
function weightsOf(members) {
	return members.map(({ weight }) => weight).join(",");
}
function sortMembers(members) {
	return [...members].sort((a, b) => a.id < b.id ? -1 : a.id > b.id ? 1 : 0);
}
// src/components/raft/leader-lease.ts
var LeaderLease = class {
	#options;
	#timer;
	#untilMs = -1;
	#isHeld = false;
	#isSuspended = false;
	#floorMs = -1;
	#isOver = false;
	constructor(options) {
		this.#options = options;
		this.#timer = options.timers.create("lease", () => {
			this.#check();
		});
	}
	get isValid() {
		return this.#isHeld && this.#options.clock.monotonic() < this.#untilMs;
	}
	get isOver() {
		return this.#isOver;
	}
	renew(reachedMs) {
		if (this.#isOver || this.#isSuspended || reachedMs <= this.#floorMs) return;
		const { clock, leaseMs, observer, term } = this.#options;
		const now = clock.monotonic();
		const until = reachedMs + leaseMs;
		if (until <= this.#untilMs || until <= now) return;
		this.#untilMs = until;
		this.#timer.arm(until - now);
		observer.state("lease", "valid", {
			term,
			untilMs: until,
			leftMs: until - now
		});
		if (this.#isHeld) return;
		this.#isHeld = true;
		this.#options.onChange(true);
	}
	suspend() {
		this.#isSuspended = true;
		this.#drop();
	}
	resume() {
		this.#isSuspended = false;
		this.#floorMs = this.#options.clock.monotonic();
		this.#untilMs = -1;
	}
	close() {
		this.#timer.cancel();
		this.#end();
	}
	#check() {
		const left = this.#untilMs - this.#options.clock.monotonic();
		if (left > 0) this.#timer.arm(left);
		else this.#end();
	}
	#end() {
		if (!this.#isHeld) return;
		this.#isOver = true;
		this.#drop();
	}
	#drop() {
		if (!this.#isHeld) return;
		this.#isHeld = false;
		this.#options.observer.state("lease", "expired", {
			term: this.#options.term,
			untilMs: this.#untilMs,
			leftMs: 0
		});
		this.#options.onChange(false);
	}
};
// src/components/raft/read-rounds.ts
var ReadRounds = class {
	#begin;
	#waiting = [];
	#sent = 0;
	#confirmed = 0;
	constructor(begin) {
		this.#begin = begin;
	}
	get current() {
		return this.#waiting.length === 0 ? 0 : this.#sent;
	}
	ask(done) {
		const isIdle = this.#sent === this.#confirmed;
		this.#waiting.push({
			round: this.#sent + 1,
			done
		});
		if (isIdle) this.#next();
	}
	reached(round) {
		if (round <= this.#confirmed) return;
		this.#confirmed = round;
		while ((this.#waiting[0]?.round ?? Infinity) <= round) this.#waiting.shift()?.done(true);
		if (this.#waiting.length > 0 && this.#sent === this.#confirmed) this.#next();
	}
	close() {
		for (const { done } of this.#waiting.splice(0)) done(false);
	}
	#next() {
		this.#sent++;
		this.#begin();
	}
};
// src/components/raft/reconfiguration.ts
var Reconfiguration = class {
	#host;
	#done;
	#settled;
	#settledAt = -1;
	constructor(host) {
		this.#host = host;
	}
	request(change, done) {
		const next = (this.#isPending ? "another change is under way" : this.#host.refusal()) ?? changeGroup(this.#host.config(), change);
		if (typeof next === "string") {
			done({
				status: "refused",
				reason: next
			});
			return;
		}
		this.#done = done;
		this.#host.append(next);
	}
	advance() {
		if (this.#host.configIndex() > this.#host.commitIndex()) return;
		const config = this.#host.config();
		if (config === this.#settled && this.#settledAt === this.#host.diskChanges() && this.#done === void 0) return;
		if (config.old.length > 0) {
			if (this.#host.refusal() === void 0) this.#host.append({
				members: config.members,
				old: []
			});
			return;
		}
		const done = this.#done;
		this.#done = void 0;
		done?.({
			status: "committed",
			index: this.#host.configIndex()
		});
		if (!this.#host.isVoter()) this.#host.stepDown("removed from the group");
		else this.#correct(config);
	}
	close() {
		const done = this.#done;
		this.#done = void 0;
		done?.({ status: "unknown" });
	}
	get #isPending() {
		return this.#host.configIndex() > this.#host.commitIndex() || this.#host.config().old.length > 0;
	}
	#correct(config) {
		if (!this.#isAnythingWanted(config)) {
			this.#settled = config;
			this.#settledAt = this.#host.diskChanges();
			return;
		}
		const strays = config.members.filter((member) => this.#isStray(member));
		const ready = config.members.filter((member) => member.becomes !== "" && this.#host.isCaughtUp(member));
		if (strays.length === 0 && ready.length === 0 || this.#host.refusal() !== void 0) return;
		const next = joinFrom(config, config.members.map((member) => {
			if (strays.includes(member)) return relearn(member, this.#host.diskOf(member.id));
			return strays.length === 0 && ready.includes(member) ? promote(member) : member;
		}));
		if (countedOf(next).some(({ kind, weight }) => kind === "voter" && weight > 0)) this.#host.append(next);
	}
	#isAnythingWanted({ members }) {
		for (const member of members) if (member.becomes !== "" || this.#isStray(member)) return true;
		return false;
	}
	#isStray(member) {
		const disk = this.#host.diskOf(member.id);
		return disk !== void 0 && disk !== member.disk;
	}
};
function relearn(member, disk) {
	const becomes = member.kind === "learner" ? member.becomes : member.kind;
	return {
		...member,
		disk,
		kind: "learner",
		becomes
	};
}
function promote(member) {
	return {
		...member,
		kind: member.becomes === "" ? member.kind : member.becomes,
		becomes: ""
	};
}
// src/components/raft/progress.ts
var Progress = class {
	id;
	disk;
	hasAnswered = false;
	matchIndex = 0;
	nextIndex;
	ackedSentAtMs = -1;
	ackedRound = 0;
	inFlight = 0;
	appendSentAtMs = 0;
	isProbing = true;
	probeSentAtMs = 0;
	#probedIndex = 1;
	snapshot;
	constructor({ id, disk }, nextIndex) {
		this.id = id;
		this.nextIndex = nextIndex;
		this.disk = disk;
	}
	matched(index) {
		if (index <= this.matchIndex) return false;
		this.matchIndex = index;
		if (this.nextIndex <= index) this.nextIndex = index + 1;
		return true;
	}
	probeSent(sentAtMs) {
		this.probeSentAtMs = sentAtMs;
		this.#probedIndex = this.nextIndex;
	}
	get resumeIndex() {
		return this.isProbing ? this.#probedIndex : this.matchIndex + 1;
	}
	probe(nextIndex) {
		this.nextIndex = nextIndex;
		this.inFlight = 0;
		this.isProbing = true;
	}
};
// src/components/raft/snapshot.ts
function snapshotOf$1(place, state) {
	const { index, term, config } = place;
	if (state === void 0) return {
		index,
		term,
		config,
		state: null,
		isBare: true,
		hash: 0
	};
	return {
		index,
		term,
		config,
		state,
		isBare: false,
		hash: crc32(JSON.stringify(state)) | 0
	};
}
function withoutState(snapshot) {
	return snapshotOf$1(snapshot, void 0);
}
// src/components/raft/snapshot-sender.ts
const PIECE_UNITS = 65536;
var SnapshotSender$1 = class {
	index;
	#lastTerm;
	#text;
	#partSize;
	#offset = 0;
	#sentAtMs = -1;
	constructor(snapshot, isBare, partSize = PIECE_UNITS) {
		this.#partSize = partSize;
		this.index = snapshot.index;
		this.#lastTerm = snapshot.term;
		this.#text = JSON.stringify(isBare ? withoutState(snapshot) : snapshot);
	}
	next(now, patienceMs) {
		if (this.#sentAtMs >= 0 && now - this.#sentAtMs < patienceMs) return void 0;
		this.#sentAtMs = now;
		const offset = this.#offset;
		const size = this.#text.length;
		const piece = this.#text.slice(offset, offset + this.#partSize);
		return {
			index: this.index,
			lastTerm: this.#lastTerm,
			offset,
			size,
			piece,
			sentAtMs: now
		};
	}
	onReply({ index, offset, sentAtMs }) {
		if (index !== this.index || sentAtMs !== this.#sentAtMs || offset === this.#offset) return;
		this.#offset = offset;
		this.#sentAtMs = -1;
	}
};
// src/components/raft/replication.ts
var Replication = class {
	#host;
	#options;
	#progress = new Map();
	#met = new Set();
	#diskChanges = 0;
	constructor(host, options) {
		this.#host = host;
		this.#options = options;
	}
	get(id) {
		return this.#progress.get(id);
	}
	find({ id, disk }) {
		const progress = this.#progress.get(id);
		return progress?.disk === disk ? progress : void 0;
	}
	diskOf(id) {
		return this.#met.has(id) ? this.#progress.get(id)?.disk : void 0;
	}
	get diskChanges() {
		return this.#diskChanges;
	}
	setMembers(ids, nextIndex) {
		const { log, id: self } = this.#host;
		this.#diskChanges++;
		for (const id of this.#progress.keys()) if (!ids.includes(id)) this.#progress.delete(id);
		for (const id of ids) {
			if (id === self || this.#progress.has(id)) continue;
			const member = log.config.members.find((one) => one.id === id) ?? log.config.old.find((one) => one.id === id);
			this.#progress.set(id, new Progress({
				id,
				disk: member?.disk ?? ""
			}, nextIndex));
		}
	}
	meet(id, disk) {
		const progress = this.#progress.get(id);
		if (progress === void 0) return false;
		if (!this.#met.has(id)) {
			this.#met.add(id);
			this.#diskChanges++;
		}
		progress.hasAnswered = progress.disk === disk;
		if (progress.hasAnswered) return false;
		this.#diskChanges++;
		this.#progress.set(id, new Progress({
			id,
			disk
		}, this.#host.log.lastIndex));
		return true;
	}
	onReply(progress, reply) {
		if (!reply.success) {
			if (reply.sentAtMs >= progress.probeSentAtMs) {
				const next = this.#host.log.lastIndexNotAfter(reply.hintTerm, reply.hintIndex) + 1;
				progress.probe(next > progress.matchIndex ? next : progress.matchIndex + 1);
			}
			return false;
		}
		progress.inFlight = progress.inFlight > 0 ? progress.inFlight - 1 : 0;
		progress.isProbing = false;
		return progress.matched(reply.matchIndex);
	}
	onInstallReply(progress, reply) {
		progress.snapshot?.onReply(reply);
		if (reply.matchIndex === 0) return false;
		if (reply.matchIndex === progress.snapshot?.index) progress.snapshot = void 0;
		if (!progress.matched(reply.matchIndex)) return false;
		progress.probe(progress.nextIndex);
		return true;
	}
	recheck(id) {
		const progress = this.#progress.get(id);
		if (progress === void 0) return;
		progress.matchIndex = 0;
		progress.probe(this.#host.log.lastIndex);
		this.sendAppend(id, progress);
	}
	beat(now) {
		for (const progress of this.#progress.values()) this.#sendHeartbeat(progress.id, progress, now);
	}
	sendAll() {
		for (const progress of this.#progress.values()) this.sendAppend(progress.id, progress);
	}
	sendAppend(peer, progress) {
		const { log, config, clock } = this.#host;
		const { term } = this.#options;
		const { commitIndex } = log;
		if (progress.nextIndex <= log.base.index) {
			this.#sendSnapshot(peer, progress);
			return;
		}
		progress.snapshot = void 0;
		const window = progress.isProbing ? 1 : config.windowMax;
		while (progress.nextIndex <= log.lastIndex && progress.inFlight < window && !this.#options.isSilent()) {
			const prevIndex = progress.nextIndex - 1;
			const entries = this.#entriesFor(peer, progress.nextIndex);
			const sentAtMs = clock.monotonic();
			const append = {
				type: "raft.append",
				term,
				prevIndex,
				prevTerm: log.termAt(prevIndex),
				entries,
				commit: commitIndex,
				sentAtMs
			};
			this.#host.send(peer, this.#withRevoked(append));
			if (progress.isProbing) progress.probeSent(sentAtMs);
			progress.nextIndex += entries.length;
			progress.inFlight++;
			progress.appendSentAtMs = sentAtMs;
		}
	}
	#sendHeartbeat(peer, progress, now) {
		const { commitIndex } = this.#host.log;
		const round = this.#options.round();
		const commit = commitIndex < progress.matchIndex ? commitIndex : progress.matchIndex;
		const heartbeat = {
			type: "raft.heartbeat",
			term: this.#options.term,
			commit,
			leaderCommit: commitIndex,
			sentAtMs: now
		};
		this.#host.send(peer, this.#withRevoked(round === 0 ? heartbeat : {
			...heartbeat,
			round
		}));
		if (progress.inFlight > 0 && now - progress.appendSentAtMs >= 2 * this.#host.config.heartbeatMs) progress.probe(progress.resumeIndex);
		this.sendAppend(peer, progress);
	}
	#sendSnapshot(peer, progress) {
		const { log, clock, config } = this.#host;
		if (this.#options.isSilent()) return;
		if (progress.snapshot === void 0) {
			const snapshot = log.snapshotToSend();
			if (snapshot === void 0) return;
			progress.snapshot = new SnapshotSender$1(snapshot, keepsNoPayload(log.config, peer), config.partSize);
		}
		const piece = progress.snapshot.next(clock.monotonic(), 2 * config.heartbeatMs);
		if (piece === void 0) return;
		const install = {
			type: "raft.install",
			term: this.#options.term,
			...piece
		};
		this.#host.send(peer, this.#withRevoked(install));
	}
	#withRevoked(message) {
		const revoked = this.#options.revoked();
		return revoked === 0 ? message : {
			...message,
			revoked
		};
	}
	#entriesFor(peer, from) {
		const { log, config } = this.#host;
		const entries = log.slice(from, config.batchMax);
		if (!keepsNoPayload(log.config, peer)) return entries;
		return entries.map((entry) => {
			if (entry.type !== "command") return entry;
			const { index, term, type } = entry;
			return Object.freeze({
				index,
				term,
				type,
				command: null,
				client: "",
				seq: 0,
				mark: log.hashAt(index)
			});
		});
	}
};
// src/components/raft/transfer.ts
var Transfers = class {
	#host;
	#timer;
	#count = 0;
	#running;
	constructor(host) {
		this.#host = host;
	}
	get isRunning() {
		return this.#running !== void 0;
	}
	get revoked() {
		return this.#running === void 0 ? this.#count : this.#count - 1;
	}
	get target() {
		return this.#running?.target;
	}
	start(target, done) {
		this.#count++;
		this.#running = {
			target,
			done,
			isSent: false
		};
		this.#observe(target, "started");
		this.#host.suspend();
		this.#timer ??= this.#host.timers.create("transfer", () => {
			this.#abort();
		});
		this.#timer.arm(this.#host.electionTimeoutMs);
	}
	onMatch() {
		const running = this.#running;
		if (running === void 0 || running.isSent) return;
		running.isSent = true;
		this.#observe(running.target, "sent");
		this.#host.sendTimeoutNow(running.target, this.#count);
	}
	close() {
		this.#timer?.cancel();
		this.#end(this.#running?.isSent === true ? "handed-over" : "lost");
	}
	#abort() {
		if (this.#running === void 0) return;
		this.#end("aborted", () => {
			this.#host.resume();
		});
	}
	#end(outcome, before) {
		const running = this.#running;
		if (running === void 0) return;
		this.#running = void 0;
		this.#observe(running.target, outcome);
		before?.();
		running.done(outcome);
	}
	#observe(target, outcome) {
		this.#host.observer.point("raft.transfer", {
			term: this.#host.term,
			target,
			outcome
		});
	}
};
// src/components/raft/leadership.ts
const STUCK_TIMEOUTS = 10;
var Leadership = class {
	term;
	#host;
	#electedAtMs;
	#pending = new Map();
	#replication;
	#heartbeat;
	#lease;
	#reads;
	#transfers;
	#reconfiguration;
	#noopIndex;
	#commits;
	#policy;
	#counted = [];
	#values = [];
	#durableIndex;
	#reachedMs = -1;
	#isClosed = false;
	constructor(host, term) {
		this.#host = host;
		this.term = term;
		const { clock, timers, observer, log, config } = host;
		this.#electedAtMs = clock.monotonic();
		this.#commits = new CommitWatch(STUCK_TIMEOUTS * config.electionTimeoutMs, this.#electedAtMs);
		this.#durableIndex = log.lastIndex;
		this.#heartbeat = timers.create("heartbeat", () => {
			this.#tick();
		});
		this.#lease = new LeaderLease({
			term,
			clock,
			timers,
			observer,
			leaseMs: config.leaseMs,
			onChange: (isValid) => {
				host.onLeaseChange(isValid);
			}
		});
		this.#reads = new ReadRounds(() => {
			this.#startRound();
		});
		this.#transfers = this.#createTransfers();
		this.#reconfiguration = this.#createReconfiguration();
		this.#replication = new Replication(host, {
			term,
			isSilent: () => this.#lease.isOver || this.#isClosed,
			revoked: () => this.#transfers.revoked,
			round: () => this.#reads.current
		});
		this.#noopIndex = log.lastIndex + 1;
		this.#policy = policyOf(log.config);
		this.#follow(this.#noopIndex);
	}
	start() {
		this.#appendOwn("noop", {
			command: null,
			client: "",
			seq: 0
		});
		this.#tick();
	}
	get hasLease() {
		return this.#lease.isValid;
	}
	get isQuorumAcked() {
		const now = this.#host.clock.monotonic();
		const reached = this.#quorumAckedAt(now);
		return now - (reached > this.#electedAtMs ? reached : this.#electedAtMs) < this.#host.config.leaseMs;
	}
	get isReady() {
		return this.#host.log.commitIndex >= this.#noopIndex;
	}
	needs(member) {
		const now = this.#host.clock.monotonic();
		const missed = this.#replication.get(member);
		return this.#reached(now, (progress) => progress === missed ? -1 : progress.ackedSentAtMs) <= now - this.#host.config.electionTimeoutMs;
	}
	get isTransferring() {
		return this.#transfers.isRunning;
	}
	propose(command, done) {
		if (this.#transfers.isRunning) {
			done({
				status: "refused",
				leader: ""
			});
			return;
		}
		const entry = this.#appendOwn("command", command);
		this.#pending.set(entry.index, done);
		this.#replication.sendAll();
	}
	readIndex(done) {
		if (!this.isReady || this.#lease.isOver) done(false);
		else this.#reads.ask(done);
	}
	transferTo(target, done) {
		const chosen = this.isReady && !this.#transfers.isRunning ? this.#chooseTarget(target) : void 0;
		if (chosen === void 0) {
			done("refused");
			return;
		}
		this.#transfers.start(chosen, done);
		this.#replication.sendAll();
		this.#checkTransfer();
	}
	reconfigure(change, done) {
		this.#reconfiguration.request(change, done);
	}
	onConfig() {
		this.#follow(this.#host.log.lastIndex);
	}
	#follow(nextIndex) {
		const { log, id } = this.#host;
		const disk = this.#host.disk();
		this.#policy = policyOf(log.config);
		this.#reachedMs = -1;
		this.#replication.setMembers(namesOf$2(log.config), nextIndex);
		this.#counted = this.#policy.voters.map((voter) => voter.id !== id ? this.#replication.find(voter) : voter.disk === disk ? "self" : void 0);
	}
	onApplied(entry, result) {
		const done = this.#pending.get(entry.index);
		if (done === void 0) return;
		this.#pending.delete(entry.index);
		done({
			status: "committed",
			index: entry.index,
			result
		});
	}
	onHeartbeatReply(from, reply) {
		const progress = this.#knownAs(from, reply.disk ?? "");
		if (progress === void 0) return;
		if (reply.round !== void 0 && reply.round > progress.ackedRound) progress.ackedRound = reply.round;
		this.#acked(progress, reply.sentAtMs);
		if (reply.round !== void 0) this.#countRound();
	}
	onAppendReply(from, reply) {
		const progress = this.#knownAs(from, reply.disk ?? "");
		if (progress === void 0) return;
		this.#acked(progress, reply.sentAtMs);
		if (this.#replication.onReply(progress, reply) && progress.matchIndex > this.#host.log.commitIndex) this.#advanceCommit();
		this.#checkTransfer();
		this.#reconfiguration.advance();
		this.#replication.sendAppend(from, progress);
	}
	onInstallReply(from, reply) {
		const progress = this.#knownAs(from, reply.disk ?? "");
		if (progress === void 0) return;
		if (this.#replication.onInstallReply(progress, reply)) this.#advanceCommit();
		this.#reconfiguration.advance();
		this.#replication.sendAppend(from, progress);
	}
	recheck(member) {
		this.#replication.recheck(member);
	}
	close() {
		this.#isClosed = true;
		this.#heartbeat.cancel();
		this.#lease.close();
		this.#transfers.close();
		this.#reconfiguration.close();
		this.#reads.close();
		for (const done of this.#pending.values()) done({ status: "unknown" });
		this.#pending.clear();
	}
	#knownAs(from, disk) {
		const known = this.#replication.get(from);
		if (known?.hasAnswered === true && known.disk === disk) return known;
		if (this.#replication.meet(from, disk)) {
			this.onConfig();
			this.#reconfiguration.advance();
		}
		return this.#replication.get(from);
	}
	#appendOwn(type, { command, client, seq }) {
		const { log } = this.#host;
		const entry = Object.freeze({
			index: log.lastIndex + 1,
			term: this.term,
			type,
			command,
			client,
			seq
		});
		log.append(entry, () => {
			if (this.#isClosed) return;
			this.#durableIndex = entry.index;
			this.#advanceCommit();
		});
		return entry;
	}
	#tick() {
		const { config, clock } = this.#host;
		const now = clock.monotonic();
		const reached = this.#quorumAckedAt(now);
		if (now - (reached > this.#electedAtMs ? reached : this.#electedAtMs) >= config.electionTimeoutMs) {
			this.#host.stepDown("a quorum has not answered for one election timeout");
			return;
		}
		if (this.#commits.isStuck(this.#host.log, now) && this.#canOthersElect(now)) {
			this.#host.demote(`nothing was committed for ${String(STUCK_TIMEOUTS)} election timeouts`);
			return;
		}
		this.#heartbeat.arm(config.heartbeatMs);
		if (this.#lease.isOver) return;
		this.#replication.beat(now);
		if (reached === now) this.#extendLease();
		this.#reconfiguration.advance();
	}
	#acked(progress, sentAtMs) {
		if (sentAtMs <= progress.ackedSentAtMs) return;
		progress.ackedSentAtMs = sentAtMs;
		if (sentAtMs > this.#reachedMs) this.#extendLease();
	}
	#reached(own, of) {
		const counted = this.#counted;
		const values = this.#values;
		if (values.length !== counted.length) values.length = counted.length;
		for (let i = 0; i < counted.length; i++) {
			const one = counted[i];
			values[i] = one === "self" ? own : one === void 0 ? -1 : of(one);
		}
		return this.#policy.reached(values);
	}
	#quorumAckedAt(now) {
		return this.#reached(now, (progress) => progress.ackedSentAtMs);
	}
	#canOthersElect(now) {
		return this.#reached(-1, (progress) => progress.ackedSentAtMs) > now - this.#host.config.electionTimeoutMs;
	}
	#extendLease() {
		if (this.#isClosed || !this.isReady) return;
		const now = this.#host.clock.monotonic();
		const reached = this.#quorumAckedAt(now);
		if (reached < now) this.#reachedMs = reached;
		this.#lease.renew(reached);
	}
	#startRound() {
		this.#replication.beat(this.#host.clock.monotonic());
		this.#countRound();
	}
	#countRound() {
		const { current } = this.#reads;
		if (current > 0) this.#reads.reached(this.#reached(current, (progress) => progress.ackedRound));
	}
	#advanceCommit() {
		const { log } = this.#host;
		const index = this.#reached(this.#durableIndex, (progress) => progress.matchIndex);
		if (index <= log.commitIndex || log.termAt(index) !== this.term) return;
		log.commitTo(index, this.term);
		this.#extendLease();
		this.#reconfiguration.advance();
	}
	#chooseTarget(wanted) {
		const { log, id, config, clock } = this.#host;
		const since = clock.monotonic() - config.electionTimeoutMs;
		let best;
		for (const member of log.config.members) {
			const progress = this.#replication.find(member);
			const isWanted = wanted === void 0 ? this.#host.isTransferTarget(member.id) : member.id === wanted;
			if (member.id === id || member.kind !== "voter" || progress === void 0 || !isWanted) continue;
			if (progress.snapshot !== void 0) continue;
			if (progress.ackedSentAtMs < since || progress.matchIndex <= (best?.matchIndex ?? -1)) continue;
			best = {
				id: member.id,
				matchIndex: progress.matchIndex
			};
		}
		return best?.id;
	}
	#checkTransfer() {
		const { target } = this.#transfers;
		if ((target === void 0 ? void 0 : this.#replication.get(target))?.matchIndex === this.#host.log.lastIndex) this.#transfers.onMatch();
	}
	#createTransfers() {
		const { timers, observer, config } = this.#host;
		return new Transfers({
			term: this.term,
			timers,
			observer,
			electionTimeoutMs: config.electionTimeoutMs,
			sendTimeoutNow: (target, transfer) => {
				this.#host.send(target, {
					type: "raft.timeout-now",
					term: this.term,
					transfer
				});
			},
			suspend: () => {
				this.#lease.suspend();
			},
			resume: () => {
				this.#lease.resume();
			}
		});
	}
	#createReconfiguration() {
		const { log, clock, config, id } = this.#host;
		const disk = this.#host.disk();
		return new Reconfiguration({
			config: () => log.config,
			configIndex: () => log.configIndex,
			commitIndex: () => log.commitIndex,
			refusal: () => {
				if (!this.isReady) return "the leader has not committed an entry of its term yet";
				if (this.#transfers.isRunning) return "leadership is being handed over";
				return this.#isClosed || !this.hasLease ? "the leader has no lease" : void 0;
			},
			append: (next) => {
				this.#appendOwn("config", {
					command: toCommand(next),
					client: "",
					seq: 0
				});
				this.#replication.sendAll();
			},
			diskOf: (member) => member === id ? disk : this.#replication.diskOf(member),
			diskChanges: () => this.#replication.diskChanges,
			isCaughtUp: (member) => {
				const progress = this.#replication.find(member);
				if (progress === void 0 || progress.ackedSentAtMs < clock.monotonic() - config.electionTimeoutMs) return false;
				return progress.matchIndex >= log.commitIndex;
			},
			isVoter: () => {
				const kind = findMember(log.config, {
					id,
					disk
				})?.kind;
				return kind !== void 0 && kind !== "learner";
			},
			stepDown: (reason) => {
				if (!this.#isClosed) this.#host.stepDown(reason);
			}
		});
	}
};
// src/components/raft/installing.ts
var Installing = class {
	#options;
	#timer;
	#incoming;
	constructor(options) {
		this.#options = options;
	}
	get isActive() {
		return this.#incoming !== void 0;
	}
	get length() {
		return this.#incoming?.length ?? 0;
	}
	take(from, { term, index, size, offset, piece }) {
		let incoming = this.#incoming;
		if (incoming?.term !== term || incoming.index !== index) {
			incoming = {
				term,
				index,
				size,
				pieces: [],
				length: 0
			};
			this.#incoming = incoming;
			this.#options.observer.state("snapshot", "installing", {
				index,
				from
			});
		}
		this.#timer ??= this.#options.timers.create("snapshot", () => {
			this.abandon();
		});
		this.#timer.arm(this.#options.patienceMs);
		if (offset !== incoming.length) return void 0;
		incoming.pieces.push(piece);
		incoming.length += piece.length;
		if (incoming.length < size) return void 0;
		const text = incoming.pieces.join("");
		this.abandon();
		return JSON.parse(text);
	}
	abandon() {
		if (this.#incoming === void 0) return;
		this.#incoming = void 0;
		this.#timer?.cancel();
		this.#options.observer.state("snapshot", "idle");
	}
};
// src/components/raft/following.ts
const NOWHERE = {
	success: false,
	matchIndex: 0,
	hintIndex: 0,
	hintTerm: 0
};
const NO_PROMISE = -1;
var Following = class {
	#host;
	#log;
	#state;
	#agreedTerm = -1;
	#leaderCommit = 0;
	#installing;
	constructor(host) {
		this.#host = host;
		this.#log = host.log;
		this.#state = host.state;
		this.#installing = new Installing(host);
	}
	get isCaughtUp() {
		const { hearsLeader, term } = this.#state;
		if (this.#log.hasMarks || this.#installing.isActive) return false;
		return hearsLeader && this.#agreedTerm === term && this.#log.appliedIndex >= this.#leaderCommit;
	}
	onHeartbeat(from, { term, commit, leaderCommit, sentAtMs, revoked, round }) {
		if (!this.#follow(from, term, revoked)) {
			this.reply(from, {
				type: "raft.heartbeat-reply",
				term: this.#state.term,
				sentAtMs: NO_PROMISE
			});
			return;
		}
		this.#leaderCommit = leaderCommit;
		this.#commitTo(commit < this.#log.lastIndex ? commit : this.#log.lastIndex);
		const reply = {
			type: "raft.heartbeat-reply",
			term: this.#state.term,
			sentAtMs
		};
		this.reply(from, round === void 0 ? reply : {
			...reply,
			round
		});
	}
	onAppend(from, message) {
		const { term, prevIndex, prevTerm, sentAtMs } = message;
		if (!this.#follow(from, term, message.revoked)) {
			this.#answer(from, NO_PROMISE, NOWHERE);
			return;
		}
		const { base } = this.#log;
		if (prevIndex >= base.index && this.#log.termAt(prevIndex) !== prevTerm) {
			const last = this.#log.lastIndex;
			const hintIndex = this.#log.lastIndexNotAfter(prevTerm, prevIndex < last ? prevIndex : last);
			this.#answer(from, sentAtMs, {
				...NOWHERE,
				hintIndex,
				hintTerm: this.#log.termAt(hintIndex)
			});
			return;
		}
		const lastIndex = prevIndex + message.entries.length;
		const matchIndex = lastIndex > base.index ? lastIndex : base.index;
		this.#log.merge(message.entries);
		this.#agreedTerm = term;
		if (message.commit > this.#leaderCommit) this.#leaderCommit = message.commit;
		this.#commitTo(message.commit < matchIndex ? message.commit : matchIndex);
		this.#answer(from, sentAtMs, {
			success: true,
			matchIndex,
			hintIndex: 0,
			hintTerm: 0
		});
	}
	onInstall(from, message) {
		const { term, index, sentAtMs } = message;
		if (this.#follow(from, term, message.revoked) && index > this.#log.commitIndex) {
			const snapshot = this.#installing.take(from, message);
			if (snapshot !== void 0) {
				this.#log.install(snapshot, from);
				this.#agreedTerm = term;
			}
		}
		const [offset, matchIndex] = term === this.#state.term && index <= this.#log.commitIndex ? [message.size, index] : [this.#installing.length, 0];
		this.reply(from, {
			type: "raft.install-reply",
			term: this.#state.term,
			index,
			offset,
			matchIndex,
			sentAtMs
		});
	}
	reply(to, unsigned) {
		const { term } = this.#state;
		const disk = this.#host.disk();
		const message = disk === "" ? unsigned : {
			...unsigned,
			disk
		};
		if (this.#log.isDurable) {
			this.#host.send(to, message);
			return;
		}
		if (message.type === "raft.heartbeat-reply" && this.#state.durableTerm === term) {
			this.#host.send(to, message);
			return;
		}
		this.#log.whenDurable(() => {
			if (this.#state.term === term) this.#host.send(to, message);
		});
	}
	#answer(to, sentAtMs, { success, matchIndex, hintIndex, hintTerm }) {
		const { term } = this.#state;
		this.reply(to, {
			type: "raft.append-reply",
			term,
			success,
			matchIndex,
			hintIndex,
			hintTerm,
			sentAtMs
		});
	}
	#follow(from, term, revoked = 0) {
		const state = this.#state;
		if (term < state.term) return false;
		if (term === state.term) state.revoke(revoked);
		const isFollowing = state.role === "follower" && state.leader === from;
		if (term > state.term || !(isFollowing || this.#host.campaignsByOrder())) {
			if (term > state.term) this.#installing.abandon();
			this.#host.becomeFollower(term, from);
			state.revoke(revoked);
		}
		state.leaderHeardMs = this.#host.clock.monotonic();
		this.#host.armElection();
		return true;
	}
	#commitTo(index) {
		this.#log.commitTo(index, this.#state.term);
	}
};
// src/components/raft/member-state.ts
var MemberState = class {
	role = "follower";
	leader = "";
	leaderHeardMs = -1;
	#log;
	#clock;
	#observer;
	#electionTimeoutMs;
	#term = 0;
	#votedFor = "";
	#durableTerm = 0;
	#revoked = 0;
	constructor(options) {
		this.#log = options.log;
		this.#clock = options.clock;
		this.#observer = options.observer;
		this.#electionTimeoutMs = options.electionTimeoutMs;
	}
	get term() {
		return this.#term;
	}
	get votedFor() {
		return this.#votedFor;
	}
	get durableTerm() {
		return this.#durableTerm;
	}
	get isLeader() {
		return this.role === "leader";
	}
	get hearsLeader() {
		if (this.isLeader) return true;
		return this.leader !== "" && this.#clock.monotonic() - this.leaderHeardMs < this.#electionTimeoutMs;
	}
	restore(term, votedFor) {
		this.#term = term;
		this.#votedFor = votedFor;
		this.#log.whenDurable(() => {
			this.#durableTerm = term;
		});
	}
	get revoked() {
		return this.#revoked;
	}
	revoke(transfer) {
		if (transfer > this.#revoked) this.#revoked = transfer;
	}
	setTerm(term, votedFor) {
		assert(term >= this.#term, "terms only grow", {
			term,
			current: this.#term
		});
		if (term > this.#term) this.#revoked = 0;
		this.#term = term;
		this.#votedFor = votedFor;
		this.#log.saveVote(term, votedFor);
		this.#log.whenDurable(() => {
			this.#durableTerm = term;
		});
	}
	observeRole() {
		if (!this.isLeader) this.#observer.state("role", this.role, {
			term: this.#term,
			leader: this.leader
		});
	}
};
// src/components/raft/config-history.ts
var ConfigHistory = class {
	#configs;
	constructor(founding) {
		this.#configs = [{
			index: 0,
			term: 0,
			config: founding
		}];
	}
	get newest() {
		return this.#configs.at(-1);
	}
	at(index) {
		return this.#configs.findLast((one) => one.index <= index);
	}
	add({ type, index, term, command }) {
		if (type !== "config" || index <= this.#configs[0].index) return false;
		this.#configs.push({
			index,
			term,
			config: fromCommand(command)
		});
		return true;
	}
	truncate(from) {
		const { length } = this.#configs;
		while (this.newest.index >= from) this.#configs.pop();
		return this.#configs.length < length;
	}
	restore(snapshot, isHeld) {
		const { index, term } = this.newest;
		const later = isHeld ? this.#configs.filter((one) => one.index > snapshot.index) : [];
		this.#configs = [snapshot.config, ...later];
		return this.newest.index !== index || this.newest.term !== term;
	}
};
// src/components/raft/raft-log.ts
const SLICES = 4;
const LARGE_BYTES = 16384;
const SLICE_BYTES_MAX = 1048576;
var RaftLog = class {
	#base = {
		index: 0,
		term: 0
	};
	#entries = [];
	#slices = [];
	#large = new Map();
	get base() {
		return this.#base;
	}
	get lastIndex() {
		return this.#base.index + this.#entries.length;
	}
	get lastTerm() {
		return this.termAt(this.lastIndex);
	}
	entry(index) {
		return this.#at(index)?.entry;
	}
	termAt(index) {
		return index === this.#base.index ? this.#base.term : this.#at(index)?.entry.term ?? -1;
	}
	hashAt(index) {
		return this.#at(index).hash;
	}
	append(entry, hash, bytes = 0) {
		const { lastIndex, lastTerm } = this;
		assert(entry.index === lastIndex + 1, "an append leaves no gap", {
			index: entry.index,
			lastIndex
		});
		assert(entry.term >= lastTerm, "terms never decrease along the log", {
			term: entry.term,
			lastTerm
		});
		this.#entries.push({
			entry,
			hash
		});
		if (bytes > LARGE_BYTES) this.#large.set(entry.index, bytes);
	}
	truncate(index) {
		this.#entries.length = index - 1 - this.#base.index;
		this.#slices = [];
		for (const large of this.#large.keys()) if (large >= index) this.#large.delete(large);
	}
	rebase({ index, term }) {
		const isHeld = this.termAt(index) === term;
		this.#entries.splice(0, isHeld ? index - this.#base.index : this.#entries.length);
		this.#base = {
			index,
			term
		};
		this.#slices = [];
		for (const large of this.#large.keys()) if (large <= index || !isHeld) this.#large.delete(large);
		return isHeld;
	}
	slice(index, max) {
		const count = this.#large.size === 0 ? max : this.#fitting(index, max);
		const place = index % SLICES + (index + count <= this.lastIndex ? SLICES : 0);
		const known = this.#slices[place];
		if (known?.length === Math.min(count, this.lastIndex - index + 1) && known[0]?.index === index) return known;
		return this.#slices[place] = this.#copy(index, count);
	}
	after(index) {
		return this.#copy(index + 1, this.#entries.length);
	}
	lastIndexNotAfter(term, index) {
		let at = index < this.lastIndex ? index : this.lastIndex;
		while (at >= this.#base.index && at > 0 && this.termAt(at) > term) at--;
		return at;
	}
	isUpToDate(lastTerm, lastIndex) {
		return lastTerm > this.lastTerm || lastTerm === this.lastTerm && lastIndex >= this.lastIndex;
	}
	#fitting(index, max) {
		let bytes = this.#large.get(index) ?? 0;
		for (let count = 1; count < max; count++) {
			bytes += this.#large.get(index + count) ?? 0;
			if (bytes > SLICE_BYTES_MAX) return count;
		}
		return max;
	}
	#copy(index, count) {
		const from = index - 1 - this.#base.index;
		const entries = new Array(Math.max(0, Math.min(count, this.#entries.length - from)));
		for (let i = 0; i < entries.length; i++) entries[i] = this.#entries[from + i].entry;
		return entries;
	}
	#at(index) {
		return this.#entries[index - 1 - this.#base.index];
	}
};
// src/components/raft/disk-owner.ts
function requireOwner(owner, id, file) {
	if (owner === "" || owner === id) return;
	throw new FailStopError(`"${file}" was written by node ${owner}, and this is ${id}. Each node needs a disk of its own; this one was not touched.`, {
		node: id,
		owner,
		file
	});
}
// src/components/raft/disk-room.ts
const RETRY_MS$4 = 100;
var DiskRoom = class {
	#timers;
	#waiting = 0;
	constructor(timers) {
		this.#timers = timers;
	}
	get isFull() {
		return this.#waiting > 0;
	}
	async fit(write) {
		try {
			await write();
		} catch (error) {
			await this.fitAfter(error, write);
		}
	}
	async fitAfter(error, write) {
		if (!isFullDisk(error)) throw error;
		await this.#waitFor(write);
	}
	async #waitFor(write) {
		this.#waiting++;
		try {
			do
				await this.#pause();
			while (!await fits(write));
		} finally {
			this.#waiting--;
		}
	}
	#pause() {
		return new Promise((resolve) => {
			this.#timers.create("disk full", resolve).arm(RETRY_MS$4);
		});
	}
};
async function fits(write) {
	try {
		await write();
		return true;
	} catch (error) {
		if (!isFullDisk(error)) throw error;
		return false;
	}
}
function isFullDisk(error) {
	return error instanceof DiskError && error.code === "DISK_FULL";
}
// src/components/raft/encoded-entries.ts
const REMEMBERED = 1024;
const FRAME_BYTES_MAX = 1024;
var EncodedEntries = class {
	#entries = new Array(REMEMBERED).fill(void 0);
	#encoded = new Array(REMEMBERED).fill(void 0);
	find(entry) {
		const place = entry.index % REMEMBERED;
		return this.#entries[place] === entry ? this.#encoded[place] : void 0;
	}
	keep(entry, frame, checksum) {
		if (frame.length > FRAME_BYTES_MAX) return;
		const place = entry.index % REMEMBERED;
		this.#entries[place] = entry;
		this.#encoded[place] = {
			frame: Buffer.from(frame),
			checksum
		};
	}
};
const BYTES_PER_UNIT = 3;
const PAGE_BYTES = 4096;
function newPage(size) {
	const memory = new ArrayBuffer(size);
	return {
		memory,
		bytes: Buffer.from(memory)
	};
}
function viewOf({ memory }, start, length) {
	return new Uint8Array(memory, start, length);
}
var FrameBuffer = class {
	#page = newPage(PAGE_BYTES);
	#spare;
	#length = 0;
	#last = 0;
	get isEmpty() {
		return this.#length === 0;
	}
	add(frame) {
		const text = JSON.stringify(frame);
		const start = this.#length + 8;
		this.#reserve(start + text.length * BYTES_PER_UNIT);
		const written = this.#page.bytes.write(text, start);
		const checksum = crc32(viewOf(this.#page, start, written));
		this.#page.bytes.writeUInt32LE(written, this.#length);
		this.#page.bytes.writeUInt32LE(checksum, this.#length + 4);
		this.#last = this.#length;
		this.#length = start + written;
		return checksum;
	}
	addEncoded(frame) {
		const end = this.#length + frame.length;
		this.#reserve(end);
		this.#page.bytes.set(frame, this.#length);
		this.#last = this.#length;
		this.#length = end;
	}
	get last() {
		return viewOf(this.#page, this.#last, this.lastBytes);
	}
	get lastBytes() {
		return this.#length - this.#last;
	}
	take() {
		const taken = Buffer.from(viewOf(this.#page, 0, this.#length));
		this.#last = 0;
		this.#length = 0;
		return taken;
	}
	lend() {
		const page = this.#page;
		const lent = viewOf(page, 0, this.#length);
		this.#page = this.#spare ?? newPage(PAGE_BYTES);
		this.#spare = page;
		this.#last = 0;
		this.#length = 0;
		return lent;
	}
	#reserve(size) {
		const { length } = this.#page.bytes;
		if (size <= length) return;
		const larger = newPage(Math.max(size, 2 * length));
		larger.bytes.set(viewOf(this.#page, 0, this.#length));
		this.#page = larger;
	}
};
// src/components/raft/frame-reader.ts
const decoder = new TextDecoder();
function readFrames(bytes, path) {
	const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
	const frames = [];
	let at = 0;
	while (at + 8 <= bytes.length) {
		const length = view.getUint32(at, true);
		const end = at + 8 + length;
		if (end > bytes.length) break;
		const body = bytes.subarray(at + 8, end);
		const checksum = view.getUint32(at + 4, true);
		if (length === 0 || crc32(body) !== checksum) {
			if (end === bytes.length || isZero(bytes.subarray(at))) break;
			throw new FailStopError(`The log "${path}" is damaged at byte ${String(at)} of ${String(bytes.length)}, before its end.`, {
				file: path,
				at
			});
		}
		frames.push({
			value: JSON.parse(decoder.decode(body)),
			checksum,
			bytes: length
		});
		at = end;
	}
	return {
		frames,
		length: at
	};
}
function isZero(bytes) {
	return bytes.every((byte) => byte === 0);
}
// src/components/raft/stored-state.ts
const NOTHING_STORED = {
	term: 0,
	votedFor: "",
	snapshot: void 0,
	base: {
		index: 0,
		term: 0
	},
	entries: []
};
function foldFrames(frames) {
	let { term, votedFor, snapshot, base } = NOTHING_STORED;
	let disk = "";
	let entries = [];
	for (const { value, checksum, bytes } of frames) {
		const frame = value;
		switch (frame[0]) {
			case "vote":
				[, term, votedFor] = frame;
				break;
			case "entry":
				entries.push({
					entry: Object.freeze(frame[1]),
					hash: frame[1].mark ?? checksum | 0,
					bytes
				});
				break;
			case "truncate":
				entries.length = frame[1] - 1 - base.index;
				break;
			case "owner": break;
			case "disk":
				disk = frame[1];
				break;
			case "snapshot": {
				const [, taken, start] = frame;
				const at = start.index - base.index;
				entries = entries[at - 1]?.entry.term === start.term ? entries.slice(at) : [];
				snapshot = taken;
				base = start;
			}
		}
	}
	return {
		term,
		votedFor,
		snapshot,
		base,
		entries,
		isNew: false,
		disk
	};
}
// src/components/raft/raft-storage.ts
const DIRECTORY$1 = "raft";
const FILE = "raft/log";
const FILE_NEW = "raft/log.new";
var RaftStorage = class {
	#id;
	#disk;
	#clock;
	#room;
	#buffer = new FrameBuffer();
	#encoded;
	#isOwned = false;
	#waiting = [];
	#rewrite;
	#isWriting = false;
	#vote = {
		term: 0,
		votedFor: ""
	};
	#name = "";
	#syncSince;
	#lastWriteMs = 0;
	#durableLength = 0;
	#bytes = new Uint8Array(0);
	#round = [];
	#onAppended = () => {
		this.#disk.sync(FILE).then(this.#onSynced, this.#onNotSynced);
	};
	#onNotAppended = (error) => this.#writeLater(error);
	#onSynced = () => {
		this.#durableLength += this.#bytes.length;
		this.#endWrite();
		this.#endRound(this.#round);
	};
	#onNotSynced = (error) => this.#giveUp(error);
	constructor(options) {
		this.#encoded = options.caches?.of(EncodedEntries);
		this.#id = options.id;
		this.#disk = options.disk;
		this.#clock = options.clock;
		this.#room = new DiskRoom(options.timers);
	}
	async load(newDisk = () => "") {
		const bytes = await this.#disk.read(FILE);
		const disk = bytes === void 0 ? newDisk() : "";
		const { frames, length } = readFrames(bytes ?? new Uint8Array(0), FILE);
		this.#isOwned = isOwnedBy(this.#id, frames);
		if (bytes === void 0) await this.#create(disk);
		await this.#disk.syncDirectory(DIRECTORY$1);
		this.#name = disk;
		if (bytes === void 0) return {
			...NOTHING_STORED,
			isNew: true,
			disk
		};
		if (length < bytes.length) await this.#disk.truncate(FILE, length);
		this.#durableLength = length;
		const stored = foldFrames(frames);
		this.#name = stored.disk;
		this.saveVote(stored.term, stored.votedFor);
		return stored;
	}
	get writeMs() {
		const present = this.#syncSince === void 0 ? 0 : this.#clock.monotonic() - this.#syncSince;
		return present > this.#lastWriteMs ? present : this.#lastWriteMs;
	}
	get isFull() {
		return this.#room.isFull;
	}
	get isDurable() {
		return !this.#isWriting && this.#buffer.isEmpty;
	}
	saveVote(term, votedFor) {
		this.#vote = {
			term,
			votedFor
		};
		this.#save([
			"vote",
			term,
			votedFor
		]);
	}
	saveEntry(entry) {
		const known = this.#encoded?.find(entry);
		const checksum = known === void 0 ? this.#save(["entry", entry]) : this.#saveEncoded(known);
		if (known === void 0) this.#encoded?.keep(entry, this.#buffer.last, checksum);
		return entry.mark ?? checksum;
	}
	get entryBytes() {
		return this.#buffer.lastBytes;
	}
	saveTruncate(from) {
		this.#save(["truncate", from]);
	}
	saveSnapshot(snapshot) {
		this.#save([
			"snapshot",
			snapshot,
			{
				index: snapshot.index,
				term: snapshot.term
			}
		]);
	}
	rewrite(image, done) {
		this.#rewrite = {
			image,
			done
		};
		if (!this.#isWriting) this.#flush();
	}
	whenDurable(then) {
		if (this.isDurable) {
			then();
			return;
		}
		this.#waiting.push(then);
		if (!this.#isWriting) this.#flush();
	}
	async #create(disk) {
		if (disk === "") {
			await this.#disk.write(FILE, new Uint8Array(0));
			return;
		}
		const frame = new FrameBuffer();
		frame.add(["owner", this.#id]);
		this.#isOwned = true;
		frame.add(["disk", disk]);
		await this.#disk.write(FILE_NEW, frame.take());
		await this.#disk.sync(FILE_NEW);
		await this.#disk.rename(FILE_NEW, FILE);
	}
	#save(frame) {
		this.#sign();
		return this.#buffer.add(frame) | 0;
	}
	#saveEncoded({ frame, checksum }) {
		this.#sign();
		this.#buffer.addEncoded(frame);
		return checksum;
	}
	#sign() {
		if (!this.#isOwned) this.#buffer.add(["owner", this.#id]);
		this.#isOwned = true;
	}
	#flush() {
		this.#isWriting = true;
		while (!this.#buffer.isEmpty || this.#waiting.length > 0 || this.#rewrite !== void 0) {
			const rewrite = this.#rewrite;
			const round = this.#waiting;
			this.#waiting = [];
			this.#rewrite = void 0;
			const bytes = this.#buffer.lend();
			if (rewrite !== void 0) {
				this.#flushAnew(rewrite, bytes, round);
				return;
			}
			if (bytes.length > 0) {
				this.#write(bytes, round);
				return;
			}
			for (const then of round) then();
		}
		this.#isWriting = false;
	}
	async #flushAnew({ image, done }, bytes, round) {
		const isRewritten = await this.#replace(image());
		round.push(() => {
			done(isRewritten);
		});
		if (isRewritten || bytes.length === 0) this.#endRound(round);
		else this.#write(bytes, round);
	}
	#write(bytes, round) {
		this.#bytes = bytes;
		this.#round = round;
		this.#syncSince = this.#clock.monotonic();
		this.#disk.append(FILE, bytes).then(this.#onAppended, this.#onNotAppended);
	}
	#endRound(round) {
		for (const then of round) then();
		this.#flush();
	}
	async #writeLater(error) {
		this.#syncSince = void 0;
		try {
			await this.#room.fitAfter(error, () => this.#append(this.#bytes));
			await this.#disk.sync(FILE);
		} catch (cause) {
			await this.#giveUp(cause);
		}
		this.#onSynced();
	}
	async #giveUp(cause) {
		await this.#disk.truncate(FILE, this.#durableLength).catch(() => void 0);
		throw notDurable(cause);
	}
	async #replace({ snapshot, base, entries }) {
		const image = new FrameBuffer();
		image.add(["owner", this.#id]);
		if (this.#name !== "") image.add(["disk", this.#name]);
		image.add([
			"vote",
			this.#vote.term,
			this.#vote.votedFor
		]);
		image.add([
			"snapshot",
			snapshot,
			base
		]);
		for (const entry of entries) image.add(["entry", entry]);
		const bytes = image.take();
		this.#syncSince = this.#clock.monotonic();
		try {
			if (!await this.#writeNew(bytes)) return false;
			await this.#disk.sync(FILE_NEW);
			await this.#disk.rename(FILE_NEW, FILE);
			await this.#disk.syncDirectory(DIRECTORY$1);
		} catch (error) {
			throw notDurable(error);
		}
		this.#durableLength = bytes.length;
		this.#endWrite();
		return true;
	}
	async #writeNew(bytes) {
		if (await fits(() => this.#disk.write(FILE_NEW, bytes))) return true;
		this.#syncSince = void 0;
		await this.#disk.remove(FILE_NEW);
		return false;
	}
	#endWrite() {
		const since = this.#syncSince ?? 0;
		this.#syncSince = void 0;
		this.#lastWriteMs = this.#clock.monotonic() - since;
	}
	async #append(bytes) {
		this.#syncSince = this.#clock.monotonic();
		try {
			await this.#disk.append(FILE, bytes);
		} catch (error) {
			this.#syncSince = void 0;
			throw error;
		}
	}
};
function notDurable(cause) {
	return new FailStopError("The Raft log could not be made durable; nothing that depends on it may be answered.", { file: FILE }, { cause });
}
function isOwnedBy(id, frames) {
	const owned = frames.map(({ value }) => value).filter((frame) => frame[0] === "owner");
	for (const [, owner] of owned) requireOwner(owner, id, FILE);
	return owned.length > 0;
}
// src/components/raft/replicated-log.ts
var ReplicatedLog = class {
	#options;
	#entries = new RaftLog();
	#storage;
	#configs;
	#snapshot;
	#commitIndex = 0;
	#appliedIndex = 0;
	#hasMarks = false;
	constructor(options) {
		this.#options = options;
		this.#storage = new RaftStorage(options);
		this.#configs = new ConfigHistory(options.founding);
	}
	async load(newDisk) {
		const stored = await this.#storage.load(newDisk);
		const { snapshot, base } = stored;
		if (snapshot !== void 0) {
			this.#entries.rebase(base);
			this.#configs.restore(snapshot, false);
			this.#takeOver(snapshot, "");
			this.#observeSnapshot("raft.install", snapshot, { from: "" });
		}
		for (const { entry, hash, bytes } of stored.entries) {
			this.#entries.append(entry, hash, bytes);
			this.#note(entry);
		}
		if (this.configIndex > 0) this.#options.onConfig(this.config);
		return stored;
	}
	get config() {
		return this.#configs.newest.config;
	}
	get configIndex() {
		return this.#configs.newest.index;
	}
	get snapshot() {
		return this.#snapshot;
	}
	snapshotToSend() {
		const options = this.#options;
		if (options.fullSnapshot === void 0 || this.#snapshot === void 0 || this.#hasMarks) return this.#snapshot;
		const state = options.fullSnapshot();
		return state === null ? this.#snapshot : {
			...this.#snapshotNow(),
			state
		};
	}
	get base() {
		return this.#entries.base;
	}
	get hasMarks() {
		return this.#hasMarks;
	}
	get lastIndex() {
		return this.#entries.lastIndex;
	}
	get lastTerm() {
		return this.#entries.lastTerm;
	}
	get commitIndex() {
		return this.#commitIndex;
	}
	get appliedIndex() {
		return this.#appliedIndex;
	}
	get isDurable() {
		return this.#storage.isDurable;
	}
	get writeMs() {
		return this.#storage.writeMs;
	}
	get isDiskFull() {
		return this.#storage.isFull;
	}
	termAt(index) {
		return this.#entries.termAt(index);
	}
	hashAt(index) {
		return this.#entries.hashAt(index);
	}
	slice(index, count) {
		return this.#entries.slice(index, count);
	}
	lastIndexNotAfter(term, index) {
		return this.#entries.lastIndexNotAfter(term, index);
	}
	isUpToDate(lastTerm, lastIndex) {
		return this.#entries.isUpToDate(lastTerm, lastIndex);
	}
	whenDurable(then) {
		this.#storage.whenDurable(then);
	}
	saveVote(term, votedFor) {
		this.#storage.saveVote(term, votedFor);
	}
	append(entry, then) {
		const stored = this.#add(entry);
		this.#storage.whenDurable(() => {
			this.#observeAppend(stored);
			then();
		});
	}
	merge(entries) {
		const added = [];
		for (const entry of entries) {
			const known = this.#entries.termAt(entry.index);
			if (known === entry.term || entry.index <= this.base.index) continue;
			if (known >= 0) this.#truncate(entry.index);
			added.push(this.#add(entry));
		}
		if (added.length === 0) return;
		this.#storage.whenDurable(() => {
			for (const stored of added) this.#observeAppend(stored);
		});
	}
	commitTo(index, currentTerm) {
		if (index <= this.#commitIndex) return;
		const { observer } = this.#options;
		this.#commitIndex = index;
		observer.point("raft.commit", {
			index,
			term: currentTerm,
			entryTerm: this.#entries.termAt(index)
		});
		while (this.#appliedIndex < index) {
			this.#apply(this.#entries.entry(++this.#appliedIndex));
			this.#takeSnapshot();
		}
	}
	install(snapshot, from) {
		const { index, term } = snapshot;
		assert(index > this.#commitIndex, "a snapshot brings something new", {
			index,
			commitIndex: this.#commitIndex
		});
		const isHeld = this.#entries.rebase({
			index,
			term
		});
		const isOther = this.#configs.restore(snapshot, isHeld);
		const kept = this.#takeOver(snapshot, from);
		this.#storage.saveSnapshot(kept);
		if (isOther) this.#takeForce();
		this.#compact(kept);
		this.#storage.whenDurable(() => {
			this.#observeSnapshot("raft.install", snapshot, { from });
		});
	}
	#takeSnapshot() {
		const options = this.#options;
		const count = this.#appliedIndex - (this.#snapshot?.index ?? 0);
		if (options.snapshot === void 0 || count < options.snapshotEntries || options.isLogHeld?.() === true) return;
		const taken = this.#snapshotNow();
		this.#snapshot = taken;
		this.#observeSnapshot("raft.snapshot", taken, {});
		this.#compact(taken);
	}
	#snapshotNow() {
		const index = this.#appliedIndex;
		return snapshotOf$1({
			index,
			term: this.#entries.termAt(index),
			config: this.#configs.at(index)
		}, this.#hasMarks ? void 0 : this.#options.snapshot?.());
	}
	#compact(snapshot) {
		const kept = Math.floor(this.#options.snapshotEntries / 2);
		const from = snapshot.index - kept > this.base.index ? snapshot.index - kept : this.base.index;
		const base = {
			index: from,
			term: this.#entries.termAt(from)
		};
		const image = () => {
			const newest = this.#snapshot ?? snapshot;
			const start = this.base.index > base.index ? this.base : base;
			return {
				snapshot: newest,
				base: start,
				entries: this.#entries.after(start.index)
			};
		};
		this.#storage.rewrite(image, (isDone) => {
			if (!isDone || base.index <= this.base.index) return;
			this.#entries.rebase(base);
			this.#options.observer.point("raft.compact", { first: base.index + 1 });
		});
	}
	#takeOver(snapshot, from) {
		this.#commitIndex = snapshot.index;
		this.#appliedIndex = snapshot.index;
		this.#hasMarks = snapshot.isBare || this.#entries.after(snapshot.index).some(({ mark }) => mark !== void 0);
		if (!snapshot.isBare) this.#options.restore?.(snapshot.state);
		const kept = !snapshot.isBare && this.#options.fullSnapshot !== void 0 ? {
			...snapshot,
			state: this.#options.snapshot?.() ?? null
		} : snapshot;
		this.#snapshot = kept;
		this.#observeSnapshot("raft.restore", snapshot, { from });
		return kept;
	}
	#observeSnapshot(name, { index, term, hash, isBare }, more) {
		this.#options.observer.point(name, {
			index,
			term,
			hash,
			isBare,
			...more
		});
	}
	#apply(entry) {
		const { index, term, client, seq } = entry;
		if (this.#hasMarks) return;
		const { result, hasEffect } = entry.type === "command" ? this.#options.apply(entry) : {
			result: null,
			hasEffect: true
		};
		const hash = this.#entries.hashAt(index);
		this.#options.observer.point("raft.apply", {
			index,
			term,
			hash,
			client,
			seq,
			effect: hasEffect
		});
		this.#options.onApplied(entry, result);
	}
	#add(entry) {
		const prevTerm = this.#entries.lastTerm;
		const hash = this.#storage.saveEntry(entry);
		this.#entries.append(entry, hash, this.#storage.entryBytes);
		if (this.#note(entry)) this.#takeForce();
		return {
			entry,
			prevTerm,
			hash
		};
	}
	observeConfig() {
		const { index, term, config } = this.#configs.newest;
		this.#options.observer.point("raft.config", {
			index,
			term,
			...describeConfig(config)
		});
	}
	#note(entry) {
		if (entry.mark !== void 0) this.#hasMarks = true;
		return this.#configs.add(entry);
	}
	#takeForce() {
		this.observeConfig();
		this.#options.onConfig(this.config);
	}
	#truncate(from) {
		assert(from > this.#commitIndex, "a committed entry is never replaced", {
			from,
			commitIndex: this.#commitIndex
		});
		this.#entries.truncate(from);
		this.#storage.saveTruncate(from);
		if (this.#configs.truncate(from)) this.#takeForce();
		this.#storage.whenDurable(() => {
			this.#options.observer.point("raft.truncate", { from });
		});
	}
	#observeAppend({ entry, prevTerm, hash }) {
		const { index, term, type } = entry;
		this.#options.observer.point("raft.append", {
			index,
			term,
			prevTerm,
			hash,
			type
		});
	}
};
// src/components/raft/raft-node.ts
var RaftNode = class {
	id;
	config;
	#options;
	#send;
	#log;
	#state;
	#election;
	#following;
	#host;
	#listeners = new Set();
	#leadership;
	#policy;
	#disk = "";
	#isOpen = false;
	constructor(given) {
		const options = completeOptions$1(given);
		this.#options = options;
		this.#send = options.send.bind(options);
		this.id = options.id;
		this.config = raftConfig(options.config);
		const founding = foundingConfig([options.id, ...options.peers], options.group);
		this.#policy = policyOf(founding);
		this.#log = new ReplicatedLog({
			id: options.id,
			disk: options.disk,
			clock: options.clock,
			timers: options.timers,
			observer: options.observer,
			caches: options.caches,
			founding,
			onConfig: (config) => {
				this.#policy = policyOf(config);
				this.#leadership?.onConfig();
			},
			...stateMachineOf(options),
			snapshotEntries: this.config.snapshotEntries,
			onApplied: (entry, result) => {
				this.#onApplied(entry, result);
			}
		});
		this.#state = new MemberState({
			clock: options.clock,
			observer: options.observer,
			log: this.#log,
			electionTimeoutMs: this.config.electionTimeoutMs
		});
		this.#election = new Election(this.#electionHost());
		this.#following = new Following(this.#followingHost());
		this.#host = this.#leadershipHost();
		options.observer.nextInstance?.("role");
		options.observer.point("raft.start", describeGroup(options, this.config));
	}
	onChange(listener) {
		this.#listeners.add(listener);
		return () => void this.#listeners.delete(listener);
	}
	async open() {
		const epoch = this.#options.dataEpoch?.() ?? 0;
		const isLost = this.#options.hasLostDisk ?? (this.#options.incarnation > 1 && epoch === 0);
		const stored = await this.#log.load(() => isLost ? this.#drawDisk() : "");
		this.#disk = stored.disk;
		if (stored.term < epoch) this.#state.restore(epoch, "");
		else this.#state.restore(stored.term, stored.votedFor);
		const isRestart = this.#options.incarnation > 1 || !stored.isNew;
		this.#isOpen = true;
		if (isRestart) this.#options.observer.point("raft.recover", {
			index: this.#log.lastIndex,
			term: this.#log.lastTerm
		});
		if (this.#log.configIndex > 0) this.#log.observeConfig();
		this.#state.observeRole();
		this.#election.open(isRestart);
	}
	get voters() {
		return [...new Set(this.#policy.voters.map(({ id }) => id))];
	}
	isQuorum(has) {
		return isQuorum(this.#policy, ({ id }) => has(id));
	}
	get group() {
		return this.#log.config;
	}
	get isTransferring() {
		return this.#leadership?.isTransferring === true;
	}
	get role() {
		return this.#state.role;
	}
	get term() {
		return this.#state.term;
	}
	get leader() {
		return this.#state.leader;
	}
	get isLeader() {
		return this.#state.role === "leader";
	}
	get hasLease() {
		return this.#leadership?.hasLease === true;
	}
	get isQuorumAcked() {
		return this.#leadership?.isQuorumAcked === true;
	}
	get isReady() {
		return this.#leadership?.isReady === true;
	}
	needs(member) {
		return this.#leadership?.needs(member) === true;
	}
	get commitIndex() {
		return this.#log.commitIndex;
	}
	get appliedIndex() {
		return this.#log.appliedIndex;
	}
	get lastIndex() {
		return this.#log.lastIndex;
	}
	get diskWriteMs() {
		return this.#log.writeMs;
	}
	get isDiskFull() {
		return this.#log.isDiskFull;
	}
	get isCaughtUp() {
		return this.isLeader ? this.isReady : this.#following.isCaughtUp;
	}
	get hearsLeader() {
		return this.#state.hearsLeader;
	}
	propose(command, done) {
		if (this.#leadership === void 0) done({
			status: "refused",
			leader: this.#state.leader
		});
		else this.#leadership.propose(command, done);
	}
	measureDisk() {
		if (!this.#log.isDurable) return;
		this.#log.saveVote(this.#state.term, this.#state.votedFor);
		this.#log.whenDurable(() => void 0);
	}
	flush() {
		return new Promise((resolve) => {
			this.#log.whenDurable(resolve);
		});
	}
	readIndex(done) {
		if (this.#leadership === void 0) done(false);
		else this.#leadership.readIndex(done);
	}
	transferTo(target, done = () => void 0) {
		if (this.#leadership === void 0) done("refused");
		else this.#leadership.transferTo(target, done);
	}
	reconfigure(change, done = () => void 0) {
		if (this.#leadership === void 0) done({
			status: "refused",
			reason: "this node does not lead"
		});
		else this.#leadership.reconfigure(change, done);
	}
	handOver(reason) {
		const { term } = this;
		if (!this.isLeader || this.isTransferring) return;
		this.transferTo(void 0, (outcome) => {
			if ((outcome === "aborted" || outcome === "refused") && this.term === term) this.demote(reason);
		});
	}
	demote(reason) {
		if (!this.isLeader) return;
		this.holdDown(2 * this.config.electionTimeoutMs);
		this.#becomeFollower(this.#state.term, "");
		this.#options.observer.point("raft.step-down", {
			term: this.#state.term,
			reason,
			isRequested: true
		});
	}
	recheck(member) {
		this.#leadership?.recheck(member);
	}
	holdDown(durationMs) {
		this.#election.holdDown(durationMs);
	}
	requestElection() {
		if (this.#isOpen) this.#election.request();
	}
	receive(from, raw) {
		if (!this.#isOpen) return;
		const message = raw;
		switch (message.type) {
			case "raft.pre-vote":
				this.#election.onPreVote(from, message);
				return;
			case "raft.vote":
				this.#election.onVote(from, message);
				return;
			case "raft.pre-vote-reply":
			case "raft.vote-reply":
				this.#election.onVoteReply(from, message);
				return;
			case "raft.heartbeat":
				this.#following.onHeartbeat(from, message);
				return;
			case "raft.append":
				this.#following.onAppend(from, message);
				return;
			case "raft.heartbeat-reply":
				if (!this.#adoptHigher(message.term) && message.term === this.#state.term) this.#leadership?.onHeartbeatReply(from, message);
				return;
			case "raft.append-reply":
				if (!this.#adoptHigher(message.term) && message.term === this.#state.term) this.#leadership?.onAppendReply(from, message);
				return;
			case "raft.install":
				this.#following.onInstall(from, message);
				return;
			case "raft.install-reply":
				if (!this.#adoptHigher(message.term) && message.term === this.#state.term) this.#leadership?.onInstallReply(from, message);
				return;
			case "raft.timeout-now": this.#election.onTimeoutNow(from, message);
		}
	}
	#adoptHigher(term) {
		if (term <= this.#state.term) return false;
		this.#becomeFollower(term, "");
		return true;
	}
	#becomeFollower(term, leader) {
		if (term > this.#state.term) this.#state.setTerm(term, "");
		const wasLeader = this.isLeader;
		if (wasLeader) this.#state.leaderHeardMs = this.#options.clock.monotonic();
		this.#election.abandon();
		this.#state.leader = leader;
		this.#state.role = "follower";
		const leadership = this.#leadership;
		this.#leadership = void 0;
		leadership?.close();
		this.#state.observeRole();
		if (wasLeader || leader === "") this.#election.arm();
		if (wasLeader) this.#options.onRoleChange?.("follower");
		if (wasLeader) this.#notify();
	}
	#becomeLeader(votes) {
		this.#state.leader = this.id;
		const leadership = new Leadership(this.#host, this.#state.term);
		this.#leadership = leadership;
		this.#state.role = "leader";
		this.#options.observer.state("role", "leader", {
			term: this.#state.term,
			leader: this.id,
			votes: votes.join(",")
		});
		leadership.start();
		this.#options.onRoleChange?.("leader");
		this.#notify();
	}
	#notify() {
		for (const listener of this.#listeners) listener();
	}
	#mayLead() {
		return findMember(this.#log.config, {
			id: this.id,
			disk: this.#disk
		})?.kind === "voter" && !this.#log.hasMarks;
	}
	#drawDisk() {
		return this.#options.random.uint32().toString(16).padStart(8, "0");
	}
	#onApplied(entry, result) {
		this.#leadership?.onApplied(entry, result);
		if (entry.type !== "noop" || entry.term !== this.#state.term || !this.isLeader) return;
		this.#options.onReady?.(this.#state.term);
		this.#notify();
	}
	#electionHost() {
		const { id, clock, timers, random, observer } = this.#options;
		return {
			id,
			clock,
			timers,
			random,
			observer,
			config: this.config,
			log: this.#log,
			state: this.#state,
			disk: () => this.#disk,
			policy: () => this.#policy,
			hasLease: () => this.hasLease,
			mayCampaign: () => this.#mayLead() && this.#options.mayCampaign?.() !== false,
			send: this.#send,
			reply: (to, message) => {
				this.#following.reply(to, message);
			},
			adoptHigher: (term) => this.#adoptHigher(term),
			becomeLeader: (votes) => {
				this.#becomeLeader(votes);
			}
		};
	}
	#followingHost() {
		const { clock, timers, observer } = this.#options;
		return {
			clock,
			timers,
			observer,
			patienceMs: 2 * this.config.electionTimeoutMs,
			log: this.#log,
			state: this.#state,
			send: this.#send,
			disk: () => this.#disk,
			armElection: () => {
				this.#election.arm();
			},
			campaignsByOrder: () => this.#election.isByOrder,
			becomeFollower: (term, leader) => {
				this.#becomeFollower(term, leader);
			}
		};
	}
	#leadershipHost() {
		const { id, clock, timers, observer } = this.#options;
		return {
			id,
			clock,
			timers,
			observer,
			disk: () => this.#disk,
			config: this.config,
			log: this.#log,
			isTransferTarget: (peer) => this.#options.isTransferTarget?.(peer) !== false,
			send: this.#send,
			stepDown: (reason) => {
				this.#becomeFollower(this.#state.term, "");
				observer.point("raft.step-down", {
					term: this.#state.term,
					reason
				});
			},
			demote: (reason) => {
				this.demote(reason);
			},
			onLeaseChange: (isValid) => {
				this.#options.onLeaseChange?.(isValid);
				this.#notify();
			}
		};
	}
};
function completeOptions$1(given) {
	const options = addPorts(given, ALL_PORTS);
	if (options.disk !== void 0 && options.incarnation !== void 0) return options;
	return {
		...options,
		disk: locate$1(options.disk, ".").disk,
		incarnation: options.incarnation ?? 1
	};
}
function stateMachineOf(options) {
	const apply = options.apply.bind(options);
	return {
		apply: (entry) => apply(entry),
		...options.snapshot === void 0 ? {} : { snapshot: () => options.snapshot?.() ?? null },
		...options.fullSnapshot === void 0 ? {} : { fullSnapshot: () => options.fullSnapshot?.() ?? null },
		...options.isLogHeld === void 0 ? {} : { isLogHeld: () => options.isLogHeld?.() === true },
		...options.restore === void 0 ? {} : { restore: (state) => options.restore?.(state) }
	};
}
// src/components/replication/kv-store.ts
var KvStore = class {
	#observer;
	#values = new Map();
	#sessions = new Map();
	#maxEpoch = 0;
	constructor(options) {
		this.#observer = options.observer;
	}
	get maxEpoch() {
		return this.#maxEpoch;
	}
	get(key) {
		return this.#values.get(key) ?? null;
	}
	apply(entry) {
		const { client, seq, index } = entry;
		const write = entry.command;
		const session = client === "" ? void 0 : this.#sessions.get(client);
		if (session !== void 0 && seq <= session.seq) return {
			result: seq === session.seq ? session.result : {
				ok: false,
				error: "superseded"
			},
			hasEffect: false
		};
		const isStale = write.epoch < this.#maxEpoch;
		const result = isStale ? {
			ok: false,
			error: "stale-epoch"
		} : { ok: true };
		if (isStale) this.#observer.point("store.refuse", {
			epoch: write.epoch,
			maxEpoch: this.#maxEpoch,
			reason: "old-epoch",
			client,
			seq,
			at: "commit"
		});
		else {
			this.#maxEpoch = write.epoch;
			this.#values.set(write.key, write.value);
			this.#observer.point("store.commit", {
				epoch: write.epoch,
				index,
				key: write.key,
				value: textOf(write.value),
				client,
				seq,
				maxEpoch: this.#maxEpoch
			});
		}
		if (client !== "") this.#sessions.set(client, {
			seq,
			result
		});
		return {
			result,
			hasEffect: !isStale
		};
	}
	snapshot() {
		return {
			maxEpoch: this.#maxEpoch,
			values: [...this.#values],
			sessions: [...this.#sessions].map(([client, { seq, result }]) => [
				client,
				seq,
				result
			])
		};
	}
	restore(state) {
		const { maxEpoch, values, sessions } = state;
		this.#maxEpoch = maxEpoch;
		this.#values = new Map(values);
		this.#sessions = new Map(sessions.map(([client, seq, result]) => [client, {
			seq,
			result
		}]));
	}
};
function textOf(value) {
	return typeof value === "object" ? JSON.stringify(value) : value;
}
var KvStateMachine = class {
	isDurable = false;
	#position = START;
	#values = new Map();
	#sessions = new Map();
	get position() {
		return this.#position;
	}
	get(key) {
		return this.#values.get(key) ?? null;
	}
	refusal(changes) {
		const { operation, key, client, seq } = changes ?? {};
		return operation === "write" && typeof key === "string" && typeof client === "string" && Number.isSafeInteger(seq) ? void 0 : `changes of a key-value store are { operation: "write", key, value, client, seq }; got ${JSON.stringify(changes)}.`;
	}
	apply({ changes, position }) {
		const { key, value, client, seq } = changes;
		this.#position = position;
		const last = client === "" ? void 0 : this.#sessions.get(client);
		if (last !== void 0 && seq <= last[0]) return seq === last[0] ? last[1] : {
			ok: false,
			error: "superseded"
		};
		const result = { ok: true };
		this.#values.set(key, value);
		if (client !== "") this.#sessions.set(client, [seq, result]);
		return result;
	}
	snapshot() {
		return {
			values: [...this.#values],
			sessions: [...this.#sessions]
		};
	}
	restore(snapshot, position) {
		const { values, sessions } = snapshot;
		this.#values = new Map(values);
		this.#sessions = new Map(sessions);
		this.#position = position;
	}
};
var StaticLeaser = class {
	type = "static";
	#id;
	#primary;
	#clusterId;
	constructor(options) {
		this.#id = options.id;
		this.#primary = options.primary;
		this.#clusterId = options.clusterId ?? "";
	}
	acquire() {
		if (this.#id !== this.#primary) return Promise.reject(new NotPrimaryError(this.#primary, { leaser: this.type }));
		return Promise.resolve({
			id: `${this.#id}@${String(1)}`,
			epoch: 1,
			isValid: true,
			renew: () => Promise.resolve(true),
			close: () => void 0
		});
	}
	acquireExisting(leaseId) {
		return Promise.reject(new NotPrimaryError(this.#primary, {
			leaser: this.type,
			leaseId
		}));
	}
	primaryInfo() {
		return {
			node: this.#primary,
			epoch: 1
		};
	}
	clusterId() {
		return this.#clusterId;
	}
	setClusterId(id) {
		if (this.#clusterId === "") this.#clusterId = id;
		return Promise.resolve(this.#clusterId);
	}
};
// src/components/replication/transaction.ts
function makeTransaction(pre, epoch, changes) {
	return {
		position: nextPosition(pre, epoch, changes),
		preChecksum: pre.checksum,
		epoch,
		changes
	};
}
function positionBefore({ position, preChecksum }) {
	return {
		txid: position.txid - 1n,
		checksum: preChecksum
	};
}
function encodeTransaction({ position, preChecksum, epoch, changes }) {
	return {
		position: formatPosition(position),
		pre: hex16(preChecksum),
		epoch,
		changes
	};
}
function decodeTransaction(stored) {
	const { position, pre, epoch, changes } = stored;
	const after = parsePosition(position);
	const checksum = typeof pre === "string" && pre.length === 16 ? readHex16(pre) : void 0;
	const made = checksum === void 0 ? void 0 : makeTransaction({
		txid: after.txid - 1n,
		checksum
	}, epoch, changes);
	if (made?.position.checksum !== after.checksum) throw new FaultlineError("REPLICATION_DAMAGED", `the transaction of position ${position} is not what was made.`, { position });
	return made;
}
const IMAGE = "image";
function isImage(state) {
	return state === IMAGE;
}
// src/components/replication/chain.ts
var Chain = class {
	#floor;
	#transactions;
	#marks;
	constructor(floor, transactions, marks) {
		this.#floor = floor;
		this.#transactions = [];
		this.#marks = new EpochMarks(marks);
		for (const one of transactions) this.add(one);
	}
	get floor() {
		return this.#floor;
	}
	get last() {
		return this.#transactions.at(-1)?.position ?? this.#floor;
	}
	get epoch() {
		return this.#marks.list().at(-1)?.epoch ?? 0;
	}
	get marks() {
		return this.#marks.list();
	}
	get transactions() {
		return this.#transactions;
	}
	add(transaction) {
		assert(isSamePosition(positionBefore(transaction), this.last), "a chain has no gap");
		this.#transactions.push(transaction);
		const mark = this.#marks.list().at(-1);
		if (mark === void 0 || mark.position.txid < transaction.position.txid) this.#marks.add(transaction.epoch, transaction.position);
	}
	at(txid) {
		if (txid === this.#floor.txid) return this.#floor;
		return txid < this.#floor.txid ? void 0 : this.#transactions[Number(txid - this.#floor.txid) - 1]?.position;
	}
	has(position) {
		if (position.txid < this.#floor.txid) return position.txid === 0n ? true : void 0;
		const own = this.at(position.txid);
		return own !== void 0 && isSamePosition(own, position);
	}
	after(txid, count = Infinity) {
		const start = Number(txid - this.#floor.txid);
		return this.#transactions.slice(start, start + count);
	}
	marksUpTo(txid) {
		const position = this.at(txid);
		if (position === void 0) return [];
		const first = this.#transactions[0];
		const epoch = first === void 0 || txid < first.position.txid ? this.#epochAt(txid) : this.#transactions[Number(txid - first.position.txid)].epoch;
		return this.#marks.upTo(position, epoch).list();
	}
	forkWith(marks) {
		return this.#marks.forkWith(marks);
	}
	forget(count) {
		const last = this.#transactions[count - 1];
		if (last === void 0) return;
		this.#floor = last.position;
		this.#transactions = this.#transactions.slice(count);
	}
	#epochAt(txid) {
		return this.#marks.list().find(({ position }) => position.txid >= txid)?.epoch ?? 0;
	}
};
function marksOfBase(base) {
	return base.txid === 0n ? [] : [{
		epoch: 0,
		position: base
	}];
}
var EpochMarks = class EpochMarks {
	#marks;
	constructor(marks = []) {
		this.#marks = [...marks];
	}
	add(epoch, position) {
		if (this.#marks.at(-1)?.epoch === epoch) this.#marks.pop();
		this.#marks.push({
			epoch,
			position
		});
	}
	list() {
		return this.#marks;
	}
	upTo(position, epoch) {
		const kept = new EpochMarks(this.#marks.filter((mark) => mark.position.txid < position.txid));
		if (position.txid > 0n) kept.add(epoch, position);
		return kept;
	}
	forkWith(others) {
		for (const mine of this.#marks.toReversed()) {
			const other = others.find(({ epoch }) => epoch === mine.epoch);
			if (other === void 0) continue;
			return mine.position.txid < other.position.txid ? mine.position.txid : other.position.txid;
		}
		return START.txid;
	}
};
// src/components/replication/quorum-database.ts
var QuorumDatabase = class {
	#machine;
	#onApplied;
	#position;
	#marks;
	constructor(options) {
		this.#machine = options.machine;
		this.#position = options.machine.base ?? START;
		this.#marks = new EpochMarks(marksOfBase(this.#position));
		this.#onApplied = (transaction) => options.onApplied?.(transaction);
	}
	get appliedPosition() {
		return this.#machine.position;
	}
	get epoch() {
		return this.marks.at(-1)?.epoch ?? 0;
	}
	get marks() {
		return this.#marks.list();
	}
	hasOnChain(position) {
		if (position.txid === 0n || isSamePosition(position, this.#position)) return true;
		if (position.txid >= this.#position.txid) return false;
		const mark = this.marks.find((one) => one.position.txid === position.txid);
		return mark === void 0 ? void 0 : isSamePosition(mark.position, position);
	}
	refusal(changes) {
		return this.#machine.refusal(changes);
	}
	apply(entry) {
		const { changes } = entry.command;
		const transaction = makeTransaction(this.#position, entry.term, changes);
		const { position } = transaction;
		this.#position = position;
		this.#marks.add(entry.term, position);
		if (this.#has(position)) return {
			result: null,
			hasEffect: false
		};
		const result = {
			position: formatPosition(position),
			result: this.#machine.apply(transaction)
		};
		this.#onApplied(transaction);
		return {
			result,
			hasEffect: true
		};
	}
	snapshot() {
		return this.#machine.isDurable ? this.#describe() : this.fullSnapshot();
	}
	fullSnapshot() {
		const data = this.#machine.snapshot();
		return data === null && this.#machine.images !== void 0 ? null : {
			...this.#describe(),
			data
		};
	}
	restore(snapshot) {
		const { position: text, epochs, data } = snapshot;
		const position = parsePosition(text);
		this.#position = position;
		this.#marks = new EpochMarks(epochs.map(([epoch, last]) => ({
			epoch,
			position: parsePosition(last)
		})));
		if (this.#has(position)) return;
		if (data === void 0 && this.#machine.images !== void 0) {
			this.#machine.images.onBehind(position.txid);
			return;
		}
		if (data === void 0) throw new FailStopError("The database is older than the beginning of the log beside it. Delete both, and this node gets the data from the others.", {
			state: formatPosition(this.#machine.position),
			log: text
		});
		this.#machine.restore(data, position);
	}
	#describe() {
		const epochs = this.marks.map(({ epoch, position }) => [epoch, formatPosition(position)]);
		return {
			position: formatPosition(this.#position),
			epochs
		};
	}
	#has(position) {
		const shown = this.#machine.position;
		if (position.txid === shown.txid && !isSamePosition(position, shown)) throw new FailStopError("The state is of another history than the log beside it.", {
			state: formatPosition(shown),
			log: formatPosition(position)
		});
		return position.txid <= shown.txid;
	}
};
// src/components/replication/raft-leaser.ts
var RaftLeaser = class {
	type = "raft";
	#id;
	#raft;
	#timers;
	#clusterId = "";
	constructor(options) {
		this.#id = options.id;
		this.#raft = options.raft;
		this.#timers = options.timers;
	}
	acquire() {
		const raft = this.#raft;
		if (!raft.isReady || !raft.hasLease) {
			raft.requestElection();
			return Promise.reject(this.#notPrimary({}));
		}
		return Promise.resolve(this.#leaseOf(raft.term));
	}
	acquireExisting(leaseId) {
		const epoch = Number(leaseId.slice(leaseId.lastIndexOf("@") + 1));
		const raft = this.#raft;
		if (!(Number.isSafeInteger(epoch) && (raft.term === epoch + 1 || leaseId === this.#nameOf(raft.term))) || !raft.isReady || !raft.hasLease) return Promise.reject(this.#notPrimary({ leaseId }));
		return Promise.resolve(this.#leaseOf(raft.term));
	}
	primaryInfo() {
		const { leader, term } = this.#raft;
		return leader === "" ? void 0 : {
			node: leader,
			epoch: term
		};
	}
	clusterId() {
		return this.#clusterId;
	}
	setClusterId(id) {
		if (this.#clusterId !== "") return Promise.resolve(this.#clusterId);
		return new Promise((resolve, reject) => {
			const fail = (reason) => {
				reject(new FaultlineError("LEASER_UNAVAILABLE", `the cluster could not be named: ${reason}.`, { id }));
			};
			const timeout = this.#timers.create("cluster name", () => {
				fail("no quorum answered in time");
			});
			timeout.arm(this.#callTimeoutMs());
			const command = {
				operation: "cluster-id",
				id
			};
			this.#raft.propose({
				command,
				client: "",
				seq: 0
			}, ({ status }) => {
				timeout.cancel();
				if (status === "committed") resolve(this.#clusterId);
				else fail(`the proposal is ${status}`);
			});
		});
	}
	apply(entry) {
		const { id } = entry.command;
		const hasEffect = this.#clusterId === "";
		if (hasEffect) this.#clusterId = id;
		return {
			result: this.#clusterId,
			hasEffect
		};
	}
	snapshot() {
		return this.#clusterId;
	}
	restore(state) {
		this.#clusterId = state;
	}
	#leaseOf(term) {
		const raft = this.#raft;
		const isValid = () => raft.term === term && raft.hasLease;
		return {
			id: this.#nameOf(term),
			epoch: term,
			get isValid() {
				return isValid();
			},
			renew: () => Promise.resolve(isValid()),
			close: () => {
				if (raft.term === term) raft.demote("the lease was closed");
			}
		};
	}
	#nameOf(term) {
		return `${this.#id}@${String(term)}`;
	}
	#notPrimary(facts) {
		const { leader } = this.#raft;
		return new NotPrimaryError(leader === "" || leader === this.#id ? void 0 : leader, {
			leaser: this.type,
			...facts
		});
	}
	#callTimeoutMs() {
		return Math.max(1, Math.floor(this.#raft.config.leaseMs / 4));
	}
};
// src/components/replication/lost-and-found.ts
const DIRECTORY = "lost+found";
async function writeTail(disk, epoch, transactions, room) {
	const names = await disk.list(DIRECTORY);
	let name = String(epoch);
	for (let n = 2; names.includes(name); n++) name = `${String(epoch)}.${String(n)}`;
	const path = `${DIRECTORY}/${name}`;
	const frames = new FrameBuffer();
	for (const one of transactions) frames.add(encodeTransaction(one));
	const bytes = frames.take();
	const write = () => disk.write(path, bytes);
	await (room === void 0 ? write() : room.fit(write));
	await disk.sync(path);
	await disk.syncDirectory(DIRECTORY);
	return path;
}
// src/components/replication/log-space.ts
var LogSpace = class {
	#sums = [0];
	#otherBytes = 0;
	add(bytes, isTransaction) {
		if (isTransaction) this.#sums.push(this.#sums.at(-1) + bytes);
		else this.#otherBytes += bytes;
	}
	isHalfObsolete(keptCount) {
		const expiredBytes = this.#sums.at(-1 - keptCount);
		const keptBytes = this.#sums.at(-1) - expiredBytes;
		return expiredBytes + this.#otherBytes >= keptBytes;
	}
};
// src/components/replication/transaction-log.ts
var TransactionLog = class {
	#disk;
	#directory;
	#path;
	#owner;
	#room;
	#isOwned = false;
	#frames = new FrameBuffer();
	#space = new LogSpace();
	#replacement;
	#waiting = [];
	#isWriting = false;
	#durableLength = 0;
	constructor(options) {
		this.#owner = options.owner;
		this.#room = options.room;
		this.#disk = options.disk;
		this.#directory = options.directory;
		this.#path = `${options.directory}/log`;
	}
	async load() {
		const stored = await this.#disk.read(this.#path);
		const { frames, length } = readFrames(stored ?? new Uint8Array(0), this.#path);
		this.#checkOwner(frames.map(({ value }) => value));
		if (stored === void 0) await this.#disk.write(this.#path, new Uint8Array(0));
		if (stored !== void 0 && length < stored.length) await this.#disk.truncate(this.#path, length);
		await this.#disk.sync(this.#path);
		await this.#disk.syncDirectory(this.#directory);
		this.#durableLength = length;
		for (const { value, bytes } of frames) this.#space.add(8 + bytes, value[0] === "tx");
		return fold(frames.map(({ value }) => value));
	}
	append(transaction) {
		this.#add(["tx", encodeTransaction(transaction)]);
	}
	saveEpoch(epoch) {
		this.#add(["epoch", epoch]);
	}
	saveClusterId(id) {
		this.#add(["cluster", id]);
	}
	saveCheckpoint(content) {
		if (this.#space.isHalfObsolete(content.transactions.length)) this.replace(content);
		else this.#add(frameOf(content.checkpoint));
	}
	replace(content) {
		const { checkpoint, transactions, maxEpoch, clusterId } = content;
		this.#frames = new FrameBuffer();
		this.#space = new LogSpace();
		this.#isOwned = this.#owner === "";
		if (checkpoint !== void 0) this.#add(frameOf(checkpoint));
		this.saveEpoch(maxEpoch);
		if (clusterId !== "") this.saveClusterId(clusterId);
		for (const one of transactions) this.append(one);
		this.#replacement = this.#frames.take();
		this.#frames = new FrameBuffer();
	}
	#checkOwner(frames) {
		const owners = frames.flatMap((frame) => frame[0] === "owner" ? [frame[1]] : []);
		if (this.#owner !== "") for (const owner of owners) requireOwner(owner, this.#owner, this.#path);
		this.#isOwned = this.#owner === "" || owners.length > 0;
	}
	#add(frame) {
		if (!this.#isOwned) {
			this.#isOwned = true;
			this.#add(["owner", this.#owner]);
		}
		this.#frames.add(frame);
		this.#space.add(this.#frames.lastBytes, frame[0] === "tx");
	}
	whenDurable(then) {
		if (!this.#isWriting && this.#frames.isEmpty && this.#replacement === void 0) {
			then();
			return;
		}
		this.#waiting.push(then);
		if (!this.#isWriting) this.#flush();
	}
	async #flush() {
		this.#isWriting = true;
		while (this.#waiting.length > 0) {
			const waiting = this.#waiting;
			this.#waiting = [];
			await this.#write();
			for (const then of waiting) then();
		}
		this.#isWriting = false;
	}
	async #write() {
		const replacement = this.#replacement;
		const bytes = this.#frames.isEmpty ? void 0 : this.#frames.take();
		this.#replacement = void 0;
		try {
			if (replacement !== void 0) await this.#replaceFile(replacement);
			if (bytes === void 0) return;
			await this.#fit(() => this.#disk.append(this.#path, bytes));
			await this.#disk.sync(this.#path);
			this.#durableLength += bytes.length;
		} catch (error) {
			await this.#disk.truncate(this.#path, this.#durableLength).catch(() => void 0);
			throw new FailStopError("The transaction log could not be made durable; nothing that depends on it may be answered.", { file: this.#path }, { cause: error });
		}
	}
	async #replaceFile(bytes) {
		const fresh = `${this.#path}.new`;
		await this.#fit(() => this.#disk.write(fresh, bytes));
		await this.#disk.sync(fresh);
		await this.#disk.rename(fresh, this.#path);
		this.#durableLength = bytes.length;
		await this.#disk.syncDirectory(this.#directory);
	}
	#fit(write) {
		return this.#room === void 0 ? write() : this.#room.fit(write);
	}
};
function fold(frames) {
	let checkpoint;
	const transactions = [];
	let maxEpoch = 0;
	let clusterId = "";
	for (const frame of frames) if (frame[0] === "checkpoint") {
		const [, position, state, marks] = frame;
		checkpoint = {
			position: parsePosition(position),
			state,
			marks: marks.map(markOf)
		};
	} else if (frame[0] === "epoch") maxEpoch = Math.max(maxEpoch, frame[1]);
	else if (frame[0] === "cluster") clusterId = frame[1];
	else if (frame[0] === "tx") {
		const transaction = decodeTransaction(frame[1]);
		transactions.push(transaction);
		maxEpoch = Math.max(maxEpoch, transaction.epoch);
	}
	return {
		checkpoint,
		transactions,
		maxEpoch,
		clusterId
	};
}
function frameOf({ position, state, marks }) {
	const stored = marks.map((mark) => [mark.epoch, formatPosition(mark.position)]);
	return [
		"checkpoint",
		formatPosition(position),
		state,
		stored
	];
}
function markOf([epoch, position]) {
	return {
		epoch,
		position: parsePosition(position)
	};
}
function firstCheckpoint(state) {
	return {
		position: START,
		state,
		marks: []
	};
}
// src/components/replication/replicated-database.ts
var ReplicatedDatabase = class {
	#options;
	#machine;
	#room;
	#log;
	#directory;
	#retention;
	#chain;
	#checkpoint;
	#cameAtMs = [];
	#maxEpoch = 0;
	#clusterId = "";
	#isOpen = false;
	#isRewinding = false;
	constructor(options) {
		this.#options = options;
		this.#machine = options.machine;
		this.#directory = options.directory ?? "replication";
		const { disk, timers, id: owner = "" } = options;
		this.#room = timers === void 0 ? void 0 : new DiskRoom(timers);
		this.#log = new TransactionLog({
			disk,
			directory: this.#directory,
			owner,
			room: this.#room
		});
		this.#retention = {
			retentionMs: 36e5,
			checkpointEvery: 1e3,
			...options.retention
		};
		this.#checkpoint = firstCheckpoint(null);
		this.#chain = new Chain(this.#checkpoint.position, [], []);
	}
	async open() {
		const machine = this.#machine;
		const first = firstCheckpoint(machine.isDurable ? null : machine.snapshot());
		const { checkpoint = first, transactions, maxEpoch, clusterId } = await this.#log.load();
		this.#maxEpoch = maxEpoch;
		this.#clusterId = clusterId;
		this.#setChain(checkpoint, transactions);
		const own = this.#chain.at(machine.position.txid);
		if (!machine.isDurable || own === void 0 || !isSamePosition(own, machine.position)) {
			if (checkpoint.state === null && machine.images !== void 0) {
				machine.images.onBehind(this.#chain.floor.txid);
				return;
			}
			if (checkpoint.state === null) throw new FailStopError("The state is of another history than the log beside it.", {
				state: formatPosition(machine.position),
				log: formatPosition(this.#chain.last)
			});
			machine.restore(checkpoint.state, checkpoint.position);
		}
		for (const one of this.#chain.after(machine.position.txid)) this.#step(one, "recover", one.epoch);
		this.#isOpen = true;
	}
	get position() {
		return this.#chain.last;
	}
	get appliedPosition() {
		return this.#machine.position;
	}
	get floor() {
		return this.#chain.floor;
	}
	get epoch() {
		return this.#chain.epoch;
	}
	get maxEpoch() {
		return this.#maxEpoch;
	}
	get clusterId() {
		return this.#clusterId;
	}
	get isDiskFull() {
		return this.#room?.isFull === true;
	}
	get marks() {
		return this.#chain.marks;
	}
	setClusterId(id) {
		assert(this.#clusterId === "" || this.#clusterId === id, "a database never changes its cluster", { id });
		this.#clusterId = id;
		this.#log.saveClusterId(id);
		return this.#durable();
	}
	async adoptEpoch(epoch) {
		if (epoch < this.#maxEpoch) throw new StaleEpochError(epoch, this.#maxEpoch);
		const isNew = epoch > this.#maxEpoch;
		if (isNew) {
			this.#maxEpoch = epoch;
			this.#log.saveEpoch(epoch);
		}
		await this.#durable();
		if (isNew) this.#options.onEpoch?.(epoch);
	}
	async commit(epoch, changes) {
		const transaction = this.draft(epoch, changes);
		return {
			transaction,
			result: await this.#append(transaction, "commit", epoch)
		};
	}
	draft(epoch, changes) {
		this.#admit(epoch);
		const refusal = this.#machine.refusal(changes);
		if (refusal !== void 0) throw new ChangesRefusedError(refusal);
		return makeTransaction(this.position, epoch, changes);
	}
	async accept(transaction, epoch) {
		this.#admit(epoch);
		const refusal = this.#machine.refusal(transaction.changes);
		if (refusal !== void 0) throw new ChangesRefusedError(refusal);
		this.#meet(transaction);
		return this.#append(transaction, "post", epoch);
	}
	async apply(transaction, epoch) {
		this.#admit(epoch);
		this.#meet(transaction);
		return this.#append(transaction, "apply", epoch);
	}
	hasOnChain(position) {
		return this.#chain.has(position);
	}
	positionAt(txid) {
		return this.#chain.at(txid);
	}
	transactionsAfter(txid, count) {
		assert(txid >= this.floor.txid, "what is asked for is kept", {
			txid,
			floor: this.floor.txid
		});
		const ready = Number(this.appliedPosition.txid - txid);
		return ready <= 0 ? [] : this.#chain.after(txid, Math.min(count, ready));
	}
	forkWith(marks) {
		return this.#chain.forkWith(marks);
	}
	async exportTail(txid, epoch) {
		const { floor } = this.#chain;
		const transactions = this.#chain.after(txid < floor.txid ? floor.txid : txid);
		return {
			path: await writeTail(this.#options.disk, epoch, transactions, this.#room),
			transactions
		};
	}
	async rollbackTo(position, epoch = this.#maxEpoch, onPlaced) {
		const checkpoint = this.#checkpoint;
		const isBefore = position.txid < checkpoint.position.txid;
		if (checkpoint.state === null || isBefore || this.hasOnChain(position) !== true) throw new NoCheckpointError(position, checkpoint.position);
		await this.#rewind(epoch, () => {
			const kept = this.#chain.transactions.filter((one) => one.position.txid <= position.txid);
			this.#setChain(checkpoint, kept);
			this.#log.replace(this.#content());
			return () => {
				this.#machine.restore(checkpoint.state, checkpoint.position);
				for (const one of this.#chain.after(checkpoint.position.txid)) this.#machine.apply(one);
				onPlaced?.();
			};
		});
	}
	flush() {
		return this.#durable();
	}
	snapshot() {
		const { position } = this.#machine;
		return {
			position,
			state: this.#machine.snapshot(),
			marks: this.#chain.marksUpTo(position.txid)
		};
	}
	async restore(given, epoch, onPlaced) {
		const snapshot = isImage(given.state) ? {
			...given,
			state: null
		} : given;
		this.#admit(epoch);
		await this.#rewind(epoch, () => {
			this.#setChain(snapshot, []);
			this.#log.replace(this.#content());
			return () => {
				this.#machine.restore(given.state, given.position);
				onPlaced?.();
			};
		});
	}
	#admit(epoch) {
		assert(this.#isOpen, "a database is open before it is used");
		this.#refuseStale(epoch);
		if (this.#isRewinding) throw new FaultlineError("REPLICATION_BUSY", "the database is going back to an earlier history; try again later.");
	}
	#refuseStale(epoch) {
		if (epoch < this.#maxEpoch) throw new StaleEpochError(epoch, this.#maxEpoch);
	}
	#meet(transaction) {
		const before = positionBefore(transaction);
		if (!isSamePosition(before, this.position)) throw new PositionMismatchError(this.position, before);
	}
	#append(transaction, by, epoch) {
		this.#chain.add(transaction);
		this.#cameAtMs.push(this.#options.clock.monotonic());
		this.#maxEpoch = Math.max(this.#maxEpoch, transaction.epoch);
		this.#log.append(transaction);
		return new Promise((resolve) => {
			this.#log.whenDurable(() => {
				resolve(this.#step(transaction, by, epoch));
				this.#checkpointIfDue();
			});
		});
	}
	#step(transaction, by, epoch) {
		const result = this.#machine.apply(transaction);
		this.#options.onApplied?.(transaction, by, epoch);
		return result;
	}
	async #rewind(epoch, change) {
		assert(!this.#isRewinding, "one history at a time is put in place");
		this.#isRewinding = true;
		try {
			await this.#durable();
			assert(isSamePosition(this.position, this.appliedPosition), "nothing is under way");
			this.#refuseStale(epoch);
			const follow = change();
			await this.#durable();
			follow();
		} finally {
			this.#isRewinding = false;
		}
	}
	#checkpointIfDue() {
		const { retentionMs, checkpointEvery } = this.#retention;
		const { position } = this.#machine;
		if (this.#isRewinding || position.txid - this.#checkpoint.position.txid < BigInt(checkpointEvery)) return;
		const marks = this.#chain.marksUpTo(position.txid);
		this.#checkpoint = {
			position,
			state: this.#machine.isDurable ? null : this.#machine.snapshot(),
			marks
		};
		const oldest = this.#options.clock.monotonic() - retentionMs;
		const known = Number(position.txid - this.#chain.floor.txid);
		let old = 0;
		while (old < known && this.#cameAtMs[old] < oldest) old++;
		this.#chain.forget(old);
		this.#cameAtMs = this.#cameAtMs.slice(old);
		this.#log.saveCheckpoint(this.#content());
		this.#log.whenDurable(() => void 0);
	}
	#setChain(checkpoint, transactions) {
		const first = transactions[0];
		const floor = first === void 0 ? checkpoint.position : positionBefore(first);
		this.#checkpoint = checkpoint;
		this.#chain = new Chain(floor, transactions, checkpoint.marks);
		const now = this.#options.clock.monotonic();
		this.#cameAtMs = transactions.map(() => now);
	}
	#content() {
		return {
			checkpoint: this.#checkpoint,
			transactions: this.#chain.transactions,
			maxEpoch: this.#maxEpoch,
			clusterId: this.#clusterId
		};
	}
	#durable() {
		return new Promise((resolve) => {
			this.#log.whenDurable(resolve);
		});
	}
};
// src/components/replication/fork.ts
function describeFork(database, marks, isDiverged) {
	const txid = database.forkWith(marks);
	if (isDiverged && txid >= database.position.txid) return {
		txid: database.floor.txid,
		position: void 0
	};
	return {
		txid,
		position: database.positionAt(txid)
	};
}
function lostRange(fork, last) {
	const first = fork + 1n;
	return first === last ? String(first) : `${String(first)}-${String(last)}`;
}
// src/components/replication/replication-messages.ts
function snapshotMessage({ position, state, marks }, head) {
	return {
		type: "repl.snapshot",
		epoch: head.epoch,
		session: head.session,
		clusterId: head.clusterId,
		position: formatPosition(position),
		state,
		marks: marks.map((mark) => [mark.epoch, formatPosition(mark.position)]),
		isDiverged: head.isDiverged
	};
}
function snapshotOf({ position, state, marks }) {
	return {
		position: parsePosition(position),
		state,
		marks: marks.map(([epoch, at]) => ({
			epoch,
			position: parsePosition(at)
		}))
	};
}
const UNITS_MAX = 1048576;
const OTHER_UNITS = 8;
function fitting(transactions) {
	let units = 0;
	for (let count = 0; count < transactions.length; count++) {
		units += unitsOf(transactions[count].changes);
		if (units > UNITS_MAX && count > 0) return transactions.slice(0, count);
	}
	return transactions;
}
function unitsOf(value) {
	if (typeof value === "string") return value.length;
	if (typeof value !== "object" || value === null) return OTHER_UNITS;
	let units = OTHER_UNITS;
	for (const part of Array.isArray(value) ? value : Object.values(value)) units += unitsOf(part);
	return units;
}
// src/components/replication/snapshot-parts.ts
const PART_MAX = 131072;
const ASKED_MAX = 100;
const IDLE_MS$1 = 3e4;
var SnapshotSender = class {
	#send;
	#partSize;
	#sending = new Map();
	constructor(send, partSize = PART_MAX) {
		this.#partSize = partSize;
		this.#send = send;
	}
	start(to, snapshot, { from, nowMs }) {
		const text = JSON.stringify(snapshot);
		if (text.length <= this.#partSize) {
			this.#send(to, snapshot);
			return;
		}
		const sending = {
			from,
			snapshot,
			text,
			session: snapshot.session,
			at: 0,
			asked: 0,
			usedAtMs: nowMs
		};
		this.#sending.set(to, sending);
		this.#sendPart(to, sending);
	}
	resume(to, session, { from, nowMs }) {
		const sending = this.#sending.get(to);
		if (sending?.from !== from || nowMs - sending.usedAtMs > IDLE_MS$1) return false;
		sending.session = session;
		if (++sending.asked <= ASKED_MAX) this.#sendPart(to, sending);
		else {
			this.#sending.delete(to);
			this.#send(to, {
				...sending.snapshot,
				session
			});
		}
		return true;
	}
	onMore(from, { at }, nowMs) {
		const sending = this.#sending.get(from);
		if (sending === void 0 || at <= sending.at) return;
		Object.assign(sending, {
			at,
			asked: 0,
			usedAtMs: nowMs
		});
		if (at >= sending.text.length) this.#sending.delete(from);
		else this.#sendPart(from, sending);
	}
	expire(nowMs) {
		for (const [to, { usedAtMs }] of this.#sending) if (nowMs - usedAtMs > IDLE_MS$1) this.#sending.delete(to);
	}
	clear() {
		this.#sending.clear();
	}
	#sendPart(to, { snapshot, text, session, at }) {
		const { epoch, position } = snapshot;
		const part = {
			epoch,
			session,
			position,
			at,
			length: text.length,
			text: text.slice(at, at + this.#partSize)
		};
		this.#send(to, {
			type: "repl.part",
			...part
		});
	}
};
var SnapshotReader = class {
	#name = "";
	#text = "";
	get isReading() {
		return this.#name !== "";
	}
	add({ epoch, session, position, at, length, text }) {
		const name = `${String(epoch)} ${position} ${String(length)}`;
		if (name !== this.#name) this.#text = "";
		this.#name = name;
		if (at === this.#text.length) this.#text += text;
		const read = this.#text.length;
		if (read < length) return { at: read };
		const snapshot = JSON.parse(this.#text);
		this.clear();
		return {
			at: read,
			snapshot: {
				...snapshot,
				session
			}
		};
	}
	clear() {
		this.#name = "";
		this.#text = "";
	}
};
const RESEND_MS$1 = 300;
const BATCH_MAX = 64;
const WINDOW_MAX = 8;
var ReplicationSource = class {
	#options;
	#streams = new Map();
	#snapshots;
	#tick;
	#epoch = 0;
	constructor(options) {
		this.#options = options;
		this.#snapshots = new SnapshotSender((to, message) => options.send(to, message), options.limits?.partSize);
		this.#tick = options.timers.create("replication stream", () => {
			this.#tick.arm(100);
			this.#onTick();
		});
	}
	get epoch() {
		return this.#epoch;
	}
	start(epoch) {
		this.#epoch = epoch;
		this.#streams.clear();
		this.#snapshots.clear();
		this.#tick.arm(100);
	}
	stop() {
		this.#epoch = 0;
		this.#streams.clear();
		this.#snapshots.clear();
		this.#tick.cancel();
	}
	pump() {
		for (const [replica, stream] of this.#streams) this.#send(replica, stream);
	}
	receive(from, raw) {
		const message = raw;
		if (this.#epoch === 0) return;
		if (message.type === "repl.hello") this.#onHello(from, message);
		else if (message.type === "repl.ack") this.#onAck(from, message);
		else if (message.type === "repl.more" && message.epoch === this.#epoch) this.#snapshots.onMore(from, message, this.#now());
	}
	#onHello(from, hello) {
		const { database } = this.#options;
		const { session } = hello;
		if (hello.epoch > this.#epoch) this.#options.onNewerEpoch?.(hello.epoch);
		if (hello.epoch !== this.#epoch) return;
		if (hello.clusterId !== "" && hello.clusterId !== database.clusterId) {
			this.#streams.delete(from);
			const { clusterId } = database;
			this.#options.send(from, {
				type: "repl.refuse",
				epoch: this.#epoch,
				session,
				reason: "cluster",
				clusterId
			});
			return;
		}
		const position = parsePosition(hello.position);
		if (this.#mayStream(position)) {
			const at = position.txid;
			this.#streams.set(from, {
				session,
				sent: at,
				acked: at,
				progressAtMs: this.#now()
			});
			this.#send(from, this.#streams.get(from), true);
			return;
		}
		if (!this.#snapshots.resume(from, session, {
			from: hello.position,
			nowMs: this.#now()
		})) this.#sendSnapshot(from, session, position);
	}
	#mayStream(position) {
		const { database } = this.#options;
		return position.txid <= database.appliedPosition.txid && position.txid >= database.floor.txid && database.hasOnChain(position) === true;
	}
	#sendSnapshot(to, session, position) {
		const { database, observer } = this.#options;
		const { clusterId } = database;
		const head = {
			epoch: this.#epoch,
			session,
			clusterId,
			isDiverged: database.hasOnChain(position) === false
		};
		try {
			const message = snapshotMessage(database.snapshot(), head);
			this.#snapshots.start(to, message, {
				from: formatPosition(position),
				nowMs: this.#now()
			});
		} catch (error) {
			if (error instanceof FailStopError) throw error;
			observer.point("repl.no-snapshot", {
				epoch: this.#epoch,
				to,
				reason: String(error)
			});
		}
		this.#streams.delete(to);
	}
	#onAck(from, ack) {
		const stream = this.#streams.get(from);
		if (stream?.session !== ack.session || ack.epoch !== this.#epoch) return;
		const { txid } = parsePosition(ack.position);
		if (txid > stream.acked) {
			stream.acked = txid;
			stream.progressAtMs = this.#now();
			if (stream.sent < txid) stream.sent = txid;
		}
		if (ack.isGap && txid === stream.acked && stream.sent > txid) this.#rewind(stream);
		this.#send(from, stream);
	}
	#onTick() {
		this.#snapshots.expire(this.#now());
		for (const [replica, stream] of this.#streams) {
			if (stream.sent > stream.acked && this.#now() - stream.progressAtMs >= RESEND_MS$1) this.#rewind(stream);
			this.#send(replica, stream, true);
		}
	}
	#rewind(stream) {
		stream.sent = stream.acked;
		stream.progressAtMs = this.#now();
	}
	#send(to, stream, always = false) {
		const { database } = this.#options;
		const position = formatPosition(database.appliedPosition);
		const { batchMax = BATCH_MAX, windowMax = WINDOW_MAX } = this.#options.limits ?? {};
		let isSilent = true;
		if (stream.sent < database.floor.txid) {
			this.#streams.delete(to);
			return;
		}
		for (;;) {
			const room = windowMax * batchMax - Number(stream.sent - stream.acked);
			const next = database.transactionsAfter(stream.sent, Math.min(batchMax, room));
			const batch = fitting(next);
			if (batch.length === 0 && !(always && isSilent)) return;
			isSilent = false;
			if (stream.sent === stream.acked) stream.progressAtMs = this.#now();
			stream.sent += BigInt(batch.length);
			this.#options.send(to, {
				type: "repl.tx",
				epoch: this.#epoch,
				session: stream.session,
				clusterId: database.clusterId,
				position,
				transactions: batch.map(encodeTransaction)
			});
			if (next.length < batchMax && batch.length === next.length) return;
		}
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
// src/components/replication/replication-replica.ts
const SILENCE_MS$1 = 300;
var ReplicationReplica = class {
	#options;
	#tick;
	#parts = new SnapshotReader();
	#state = "idle";
	#primary = "";
	#epoch = 0;
	#session = 0;
	#answered = 0;
	#heardAtMs = 0;
	#primaryTxid = 0n;
	#currentAtMs = -1;
	constructor(options) {
		this.#options = options;
		this.#tick = options.timers.create("replication", () => {
			this.#tick.arm(100);
			this.#onTick();
		});
	}
	get state() {
		return this.#state;
	}
	get primary() {
		return this.#primary;
	}
	get epoch() {
		return this.#epoch;
	}
	get isCurrent() {
		const { database } = this.#options;
		return this.#isHeard() && this.#state === "streaming" && database.appliedPosition.txid >= this.#primaryTxid;
	}
	get lagMs() {
		if (this.isCurrent) return 0;
		return this.#currentAtMs < 0 ? Infinity : this.#now() - this.#currentAtMs;
	}
	follow(primary, epoch) {
		if (this.#primary === primary && this.#epoch === epoch) return;
		this.#primary = primary;
		this.#epoch = epoch;
		this.#currentAtMs = -1;
		this.#parts.clear();
		if (epoch > this.#options.database.maxEpoch) this.#options.database.adoptEpoch(epoch);
		this.#ask();
		this.#tick.arm(100);
	}
	stop() {
		this.#primary = "";
		this.#epoch = 0;
		this.#tick.cancel();
		if (this.#state !== "restoring") this.#setState("idle");
	}
	receive(from, raw) {
		const message = raw;
		if (from !== this.#primary || message.epoch !== this.#epoch) return;
		if (!(message.session >= this.#answered && message.session <= this.#session)) return;
		if (this.#state === "restoring" || this.#state === "stuck") return;
		this.#answered = message.session;
		this.#heardAtMs = this.#now();
		if (message.type === "repl.tx") this.#onTransactions(message);
		else if (message.type === "repl.snapshot") this.#onSnapshot(message);
		else if (message.type === "repl.part") this.#onPart(message);
		else if (message.type === "repl.refuse" && this.#state !== "refused") {
			this.#setState("refused");
			this.#options.observer.point("repl.refused", {
				by: from,
				reason: message.reason,
				clusterId: message.clusterId
			});
		}
	}
	#onTick() {
		if (this.#state === "restoring" || this.#state === "stuck") return;
		const isAsking = this.#state === "asking";
		if (!this.#isHeard() || isAsking && !this.#parts.isReading) this.#ask(isAsking);
	}
	#ask(isAgain = false) {
		if (this.#primary === "" || this.#state === "restoring" || this.#state === "stuck") return;
		const { database } = this.#options;
		if (this.#state !== "refused") this.#setState("asking");
		this.#heardAtMs = this.#now();
		const { epoch: lastEpoch, clusterId } = database;
		const position = formatPosition(database.position);
		this.#options.send(this.#primary, {
			type: "repl.hello",
			epoch: this.#epoch,
			session: ++this.#session,
			position,
			lastEpoch,
			clusterId
		});
		if (!isAgain) this.#answered = this.#session;
	}
	#onTransactions(message) {
		const { database } = this.#options;
		if (this.#epoch < database.maxEpoch) return;
		this.#join(message.clusterId);
		this.#primaryTxid = parsePosition(message.position).txid;
		let durable;
		let isGap = false;
		for (const stored of message.transactions) {
			const transaction = decodeTransaction(stored);
			const place = this.#placeOf(transaction);
			if (place === "diverged") {
				this.#ask();
				return;
			}
			isGap = place === "gap";
			if (isGap) break;
			if (place === "next") durable = database.apply(transaction, this.#epoch);
		}
		this.#setState("streaming");
		const session = this.#session;
		(durable ?? Promise.resolve()).then(() => {
			if (session === this.#session && this.#state === "streaming") this.#acknowledge(isGap);
		});
	}
	#placeOf(transaction) {
		const { database } = this.#options;
		const { position } = transaction;
		if (position.txid <= database.position.txid) {
			const own = database.positionAt(position.txid);
			return own === void 0 || isSamePosition(own, position) ? "known" : "diverged";
		}
		if (position.txid !== database.position.txid + 1n) return "gap";
		return isSamePosition(positionBefore(transaction), database.position) ? "next" : "diverged";
	}
	#onPart(part) {
		const { epoch, session } = part;
		const { at, snapshot } = this.#parts.add(part);
		this.#options.send(this.#primary, {
			type: "repl.more",
			epoch,
			session,
			at
		});
		if (snapshot !== void 0) this.#onSnapshot(snapshot);
	}
	async #onSnapshot(message) {
		const { database } = this.#options;
		if (this.#epoch < database.maxEpoch) return;
		const epoch = this.#epoch;
		this.#setState("restoring");
		this.#join(message.clusterId);
		const { images } = this.#options;
		const snapshot = message.state === null && images !== void 0 ? await images.fetch(this.#primary) : snapshotOf(message);
		if (snapshot !== void 0 && !await this.#place(snapshot, message, epoch)) return;
		this.#setState("idle");
		this.#ask();
	}
	async #place(snapshot, message, epoch) {
		const { database, observer } = this.#options;
		try {
			const fork = describeFork(database, snapshot.marks, message.isDiverged);
			const isParted = fork.txid < database.position.txid;
			if (isParted) await this.#preserve(fork, epoch);
			if (isParted && this.#options.resync === "rollback") await this.#rollBack(fork.position, epoch);
			else {
				const { txid, checksum } = snapshot.position;
				await database.restore(snapshot, epoch, () => {
					observer.point("repl.snapshot", {
						epoch,
						txid: String(txid),
						checksum: hex16(checksum)
					});
				});
			}
		} catch (error) {
			if (error instanceof SplitBrainDetectedError) {
				this.#setState("stuck");
				this.#options.onStuck?.(error);
				return false;
			}
			if (!(error instanceof StaleEpochError)) throw error;
		}
		return true;
	}
	async #rollBack(to, epoch) {
		const { database, observer, id } = this.#options;
		const from = formatPosition(database.position);
		if (to === void 0) throw new SplitBrainDetectedError("no position in common with the primary is known.", {
			node: id,
			from,
			epoch
		});
		try {
			await database.rollbackTo(to, epoch, () => {
				observer.point("repl.rollback", {
					epoch,
					txid: String(to.txid),
					checksum: hex16(to.checksum),
					from
				});
			});
		} catch (error) {
			if (!(error instanceof NoCheckpointError)) throw error;
			throw new SplitBrainDetectedError("there is no checkpoint to go back from.", {
				node: id,
				from,
				to: formatPosition(to),
				epoch
			}, { cause: error });
		}
	}
	async #preserve(fork, epoch) {
		const { database, observer, id } = this.#options;
		const from = database.position;
		const to = fork.position === void 0 ? "unknown" : formatPosition(fork.position);
		const lostTxids = lostRange(fork.txid, from.txid);
		observer.point("divergence", {
			node: id,
			from: formatPosition(from),
			to,
			lostTxids,
			epoch
		});
		const { path, transactions } = await database.exportTail(fork.txid, epoch);
		const first = transactions[0]?.position.txid;
		const txids = first === void 0 ? "" : lostRange(first - 1n, from.txid);
		observer.point("lost-found", {
			epoch,
			path,
			txids,
			from: formatPosition(from)
		});
	}
	#join(clusterId) {
		const { database } = this.#options;
		if (database.clusterId === "" && clusterId !== "") database.setClusterId(clusterId);
	}
	#acknowledge(isGap) {
		if (this.#primary === "") return;
		const { database } = this.#options;
		const position = formatPosition(database.appliedPosition);
		if (this.isCurrent) this.#currentAtMs = this.#now();
		this.#options.send(this.#primary, {
			type: "repl.ack",
			epoch: this.#epoch,
			session: this.#answered,
			position,
			isGap
		});
	}
	#isHeard() {
		return this.#now() - this.#heardAtMs <= SILENCE_MS$1;
	}
	#setState(state) {
		this.#state = state;
		this.#options.observer.state("replica", state, {
			primary: this.#primary,
			epoch: this.#epoch
		});
		this.#options.onState?.(state);
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
// src/components/replication/halt-holder.ts
const RETRY_MS$3 = 50;
const IDLE_MS = 50;
const QUEUE_MAX = 256;
var HaltHolder = class {
	#options;
	#tick;
	#queue = [];
	#lock;
	#post;
	#asked = 0;
	#askAtMs = 0;
	constructor(options) {
		this.#options = options;
		this.#tick = options.timers.create("halt lock", () => {
			this.#onTick();
		});
	}
	get isOpen() {
		return this.#options.replica.state === "streaming";
	}
	write(changes, done) {
		if (!this.isOpen || this.#queue.length >= QUEUE_MAX) {
			done({
				status: "refused",
				reason: this.isOpen ? "busy" : "not-streaming"
			});
			return;
		}
		this.#queue.push({
			changes,
			untilMs: this.#now() + this.#options.acquireTimeoutMs,
			done
		});
		if (!this.#tick.isArmed) this.#tick.arm(RETRY_MS$3);
		this.advance();
	}
	advance() {
		const now = this.#now();
		this.#dropLate(now);
		const { primary, epoch } = this.#options.replica;
		const lock = this.#lock;
		if (lock !== void 0 && (lock.primary !== primary || lock.epoch !== epoch)) this.#lose("primary");
		if (this.#post !== void 0) return;
		if (this.#lock === void 0) {
			if (this.#queue.length > 0 && now >= this.#askAtMs && this.isOpen) this.#ask();
		} else if (this.#lock.phase === "held") this.#use(this.#lock, now);
	}
	receive(from, raw) {
		const message = raw;
		const { type, id } = message;
		const lock = this.#lock;
		if (type === "repl.halt-grant" && lock?.id !== id) {
			this.#options.send(from, {
				type: "repl.halt-release",
				epoch: message.epoch,
				id
			});
			return;
		}
		if (lock === void 0 || lock.id !== id || lock.primary !== from) return;
		if (type === "repl.halt-grant") this.#onGrant(lock, message);
		else if (type === "repl.halt-denied" && lock.phase === "asked") this.#free(message.reason);
		else if (type === "repl.halt-answer") this.#onAnswer(lock, message);
		else if (type === "repl.halt-ended" && lock.phase === "given-back") this.#free("given back");
	}
	stop() {
		const lock = this.#lock;
		if (lock?.phase === "held") this.#sendRelease(lock);
		this.#lose("stopped");
		for (const write of this.#queue.splice(0)) write.done({
			status: "refused",
			reason: "stopped"
		});
		this.#tick.cancel();
	}
	#onTick() {
		const lock = this.#lock;
		if (this.#post !== void 0) this.#sendPost();
		else if (lock?.phase === "asked") {
			if (this.#queue.length === 0) this.#free("nobody waits");
			else this.#sendAsk(lock);
		} else if (lock?.phase === "given-back") {
			if (this.#now() >= lock.deadlineMs) this.#free("expired");
			else this.#sendRelease(lock);
		}
		this.advance();
		if (this.#lock !== void 0 || this.#queue.length > 0) this.#tick.arm(RETRY_MS$3);
	}
	#ask() {
		const { replica, life } = this.#options;
		const { primary, epoch } = replica;
		if (primary === "") return;
		this.#lock = {
			id: `${life}.${String(++this.#asked)}`,
			primary,
			epoch,
			phase: "asked",
			position: this.#options.database.position,
			deadlineMs: 0,
			usedAtMs: Infinity,
			idleSinceMs: 0
		};
		this.#say("asked", this.#lock);
		this.#sendAsk(this.#lock);
	}
	#onGrant(lock, { position, sentAtMs, leftMs }) {
		if (lock.phase !== "asked") return;
		lock.phase = "held";
		lock.position = parsePosition(position);
		lock.deadlineMs = sentAtMs + leftMs;
		lock.idleSinceMs = this.#now();
		this.#say("held", lock);
		this.advance();
	}
	#use(lock, now) {
		const { database, keepMs } = this.#options;
		const next = this.#queue[0];
		if (next === void 0 && now - lock.idleSinceMs >= IDLE_MS || now >= lock.deadlineMs || now - lock.usedAtMs >= keepMs) {
			this.#giveBack(lock);
			return;
		}
		const isThere = isSamePosition(database.position, lock.position);
		if (next === void 0 || !isThere || !isSamePosition(database.appliedPosition, lock.position)) return;
		this.#queue.shift();
		lock.usedAtMs = Math.min(lock.usedAtMs, now);
		try {
			this.#post = {
				transaction: database.draft(lock.epoch, next.changes),
				write: next
			};
		} catch (error) {
			if (!(error instanceof DatabaseError) && !(error instanceof FaultlineError)) throw error;
			next.done({
				status: "refused",
				reason: error.message
			});
			return;
		}
		this.#sendPost();
	}
	#onAnswer(lock, { position, outcome, reason, result }) {
		const post = this.#post;
		if (post === void 0 || formatPosition(post.transaction.position) !== position) return;
		this.#post = void 0;
		const { transaction, write } = post;
		if (outcome === "refused") {
			this.#free(reason);
			write.done({
				status: "refused",
				reason
			});
			return;
		}
		lock.position = transaction.position;
		lock.idleSinceMs = this.#now();
		const done = () => {
			write.done({
				status: "done",
				result
			});
			this.advance();
		};
		this.#take(transaction).then(done, done);
	}
	#take(transaction) {
		const { database } = this.#options;
		return isSamePosition(positionBefore(transaction), database.position) ? database.apply(transaction, transaction.epoch) : database.flush();
	}
	#dropLate(now) {
		while (this.#queue[0] !== void 0 && now >= this.#queue[0].untilMs) this.#queue.shift()?.done({
			status: "refused",
			reason: "no halt lock"
		});
		const late = this.#post;
		if (late === void 0 || now < late.write.untilMs) return;
		this.#post = void 0;
		late.write.done({ status: "unknown" });
		if (this.#lock !== void 0) this.#giveBack(this.#lock);
	}
	#giveBack(lock) {
		lock.phase = "given-back";
		this.#say("given-back", lock);
		this.#sendRelease(lock);
	}
	#lose(reason) {
		const { write } = this.#post ?? {};
		this.#post = void 0;
		if (this.#lock !== void 0) this.#free(reason);
		write?.done({ status: "unknown" });
	}
	#free(reason) {
		this.#lock = void 0;
		this.#askAtMs = this.#now() + RETRY_MS$3;
		this.#options.observer.state("halt", "none", { reason });
	}
	#say(value, { id, primary, epoch }) {
		this.#options.observer.state("halt", value, {
			id,
			primary,
			epoch
		});
	}
	#sendAsk({ id, primary, epoch }) {
		this.#options.send(primary, {
			type: "repl.halt",
			epoch,
			id,
			sentAtMs: this.#now()
		});
	}
	#sendPost() {
		const lock = this.#lock;
		if (lock === void 0 || this.#post === void 0) return;
		const transaction = encodeTransaction(this.#post.transaction);
		this.#options.send(lock.primary, {
			type: "repl.halt-post",
			epoch: lock.epoch,
			id: lock.id,
			transaction
		});
	}
	#sendRelease({ id, primary, epoch }) {
		this.#options.send(primary, {
			type: "repl.halt-release",
			epoch,
			id
		});
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
// src/components/replication/halt-lock.ts
var HaltLock = class {
	#options;
	#sweep;
	#posted = new Map();
	#epoch = 0;
	#lock;
	constructor(options) {
		this.#options = options;
		this.#sweep = options.timers.create("halt lock sweep", () => {
			if (this.isHalted) this.#sweep.arm(options.sweepMs);
		});
	}
	get isHalted() {
		if (this.#hasExpired()) this.#end("expired");
		return this.#lock !== void 0;
	}
	origin({ position }) {
		for (const posted of this.#posted.values()) if (isSamePosition(posted.position, position)) return posted.id;
		return "";
	}
	start(epoch) {
		this.#epoch = epoch;
		this.#posted.clear();
	}
	stop() {
		this.#end("leadership");
		this.#epoch = 0;
	}
	receive(from, raw) {
		const message = raw;
		if (this.#epoch === 0) return;
		if (message.type === "repl.halt") this.#onAsk(from, message);
		else if (message.type === "repl.halt-post") this.#onPost(from, message);
		else if (message.type === "repl.halt-release") this.#onRelease(from, message);
	}
	#onAsk(from, ask) {
		if (ask.epoch !== this.#epoch) return;
		const lock = this.isHalted ? this.#lock : void 0;
		const isOwn = lock?.id === ask.id && lock.holder === from;
		if (lock !== void 0 && isOwn) this.#tell(lock, ask);
		else if (lock !== void 0 || !this.#options.mayWrite()) {
			const reason = lock === void 0 ? "not-writable" : "held";
			this.#options.send(from, {
				type: "repl.halt-denied",
				epoch: this.#epoch,
				id: ask.id,
				reason
			});
		} else this.#grant(from, ask);
	}
	async #grant(holder, ask) {
		const { database, observer, ttlMs, sweepMs } = this.#options;
		const lock = {
			id: ask.id,
			holder,
			expiresAtMs: void 0
		};
		this.#lock = lock;
		await database.flush();
		if (this.#lock !== lock) return;
		lock.expiresAtMs = this.#now() + ttlMs;
		this.#sweep.arm(sweepMs);
		const { txid, checksum } = database.position;
		const at = {
			txid: String(txid),
			checksum: hex16(checksum)
		};
		observer.point("halt.grant", {
			epoch: this.#epoch,
			id: lock.id,
			by: holder,
			...at,
			ttlMs
		});
		this.#tell(lock, ask);
	}
	#tell({ id, holder, expiresAtMs }, { sentAtMs }) {
		if (expiresAtMs === void 0) return;
		this.#options.send(holder, {
			type: "repl.halt-grant",
			epoch: this.#epoch,
			id,
			sentAtMs,
			leftMs: expiresAtMs - this.#now(),
			position: formatPosition(this.#options.database.position)
		});
	}
	#onPost(from, post) {
		const transaction = decodeTransaction(post.transaction);
		const last = this.#posted.get(from);
		if (last !== void 0 && isSamePosition(last.position, transaction.position)) {
			this.#answer(from, post, last);
			return;
		}
		if (this.#options.database.hasOnChain(transaction.position) === true) return;
		const refusal = this.#refusal(from, post, transaction);
		if (refusal !== void 0) {
			this.#refuse(from, post, refusal);
			return;
		}
		const { observer, database } = this.#options;
		const { txid, checksum } = transaction.position;
		const at = {
			txid: String(txid),
			checksum: hex16(checksum)
		};
		observer.point("halt.post", {
			epoch: post.epoch,
			id: post.id,
			by: from,
			...at
		});
		const { position } = transaction;
		const posted = {
			id: post.id,
			position,
			result: database.accept(transaction, post.epoch)
		};
		this.#posted.set(from, posted);
		this.#answer(from, post, posted);
	}
	#refusal(from, { id, epoch }, transaction) {
		if (epoch !== this.#epoch || transaction.epoch !== epoch) return "epoch";
		const doubt = this.#doubt(from, id);
		if (doubt !== void 0) return doubt;
		if (!this.#options.mayWrite()) return "not-writable";
		return isSamePosition(positionBefore(transaction), this.#options.database.position) ? void 0 : "position";
	}
	#doubt(from, id) {
		const lock = this.#lock;
		if (lock?.id !== id || lock.holder !== from || lock.expiresAtMs === void 0) return "not-holder";
		return this.#hasExpired() ? "expired" : void 0;
	}
	#refuse(to, { epoch, id, transaction: { position } }, reason) {
		this.#options.observer.point("halt.refuse", {
			epoch,
			id,
			by: to,
			position,
			reason
		});
		this.#options.send(to, {
			type: "repl.halt-answer",
			epoch,
			id,
			position,
			outcome: "refused",
			reason,
			result: null
		});
		if (this.#lock?.id === id && this.#lock.holder === to) this.#end(reason === "expired" ? "expired" : "refused");
	}
	async #answer(to, post, posted) {
		const { epoch, id } = post;
		const leadership = this.#epoch;
		try {
			const result = await posted.result;
			if (this.#epoch !== leadership || !this.#options.mayWrite()) return;
			const position = formatPosition(posted.position);
			this.#options.send(to, {
				type: "repl.halt-answer",
				epoch,
				id,
				position,
				outcome: "committed",
				reason: "",
				result
			});
		} catch (error) {
			if (!(error instanceof DatabaseError) && !(error instanceof FaultlineError)) throw error;
			this.#posted.delete(to);
			this.#refuse(to, post, "database");
		}
	}
	#onRelease(from, { epoch, id }) {
		if (this.#lock?.id === id && this.#lock.holder === from) this.#end("released");
		this.#options.send(from, {
			type: "repl.halt-ended",
			epoch,
			id
		});
	}
	#hasExpired() {
		const expiresAtMs = this.#lock?.expiresAtMs;
		return expiresAtMs !== void 0 && this.#now() >= expiresAtMs;
	}
	#end(reason) {
		const lock = this.#lock;
		if (lock === void 0) return;
		this.#lock = void 0;
		this.#sweep.cancel();
		if (lock.expiresAtMs !== void 0) this.#options.observer.point("halt.end", {
			epoch: this.#epoch,
			id: lock.id,
			by: lock.holder,
			reason
		});
		this.#options.onEnd();
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
// src/system/programs/ha-node/store-backend.ts
function writeOutcome(result) {
	const { ok, error = "refused" } = result;
	return {
		status: "done",
		ok,
		error
	};
}
// src/system/programs/ha-node/halt-sides.ts
const WAITING_MAX = 256;
var HaltSides = class {
	#lock;
	#holder;
	#waiting = [];
	constructor(options) {
		const { env, config, database, replica } = options;
		const { id, incarnation, clock, timers, observer, transport } = env;
		const ports = {
			database,
			clock,
			timers,
			observer,
			send: (to, message) => {
				transport.send(to, message);
			}
		};
		const { ttlMs, sweepMs, acquireTimeoutMs, keepMs } = config;
		this.#lock = new HaltLock({
			...ports,
			ttlMs,
			sweepMs,
			mayWrite: () => options.mayWrite(),
			onEnd: () => {
				for (const go of this.#waiting.splice(0)) go();
			}
		});
		this.#holder = new HaltHolder({
			...ports,
			replica,
			acquireTimeoutMs,
			keepMs,
			life: `${id}.${String(incarnation)}`
		});
	}
	get isHalted() {
		return this.#lock.isHalted;
	}
	get isOpen() {
		return this.#holder.isOpen;
	}
	origin(transaction) {
		return this.#lock.origin(transaction);
	}
	afterwards(go) {
		if (this.#waiting.length >= WAITING_MAX) return false;
		this.#waiting.push(go);
		return true;
	}
	write({ key, value, client, seq }, done) {
		const changes = {
			operation: "write",
			key,
			value,
			client,
			seq
		};
		this.#holder.write(changes, (outcome) => {
			done(outcome.status === "done" ? writeOutcome(outcome.result) : { status: outcome.status });
		});
	}
	lead(epoch) {
		this.#holder.stop();
		this.#lock.start(epoch);
	}
	demote() {
		this.#lock.stop();
	}
	stop() {
		this.#lock.stop();
		this.#holder.stop();
	}
	advance() {
		this.#holder.advance();
	}
	receive(from, message) {
		this.#lock.receive(from, message);
		this.#holder.receive(from, message);
	}
};
// src/system/programs/ha-node/link.ts
var Link = class {
	#part;
	connect(part) {
		this.#part = part;
	}
	get part() {
		if (this.#part === void 0) throw new FaultlineError("HA_NODE_LINK", "a part was used before it existed.", {});
		return this.#part;
	}
};
// src/system/programs/ha-node/async-store.ts
const ROLLBACK_MS_MAX = 1e3;
const RECOVERED_SHOWN = 64n;
var AsyncStore = class {
	#env;
	#leaser;
	#machine;
	#database;
	#source;
	#replica;
	#halt;
	#onSettled;
	constructor(options) {
		const { env, leaser, retentionMs, resync, halt } = options;
		const { id, disk, clock, timers, observer } = env;
		this.#env = env;
		this.#leaser = leaser;
		this.#machine = options.machine ?? new KvStateMachine();
		const store = new Link();
		this.#database = new ReplicatedDatabase({
			id,
			disk,
			clock,
			timers,
			machine: this.#machine,
			retention: { retentionMs },
			onApplied: (transaction, by, epoch) => {
				store.part.#onApplied(transaction, by, epoch);
			},
			onEpoch: (epoch) => {
				env.observer.point("repl.epoch", { epoch });
			}
		});
		const database = this.#database;
		const send = (to, message) => {
			env.transport.send(to, message);
		};
		this.#source = new ReplicationSource({
			database,
			clock,
			timers,
			observer,
			send,
			limits: options.limits
		});
		this.#replica = new ReplicationReplica({
			id,
			database,
			clock,
			timers,
			observer,
			send,
			resync,
			images: this.#machine.images,
			onState: (state) => {
				if (state === "streaming" || state === "stuck") this.#onSettled?.(state);
			},
			onStuck: (error) => {
				options.onStuck(error);
			}
		});
		if (halt !== void 0) this.#halt = new HaltSides({
			env,
			config: halt,
			database,
			replica: this.#replica,
			mayWrite: () => options.mayWrite()
		});
		store.connect(this);
	}
	get maxEpoch() {
		return this.#database.maxEpoch;
	}
	get canRead() {
		return this.#replica.state !== "restoring";
	}
	get isReconciled() {
		return this.#replica.state === "streaming";
	}
	get waitsFor() {
		switch (this.#replica.state) {
			case "refused": return "its data belong to another cluster. Empty its folders to join this one";
			case "stuck": return "it has no checkpoint to roll back to. Empty its folders";
			case "restoring": return "it is receiving the whole database";
			default: return;
		}
	}
	get isDiskFull() {
		return this.#database.isDiskFull;
	}
	get lagMs() {
		const { lagMs } = this.#replica;
		return this.#source.epoch !== 0 || lagMs === Infinity ? 0 : lagMs;
	}
	get replication() {
		const database = this.#database;
		return {
			database,
			clusterId: database.clusterId,
			lagMs: this.#source.epoch === 0 ? this.#replica.lagMs : 0
		};
	}
	async open() {
		await this.#database.open();
		const { appliedPosition, floor } = this.#database;
		const { txid } = appliedPosition;
		const from = txid - RECOVERED_SHOWN < floor.txid ? floor.txid : txid - RECOVERED_SHOWN;
		const last = this.#database.transactionsAfter(from, Number(RECOVERED_SHOWN));
		for (const { position, epoch } of last) this.#observeRecovered(position, epoch);
		if (last.length === 0 && txid > 0n) this.#observeRecovered(appliedPosition, this.#database.epoch);
	}
	get(key) {
		return this.#machine.get?.(key) ?? null;
	}
	async promote(epoch) {
		if (this.#replica.state === "restoring") throw new FaultlineError("REPLICATION_BUSY", "a snapshot of the last primary is being put in place.", { epoch });
		this.#replica.stop();
		this.#halt?.advance();
		const lease = await this.#leaser.acquire();
		await this.#joinCluster();
		await this.#database.adoptEpoch(epoch);
		if (lease.epoch === epoch && lease.isValid) {
			this.#source.start(epoch);
			this.#halt?.lead(epoch);
		} else throw new FaultlineError("LEASE_ENDED", "the lease ended before the store was ready.", { epoch });
	}
	demote() {
		this.#source.stop();
		this.#halt?.demote();
	}
	async rollback() {
		this.demote();
		const primary = this.#leaser.primaryInfo();
		if (primary === void 0 || primary.node === this.#env.id) return "pending";
		this.#replica.follow(primary.node, primary.epoch);
		const state = await this.#settled();
		if (state === "stuck") throw new SplitBrainDetectedError("there is no position to go back to.", { ...primary });
		return state === "streaming" ? "done" : "pending";
	}
	flush() {
		return this.#database.flush();
	}
	tick() {
		const primary = this.#leaser.primaryInfo();
		if (primary !== void 0 && primary.node !== this.#env.id && this.#source.epoch === 0) this.#replica.follow(primary.node, primary.epoch);
		this.#halt?.advance();
		this.#env.observer.state("position", formatPosition(this.#database.appliedPosition), { epoch: this.#database.epoch });
	}
	get replicaWrites() {
		return this.#source.epoch === 0 ? this.#halt : void 0;
	}
	releaseLocks() {
		this.#halt?.stop();
	}
	write(write, done) {
		const { key, value, client, seq, epoch } = write;
		const changes = {
			operation: "write",
			key,
			value,
			client,
			seq
		};
		if (this.#source.epoch !== epoch) {
			done({ status: "refused" });
			return;
		}
		if (this.#halt?.isHalted === true) {
			if (!this.#halt.afterwards(() => {
				this.write(write, done);
			})) done({ status: "refused" });
			return;
		}
		this.#database.commit(epoch, changes).then(({ result }) => {
			done(writeOutcome(result));
		}, (error) => {
			if (!(error instanceof DatabaseError) && !(error instanceof FaultlineError)) throw error;
			done({ status: "refused" });
		});
	}
	async commit(epoch, changes) {
		await this.#unhalted();
		if (this.#source.epoch !== epoch) throw new NotPrimaryError(this.#leaser.primaryInfo()?.node, { epoch });
		const { transaction, result } = await this.#database.commit(epoch, changes);
		return {
			position: transaction.position,
			result
		};
	}
	receive(from, message) {
		if (!this.#env.peers.includes(from)) return;
		this.#source.receive(from, message);
		this.#replica.receive(from, message);
		this.#halt?.receive(from, message);
	}
	#unhalted() {
		const halt = this.#halt;
		if (halt?.isHalted !== true) return Promise.resolve();
		return new Promise((resolve, reject) => {
			if (!halt.afterwards(resolve)) reject(new FaultlineError("REPLICATION_BUSY", "a replica writes, and too many wait for it.", {}));
		});
	}
	#settled() {
		const { state } = this.#replica;
		if (state === "streaming" || state === "stuck") return Promise.resolve(state);
		return new Promise((resolve) => {
			const end = (last) => {
				this.#onSettled = void 0;
				timeout.cancel();
				resolve(last);
			};
			const timeout = this.#env.timers.create("rollback", () => {
				end(this.#replica.state);
			});
			timeout.arm(ROLLBACK_MS_MAX);
			this.#onSettled = end;
		});
	}
	async #joinCluster() {
		const database = this.#database;
		const { random } = this.#env;
		const drawn = [random.uint32(), random.uint32()].map((part) => part.toString(16).padStart(8, "0")).join("");
		const name = await this.#leaser.setClusterId(database.clusterId === "" ? `CL${drawn}` : database.clusterId);
		if (database.clusterId === "") await database.setClusterId(name);
		else if (database.clusterId !== name) throw new FaultlineError("CLUSTER_MISMATCH", `this node's data belong to cluster ${database.clusterId}.`, { name });
	}
	#observeRecovered({ txid, checksum }, epoch) {
		this.#env.observer.point("repl.recover", {
			epoch,
			txid: String(txid),
			checksum: hex16(checksum)
		});
	}
	#onApplied(transaction, by, epoch) {
		this.#observe(transaction, by, epoch);
		this.#source.pump();
		this.#halt?.advance();
	}
	#observe(transaction, by, streamEpoch) {
		const { position, preChecksum, epoch, changes } = transaction;
		if (by === "recover") return;
		const { observer } = this.#env;
		const at = {
			txid: String(position.txid),
			checksum: hex16(position.checksum)
		};
		if (by === "apply") {
			observer.point("repl.apply", {
				epoch,
				stream: streamEpoch,
				...at
			});
			return;
		}
		const { client = "", seq = 0, key = "" } = changes;
		const origin = by === "post" && this.#halt !== void 0 ? { halt: this.#halt.origin(transaction) } : {};
		observer.point("repl.commit", {
			epoch,
			...at,
			pre: hex16(preChecksum),
			client,
			seq,
			key,
			...origin
		});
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
function acquireOptions(key, given) {
	const { ttlMs = 3e4, waitMs = 0, autoExtend = true, above = 0n, holder, signal } = convertOptions("a request for a lock", given, {
		autoExtend: toFlag,
		above: toFloor
	});
	if (typeof key !== "string") throw new FaultlineError("LOCK_KEY", `A lock's key is a string; got ${typeof key}.`);
	if (key.length < 1 || key.length > 256) throw new FaultlineError("LOCK_KEY", `A lock's key has 1…256 units; got ${String(key.length)}.`, { key });
	if (!Number.isSafeInteger(ttlMs) || ttlMs < 10 || ttlMs > 864e5) throw new FaultlineError("LOCK_TTL_RANGE", `ttlMs of "${key}" is ${String(ttlMs)}; expected 10…86400000.`, { ttlMs });
	if (!Number.isSafeInteger(waitMs) || waitMs < 0) throw new FaultlineError("LOCK_WAIT_RANGE", `waitMs of "${key}" is ${String(waitMs)}; expected an integer ≥ 0.`, { waitMs });
	const check = new OptionChecks("a request for a lock");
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
function toFloor(got) {
	const bound = typeof got === "bigint" ? got : toNumber(got);
	return (typeof bound === "bigint" || typeof bound === "number") && bound < 0 || !got && bound !== 0n ? void 0 : got;
}
const HOLDER_NAME = "1 to 256 characters without white space";
function isHolderName(name) {
	return typeof name === "string" && /^\S{1,256}$/.test(name);
}
// src/components/lock/signals.ts
const followers = new WeakMap();
function followSignal(signal, onAbort) {
	let shared = followers.get(signal);
	if (shared === void 0) {
		const callbacks = new Set();
		shared = {
			callbacks,
			listener: () => callbacks.forEach((callback) => callback())
		};
		followers.set(signal, shared);
		signal.addEventListener("abort", shared.listener);
	}
	const { callbacks, listener } = shared;
	callbacks.add(onAbort);
	return () => {
		if (!callbacks.delete(onAbort) || callbacks.size > 0) return;
		followers.delete(signal);
		signal.removeEventListener("abort", listener);
	};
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
		outcome: "done",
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
const RETRY_MS_MIN$1 = 4;
const RETRY_MS_MAX$1 = 100;
const ATTEMPTS_PER_HOLD = 32;
const CROWD_SIZE = 22;
const CROWD_MS = 50;
const COMPETITORS_PER_RACE = 2;
var WaiterPace = class {
	#options;
	#seen;
	#competitors = 0;
	#pauseMs = RETRY_MS_MAX$1;
	constructor(options) {
		this.#options = options;
	}
	get isQuick() {
		return this.#seen !== void 0 && this.#pauseMs < RETRY_MS_MAX$1;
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
		const heldMs = nowMs - (this.#seen?.atMs ?? -Infinity);
		const crowding = Math.min(1, this.#competitors / CROWD_SIZE - 1);
		const fittingMs = Math.floor(Math.max(heldMs / ATTEMPTS_PER_HOLD, crowding * CROWD_MS));
		this.#pauseMs = retryMs ?? Math.min(RETRY_MS_MAX$1, Math.max(RETRY_MS_MIN$1, fittingMs));
		return this.#pauseMs + random.integer(0, this.#pauseMs);
	}
};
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
// src/components/lock/lock-keys.ts
const LIFE_KEY = "fence:life";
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
function slotLifeKey(key, prefix) {
	const slot = slotOf(prefix + key);
	const numbered = `${LIFE_KEY}:{${String(numberIn(slot))}}`;
	return slotOf(prefix + numbered) === slot ? numbered : besidePrefix(LIFE_KEY, key, prefix);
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
const FIND_EVICTION = `
local function find_eviction()
  local memory = redis.pcall("INFO", "memory")
  if type(memory) ~= "string" or string.match(memory, "\\nmaxmemory:(%d+)") == "0" then
    return ""
  end
  local policy = string.match(memory, "maxmemory_policy:(%S+)") or ""
  return policy == "noeviction" and "" or policy
end
`;
const INFO_NEEDED = "The option epochOf needs the command INFO inside a script. Give the user of the lock +info, or use a PostgresLock if this server forbids it.";
const GRANT = `${IN_TIME}${FIND_LIFE}${FIND_EVICTION}
local function is_below(a, b)
  return #a < #b or (#a == #b and a < b)
end
local token, ttl, former, meant_life, floor, proof, is_floor_new, old_fence = unpack(ARGV)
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
if last == "0" and meant_life ~= "" and is_floor_new == "" then
  local policy = find_eviction()
  if string.match(policy, "^allkeys") then
    return {now, "evicted", redis.sha1hex(meant_life .. token .. time[1] .. time[2]), policy}
  end
end
if last == "0" and old_fence ~= "" then
  local old = string.match(tostring(redis.pcall("GET", old_fence)), "^[1-9]%d*$") or "0"
  floor = is_below(floor, old) and old or floor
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
	return [
		token,
		String(ttlMs),
		former,
		life,
		String(floor),
		String(proof),
		isFloorNew,
		oldFence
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
var LockServer = class {
	eviction = "";
	#clock;
	#timers;
	#redis;
	#replicas;
	#fenceKeys = new Map();
	#lifeKeys = new Map();
	#aheadMs;
	#isCluster;
	#areStatisticsReset = false;
	#isLifeKeyForbidden = false;
	constructor({ clock, timers, replicas = 0 }, redis) {
		this.#clock = clock;
		this.#timers = timers;
		this.#redis = redis;
		this.#replicas = replicas;
		this.#isCluster = redis.isCluster === true;
	}
	get isCluster() {
		return this.#isCluster;
	}
	findSlot(key) {
		return this.#isCluster ? slotOf((this.#redis.keyPrefix ?? "") + key) : 0;
	}
	async grant(key, request) {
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
	#grantWithoutEpochs(key, request) {
		const fence = this.#fenceKey(key);
		const oldFence = (this.#redis.keyPrefix ?? "") === "" ? "" : fence;
		return this.#ask(GRANT, [key, fence], listGrantArguments({
			...request,
			oldFence
		}));
	}
	async #grantInLife(key, request) {
		const fence = this.#fenceKey(key);
		const ask = (...keys) => this.#ask(GRANT, keys, listGrantArguments(request));
		if (this.#isLifeKeyForbidden) return await ask(key, fence);
		const hasLifeKey = this.findSlot(LIFE_KEY) === this.findSlot(key);
		if (!hasLifeKey && !this.#areStatisticsReset) {
			const reply = await ask(key, fence);
			if (reply.word !== "server" || reply.values[4] !== "reset") return reply;
			this.#areStatisticsReset = true;
		}
		try {
			return await ask(key, fence, hasLifeKey ? LIFE_KEY : this.#nameBeside(key, this.#lifeKeys, slotLifeKey));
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
			if (word === "late" || word === "server" || word === "evicted") this.eviction = values[1] ?? this.eviction;
			if (word !== "late" || tries === TRIES_MAX) return {
				word,
				values,
				askedAtMs
			};
		}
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
// src/system/ports/time-limit.ts
function withinLimit(work, limit) {
	return new Promise((resolve, reject) => {
		const timer = limit.timers.create(limit.name, () => reject(limit.createError()));
		timer.arm(limit.limitMs);
		work.finally(() => timer.cancel()).then(resolve, reject);
	});
}
// src/components/lock/server-epochs.ts
const EPOCH_MAX = 2147483646;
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
	const got = describe$1(answer);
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
		this.#foreignEpoch = options.sharesEpochs ? Infinity : 0;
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
function evictionError(policy) {
	return new FaultlineError("LOCK_EVICTION", `Redis has maxmemory-policy ${policy}, so it may drop ${policy.startsWith("allkeys") ? "a held lock or its last fencing token" : "a held lock"}. Set the policy to noeviction, or give the locks a Redis of their own.`, { policy });
}
// src/components/lock/redis-lock.ts
var RedisLock = class {
	#client;
	#server;
	constructor(given) {
		const options = addPorts(given, ALL_PORTS);
		const { timers, observer, epochOf, epochTimeoutMs = 3e4, replicas = 0, onWarning = createWarner() } = options;
		const check = new OptionChecks("RedisLock");
		check.type("epochOf", epochOf, "function");
		check.type("sharesEpochs", options.sharesEpochs, "boolean");
		check.delayMs("epochTimeoutMs", epochTimeoutMs);
		check.integer("replicas", replicas, { min: 0 });
		check.type("onWarning", onWarning, "function");
		const redis = toRedisPort(options.redis, options);
		if (replicas > 0 && redis.wait === void 0) throw check.invalid("replicas", "0 for a cluster, a pool or a port without wait()", replicas);
		const listeners = new Listeners(observer);
		this.#server = new LockServer(options, redis);
		const granter = new RedisGranter({
			server: this.#server,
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
		this.#client = new LockClient(options, granter);
	}
	using(key, options, work) {
		return this.#client.using(key, options, work);
	}
	acquire(key, options) {
		return this.#client.acquire(key, options);
	}
	takeOver(key, token, options) {
		return this.#client.takeOver(key, token, options);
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
// src/components/replication/lease-notes.ts
const PUBLISH = `
if redis.call("GET", KEYS[1]) == ARGV[1] then
  redis.call("SET", KEYS[2], ARGV[2])
  return 1
end
return 0
`;
const ONE_SLOT = "return 1";
var RedisLeaseNotes = class {
	#redis;
	#lock;
	#clusterId;
	#record;
	constructor(redis, key) {
		this.#redis = redis;
		this.#lock = key;
		this.#clusterId = keyBeside("cluster-id", key);
		const { plain, inSlot } = this.#recordKeys;
		if (plain === inSlot) this.#record = plain;
	}
	async read() {
		const key = this.#record ?? await this.#findRecord();
		const [record, clusterId] = await Promise.all([this.#redis.get(key), this.#redis.get(this.#clusterId)]);
		return {
			record,
			clusterId
		};
	}
	async publish(token, record) {
		const key = this.#record ?? await this.#findRecord();
		return await this.#redis.eval(PUBLISH, [this.#lock, key], [token, record]) === 1;
	}
	async name(clusterId) {
		await this.#redis.set(this.#clusterId, clusterId, { onlyIfAbsent: true });
		return await this.#redis.get(this.#clusterId) ?? clusterId;
	}
	get #recordKeys() {
		const { keyPrefix = "" } = this.#redis;
		return {
			plain: keyBeside("primary", this.#lock),
			inSlot: keyBeside("primary", this.#lock, keyPrefix)
		};
	}
	async #findRecord() {
		const { plain, inSlot } = this.#recordKeys;
		try {
			await this.#redis.eval(ONE_SLOT, [this.#lock, plain], []);
			return this.#record = plain;
		} catch (error) {
			if (!isCrossSlot(error)) throw error;
			return this.#record = inSlot;
		}
	}
};
// src/components/replication/lock-lease.ts
function mayBeNewest(own, record) {
	if (record === void 0 || own.epoch > record.epoch) return true;
	if (own.epoch === record.epoch) return own.position.txid >= record.position.txid;
	return isSamePosition(own.position, record.position);
}
function formatLeaseRecord({ node, epoch, position }) {
	return `${String(epoch)} ${formatPosition(position)} ${node}`;
}
function parseLeaseRecord(text) {
	const match = /^([1-9][0-9]{0,15}) (\S{33}) (\S+)$/.exec(text);
	if (match === null) throw new FaultlineError("LEASE_RECORD", `a lease's record is "EPOCH POSITION NODE"; got "${text.slice(0, 80)}".`);
	const [, epoch, position, node] = match;
	return {
		node,
		epoch: Number(epoch),
		position: parsePosition(position)
	};
}
var LockLease = class {
	id;
	epoch;
	#options;
	constructor(options) {
		this.#options = options;
		this.id = options.id;
		this.epoch = options.epoch;
	}
	get isValid() {
		return this.leftMs > 0;
	}
	get leftMs() {
		const { held, lockDelayMs } = this.#options;
		return Math.max(0, held.leftMs() - lockDelayMs);
	}
	async renew() {
		const before = this.#untilMs;
		if (!this.isValid) return false;
		try {
			await this.#options.extend();
		} catch {
			return false;
		}
		if (this.leftMs === 0 || this.#untilMs <= before) return false;
		this.#options.publish();
		return true;
	}
	close() {
		this.#options.held.release();
	}
	offer() {
		const token = this.isValid ? this.#options.held.offer() : void 0;
		return token === void 0 ? void 0 : `${this.id}:${token}`;
	}
	get #untilMs() {
		return this.#options.clock.monotonic() + this.#options.held.leftMs();
	}
};
// src/components/replication/lock-leaser.ts
var LockLeaser = class {
	type = "lease";
	ttlMs;
	#options;
	#key;
	#lockDelayMs;
	#lease;
	#record;
	#heard;
	#clusterId = "";
	#answeredAtMs = -Infinity;
	constructor(options) {
		this.#options = options;
		this.#key = options.key ?? "lease";
		this.ttlMs = options.ttlMs ?? 1e4;
		this.#lockDelayMs = options.lockDelayMs ?? 1e3;
	}
	get answeredAtMs() {
		return this.#answeredAtMs;
	}
	async acquire() {
		const { lock, standing } = this.#options;
		if (this.#lease?.isValid === true) return this.#lease;
		await this.refresh();
		if (!mayBeNewest(standing(), this.#record)) throw this.#notPrimary({ reason: "older than the last primary" });
		const above = BigInt(standing().maxEpoch);
		const got = await lock.acquire(this.#key, {
			ttlMs: this.#lockTtlMs,
			autoExtend: false,
			above
		});
		const held = this.#granted(got);
		try {
			await this.refresh();
			if (!mayBeNewest(standing(), this.#record)) throw this.#notPrimary({ reason: "older than the last primary" });
			return await this.#begin(held);
		} catch (error) {
			held.release();
			throw error;
		}
	}
	async acquireExisting(leaseId) {
		const token = /^\S+@[0-9]+:(\S+)$/.exec(leaseId)?.[1];
		if (token === void 0) throw this.#notPrimary({ reason: "not a lease that is offered" });
		const held = this.#granted(await this.#options.lock.takeOver(this.#key, token, {
			ttlMs: this.#lockTtlMs,
			autoExtend: false
		}));
		try {
			return await this.#begin(held);
		} catch (error) {
			held.release();
			throw error;
		}
	}
	primaryInfo() {
		const { node, epoch } = this.#record ?? {
			node: this.#options.id,
			epoch: 0
		};
		if (this.#heard !== void 0 && this.#heard.epoch > epoch) return this.#heard;
		return epoch === 0 ? void 0 : {
			node,
			epoch
		};
	}
	hear(primary) {
		if (this.#heard === void 0 || primary.epoch > this.#heard.epoch) this.#heard = primary;
	}
	clusterId() {
		return this.#clusterId;
	}
	async setClusterId(id) {
		if (this.#clusterId === "") this.#clusterId = await this.#answer(this.#options.notes.name(id));
		return this.#clusterId;
	}
	async refresh() {
		let notes;
		try {
			notes = await this.#answer(this.#options.notes.read());
		} catch (error) {
			throw this.#notPrimary({ reason: "the lease's store does not answer" }, error);
		}
		this.#record = notes.record === void 0 ? void 0 : parseLeaseRecord(notes.record);
		this.#clusterId = notes.clusterId ?? this.#clusterId;
	}
	#granted(got) {
		if (got.outcome !== "unavailable") this.#answeredAtMs = this.#options.clock.monotonic();
		if (got.outcome === "granted") return got.lock;
		throw this.#notPrimary({ reason: got.outcome }, got.outcome === "unavailable" ? got.error : void 0);
	}
	async #begin(held) {
		const { id, clock, standing } = this.#options;
		const { maxEpoch, position } = standing();
		const epoch = Number(held.fencing);
		if (!Number.isSafeInteger(epoch) || epoch <= maxEpoch) throw new FaultlineError("LEASE_EPOCH", `the store numbers the lease ${held.fencing.toString()}; an epoch is larger than ${String(maxEpoch)} and at most 2^53 − 1.`, {
			fencing: held.fencing.toString(),
			maxEpoch
		});
		const lease = new LockLease({
			held,
			epoch,
			clock,
			id: `${id}@${String(epoch)}`,
			lockDelayMs: this.#lockDelayMs,
			extend: () => this.#inTime(held.extend()),
			publish: () => this.#publish(held, {
				node: id,
				epoch,
				position: this.#shared(position)
			})
		});
		if (!await this.#publish(held, {
			node: id,
			epoch,
			position
		}) || !lease.isValid) throw this.#notPrimary({ reason: "the lease ended before it began" });
		this.#lease = lease;
		return lease;
	}
	async #publish(held, record) {
		const { notes } = this.#options;
		const isOurs = await this.#answer(notes.publish(held.token, formatLeaseRecord(record))).catch(() => false);
		if (isOurs) this.#record = record;
		return isOurs;
	}
	#shared(start) {
		const { standing, shared } = this.#options;
		const now = shared === void 0 ? standing().position : shared();
		return now === void 0 || now.txid < start.txid ? start : now;
	}
	async #answer(asked) {
		const answer = await this.#inTime(asked);
		this.#answeredAtMs = this.#options.clock.monotonic();
		return answer;
	}
	#inTime(asked) {
		const { timers } = this.#options;
		return new Promise((resolve, reject) => {
			const timeout = timers.create("lease answer", () => {
				reject(new FaultlineError("LEASER_UNAVAILABLE", "the lease's store did not answer in time."));
			});
			timeout.arm(Math.max(1, Math.floor(this.ttlMs / 4)));
			asked.then((value) => {
				timeout.cancel();
				resolve(value);
			}, (error) => {
				timeout.cancel();
				reject(new FaultlineError("LEASER_UNAVAILABLE", "the lease's store did not answer.", {}, { cause: error }));
			});
		});
	}
	get #lockTtlMs() {
		return this.ttlMs + this.#lockDelayMs;
	}
	#notPrimary(facts, cause) {
		const node = this.#record?.node;
		return new NotPrimaryError(node === this.#options.id ? void 0 : node, {
			leaser: this.type,
			...facts
		}, cause === void 0 ? {} : { cause });
	}
};
// src/system/programs/redis/protocol.ts
function scriptDigest(script) {
	return hash(script, 2166136261) + hash(script, 16777619);
}
function hash(text, start) {
	let h = start >>> 0;
	for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 16777619);
	h = Math.imul(h ^ h >>> 16, 2246822507);
	return ((h ^ h >>> 13) >>> 0).toString(16).padStart(8, "0");
}
// src/system/programs/redis/client.ts
var SimRedisClient = class {
	timeoutMs;
	host;
	#options;
	#session;
	#calls = new Map();
	#digests = new Map();
	#nextId = 1;
	constructor(options) {
		this.#options = options;
		this.timeoutMs = options.timeoutMs ?? 1e3;
		this.host = options.server;
		this.#session = options.random.uint32().toString(16).padStart(8, "0");
		options.transport.subscribe((from, message) => {
			if (from === options.server && message.type === "redis.reply") this.#receive(message);
		});
	}
	async get(key) {
		return await this.#call(["GET", key]) ?? void 0;
	}
	async set(key, value, options = {}) {
		const end = options.ttlMs === void 0 ? [] : ["PX", String(options.ttlMs)];
		const absent = options.onlyIfAbsent === true ? ["NX"] : [];
		return await this.#call([
			"SET",
			key,
			value,
			...end,
			...absent
		]) === "OK";
	}
	async del(key) {
		return await this.#call(["DEL", key]) === 1;
	}
	async pttl(key) {
		const left = await this.#call(["PTTL", key]);
		return left === -2 ? void 0 : left === -1 ? Infinity : left;
	}
	async wait(replicas, timeoutMs) {
		return await this.#call([
			"WAIT",
			String(replicas),
			String(timeoutMs)
		]);
	}
	eval(script, keys, args) {
		let digest = this.#digests.get(script);
		if (digest === void 0) this.#digests.set(script, digest = scriptDigest(script));
		const rest = [
			String(keys.length),
			...keys,
			...args
		];
		return this.#call([
			"EVALSHA",
			digest,
			...rest
		], [
			"EVAL",
			script,
			...rest
		]);
	}
	#call(command, otherwise) {
		const { timers, resendMs = 200 } = this.#options;
		const request = {
			type: "redis.request",
			session: this.#session,
			id: this.#nextId++,
			command
		};
		return new Promise((resolve, reject) => {
			let leftMs = this.timeoutMs;
			let pauseMs = resendMs;
			const wait = () => {
				const nextMs = Math.min(leftMs, pauseMs);
				leftMs -= nextMs;
				pauseMs *= 2;
				timer.arm(nextMs);
			};
			const timer = timers.create("redis answer", () => {
				if (leftMs === 0) {
					this.#calls.delete(request.id);
					reject(new RedisError("REDIS_TIMEOUT", command[0] ?? ""));
					return;
				}
				this.#options.transport.send(this.#options.server, request);
				wait();
			});
			this.#calls.set(request.id, {
				timer,
				resolve,
				reject,
				name: command[0] ?? "",
				otherwise
			});
			this.#options.transport.send(this.#options.server, request);
			wait();
		});
	}
	#receive(message) {
		const { session, id, value, error } = message;
		const call = session === this.#session ? this.#calls.get(id) : void 0;
		if (call === void 0) return;
		this.#calls.delete(id);
		call.timer.cancel();
		if (error === "") call.resolve(value);
		else if (call.otherwise !== void 0 && error.startsWith("NOSCRIPT")) this.#call(call.otherwise).then(call.resolve, call.reject);
		else call.reject(new RedisError("REDIS_REPLY", call.name, { reply: error }));
	}
};
function redisOf(env, name, options = {}) {
	const { services, transport, timers, random } = env;
	return services?.redis(name, options) ?? new SimRedisClient({
		server: name,
		transport,
		timers,
		random,
		...options
	});
}
// src/system/programs/ha-node/lease-election.ts
const RECONNECT_MS = 1e3;
const RETRY_MS$2 = 1e3;
const DEMOTE_DELAY_MS = 1e4;
const VACANT_MS = 2 * RECONNECT_MS;
var LeaseElection = class {
	diskWriteMs = 0;
	isDiskFull = false;
	#options;
	#look;
	#renewal;
	#deadline;
	#stepDown;
	#handover;
	#lease;
	#term = 0;
	#leader = "";
	#notBeforeMs = 0;
	#holdDownUntilMs = 0;
	#vacantSinceMs = 0;
	#isAsking = false;
	#isTransferring = false;
	#isOpen = false;
	#refusal;
	constructor(options) {
		this.#options = options;
		const { timers } = options;
		this.#look = timers.create("lease", () => {
			this.#look.arm(RECONNECT_MS);
			this.#ask();
		});
		this.#renewal = timers.create("lease renewal", () => {
			this.#renew();
		});
		this.#deadline = timers.create("lease deadline", () => {
			this.#onDeadline();
		});
		this.#stepDown = timers.create("step down", () => {
			if (this.#lease?.isValid === false) this.#end("its lease is over");
		});
	}
	connect(handover) {
		this.#handover = handover;
	}
	get term() {
		return this.#term;
	}
	get leader() {
		return this.#leader;
	}
	get isLeader() {
		return this.#lease !== void 0;
	}
	get hasLease() {
		return this.#lease?.isValid === true && !this.#isTransferring;
	}
	needs() {
		return false;
	}
	get isReady() {
		return this.isLeader;
	}
	get isTransferring() {
		return this.#isTransferring;
	}
	get refusal() {
		return this.#refusal;
	}
	get lease() {
		return this.#lease;
	}
	get isOpen() {
		return this.#isOpen;
	}
	open() {
		this.#isOpen = true;
		this.#observeFollower();
		this.#look.arm(0);
		return Promise.resolve();
	}
	demote(reason) {
		if (this.#lease === void 0) return;
		if (this.#lease.isValid) this.#notBeforeMs = this.#now() + DEMOTE_DELAY_MS;
		this.#end(reason);
	}
	holdDown(ms) {
		this.#vacantSinceMs = Math.max(this.#vacantSinceMs, this.#now());
		this.#holdDownUntilMs = Math.max(this.#holdDownUntilMs, this.#now() + ms);
	}
	transferTo(target, done = () => void 0) {
		if (!this.hasLease || this.#handover === void 0) {
			done("refused");
			return;
		}
		this.#isTransferring = true;
		this.#observeLease();
		this.#options.hooks.onLeaseChange(false);
		this.#handover.start(target, (outcome) => {
			this.#isTransferring = false;
			if (this.hasLease) {
				this.#observeLease();
				this.#options.hooks.onLeaseChange(true);
			}
			done(outcome);
		});
	}
	reconfigure(_change, done = () => void 0) {
		done({
			status: "refused",
			reason: "nobody votes: the lease decides"
		});
	}
	lead(lease) {
		const { id, hooks, observer } = this.#options;
		this.#lease = lease;
		this.#term = lease.epoch;
		this.#leader = id;
		observer.state("role", "leader", {
			term: lease.epoch,
			leader: id
		});
		this.#observeLease();
		this.#renewal.arm(this.#renewMs);
		this.#deadline.arm(lease.leftMs);
		hooks.onRoleChange("leader");
		hooks.onLeaseChange(true);
		hooks.onReady(lease.epoch);
	}
	hear(node, term) {
		if (term >= this.#term) this.#vacantSinceMs = this.#now() + this.#options.leaser.ttlMs;
		if (term <= this.#term) return;
		this.#options.leaser.hear({
			node,
			epoch: term
		});
		if (this.isLeader) this.#end("somebody leads a newer term");
		this.#learn();
	}
	offer() {
		const lease = this.#lease;
		const offer = lease?.offer();
		if (lease !== void 0 && offer !== void 0) this.#follow("its lease is offered", "");
		return offer;
	}
	handedOver(to, term) {
		this.#term = Math.max(this.#term, term);
		this.#leader = to;
		this.#notBeforeMs = this.#now() + DEMOTE_DELAY_MS;
		this.#observeFollower();
	}
	isLeaderElected() {
		return this.isLeader;
	}
	electAsLeader() {
		this.#ask();
	}
	demoteFromLeader() {
		this.demote("demoted through the leader-election port");
	}
	getClusterMembers() {
		return this.#options.members;
	}
	isMemberInCluster(node) {
		return this.#options.members.includes(node);
	}
	getElectionTimeout() {
		return this.#options.leaser.ttlMs / 1e3;
	}
	getHeartbeatInterval() {
		return this.#renewMs / 1e3;
	}
	isQuorumReached() {
		if (this.#lease !== void 0) return this.#lease.isValid;
		const { leaser } = this.#options;
		return this.#now() - leaser.answeredAtMs <= leaser.ttlMs;
	}
	#ask() {
		const { leaser, hooks } = this.#options;
		if (this.isLeader || this.#isAsking || this.#isTransferring) return;
		this.#isAsking = true;
		const mayLead = () => hooks.mayCampaign() && this.#now() >= this.#notBeforeMs && !this.#isHeldDown;
		(mayLead() ? leaser.acquire() : leaser.refresh()).then((lease) => {
			this.#isAsking = false;
			if (lease === void 0) this.#learn();
			else if (mayLead()) this.lead(lease);
			else lease.close();
		}, (error) => {
			this.#refusal = String(error.facts?.["reason"] ?? error);
			this.#isAsking = false;
			this.#learn();
		});
	}
	#learn() {
		const { id, leaser } = this.#options;
		const primary = leaser.primaryInfo();
		if (this.isLeader || primary === void 0 || primary.epoch < this.#term) return;
		const leader = primary.node === id ? "" : primary.node;
		if (primary.epoch === this.#term && leader === this.#leader) return;
		this.#term = primary.epoch;
		this.#leader = leader;
		this.#observeFollower();
	}
	async #renew() {
		const lease = this.#lease;
		if (lease === void 0) return;
		const isRenewed = await lease.renew();
		if (lease !== this.#lease) return;
		if (isRenewed) {
			this.#observeLease();
			this.#renewal.arm(this.#renewMs);
			this.#deadline.arm(lease.leftMs);
		} else if (lease.leftMs > RETRY_MS$2) this.#renewal.arm(RETRY_MS$2);
		else if (lease.isValid) this.#end("its lease could not be renewed in time");
	}
	#onDeadline() {
		const lease = this.#lease;
		if (lease === void 0) return;
		if (lease.isValid) {
			this.#deadline.arm(lease.leftMs);
			return;
		}
		this.#observeLease();
		this.#stepDown.arm(this.#options.electionTimeoutMs);
		this.#options.hooks.onLeaseChange(false);
	}
	#end(reason) {
		const lease = this.#lease;
		this.#follow(reason, "");
		this.#handover?.cancel();
		lease?.close();
	}
	#follow(reason, leader) {
		const { observer, hooks } = this.#options;
		for (const timer of [
			this.#renewal,
			this.#deadline,
			this.#stepDown
		]) timer.cancel();
		this.#lease = void 0;
		this.#leader = leader;
		this.#observeLease();
		observer.point("lease.step-down", {
			term: this.#term,
			reason
		});
		this.#observeFollower();
		hooks.onRoleChange("follower");
	}
	#observeLease() {
		const { observer } = this.#options;
		const leftMs = this.hasLease ? this.#lease?.leftMs ?? 0 : 0;
		if (leftMs > 0) observer.state("lease", "valid", {
			term: this.#term,
			untilMs: this.#now() + leftMs,
			leftMs
		});
		else observer.state("lease", "expired", { term: this.#term });
	}
	#observeFollower() {
		this.#options.observer.state("role", "follower", {
			term: this.#term,
			leader: this.#leader
		});
	}
	get #isHeldDown() {
		return this.#now() < Math.min(this.#holdDownUntilMs, this.#vacantSinceMs + VACANT_MS);
	}
	get #renewMs() {
		return Math.floor(this.#options.leaser.ttlMs / 2);
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
// src/system/programs/ha-node/lease-handoff.ts
const REPEAT_MS = 100;
var LeaseHandoff = class {
	#options;
	#repeat;
	#limit;
	#limitMs;
	#giving;
	#taken;
	constructor(options) {
		this.#options = options;
		const { timers, leaser } = options;
		this.#limitMs = Math.floor(leaser.ttlMs / 4);
		this.#repeat = timers.create("handoff", () => {
			this.#say();
		});
		this.#limit = timers.create("handoff limit", () => {
			this.#onLimit();
		});
	}
	start(named, done) {
		const { election, id } = this.#options;
		const target = named ?? this.#options.target();
		const lease = election.lease;
		if (target === void 0 || target === id || lease === void 0) {
			done("refused");
			return;
		}
		const giving = {
			epoch: lease.epoch,
			target,
			done,
			message: void 0
		};
		this.#giving = giving;
		this.#limit.arm(this.#limitMs);
		this.#observe("started");
		Promise.all([lease.renew(), this.#options.flush()]).then(([isRenewed]) => {
			if (this.#giving !== giving) return;
			if (!isRenewed) {
				this.#settle("aborted");
				return;
			}
			giving.message = {
				type: "lease.prepare",
				epoch: giving.epoch,
				position: this.#options.position()
			};
			this.#say();
		}, () => {
			if (this.#giving === giving) this.#settle("aborted");
		});
	}
	cancel() {
		if (this.#giving?.message?.type !== "lease.offer") this.#settle("lost");
	}
	receive(from, raw) {
		const message = raw;
		if (message.type === "lease.prepare") this.#onPrepare(from, message);
		else if (message.type === "lease.offer") this.#onOffer(from, message);
		else if (message.type === "lease.ready") this.#onReady(from, message);
		else this.#onTaken(from, message);
	}
	#say() {
		const giving = this.#giving;
		if (giving?.message === void 0) return;
		this.#options.send(giving.target, giving.message);
		this.#repeat.arm(REPEAT_MS);
	}
	#onPrepare(from, { epoch, position }) {
		const { election, mayTake } = this.#options;
		if (election.leader === from && election.term === epoch && mayTake() && position === this.#options.position()) this.#options.send(from, {
			type: "lease.ready",
			epoch,
			position
		});
	}
	#onReady(from, { epoch, position }) {
		const giving = this.#giving;
		const { message } = giving ?? {};
		if (giving?.target !== from || giving.epoch !== epoch) return;
		if (message?.type !== "lease.prepare" || message.position !== position) return;
		const lease = this.#options.election.offer();
		if (lease === void 0) return;
		giving.message = {
			type: "lease.offer",
			epoch,
			lease
		};
		this.#limit.arm(this.#limitMs);
		this.#observe("sent");
		this.#say();
	}
	#onOffer(from, { epoch, lease }) {
		if (this.#taken?.lease === lease) {
			if (this.#taken.answer !== void 0) this.#options.send(from, this.#taken.answer);
			return;
		}
		const { election, leaser, mayTake } = this.#options;
		const taking = {
			lease,
			answer: void 0
		};
		this.#taken = taking;
		const answer = (next) => {
			taking.answer = {
				type: "lease.taken",
				epoch,
				next
			};
			this.#options.send(from, taking.answer);
		};
		if (election.isLeader || election.term > epoch || !mayTake()) {
			answer(0);
			return;
		}
		leaser.acquireExisting(lease).then((own) => {
			election.lead(own);
			answer(own.epoch);
		}, () => {
			answer(0);
		});
	}
	#onTaken(from, { epoch, next }) {
		const giving = this.#giving;
		if (giving?.target !== from || giving.epoch !== epoch || giving.message?.type !== "lease.offer") return;
		if (next === 0) {
			this.#takeBack(giving, giving.message.lease);
			return;
		}
		this.#options.election.handedOver(from, next);
		this.#settle("handed-over");
	}
	#onLimit() {
		const giving = this.#giving;
		if (giving?.message?.type === "lease.offer") this.#takeBack(giving, giving.message.lease);
		else this.#settle("aborted");
	}
	#takeBack(giving, offer) {
		const { leaser, election } = this.#options;
		giving.message = void 0;
		this.#limit.cancel();
		leaser.acquireExisting(offer).then((lease) => {
			this.#settle("aborted", () => {
				election.lead(lease);
			});
		}, () => {
			this.#settle("lost");
		});
	}
	#settle(outcome, before = () => void 0) {
		const giving = this.#giving;
		if (giving === void 0) return;
		this.#repeat.cancel();
		this.#limit.cancel();
		this.#observe(outcome);
		this.#giving = void 0;
		before();
		giving.done(outcome);
	}
	#observe(outcome) {
		const { epoch, target } = this.#giving;
		this.#options.observer.point("lease.handoff", {
			term: epoch,
			target,
			outcome
		});
	}
};
// src/system/programs/ha-node/shared-position.ts
var SharedPosition = class {
	#epoch = 0;
	#position;
	constructor(transport, peers) {
		transport.subscribe((from, message) => {
			if (message.type === "repl.ack" && peers.includes(from)) this.#onAck(message);
		});
	}
	of(epoch) {
		return epoch === this.#epoch ? this.#position : void 0;
	}
	#onAck(message) {
		const { epoch, position: text } = message;
		if (epoch < this.#epoch) return;
		const position = parsePosition(text);
		if (epoch === this.#epoch && this.#position !== void 0 && position.txid <= this.#position.txid) return;
		this.#epoch = epoch;
		this.#position = position;
	}
};
// src/system/programs/ha-node/lease-parts.ts
function leaseParts(env, config, { node, hooks }, storeOf) {
	const { id, peers, clock, timers, random, observer, transport } = env;
	const { leaseTtlMs: ttlMs, leaseKey: key, electionTimeoutMs } = config;
	const timeoutMs = Math.max(1, Math.floor(ttlMs / 4));
	const redis = redisOf(env, config.leaseStore, { timeoutMs });
	const lock = new RedisLock({
		redis,
		clock,
		timers,
		random,
		observer,
		onWarning: () => void 0
	});
	const notes = new RedisLeaseNotes(redis, key);
	const shared = new SharedPosition(transport, peers);
	const made = new Link();
	const leaser = new LockLeaser({
		id,
		lock,
		notes,
		clock,
		timers,
		key,
		ttlMs,
		standing: () => standingOf(made.part.store),
		shared: () => shared.of(made.part.election.term)
	});
	const store = storeOf(leaser);
	const members = votersOf(id, peers);
	const mayLead = () => hooks.mayCampaign() && store.canRead;
	const election = new LeaseElection({
		id,
		members,
		leaser,
		clock,
		timers,
		observer,
		electionTimeoutMs,
		hooks: {
			...hooks,
			mayCampaign: mayLead
		}
	});
	const handoff = new LeaseHandoff({
		id,
		election,
		leaser,
		timers,
		observer,
		position: () => formatPosition(standingOf(store).position),
		flush: () => store.flush(),
		mayTake: () => mayLead() && store.isReconciled,
		target: () => peers.find((peer) => node.part.isReachable(peer) && hooks.isTransferTarget(peer)),
		send: (to, message) => {
			transport.send(to, message);
		}
	});
	election.connect(handoff);
	transport.subscribe((from, message) => {
		if (!election.isOpen || !peers.includes(from)) return;
		if (message.type.startsWith("lease.")) handoff.receive(from, message);
		else if (message.type === "detector.ping" && message["leads"] === true) election.hear(from, message["term"]);
	});
	const parts = {
		election,
		port: election,
		store
	};
	made.connect(parts);
	return parts;
}
function standingOf(store) {
	const database = store.replication?.database;
	const position = database?.appliedPosition ?? START;
	const mark = database?.marks.find((one) => one.position.txid >= position.txid);
	return {
		maxEpoch: store.maxEpoch,
		epoch: mark?.epoch ?? 0,
		position
	};
}
// src/system/programs/ha-node/quorum-database-store.ts
var QuorumDatabaseStore = class {
	lagMs = 0;
	#env;
	#raft;
	#database;
	#currentAtMs = -1;
	constructor(options) {
		this.#env = options.env;
		this.#raft = options.raft;
		this.#database = options.database;
	}
	get maxEpoch() {
		return this.#database.epoch;
	}
	get canRead() {
		return this.#raft.hasLease && this.#raft.isReady;
	}
	get isReconciled() {
		return this.#raft.isCaughtUp;
	}
	get replication() {
		const lagMs = this.#currentAtMs < 0 ? Infinity : this.#env.clock.monotonic() - this.#currentAtMs;
		return {
			database: this.#database,
			lagMs: this.#isCurrent() ? 0 : lagMs
		};
	}
	get() {
		return null;
	}
	rollback() {
		return Promise.resolve("pending");
	}
	flush() {
		return this.#raft.flush();
	}
	tick() {
		if (this.#isCurrent()) this.#currentAtMs = this.#env.clock.monotonic();
		this.#env.observer.state("position", formatPosition(this.#database.appliedPosition), { epoch: this.#database.epoch });
	}
	write(_write, done) {
		done({ status: "refused" });
	}
	commit(_epoch, changes) {
		const refusal = this.#database.refusal(changes);
		if (refusal !== void 0) return Promise.reject(new ChangesRefusedError(refusal));
		const command = {
			operation: "transaction",
			changes
		};
		return new Promise((resolve, reject) => {
			this.#raft.propose({
				command,
				client: "",
				seq: 0
			}, (outcome) => {
				if (outcome.status === "committed") {
					if (outcome.result === null) throw new FailStopError("The database is newer than the cluster's log. To start a new cluster from it, run `faultline restore` with a copy of it.");
					const { position, result } = outcome.result;
					resolve({
						position: parsePosition(position),
						result
					});
				} else if (outcome.status === "refused") reject(new NotPrimaryError(outcome.leader === "" ? void 0 : outcome.leader));
				else reject(new FaultlineError("WRITE_UNCONFIRMED", `the leadership ended before a majority had the transaction; it may take effect still.`, {}));
			});
		});
	}
	#isCurrent() {
		return this.#raft.isCaughtUp && this.#raft.hearsLeader;
	}
};
// src/system/programs/ha-node/quorum-store.ts
var QuorumStore = class {
	lagMs = 0;
	#raft;
	#store;
	confirmRead;
	constructor(options) {
		this.#raft = options.raft;
		this.#store = options.store;
		if (options.reads === "read-index") this.confirmRead = (done) => {
			options.raft.readIndex(done);
		};
	}
	get maxEpoch() {
		return this.#store.maxEpoch;
	}
	get canRead() {
		return this.#raft.hasLease && this.#raft.isReady;
	}
	get isReconciled() {
		return this.#raft.isCaughtUp;
	}
	get(key) {
		return this.#store.get(key);
	}
	rollback() {
		return Promise.resolve("pending");
	}
	flush() {
		return this.#raft.flush();
	}
	write({ key, value, client, seq, epoch }, done) {
		const command = {
			operation: "write",
			key,
			value,
			epoch
		};
		this.#raft.propose({
			command,
			client,
			seq
		}, (outcome) => {
			if (outcome.status !== "committed") {
				done({ status: outcome.status });
				return;
			}
			const { ok, error = "refused" } = outcome.result;
			done({
				status: "done",
				ok,
				error
			});
		});
	}
	commit(epoch) {
		return Promise.reject(new FaultlineError("HA_NODE_STORE", "this store makes no transactions.", { epoch }));
	}
};
// src/system/programs/ha-node/static-election.ts
var StaticElection = class {
	term = 1;
	diskWriteMs = 0;
	isDiskFull = false;
	isTransferring = false;
	leader;
	isLeader;
	#members;
	#observer;
	#dataEpoch;
	constructor(options) {
		this.leader = options.primary;
		this.isLeader = options.id === options.primary;
		this.#members = options.members;
		this.#observer = options.observer;
		this.#dataEpoch = options.dataEpoch;
	}
	get hasLease() {
		return this.isLeader;
	}
	get isReady() {
		return this.isLeader;
	}
	needs() {
		return false;
	}
	async open() {
		const epoch = this.#dataEpoch();
		if (epoch > 1) throw new FailStopError("The data were written by elected primaries, and a designated one cannot continue them. Use the former election.", { epoch });
		this.#observer.state("role", this.isLeader ? "leader" : "follower");
	}
	transferTo(_target, done = () => void 0) {
		done("refused");
	}
	reconfigure(_change, done = () => void 0) {
		done({
			status: "refused",
			reason: "the primary is designated"
		});
	}
	isLeaderElected() {
		return this.isLeader;
	}
	electAsLeader() {}
	demoteFromLeader() {}
	getClusterMembers() {
		return this.#members;
	}
	isMemberInCluster(node) {
		return this.#members.includes(node);
	}
	getElectionTimeout() {
		return 0;
	}
	getHeartbeatInterval() {
		return 0;
	}
	isQuorumReached() {
		return true;
	}
};
// src/system/programs/ha-node/election-parts.ts
function electionParts(env, config, node, machine) {
	if (config.durability === "quorum") return machine === void 0 ? quorumKeys(env, config, node) : quorumDatabase(env, config, node, machine);
	const asyncStore = (leaser) => new AsyncStore({
		env,
		leaser,
		retentionMs: config.retentionMs,
		limits: config,
		halt: config.halt,
		mayWrite: () => node.part.mayWrite(),
		...machine && { machine },
		resync: config.strategy === "rollback_to_checkpoint" ? "rollback" : "snapshot",
		onStuck: (error) => {
			node.part.onStuck(error);
		}
	});
	switch (config.election) {
		case "static": return staticPrimary(env, config.primary, asyncStore);
		case "lease": return leaseParts(env, config, {
			node,
			hooks: hooksOf(node)
		}, asyncStore);
		case "raft": return electedPrimary(env, config, {
			node,
			machine
		}, asyncStore);
	}
}
function quorumKeys(env, config, node) {
	const store = new KvStore({ observer: env.observer });
	const raft = new RaftNode({
		apply: (entry) => store.apply(entry),
		snapshot: () => store.snapshot(),
		restore: (state) => {
			store.restore(state);
		},
		...raftOptions(env, config, node)
	});
	return {
		election: raft,
		port: portOf(raft, node),
		store: new QuorumStore({
			raft,
			store,
			reads: config.reads
		})
	};
}
function quorumDatabase(env, config, node, machine) {
	const database = new QuorumDatabase({ machine });
	const raft = new RaftNode({
		apply: (entry) => database.apply(entry),
		snapshot: () => database.snapshot(),
		fullSnapshot: () => database.fullSnapshot(),
		isLogHeld: () => machine.images?.isLogHeld === true,
		hasLostDisk: machine.hasLostDisk,
		restore: (state) => {
			database.restore(state);
		},
		...raftOptions(env, config, node)
	});
	return {
		election: raft,
		port: portOf(raft, node),
		store: new QuorumDatabaseStore({
			env,
			raft,
			database
		})
	};
}
function staticPrimary(env, primary, storeOf) {
	const { id, peers, observer } = env;
	const store = storeOf(new StaticLeaser({
		id,
		primary
	}));
	const election = new StaticElection({
		id,
		members: votersOf(id, peers),
		primary,
		observer,
		dataEpoch: () => store.maxEpoch
	});
	return {
		election,
		port: election,
		store
	};
}
function electedPrimary(env, config, { node, machine }, storeOf) {
	const notes = new Link();
	const data = new Link();
	const raft = new RaftNode({
		dataEpoch: () => data.part.maxEpoch,
		hasLostDisk: machine?.hasLostDisk,
		apply: (entry) => notes.part.apply(entry),
		snapshot: () => notes.part.snapshot(),
		restore: (state) => {
			notes.part.restore(state);
		},
		...raftOptions(env, config, node)
	});
	const leaser = new RaftLeaser({
		id: env.id,
		raft,
		timers: env.timers
	});
	notes.connect(leaser);
	const store = storeOf(leaser);
	data.connect(store);
	return {
		election: raft,
		port: portOf(raft, node),
		store
	};
}
function raftOptions(env, config, node) {
	const { id, peers, incarnation, clock, timers, random, disk, observer, transport } = env;
	return {
		id,
		peers,
		incarnation,
		clock,
		timers,
		random,
		disk,
		observer,
		caches: env.caches,
		config,
		group: config.group,
		send: (to, message) => {
			transport.send(to, message);
		},
		...hooksOf(node)
	};
}
function hooksOf(node) {
	return {
		mayCampaign: () => node.part.mayCampaign(),
		isTransferTarget: (peer) => node.part.isTransferTarget(peer),
		onRoleChange: (role) => {
			node.part.onRoleChange(role);
		},
		onLeaseChange: (isValid) => {
			node.part.onLeaseChange(isValid);
		},
		onReady: (term) => {
			node.part.onReady(term);
		}
	};
}
function portOf(raft, node) {
	return new RaftLeaderElection({
		raft,
		isReachable: (peer) => node.part.isReachable(peer),
		isHolding: () => node.part.isHolding()
	});
}
// src/system/programs/ha-node/guarded-front.ts
var GuardedFront = class {
	#guard;
	#observer;
	constructor(options) {
		const { env, config, coordinator, access } = options;
		const { id: nodeId, clock, timers, observer } = env;
		this.#observer = observer;
		this.#guard = new SplitBrainGuard({
			coordinator,
			clock,
			timers,
			observer,
			nodeId,
			...config,
			primary: {
				isPrimary: () => access.canWrite,
				primaryHostname: () => {
					const { leader } = access;
					return leader === "" || leader === nodeId ? void 0 : leader;
				}
			}
		});
		this.#guard.start();
	}
	stop() {
		this.#guard.stop();
	}
	noteEvent(event) {
		this.#guard.noteEvent(event);
	}
	async admit({ client, seq, id, operation }) {
		const refusal = await this.#guard.request(operation);
		if (operation === "write") {
			const primary = refusal instanceof NotPrimaryError ? refusal.primaryHostname ?? "" : "";
			this.#observer.point("guard.write", {
				client,
				seq,
				id,
				verdict: refusal?.code ?? "pass",
				primary
			});
		}
		return refusal?.code;
	}
};
// src/system/programs/ha-node/kv-server.ts
var KvServer = class {
	#transport;
	#observer;
	#store;
	#access;
	#attempts = new Map();
	#front;
	constructor(options) {
		this.#transport = options.transport;
		this.#observer = options.observer;
		this.#store = options.store;
		this.#access = options.access;
	}
	guardBy(front) {
		this.#front = front;
	}
	receive(from, message) {
		const request = message;
		if (request.id <= (this.#attempts.get(request.client) ?? 0)) return;
		this.#attempts.set(request.client, request.id);
		if (this.#front === void 0) {
			this.#serve(from, request);
			return;
		}
		this.#front.admit(request).then((error) => {
			if (error === void 0) this.#serve(from, request);
			else this.#reply(from, request, "fail", null, error);
		});
	}
	#serve(from, request) {
		if (request.operation === "write") this.#write(from, request);
		else this.#read(from, request);
	}
	#read(from, request) {
		if (this.#store.confirmRead === void 0) this.#answer(from, request, this.#store.canRead);
		else this.#store.confirmRead((isConfirmed) => {
			this.#answer(from, request, isConfirmed);
		});
	}
	#answer(from, request, isConfirmed) {
		if (isConfirmed) this.#reply(from, request, "ok", this.#store.get(request.key));
		else this.#reply(from, request, "fail", null, "not-leader");
	}
	#write(from, request) {
		const { client, seq, key, value } = request;
		const { epoch } = this.#access;
		const refusal = this.#access.refusal();
		if ((refusal === "not-leader" || refusal === "fenced") && this.#store.replicaWrites?.isOpen === true && this.#access.isFollowing) {
			this.#writeAsReplica(from, request, this.#store.replicaWrites);
			return;
		}
		if (refusal !== void 0) {
			this.#observer.point("store.refuse", {
				epoch,
				maxEpoch: this.#store.maxEpoch,
				reason: refusal,
				client,
				seq,
				at: "accept"
			});
			this.#reply(from, request, "fail", null, refusal);
			return;
		}
		this.#observer.point("store.accept", {
			epoch,
			client,
			seq,
			key
		});
		this.#access.inFlight.begin();
		this.#store.write({
			key,
			value,
			client,
			seq,
			epoch
		}, (outcome) => {
			if (outcome.status === "refused") this.#reply(from, request, "fail", null, "not-leader");
			else if (outcome.status === "unknown") this.#reply(from, request, "info", null, "leadership-lost");
			else this.#acknowledge(from, request, epoch, outcome);
			this.#access.inFlight.end();
		});
	}
	#writeAsReplica(from, request, writes) {
		const { client, seq, key, value } = request;
		this.#access.inFlight.begin();
		writes.write({
			key,
			value,
			client,
			seq
		}, (outcome) => {
			if (outcome.status === "refused") this.#reply(from, request, "fail", null, "not-leader");
			else if (outcome.status === "unknown") this.#reply(from, request, "info", null, "leadership-lost");
			else this.#answerDone(from, request, outcome);
			this.#access.inFlight.end();
		});
	}
	#acknowledge(from, request, epoch, result) {
		const refusal = this.#access.refusalSince(epoch);
		if (refusal !== void 0) {
			const { client, seq } = request;
			this.#observer.point("store.refuse", {
				epoch,
				maxEpoch: this.#store.maxEpoch,
				reason: refusal,
				client,
				seq,
				at: "commit"
			});
			this.#reply(from, request, "info", null, refusal);
		} else this.#answerDone(from, request, result);
	}
	#answerDone(from, request, result) {
		if (result.ok) this.#reply(from, request, "ok", null);
		else this.#reply(from, request, "info", null, result.error);
	}
	#reply(to, request, outcome, value, error = "") {
		const { leader } = this.#access;
		this.#transport.send(to, {
			type: "kv.reply",
			id: request.id,
			outcome,
			value,
			error,
			leader
		});
	}
};
// src/system/programs/ha-node/orders.ts
function takeOrder(order, election) {
	switch (order.type) {
		case "raft.transfer":
			election.transferTo(order.to);
			return;
		case "raft.reconfigure": {
			const { addVoters, addWitnesses, addLearners, remove, weights } = order;
			const given = Object.entries({
				addVoters,
				addWitnesses,
				addLearners,
				remove,
				weights
			}).filter(([, value]) => value !== void 0);
			const asked = Object.fromEntries(given);
			election.reconfigure(asked);
			return;
		}
		default: throw new FaultlineError("HA_NODE_ORDER", `An ha-node takes no order "${order.type}".`, { type: order.type });
	}
}
// src/system/ports/node-map.ts
var NodeNumbers = class {
	numbers = new Map();
};
var NodeMap = class {
	#numbers;
	#values = [];
	#nodes = [];
	constructor(caches) {
		this.#numbers = (caches?.of(NodeNumbers) ?? new NodeNumbers()).numbers;
	}
	get nodes() {
		return this.#nodes;
	}
	get(node) {
		const number = this.#numbers.get(node);
		return number !== void 0 && number < this.#values.length ? this.#values[number] : void 0;
	}
	set(node, value) {
		let number = this.#numbers.get(node);
		if (number === void 0) this.#numbers.set(node, number = this.#numbers.size);
		const values = this.#values;
		while (values.length <= number) values.push(void 0);
		if (values[number] === void 0) this.#nodes.push(node);
		values[number] = value;
	}
};
// src/components/failure-detector/adaptive-estimator.ts
var AdaptiveEstimator = class {
	threshold = 1;
	lastMs = -1;
	#minMs;
	#maxMs;
	#smoothedMs = -1;
	#variationMs = 0;
	constructor(options) {
		this.#minMs = options.electionTimeoutMs;
		this.#maxMs = 1.5 * options.electionTimeoutMs;
	}
	heartbeat(nowMs, roundTripMs) {
		this.lastMs = nowMs;
		if (this.#smoothedMs < 0) {
			this.#smoothedMs = roundTripMs;
			this.#variationMs = roundTripMs / 2;
			return;
		}
		this.#variationMs = .75 * this.#variationMs + .25 * Math.abs(this.#smoothedMs - roundTripMs);
		this.#smoothedMs = .875 * this.#smoothedMs + .125 * roundTripMs;
	}
	phi(nowMs) {
		return this.lastMs < 0 ? Infinity : (nowMs - this.lastMs) / this.limitMs;
	}
	get limitMs() {
		const slowRoundTripMs = Math.max(0, this.#smoothedMs + 4 * this.#variationMs);
		return Math.min(this.#minMs + slowRoundTripMs, this.#maxMs);
	}
};
// src/components/failure-detector/fixed-estimator.ts
var FixedEstimator = class {
	threshold = 1;
	lastMs = -1;
	#limitMs;
	constructor(options) {
		this.#limitMs = options.electionTimeoutMs * (options.factor ?? 1.5);
	}
	heartbeat(nowMs) {
		this.lastMs = nowMs;
	}
	phi(nowMs) {
		return this.lastMs < 0 ? Infinity : (nowMs - this.lastMs) / this.#limitMs;
	}
};
// src/components/failure-detector/phi-estimator.ts
const WINDOW$1 = 1e3;
const PHI_MAX = 300;
var PhiEstimator = class {
	threshold;
	lastMs = -1;
	#pauseMs;
	#sigmaFloorMs;
	#outlierMs;
	#silenceMsMax;
	#intervals = [];
	#next = 0;
	#sum = 0;
	#squares = 0;
	constructor(options) {
		const { heartbeatMs } = options;
		this.threshold = options.threshold ?? 8;
		this.#pauseMs = options.acceptablePauseMs ?? heartbeatMs;
		this.#sigmaFloorMs = options.sigmaFloorMs ?? heartbeatMs / 2;
		this.#outlierMs = 10 * heartbeatMs;
		this.#silenceMsMax = options.silenceMsMax ?? Infinity;
		this.#add(heartbeatMs - heartbeatMs / 4);
		this.#add(heartbeatMs + heartbeatMs / 4);
	}
	heartbeat(nowMs) {
		if (this.lastMs >= 0) this.#add(Math.min(nowMs - this.lastMs, this.#outlierMs));
		this.lastMs = nowMs;
	}
	phi(nowMs) {
		if (this.lastMs < 0) return Infinity;
		if (nowMs - this.lastMs > this.#silenceMsMax) return PHI_MAX;
		const mean = this.#sum / this.#intervals.length;
		const variance = this.#squares / this.#intervals.length - mean * mean;
		const sigma = Math.max(Math.sqrt(variance > 0 ? variance : 0), this.#sigmaFloorMs);
		const y = (nowMs - this.lastMs - mean - this.#pauseMs) / sigma;
		return log10OnePlusExp(y * (1.5976 + .070566 * y * y));
	}
	#add(interval) {
		const old = this.#intervals.length === WINDOW$1 ? this.#intervals[this.#next] : void 0;
		if (old !== void 0) {
			this.#sum -= old;
			this.#squares -= old * old;
		}
		this.#intervals[this.#next] = interval;
		this.#next = (this.#next + 1) % WINDOW$1;
		this.#sum += interval;
		this.#squares += interval * interval;
	}
};
const LOG10_E = .4342944819032518;
const LOG10_2 = .3010299956639812;
function log10OnePlusExp(x) {
	if (x <= -40) return 0;
	if (x >= 40) return Math.min(x * LOG10_E, PHI_MAX);
	let value = 1 + expOf(x);
	let halvings = 0;
	while (value >= 2) {
		value /= 2;
		halvings++;
	}
	const z = (value - 1) / (value + 1);
	let term = z;
	let sum = 0;
	for (let k = 1; k <= 29; k += 2) {
		sum += term / k;
		term *= z * z;
	}
	return halvings * LOG10_2 + 2 * sum * LOG10_E;
}
function expOf(x) {
	const r = x / 64;
	let term = 1;
	let sum = 1;
	for (let k = 1; k <= 16; k++) {
		term *= r / k;
		sum += term;
	}
	for (let i = 0; i < 6; i++) sum *= sum;
	return sum;
}
// src/components/failure-detector/ping-failure-detector.ts
const OUTSTANDING = 32;
var PingFailureDetector = class {
	#options;
	#peers;
	#peerOf;
	#acks;
	#tick;
	#windowMs;
	#restMs;
	#seq = 0;
	#claim = {};
	#claimSeq = 0;
	#seqs = new Array(OUTSTANDING).fill(-1);
	#sentAt = new Array(OUTSTANDING).fill(0);
	#lastTickMs = -1;
	#heldUntilMs = -1;
	constructor(given) {
		const options = completeOptions(given);
		this.#options = options;
		this.#peerOf = new NodeMap(options.caches);
		this.#acks = options.caches?.of(Acks) ?? new Acks();
		this.#windowMs = Math.ceil(1.5 * options.electionTimeoutMs);
		this.#restMs = options.kind === "fixed" ? options.restMs ?? 0 : 0;
		for (const peer of options.peers) this.#peerOf.set(peer, new Peer(peer, makeEstimator(options)));
		this.#peers = this.#peerOf.nodes.map((peer) => this.#peerOf.get(peer));
		this.#tick = options.timers.create("ping", () => {
			this.#onTick();
		});
		const { id, kind, heartbeatMs, electionTimeoutMs, heartbeatTimeoutFactor: factor = 1.5 } = options;
		options.observer.point("ping.config", {
			id,
			kind,
			heartbeatMs,
			electionTimeoutMs,
			factor: String(factor)
		});
	}
	start() {
		this.#onTick();
	}
	stop() {
		this.#tick.cancel();
	}
	receive(from, message) {
		const seq = message["seq"];
		if (message.type === "detector.ping") {
			const { clock, tellsWall } = this.#options;
			const ack = this.#acks.get(seq, this.#restMs);
			this.#options.send(from, tellsWall === true ? {
				...ack,
				wall: clock.wall()
			} : ack);
			this.#options.onClaim?.(from, message);
			return;
		}
		const peer = this.#peerOf.get(from);
		const now = this.#now();
		const sentAt = peer === void 0 ? void 0 : this.#acknowledge(peer, seq);
		if (peer === void 0 || sentAt === void 0 || now - sentAt > this.#windowMs) return;
		peer.estimator.heartbeat(now, now - sentAt);
		const { wall, restMs } = message;
		if (typeof restMs === "number" && seq >= this.#claimSeq) peer.dueMs = sentAt + Math.min(restMs, this.#restMs);
		if (typeof wall === "number") this.#options.onWall?.(from, wall, now - sentAt);
	}
	heartbeat(peer) {
		this.#options.observer.point("ping.evidence", { peer });
		this.#peerOf.get(peer)?.estimator.heartbeat(this.#now(), 0);
	}
	phi(peer) {
		if (peer === this.#options.id) return 0;
		return this.#peerOf.get(peer)?.estimator.phi(this.#now()) ?? Infinity;
	}
	available(peer) {
		if (peer === this.#options.id) return true;
		const known = this.#peerOf.get(peer);
		if (known === void 0) return false;
		return this.#isAvailable(known, this.#now()) || this.isHolding && known.isInView;
	}
	lastHeartbeatFrom(peer) {
		if (peer === this.#options.id) return 0;
		const last = this.#peerOf.get(peer)?.estimator.lastMs ?? -1;
		return last < 0 ? Infinity : this.#now() - last;
	}
	countAvailable() {
		const now = this.#now();
		const { isHolding } = this;
		let count = 1;
		for (const peer of this.#peers) if (this.#isAvailable(peer, now) || isHolding && peer.isInView) count++;
		return count;
	}
	get isHolding() {
		const now = this.#now();
		return this.#lastTickMs >= 0 && now - this.#lastTickMs > 2 * this.#options.heartbeatMs || now < this.#heldUntilMs;
	}
	#isAvailable(peer, nowMs) {
		return peer.estimator.lastMs >= 0 && peer.estimator.phi(nowMs) <= peer.estimator.threshold;
	}
	#onTick() {
		const now = this.#now();
		if (this.#lastTickMs >= 0 && now - this.#lastTickMs > 2 * this.#options.heartbeatMs) this.#heldUntilMs = now + this.#windowMs;
		this.#lastTickMs = now;
		this.#tick.arm(this.#options.heartbeatMs);
		const { isHolding } = this;
		const seq = ++this.#seq;
		const ping = {
			type: "detector.ping",
			seq,
			...this.#claimOf(seq)
		};
		const soonMs = now + (this.#options.heartbeatMs >> 1);
		const slot = seq % OUTSTANDING;
		this.#seqs[slot] = seq;
		this.#sentAt[slot] = now;
		const turns = this.#options.turns?.() ?? 1;
		let turn = seq;
		let isSameView = seq > 1;
		for (const peer of this.#peers) {
			const isInView = this.#isAvailable(peer, now) || isHolding && peer.isInView;
			if (isInView !== peer.isInView) isSameView = false;
			peer.isInView = isInView;
			peer.awaited |= 1 << slot;
			if (turn++ % turns === 0 && peer.dueMs <= soonMs) this.#options.send(peer.id, ping);
		}
		if (!isSameView) this.#observeView();
	}
	#claimOf(seq) {
		const claim = this.#options.claim?.() ?? this.#claim;
		if (isSameClaim(claim, this.#claim)) return claim;
		this.#claim = { ...claim };
		this.#claimSeq = seq;
		for (const peer of this.#peers) peer.dueMs = 0;
		return claim;
	}
	#acknowledge(peer, seq) {
		const slot = seq % OUTSTANDING;
		const bit = 1 << slot;
		if (this.#seqs[slot] !== seq || (peer.awaited & bit) === 0) return void 0;
		peer.awaited &= ~bit;
		return this.#sentAt[slot];
	}
	#observeView() {
		const view = [];
		for (const peer of this.#peers) if (peer.isInView) view.push(peer.id);
		this.#options.observer.state("view", view.join(" "));
	}
	#now() {
		return this.#options.clock.monotonic();
	}
};
var Peer = class {
	id;
	estimator;
	isInView = false;
	awaited = 0;
	dueMs = 0;
	constructor(id, estimator) {
		this.id = id;
		this.estimator = estimator;
	}
};
var Acks = class {
	#last = {
		type: "detector.ack",
		seq: 0
	};
	get(seq, restMs) {
		if (this.#last.seq !== seq || (this.#last.restMs ?? 0) !== restMs) this.#last = restMs === 0 ? {
			type: "detector.ack",
			seq
		} : {
			type: "detector.ack",
			seq,
			restMs
		};
		return this.#last;
	}
};
function isSameClaim(one, other) {
	const keys = Object.keys(one);
	return keys.length === Object.keys(other).length && keys.every((key) => one[key] === other[key]);
}
function readOptions(given) {
	const options = convertOptions("PingFailureDetector", given, {
		heartbeatMs: toDelay(),
		electionTimeoutMs: toNumber,
		heartbeatTimeoutFactor: toNumber,
		restMs: (got) => !got || Number(got) < 0 ? void 0 : toDelay()(got),
		tellsWall: (got) => got === true,
		turns: toDefault,
		claim: toDefault,
		onWall: toDefault,
		onClaim: toDefault
	});
	const check = new OptionChecks("PingFailureDetector");
	check.required(options, [
		"id",
		"peers",
		"send"
	]);
	check.ports(options, [
		"clock",
		"timers",
		"observer"
	]);
	const peers = options.peers;
	if (typeof peers !== "object" || peers === null || !(Symbol.iterator in peers)) throw check.invalid("peers", "an array of names", peers);
	check.oneOf("kind", options.kind, [
		"fixed",
		"adaptive",
		"phi"
	]);
	check.delayMs("heartbeatMs", options.heartbeatMs);
	check.positive("electionTimeoutMs", options.electionTimeoutMs, { mayBeInfinite: true });
	check.positive("heartbeatTimeoutFactor", options.heartbeatTimeoutFactor, { mayBeInfinite: true });
	check.delayMs("restMs", options.restMs, { min: 0 });
	check.functions(options, [
		"send",
		"turns",
		"claim",
		"onWall",
		"onClaim"
	]);
	return options;
}
function completeOptions(unchecked) {
	const given = readOptions(unchecked);
	const options = addPorts(given, [
		"clock",
		"timers",
		"observer"
	]);
	const { kind = "fixed", heartbeatMs = 50, electionTimeoutMs = 300 } = options;
	return [
		given.kind,
		given.heartbeatMs,
		given.electionTimeoutMs
	].every((value) => value !== void 0) ? options : {
		...options,
		kind,
		heartbeatMs,
		electionTimeoutMs
	};
}
function makeEstimator(options) {
	const { heartbeatMs, electionTimeoutMs, heartbeatTimeoutFactor } = options;
	switch (options.kind) {
		case "fixed": return new FixedEstimator({
			electionTimeoutMs,
			...heartbeatTimeoutFactor === void 0 ? {} : { factor: heartbeatTimeoutFactor }
		});
		case "adaptive": return new AdaptiveEstimator({
			heartbeatMs,
			electionTimeoutMs
		});
		case "phi": return new PhiEstimator({
			heartbeatMs,
			acceptablePauseMs: Math.max(heartbeatMs, electionTimeoutMs - 2.5 * heartbeatMs),
			silenceMsMax: 1.5 * electionTimeoutMs
		});
	}
}
// src/components/split-brain/watch-options.ts
function toWatchSettings(given) {
	const check = new OptionChecks("watch()");
	check.type("options", given, "object");
	const options = convertOptions("watch()", given, {
		pollMs: toDelay({ zeroMs: 1 }),
		electionTimeoutMs: (got) => toNumber(got) === 0 ? 1 : toOptional(toNumber(got)),
		onEvent: toOptional
	});
	check.ports(options, [
		"clock",
		"timers",
		"observer"
	]);
	check.delayMs("pollMs", options.pollMs);
	check.positive("electionTimeoutMs", options.electionTimeoutMs, { mayBeInfinite: true });
	check.delayMs("openTimeoutMs", options.openTimeoutMs);
	check.functions(options, ["onEvent", "onError"]);
	const { pollMs = 100, openTimeoutMs = 2e3, onError = createWarner() } = options;
	return {
		...addPorts(options, [
			"clock",
			"timers",
			"observer"
		]),
		pollMs,
		openTimeoutMs,
		onError
	};
}
function slowFenceError({ name }, task, limitMs) {
	return new FaultlineError("FENCE_TIMEOUT", `${name === "" ? "The fence" : `The fence "${name}"`} could not ${task} within ${limitMs} ms. Writes stay refused; check the disk of this node.`, {
		name,
		limitMs
	});
}
// src/components/split-brain/fence-watch.ts
var FenceWatch = class {
	#election;
	#detector;
	#fence;
	#observer;
	#settings;
	#callbacks;
	#coordinator;
	#poll;
	#unsubscribe;
	#electionName;
	#roleKey;
	#shownEpoch;
	#isOpening = false;
	#stopping;
	#isStopped = false;
	#waitedMs = 0;
	#openLimitMs;
	#isOverdue = false;
	constructor({ election, detector, fence }, settings) {
		const { clock, timers, observer, pollMs, onEvent } = settings;
		const { electionTimeoutMs = election.electionTimeoutMs ?? 300 } = settings;
		const { kind = "custom" } = election;
		this.#election = election;
		this.#detector = detector;
		this.#fence = fence;
		this.#observer = observer;
		this.#settings = settings;
		this.#callbacks = new Listeners(observer, settings.onError);
		this.#openLimitMs = settings.openTimeoutMs;
		this.#electionName = kind === "custom" ? `custom:${fence.name}` : election.key ?? "";
		if (kind === "custom") this.#roleKey = (observer.nextInstance?.("role") ?? 1) === 1 ? "role" : `role>${fence.name}`;
		fence.addCondition((epoch) => this.#findEpoch() === epoch);
		election.requireEpochAbove?.(fence.fenceEpoch);
		this.#coordinator = new SplitBrainCoordinator({
			name: fence.name,
			announces: {
				kind,
				election: this.#electionName,
				pollMs
			},
			clock,
			observer,
			detector,
			electionTimeoutMs,
			resolver: fence,
			initialState: fence.isFenced ? "resolved" : "healthy",
			findStaleness: () => fence.openEpoch > 0 && !election.isLeaderElected() ? "writable-without-lease" : void 0,
			onReintegrated: (holdDownMs) => election.holdDown?.(holdDownMs),
			onEvent: (event) => {
				if (event.detected) observer.point("stale-leadership", {
					name: fence.name,
					reason: event.reason
				});
				this.#callbacks.call("onEvent", () => onEvent?.(event));
			},
			failover: {
				leaderElection: election,
				coordinateTransition: () => this.#showRole(),
				get state() {
					return fence.openEpoch > 0 ? "primary" : "replica";
				}
			}
		});
		this.#poll = timers.create("split-brain poll", () => {
			this.#poll.arm(pollMs);
			this.#check();
			if (!this.#isStopped) this.#limitWaiting();
			if (!this.#isStopped) fence.showGate();
		});
		this.#poll.arm(pollMs);
		this.#unsubscribe = election.onChange?.(() => this.#check());
		this.#check();
	}
	stop() {
		return this.#stopping ??= this.#stop();
	}
	#stop() {
		const { timers, openTimeoutMs: limitMs } = this.#settings;
		this.#isStopped = true;
		this.#poll.cancel();
		this.#unsubscribe?.();
		const createError = () => slowFenceError(this.#fence, "remove its marker", limitMs);
		return withinLimit(this.#fence.retire(), {
			timers,
			name: "fence stop",
			limitMs,
			createError
		});
	}
	#check() {
		if (this.#isStopped) return;
		if (this.#election.isClosed === true) {
			this.stop().catch((error) => this.#callbacks.fail(error));
			return;
		}
		const coordinator = this.#coordinator;
		isCertain("isLeaderElected()", () => this.#election.isLeaderElected());
		coordinator.checkAndResolveSplitBrain();
		if (coordinator.state === "resolved" && isCertain("isQuorumReached()", () => this.#detector.detectStaleLeadership())) this.#election.demoteFromLeader();
		this.#showRole();
		const epoch = coordinator.state === "healthy" ? this.#findEpoch() : void 0;
		if (epoch !== void 0 && epoch !== this.#fence.openEpoch && !this.#isOpening) this.#open();
	}
	#limitWaiting() {
		const epoch = this.#findEpoch();
		const { state } = this.#coordinator;
		const isWaiting = epoch !== void 0 && epoch !== this.#fence.openEpoch && state !== "resolved";
		if (!this.#isOpening && (state === "healthy" || state === "resolved")) this.#isOverdue = false;
		this.#waitedMs = isWaiting ? this.#waitedMs + this.#settings.pollMs : 0;
		if (!isWaiting || this.#waitedMs <= this.#openLimitMs && !this.#isOverdue) return;
		if (!this.#isOverdue) {
			this.#reportFailure(slowFenceError(this.#fence, "write its marker", this.#openLimitMs));
			this.#openLimitMs *= 2;
			this.#isOverdue = true;
		}
		this.#waitedMs = 0;
		this.#election.demoteFromLeader();
	}
	#reportFailure(error) {
		this.#observer.point("promotion.failed", {
			name: this.#fence.name,
			error: error.message
		});
		this.#callbacks.fail(error);
	}
	#findEpoch() {
		const election = this.#election;
		const mayWrite = () => this.#detector.canCommitWrites() && election.isReady?.() !== false;
		return !this.#isStopped && isCertain("isReady()", mayWrite) ? Number(election.epoch) : void 0;
	}
	async #open() {
		const { epoch } = this.#election;
		this.#isOpening = true;
		try {
			await this.#fence.restoreWriteAccess(epoch);
			this.#openLimitMs = this.#settings.openTimeoutMs;
		} catch (error) {
			if (!(error instanceof FenceFailedError || error instanceof DiskError)) throw error;
			const stillLeads = this.#coordinator.state === "healthy" && this.#findEpoch() === Number(epoch);
			if (stillLeads || error instanceof DiskError) this.#reportFailure(error);
			else this.#observer.point("promotion.failed", {
				name: this.#fence.name,
				error: error.message
			});
			this.#election.requireEpochAbove?.(this.#fence.fenceEpoch);
			if (stillLeads) this.#election.demoteFromLeader();
		} finally {
			this.#isOverdue = false;
			this.#isOpening = false;
		}
	}
	#showRole() {
		if (this.#roleKey === void 0) return;
		const isLeader = isCertain("isLeaderElected()", () => this.#election.isLeaderElected());
		const epoch = isLeader ? Number(this.#election.epoch) : -1;
		if (epoch === this.#shownEpoch) return;
		this.#shownEpoch = epoch;
		const election = this.#electionName;
		if (isLeader) this.#observer.state(this.#roleKey, "leader", {
			term: epoch,
			election
		});
		else this.#observer.state(this.#roleKey, "follower", { election });
	}
};
// src/components/split-brain/start-watch.ts
const START_MS_MAX = 6e4;
const unfenced = new WeakMap();
async function startWatch(parts, options) {
	const { election } = parts;
	const check = new OptionChecks("watch()");
	check.required(parts, ["fence"]);
	check.methods("fence", parts.fence, ["open", "pass"]);
	const settings = toWatchSettings(options);
	unfenced.get(election)?.();
	try {
		await prepareInTime(parts, settings);
	} catch (error) {
		unfenced.set(election, election.onChange?.(() => election.isLeaderElected() && election.demoteFromLeader()));
		election.demoteFromLeader();
		throw error;
	}
	return new FenceWatch(parts, settings);
}
function prepareInTime({ election, fence }, settings) {
	const { timers, pollMs, openTimeoutMs } = settings;
	const limitMs = Math.max(START_MS_MAX, openTimeoutMs);
	return new Promise((resolve, reject) => {
		let waitedMs = 0;
		const poll = timers.create("fence start", () => {
			waitedMs += pollMs;
			if (waitedMs > openTimeoutMs) election.demoteFromLeader();
			if (waitedMs > limitMs) reject(slowFenceError(fence, "read and write its directory", limitMs));
			else poll.arm(pollMs);
		});
		poll.arm(pollMs);
		prepare(fence, settings).finally(() => poll.cancel()).then(resolve, reject);
	});
}
async function prepare(fence, { observer, onError }) {
	await fence.open();
	try {
		await fence.probe();
	} catch (error) {
		if (!(error instanceof DiskError)) throw error;
		if (error.code !== "DISK_READ_ONLY" && error.code !== "DISK_PATH") return;
		const message = `The fence cannot write its markers, so it stays closed (${error.message}) Give the WriteFence a directory that this user can write to.`;
		const facts = {
			name: fence.name,
			path: error.facts["path"]
		};
		new Listeners(observer, onError).fail(new FaultlineError("FENCE_DIRECTORY", message, facts, { cause: error }));
	}
}
// src/components/split-brain/split-brain-detector.ts
const METHODS = [
	"isLeaderElected",
	"isQuorumReached",
	"demoteFromLeader"
];
var SplitBrainDetector = class {
	#election;
	#failureDetector;
	constructor(given) {
		const check = new OptionChecks("SplitBrainDetector");
		check.required({ options: given }, ["options"]);
		check.type("options", given, "object");
		const options = convertOptions("SplitBrainDetector", given, { failureDetector: toOptional });
		check.methods("failureDetector", options.failureDetector, ["lastHeartbeatFrom"]);
		this.#election = "raft" in options ? options.raft : toElection(options.election, options.failureDetector);
		this.#failureDetector = options.failureDetector;
	}
	hasQuorum() {
		return requireBoolean("isQuorumReached()", this.#election.isQuorumReached());
	}
	canCommitWrites() {
		return this.#isElected() && this.hasQuorum();
	}
	lastHeartbeatFrom(node) {
		if (this.#failureDetector === void 0) return Infinity;
		return requireNumber("lastHeartbeatFrom()", this.#failureDetector.lastHeartbeatFrom(node)) / 1e3;
	}
	detectStaleLeadership() {
		return this.#isElected() && !this.hasQuorum();
	}
	async watch(fence, options = {}) {
		const election = this.#election;
		if (!("epoch" in election)) throw invalidElection("the property epoch");
		const watch = await startWatch({
			election,
			detector: this,
			fence
		}, options);
		return () => watch.stop();
	}
	#isElected() {
		return requireBoolean("isLeaderElected()", this.#election.isLeaderElected());
	}
};
function toElection(given, failureDetector) {
	if ("isQuorumAcked" in Object(given)) return new RaftLeaderElection({
		raft: given,
		isReachable: (peer) => failureDetector?.available(peer) ?? true
	});
	const missing = METHODS.find((name) => typeof Object(given)[name] !== "function");
	if (missing !== void 0) throw invalidElection(`the method ${missing}`);
	return given;
}
function invalidElection(missing) {
	return new FaultlineError("ELECTION", `The election of a SplitBrainDetector lacks ${missing}. Expected a RaftNode, a LockElection, or an object with epoch, ${METHODS.join(", ")}.`, { missing });
}
// src/components/split-brain/claim-book.ts
const NO_CLAIM = -2;
const termOf = (packed) => Math.floor(packed / 2);
const isLeading = (packed) => packed % 2 === 1;
var ClaimBook = class {
	#claims;
	#leaders = 0;
	constructor(caches) {
		this.#claims = new NodeMap(caches);
	}
	heard(node, claim) {
		const known = this.#claims.get(node) ?? NO_CLAIM;
		const packed = 2 * claim.term + (claim.leads ? 1 : 0);
		if (packed === known || claim.term < termOf(known)) return;
		this.#leaders += Number(isLeading(packed)) - Number(isLeading(known));
		this.#claims.set(node, packed);
	}
	dualLeader() {
		if (this.#leaders < 2) return void 0;
		let stale;
		let other;
		let staleTerm = Infinity;
		let otherTerm = -1;
		for (const node of this.#claims.nodes) {
			const packed = this.#claims.get(node) ?? NO_CLAIM;
			if (!isLeading(packed)) continue;
			const term = termOf(packed);
			if (term < staleTerm) {
				stale = node;
				staleTerm = term;
			}
			if (term >= otherTerm) {
				other = node;
				otherTerm = term;
			}
		}
		if (stale === void 0 || other === void 0 || stale === other) return void 0;
		return {
			stale,
			staleTerm,
			other,
			otherTerm
		};
	}
};
// src/system/programs/ha-node/claim-watch.ts
var ClaimWatch = class {
	#id;
	#election;
	#observer;
	#book;
	#reported;
	constructor(options) {
		this.#book = new ClaimBook(options.caches);
		this.#id = options.id;
		this.#election = options.election;
		this.#observer = options.observer;
	}
	get dualLeader() {
		return this.#book.dualLeader();
	}
	get isOutdated() {
		return this.#election.isLeader && this.dualLeader?.stale === this.#id;
	}
	heard(node, claim) {
		this.#book.heard(node, claim);
	}
	noteOwn() {
		this.#book.heard(this.#id, {
			term: this.#election.term,
			leads: this.#election.isLeader
		});
	}
	observe() {
		this.noteOwn();
		const dual = this.dualLeader;
		if (isSamePair(dual, this.#reported)) return;
		this.#reported = dual;
		if (dual === void 0) return;
		const { stale, staleTerm, other, otherTerm } = dual;
		this.#observer.point("stale-leadership", {
			reason: "dual-leader",
			node: stale,
			term: staleTerm,
			other,
			otherTerm
		});
	}
};
function isSamePair(a, b) {
	return a?.stale === b?.stale && a?.staleTerm === b?.staleTerm && a?.other === b?.other && a?.otherTerm === b?.otherTerm;
}
// src/system/programs/ha-node/contact-report.ts
const REPORT_MS = 1e3;
var ContactReport = class {
	#env;
	#detector;
	#dueMs = 0;
	constructor(env, detector) {
		this.#env = env;
		this.#detector = detector;
	}
	tick() {
		const { clock, observer, peers } = this.#env;
		const now = clock.monotonic();
		if (now < this.#dueMs) return;
		this.#dueMs = now + REPORT_MS;
		const ages = {};
		for (const peer of peers) {
			const seconds = this.#detector.lastHeartbeatFrom(peer);
			ages[peer] = seconds === Infinity ? -1 : Math.round(seconds * 1e3);
		}
		observer.point("detector.report", ages);
	}
};
// src/components/split-brain/clock-offset.ts
var ClockOffset = class {
	#clock;
	#membersCount;
	#maxAgeMs;
	#readings = new Map();
	constructor(options) {
		this.#clock = options.clock;
		this.#membersCount = options.membersCount;
		this.#maxAgeMs = options.maxAgeMs;
	}
	heard(peer, wallMs, roundTripMs) {
		const errorMs = roundTripMs / 2;
		const offsetMs = this.#clock.wall() - wallMs - errorMs;
		this.#readings.set(peer, {
			offsetMs,
			errorMs,
			atMs: this.#clock.monotonic()
		});
	}
	get offsetMs() {
		const oldest = this.#clock.monotonic() - this.#maxAgeMs;
		const fresh = [...this.#readings.values()].filter(({ atMs }) => atMs >= oldest).map(certain);
		if ((fresh.length + 1) * 2 <= this.#membersCount) return 0;
		const all = [...fresh, 0].sort((a, b) => a - b);
		const low = all[all.length - 1 >> 1] ?? 0;
		const high = all[all.length >> 1] ?? 0;
		return Math.abs(low) < Math.abs(high) ? low : high;
	}
};
function certain({ offsetMs, errorMs }) {
	const size = Math.abs(offsetMs) - errorMs;
	return size <= 0 ? 0 : offsetMs < 0 ? -size : size;
}
// src/components/split-brain/health-monitor.ts
function diskLatencySource(options) {
	return {
		reason: "disk_slow",
		level: () => {
			const ms = options.writeMs();
			return ms > options.electionTimeoutMs ? "unhealthy" : ms * 4 > options.electionTimeoutMs ? "degraded" : "healthy";
		}
	};
}
function diskSpaceSource(options) {
	return {
		reason: "disk_full",
		level: () => options.isFull() ? "unhealthy" : "healthy"
	};
}
function replicationLagSource(options) {
	return {
		reason: "replication_lag",
		level: () => options.lagMs() > options.maxMs ? "degraded" : "healthy"
	};
}
function clockOffsetSource(options) {
	const worst = options.isReportOnly === true ? "degraded" : "unhealthy";
	return {
		reason: "clock",
		level: () => {
			const ms = Math.abs(options.offsetMs());
			return ms > options.maxOffsetMs ? worst : ms * 2 > options.maxOffsetMs ? "degraded" : "healthy";
		}
	};
}
function levelOf(source) {
	try {
		const level = source.level();
		return level === "healthy" || level === "unhealthy" ? level : "degraded";
	} catch {
		return "degraded";
	}
}
var HealthMonitor = class {
	#clock;
	#observer;
	#sources;
	#status;
	constructor(options) {
		this.#clock = options.clock;
		this.#observer = options.observer;
		this.#sources = options.sources;
		this.#status = {
			isHealthy: true,
			level: "healthy",
			lastCheck: options.clock.wall() / 1e3
		};
		this.#observe();
	}
	getHealthStatus() {
		return this.#status;
	}
	updateHealth(status) {
		this.#status = status;
		this.#observe();
	}
	sample() {
		const lastCheck = this.#clock.wall() / 1e3;
		let worst;
		let level = "healthy";
		for (const source of this.#sources) {
			const found = levelOf(source);
			if (found === "healthy" || level === "unhealthy" || found === level) continue;
			worst = source;
			level = found;
		}
		const status = {
			isHealthy: level !== "unhealthy",
			level,
			lastCheck
		};
		this.updateHealth(worst === void 0 ? status : {
			...status,
			reason: worst.reason
		});
		return this.#status;
	}
	#observe() {
		this.#observer.state("health", this.#status.level, { reason: this.#status.reason ?? "" });
	}
};
// src/components/split-brain/peer-health.ts
var PeerHealth = class {
	#clock;
	#maxAgeMs;
	#heardAtMs;
	#levels;
	constructor(options) {
		this.#heardAtMs = new NodeMap(options.caches);
		this.#clock = options.clock;
		this.#maxAgeMs = options.maxAgeMs ?? 3 * options.heartbeatMs;
	}
	heard(peer, level) {
		this.#heardAtMs.set(peer, this.#clock.monotonic());
		if (level !== "healthy") this.#levels ??= new NodeMap();
		this.#levels?.set(peer, level);
	}
	level(peer) {
		const atMs = this.#heardAtMs.get(peer);
		if (atMs === void 0 || this.#clock.monotonic() - atMs > this.#maxAgeMs) return "unknown";
		return this.#levels?.get(peer) ?? "healthy";
	}
	isTransferTarget(peer) {
		const level = this.level(peer);
		return level === "healthy" || level === "degraded";
	}
};
function claimedHealth(claim) {
	const { health } = claim;
	return health === "degraded" || health === "unhealthy" ? health : "healthy";
}
// src/components/split-brain/timer-lag.ts
const ROUNDS = 3;
var TimerLag = class {
	reason = "event_loop_lag";
	#clock;
	#periodMs;
	#electionTimeoutMs;
	#lagMs = new Array(ROUNDS).fill(0);
	#rounds = 0;
	#lastMs = -1;
	constructor(options) {
		this.#clock = options.clock;
		this.#periodMs = options.periodMs;
		this.#electionTimeoutMs = options.electionTimeoutMs;
	}
	ran() {
		const now = this.#clock.monotonic();
		if (this.#lastMs >= 0) this.#lagMs[this.#rounds++ % ROUNDS] = now - this.#lastMs - this.#periodMs;
		this.#lastMs = now;
	}
	level() {
		const best = this.#lagMs.reduce((least, lagMs) => Math.min(least, lagMs));
		return best > this.#electionTimeoutMs ? "unhealthy" : best * 4 > this.#electionTimeoutMs ? "degraded" : "healthy";
	}
};
// src/system/programs/ha-node/node-health.ts
const LAG_MS_MAX = 1e4;
var NodeHealth = class {
	#lag;
	#own;
	#peers;
	#offset;
	#hasRoom;
	constructor(env, config, parts) {
		const { clock, observer } = env;
		const { electionTimeoutMs, pollMs } = config;
		const { election, store, claimAgeMsMax } = parts;
		const { clockOffsetMaxMs: maxOffsetMs } = config;
		this.#hasRoom = () => !election.isDiskFull && store.isDiskFull !== true;
		if (maxOffsetMs > 0) this.#offset = new ClockOffset({
			clock,
			membersCount: env.peers.length + 1,
			maxAgeMs: 3 * electionTimeoutMs
		});
		const offset = this.#offset;
		this.#lag = new TimerLag({
			clock,
			periodMs: pollMs,
			electionTimeoutMs
		});
		this.#peers = new PeerHealth({
			clock,
			heartbeatMs: config.heartbeatMs,
			maxAgeMs: claimAgeMsMax,
			caches: env.caches
		});
		this.#own = new HealthMonitor({
			clock,
			observer,
			sources: [
				diskSpaceSource({ isFull: () => !this.#hasRoom() }),
				diskLatencySource({
					writeMs: () => election.diskWriteMs,
					electionTimeoutMs
				}),
				this.#lag,
				replicationLagSource({
					lagMs: () => store.lagMs,
					maxMs: LAG_MS_MAX
				}),
				...offset === void 0 ? [] : [clockOffsetSource({
					offsetMs: () => offset.offsetMs,
					maxOffsetMs,
					isReportOnly: !config.transferOnClockOffset
				})]
			]
		});
	}
	get isHealthy() {
		return this.#own.getHealthStatus().isHealthy;
	}
	get status() {
		return this.#own.getHealthStatus();
	}
	get hasRoom() {
		return this.#hasRoom();
	}
	sample() {
		this.#lag.ran();
		return this.#own.sample().isHealthy;
	}
	addTo(claim) {
		const { level } = this.#own.getHealthStatus();
		return level === "healthy" ? claim : {
			...claim,
			health: level
		};
	}
	heard(peer, claim) {
		this.#peers.heard(peer, claimedHealth(claim));
	}
	heardWall(peer, wallMs, roundTripMs) {
		this.#offset?.heard(peer, wallMs, roundTripMs);
	}
	isTransferTarget(peer) {
		return this.#peers.isTransferTarget(peer);
	}
};
// src/system/programs/ha-node/ping-pace.ts
const PINGS_MAX = 100;
const REST_MAX = 3;
function pingPaceOf(config, peersCount) {
	const { detector, election, electionTimeoutMs, heartbeatMs } = config;
	const most = detector === "fixed" ? Math.max(1, Math.floor(electionTimeoutMs / (2 * heartbeatMs))) : 1;
	const turns = Math.max(1, Math.min(Math.ceil(peersCount / PINGS_MAX), most));
	const apart = election === "raft" && turns === 1 ? Math.min(REST_MAX, most) : turns;
	return {
		turns,
		restMs: apart > turns ? apart * heartbeatMs : 0,
		claimAgeMsMax: (apart + 2 * turns) * heartbeatMs
	};
}
// src/system/programs/ha-node/peer-watch.ts
var PeerWatch = class {
	claims;
	health;
	detector;
	#env;
	#failureDetector;
	#contacts;
	constructor(options) {
		const { env, config, election, port, store } = options;
		const { id, peers, clock, timers, observer, transport, caches } = env;
		const claims = new ClaimWatch({
			id,
			election,
			observer,
			caches
		});
		const { turns, restMs, claimAgeMsMax } = pingPaceOf(config, peers.length);
		const health = new NodeHealth(env, config, {
			election,
			store,
			claimAgeMsMax
		});
		const failureDetector = new PingFailureDetector({
			id,
			peers,
			clock,
			timers,
			observer,
			caches,
			restMs,
			send: (to, message) => {
				transport.send(to, message);
			},
			kind: config.detector,
			heartbeatMs: config.heartbeatMs,
			electionTimeoutMs: config.electionTimeoutMs,
			turns: () => election.isLeader ? 1 : turns,
			claim: () => health.addTo({
				term: election.term,
				leads: election.isLeader
			}),
			tellsWall: config.clockOffsetMaxMs > 0,
			onWall: (peer, wallMs, roundTripMs) => {
				health.heardWall(peer, wallMs, roundTripMs);
			},
			onClaim: (peer, claim) => {
				health.heard(peer, claim);
				claims.heard(peer, {
					term: claim["term"],
					leads: claim["leads"]
				});
			}
		});
		this.#env = env;
		this.claims = claims;
		this.health = health;
		this.#failureDetector = failureDetector;
		this.detector = new SplitBrainDetector({
			raft: port,
			failureDetector
		});
		this.#contacts = new ContactReport(env, this.detector);
	}
	get isHolding() {
		return this.#failureDetector.isHolding;
	}
	isReachable(peer) {
		return this.#failureDetector.available(peer);
	}
	hasQuorum() {
		return this.detector.hasQuorum();
	}
	start() {
		this.#failureDetector.start();
	}
	stop() {
		this.#failureDetector.stop();
	}
	receive(from, message) {
		this.#failureDetector.receive(from, message);
	}
	report() {
		this.#env.observer.state("quorum", this.hasQuorum() ? "yes" : "no");
		this.#contacts.tick();
	}
};
// src/components/failover/promotion-guard.ts
var PromotionGuard = class {
	#options;
	#epoch = 0;
	#sinceMs = 0;
	#isIsolated = false;
	constructor(options) {
		this.#options = options;
	}
	mayPromote(epoch) {
		const { policy, clock, observer, waitMs } = this.#options;
		if (policy === "immediate") return true;
		if (epoch !== this.#epoch) {
			this.#epoch = epoch;
			this.#sinceMs = clock.monotonic();
			this.#isIsolated = false;
			observer.point("promotion.wait", {
				epoch,
				policy,
				waitMs
			});
			if (policy === "isolate") this.#isolate(epoch);
		}
		return this.#isIsolated || clock.monotonic() - this.#sinceMs > waitMs;
	}
	#isolate(epoch) {
		const isolated = async () => this.#options.isolate(epoch);
		isolated().then((isConfirmed) => {
			if (this.#epoch === epoch) this.#isIsolated = isConfirmed;
		}, () => {});
	}
};
function leaseWaitMs(leaseMs, rhoPpm) {
	return Math.ceil(leaseMs * (1e6 + rhoPpm) / (1e6 - rhoPpm)) + 1;
}
// src/system/programs/ha-node/promotion.ts
var Promotion = class {
	#options;
	#guard;
	#isRunning = false;
	#failure;
	#lastRival = "";
	constructor(options) {
		this.#options = options;
		const { env, config, access } = options;
		const { promotion: policy } = access.mode;
		const { clock, observer } = env;
		const { leaseMs, rhoPpm } = raftConfig(config);
		if (policy !== void 0) this.#guard = new PromotionGuard({
			policy,
			clock,
			observer,
			waitMs: leaseWaitMs(leaseMs, rhoPpm),
			isolate: (epoch) => this.#isolate(this.#lastRival, epoch)
		});
	}
	get failure() {
		return this.#failure;
	}
	noteRival() {
		const { election, env } = this.#options;
		const { leader } = election;
		if (leader !== "" && leader !== env.id) this.#lastRival = leader;
	}
	attempt() {
		const { election, access, env } = this.#options;
		const { isReady, hasLease, term } = election;
		if (this.#isRunning || !isReady || !hasLease || access.isGranted) return;
		if (this.#guard?.mayPromote(term) === false) return;
		this.#isRunning = true;
		access.grant(term).then(() => {
			this.#isRunning = false;
			this.#failure = void 0;
			access.announce();
			this.#isolateRival(term);
		}, (error) => {
			this.#isRunning = false;
			this.#failure = error instanceof Error ? error.message : String(error);
			env.observer.point("promotion.failed", {
				epoch: term,
				error: String(error)
			});
		});
	}
	#isolateRival(term) {
		const { claims, env } = this.#options;
		const dual = claims.dualLeader;
		if (dual?.other === env.id) this.#isolate(dual.stale, term);
	}
	async #isolate(target, epoch) {
		const { isolation, env, election } = this.#options;
		if (isolation === void 0 || target === "" || election.needs(target)) return false;
		const { isConfirmed } = await isolation.isolate(target, epoch).catch(() => ({ isConfirmed: false }));
		env.observer.point("isolation", {
			target,
			epoch,
			confirmed: isConfirmed
		});
		return isConfirmed;
	}
};
// src/system/programs/ha-node/release-request.ts
var ReleaseRequest = class {
	#options;
	#aloneSinceMs = 0;
	constructor(options) {
		this.#options = options;
	}
	tick(state) {
		const { env, isolation, election, peers, access, afterMs } = this.#options;
		const { openEpoch, fenceEpoch } = access.fence;
		const now = env.clock.monotonic();
		const isReplica = state === "healthy" && openEpoch === 0 && !election.isLeader;
		if (state !== "resolved" && !isReplica || peers.hasQuorum()) this.#aloneSinceMs = now;
		else if (now - this.#aloneSinceMs >= afterMs) isolation.release?.(env.id, fenceEpoch);
	}
};
// src/components/split-brain/shutdown-flag.ts
var ShutdownFlag = class {
	#disk;
	#directory;
	#path;
	constructor(options) {
		this.#disk = options.disk;
		this.#directory = options.directory ?? "litefs";
		this.#path = `${this.#directory}/.shutdown`;
	}
	get path() {
		return this.#path;
	}
	async read() {
		const bytes = await this.#disk.read(this.#path);
		return bytes === void 0 ? void 0 : noteOf(new TextDecoder().decode(bytes));
	}
	async raise(note) {
		const fresh = `${this.#path}.new`;
		await this.#disk.write(fresh, new TextEncoder().encode(JSON.stringify(note)));
		await this.#disk.sync(fresh);
		await this.#disk.rename(fresh, this.#path);
		await this.#disk.syncDirectory(this.#directory);
	}
	async clear() {
		await this.#disk.remove(this.#path);
		await this.#disk.syncDirectory(this.#directory);
	}
};
function noteOf(text) {
	try {
		const { node, reason } = JSON.parse(text);
		if (typeof node === "string" && typeof reason === "string") return {
			node,
			reason
		};
	} catch {}
	return {
		node: "",
		reason: text.trim().slice(0, 200) || "no reason given"
	};
}
// src/components/split-brain/strategies.ts
var ResolutionStrategies = class {
	#options;
	#stepMsMax;
	#ending;
	constructor(options) {
		this.#options = options;
		this.#stepMsMax = options.stepMsMax ?? 1e3;
	}
	get isEnding() {
		return this.#ending !== void 0;
	}
	fenceWriteAccess() {
		return this.#options.fence.fenceWriteAccess();
	}
	restoreWriteAccess(epoch) {
		if (this.isEnding) return Promise.reject(new SplitBrainDetectedError("This node is shutting down.", { epoch }));
		return this.#options.fence.restoreWriteAccess(epoch);
	}
	async applyResolutionStrategy(strategy) {
		switch (strategy) {
			case "force_replica":
				await this.#options.fence.applyResolutionStrategy(strategy);
				return;
			case "rollback_to_checkpoint":
				await this.#rollBack();
				return;
			case "shutdown_safe":
				await this.shutDown("strategy shutdown_safe");
				return;
			default: throw new SplitBrainDetectedError(`Unknown strategy: ${String(strategy)}.`, { strategy });
		}
	}
	shutDown(reason) {
		this.#ending ??= this.#shutDown(reason);
		return this.#ending;
	}
	async #rollBack() {
		const { fence, actions, observer } = this.#options;
		await fence.applyResolutionStrategy("force_replica");
		const outcome = await actions.rollback();
		observer.point("rollback", { outcome });
	}
	async #shutDown(reason) {
		const { id, fence, flag, actions, observer } = this.#options;
		observer.state("shutdown", "under-way", { reason });
		const steps = [
			["fence", () => fence.fenceWriteAccess()],
			["flag", () => flag.raise({
				node: id,
				reason
			})],
			["drain", () => actions.drain()],
			["flush", () => actions.flush()],
			["leave", () => actions.leave()],
			["release-locks", () => actions.releaseLocks()]
		];
		const failed = [];
		for (const [name, step] of steps) {
			const result = await this.#bounded(name, step);
			observer.point("shutdown.step", {
				step: name,
				result
			});
			if (result !== "done") failed.push(name);
		}
		const what = failed.length === 0 ? "in order" : `without ${failed.join(", ")}`;
		observer.state("shutdown", "ended", { reason });
		const error = new FailStopError(`Shut down ${what}: ${reason}. Clear ${flag.path} before this node is started again.`, {
			node: id,
			reason,
			failed
		});
		try {
			actions.end(error);
		} catch (thrown) {
			Promise.reject(thrown instanceof Error ? thrown : error);
		}
	}
	#bounded(name, step) {
		return new Promise((resolve) => {
			const timeout = this.#options.timers.create(`shutdown ${name}`, () => {
				resolve("late");
			});
			timeout.arm(this.#stepMsMax);
			const settle = (result) => {
				timeout.cancel();
				resolve(result);
			};
			const fail = (error) => {
				settle(error instanceof Error ? error.message : String(error));
			};
			try {
				Promise.resolve(step()).then(() => {
					settle("done");
				}, fail);
			} catch (error) {
				fail(error);
			}
		});
	}
};
// src/system/programs/ha-node/safe-end.ts
var SafeEnd = class {
	strategies;
	#env;
	#flag;
	#isCleared = false;
	constructor(options) {
		const { env, fence, store } = options;
		const { id, disk, timers, observer } = env;
		this.#env = env;
		this.#flag = new ShutdownFlag({ disk });
		this.strategies = new ResolutionStrategies({
			id,
			fence,
			timers,
			observer,
			flag: this.#flag,
			actions: {
				rollback: () => store.rollback(),
				drain: async () => {
					await options.drained();
				},
				flush: () => options.flush(),
				leave: () => options.leave(),
				releaseLocks: () => {
					store.releaseLocks?.();
					return Promise.resolve();
				},
				end: (error) => {
					Promise.reject(error);
				}
			}
		});
	}
	clear() {
		this.#isCleared = true;
	}
	async mayStart() {
		const { id, incarnation, observer } = this.#env;
		const note = incarnation > 1 ? await this.#flag.read() : void 0;
		if (note === void 0) return;
		requireOwner(note.node, id, this.#flag.path);
		const { reason } = note;
		if (!this.#isCleared) {
			observer.state("shutdown", "refuses-to-start", { reason });
			throw new FailStopError(`This node shut itself down (${reason}). Look at it, then clear ${this.#flag.path}.`, {
				node: id,
				reason
			});
		}
		await this.#flag.clear();
		observer.point("shutdown.cleared", { reason });
	}
};
// src/system/programs/ha-node/transactions.ts
var Transactions = class {
	#options;
	constructor(options) {
		this.#options = options;
	}
	async commit(changes) {
		const { store, access } = this.#options;
		const { epoch } = access;
		const refusal = access.refusal();
		if (refusal !== void 0) throw this.#errorOf(refusal);
		access.inFlight.begin();
		try {
			const committed = await store.commit(epoch, changes);
			const ended = access.refusalSince(epoch);
			if (ended !== void 0 && ended !== "unhealthy") throw new FaultlineError("WRITE_UNCONFIRMED", `this node may not write any more (${ended}); the transaction may be lost.`, { reason: ended });
			return committed;
		} finally {
			access.inFlight.end();
		}
	}
	#errorOf(refusal) {
		const { id, store, access } = this.#options;
		const { leader, epoch } = access;
		switch (refusal) {
			case "fenced":
			case "coordinator": return new SplitBrainError(`this node is not to write (${refusal})`, {
				nodeId: id,
				refusal
			});
			case "unhealthy": return new DatabaseError("EUNHEALTHY", "This node has no room for a write; nothing was changed.", { nodeId: id });
			case "old-epoch": return new StaleEpochError(epoch, store.maxEpoch);
			default: return new NotPrimaryError(leader === "" || leader === id ? void 0 : leader, {
				nodeId: id,
				refusal
			});
		}
	}
};
// src/system/programs/ha-node/wait-log.ts
const QUIET_MS = 5e3;
var WaitLog = class {
	#env;
	#describe;
	#logged = new Set();
	#sinceMs;
	constructor(env, describe) {
		this.#env = env;
		this.#describe = describe;
	}
	tick() {
		const reason = this.#describe();
		if (reason === void 0) {
			this.#sinceMs = void 0;
			this.#logged.clear();
			return;
		}
		const now = this.#env.clock.monotonic();
		this.#sinceMs ??= now;
		if (now - this.#sinceMs < QUIET_MS || this.#logged.has(reason)) return;
		this.#logged.add(reason);
		this.#env.log?.("warning", reason);
	}
};
function describeWait(parts) {
	const { env, config, election, store, peers, access, promotion } = parts;
	if (access.canWrite) return void 0;
	if (!peers.health.hasRoom) return "This node waits for space on the disk of its data folder.";
	const leader = election.leader;
	if (election.isLeader) return `This node leads, but cannot become the primary: ${promotion.failure ?? `writes are refused as "${access.refusal() ?? ""}".`}`;
	if (leader !== "" && peers.isReachable(leader)) {
		if (store.isReconciled || config.group.witnesses?.includes(env.id) === true) return void 0;
		if (store.waitsFor !== void 0) return `This node does not follow ${leader}: ${store.waitsFor}.`;
		if (config.election !== "lease") return `This node waits for the data of its primary ${leader}.`;
	}
	const { isHealthy, reason = "" } = peers.health.status;
	const health = isHealthy ? "" : ` This node is unhealthy (${reason}), and cannot lead.`;
	return describeVacancy(parts) + health;
}
function describeVacancy({ env, config, election, peers }) {
	if (config.election === "static") return `This node waits for its primary ${config.primary}, which does not answer. Check its process and its address.`;
	if (config.election === "lease") return `${`This node has no primary, and does not get the lease with the leaseKey "${config.leaseKey}" from ${config.leaseStore}`} (${election.refusal ?? "not asked yet"}). If another cluster uses this leaseKey, or used it before, give this cluster its own.`;
	const away = env.peers.filter((peer) => !peers.isReachable(peer));
	const problem = "This node has no primary, and waits for a majority of the voters.";
	if (away.length > 0) return `${problem} No answer from ${away.join(", ")}.`;
	return `${problem} All nodes answer, but a node that lost its data does not vote. If most did, restore a backup.`;
}
// src/components/failover/failover-coordinator.ts
var FailoverCoordinator = class {
	leaderElection;
	#options;
	#state = "replica";
	#epoch = 0;
	constructor(options) {
		this.leaderElection = options.leaderElection;
		this.#options = options;
		options.observer.state("failover", "replica", { epoch: 0 });
	}
	get state() {
		return this.#state;
	}
	coordinateTransition() {
		if (!isCertain("isLeaderElected()", () => this.leaderElection.isLeaderElected())) this.#move("replica", "demoted_to_replica");
		else if (isCertain("canBecomeLeader()", () => this.#options.canBecomeLeader?.() ?? true)) this.#move("primary", "promoted_to_primary");
	}
	demoteForHealth() {
		this.#move("replica", "health_demotion");
		this.leaderElection.demoteFromLeader();
	}
	demoteForQuorumLoss() {
		this.#move("replica", "quorum_loss_demotion");
		this.leaderElection.demoteFromLeader();
	}
	#move(state, type) {
		if (state === this.#state) return;
		this.#state = state;
		if (state === "primary") this.#epoch = this.#options.epoch?.() ?? 0;
		this.#options.observer.state("failover", state, { epoch: this.#epoch });
		this.#options.observer.point("failover", {
			type,
			epoch: this.#epoch
		});
		this.#options.onEvent?.({
			type,
			epoch: this.#epoch
		});
	}
};
// src/components/split-brain/leader-watchdog.ts
var LeaderWatchdog = class {
	#options;
	#tick;
	#isArmed = false;
	constructor(options) {
		this.#options = options;
		this.#tick = options.timers.create("watchdog", () => {
			this.update();
		});
	}
	get isArmed() {
		return this.#isArmed;
	}
	update() {
		const { watchdog, timeoutMs } = this.#options;
		if (isCertain("isDangerous()", () => !requireBoolean("isDangerous()", this.#options.isDangerous()))) {
			if (this.#isArmed) watchdog.disarm();
			this.#isArmed = false;
			this.#tick.cancel();
			return;
		}
		if (!this.#isArmed) watchdog.arm(timeoutMs);
		else if (isCertain("isQuorumAcked()", () => this.#options.isQuorumAcked())) watchdog.feed();
		this.#isArmed = true;
		this.#tick.arm(Math.max(1, Math.floor(timeoutMs / 4)));
	}
	stop() {
		if (this.#isArmed) this.#options.watchdog.disarm();
		this.#isArmed = false;
		this.#tick.cancel();
	}
};
// src/system/defaults/replace-file.ts
async function writeDraft({ disk, path }, bytes) {
	const draft = disk.isShared === true ? `${path}.${drawHex()}${drawHex()}.new` : `${path}.new`;
	try {
		await disk.write(draft, bytes);
		await disk.sync(draft);
	} catch (error) {
		if (disk.isShared === true) await disk.remove(draft).catch(() => void 0);
		throw error;
	}
	return draft;
}
function drawHex() {
	return new SystemRandom().uint32().toString(16).padStart(8, "0");
}
// src/components/write-fence/marker-folder.ts
function epochOf(found) {
	return found === void 0 || found === "foreign" ? 0 : found.epoch;
}
function ownerOf(found) {
	return found === void 0 || found === "foreign" ? "" : found.node;
}
const ASIDE_MAX = 100;
var MarkerFolder = class {
	#disk;
	#directory;
	#node;
	constructor(options) {
		this.#disk = options.disk;
		this.#directory = options.directory;
		this.#node = options.node;
	}
	path(name) {
		return this.#directory === "" ? name : `${this.#directory}/${name}`;
	}
	async read(name) {
		try {
			const bytes = await this.#disk.read(this.path(name));
			return bytes === void 0 ? void 0 : markerOf(bytes) ?? "foreign";
		} catch (error) {
			if (isNoFile(error) || isDiskError(error, "DISK_NOT_FOUND")) return "foreign";
			throw error;
		}
	}
	async write(name, epoch) {
		const marker = {
			node: this.#node,
			epoch
		};
		const bytes = new TextEncoder().encode(JSON.stringify(marker));
		await this.#move(await writeDraft({
			disk: this.#disk,
			path: this.path(name)
		}, bytes), name);
	}
	rename(from, to) {
		return this.#move(this.path(from), to);
	}
	async #move(fromPath, to) {
		try {
			await this.#disk.rename(fromPath, this.path(to));
		} catch (error) {
			if (!isNoFile(error)) throw error;
			await this.setAside(to);
			await this.#disk.rename(fromPath, this.path(to));
		}
	}
	async remove(name) {
		await this.#disk.remove(this.path(name));
	}
	async setAside(name) {
		for (let copy = 1;; copy++) {
			const aside = `${name}.foreign-${String(copy)}`;
			if (copy < ASIDE_MAX && await this.read(aside) !== void 0) continue;
			await this.#disk.rename(this.path(name), this.path(aside));
			return aside;
		}
	}
	async sync() {
		await this.#disk.syncDirectory(this.#directory);
	}
};
function isNoFile(error) {
	return isDiskError(error, "DISK_PATH");
}
function isDiskError(error, code) {
	return error instanceof DiskError && error.code === code;
}
function markerOf(bytes) {
	try {
		const { node, epoch } = JSON.parse(new TextDecoder().decode(bytes));
		return typeof node === "string" && typeof epoch === "number" && Number.isSafeInteger(epoch) ? {
			node,
			epoch
		} : void 0;
	} catch {
		return;
	}
}
// src/components/write-fence/marker-mount.ts
async function requireMarkerMount(disk, directory, markers) {
	const found = await disk.directory?.(directory);
	if (found === void 0) return;
	const { path, kind } = found;
	if (kind === "mount") {
		if (await markers.read(".lag") === void 0) return;
		throw new FenceFailedError(`"${path}" is LiteFS's own mount, which holds databases only. Give the fence a folder of its own as "directory".`, { mountPath: path });
	}
	if (kind === "folder") {
		for (const name of [".primary", ".primary.blocked"]) if (await markers.read(name) !== void 0) return;
	}
	throw new FenceFailedError(`Nothing is mounted at "${path}": it is ${kind === "folder" ? "a plain folder" : "not there"}. Mount it, or pass a plain folder as "directory" instead of "mountPath".`, { mountPath: path });
}
// src/components/write-fence/write-fence.ts
const PRIMARY = ".primary";
const BLOCKED = ".primary.blocked";
const PROBE = ".probe";
var WriteFence = class {
	name;
	#options;
	#id;
	#observer;
	#mount;
	#conditions;
	#markers;
	#listeners;
	#openEpoch = 0;
	#lastEpoch = 0;
	#shownEpoch = 0;
	#fenceEpoch = 0;
	#isFenced = false;
	#isVerified = false;
	#closings = 0;
	#fencing;
	#tail = Promise.resolve();
	#underWay = 0;
	constructor(given = {}) {
		const options = addPorts(convertOptions("WriteFence", given, {
			name: toText,
			id: toDefault,
			directory: toDefault,
			onChange: toOptional
		}), ["observer"]);
		const check = new OptionChecks("WriteFence");
		check.ports(options, ["observer", "disk"]);
		for (const name of [
			"id",
			"directory",
			"mountPath"
		]) check.type(name, options[name], "string");
		check.functions(options, ["mayWrite", "onChange"]);
		this.name = nameInstance(options.observer, "fence", options.name ?? "");
		this.#options = options;
		this.#id = options.id ?? "local";
		this.#observer = observeAs(options.observer, this.name);
		this.#listeners = new Listeners(this.#observer);
		this.#conditions = options.mayWrite === void 0 ? [] : [options.mayWrite.bind(options)];
		const usual = given.name === void 0 ? "litefs" : `litefs/${encodeURIComponent(given.name)}`;
		const { disk, path: directory } = locate$1(options.disk, options.mountPath ?? options.directory ?? usual);
		this.#mount = options.mountPath === void 0 ? void 0 : {
			disk,
			path: directory
		};
		if (directory.startsWith("/")) throw new LiteFSConfigError("FENCE_CONFIG", `Invalid ${options.mountPath === void 0 ? "directory" : "mountPath"} "${directory}"; expected a path within the disk, not an absolute one. For this folder, use FsDisk.open("/") with "${directory.slice(1)}".`, { directory });
		this.#markers = new MarkerFolder({
			disk,
			directory,
			node: this.#id
		});
		this.#observer.point("fence.config", {
			name: this.name,
			directory
		});
	}
	pass() {
		const epoch = this.#openEpoch;
		if (epoch === 0 || !this.#mayWrite(epoch)) return void 0;
		this.#observer.point("fence.pass", {
			name: this.name,
			epoch
		});
		return epoch;
	}
	showGate() {
		const epoch = this.#openEpoch > 0 && this.#mayWrite(this.#openEpoch) ? this.#openEpoch : 0;
		if (epoch === this.#shownEpoch) return;
		this.#shownEpoch = epoch;
		this.#observer.point("fence.gate", {
			name: this.name,
			epoch
		});
	}
	addCondition(mayWrite) {
		this.#conditions.push(mayWrite);
	}
	get openEpoch() {
		return this.#openEpoch;
	}
	get isFenced() {
		return this.#isFenced;
	}
	get isVerified() {
		return this.#isVerified;
	}
	get fenceEpoch() {
		return this.#fenceEpoch;
	}
	async open() {
		await this.#requireMount();
		const blocked = await this.#markers.read(BLOCKED);
		const primary = await this.#markers.read(PRIMARY);
		requireOwner(ownerOf(blocked), this.#id, this.#markers.path(BLOCKED));
		requireOwner(ownerOf(primary), this.#id, this.#markers.path(PRIMARY));
		this.#lastEpoch = Math.max(epochOf(blocked), epochOf(primary));
		if (blocked === "foreign" || blocked !== void 0 && blocked.epoch >= epochOf(primary)) {
			await this.#markers.sync();
			this.#isFenced = true;
			this.#isVerified = true;
			this.#fenceEpoch = blocked === "foreign" ? this.#lastEpoch : blocked.epoch;
			this.#observe("fenced", { reason: "found at start" });
		} else this.#observe("open", {});
		if (primary !== void 0) await this.#removePrimary();
	}
	probe() {
		return this.#inTurn(async () => {
			await this.#markers.write(PROBE, 0);
			await this.#markers.remove(PROBE);
		});
	}
	fenceWriteAccess() {
		this.#close();
		if (this.#isFenced && this.#isVerified && this.#underWay === 0) return Promise.resolve();
		if (this.#fencing !== void 0) return this.#fencing;
		this.#isFenced = true;
		this.#isVerified = false;
		if (this.#lastEpoch > this.#fenceEpoch) this.#fenceEpoch = this.#lastEpoch;
		this.#observe("fencing", {});
		this.#changed();
		const fencing = this.#inTurn(() => this.#fence());
		this.#fencing = fencing;
		const forget = () => {
			this.#fencing = void 0;
		};
		fencing.then(forget, forget);
		return fencing;
	}
	async applyResolutionStrategy(strategy) {
		switch (strategy) {
			case "force_replica":
				if (!this.#isVerified) throw new SplitBrainDetectedError("force_replica needs a verified fence.");
				return;
			case "rollback_to_checkpoint":
			case "shutdown_safe": throw new SplitBrainDetectedError("not supported by this store", { strategy });
			default: throw new SplitBrainDetectedError(`Unknown strategy: ${String(strategy)}.`, { strategy });
		}
	}
	restoreWriteAccess(token) {
		const epoch = Number(token);
		if (!Number.isSafeInteger(epoch)) return Promise.reject(invalidEpoch(token));
		const closings = this.#closings;
		return this.#inTurn(() => this.#restore(epoch, closings));
	}
	revokeWriteAccess() {
		this.#close();
		return this.#inTurn(() => this.#removePrimary());
	}
	retire() {
		const wasOpen = this.#openEpoch > 0;
		const revoking = this.revokeWriteAccess();
		if (wasOpen) this.#observe("open", {
			epoch: 0,
			reason: "stopped"
		});
		return revoking;
	}
	markReconciled() {
		if (this.#underWay > 0) this.#tail.then(() => this.markReconciled());
		else if (this.#isVerified) this.#observe("fenced", { reconciled: true });
	}
	#close() {
		this.#closings++;
		if (this.#openEpoch === 0) return;
		this.#openEpoch = 0;
		this.#changed();
	}
	async #fence() {
		const markers = this.#markers;
		try {
			await this.#requireMount();
			const primary = await markers.read(PRIMARY);
			if (primary === "foreign") await this.#clear(PRIMARY, primary);
			if (primary !== void 0 && primary !== "foreign") await markers.rename(PRIMARY, BLOCKED);
			else await this.#writeBlocked();
			await markers.sync();
			const left = await markers.read(PRIMARY);
			const blocked = await markers.read(BLOCKED);
			if (left !== void 0 || blocked === void 0) throw new FenceFailedError("The fence was written but is not there.", { node: this.#id });
		} catch (error) {
			this.#observe("failed", { reason: error instanceof Error ? error.message : String(error) });
			this.#changed();
			if (error instanceof FenceFailedError) throw error;
			throw new FenceFailedError("The fence could not be made durable. Writes stay refused; isolate the host if this goes on.", { node: this.#id }, { cause: error });
		}
		this.#isVerified = true;
		this.#observe("fenced", {});
		this.#observer.point("fence.verified", { epoch: this.#fenceEpoch });
		this.#changed();
	}
	async #writeBlocked() {
		const blocked = await this.#markers.read(BLOCKED);
		if (blocked === "foreign") await this.#clear(BLOCKED, blocked);
		if (blocked === void 0 || blocked === "foreign" || blocked.epoch !== this.#fenceEpoch) await this.#markers.write(BLOCKED, this.#fenceEpoch);
	}
	async #restore(epoch, closings) {
		const markers = this.#markers;
		const refuse = () => closings !== this.#closings || epoch <= this.#fenceEpoch || !this.#mayWrite(epoch);
		if (refuse()) throw new FenceFailedError("Write access is given only to the leader of a newer epoch than the fence.", {
			node: this.#id,
			epoch,
			fenceEpoch: this.#fenceEpoch
		});
		await this.#requireMount();
		this.#lastEpoch = epoch;
		let primary;
		try {
			await markers.write(PRIMARY, epoch);
			await markers.sync();
			primary = await markers.read(PRIMARY);
			if (refuse()) await this.#removePrimary();
		} catch (error) {
			this.#isVerified = false;
			throw error;
		}
		if (epochOf(primary) !== epoch || refuse()) throw new FenceFailedError("Write access could not be given: leadership ended or the marker is not there.", {
			node: this.#id,
			epoch
		});
		const wasFenced = this.#isFenced;
		const { fenceEpoch } = this;
		this.#isFenced = false;
		this.#isVerified = false;
		this.#openEpoch = epoch;
		if (wasFenced) this.#observer.point("fence.restore", {
			epoch,
			fenceEpoch
		});
		this.#observe("open", { epoch });
		this.#changed();
		const blocked = await markers.read(BLOCKED);
		if (blocked !== void 0) await this.#clear(BLOCKED, blocked);
	}
	async #removePrimary() {
		const primary = await this.#markers.read(PRIMARY);
		if (primary !== void 0) await this.#clear(PRIMARY, primary);
	}
	async #clear(name, found) {
		if (found === "foreign") {
			const movedTo = await this.#markers.setAside(name);
			this.#observer.point("fence.foreign", {
				marker: name,
				movedTo
			});
		} else await this.#markers.remove(name);
		await this.#markers.sync();
	}
	#mayWrite(epoch) {
		return this.#conditions.every((condition) => isCertain("mayWrite()", () => condition(epoch)));
	}
	async #requireMount() {
		if (this.#mount !== void 0) await requireMarkerMount(this.#mount.disk, this.#mount.path, this.#markers);
	}
	#inTurn(work) {
		this.#underWay++;
		const next = this.#tail.then(work).finally(() => {
			this.#underWay--;
		});
		this.#tail = next.catch(() => void 0);
		return next;
	}
	#changed() {
		this.#listeners.call("onChange", () => this.#options.onChange?.());
	}
	#observe(value, fields) {
		this.#shownEpoch = value === "open" ? this.#openEpoch : 0;
		this.#observer.state("fence", value, {
			epoch: this.#fenceEpoch,
			...fields
		});
	}
};
function invalidEpoch(epoch) {
	return new LiteFSConfigError("FENCE_EPOCH", `Invalid epoch ${String(epoch)}; expected a whole number below 2^53. For the tokens of a RedisLock, epochOf must stay below 2^21: count the servers, as EpochBook does.`, { epoch: String(epoch) });
}
// src/components/failover/write-gate.ts
var WriteGate = class {
	#facts;
	#observer;
	#leases;
	constructor(options) {
		this.#facts = options.facts;
		this.#observer = options.observer;
		this.#leases = options.leases;
	}
	refusal() {
		const facts = this.#facts;
		if (facts.isFenced()) return "fenced";
		if (this.#leases === "off") return facts.openEpoch() === 0 ? "not-ready" : void 0;
		if (!facts.isLeader()) return "not-leader";
		if (!facts.hasLease()) return "no-lease";
		if (facts.openEpoch() !== facts.epoch()) return "not-ready";
		if (facts.epoch() < facts.maxEpoch()) return "old-epoch";
		if (!facts.isCoordinatorHealthy()) return "coordinator";
		if (facts.hasRoom?.() === false) return "unhealthy";
	}
	get canWrite() {
		return this.refusal() === void 0;
	}
	observe() {
		const refusal = this.refusal();
		if (refusal === void 0) this.#observer.state("writable", "yes", { epoch: this.#facts.epoch() });
		else this.#observer.state("writable", "no", { reason: refusal });
	}
};
// src/system/programs/ha-node/in-flight.ts
var InFlight = class {
	#count = 0;
	#onDrained = [];
	begin() {
		this.#count++;
	}
	end() {
		if (--this.#count === 0) for (const resolve of this.#onDrained.splice(0)) resolve();
	}
	drained() {
		return new Promise((resolve) => {
			if (this.#count === 0) resolve();
			else this.#onDrained.push(resolve);
		});
	}
};
// src/system/programs/ha-node/write-access.ts
var WriteAccess = class {
	mode;
	fence;
	failover;
	inFlight = new InFlight();
	#options;
	#gate;
	#coordinator;
	constructor(options) {
		this.#options = options;
		const { env, mode, election, store, fence, failover } = options;
		this.mode = mode;
		this.fence = fence;
		this.failover = failover;
		this.#gate = new WriteGate({
			observer: env.observer,
			leases: mode.leases,
			facts: {
				isLeader: () => election.isLeader,
				epoch: () => this.epoch,
				hasLease: () => election.hasLease,
				openEpoch: () => fence.openEpoch,
				isFenced: () => fence.isFenced,
				maxEpoch: () => store.maxEpoch,
				isCoordinatorHealthy: () => this.#isCoordinatorHealthy,
				hasRoom: () => options.hasRoom()
			}
		});
	}
	obey(coordinator) {
		this.#coordinator = coordinator;
	}
	get epoch() {
		const { openEpoch } = this.fence;
		return this.mode.isSticky && openEpoch !== 0 ? openEpoch : this.#options.election.term;
	}
	get leader() {
		return this.#options.election.leader;
	}
	get canWrite() {
		return this.#gate.canWrite;
	}
	get isFollowing() {
		return !this.#options.election.isLeader && this.#isCoordinatorHealthy;
	}
	get isGranted() {
		return this.#options.fence.openEpoch === this.#options.election.term;
	}
	get staleness() {
		const { fence, election, store } = this.#options;
		const { openEpoch } = fence;
		if (openEpoch === 0) return void 0;
		if (!election.isLeader) return "writable-without-lease";
		return store.maxEpoch > openEpoch ? "old-epoch" : void 0;
	}
	refusal() {
		return this.#gate.refusal();
	}
	refusalSince(epoch) {
		return this.epoch === epoch ? this.#gate.refusal() : "old-epoch";
	}
	observe() {
		this.#gate.observe();
	}
	onFenceChange() {
		this.observe();
		this.#options.watchdog?.update();
	}
	stop() {
		this.#options.watchdog?.stop();
	}
	async grant(epoch) {
		const { store, fence } = this.#options;
		if (store.promote !== void 0) await store.promote(epoch);
		await fence.restoreWriteAccess(epoch);
	}
	announce() {
		this.#options.failover.coordinateTransition();
		this.observe();
	}
	endIfOver() {
		if (this.#goesOn()) return;
		const { store, fence, failover, env } = this.#options;
		store.demote?.();
		failover.coordinateTransition();
		if (!fence.isFenced) fence.revokeWriteAccess().catch((error) => {
			env.observer.point("marker.error", { error: String(error) });
		});
	}
	tick() {
		const { mode, fence } = this.#options;
		if (mode.isSticky && fence.openEpoch !== 0) this.endIfOver();
	}
	#goesOn() {
		const { election, fence, env, mode } = this.#options;
		const { isLeader, leader, term } = election;
		if (!mode.isSticky || isLeader) return isLeader;
		return fence.openEpoch === term && (leader === "" || leader === env.id);
	}
	get #isCoordinatorHealthy() {
		return this.#coordinator?.state === "healthy";
	}
};
// src/system/programs/ha-node/write-access-of.ts
function writeAccessOf(env, config, parts) {
	const { id, disk, observer } = env;
	const { election, port, store, peers } = parts;
	const isReadyLeader = () => election.hasLease && election.isReady;
	const access = new Link();
	const fence = new WriteFence({
		id,
		disk,
		observer,
		mayWrite: (epoch) => election.term === epoch && isReadyLeader() && peers.hasQuorum(),
		onChange: () => {
			access.part.onFenceChange();
		}
	});
	const made = new WriteAccess({
		env,
		election,
		store,
		fence,
		failover: new FailoverCoordinator({
			leaderElection: port,
			observer,
			epoch: () => election.term,
			canBecomeLeader: () => isReadyLeader() && fence.openEpoch === election.term
		}),
		mode: writeModeOf(config),
		watchdog: watchdogOf(env, config.watchdogMs, {
			election,
			fence
		}),
		hasRoom: () => peers.health.hasRoom
	});
	access.connect(made);
	return made;
}
function watchdogOf({ watchdog, timers }, timeoutMs, { election, fence }) {
	if (timeoutMs === 0 || watchdog === void 0) return void 0;
	return new LeaderWatchdog({
		watchdog,
		timers,
		timeoutMs,
		isDangerous: () => fence.openEpoch !== 0 || fence.isFenced && !fence.isVerified,
		isQuorumAcked: () => election.hasLease
	});
}
// src/system/programs/ha-node/ha-node.ts
function startHaNode(env, config, machine) {
	const node = new HaNode(env, resolveHaNodeConfig(config), machine);
	node.open();
	return {
		facts: node,
		stop: () => {
			node.stop();
		},
		control: (order) => {
			node.control(order);
		}
	};
}
var HaNode = class {
	#env;
	#config;
	#election;
	#store;
	#peers;
	#access;
	#kv;
	#transactions;
	#safeEnd;
	#isolation;
	#release;
	#promotion;
	#machine;
	#waitLog;
	#coordinator;
	#front;
	#isGone = false;
	constructor(env, config, machine) {
		requirePossible(env, config);
		const { id, transport, observer } = env;
		observer.point("database.config", describeDatabase(config));
		const node = new Link();
		const { election, port, store } = electionParts(env, config, node, machine);
		const peers = new PeerWatch({
			env,
			config,
			election,
			port,
			store
		});
		const access = writeAccessOf(env, config, {
			election,
			port,
			store,
			peers
		});
		this.#env = env;
		this.#config = config;
		this.#election = election;
		this.#store = store;
		this.#peers = peers;
		this.#access = access;
		this.#kv = new KvServer({
			transport,
			observer,
			store,
			access
		});
		this.#transactions = new Transactions({
			id,
			store,
			access
		});
		this.#safeEnd = new SafeEnd({
			env,
			store,
			fence: access.fence,
			drained: () => access.inFlight.drained(),
			flush: () => this.#flush(),
			leave: () => this.#leave()
		});
		const isolation = config.isolation === "" ? void 0 : isolationOf(env, config.isolation);
		this.#isolation = isolation;
		if (isolation !== void 0) {
			const afterMs = 10 * config.electionTimeoutMs;
			this.#release = new ReleaseRequest({
				env,
				isolation,
				election,
				peers,
				access,
				afterMs
			});
		}
		this.#promotion = new Promotion({
			env,
			config,
			election,
			access,
			isolation,
			claims: peers.claims
		});
		this.#machine = machine;
		if (env.log !== void 0) {
			const parts = {
				env,
				config,
				election,
				store,
				peers,
				access,
				promotion: this.#promotion
			};
			this.#waitLog = new WaitLog(env, () => describeWait(parts));
		}
		node.connect(this.#host());
	}
	#host() {
		const { strategies } = this.#safeEnd;
		return {
			mayCampaign: () => this.#peers.health.isHealthy && !strategies.isEnding && this.#machine?.mayLead !== false,
			isTransferTarget: (peer) => this.#peers.health.isTransferTarget(peer),
			isReachable: (peer) => this.#peers.isReachable(peer),
			isHolding: () => this.#peers.isHolding,
			mayWrite: () => this.#access.canWrite,
			onRoleChange: () => {
				this.#peers.claims.noteOwn();
				this.#access.endIfOver();
				this.#access.observe();
			},
			onLeaseChange: (isValid) => {
				this.#access.observe();
				if (isValid) this.#promotion.attempt();
				else if (this.#election.isLeader) this.#check();
			},
			onReady: () => {
				this.#promotion.attempt();
			},
			onStuck: (error) => {
				strategies.shutDown(error.message);
			}
		};
	}
	async open() {
		const { transport, timers } = this.#env;
		transport.subscribe((from, message) => {
			this.#receive(from, message);
		});
		await this.#openDisk();
		const coordinator = this.#newCoordinator();
		this.#coordinator = coordinator;
		this.#access.obey(coordinator);
		if (this.#config.guard !== void 0 && !this.#access.mode.isSticky) {
			this.#front = new GuardedFront({
				env: this.#env,
				coordinator,
				access: this.#access,
				config: this.#config.guard
			});
			this.#kv.guardBy(this.#front);
		}
		this.#peers.start();
		const poll = timers.create("poll", () => {
			poll.arm(this.#config.pollMs);
			this.#poll();
		});
		poll.arm(this.#config.pollMs);
		this.#access.observe();
	}
	#newCoordinator() {
		const { clock, observer, id } = this.#env;
		return new SplitBrainCoordinator({
			detector: this.#peers.detector,
			resolver: this.#safeEnd.strategies,
			strategy: this.#config.strategy,
			failover: this.#access.failover,
			clock,
			observer,
			nodeId: id,
			electionTimeoutMs: this.#config.electionTimeoutMs,
			initialState: this.#access.fence.isFenced ? "resolved" : "healthy",
			findStaleness: () => this.#access.staleness ?? (this.#peers.claims.isOutdated ? "dual-leader" : void 0),
			isReconciled: () => this.#election.isLeader ? this.#access.isGranted : this.#store.isReconciled,
			onEvent: (event) => {
				this.#onEdge(event);
			},
			onReintegrated: (holdDownMs) => {
				this.#election.holdDown?.(holdDownMs);
			}
		});
	}
	async #openDisk() {
		try {
			await this.#safeEnd.mayStart();
			await this.#access.fence.open();
			await this.#store.open?.();
			await this.#election.open();
		} catch (error) {
			if (!(error instanceof DiskError)) throw error;
			const { operation, path } = error.facts;
			throw new FailStopError("The disk does not let this node start.", {
				operation,
				path
			}, { cause: error });
		}
	}
	get isPrimary() {
		return this.#access.canWrite;
	}
	get epoch() {
		return this.#access.epoch;
	}
	get leader() {
		return this.#election.leader;
	}
	get voters() {
		return this.#election.voters;
	}
	get replication() {
		return this.#store.replication;
	}
	get coordinator() {
		return this.#coordinator;
	}
	commit(changes) {
		return this.#transactions.commit(changes);
	}
	recheck(peer) {
		this.#election.recheck?.(peer);
	}
	stop() {
		this.#front?.stop();
		this.#access.stop();
		this.#election.demote?.("stopped");
		this.#peers.stop();
	}
	control(order) {
		if (order.type === "clear-shutdown") this.#safeEnd.clear();
		else takeOrder(order, this.#election);
	}
	#leave() {
		return new Promise((resolve) => {
			const end = () => {
				this.#election.demote?.("shut down");
				this.#peers.stop();
				this.#isGone = true;
				resolve(this.#flush());
			};
			if (this.#election.isLeader && this.#peers.hasQuorum()) this.#election.transferTo(void 0, end);
			else end();
		});
	}
	async #flush() {
		await Promise.all([this.#store.flush(), this.#election.flush?.()]);
	}
	#receive(from, message) {
		if (this.#isGone) return;
		const { type } = message;
		switch (type) {
			case "detector.ping":
			case "detector.ack":
				this.#peers.receive(from, message);
				return;
			case "raft.append":
			case "raft.append-reply":
			case "raft.heartbeat":
			case "raft.heartbeat-reply":
				this.#election.receive?.(from, message);
				return;
			case "kv.request":
				this.#kv.receive(from, message);
				return;
			default: if (type.startsWith("raft.")) this.#election.receive?.(from, message);
			else if (type.startsWith("repl.")) this.#store.receive?.(from, message);
			else if (type.startsWith("isolation.")) this.#isolation?.receive?.(from, message);
		}
	}
	#poll() {
		if (this.#safeEnd.strategies.isEnding) return;
		if (!this.#peers.health.sample() && this.#election.isLeader) this.#giveUpLead();
		this.#peers.claims.observe();
		this.#promotion.noteRival();
		this.#access.tick();
		this.#check();
		this.#release?.tick(this.#coordinator?.state);
		this.#promotion.attempt();
		this.#store.tick?.();
		this.#access.observe();
		this.#peers.report();
		this.#waitLog?.tick();
		const { isHealthy, reason } = this.#peers.health.status;
		if (!isHealthy && reason === "disk_slow") this.#election.measureDisk?.();
	}
	#giveUpLead() {
		if (!this.#config.transferOnUnhealthy) this.#access.failover.demoteForHealth();
		else if (!this.#election.isTransferring) this.#election.transferTo(void 0, (outcome) => {
			if (outcome === "aborted" || outcome === "refused") this.#access.failover.demoteForHealth();
		});
	}
	#check() {
		if (this.#access.mode.isSticky) return;
		this.#coordinator?.checkAndResolveSplitBrain();
	}
	#onEdge(event) {
		this.#front?.noteEvent(event);
		if (event.detected) this.#env.observer.point("stale-leadership", {
			reason: event.reason,
			term: this.#election.term
		});
		if (event.state === "healthy" && !this.#election.isLeader) this.#access.fence.markReconciled();
		this.#access.observe();
	}
};
// src/system/programs/sql-node/page-history.ts
const LENGTH = 8192n;
var PageHistory = class {
	#entries = [];
	add(position, checksum) {
		this.#entries[Number(position.txid % LENGTH)] = {
			position,
			checksum
		};
	}
	clear() {
		this.#entries = [];
	}
	agreesWith({ pages }) {
		if (pages === void 0) return false;
		if (pages === null) return void 0;
		const own = this.#entries[Number(parsePosition(pages.position).txid % LENGTH)];
		return own !== void 0 && formatPosition(own.position) === pages.position ? own.checksum === pages.checksum : void 0;
	}
};
// src/system/programs/sql-node/vote.ts
function countVotes(own, others, copiesCount) {
	const counted = [own, ...others].filter(({ isBorrowed }) => !isBorrowed);
	const holdersOf = (digest) => counted.filter((one) => one.digest === digest).map(({ node }) => node);
	const isMajority = (nodes) => 2 * nodes.length > copiesCount;
	if (isMajority(holdersOf(own.digest))) return { outcome: "confirmed" };
	const opponents = others.filter(({ digest }) => digest !== own.digest);
	if (opponents.length === 0) return { outcome: "unopposed" };
	const majority = opponents.map(({ digest }) => holdersOf(digest)).find(isMajority);
	if (majority !== void 0) return {
		outcome: "outvoted",
		majority
	};
	return {
		outcome: "disputed",
		opponents: opponents.map(({ node }) => node)
	};
}
// src/system/programs/sql-node/comparison.ts
const COMPARE = "copy.compare";
const RETRY_MS_MIN = 2e3;
const RETRY_MS_MAX = 6e5;
const PAUSE_MS_MIN$1 = 1e4;
const PAUSE_FACTOR$1 = 25;
var Comparison = class {
	#options;
	#pages = new PageHistory();
	#compared = new Map();
	#onceEqual = new Set();
	#logged = new Set();
	#due;
	#result;
	#opponents = [];
	#isReading = false;
	#otherWrites = 0;
	#unverified = [];
	#retryAtMs = 0;
	#pauseEndMs = 0;
	#retryMs = RETRY_MS_MIN;
	constructor(options) {
		this.#options = options;
		const { env, copy } = options;
		env.transport.subscribe((from, { type, origin, round, position }) => {
			if (type !== COMPARE || !env.peers.includes(from) || origin !== copy.record.origin?.id) return;
			this.#due = {
				id: round,
				position: parsePosition(position),
				primary: from,
				states: new Map()
			};
			this.onPosition();
		});
	}
	get facts() {
		const { position, checksum, otherWrites } = this.#options.copy;
		const result = otherWrites === this.#otherWrites ? this.#result : void 0;
		return {
			pages: checksum === "" ? null : {
				position: formatPosition(position),
				checksum
			},
			compared: result === void 0 ? null : {
				round: result.round.id,
				digest: result.digest
			},
			isDisputed: this.#opponents.length > 0
		};
	}
	get isDisputed() {
		return this.#opponents.length > 0 || this.#members.some(([, report]) => report.isDisputed === true);
	}
	get #members() {
		const { copy, reports } = this.#options;
		return [...reports.fresh].filter(([, { origin, txid }]) => origin?.id === copy.record.origin?.id && txid !== null);
	}
	reset() {
		this.#otherWrites = this.#options.copy.otherWrites;
		this.#compared.clear();
		this.#pages.clear();
		this.#result = this.#due = void 0;
	}
	onPosition() {
		const { copy } = this.#options;
		if (copy.otherWrites !== this.#otherWrites) this.reset();
		if (!copy.isSealed) return;
		this.#pages.add(copy.position, copy.checksum);
		const due = this.#due;
		if (due !== void 0 && !this.#isReading && isSamePosition(due.position, copy.position)) this.#read(due);
	}
	tick(isPrimary) {
		this.onPosition();
		const members = this.#members;
		const majority = this.#conclude(members);
		if (majority !== void 0) this.#options.onOutvoted(majority);
		else if (isPrimary && this.#isRoundDue(members)) this.#startRound(members);
	}
	#read(round) {
		const { copy, env } = this.#options;
		const copying = copy.takeImage();
		if (copying === void 0) return;
		const startMs = env.clock.monotonic();
		const tookMs = () => env.clock.monotonic() - startMs;
		this.#isReading = true;
		copying.then((image) => image.digest().finally(() => image.remove())).then((digest) => {
			const lateAtMs = startMs + 3 * tookMs() + RETRY_MS_MIN;
			if (this.#due === round) {
				this.#result = {
					round,
					digest,
					lateAtMs
				};
				this.#due = void 0;
			}
		}).catch((error) => {
			if (this.#due !== round) return;
			this.#due = void 0;
			if (!copy.isSealed || copy.file.isTouched || this.#logged.has(env.id)) return;
			this.#logged.add(env.id);
			env.log?.("warning", "The copies cannot be compared.", { error });
		}).finally(() => {
			this.#isReading = false;
			this.#retryAtMs = env.clock.monotonic() + this.#retryMs;
			this.#pauseEndMs = env.clock.monotonic() + Math.max(PAUSE_MS_MIN$1, PAUSE_FACTOR$1 * tookMs());
		});
	}
	#conclude(members) {
		const { env, copy, copiesCount } = this.#options;
		const result = this.#result;
		if (env.peers.length === 0) copy.verify();
		if (result === void 0) return void 0;
		const answers = members.filter(([, { compared }]) => compared?.round === result.round.id);
		for (const answer of answers) this.#note(answer, result);
		if (env.peers.every((peer) => this.#compared.get(peer)?.isEqual === true)) copy.verify();
		if (answers.length === members.length) this.#retryMs = RETRY_MS_MIN;
		else if (env.clock.monotonic() < result.lateAtMs) return void 0;
		const different = answers.filter(([peer]) => this.#compared.get(peer)?.isEqual === false);
		const undecided = different.filter((member) => this.#isUndecided(member));
		for (const [peer] of undecided) this.#logDifference(peer, CHOOSE_COPY);
		if (undecided.length > 0) return void 0;
		const vote = countVotes({
			node: env.id,
			digest: result.digest,
			isBorrowed: copy.record.isBorrowed === true
		}, answers.map(ballotOf), copiesCount());
		if (vote.outcome === "disputed") this.#dispute(vote.opponents);
		else if (vote.outcome !== "unopposed" || this.#opponents.every((peer) => answers.some(([id]) => id === peer))) this.#settle();
		if (vote.outcome === "confirmed") for (const member of different) this.#logIfLasting(member, result.round);
		return vote.outcome === "outvoted" ? vote.majority : void 0;
	}
	#note([peer, report], { round, digest }) {
		const { copy, reports } = this.#options;
		const isEqual = report.compared?.digest === digest;
		this.#compared.set(peer, {
			run: reports.runOf(peer),
			state: round.states.get(peer),
			isEqual
		});
		if (!isEqual) return;
		this.#onceEqual.add(peer);
		this.#logged.delete(peer);
		const areApart = copy.record.isBorrowed !== true && report.isBorrowed !== true && copy.record.origin?.id !== "";
		if (!report.isUnverified || areApart) copy.verify();
	}
	#isUndecided([peer, report]) {
		const { isUnverified, origin } = this.#options.copy.record;
		return isUnverified === true && report.isUnverified && origin?.id === "" && !this.#onceEqual.has(peer);
	}
	#dispute(opponents) {
		const { env } = this.#options;
		const nodes = [env.id, ...opponents];
		if (this.#opponents.length === 0) env.log?.("error", describeDispute(nodes), { nodes });
		this.#opponents = opponents;
	}
	#settle() {
		if (this.#opponents.length > 0) this.#options.env.log?.("info", "A majority of the copies agrees again.");
		this.#opponents = [];
	}
	#logIfLasting([peer, report], round) {
		const isOldReplica = report.pages === void 0 && round.primary === this.#options.env.id;
		const isOldPrimary = report.isDisputed === void 0 && round.primary === peer && !report.isUnverified;
		if (isOldReplica) this.#logDifference(peer, `Upgrade ${peer}, and it takes the primary's copy.`);
		else if (isOldPrimary) this.#logDifference(peer, `Upgrade ${peer}, and it takes the copy of the majority.`);
	}
	#logDifference(peer, next) {
		const { env } = this.#options;
		if (this.#logged.has(peer)) return;
		this.#logged.add(peer);
		env.log?.("error", `The copies of ${env.id} and ${peer} differ, although they have the same position. Nothing was deleted. ${next}`, { nodes: [env.id, peer] });
	}
	#isRoundDue(members) {
		const { env, copy, reports } = this.#options;
		const isOwnUnverified = copy.record.isUnverified === true;
		const unverified = members.flatMap(([peer, report]) => isOwnUnverified || report.isUnverified ? [peer] : []);
		const areAllEqual = members.every(([, report]) => this.#pages.agreesWith(report) === true);
		const hasVoted = ([, { compared }]) => compared !== null && compared.round === this.#result?.round.id;
		const lacksVote = this.isDisputed && !members.every(hasVoted);
		if (areAllEqual || lacksVote || unverified.some((peer) => !this.#unverified.includes(peer))) this.#pauseEndMs = 0;
		this.#unverified = unverified;
		if (this.#isReading || env.clock.monotonic() < Math.max(this.#retryAtMs, this.#pauseEndMs)) return false;
		if (lacksVote) return true;
		return members.some(([peer, report]) => {
			const known = this.#compared.get(peer);
			const isCompared = known !== void 0 && known.run === reports.runOf(peer) && report.compared !== null;
			if (!isCompared && unverified.includes(peer)) return true;
			return this.#pages.agreesWith(report) === false && !(isCompared && known.state === this.#stateWith(report));
		});
	}
	#stateWith({ txid, pages }) {
		return `${this.#options.copy.checksum} ${pages?.checksum ?? txid ?? ""}`;
	}
	#startRound(members) {
		const { env, copy } = this.#options;
		const id = env.random.uint32();
		const { position } = copy;
		const origin = copy.record.origin?.id ?? "";
		for (const peer of env.peers) env.transport.send(peer, {
			type: COMPARE,
			origin,
			round: id,
			position: formatPosition(position)
		});
		this.#retryAtMs = env.clock.monotonic() + this.#retryMs;
		this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
		const states = new Map(members.map(([peer, report]) => [peer, this.#stateWith(report)]));
		this.#due = {
			id,
			position,
			primary: env.id,
			states
		};
		this.onPosition();
	}
};
function ballotOf([node, { compared, isBorrowed }]) {
	return {
		node,
		digest: compared?.digest ?? "",
		isBorrowed: isBorrowed === true
	};
}
// src/system/programs/sql-node/history-logs.ts
const CHAIN = "replication";
const DIRECTORIES = [
	"raft",
	CHAIN,
	"litefs"
];
async function setLogsAside({ disk }, directories = DIRECTORIES) {
	const kept = await disk.list("lost+found");
	let number = 1;
	while (kept.some((name) => name.startsWith(`history-${number}.`))) number++;
	for (const directory of directories) {
		const names = await disk.list(directory);
		for (const name of names) await disk.rename(`${directory}/${name}`, `lost+found/history-${number}.${directory}.${name}`);
		if (names.length > 0) await Promise.all([disk.syncDirectory("lost+found"), disk.syncDirectory(directory)]);
	}
}
async function continueChainAt(env, { position, marks, clusterId }) {
	const open = () => new TransactionLog({
		disk: env.disk,
		directory: CHAIN,
		owner: env.id
	});
	const { checkpoint, transactions, maxEpoch } = await open().load();
	const floor = transactions[0] === void 0 ? checkpoint?.position ?? START : positionBefore(transactions[0]);
	if (position.txid >= floor.txid && new Chain(floor, transactions, []).has(position) === true) return;
	if (transactions.length > 0) await setLogsAside(env, [CHAIN]);
	const log = open();
	log.replace({
		checkpoint: {
			position,
			state: null,
			marks
		},
		transactions: [],
		maxEpoch: Math.max(maxEpoch, marks.at(-1)?.epoch ?? 0),
		clusterId
	});
	await new Promise((resolve) => log.whenDurable(resolve));
}
// src/system/programs/sql-node/image-transfer.ts
const PART_BYTES = 196608;
const WINDOW = 4;
const RETRY_MS$1 = 250;
const RESEND_MS = 1e3;
const SILENCE_MS = 8e3;
const EXPIRY_MS = 3e4;
var ImageServer = class {
	#env;
	#take;
	#sending = new Map();
	#servedPeerAtMs = -Infinity;
	constructor(env, take) {
		this.#env = env;
		this.#take = take;
		env.transport.subscribe((from, message) => {
			if ([
				"copy.fetch",
				"copy.read",
				"copy.done"
			].includes(message.type)) this.#receive(from, message);
		});
	}
	get isServingPeer() {
		return this.#env.clock.monotonic() - this.#servedPeerAtMs < EXPIRY_MS;
	}
	tick() {
		const oldest = this.#env.clock.monotonic() - EXPIRY_MS;
		for (const [key, { usedAtMs }] of this.#sending) if (usedAtMs < oldest) this.#drop(key);
	}
	stop() {
		for (const key of this.#sending.keys()) this.#drop(key);
	}
	#receive(from, request) {
		const { id } = request;
		const key = `${from} ${id}`;
		const send = (answer) => this.#env.transport.send(from, answer);
		if (request.type === "copy.done") return this.#drop(key);
		const sending = this.#sending.get(key) ?? (request.type === "copy.fetch" ? this.#begin(key, id, send) : void 0);
		if (sending === void 0) return;
		sending.usedAtMs = this.#env.clock.monotonic();
		if (this.#env.peers.includes(from)) this.#servedPeerAtMs = sending.usedAtMs;
		if (request.type !== "copy.read") return send(sending.answer);
		const { at } = request;
		if (!Number.isSafeInteger(at) || at < 0) return;
		sending.image?.read(at, this.#partBytes).then((bytes) => send({
			type: "copy.part",
			id,
			at,
			bytes
		}), (error) => send({
			type: "copy.failed",
			id,
			reason: String(error)
		}));
	}
	#begin(key, id, send) {
		const taken = this.#take();
		if (taken === void 0) send({
			type: "copy.failed",
			id,
			reason: "it has no valid copy"
		});
		else if (taken === "busy") send({
			type: "copy.preparing",
			id
		});
		if (typeof taken !== "object") return void 0;
		const sending = {
			usedAtMs: 0,
			answer: {
				type: "copy.preparing",
				id
			}
		};
		this.#sending.set(key, sending);
		taken.image.then((image) => {
			if (this.#sending.get(key) !== sending) return void image.remove();
			const { size, checksum } = image;
			sending.image = image;
			sending.answer = {
				type: "copy.image",
				id,
				size,
				checksum,
				partBytes: this.#partBytes,
				facts: taken.facts
			};
			send(sending.answer);
		}, (error) => sending.answer = {
			type: "copy.failed",
			id,
			reason: String(error)
		});
		return sending;
	}
	get #partBytes() {
		return Math.min(PART_BYTES, Math.floor((this.#env.transport.messageBytesMax ?? Infinity) / 2));
	}
	#drop(key) {
		this.#sending.get(key)?.image?.remove();
		this.#sending.delete(key);
	}
};
async function fetchImage(env, from, image) {
	const download = new Download(env, from);
	try {
		const head = await download.head();
		for (let at = 0; at < head.size; at += head.partBytes) await image.append(await download.part(at, head));
		download.close();
		await image.finish(head.checksum);
		return head.facts;
	} catch (error) {
		download.close();
		await image.remove();
		throw error;
	}
}
var Download = class {
	#env;
	#from;
	#id;
	#unsubscribe;
	#parts = new Map();
	#head;
	#failure;
	#at = 0;
	#requested = 0;
	#answeredAtMs;
	#wake;
	constructor(env, from) {
		this.#env = env;
		this.#from = from;
		this.#id = env.random.uint32();
		this.#answeredAtMs = env.clock.monotonic();
		this.#unsubscribe = env.transport.subscribe((sender, message) => {
			if (sender !== from || !message.type.startsWith("copy.") || message["id"] !== this.#id) return;
			const answer = message;
			this.#answeredAtMs = env.clock.monotonic();
			if (answer.type === "copy.image") this.#head = answer;
			else if (answer.type === "copy.failed") this.#failure = answer.reason;
			else if (answer.type === "copy.part" && answer.at >= this.#at) this.#parts.set(answer.at, answer.bytes);
			if (answer.type !== "copy.preparing") this.#wake?.();
		});
	}
	async head() {
		while (this.#head === void 0) {
			this.#send({
				type: "copy.fetch",
				id: this.#id
			});
			await this.#answer(RETRY_MS$1);
		}
		return this.#head;
	}
	async part(at, { size, partBytes }) {
		this.#at = at;
		for (;;) {
			for (; this.#requested < Math.min(size, at + WINDOW * partBytes); this.#requested += partBytes) if (!this.#parts.has(this.#requested)) this.#send({
				type: "copy.read",
				id: this.#id,
				at: this.#requested
			});
			const bytes = this.#parts.get(at);
			if (this.#parts.delete(at)) return bytes;
			if (!await this.#answer(RESEND_MS)) this.#requested = at;
		}
	}
	close() {
		this.#unsubscribe();
		this.#send({
			type: "copy.done",
			id: this.#id
		});
	}
	async #answer(timeoutMs) {
		const isSilent = this.#env.clock.monotonic() - this.#answeredAtMs > SILENCE_MS;
		const isAnswered = this.#failure !== void 0 || await new Promise((resolve) => {
			const timer = this.#env.timers.create("image", () => resolve(false));
			timer.arm(timeoutMs);
			this.#wake = () => {
				timer.cancel();
				resolve(true);
			};
		});
		const failure = this.#failure ?? (isSilent && !isAnswered ? "it does not answer" : void 0);
		if (failure === void 0) return isAnswered;
		throw new FaultlineError("DATABASE_IMAGE", `The database of ${this.#from} cannot be copied: ${failure}.`);
	}
	#send(request) {
		this.#env.transport.send(this.#from, request);
	}
};
// src/system/programs/sql-node/copy-changes.ts
var CopyChanges = class {
	#options;
	constructor(options) {
		this.#options = options;
	}
	async found(offer) {
		const { env, copy } = this.#options;
		const { restore } = copy.record;
		const txid = restore === void 0 ? copy.position.txid + 1n : BigInt(restore.txid);
		const base = offer === null ? START : {
			txid,
			checksum: BigInt(`0x${offer.digest.slice(0, 16)}`)
		};
		const origin = {
			id: [env.random.uint32(), env.random.uint32()].map((word) => word.toString(16).padStart(8, "0")).join(""),
			base: formatPosition(base),
			digest: offer?.digest ?? "",
			...offer && { bytes: offer.bytes },
			content: offer?.content ?? CONTENT.nothing,
			foundedAtMs: Math.max(env.clock.wall(), restore?.atMs ?? 1),
			restoredAtMs: restore?.atMs ?? 0
		};
		await this.#begin({
			origin,
			hasLostDisk: false
		});
		if (offer !== null || restore !== void 0) env.log?.("info", `The database "${copy.file.path}" is the first state of the cluster.`);
	}
	async join({ origin, source, hasLostDisk, isCatchingUp }) {
		const { copy } = this.#options;
		if (source === void 0) return this.#begin({
			origin,
			hasLostDisk,
			isCatchingUp
		});
		const fetched = await this.fetch(source, origin);
		await this.keepFile(fetched, `the database of ${source}`);
		copy.save({ isJoining: true });
		copy.replace(fetched.image);
		const { isWritten, isUnverified } = fetched.facts;
		const isAhead = isCatchingUp || fetched.position.txid > baseOf(origin).txid;
		await this.#begin({
			origin,
			hasLostDisk,
			isCatchingUp: isAhead,
			isWritten,
			isUnverified,
			isBorrowed: isUnverified || void 0
		}, fetched);
	}
	async rebuild(origin, source) {
		const { env, copy, durability } = this.#options;
		const fetched = source === void 0 ? void 0 : await this.fetch(source, origin);
		if (!copy.isSealed || copy.record.isUnverified === true || durability === "async") await this.keepFile(fetched, source === void 0 ? "the transactions of its log" : `the database of ${source}`);
		copy.replace(fetched?.image);
		if (fetched === void 0) {
			copy.accept(START, origin.id);
			return;
		}
		if (durability === "async") await continueChainAt(env, fetched);
		this.adopt(fetched);
	}
	adopt({ facts, position }) {
		const { copy } = this.#options;
		const { isUnverified } = facts;
		copy.update({
			isUnverified,
			isBorrowed: isUnverified || void 0,
			isWritten: facts.isWritten || copy.record.isWritten === true
		});
		copy.accept(position, facts.origin);
	}
	async fetch(source, origin) {
		const { env, copy } = this.#options;
		const image = await copy.file.receive();
		const facts = await fetchImage(env, source, image);
		if (facts.origin !== origin.id) {
			await image.remove();
			throw new FaultlineError("DATABASE_IMAGE", `${source} has left the cluster.`);
		}
		return {
			image,
			facts,
			marks: facts.marks.map(([epoch, position]) => ({
				epoch,
				position: parsePosition(position)
			})),
			position: parsePosition(facts.position),
			clusterId: facts.clusterId
		};
	}
	async keepFile(fetched, successor) {
		const { env, copy } = this.#options;
		try {
			const path = copy.file.isTouched || copy.content !== CONTENT.nothing ? await copy.file.keep() : void 0;
			if (path === void 0) return;
			env.log?.("warning", `This node continues with ${successor}. Its former file is kept as "${path}".`, { path });
		} catch (error) {
			await fetched?.image.remove();
			throw error;
		}
	}
	async #begin(record, at) {
		const { env, copy, durability } = this.#options;
		const base = baseOf(record.origin);
		const start = at ?? {
			position: base,
			marks: marksOfBase(base),
			clusterId: ""
		};
		await setLogsAside(env);
		this.#options.onNewHistory();
		if (durability === "async") await continueChainAt(env, start);
		copy.accept(start.position, record.origin.id);
		copy.save({
			...record,
			durability
		});
	}
};
// src/system/programs/sql-node/file-watch.ts
const PAUSE_MS_MIN = 3e4;
const PAUSE_FACTOR = 200;
var FileWatch = class {
	#env;
	#copy;
	#onChanged;
	#nextAtMs;
	constructor(env, copy, onChanged) {
		this.#env = env;
		this.#copy = copy;
		this.#onChanged = onChanged;
		this.#nextAtMs = env.clock.monotonic() + PAUSE_MS_MIN;
	}
	tick() {
		const { clock } = this.#env;
		const copy = this.#copy;
		const startMs = clock.monotonic();
		if (!copy.isSealed || startMs < this.#nextAtMs && !copy.file.isTouched) return;
		copy.file.verify()?.catch(() => void 0).then((isIntact) => {
			const nowMs = clock.monotonic();
			this.#nextAtMs = nowMs + Math.max(PAUSE_MS_MIN, PAUSE_FACTOR * (nowMs - startMs));
			if (isIntact === false && copy.isSealed) this.#onChanged();
		});
	}
};
// src/system/programs/sql-node/founding.ts
const CHOOSE = "Nothing was changed. Choose one: stop all nodes, run `faultline restore FILE` with that copy on one node, and start them. The other nodes then keep their files under another name.";
function decideStep(situation) {
	const { id, own, peers, earlier } = situation;
	const all = [[id, own], ...peers].sort(([a], [b]) => a < b ? -1 : 1);
	const clusters = clustersOf(peers).filter((one) => !all.some(([, report]) => replaces(report, one)));
	const led = clusters.filter(({ members }) => members.some(([, { isLeader }]) => isLeader));
	const [cluster, rival] = led.length === 1 ? led : clusters;
	if (cluster !== void 0 && rival !== void 0) return wait(`a choice between the different databases of ${namesOf$1(cluster)} and of ${namesOf$1(rival)}`);
	if (cluster !== void 0) return decideJoin(situation, cluster);
	if (earlier.length === 0) return decideFounding(situation, all);
	if (own.restoredAtMs > 0 || own.stage === "joining") return wait(`the upgrade of ${earlier.join(", ")}`);
	if (own.offer?.content !== CONTENT.rows || own.offer.formerOrigin === "") return { action: "join-earlier" };
	return refuse(`The database of ${id} has rows, and ${earlier.join(", ")} run an earlier release. Upgrade them first.`);
}
function clustersOf(peers) {
	const clusters = [...new Map([...peers.values()].flatMap(({ origin }) => origin === null ? [] : [[origin.id, origin]])).values()].map((origin) => {
		const members = [...peers].filter(([, report]) => report.origin?.id === origin.id);
		return {
			origin,
			members,
			isWritten: members.some(([, { isWritten }]) => isWritten)
		};
	});
	return clusters.filter((one) => !clusters.some((other) => yieldsTo(one, other)));
}
function replaces({ restoredAtMs, offer }, { origin, isWritten }) {
	if (isRestoredOver(origin, restoredAtMs)) return true;
	return !isWritten && origin.restoredAtMs === 0 && offer !== null && offer.content > origin.content;
}
function decideJoin(situation, cluster) {
	const { id, own, silent, awaited, isGraceOver, hasVotes, peers, earlier } = situation;
	const { origin, members, isWritten } = cluster;
	const isFirstState = (own.offer?.digest ?? "") === origin.digest && origin.id !== "" && own.stage !== "joining";
	const isChosen = origin.restoredAtMs > 0 && own.restoredAtMs === 0 && (!isWritten || awaited.length > 0);
	const isFormerCopy = own.offer?.formerOrigin === origin.id && own.restoredAtMs === 0;
	const isDifferent = own.offer?.content === CONTENT.rows && !isFirstState && !isChosen && !isFormerCopy;
	const hasLeader = members.some(([, { isLeader }]) => isLeader);
	if (silent.length > 0 && !isGraceOver && (isDifferent || !hasLeader)) return wait(silent.join(", "));
	if (isDifferent) return refuse(`The database of ${id} differs from that of ${namesOf$1(cluster)}. To take theirs, move this node's file away. ${CHOOSE}`);
	const hasMajority = 2 * (members.filter(([, { isCatchingUp }]) => !isCatchingUp).length + earlier.length) > 1 + peers.size + silent.length + earlier.length;
	if (isWritten && !hasLeader && silent.length > 0 && hasVotes && !hasMajority) return wait(`${silent.join(", ")}, which may have newer data than ${namesOf$1(cluster)}`);
	const isAdded = members.some(([, report]) => report.voters?.includes(id) === false);
	if (hasVotes && hasLeader && !isAdded && !hasMajority && !isGraceOver) return wait("the end of an election");
	const source = chooseSource(members);
	if (source === void 0) return wait(`a valid copy on ${namesOf$1(cluster)}`);
	const isCatchingUp = source.txid > baseOf(origin).txid;
	return {
		action: "join",
		origin,
		hasLostDisk: !isAdded && (hasLeader || isWritten && hasMajority),
		isCatchingUp,
		...!isFirstState || (own.offer === null ? isCatchingUp : own.offer.bytes !== origin.bytes) ? { source: source.id } : {}
	};
}
function chooseSource(members) {
	return members.flatMap(([id, { txid, isLeader }]) => txid === null ? [] : [{
		id,
		isLeader,
		txid: BigInt(txid)
	}]).sort((a, b) => Number(b.isLeader) - Number(a.isLeader) || Number(b.txid - a.txid))[0];
}
function decideFounding(situation, all) {
	const { id, own, silent, awaited, isGraceOver } = situation;
	if (own.stage === "joining") return wait("a node of the cluster that it began to join");
	const reading = all.filter(([, { stage }]) => stage === "reading").map(([name]) => name);
	if (reading.length > 0) return wait(`${reading.join(", ")} to read an existing database`);
	const candidates = all.filter(([, { stage }]) => stage === "new");
	const best = Math.max(...candidates.map(([, report]) => weightOf(report)));
	const founders = candidates.filter(([, report]) => weightOf(report) === best);
	const missing = isGraceOver ? silent.filter((peer) => awaited.includes(peer) && best <= CONTENT.rows) : silent;
	if (missing.length > 0) return wait(`${missing.join(", ")}, which may have a database`);
	const digests = [...new Set(founders.map(([, { offer }]) => offer?.digest))];
	if (best >= CONTENT.rows && digests.length > 1) {
		const holders = (digest) => founders.flatMap(([name, { offer }]) => offer?.digest === digest ? [name] : []).join(" and ");
		const copies = digests.map((digest) => `one on ${holders(digest)}`).join(", ");
		const names = founders.map(([name]) => name);
		return refuse(`The nodes have different databases: ${copies}. ${CHOOSE}`, names);
	}
	const founder = founders[0]?.[0];
	return founder === id ? { action: "found" } : wait(`${founder ?? ""} to found the cluster`);
}
function weightOf({ restoredAtMs, offer }) {
	return restoredAtMs > 0 ? CONTENT.rows + 1 : offer?.content ?? CONTENT.nothing;
}
function namesOf$1({ members }) {
	return members.map(([id]) => id).sort().join(", ");
}
function wait(what) {
	return {
		action: "wait",
		reason: `This node has no data yet, and waits for ${what}.`
	};
}
function refuse(reason, awaited = []) {
	return {
		action: "refuse",
		reason,
		awaited
	};
}
// src/system/programs/sql-node/peer-reports.ts
const REPORT = "copy.report";
const FRESH_MS = 3e3;
const OFFER_MS = 3e4;
var PeerReports = class {
	#env;
	#own;
	#onSession;
	#reports = new Map();
	#earlier = new Set();
	#run;
	constructor(env, own, onSession) {
		this.#onSession = onSession;
		this.#env = env;
		this.#own = own;
		this.#run = env.random.uint32();
		env.transport.subscribe((from, message) => {
			if (!env.peers.includes(from)) return;
			if (message.type === REPORT) this.#receive(from, message);
			else if (isOfHistory(message) && message["origin"] === void 0) {
				this.#earlier.add(from);
				this.#reports.delete(from);
			}
		});
	}
	get fresh() {
		const now = this.#env.clock.monotonic();
		const fresh = [...this.#reports].filter(([, { report, atMs }]) => {
			const hasDatabase = report.stage === "reading" || report.offer !== null;
			return now - atMs <= (hasDatabase ? OFFER_MS : FRESH_MS);
		});
		return new Map(fresh.map(([id, { report }]) => [id, report]));
	}
	get earlier() {
		return [...this.#earlier];
	}
	get silent() {
		const { fresh } = this;
		return this.#env.peers.filter((peer) => !fresh.has(peer) && !this.#earlier.has(peer));
	}
	runOf(peer) {
		return this.#reports.get(peer)?.run;
	}
	send(to = this.#env.peers) {
		const message = {
			type: REPORT,
			run: this.#run,
			report: this.#own()
		};
		for (const peer of to) this.#env.transport.send(peer, message);
	}
	#receive(from, message) {
		const { run, report } = message;
		const isNew = this.runOf(from) !== run;
		const isNewSession = report.session !== null && report.session !== this.#reports.get(from)?.report.session;
		this.#earlier.delete(from);
		this.#reports.set(from, {
			report,
			run,
			atMs: this.#env.clock.monotonic()
		});
		if (isNew) this.send([from]);
		if (isNewSession) this.#onSession(from);
	}
};
function isOfHistory({ type }) {
	return /^(?:raft|repl|detector|lease)\./.test(type);
}
// src/system/programs/sql-node/session.ts
var Session = class Session {
	id;
	facts;
	running;
	#ends = new Set();
	#isOver = false;
	constructor(options) {
		const { env, config, machine } = options;
		this.id = env.random.uint32();
		const { facts, ...running } = startHaNode({
			...env,
			timers: this.#timers(env.timers),
			transport: this.#transport(options),
			disk: scopeDisk(env.disk, () => this.#isOver)
		}, config, machine);
		this.facts = facts;
		this.running = running;
	}
	static checkConfig(env, config) {
		const disk = scopeDisk(env.disk, () => true);
		new Session({
			env: {
				...env,
				disk,
				observer: silentObserver
			},
			config,
			origin: EARLIER_RELEASE
		}).#abandon();
	}
	commit(changes) {
		return new Promise((resolve, reject) => {
			const end = () => {
				reject(new FaultlineError("WRITE_UNCONFIRMED", "this node has stopped, or its copy is being replaced; the write may still take effect."));
			};
			this.#ends.add(end);
			this.facts.commit(changes).then(resolve, reject).finally(() => this.#ends.delete(end));
		});
	}
	end() {
		this.running.stop?.();
		this.#abandon();
	}
	#abandon() {
		this.#isOver = true;
		for (const end of this.#ends) end();
		this.#ends.clear();
	}
	#timers(timers) {
		return { create: (name, callback) => timers.create(name, () => {
			if (!this.#isOver) callback();
		}) };
	}
	#transport({ env: { transport, peers }, origin, checksOrigin }) {
		const untagged = admitsEarlierRelease(origin) ? origin.id : void 0;
		return {
			send: (to, message) => {
				if (this.#isOver) return;
				if (!isOfHistory(message)) transport.send(to, message);
				else if (untagged !== void 0 || checksOrigin?.(to) === true) transport.send(to, {
					...message,
					origin: origin.id
				});
			},
			subscribe: (handler) => {
				const unsubscribe = transport.subscribe((from, message) => {
					const isForeign = peers.includes(from) && isOfHistory(message) && (message["origin"] ?? untagged) !== origin.id;
					if (!this.#isOver && !isForeign) handler(from, message);
				});
				this.#ends.add(unsubscribe);
				return unsubscribe;
			}
		};
	}
};
function scopeDisk(disk, isOver) {
	const never = () => new Promise(() => void 0);
	const scope = (call) => (...values) => {
		const work = disk[call];
		return isOver() ? never() : work.apply(disk, values).finally(() => isOver() ? never() : void 0);
	};
	return {
		read: scope("read"),
		write: scope("write"),
		append: scope("append"),
		truncate: scope("truncate"),
		rename: scope("rename"),
		remove: scope("remove"),
		list: scope("list"),
		sync: scope("sync"),
		syncDirectory: scope("syncDirectory")
	};
}
// src/system/programs/sql-node/session-machine.ts
var SessionMachine = class {
	isDurable = true;
	images = this;
	base;
	hasLostDisk;
	#options;
	#fetched;
	#isOver = false;
	constructor(options) {
		this.#options = options;
		this.base = baseOf(options.origin);
		this.hasLostDisk = options.copy.record.hasLostDisk;
	}
	get position() {
		return this.#options.copy.position;
	}
	get mayLead() {
		return this.#options.copy.record.isCatchingUp !== true;
	}
	get isLogHeld() {
		return this.#options.isServingPeer();
	}
	refusal(changes) {
		return this.#options.copy.machine.refusal(changes);
	}
	apply(transaction) {
		if (this.#isOver) return null;
		const result = this.#options.copy.apply(transaction);
		this.#options.onApplied();
		return result;
	}
	snapshot() {
		return this.#options.hasEarlierPeer() ? this.#options.copy.machine.snapshot() : null;
	}
	restore(snapshot, position) {
		const { copy, changes } = this.#options;
		if (this.#isOver) return;
		if (isImage(snapshot)) {
			const fetched = this.#fetched;
			this.#fetched = void 0;
			copy.replace(fetched.image);
			changes.adopt(fetched);
		} else copy.restore(snapshot, position);
		this.#options.onReplaced();
	}
	async fetch(from) {
		const { copy, changes, origin } = this.#options;
		this.#discard();
		try {
			const fetched = await changes.fetch(from, origin);
			if (copy.record.isUnverified === true && !this.#isOver) await changes.keepFile(fetched, `the database of ${from}`);
			this.#fetched = fetched;
			if (!this.#isOver) return {
				position: fetched.position,
				marks: fetched.marks,
				state: IMAGE
			};
			this.#discard();
		} catch (error) {
			if (!this.#isOver) this.#options.onFetchFailed(error);
		}
	}
	onBehind(txid) {
		this.#options.onBehind(txid);
	}
	end() {
		this.#isOver = true;
		this.#discard();
	}
	#discard() {
		this.#fetched?.image.remove();
		this.#fetched = void 0;
	}
};
// src/system/programs/sql-node/copy-keeper.ts
const TICK_MS = 50;
const SLOW_TICKS = 6;
const START_MS = 1e3;
const LINGER_MS = 1e3;
const RETRY_MS = 1e3;
const REPAIRS_PER_HOUR = 5;
const HOUR_MS = 36e5;
const STOPS_SERVING = "This node stops serving it until it has another node's copy.";
var CopyKeeper = class {
	#options;
	#env;
	#copy;
	#config;
	#reports;
	#changes;
	#server;
	#comparison;
	#watch;
	#waitLog;
	#timer;
	#logged = new Set();
	#running;
	#offer = null;
	#neededTxid;
	#doubt;
	#repairsAtMs = [];
	#waitsFor;
	#isWorking = false;
	#isOver = false;
	#isRefused = false;
	#waitedMs = 0;
	#notBeforeMs = 0;
	#ticks = 0;
	constructor(options) {
		const { env, copy } = options;
		this.#options = options;
		this.#env = env;
		this.#copy = copy;
		this.#config = resolveHaNodeConfig(options.config());
		this.#reports = new PeerReports(env, () => this.#report(), (peer) => this.session?.facts.recheck?.(peer));
		const disk = scopeDisk(env.disk, () => this.#isOver);
		this.#changes = new CopyChanges({
			...options,
			env: {
				...env,
				disk
			},
			durability: this.#config.durability
		});
		this.#server = new ImageServer(env, () => this.takeImage());
		this.#comparison = new Comparison({
			env,
			copy,
			reports: this.#reports,
			copiesCount: () => this.#countCopies(),
			onOutvoted: (majority) => this.#onOutvoted(majority)
		});
		this.#watch = new FileWatch(env, copy, () => this.#onFileChanged());
		this.#waitLog = new WaitLog(env, () => this.#waitsFor);
		this.#timer = env.timers.create("copy", () => this.#tick());
		this.#timer.arm(0);
		this.#open();
	}
	get session() {
		return this.#running?.session;
	}
	get origin() {
		return this.#copy.record.origin;
	}
	get isWorking() {
		if (this.#running !== void 0) return this.isAwaitingTakeover;
		return this.#isWorking || [...this.#reports.fresh.values()].some(({ stage }) => stage === "reading");
	}
	get isAwaitingTakeover() {
		const { isWritten, origin } = this.#copy.record;
		if (isWritten === true || origin?.content === CONTENT.rows) return false;
		return [...this.#reports.fresh.values()].some(({ stage, offer }) => stage === "reading" || offer?.content === CONTENT.rows);
	}
	get isDisputed() {
		return this.#comparison.isDisputed;
	}
	get isReadable() {
		const { record, found, isSealed } = this.#copy;
		if (this.#isRefused || record.isJoining === true) return false;
		if (record.origin !== void 0) return isSealed && this.#copy.position.txid >= baseOf(record.origin).txid;
		return this.#env.peers.length === 0 || found.content !== CONTENT.rows && !this.isWorking;
	}
	takeImage(path) {
		const { position, record } = this.#copy;
		if (this.#isOver) return void 0;
		if (record.origin === void 0 || !this.isReadable) return this.isWorking ? "busy" : void 0;
		const chain = this.session?.facts.coordinator && this.session.facts.replication;
		if (this.#config.durability === "async" && chain?.database.hasOnChain(position) !== true) return "busy";
		const all = chain?.database.marks ?? [];
		const epoch = all.find((mark) => mark.position.txid >= position.txid)?.epoch ?? 0;
		const marks = new EpochMarks(all).upTo(position, epoch).list();
		const image = this.#copy.takeImage(path);
		if (image === void 0) return "busy";
		return {
			image,
			facts: {
				origin: record.origin.id,
				position: formatPosition(position),
				marks: marks.map((mark) => [mark.epoch, formatPosition(mark.position)]),
				clusterId: chain?.clusterId ?? "",
				isWritten: record.isWritten === true,
				isUnverified: this.#copy.record.isUnverified === true
			}
		};
	}
	stop() {
		this.#isOver = true;
		this.#timer.cancel();
		this.#endSession();
		this.#server.stop();
		this.#copy.close();
	}
	#open() {
		const copy = this.#copy;
		const { record, verdict, found, file } = copy;
		const { durability } = this.#config;
		this.#logNotes();
		if (verdict === "suspect") this.#doubt = { kind: "suspect" };
		if (copy.refusal !== void 0) this.#refuse(copy.refusal);
		else if (record.origin === void 0 || verdict === void 0) {
			if (found.content !== CONTENT.nothing && record.isJoining !== true) this.#readOffer();
		} else if (verdict === "edited" || verdict === "foreign") this.#refuse(`The database "${file.path}" is not as this node left it. ${describeVerdict(verdict)}`);
		else if ((record.durability ?? durability) !== durability) this.#refuse(`The logs were written with another durability than "${durability}". To change it, ${RESTORE}`);
		else if (verdict === "outdated" || verdict === "suspect") {
			if (found.content !== CONTENT.nothing) this.#env.log?.("warning", `The database "${file.path}" is not as this node left it. ${describeVerdict(verdict)}`);
		} else this.#acceptFile(record.origin, verdict === "unsealed");
	}
	#acceptFile(origin, isInDoubt) {
		const copy = this.#copy;
		copy.file.claim();
		this.#doubt = void 0;
		if (isInDoubt) copy.update({
			origin,
			isUnverified: true,
			isWritten: true
		});
		copy.accept(copy.position, origin.id);
	}
	#readOffer() {
		const { file, found } = this.#copy;
		this.#offer = void 0;
		this.#isWorking = true;
		Promise.all([file.digest(), file.hashBytes()]).then(([digest, bytes]) => {
			this.#offer = {
				digest,
				bytes,
				content: found.content,
				formerOrigin: found.stored?.origin ?? null
			};
			this.#isWorking = false;
		}, (error) => this.#refuse(`The database "${file.path}" cannot be taken over. ${String(error)}`));
	}
	#tick() {
		this.#timer.arm(TICK_MS);
		this.#waitedMs += TICK_MS;
		const isSlow = this.#ticks++ % SLOW_TICKS === 0;
		if (!this.#isOver && !this.#isWorking && this.#env.clock.monotonic() >= this.#notBeforeMs) {
			const { origin } = this;
			if (origin === void 0) this.#seekHistory();
			else this.#keepMember(origin);
		}
		if (isSlow || this.#running === void 0 && !this.#isWorking) this.#reports.send();
		if (!isSlow || this.#isOver) return;
		this.#server.tick();
		this.#waitLog.tick();
		this.#logNotes();
		if (this.#running === void 0) return;
		this.#copy.tick();
		this.#watch.tick();
		this.#comparison.tick(this.#running.session.facts.isPrimary);
	}
	#seekHistory() {
		const { id } = this.#env;
		const { fresh: peers, silent, earlier } = this.#reports;
		const { awaited = [] } = this.#copy.record;
		const isGraceOver = this.#isGraceOver;
		const hasVotes = this.#config.election === "raft";
		const step = decideStep({
			id,
			own: this.#report(),
			peers,
			silent,
			earlier,
			awaited,
			isGraceOver,
			hasVotes
		});
		if (step.action === "wait") this.#waitsFor = step.reason;
		else if (step.action === "join") this.#work(step.source, () => this.#changes.join(step));
		else if (step.action === "refuse") {
			if (step.awaited.length > 0) this.#copy.update({ awaited: step.awaited });
			this.#refuse(step.reason, LINGER_MS);
		} else if (step.action === "found") this.#work(void 0, () => this.#changes.found(this.#offer ?? null));
		else this.#acceptFile(EARLIER_RELEASE, true);
	}
	#keepMember(origin) {
		const copy = this.#copy;
		const peers = [...this.#reports.fresh];
		if (this.#leaveForRival(origin, peers)) return;
		if (!admitsEarlierRelease(origin)) for (const peer of this.#reports.earlier) this.#logOnce(`${peer} runs an earlier release, which cannot follow a takeover or a restore. Upgrade it.`);
		if (this.#running !== void 0) {
			const { facts } = this.#running.session;
			const isInStep = facts.isPrimary || facts.leader !== "" && facts.replication?.lagMs === 0;
			if (facts.coordinator !== void 0 && copy.record.hasLostDisk !== void 0) copy.update({ hasLostDisk: void 0 });
			if (isInStep && copy.record.isCatchingUp === true) copy.update({ isCatchingUp: false });
			return;
		}
		const restored = peers.find(([, { restoredAtMs }]) => isRestoredOver(origin, restoredAtMs));
		const isEarly = this.#reports.silent.length > 0 && this.#waitedMs < START_MS;
		const newest = chooseSource(peers.filter(([, report]) => report.origin?.id === origin.id))?.txid ?? 0n;
		const { election, primary } = this.#config;
		if (election === "static" && primary === this.#env.id && newest > copy.position.txid) this.#neededTxid = newest;
		if (restored !== void 0) this.#waitsFor = `This node waits for the restore on ${restored[0]}.`;
		else if (!this.isReadable || this.#neededTxid !== void 0) this.#seekFile(origin, peers);
		else if (!isEarly) this.#startSession(origin);
	}
	#leaveForRival(origin, peers) {
		const copy = this.#copy;
		for (const [peer, { origin: other, isWritten: isOtherWritten }] of peers) {
			if (other === null || other.id === origin.id) continue;
			const own = {
				origin,
				isWritten: copy.record.isWritten === true || copy.content > Math.max(origin.content, CONTENT.tables) || peers.some(([, report]) => report.origin?.id === origin.id && report.isWritten)
			};
			const rival = {
				origin: other,
				isWritten: isOtherWritten
			};
			if (yieldsTo(own, rival)) {
				this.#endSession();
				this.#neededTxid = this.#doubt = void 0;
				this.#offer = null;
				copy.save({ isJoining: true });
				const why = isRestoredOver(origin, other.restoredAtMs) ? "was restored" : "has the cluster's database";
				this.#env.log?.("info", `${peer} ${why}, and this node follows it.`);
				return true;
			}
			if (!yieldsTo(rival, own)) this.#logOnce(`The data of this node and of ${peer} belong to different clusters. Nothing was changed. To join the cluster of ${peer}, empty this node's database folder and data folder. To choose a copy for all nodes, ${RESTORE}`);
		}
		return false;
	}
	#seekFile(origin, peers) {
		const copy = this.#copy;
		const { silent, earlier } = this.#reports;
		const needed = this.#neededTxid ?? baseOf(origin).txid;
		const doubt = this.#doubt;
		const source = chooseReplacement(peers.filter(([, one]) => one.origin?.id === origin.id && BigInt(one.txid ?? -1) >= needed), doubt);
		const canReplay = needed === 0n && (origin.id !== "" || copy.content === CONTENT.nothing || earlier.length > 0);
		this.#waitsFor = `The log of this node cannot continue its database, and it waits for the copy of another node.`;
		if (source !== void 0) this.#work(source.id, () => this.#changes.rebuild(origin, source.id));
		else if (silent.length > 0 && !this.#isGraceOver) return;
		else if (doubt?.kind === "outvoted") this.#waitsFor = `This node waits for the copy of ${doubt.majority.join(" or ")}.`;
		else if (doubt?.kind === "suspect") this.#acceptFile(origin, true);
		else if (canReplay && doubt === void 0) this.#work(void 0, () => this.#changes.rebuild(origin, void 0));
		else if (silent.length === 0 && this.#isGraceOver) {
			const fault = doubt === void 0 ? "does not fit the log of this node" : "was changed by another program";
			this.#refuse(`The database "${copy.file.path}" ${fault}, and no other node has a newer copy. Put the right file back, or ${RESTORE}`, LINGER_MS);
		}
	}
	#onOutvoted(majority) {
		const nowMs = this.#env.clock.monotonic();
		const difference = `The database "${this.#copy.file.path}" differs from the copy of ${majority.join(" and ")} at the same position`;
		this.#repairsAtMs = this.#repairsAtMs.filter((atMs) => nowMs - atMs < HOUR_MS);
		if (this.#repairsAtMs.length >= REPAIRS_PER_HOUR) {
			this.#logOnce(`${difference} again, and the next repair waits for up to an hour. ${DIVERGENCE_CAUSES}`);
			return;
		}
		this.#repairsAtMs.push(nowMs);
		this.#distrust({
			kind: "outvoted",
			majority
		}, `${difference}. ${STOPS_SERVING} ${DIVERGENCE_CAUSES}`);
	}
	#onFileChanged() {
		const change = `The database "${this.#copy.file.path}" was changed by another program, or by a fault of the disk.`;
		this.#distrust({ kind: "changed" }, `${change} ${STOPS_SERVING}`);
	}
	#countCopies() {
		const { id, peers } = this.#env;
		const { witnesses = [] } = this.#config.group;
		return [id, ...peers].filter((node) => !witnesses.includes(node)).length;
	}
	#distrust(doubt, message) {
		if (this.#isOver || this.#running === void 0) return;
		this.#env.log?.("error", message, { path: this.#copy.file.path });
		this.#endSession();
		this.#copy.distrust();
		this.#comparison.reset();
		this.#doubt = doubt;
	}
	#work(source, step) {
		this.#isWorking = true;
		this.#waitsFor = source && `This node is receiving the database of ${source}.`;
		const work = async () => {
			this.#copy.file.claim();
			await step();
		};
		work().then(() => {
			this.#isWorking = false;
			this.#neededTxid = this.#doubt = void 0;
			this.#offer = null;
			this.#comparison.reset();
			const { origin } = this;
			if (origin !== void 0 && !this.#isOver) this.#startSession(origin);
		}, (error) => {
			this.#isWorking = false;
			this.#notBeforeMs = this.#env.clock.monotonic() + RETRY_MS;
			if (this.#isOver) return;
			if (error instanceof FailStopError) this.#options.onRefused(error);
			else this.#logFailure(error);
		});
	}
	#startSession(origin) {
		const machine = new SessionMachine({
			copy: this.#copy,
			changes: this.#changes,
			origin,
			hasEarlierPeer: () => this.#reports.earlier.length > 0,
			isServingPeer: () => this.#server.isServingPeer,
			onApplied: () => this.#comparison.onPosition(),
			onReplaced: () => this.#comparison.reset(),
			onFetchFailed: (error) => this.#logFailure(error),
			onBehind: (txid) => {
				this.#neededTxid = txid;
				this.#endSession();
			}
		});
		const config = this.#options.config();
		const lease = config.election === "lease" && !admitsEarlierRelease(origin) ? { leaseKey: `${origin.id}:{${this.#config.leaseKey}}` } : {};
		const checksOrigin = (peer) => this.#reports.runOf(peer) !== void 0;
		const session = new Session({
			env: this.#env,
			config: {
				...config,
				...lease
			},
			origin,
			machine,
			checksOrigin
		});
		this.#running = {
			session,
			machine
		};
		this.#waitsFor = void 0;
		this.#reports.send();
	}
	#endSession() {
		this.#running?.machine.end();
		this.#running?.session.end();
		this.#running = void 0;
		this.#waitedMs = 0;
	}
	#refuse(reason, afterMs = 0) {
		if (this.#isOver) return;
		this.#isOver = this.#isRefused = true;
		this.#endSession();
		const error = new CopyRefusedError(reason, this.#copy.file.path);
		if (afterMs === 0) this.#options.onRefused(error);
		else this.#env.timers.create("refusal", () => this.#options.onRefused(error)).arm(afterMs);
	}
	#logFailure(error) {
		const reason = (error instanceof Error ? error.message : String(error)).replaceAll(/image-\d+/g, "image");
		this.#logOnce(`This node could not put its database in place, and tries again. ${reason}`);
	}
	#logNotes() {
		for (const note of this.#copy.file.takeNotes()) this.#env.log?.("warning", note);
	}
	#logOnce(message) {
		if (!this.#logged.has(message)) this.#env.log?.("error", message);
		this.#logged.add(message);
	}
	get #isGraceOver() {
		const graceMs = Math.max(2e3, 3 * this.#config.electionTimeoutMs);
		return this.#env.peers.length === 0 || this.#waitedMs >= graceMs;
	}
	#report() {
		const { record, position } = this.#copy;
		const isMember = record.origin !== void 0;
		const isLeader = this.session?.facts.leader === this.#env.id;
		const newStage = this.#offer === void 0 ? "reading" : "new";
		return {
			stage: isMember ? "member" : record.isJoining === true ? "joining" : newStage,
			offer: isMember ? null : this.#offer ?? null,
			restoredAtMs: record.restore?.atMs ?? 0,
			origin: record.origin ?? null,
			isWritten: record.isWritten === true,
			isUnverified: record.isUnverified === true,
			isBorrowed: record.isBorrowed === true,
			isCatchingUp: record.isCatchingUp === true,
			isLeader,
			voters: (isLeader ? this.session.facts.voters : void 0) ?? null,
			session: this.session?.id ?? null,
			txid: isMember && this.isReadable ? String(position.txid) : null,
			...this.#comparison.facts
		};
	}
};
function chooseReplacement(members, doubt) {
	const eligible = doubt?.kind === "outvoted" ? members.filter(([id]) => doubt.majority.includes(id)) : members;
	const verified = chooseSource(eligible.filter(([, { isUnverified }]) => !isUnverified));
	return doubt?.kind === "suspect" ? verified : verified ?? chooseSource(eligible);
}
// src/system/programs/sql-node/node-record.ts
const NAME$1 = "history";
const VERSION = 1;
function readRecord(folder) {
	const text = folder.read(NAME$1);
	if (text === void 0) return folder.size("files/raft/log") + folder.size("files/replication/log") > 0 ? {
		origin: EARLIER_RELEASE,
		isWritten: true,
		isUnverified: true
	} : {};
	const { version, ...record } = parseObject(text);
	if (version === VERSION) return record;
	throw new FailStopError(`The file "${NAME$1}" in the data folder is damaged, or a later release wrote it. Empty the data folder, and this node joins the others again.`);
}
function writeRecord(folder, record) {
	folder.write(NAME$1, `${JSON.stringify({
		version: VERSION,
		...record
	})}\n`);
}
function parseObject(text) {
	try {
		return { ...JSON.parse(text) };
	} catch {
		return {};
	}
}
// src/system/programs/sql-node/local-copy.ts
const CHECKPOINT_PAGES = 1e3;
var LocalCopy = class {
	file;
	found;
	verdict;
	refusal;
	#engine;
	#folder;
	#record;
	#machine;
	#seal;
	#isSealed = false;
	#otherWrites = 0;
	#isChanged = false;
	#isClosed = false;
	constructor(options) {
		const { engine, file, folder } = options;
		this.#engine = engine;
		this.file = file;
		this.#folder = folder;
		this.#record = readRecord(folder);
		const seal = readSeal(folder);
		this.#seal = typeof seal === "object" ? seal : void 0;
		this.refusal = file.examine({
			seal: this.#seal,
			onCheckpoint: () => this.#sealLog()
		});
		this.found = {
			checksums: [],
			content: CONTENT.nothing,
			stored: void 0
		};
		if (this.refusal !== void 0) return;
		this.found = {
			checksums: [],
			content: this.content,
			stored: file.read(() => readStoredPosition(engine))
		};
		if (this.#isOfferedAnew) this.#record = {};
		const { origin } = this.#record;
		if (origin !== void 0) this.found = {
			...this.found,
			checksums: file.scan()
		};
		else if (this.found.content === CONTENT.nothing) this.#machine = new SqliteStateMachine(engine);
		this.verdict = origin && checkSeal(this.found, seal, origin.id);
		const isAhead = typeof seal === "object" && this.position.txid > seal.position.txid;
		if (origin !== void 0 && isAhead && this.#record.isWritten !== true) this.update({ isWritten: true });
	}
	get record() {
		return this.#record;
	}
	get isSealed() {
		return this.#isSealed;
	}
	get position() {
		return this.#machine?.position ?? this.found.stored?.position ?? START;
	}
	get content() {
		return this.file.read(() => readContent(this.#engine));
	}
	get otherWrites() {
		return this.#otherWrites;
	}
	get checksum() {
		return this.#isSealed ? this.#seal?.checksum ?? "" : "";
	}
	get machine() {
		return this.#machine ??= new SqliteStateMachine(this.#engine);
	}
	save(record) {
		this.#requireOpen();
		writeRecord(this.#folder, record);
		this.#record = record;
	}
	update(change) {
		this.save({
			...this.#record,
			...change
		});
	}
	accept(position, origin) {
		this.#requireOpen();
		const stored = readStoredPosition(this.#engine);
		const { machine } = this;
		if (stored?.origin !== origin || !isSamePosition(stored.position, position)) {
			this.#folder.remove(SEAL);
			this.#seal = void 0;
			machine.begin(position, origin);
		}
		this.#seal = this.#createSeal();
		this.#isSealed = true;
		const text = formatSeal(this.#seal);
		if (this.#folder.read("seal") !== text) this.#folder.write(SEAL, text);
	}
	replace(image) {
		this.#requireOpen();
		this.#markReplacing();
		this.#isSealed = false;
		this.file.replace(image);
		this.#machine = new SqliteStateMachine(this.#engine);
	}
	apply(transaction) {
		this.#noteOtherWrites();
		const result = this.machine.apply(transaction);
		const { rows = 0 } = result;
		if (rows > 0 && this.#record.isWritten !== true) this.update({ isWritten: true });
		this.#renewSeal();
		if (this.file.loggedPages >= CHECKPOINT_PAGES) this.file.checkpoint();
		return result;
	}
	restore(snapshot, position) {
		this.#markReplacing();
		this.machine.restore(snapshot, position);
		this.update({
			isWritten: true,
			isUnverified: true
		});
		this.#renewSeal();
	}
	tick() {
		if (!this.#isSealed) return;
		this.#noteOtherWrites();
		if (!this.#isChanged) this.file.checkpoint();
		this.#isChanged = false;
	}
	takeImage(path) {
		this.#requireOpen();
		this.#noteOtherWrites();
		return this.file.copy(path);
	}
	verify() {
		if (this.#record.isUnverified === true) this.update({
			isUnverified: false,
			isBorrowed: void 0
		});
	}
	distrust() {
		this.update({ isUnverified: true });
		this.#isSealed = false;
	}
	#noteOtherWrites() {
		if (this.file.checksum() === this.#seal?.checksum) return;
		this.#otherWrites++;
		if (this.#record.isUnverified !== true) this.update({ isUnverified: true });
		this.#renewSeal();
	}
	close() {
		if (this.#isSealed && !this.#isClosed) {
			this.#noteOtherWrites();
			this.file.release();
			this.#noteOtherWrites();
		}
		this.#isClosed = true;
	}
	get #isOfferedAnew() {
		const { origin, isWritten } = this.#record;
		if (origin === void 0 || isWritten === true || origin.content === CONTENT.rows) return false;
		const { content, stored } = this.found;
		return origin.restoredAtMs === 0 && content === CONTENT.rows && ![origin.id, ""].includes(stored?.origin ?? "none");
	}
	#requireOpen() {
		assert(!this.#isClosed, "a stopped node changes neither its history nor its file");
	}
	#markReplacing() {
		this.#folder.write(SEAL, REPLACING);
		this.#seal = void 0;
	}
	#createSeal() {
		return {
			position: this.position,
			checksum: this.file.checksum(),
			log: this.file.logSeal
		};
	}
	#renewSeal() {
		this.#isChanged = true;
		this.#seal = this.#createSeal();
		this.#folder.overwrite(SEAL, formatSeal(this.#seal));
	}
	#sealLog() {
		if (this.#seal === void 0 || this.#isClosed) return;
		this.#seal = {
			...this.#seal,
			log: this.file.logSeal
		};
		this.#folder.overwrite(SEAL, formatSeal(this.#seal));
		if (this.#seal.log === void 0) this.#folder.sync(SEAL);
	}
};
function readContent(engine) {
	const objects = engine.all("SELECT name, type = 'table' AND rootpage > 0 AS isTable FROM sqlite_master WHERE name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name <> ?", [POSITION_TABLE]);
	const own = engine.all("SELECT name FROM pragma_table_list WHERE type = 'shadow' AND (name GLOB '*_config' OR name GLOB '*_data')");
	if (objects.some(({ name, isTable }) => isTable === 1 && !own.some((one) => one["name"] === name) && engine.all(`SELECT 1 FROM ${quote(String(name))} LIMIT 1`).length > 0)) return CONTENT.rows;
	return objects.length > 0 ? CONTENT.tables : CONTENT.nothing;
}
// src/system/programs/sql-node/sql-node.ts
const ENVELOPE_BYTES = 65536;
const BACKUP_RETRY_MS = 50;
var SqlNode = class {
	id;
	guard;
	#env;
	#engine;
	#copy;
	#lastCoordinator;
	constructor(options) {
		const { env, engine, config } = options;
		const { id, clock, timers, observer } = env;
		this.id = id;
		this.#env = env;
		this.#engine = engine;
		this.#copy = "copy" in options ? options.copy : fixedCopy(options.facts);
		const primary = {
			isPrimary: () => this.isPrimary,
			primaryHostname: () => this.#otherPrimary()
		};
		this.guard = new SplitBrainGuard({
			clock,
			timers,
			observer,
			primary,
			nodeId: id,
			...config.guard,
			coordinator: () => this.#coordinator()
		});
	}
	get isPrimary() {
		return this.#facts?.isPrimary === true && !this.#copy.isAwaitingTakeover;
	}
	get epoch() {
		return this.#facts?.epoch ?? 0;
	}
	get lagMs() {
		return this.#facts?.replication?.lagMs ?? Infinity;
	}
	primary() {
		return this.#facts?.leader === "" ? void 0 : this.#facts?.leader;
	}
	position() {
		const replication = this.#facts?.replication;
		return replication === void 0 ? void 0 : markShown(replication.database);
	}
	standing(mark) {
		const replication = this.#facts?.replication;
		if (replication === void 0) return "behind";
		return mark.txid <= this.origin.txid ? "reached" : standingOn(replication.database, mark);
	}
	get origin() {
		const { origin } = this.#copy;
		return {
			id: origin?.id ?? "",
			txid: origin === void 0 ? 0n : baseOf(origin).txid
		};
	}
	get isLoading() {
		return this.#copy.isWorking;
	}
	read(sql, parameters = []) {
		const engine = this.#engine;
		if (!this.#copy.isReadable) throw this.#noCopy();
		const query = () => {
			engine.exec("PRAGMA query_only = ON");
			try {
				return engine.all(sql, parameters);
			} finally {
				engine.exec("PRAGMA query_only = OFF");
			}
		};
		return this.#copy instanceof CopyKeeper && engine.file !== void 0 ? engine.file.read(query) : query();
	}
	async write(statements) {
		const { session } = this.#copy;
		if (session === void 0 || this.#copy.isAwaitingTakeover) throw new NotPrimaryError(void 0, { nodeId: this.id });
		if (this.#copy.isDisputed === true) throw new DatabaseError("ECOPIESDIFFER", "The copies of the database differ, and no majority of them agrees. Writes are refused; the node's log says what to do.", { nodeId: this.id });
		const changes = sqlChanges(statements);
		const bytes = Buffer.byteLength(JSON.stringify(changes));
		if (bytes > this.#writeBytesMax) throw new WriteTooLargeError(bytes, this.#writeBytesMax);
		const { position, result } = await session.commit(changes);
		const { ok, rows = 0, error = "it failed" } = result;
		if (!ok) throw new SqlError(statements.map(({ sql }) => sql).join("; "), error);
		return {
			rows,
			mark: formatMark({
				txid: position.txid,
				epoch: session.facts.epoch
			})
		};
	}
	async backup(path) {
		for (;;) {
			const taken = this.#copy.takeImage(path);
			if (taken === void 0) throw this.#noCopy();
			if (taken !== "busy") {
				const image = await taken.image;
				await image.publish();
				return {
					path,
					bytes: image.size,
					position: taken.facts.position
				};
			}
			await new Promise((resolve) => this.#env.timers.create("backup", resolve).arm(BACKUP_RETRY_MS));
		}
	}
	get #facts() {
		return this.#copy.session?.facts;
	}
	get #writeBytesMax() {
		const { messageBytesMax = Infinity } = this.#env.transport;
		return messageBytesMax - Math.min(ENVELOPE_BYTES, Math.ceil(messageBytesMax / 2));
	}
	#noCopy() {
		return new DatabaseError("ENOCOPY", "This node has no copy of the cluster's database; try again later.", { nodeId: this.id });
	}
	#otherPrimary() {
		const leader = this.primary();
		return leader === this.id ? void 0 : leader;
	}
	#coordinator() {
		const current = () => {
			this.#lastCoordinator = this.#facts?.coordinator ?? this.#lastCoordinator;
			if (this.#lastCoordinator !== void 0) return this.#lastCoordinator;
			throw new FaultlineError("NODE_STARTING", "this node has not read its disk yet.");
		};
		current();
		return {
			get state() {
				return current().state;
			},
			checkAndResolveSplitBrain: () => current().checkAndResolveSplitBrain()
		};
	}
};
function fixedCopy(facts) {
	return {
		session: {
			facts,
			commit: (changes) => facts.commit(changes)
		},
		origin: void 0,
		isReadable: true,
		isWorking: false,
		isAwaitingTakeover: false,
		takeImage: () => void 0
	};
}
function hostedSqlNode(engine, host) {
	return {
		name: "sql-node",
		ambient: "refuse",
		start(env, config) {
			const { guard, ...own } = config;
			const { copy, ...running } = startCopy({
				env,
				engine,
				host,
				config: own
			});
			const node = new SqlNode({
				env,
				engine,
				copy,
				config: { ...guard && { guard } }
			});
			node.guard.start();
			host.onStart(node);
			return {
				...running,
				stop: () => {
					node.guard.stop();
					running.stop?.();
				}
			};
		}
	};
}
function startCopy(options) {
	const { env, engine, host } = options;
	const config = () => ({
		...options.config,
		...host.voters && { voters: host.voters() }
	});
	const { file } = engine;
	const { dataFolder: folder } = env;
	if (file === void 0 || folder === void 0) {
		if (readStoredPosition(engine) === void 0 && readContent(engine) === CONTENT.rows) throw new FailStopError("The database has rows, and cannot be taken over with this engine. Open it with openWasmSqlite, openNodeSqlite or betterSqliteEngine.");
		const { facts, ...running } = startHaNode(env, config(), new SqliteStateMachine(engine));
		return {
			...running,
			copy: fixedCopy(facts)
		};
	}
	Session.checkConfig(env, config());
	const keeper = new CopyKeeper({
		env,
		config,
		copy: new LocalCopy({
			engine,
			file,
			folder
		}),
		onNewHistory: () => host.onNewHistory?.(),
		onRefused: (error) => {
			if (host.onRefused === void 0) throw error;
			host.onRefused(error);
		}
	});
	return {
		copy: keeper,
		stop: () => keeper.stop(),
		control: (order) => keeper.session?.running.control?.(order)
	};
}
// src/system/database-node/cluster-node.ts
var ClusterNode = class {
	http;
	#parts;
	#closed;
	constructor(parts) {
		this.#parts = parts;
		this.http = {
			nodeId: parts.node.id,
			onReplica: "forward",
			primaryUrl: (name) => parts.urlOf(name) ?? `http://${name}`
		};
	}
	get appPort() {
		return this.#parts.appPort;
	}
	get id() {
		return this.#parts.node.id;
	}
	get guard() {
		return this.#parts.node.guard;
	}
	get isPrimary() {
		return this.#parts.node.isPrimary;
	}
	get epoch() {
		return this.#parts.node.epoch;
	}
	get lagMs() {
		return this.#parts.node.lagMs;
	}
	primary() {
		const name = this.#parts.node.primary();
		return name === void 0 || name === this.id || this.#parts.urlOf(name) !== void 0 ? name : void 0;
	}
	position() {
		return this.#parts.node.position();
	}
	standing(mark) {
		return this.#parts.node.standing(mark);
	}
	read(sql, parameters = []) {
		return this.#parts.node.read(sql, parameters);
	}
	write(sql, parameters = []) {
		return this.#parts.node.write(typeof sql === "string" ? [{
			sql,
			parameters
		}] : sql);
	}
	backup(path) {
		return this.#parts.node.backup(path);
	}
	close() {
		this.#closed ??= this.#parts.close();
		return this.#closed;
	}
};
// src/system/database-node/log-lines.ts
function logLines(id, write) {
	return (level, message, facts = {}) => {
		write(`${level} ${id}: ${message}${facts["error"] instanceof Error ? ` ${facts["error"].message}` : ""}\n`);
	};
}
function withStrangerLog(observer, log) {
	let isTold = false;
	return {
		state: (key, value, fields) => observer.state(key, value, fields),
		point: (name, fields) => {
			if (name === "repl.refused" && !isTold) {
				isTold = true;
				log("error", `The data of this node and of the primary ${String(fields?.["by"])} belong to different clusters. To join that cluster, empty MOUNT_PATH and DATA_PATH, and restart this node.`);
			}
			observer.point(name, fields);
		},
		invoke: (call) => observer.invoke(call),
		complete: (operation, outcome, value) => observer.complete(operation, outcome, value)
	};
}
// src/components/settings/host-name.ts
function hostText(text) {
	const name = text.trim();
	return (name.indexOf(":") === name.lastIndexOf(":") ? name.replace(/:\d*$/, "") : name).replace(/\.$/, "");
}
function isSameHost(a, b) {
	return hostText(a).toLowerCase() === hostText(b).toLowerCase();
}
function mayBeSameHost(a, b) {
	const [first = "", second = ""] = [a, b].map((one) => hostText(one).toLowerCase().split(".")[0]);
	return first !== "" && first === second;
}
// src/components/settings/as-typed.ts
const SWITCHES = {
	true: true,
	yes: true,
	on: true,
	"1": true,
	false: false,
	no: false,
	off: false,
	"0": false
};
const UNITS = [
	[/(\d)(?:minutes?|mins?)/g, "$1m"],
	[/(\d)(?:seconds?|secs?)/g, "$1s"],
	[/(\d)(?:hours?|hrs?)/g, "$1h"]
];
const trimmed = (value) => typeof value === "string" ? value.trim() : value;
const word = (value) => typeof value === "string" ? value.trim().toLowerCase() : value;
const toggle = (value) => SWITCHES[String(word(value))] ?? value;
const count = (value) => /^\s*\d+\s*$/.test(String(value)) ? Number(value) : value;
const directory$1 = (value) => typeof value === "string" ? value.trim().replace(/(?<=[^/])\/+$/, "") : value;
const address$1 = (value) => {
	if (typeof value !== "string" && typeof value !== "number") return value;
	const text = String(value).trim().replace(/^http:\/\/(.*?)\/?$/i, "$1");
	return /^\d+$/.test(text) ? `:${text}` : text.replace(/\.?:0*(\d+)$/, ":$1");
};
const member$1 = (value) => {
	const { name, rest } = /^\s*(?<name>[^=\s]+)\s*=(?<rest>.*)$/s.exec(String(value))?.groups ?? {};
	return name === void 0 ? address$1(value) : `${name.toLowerCase()}=${String(address$1(rest))}`;
};
const addresses = (value) => {
	const list = typeof value === "string" ? value.replace(/\s*=\s*/g, "=").split(/[\s,;]+/) : value instanceof Set ? [...value] : value;
	if (!Array.isArray(list)) return value;
	const told = list.map(member$1).filter((one) => one !== "");
	return told.length === 0 && (list.length > 0 || typeof value === "string") ? void 0 : told;
};
const duration$1 = (value) => {
	if (typeof value !== "string") return value;
	return UNITS.reduce((one, [from, to]) => one.replace(from, to), value.toLowerCase().replace(/\s+/g, "")).replace(/(\d+)d(?:ays?)?/g, (_, days) => `${String(Number(days) * 24)}h`);
};
const READERS = {
	MOUNT_PATH: directory$1,
	DATA_PATH: directory$1,
	DATABASE_NAME: trimmed,
	LEADER_ELECTION: word,
	PRIMARY_HOSTNAME: (value) => typeof value === "string" ? hostText(value) : value,
	PROXY_ADDR: address$1,
	ENABLED: toggle,
	RETENTION: duration$1,
	NODE_ID: (value) => typeof value === "string" ? hostText(value) : value,
	RAFT_SELF_ADDR: member$1,
	RAFT_PEERS: addresses,
	PROXY: (value) => read$2(value, {
		ADDR: address$1,
		TARGET: address$1,
		DB: trimmed
	}),
	DETECT_SPLIT_BRAIN: toggle,
	SPLIT_BRAIN_CHECK_INTERVAL: count,
	MARKER_SEMANTICS: word,
	DURABILITY: word
};
function asTyped(dict) {
	return read$2(dict instanceof Map ? Object.fromEntries(dict) : dict, READERS);
}
function read$2(given, readers) {
	if (typeof given !== "object" || given === null || Array.isArray(given)) return given;
	const settings = new Map(Object.entries(given));
	for (const [key, reader] of Object.entries(readers)) {
		if (!(key in given)) continue;
		const value = given[key];
		settings.set(key, value === null ? void 0 : reader(value));
	}
	return Object.fromEntries(settings);
}
// src/components/settings/near-name.ts
const TOLERANCE = 1 / 3;
function nearName(given, known) {
	const letters = lettersOf(given);
	const same = known.find((name) => lettersOf(name) === letters);
	if (same !== void 0 || letters.length < 3) return same;
	const [nearest] = known.map((name) => ({
		name,
		distance: distanceOf(letters, lettersOf(name))
	})).filter(({ name, distance }) => distance <= Math.max(letters.length, lettersOf(name).length) * TOLERANCE).sort((a, b) => a.distance - b.distance);
	return nearest?.name ?? known.find((name) => lettersOf(name).startsWith(letters));
}
function lettersOf(name) {
	return name.replace(/[^A-Za-z0-9]/g, "").toUpperCase();
}
function distanceOf(a, b) {
	let before = [];
	let row = Array.from({ length: b.length + 1 }, (_, i) => i);
	for (let i = 1; i <= a.length; i++) {
		const next = [i];
		for (let j = 1; j <= b.length; j++) {
			const change = row[j - 1] + (a[i - 1] === b[j - 1] ? 0 : 1);
			const swap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? before[j - 2] + 1 : Infinity;
			next.push(Math.min(change, swap, row[j] + 1, next[j - 1] + 1));
		}
		before = row;
		row = next;
	}
	return row[b.length];
}
// src/components/settings/settings-schema.ts
const TEXT = { error: "Expected text." };
const SWITCH = { error: "Expected true or false." };
const COUNT = { error: "Expected an integer from 1." };
const NODE_NAME = /^[a-z][a-z0-9-]{0,31}$/;
const ADDRESS = /^(?:(?<name>[^=]*)=)?(?<host>[\p{L}\p{N}._-]*|\[[0-9a-fA-F:.]+\]):(?<port>\d{1,5})$/u;
function address(options) {
	return z.string(TEXT).refine((text) => {
		const { name, host = "", port = "" } = ADDRESS.exec(text)?.groups ?? {};
		if (name !== void 0 && (options.mayHaveName !== true || !NODE_NAME.test(name))) return false;
		return port !== "" && Number(port) >= 1 && Number(port) <= 65535 && (host !== "" || !options.needsHost);
	}, { error: options.needsHost ? "Expected \"host:port\", such as \"node-0:4321\" or \"[::1]:4321\"." : "Expected \":port\" or \"host:port\", such as \":8080\"." });
}
const member = address({
	needsHost: true,
	mayHaveName: true
});
const directory = z.string(TEXT).refine((path) => path.startsWith("/") && !path.includes("\0") && !path.split("/").includes(".."), { error: "Expected an absolute path without \"..\", such as \"/litefs\"." });
const fileName = z.string(TEXT).regex(/^(?!\.{1,2}$)[^/\0]+$/, { error: "Expected the name of a file, without a directory, such as \"db.sqlite3\"." });
const DURATION = { error: "Expected a duration such as \"1h\" or \"30m\"." };
const duration = z.string(DURATION).refine((text) => parseDuration(text) !== void 0, DURATION);
const settingsSchema = z.strictObject({
	MOUNT_PATH: directory.optional(),
	DATA_PATH: directory.optional(),
	DATABASE_NAME: fileName.optional(),
	LEADER_ELECTION: z.enum(["static", "raft"], { error: "Expected \"static\" or \"raft\"." }).optional(),
	PRIMARY_HOSTNAME: z.string(TEXT).trim().min(1, { error: "Expected a name, such as \"node-0\"." }).optional(),
	PROXY_ADDR: address({ needsHost: false }).optional(),
	ENABLED: z.boolean(SWITCH).optional(),
	RETENTION: duration.optional(),
	NODE_ID: z.string(TEXT).trim().min(1, { error: "Expected a name, such as \"node-0\"." }).optional(),
	RAFT_SELF_ADDR: member.optional(),
	RAFT_PEERS: z.array(member, { error: "Expected a list of \"host:port\"." }).optional(),
	PROXY: z.strictObject({
		ADDR: address({ needsHost: false }).optional(),
		TARGET: address({ needsHost: true }).default("localhost:8000"),
		DB: fileName.optional()
	}).optional(),
	DETECT_SPLIT_BRAIN: z.boolean(SWITCH).optional(),
	SPLIT_BRAIN_CHECK_INTERVAL: z.int(COUNT).min(1, COUNT).optional(),
	MARKER_SEMANTICS: z.enum(["seed", "litefs"], { error: "Expected \"seed\" or \"litefs\"." }).optional(),
	DURABILITY: z.enum(["async", "quorum"], { error: "Expected \"async\" or \"quorum\"." }).optional(),
	raft_adapter: z.unknown().optional(),
	RAFT_ADAPTER: z.unknown().optional()
});
const SETTINGS_DEFAULTS = {
	MOUNT_PATH: "/litefs",
	DATA_PATH: "/var/lib/litefs",
	DATABASE_NAME: "db.sqlite3",
	LEADER_ELECTION: "static",
	PROXY_ADDR: ":8080",
	ENABLED: true,
	RETENTION: "1h"
};
// src/components/settings/raft-settings.ts
function raftSettings({ RAFT_SELF_ADDR, RAFT_PEERS, NODE_ID }) {
	if (RAFT_PEERS === void 0) return void 0;
	const told = RAFT_PEERS.map(memberOf);
	const self = RAFT_SELF_ADDR === void 0 ? selfAmong(told, NODE_ID) : memberOf(RAFT_SELF_ADDR);
	if (self === void 0) return void 0;
	const all = [self, ...told];
	const members = [...new Set(all.map(({ address }) => address))].sort();
	const names = namesOf(all);
	return {
		selfAddress: self.address,
		peers: members.filter((member) => member !== self.address),
		members,
		quorumSize: Math.floor(members.length / 2) + 1,
		...Object.keys(names).length === 0 ? {} : { names }
	};
}
function memberNames({ members, names = {} }) {
	const ways = [
		(host) => /^[\d.]+$|:/.test(host) ? host : host.split(".")[0],
		(host) => host,
		(host, port) => `${host}-${port}`
	];
	for (const way of ways) {
		const named = members.map((address) => {
			const [, host = "", port = ""] = /^(.*):(\d+)$/.exec(address) ?? [];
			const text = way(host.replace(/^\[|\]$/g, ""), port).replace(/[^a-z0-9-]+/g, "-");
			return [names[address] ?? (/^[a-z]/.test(text) ? text : `n${text.replace(/^-*/, "-")}`), address];
		});
		if (named.every(([name]) => NODE_NAME.test(name)) && new Set(named.map(([name]) => name)).size === members.length) return Object.fromEntries(named);
	}
	throw refusal$3("RAFT_PEERS", `Node names cannot be derived from these addresses. Add names, such as "${members.map((address, i) => `n${String(i + 1)}=${address}`).join(", ")}".`);
}
function memberNamed(name, members) {
	const names = Object.keys(members);
	const isIt = [
		(member) => member === name.toLowerCase(),
		(member) => isSameHost(members[member], name),
		(member) => mayBeSameHost(members[member], name)
	];
	for (const test of isIt) {
		const found = names.filter(test);
		if (found.length > 0) return found.length === 1 ? found[0] : void 0;
	}
}
function memberOf(text) {
	const [address = "", name] = text.toLowerCase().split("=").reverse();
	return name === void 0 ? { address } : {
		address,
		name
	};
}
function selfAmong(told, id) {
	if (id === void 0) return void 0;
	const names = memberNames({
		selfAddress: "",
		peers: [],
		members: [...new Set(told.map(({ address }) => address))].sort(),
		quorumSize: 0,
		names: namesOf(told)
	});
	const name = memberNamed(id, names);
	if (name !== void 0) return { address: names[name] };
	throw refusal$3("RAFT_SELF_ADDR", `It is missing, and RAFT_PEERS does not contain this node's name "${id}"; it contains ${Object.keys(names).join(", ")}.`);
}
function namesOf(members) {
	const names = {};
	for (const { address, name } of members) {
		if (name === void 0) continue;
		const before = names[address];
		if (before !== void 0 && before !== name) throw refusal$3("RAFT_PEERS", `${address} has two names, "${before}" and "${name}".`);
		names[address] = name;
	}
	return names;
}
function refusal$3(key, text) {
	return new LiteFSConfigError("LITEFS_SETTINGS", `LiteFS settings are wrong: ${key}: ${text}`, { keys: [key] });
}
// src/components/settings/litefs-settings.ts
function getLiteFSSettings(dict, options = {}) {
	const typed = asTyped(dict);
	const parsed = settingsSchema.safeParse(typed);
	if (!parsed.success) throw explain(parsed.error.issues, typed);
	const given = parsed.data;
	const settings = {
		...SETTINGS_DEFAULTS,
		...withoutUndefined(given)
	};
	const cluster = raftSettings(given);
	const missing = missingKeys(given, cluster, {
		...settings,
		isStrict: options.strict === true
	});
	if (missing.length > 0) throw new LiteFSConfigError("LITEFS_MISSING", `Missing required LiteFS settings: ${missing.join(", ")}.`, { missing });
	const { PRIMARY_HOSTNAME, PROXY, NODE_ID, DURABILITY } = settings;
	const adapter = adapterOf(given);
	return {
		isEnabled: settings.ENABLED,
		mountPath: settings.MOUNT_PATH,
		dataPath: settings.DATA_PATH,
		databaseName: settings.DATABASE_NAME,
		leaderElection: settings.LEADER_ELECTION,
		...PRIMARY_HOSTNAME === void 0 ? {} : { primaryHostname: PRIMARY_HOSTNAME },
		...cluster === void 0 ? {} : { cluster },
		...cluster === void 0 || settings.LEADER_ELECTION !== "raft" ? {} : { raft: cluster },
		...NODE_ID === void 0 ? {} : { nodeId: NODE_ID },
		proxyAddress: given.PROXY_ADDR ?? PROXY?.ADDR ?? settings.PROXY_ADDR,
		retention: settings.RETENTION,
		retentionMs: parseDuration(settings.RETENTION),
		...PROXY === void 0 ? {} : { proxy: proxyOf(PROXY, settings) },
		detectSplitBrain: settings.DETECT_SPLIT_BRAIN ?? false,
		splitBrainCheckInterval: settings.SPLIT_BRAIN_CHECK_INTERVAL ?? 100,
		markerSemantics: settings.MARKER_SEMANTICS ?? "seed",
		...DURABILITY === void 0 ? {} : { durability: DURABILITY },
		...adapter === void 0 ? {} : { raftAdapter: adapter }
	};
}
function proxyOf({ ADDR, TARGET, DB }, settings) {
	return {
		address: ADDR ?? settings.PROXY_ADDR,
		target: TARGET,
		database: DB ?? settings.DATABASE_NAME
	};
}
function missingKeys(given, cluster, settings) {
	const always = settings.isStrict ? Object.keys(SETTINGS_DEFAULTS) : [];
	const forElection = {
		static: ["PRIMARY_HOSTNAME"],
		raft: cluster === void 0 ? ["RAFT_SELF_ADDR", "RAFT_PEERS"] : []
	};
	return (settings.ENABLED ? [...always, ...forElection[settings.LEADER_ELECTION]] : always).filter((key) => given[key] === void 0);
}
function adapterOf({ raft_adapter: lower, RAFT_ADAPTER: upper }) {
	if (lower !== void 0 && upper !== void 0 && lower !== upper) throw new LiteFSConfigError("LITEFS_SETTINGS", "raft_adapter and RAFT_ADAPTER are the same setting, and differ.", { keys: ["raft_adapter", "RAFT_ADAPTER"] });
	return (upper ?? lower) === null ? void 0 : upper ?? lower;
}
function explain(issues, given) {
	const told = issues.map((issue) => {
		const at = issue.path.join(".");
		const got = valueAt(given, issue.path);
		const message = issue.code === "unrecognized_keys" ? unknownKeys(issue.keys, issue.path) : issue.message;
		const text = got === void 0 ? message : `${message.replace(/\.$/, "")}; got ${got}.`;
		return at === "" ? text : `${at}: ${text}`;
	});
	const keys = issues.flatMap((issue) => issue.code === "unrecognized_keys" ? issue.keys : [issue.path.join(".")]);
	const facts = {
		keys,
		problems: told
	};
	if (keys.includes("MOUNT_PATH")) return new LiteFSConfigError("LITEFS_MOUNT_PATH", `LiteFS mount path validation failed: ${told.join(" ")}`, facts);
	return new LiteFSConfigError("LITEFS_SETTINGS", `LiteFS settings are wrong: ${told.join(" ")}`, facts);
}
function valueAt(given, path) {
	let value = given;
	for (const key of path) value = value?.[key];
	if (value !== null && typeof value === "object") return void 0;
	if (typeof value !== "string") return String(value);
	const code = (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
	return JSON.stringify(value).replace(/\p{Cf}/gu, code);
}
function unknownKeys(keys, path) {
	if (keys.includes("LITEFS")) return "Expected the value of \"LITEFS\", not what has it.";
	const known = path.length === 0 ? Object.keys(settingsSchema.shape) : [
		"ADDR",
		"TARGET",
		"DB"
	];
	return keys.map((key) => {
		const near = nearName(key, known);
		return `Unknown key "${key}".${near === void 0 ? "" : ` Did you mean "${near}"?`}`;
	}).join(" ");
}
function withoutUndefined(value) {
	return Object.fromEntries(Object.entries(value).filter(([, one]) => one !== void 0));
}
// src/components/settings/from-environment.ts
const ENVIRONMENT_PREFIX = "LITEFS_";
const OF_PROXY = {
	PROXY_TARGET: "TARGET",
	PROXY_DB: "DB"
};
const NO_TEXT = [
	"PROXY",
	"raft_adapter",
	"RAFT_ADAPTER"
];
const OF_OTHERS = /^(SERVICE_(HOST|PORT(_\w+)?)|PORT(_\d+_\w+)?|CLOUD_TOKEN)$/;
function settingsFromEnvironment(environment) {
	const keys = [...Object.keys(settingsSchema.shape).filter((key) => !NO_TEXT.includes(key)), ...Object.keys(OF_PROXY)];
	const settings = {};
	const proxy = {};
	const unknown = [];
	for (const [name, value] of Object.entries(environment)) {
		if (!name.startsWith("LITEFS_") || value === void 0 || value.trim() === "") continue;
		const key = name.slice(7);
		const ofProxy = OF_PROXY[key];
		if (ofProxy !== void 0) proxy[ofProxy] = value;
		else if (keys.includes(key)) settings[key] = value;
		else if (!OF_OTHERS.test(key)) unknown.push(name);
	}
	if (unknown.length > 0) throw refusal$2(unknown, keys);
	return Object.keys(proxy).length === 0 ? settings : {
		...settings,
		PROXY: proxy
	};
}
function refusal$2(names, keys) {
	return new LiteFSConfigError("LITEFS_SETTINGS", `LiteFS settings are wrong: ${names.map((name) => {
		const near = nearName(name.slice(7), keys);
		return `Unknown environment variable "${name}".${near === void 0 ? "" : ` Did you mean "${ENVIRONMENT_PREFIX}${near}"?`}`;
	}).join(" ")}`, { keys: names });
}
// src/system/database-node/read-settings.ts
async function readSettings(sources) {
	const given = await Promise.all((isList(sources) ? sources : [sources]).map(read$1));
	const settings = {};
	for (const one of given) for (const [key, value] of Object.entries(one)) {
		const before = settings[key];
		settings[key] = isDictionary(before) && isDictionary(value) ? {
			...before,
			...value
		} : value;
	}
	return settings;
}
async function read$1(source) {
	if (typeof source === "string") return readSettingsFile(source);
	if (!isDictionary(source)) throw refusal$1("Expected settings by key, environment variables, or a file's path.");
	return isEnvironment(source) ? settingsFromEnvironment(source) : source;
}
async function readSettingsFile(path) {
	let text;
	try {
		text = await readFile(path, "utf8");
	} catch (error) {
		throw refusal$1(`The file "${path}" cannot be read: ${error.message}.`, error);
	}
	const { parse } = await import("yaml");
	let value;
	try {
		value = parse(text, { prettyErrors: true });
	} catch (error) {
		throw refusal$1(`The file "${path}" is not YAML or JSON: ${error.message}`, error);
	}
	if (isDictionary(value)) return value;
	throw refusal$1(`The file "${path}" has no settings; expected lines such as "LEADER_ELECTION: raft".`);
}
function isEnvironment(source) {
	return source === process.env || Object.keys(source).some((name) => name.startsWith("LITEFS_"));
}
function isDictionary(value) {
	return typeof value === "object" && value !== null && !Array.isArray(value);
}
function isList(value) {
	return Array.isArray(value);
}
function refusal$1(text, cause) {
	return new LiteFSConfigError("LITEFS_SETTINGS", text, {}, { cause });
}
// src/system/database-node/node-plan.ts
const TIMES = {
	electionTimeoutMs: 1e3,
	heartbeatMs: 100
};
const ALONE = "127.0.0.1:0";
async function readPlan(sources) {
	const given = await readSettings(sources);
	const named = [given["NODE_ID"], given["RAFT_SELF_ADDR"]].some((value) => (value ?? "") !== "");
	const machine = hostname();
	const known = getLiteFSSettings(!named && (given["RAFT_PEERS"] ?? "") !== "" ? {
		...given,
		NODE_ID: machine
	} : given);
	return {
		known,
		plan: planNode(known, given, machine)
	};
}
function planNode(settings, given, hostname) {
	const { cluster, primaryHostname = "", retentionMs, leaderElection: election, durability = "async" } = settings;
	const config = {
		...TIMES,
		durability,
		retentionMs
	};
	if (!settings.isEnabled) return alone("standalone", {
		...config,
		durability: "async"
	});
	refuseIdle(settings, given);
	if (cluster === void 0) {
		const name = settings.nodeId ?? hostname;
		if (isThisNode(primaryHostname, name)) return alone(nameOfHost(primaryHostname), config);
		throw refusal("RAFT_PEERS", `${`PRIMARY_HOSTNAME is "${primaryHostname}", and this node is "${name}"`}: a replica needs RAFT_SELF_ADDR and RAFT_PEERS to reach its primary.`);
	}
	const peers = memberNames(cluster);
	const known = Object.keys(peers).join(", ");
	const id = Object.keys(peers).find((name) => peers[name] === cluster.selfAddress);
	if (settings.nodeId !== void 0 && memberNamed(settings.nodeId, peers) !== id) {
		const right = `"${settings.nodeId}=${cluster.selfAddress}"`;
		throw refusal("NODE_ID", `"${settings.nodeId}" is not "${id}", the name of RAFT_SELF_ADDR. To name it, write ${right}.`);
	}
	const place = {
		id,
		listen: cluster.selfAddress,
		peers
	};
	if (election === "raft") return {
		...place,
		config: {
			...config,
			election
		}
	};
	const primary = memberNamed(primaryHostname, peers);
	if (primary === void 0) throw refusal("PRIMARY_HOSTNAME", `"${primaryHostname}" is not one of ${known}.`);
	return {
		...place,
		config: {
			...config,
			election,
			primary
		}
	};
}
function alone(id, config) {
	return {
		id,
		listen: ALONE,
		peers: {},
		config: {
			...config,
			election: "static",
			primary: id
		}
	};
}
function nameOfHost(host) {
	const address = `${host.toLowerCase()}:1`;
	const names = memberNames({
		selfAddress: address,
		peers: [],
		members: [address],
		quorumSize: 1
	});
	return Object.keys(names)[0];
}
function isThisNode(primary, name) {
	return [name, "localhost"].some((one) => isSameHost(primary, one) || mayBeSameHost(primary, one));
}
function refuseIdle(settings, given) {
	const { leaderElection, durability, databaseName, proxy, detectSplitBrain, raftAdapter } = settings;
	const isGiven = (key) => (given[key] ?? void 0) !== void 0;
	if (raftAdapter !== void 0) throw refusal("RAFT_ADAPTER", "startNode has its own election. To use another one, see docs/database/guard.md.");
	if (leaderElection === "raft" && isGiven("PRIMARY_HOSTNAME")) throw refusal("PRIMARY_HOSTNAME", `It has no effect with LEADER_ELECTION "raft": the primary is elected.`);
	if (leaderElection === "static" && durability === "quorum") throw refusal("DURABILITY", `"quorum" needs LEADER_ELECTION "raft".`);
	if (durability === "quorum" && isGiven("RETENTION")) throw refusal("RETENTION", `It has no effect with DURABILITY "quorum": the log keeps every transaction.`);
	if (!detectSplitBrain && isGiven("SPLIT_BRAIN_CHECK_INTERVAL")) throw refusal("SPLIT_BRAIN_CHECK_INTERVAL", "It has no effect unless DETECT_SPLIT_BRAIN is true.");
	if (proxy !== void 0 && proxy.database !== databaseName) throw refusal("PROXY.DB", `It is "${proxy.database}", and the database is DATABASE_NAME "${databaseName}".`);
}
function refusal(key, text) {
	return new LiteFSConfigError("LITEFS_SETTINGS", `LiteFS settings are wrong: ${key}: ${text}`, { keys: [key] });
}
const NAME = "founders";
function foundersOf(dataPath, members) {
	const path = join(dataPath, NAME);
	const known = readNames(path);
	if (known !== void 0) return known;
	mkdirSync(dataPath, { recursive: true });
	writeFileSync(`${path}.next`, `${members.join("\n")}\n`, { flush: true });
	renameSync(`${path}.next`, path);
	return members;
}
function forgetFounders(dataPath) {
	rmSync(join(dataPath, NAME), { force: true });
}
function readNames(path) {
	let text;
	try {
		text = readFileSync(path, "utf8");
	} catch (error) {
		if (error.code === "ENOENT") return void 0;
		throw error;
	}
	if (/^(?:[a-z][a-z0-9-]*\n)+$/.test(text)) return text.trim().split("\n");
	throw new FailStopError(`"${path}" is damaged; expected names of nodes.`, { path });
}
const PERIOD_MS$2 = 1e3;
var FrontAddresses = class {
	#env;
	#peers;
	#own;
	#told = new Map();
	constructor(env, options) {
		this.#env = env;
		this.#peers = options.peers;
		this.#own = options.own;
		env.transport.subscribe((from, message) => {
			if (message.type === "front.address") this.#receive(from, message);
		});
		const timer = env.timers.create("front address", () => {
			timer.arm(PERIOD_MS$2);
			for (const peer of env.peers) this.#tell(peer, !this.#told.has(peer));
		});
		timer.arm(0);
	}
	urlOf(name) {
		const told = this.#told.get(name);
		return told === void 0 ? void 0 : `http://${told}`;
	}
	#tell(peer, isNew) {
		const message = {
			type: "front.address",
			address: this.#own,
			isNew
		};
		this.#env.transport.send(peer, message);
	}
	#receive(from, { address, isNew }) {
		const host = (this.#peers[from] ?? "").replace(/:\d+$/, "");
		this.#told.set(from, address.startsWith(":") ? `${host}${address}` : address);
		if (isNew) this.#tell(from, false);
	}
};
function toldAddress(address) {
	return address.replace(/^(?:0\.0\.0\.0|\[::\])(?=:)/, "");
}
// src/system/database-node/primary-file.ts
var PrimaryFile = class {
	#mountPath;
	#log;
	constructor({ mountPath, semantics, timers, log, node }) {
		this.#mountPath = mountPath;
		this.#log = log;
		const keep = (name, look) => {
			onChange({
				timers,
				name,
				periodMs: 100,
				look,
				told: (text) => this.#write(name, text)
			});
		};
		keep(".primary", () => semantics === "seed" ? ownText(node) : primaryText(node));
		keep(".lag", () => semantics === "seed" ? "" : lagText(node));
	}
	remove() {
		for (const name of [".primary", ".lag"]) this.#write(name, "");
	}
	#write(name, text) {
		const path = join(this.#mountPath, name);
		try {
			if (text === "") rmSync(path, { force: true });
			else {
				writeFileSync(`${path}.next`, text);
				renameSync(`${path}.next`, path);
			}
		} catch (error) {
			this.#log("warning", `"${path}" cannot be kept.`, { error });
		}
	}
};
function ownText({ id: node, isPrimary, epoch }) {
	return isPrimary ? JSON.stringify({
		node,
		epoch
	}) : "";
}
function primaryText(node) {
	const primary = node.primary() ?? node.id;
	return node.isPrimary || primary === node.id ? "" : `${primary}\n`;
}
function lagText(node) {
	const lagMs = node.isPrimary ? 0 : Math.max(1, Math.min(node.lagMs, 2147483647));
	return `+${String(Math.round(lagMs)).padStart(9, "0")}\n`;
}
function onChange(options) {
	const { timers, name, periodMs } = options;
	let known;
	const lookNow = () => {
		const value = options.look();
		if (known !== void 0 && known.value === value) return;
		known = { value };
		options.told(value);
	};
	const timer = timers.create(name, () => {
		timer.arm(periodMs);
		lookNow();
	});
	timer.arm(0);
	return lookNow;
}
// src/system/database-node/schema-keeper.ts
const PERIOD_MS$1 = 50;
var SchemaKeeper = class {
	#node;
	#statements;
	#log;
	#leadership = "";
	#isRunning = false;
	#error;
	constructor(options) {
		this.#node = options.node;
		this.#statements = options.statements;
		this.#log = options.log;
		if (this.#statements.length === 0) return;
		const timer = options.timers.create("schema", () => {
			timer.arm(PERIOD_MS$1);
			if (this.#node.isPrimary && this.#present !== this.#leadership && !this.#isRunning) this.#run(this.#present);
		});
		timer.arm(0);
	}
	get isReady() {
		if (this.#error !== void 0) throw this.#error;
		if (this.#statements.length === 0) return true;
		const node = this.#node;
		return node.isPrimary ? this.#leadership === this.#present : (node.position()?.txid ?? 0n) > node.origin.txid;
	}
	get #present() {
		return `${this.#node.origin.id} ${this.#node.epoch}`;
	}
	async #run(leadership) {
		this.#isRunning = true;
		try {
			await this.#node.write(this.#statements.map((sql) => ({ sql })));
			this.#leadership = leadership;
		} catch (error) {
			if (error instanceof DatabaseError || error.code === "WRITE_UNCONFIRMED") return;
			this.#leadership = leadership;
			this.#error = error;
			this.#log("error", "A statement of the schema failed.", { error });
		} finally {
			this.#isRunning = false;
		}
	}
};
// src/system/database-node/start-node.ts
const WAIT_MS = 1e4;
async function startNode(settings, options = {}) {
	const { known, plan } = await readPlan(settings);
	const ends = [];
	const close = async () => {
		for (const end of ends.splice(0).reverse()) await end();
	};
	try {
		return await start({
			settings: known,
			plan,
			options,
			ends,
			close
		});
	} catch (error) {
		await close();
		throw error;
	}
}
async function start({ settings, plan, options, ends, close }) {
	const { id, peers, listen } = plan;
	const log = options.log ?? logLines(id, (line) => process.stderr.write(line));
	const { mountPath, markerSemantics: semantics, detectSplitBrain, splitBrainCheckInterval } = settings;
	makeMount(mountPath);
	const database = join(mountPath, settings.databaseName);
	const files = new SqliteFiles(database);
	ends.push(() => files.close());
	checkLogs(files, {
		dataDir: settings.dataPath,
		isOpenedByApp: options.openDatabase !== void 0,
		log
	});
	const engine = await (options.openDatabase ?? openSqlite)(database);
	ends.push(() => engine.close());
	const isElected = plan.config.election === "raft";
	const voters = () => foundersOf(settings.dataPath, Object.keys(peers).sort());
	if (isElected) voters();
	let isStarted = false;
	let refusal;
	let node;
	let running;
	const program = hostedSqlNode(engine, {
		...isElected && { voters },
		onStart: (one) => node = one,
		onNewHistory: () => forgetFounders(settings.dataPath),
		onRefused: (error) => {
			if (isStarted) throw error;
			refusal = error;
		}
	});
	const live = await runLive({
		id,
		peers,
		listen,
		dataDir: settings.dataPath,
		log,
		program: {
			...program,
			start: (env, config) => running = program.start(env, config)
		},
		observer: (one) => withStrangerLog(options.observer?.(one) ?? silentObserver, log),
		config: {
			...plan.config,
			guard: {
				isEnabled: detectSplitBrain,
				interval: splitBrainCheckInterval,
				log
			}
		}
	});
	ends.push(() => live.stop());
	const { timers } = live.env;
	if (isElected) addMembers({
		timers,
		peers: live.env.peers,
		node,
		running
	});
	const fronts = new FrontAddresses(live.env, {
		peers,
		own: toldAddress(settings.proxyAddress)
	});
	const proxied = settings.isEnabled ? settings.proxy : void 0;
	const { port: appPort } = partsOf(proxied?.target ?? settings.proxyAddress);
	const cluster = new ClusterNode({
		node,
		appPort,
		close,
		urlOf: (name) => fronts.urlOf(name)
	});
	const logRole = onChange({
		timers,
		name: "role",
		periodMs: 100,
		look: () => roleOf(node),
		told: (role) => log("info", role)
	});
	logRole();
	const file = new PrimaryFile({
		mountPath,
		semantics,
		timers,
		log,
		node
	});
	ends.push(() => file.remove());
	const statements = typeof options.schema === "string" ? [options.schema] : options.schema ?? [];
	const schema = new SchemaKeeper({
		node,
		statements,
		timers,
		log
	});
	await untilInStep({
		node,
		schema,
		log,
		waitMsMax: options.waitMsMax,
		refusal: () => refusal
	});
	isStarted = true;
	logRole();
	if (proxied !== void 0) {
		const proxy = await startProxy(cluster, proxied, options.proxy);
		ends.push(() => proxy.close());
	}
	return cluster;
}
function checkLogs(files, options) {
	const { dataDir, isOpenedByApp, log } = options;
	files.setStraysAside();
	let reason = files.journalRefusal;
	const id = nodeOf(dataDir);
	if (isOpenedByApp && id !== void 0 && files.logs.length > 0) {
		const release = takeDataDir(dataDir, id);
		try {
			const seal = readSeal(fsDataFolder(dataDir));
			const judgement = files.judge(typeof seal === "object" ? seal : void 0);
			if (judgement.kind === "refused") ({reason} = judgement);
		} finally {
			release();
		}
	}
	for (const note of files.notes) log("warning", note);
	if (reason !== void 0) throw new CopyRefusedError(reason, files.path);
}
function makeMount(path) {
	try {
		mkdirSync(path, { recursive: true });
	} catch (error) {
		throw new LiteFSConfigError("LITEFS_MOUNT_PATH", `LiteFS mount path validation failed: "${path}" cannot be made: ${error.message}.`, { mountPath: path }, { cause: error });
	}
}
function isReplica(node) {
	return ![void 0, node.id].includes(node.primary());
}
function roleOf(node) {
	if (node.isPrimary) return "This node is the primary.";
	return isReplica(node) ? `This node is a replica of ${node.primary() ?? ""}.` : "There is no primary.";
}
async function untilInStep(options) {
	const { node, schema, log, waitMsMax } = options;
	let end = performance.now() + (waitMsMax ?? WAIT_MS);
	const isInStep = () => node.isPrimary || isReplica(node) && node.lagMs === 0;
	while (!schema.isReady || !isInStep()) {
		const refusal = options.refusal();
		if (refusal !== void 0) throw refusal;
		if (waitMsMax === void 0 && node.isLoading) end = performance.now() + WAIT_MS;
		if (performance.now() >= end) {
			log("warning", "No primary was found in time; the node starts with what it has.");
			return;
		}
		await setTimeout$1(20);
	}
}
function startProxy(node, { address, target }, config = {}) {
	return startHttpProxy({
		node,
		target,
		config,
		primaryUrl: (name) => node.http.primaryUrl?.(name) ?? "",
		...partsOf(address)
	});
}
function partsOf(address) {
	const [, host = "", port = ""] = /^(.*):(\d+)$/.exec(address) ?? [];
	return {
		host: host.replace(/^\[|\]$/g, ""),
		port: Number(port)
	};
}
const PERIOD_MS = 500;
function addMembers(options) {
	const { timers, peers, node, running } = options;
	let next = 0;
	const timer = timers.create("add members", () => {
		timer.arm(PERIOD_MS);
		const peer = peers[next++ % peers.length];
		if (node.isPrimary && peer !== void 0) running.control?.({
			type: "raft.reconfigure",
			addVoters: [peer]
		});
	});
	timer.arm(PERIOD_MS);
}
// src/system/database-node/backup.ts
async function backUpNode(path, source) {
	const { id, address } = await locate(source);
	const clock = new SystemClock();
	const timers = new SystemTimers();
	const random = new SystemRandom();
	const own = nodeId(`backup-${random.uint32().toString(16)}`);
	const transport = await TcpTransport.listen({
		id: own,
		listen: "127.0.0.1:0",
		peers: { [id]: address }
	});
	try {
		const image = await SqliteImage.createFor(resolve(path), 384);
		const { position } = await fetchImage({
			transport,
			clock,
			timers,
			random
		}, nodeId(id), image);
		await image.publish();
		return {
			path,
			bytes: image.size,
			position
		};
	} finally {
		timers.close();
		await transport.close();
	}
}
async function locate(source) {
	if ("address" in source) return source;
	const dataDir = "dataDir" in source ? source.dataDir : (await readPlan(source.settings)).known.dataPath;
	const id = nodeOf(dataDir);
	const address = fsDataFolder(dataDir).read(ADDRESS_FILE)?.trim();
	if (id === void 0 || address === void 0) throw new FaultlineError("DATABASE_BACKUP", `No node runs with the data folder "${dataDir}". Start it, or name a node on another machine.`, { dataDir });
	return {
		id,
		address: address.replace(/^0\.0\.0\.0:/, "127.0.0.1:").replace(/^\[::\]:/, "[::1]:")
	};
}
export { backUpNode, startNode };
