// Cancellation and timers. Every timer here is cleared when its signal aborts.

// One listener per signal: Node.js warns above ten, and AbortSignal.any leaks in Node.js 20.
const callbacks = new WeakMap<AbortSignal, Set<() => void>>();

/** Calls `callback` when `signal` aborts, or has aborted. Returns a function that unsubscribes. */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  if (signal.aborted) {
    callback();
    return () => {};
  }
  const set = callbacks.get(signal) ?? new Set();
  if (!callbacks.has(signal)) {
    callbacks.set(signal, set);
    signal.addEventListener('abort', () => set.forEach((each) => each()), { once: true });
  }
  set.add(callback);
  return () => set.delete(callback);
}

/** A signal that aborts with any of its parents, or after a timeout, until `end` is called. */
export class Scope {
  readonly #controller = new AbortController();
  readonly #cleanups: (() => void)[] = [];
  readonly signal: AbortSignal = this.#controller.signal;

  constructor(parents: (AbortSignal | undefined)[], timeout?: number) {
    for (const parent of parents) {
      if (parent) this.#cleanups.push(onAbort(parent, () => this.#controller.abort(parent.reason)));
    }
    if (timeout === undefined) return;
    const expire = () => this.#controller.abort(new Error(`timeout after ${timeout} ms`));
    const timer = setTimeout(expire, timeout);
    this.#cleanups.push(() => clearTimeout(timer));
  }

  end(): void {
    for (const cleanup of this.#cleanups) cleanup();
  }
}

/** Waits for `promise`, but rejects as soon as `signal` aborts. */
export function abortable<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const unsubscribe = onAbort(signal, () => reject(signal.reason));
    promise.then(resolve, reject).finally(unsubscribe);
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
