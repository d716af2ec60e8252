// Writes a process of a guest as an ELF core file, which gdb reads. Linux would dump only the one real thread, in the simulator's kernel.
//
// The machine waits for its next turn meanwhile, so its memory is read from outside, through /proc. The layouts are those of
// elf(5), and of <sys/procfs.h>, <sys/user.h> and <sys/ucontext.h> for x86-64.
import { closeSync, ftruncateSync, openSync, readFileSync, readSync, writeSync } from "node:fs";
import { basename } from "node:path";
import type { Reply } from "../process/channel.ts";

const PAGE = 4_096;
const COPY_BYTES = 256 * PAGE;
/** The addresses of native/command/command.h. */
const GUEST_TOP = 0x4000_0000_0000;
const VDSO_ADDRESS = GUEST_TOP - 2 * PAGE;
/** The system calls wait4 and waitid, in which a script waits for the server that it has started. */
const WAITS_FOR_CHILD = [61, 247];

const HEADER_BYTES = 64;
const SEGMENT_BYTES = 56;
const PT_LOAD = 1;
const PT_NOTE = 4;
const NT_PRSTATUS = 1;
const NT_PRPSINFO = 3;
const NT_AUXV = 6;
const NT_FILE = 0x46494c45;
const AT_PHDR = 3n;
const AT_SYSINFO_EHDR = 33;

/** The registers in a `ucontext_t`, from its byte 40 on, and in a `user_regs_struct`. */
const CONTEXT_REGISTERS = "r8 r9 r10 r11 r12 r13 r14 r15 rdi rsi rbp rbx rdx rax rcx rsp rip eflags".split(" ");
const CORE_REGISTERS =
  "r15 r14 r13 r12 rbp rbx r11 r10 r9 r8 rax rcx rdx rsi rdi orig_rax rip cs eflags rsp ss fs_base".split(" ");

interface Thread {
  readonly id: number;
  readonly contextAddress: number;
  readonly process: number;
  readonly realProcess: number;
  readonly call: number;
  readonly threadPointer: bigint;
  /** The guest's path of its program. */
  readonly program: string;
}

interface Mapping {
  readonly start: number;
  readonly end: number;
  readonly access: string;
  readonly offset: number;
  /** The real file, or `""`. */
  readonly path: string;
}

export interface CoreFile {
  readonly process: number;
  readonly threads: number;
  /** The real file of its program. */
  readonly program: string;
  /** The real folder with its libraries, if those are not the machine's own. */
  readonly root: string | undefined;
}

/**
 * Dumps the process with the most threads, which is the server also where a script has started it.
 *
 * @param replies  The replies `has-thread` of a machine.
 * @returns `undefined` if no program runs.
 */
export function writeCoreFile(path: string, replies: readonly Reply[]): CoreFile | undefined {
  const threads = chooseProcess(replies.map(readThread));
  const [first] = threads;
  if (first === undefined) return undefined;
  const mappings = readMappings(first.realProcess);
  const memory = openSync(`/proc/${first.realProcess}/mem`, "r");
  try {
    const read = (address: number, length: number): Buffer => readMemory(memory, address, length);
    const vector = findAuxiliaryVector(read, mappings);
    const notes = Buffer.concat([
      formatNote(NT_PRPSINFO, formatProcess(first)),
      ...threads.map((thread) => formatNote(NT_PRSTATUS, formatStatus(thread, read))),
      formatNote(NT_AUXV, vector),
      formatNote(NT_FILE, formatFiles(mappings.filter((one) => one.path !== ""))),
    ]);
    writeSegments(path, { notes, mappings, read });
    const headers = findAuxiliaryValue(vector, AT_PHDR);
    const program = mappings.find(({ start, end }) => start <= headers && headers < end)?.path ?? first.program;
    const root = program.endsWith(first.program) ? program.slice(0, -first.program.length) : "";
    return { process: first.process, threads: threads.length, program, root: root === "" ? undefined : root };
  } finally {
    closeSync(memory);
  }
}

