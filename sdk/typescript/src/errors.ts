import type { Schemas } from './schemas.js';

/** The base class of the SDK's errors. Invalid arguments are a `TypeError` or `RangeError`. */
export class KonsulError extends Error {
  override name = 'KonsulError';
}

/** The agent rejected the request. */
export class APIError extends KonsulError {
  override name = 'APIError';

  constructor(
    /** The HTTP status; 0 for a redirect in a browser. */
    readonly status: number,
    /** The response body. */
    readonly body: string,
    /** The `Retry-After` header in milliseconds, or 0. */
    readonly retryAfter = 0,
  ) {
    super(status === 0 ? 'unexpected redirect' : `HTTP ${status}: ${body}`);
  }
}

/** The agent responded with 403. */
export class PermissionDenied extends APIError {
  override name = 'PermissionDenied';
}

/** No agent could serve the request, and nothing was applied. `cause` is the last failure. */
export class Unavailable extends KonsulError {
  override name = 'Unavailable';

  constructor(cause: unknown) {
    super(`no agent is available: ${describe(cause)}`, { cause });
  }
}

/** The write may have been applied, or may still be. Read the state before repeating it. */
export class OutcomeUnknown extends KonsulError {
  override name = 'OutcomeUnknown';

  constructor(cause: unknown) {
    super(`the outcome of the write is unknown: ${describe(cause)}`, { cause });
  }
}

/** The transaction was rolled back. */
export class TxnError extends KonsulError {
  override name = 'TxnError';

  constructor(readonly errors: Schemas['TxnFailure'][]) {
    const failures = errors.map(({ OpIndex, What }) => `operation ${OpIndex}: ${What}`);
    super(`transaction failed: ${failures.join('; ')}`);
  }
}

/** The lock is no longer held. */
export class LockLost extends KonsulError {
  override name = 'LockLost';
}

function describe(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(describe).join('; ');
  return error instanceof Error ? error.message : String(error);
}

/** The failures of transports that were caused by an agent's certificate. */
export const certificateErrors = new WeakSet<object>();

export function isUntrusted(error: unknown): boolean {
  return error instanceof Error && (certificateErrors.has(error) || isUntrusted(error.cause));
}

/** Whether repeating the operation later can succeed. */
export function isTransient(error: unknown): error is Unavailable | OutcomeUnknown {
  return error instanceof Unavailable || error instanceof OutcomeUnknown;
}
