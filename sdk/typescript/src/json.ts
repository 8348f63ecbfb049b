// Decodes responses without rounding their integers.
import { isLosslessNumber, parse } from 'lossless-json';
import { responseShapes, schemaShapes } from './generated.js';

/**
 * The position of the 64-bit integers in a value: `true` for the value itself, a schema's name, or
 * a shape for each field (`*` for any). An array has the shape of its items.
 */
export type Shape = true | string | { [field: string]: Shape };

let routes: [RegExp, Shape][] | undefined;

/** Decodes the response to `route`, such as `GET /v1/kv/a`. */
export function decode(text: string, route: string): unknown {
  routes ??= Object.entries(responseShapes).map(([template, shape]) => [
    new RegExp(`^${template.replace(/\{.*?\}/g, '.*')}$`),
    shape,
  ]);
  return convert(parse(text), routes.find(([pattern]) => pattern.test(route))?.[1]);
}

function convert(value: unknown, shape: Shape | undefined): unknown {
  if (typeof shape === 'string') return convert(value, schemaShapes[shape]);
  if (isLosslessNumber(value)) {
    const number = Number(value.value);
    const wide = shape === true || !Number.isSafeInteger(number);
    return wide && /^-?\d+$/.test(value.value) ? BigInt(value.value) : number;
  }
  if (Array.isArray(value)) return value.map((item) => convert(item, shape));
  if (typeof value !== 'object' || value === null) return value;
  const fields = typeof shape === 'object' ? shape : {};
  // Unlike assignment, fromEntries treats __proto__ as an ordinary key.
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      name,
      convert(item, fields[Object.hasOwn(fields, name) ? name : '*']),
    ]),
  );
}
