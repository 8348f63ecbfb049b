import type { components } from './generated.js';

/** The schemas of the OpenAPI file by name, such as `Schemas['AclToken']`. */
export type Schemas = components['schemas'];
