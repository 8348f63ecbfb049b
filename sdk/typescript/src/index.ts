// The entry point for browsers and other platforms with fetch.
export { Client, type ClientOptions } from './client.js';
export { escapeName, text, type Query, type Value } from './encoding.js';
export {
  APIError,
  KonsulError,
  LockLost,
  OutcomeUnknown,
  PermissionDenied,
  TxnError,
  Unavailable,
} from './errors.js';
export type { components } from './generated.js';
export type { KV, KVEntry, KVOp, PutOptions } from './kv.js';
export type { Lock, LockOptions } from './lock.js';
export type { LoginOptions } from './login.js';
export type { Registration, RegistrationOptions } from './registration.js';
export type { APIResponse, CallOptions, ReadOptions, RequestOptions } from './request.js';
export type { Schemas } from './schemas.js';
export type {
  Agent,
  Catalog,
  Health,
  HealthOptions,
  ServiceOptions,
  Sessions,
} from './services.js';
export type { Watch, WatchEvent, WatchOptions } from './watch.js';
