// Cancellation and timers. Every timer here is cleared when its signal aborts.

/** A signal that aborts with any of the signals that are set. */
export function anySignal(...signals: (AbortSignal | undefined)[]): AbortSignal {
  return AbortSignal.any(signals.filter((signal) => !!signal));
}

/** Calls `run` with a signal that aborts with `parent`, or if `run` takes longer than `timeout`. */
export async function withTimeout<T>(
  timeout: number,
  parent: AbortSignal | undefined,
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const expiry = new AbortController();
  const timer = setTimeout(() => expiry.abort(new Error(`timeout after ${timeout} ms`)), timeout);
  try {
    return await run(anySignal(parent, expiry.signal));
  } finally {
    clearTimeout(timer);
  }
}

/** Waits for `promise`, but rejects as soon as `signal` aborts. */
export function abortable<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    else signal.addEventListener('abort', abort);
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

export async function sleep(milliseconds: number, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  if (milliseconds <= 0) return;
  let timer: ReturnType<typeof setTimeout> | undefined;
  try {
    await abortable(new Promise((resolve) => (timer = setTimeout(resolve, milliseconds))), signal);
  } finally {
    clearTimeout(timer);
  }
}

/** The monotonic clock in milliseconds. */
export const now = (): number => performance.now();

/** Validates a duration in milliseconds. Timers fire immediately if their delay overflows. */
export function duration(name: string, value: number, minimum = 1): number {
  if (Number.isFinite(value) && value >= minimum && value <= 86_400_000) return Math.ceil(value);
  throw new RangeError(`${name} must be between ${minimum} and 86400000 milliseconds`);
}