function readThread({ id, x, bytes }: Reply): Thread {
  const facts = Buffer.from(bytes, "latin1");
  const read = (index: number): bigint => facts.readBigUInt64LE(8 * index);
  return {
    id,
    contextAddress: Number(x),
    process: Number(read(0)),
    realProcess: Number(read(1)),
    call: Number(read(2)),
    threadPointer: read(3),
    program: facts.toString("utf8", 8 * 4),
  };
}

/** @returns the threads of one process, with its first thread first. */
function chooseProcess(all: readonly Thread[]): Thread[] {
  const processes = new Map<number, Thread[]>();
  for (const thread of all.toSorted((a, b) => a.id - b.id))
    processes.set(thread.process, [...(processes.get(thread.process) ?? []), thread]);
  const [mainPid] = processes.keys();
  const isScript = (threads: readonly Thread[]): boolean =>
    threads.every(({ call, process }) => process === mainPid && WAITS_FOR_CHILD.includes(call));
  const weigh = (threads: readonly Thread[]): number => (isScript(threads) ? 0 : threads.length);
  return [...processes.values()].sort((a, b) => weigh(b) - weigh(a))[0] ?? [];
}

function readMappings(process: number): Mapping[] {
  const lines = readFileSync(`/proc/${process}/maps`, "utf8").trimEnd().split("\n");
  return lines.flatMap((line) => {
    const [, from = "", to = "", access = "", offset = "", name = ""] =
      /^(\w+)-(\w+) (\S+) (\w+) \S+ \d+\s*(.*)$/.exec(line) ?? [];
    const start = parseInt(from, 16);
    const path = name.startsWith("/") && !name.endsWith("(deleted)") ? name : "";
    const end = Math.min(GUEST_TOP, parseInt(to, 16));
    return start < GUEST_TOP && access.startsWith("r")
      ? { start, end, access, offset: parseInt(offset, 16), path }
      : [];
  });
}

/** Pages beyond the end of a mapped file cannot be read, and stay zeros. */
function readMemory(memory: number, address: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  try {
    readSync(memory, bytes, 0, length, address);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EIO") throw error;
  }
  return bytes;
}

type Read = (address: number, length: number) => Buffer;

/** The loader has put it near the top of the first stack, and begins it with the address of the vDSO. */
function findAuxiliaryVector(read: Read, mappings: readonly Mapping[]): Buffer {
  const { start = VDSO_ADDRESS } = mappings.find(({ start, end }) => start < VDSO_ADDRESS && end >= VDSO_ADDRESS) ?? {};
  const stack = read(start, VDSO_ADDRESS - start);
  const from = Math.max(0, stack.lastIndexOf(formatWords([AT_SYSINFO_EHDR, VDSO_ADDRESS])));
  let end = from;
  while (stack.readBigUInt64LE(end) !== 0n) end += 16;
  return stack.subarray(from, end + 16);
}

function findAuxiliaryValue(vector: Buffer, key: bigint): number {
  for (let at = 0; at < vector.length; at += 16)
    if (vector.readBigUInt64LE(at) === key) return Number(vector.readBigUInt64LE(at + 8));
  return 0;
}

function formatWords(words: readonly (number | bigint)[]): Buffer {
  return Buffer.from(BigUint64Array.from(words, BigInt).buffer);
}

/** The owner's name has five bytes, and it and the content are padded to multiples of four. */
function formatNote(type: number, content: Buffer): Buffer {
  const head = Buffer.from(Uint32Array.of(5, content.length, type).buffer);
  return Buffer.concat([head, Buffer.from("CORE\0\0\0\0"), content, Buffer.alloc(-content.length & 3)]);
}

/** A `prpsinfo_t`, with its `pr_pid`, `pr_fname` and `pr_psargs`. */
function formatProcess({ process, program }: Thread): Buffer {
  const info = Buffer.alloc(136);
  info.writeInt32LE(process, 24);
  info.write(basename(program), 40, 15);
  info.write(program, 56, 79);
  return info;
}

