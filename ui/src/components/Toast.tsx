import { CircleCheck, SquareX, X } from 'lucide-preact';
import { Store, useStore } from '../lib/store';

interface Message {
  id: number;
  text: string;
  failed: boolean;
}

const MAX_TOASTS = 4;
export const toasts = new Store<Message[]>([]);
let lastId = 0;

const dismiss = (id: number) => toasts.set(toasts.get().filter((message) => message.id !== id));

function show(text: string, failed: boolean) {
  const id = ++lastId;
  toasts.set([...toasts.get(), { id, text, failed }].slice(-MAX_TOASTS));
  if (!failed) setTimeout(() => dismiss(id), 5000);
}

/** Errors stay until they are dismissed. */
export const toast = {
  success: (text: string) => show(text, false),
  error: (text: string) => show(text, true),
};

export function Toasts() {
  return (
    <div class="toasts" role="log" aria-label="Notifications">
      {useStore(toasts).map(({ id, text, failed }) => (
        <div key={id} class={`toast tone-${failed ? 'critical' : 'passing'}`}>
          {failed ? <SquareX size={17} aria-hidden /> : <CircleCheck size={17} aria-hidden />}
          <span class="grow">{text}</span>
          <button
            type="button"
            class="btn btn-ghost btn-small btn-icon"
            aria-label="Dismiss"
            onClick={() => dismiss(id)}
          >
            <X size={15} aria-hidden />
          </button>
        </div>
      ))}
    </div>
  );
}
