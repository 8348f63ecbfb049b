import { expect, it } from 'vitest';
import { bodyOf } from './model';
import { joinConfig, splitConfig } from './providers';

it("sends a token's lifetime in hours", () => {
  expect(JSON.parse(bodyOf({ ExpirationTTL: '30d' }))).toEqual({ ExpirationTTL: '720h' });
});

it('edits the sync interval in days', () => {
  const draft = splitConfig('oidc', { SyncInterval: '48h0m0s' });
  expect(draft.fields).toEqual({ SyncInterval: '2d' });
  expect(joinConfig('oidc', draft)).toEqual({ SyncInterval: '48h' });
});
