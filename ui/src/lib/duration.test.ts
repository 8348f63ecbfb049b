import { expect, it } from 'vitest';
import { apiDuration, shortDuration } from './duration';

it.each([
  ['30d', '720h'],
  [' 1d12h ', '36h'],
  ['1d30m', '24h30m'],
  ['2d1h30m5s', '49h30m5s'],
  ['0.1d', '2.4h'],
  ['0d', '0h'],
  ['90m', '90m'],
  ['', ''],
])('sends %j as %j', (text, sent) => expect(apiDuration(text)).toBe(sent));

it.each(['d', '1d12', '-1d', '30days', '1h1d', '1 d'])(
  'leaves %j for the agent to refuse',
  (text) => expect(apiDuration(text)).toBe(text),
);

it.each([
  ['720h0m0s', '30d'],
  ['36h30m0s', '1d12h30m'],
  ['1h0m0s', '1h'],
  ['1m30.5s', '1m30.5s'],
  ['0s', '0s'],
  ['200ms', '200ms'],
  ['', ''],
])('shows %j as %j', (text, shown) => expect(shortDuration(text)).toBe(shown));