/** A `prstatus_t`, with its `pr_pid` and `pr_reg`. 0x33 and 0x2b are Linux's segments for code and data of 64 bits. */
function formatStatus({ id, contextAddress, threadPointer }: Thread, read: Read): Buffer {
  const context = read(contextAddress + 40, 8 * CONTEXT_REGISTERS.length);
  const values = new Map(CONTEXT_REGISTERS.map((name, i) => [name, context.readBigUInt64LE(8 * i)]));
  values.set("cs", 0x33n).set("ss", 0x2bn).set("fs_base", threadPointer);
  const status = Buffer.alloc(336);
  status.writeInt32LE(id, 32);
  formatWords(CORE_REGISTERS.map((name) => values.get(name) ?? 0n)).copy(status, 112);
  return status;
}

function formatFiles(files: readonly Mapping[]): Buffer {
  const ranges = files.flatMap(({ start, end, offset }) => [start, end, offset / PAGE]);
  const names = files.map(({ path }) => `${path}\0`).join("");
  return Buffer.concat([formatWords([files.length, PAGE, ...ranges]), Buffer.from(names)]);
}

/** Pages of zeros become holes. The memory may hold secrets, so only the user may read the file. */
function writeSegments(path: string, parts: { notes: Buffer; mappings: readonly Mapping[]; read: Read }): void {
  const { notes, mappings, read } = parts;
  const notesAt = HEADER_BYTES + SEGMENT_BYTES * (mappings.length + 1);
  const segments = [formatSegment({ type: PT_NOTE, at: notesAt, bytes: notes.length })];
  const zeros = Buffer.alloc(COPY_BYTES);
  const file = openSync(path, "w", 0o600);
  try {
    let at = Math.ceil((notesAt + notes.length) / PAGE) * PAGE;
    for (const mapping of mappings) {
      // gdb takes code from the files themselves.
      const bytes = mapping.path !== "" && mapping.access.includes("x") ? 0 : mapping.end - mapping.start;
      segments.push(formatSegment({ type: PT_LOAD, at, bytes, mapping }));
      for (let done = 0; done < bytes; done += COPY_BYTES) {
        const part = read(mapping.start + done, Math.min(COPY_BYTES, bytes - done));
        if (!part.equals(zeros.subarray(0, part.length))) writeSync(file, part, 0, part.length, at + done);
      }
      at += bytes;
    }
    ftruncateSync(file, at);
    const head = Buffer.concat([formatHeader(segments.length), ...segments, notes]);
    writeSync(file, head, 0, head.length, 0);
  } finally {
    closeSync(file);
  }
}

/** An `Elf64_Ehdr`: 64 bits, little-endian, version 1, the type ET_CORE (4) and the machine x86-64 (62). */
function formatHeader(segmentCount: number): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.write("\x7fELF\x02\x01\x01", "latin1");
  header.writeUInt16LE(4, 16);
  header.writeUInt16LE(62, 18);
  header.writeUInt32LE(1, 20);
  header.writeUInt32LE(HEADER_BYTES, 32);
  header.writeUInt16LE(HEADER_BYTES, 52);
  header.writeUInt16LE(SEGMENT_BYTES, 54);
  header.writeUInt16LE(segmentCount, 56);
  return header;
}

/** An `Elf64_Phdr`. Its flags are 4 to read, 2 to write and 1 to execute. */
function formatSegment({
  type,
  at,
  bytes,
  mapping,
}: {
  type: number;
  at: number;
  bytes: number;
  mapping?: Mapping;
}): Buffer {
  const { start = 0, end = 0, access = "" } = mapping ?? {};
  const flags = 4 + (access.includes("w") ? 2 : 0) + (access.includes("x") ? 1 : 0);
  const head = Buffer.from(Uint32Array.of(type, flags).buffer);
  return Buffer.concat([head, formatWords([at, start, 0, bytes, end - start, mapping ? PAGE : 4])]);
}
