// The scenarios that run on both platforms. This is also the entry point of the browser bundle.
import { data } from './data.js';
import { failures } from './failures.js';
import { locks } from './locks.js';
import { watches } from './watches.js';

export { Client } from '@konsul/sdk';
export { Context } from './support.js';
export const portable = { ...data, ...failures, ...watches, ...locks };
