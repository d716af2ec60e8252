// `faultline/components/receipts`: receipts that are buffered whatever happens, and brought to the OFD once each and in order.
export { compareReceipts, type NewReceipt, type Receipt, type ReceiptCounts, type ReceiptStatus } from "./receipt.ts";
export {
  BufferFullError,
  BufferUnavailableError,
  LateReceiptError,
  ReceiptConflictError,
  StaleClaimError,
  type ClaimRequest,
  type ReceiptBuffer,
  type ReceiptBufferSettings,
  type Settlement,
} from "./receipt-buffer.ts";
export { JournalReceiptBuffer, type JournalReceiptBufferOptions } from "./journal-receipt-buffer.ts";
export { MemoryReceiptBuffer } from "./command-buffer.ts";
export { ReplicatedReceiptBuffer, type ReplicatedReceiptBufferOptions } from "./replicated-receipt-buffer.ts";
export { SqliteReceiptBuffer, type SqliteReceiptBufferOptions } from "./sqlite-receipt-buffer.ts";
export { ReceiptDesk, type ReceiptDeskOptions } from "./receipt-desk.ts";
export { isNotOfdFault, SyncWorker, type SyncReport, type SyncResult, type SyncWorkerOptions } from "./sync-worker.ts";
export type { SyncConfig } from "./sync-config.ts";
export {
  OfdError,
  type OfdAcceptance,
  type OfdErrorCode,
  type OfdPort,
  type OfdRegistration,
} from "../../ports/ofd.ts";
export { DiskOfdJournal, type AcceptedReceipt, type OfdEntry, type OfdJournal } from "./ofd-journal.ts";
export { OFD_SUCCESS, parseOfdMode, type OfdMode } from "./ofd-modes.ts";
export { OfdRegister, type OfdArrival, type OfdRegisterOptions, type OfdVerdict } from "./ofd-register.ts";
export type { Disk } from "../../ports/disk.ts";
export { FaultlineError } from "../../ports/errors.ts";
export { nodeId, type NodeId } from "../../ports/node-id.ts";
export { silentObserver, type Observer } from "../../ports/observer.ts";
export type { Random } from "../../ports/random.ts";
export { SqlError, type SqlEngine, type SqlParameter, type SqlRow, type SqlValue } from "../../ports/sql-engine.ts";
export type { Timers } from "../../ports/timers.ts";
