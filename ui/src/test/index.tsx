import { act, render, waitFor } from '@testing-library/preact';
import userEvent from '@testing-library/user-event';
import type { ComponentChildren } from 'preact';
import { Toasts } from '../components/Toast';
import { syncRoute } from '../lib/router';
import { agentInfo, setToken, type AgentInfo } from '../lib/session';

export { act, fireEvent, screen, waitFor, within } from '@testing-library/preact';
export * from './downloads';
export * from './fakes';
export * from './forms';

/** Renders a page, with toasts, at a URL such as `/ui/dc1/services?q=web`. */
export function renderAt(
  url: string,
  content: ComponentChildren,
  options: { token?: string; agent?: Partial<AgentInfo>; toasts?: boolean } = {},
) {
  history.replaceState(null, '', url);
  syncRoute();
  if (options.token) setToken(options.token);
  if (options.agent) agentInfo.set({ ...agentInfo.get()!, ...options.agent });
  const view = render(
    <>
      {content}
      {options.toasts !== false && <Toasts />}
    </>,
  );
  return { ...view, user: userEvent.setup({ delay: null }) };
}

/** Waits for the Editor or Diff with this label. Queries do not reach into its shadow root. */
export async function findEditor(label: string) {
  const { EditorView } = await import('@codemirror/view');
  const view = await waitFor(() => {
    const hosts = [...document.querySelectorAll<HTMLElement>('[data-editor]')];
    const root = hosts.find((host) => host.dataset.editor === label)?.shadowRoot;
    const dom = root?.querySelector<HTMLElement>('.cm-editor');
    if (!dom) throw new Error(`No editor labelled ${label}`);
    return EditorView.findFromDOM(dom)!;
  });
  return {
    view,
    text: () => view.state.doc.toString(),
    /** Replaces the text, as a user would. */
    replace: (insert: string) =>
      act(() => view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } })),
  };
}
