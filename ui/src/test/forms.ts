import { screen, within } from '@testing-library/preact';
import type { UserEvent } from '@testing-library/user-event';
import { requests } from './fakes';

/** Actions in the open dialog, or else in the page. */
export function formActions(user: UserEvent) {
  const scope = () => within(screen.queryByRole('dialog') ?? document.body);
  return {
    click: async (name: string) => user.click(await scope().findByRole('button', { name })),
    /** Replaces the text of fields, by label. */
    async fill(values: Record<string, string>) {
      for (const [label, text] of Object.entries(values)) {
        const field = scope().getByLabelText(label);
        await user.clear(field);
        if (text) await user.paste(text);
      }
    },
  };
}

/** The PUT and DELETE requests so far, as `[METHOD PATH?QUERY, body]`. */
export const changes = () =>
  requests
    .filter(({ method }) => method === 'PUT' || method === 'DELETE')
    .map(({ method, path, query, body }) => [
      `${method} ${path}?${query}`,
      body && JSON.parse(body),
    ]);
