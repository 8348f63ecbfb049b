import { fromBase64, printableText, type CsvCell } from '../../lib';

/** An item of GET /v1/browse/events. */
export interface UserEvent {
  ID: string;
  Name: string;
  Payload: string | null;
  NodeFilter: string;
  ServiceFilter: string;
  TagFilter: string;
  LTime: number;
  /** Empty for events that an older version stored. */
  Time: string;
}

/** `text` is undefined for a binary payload. */
export function payloadOf(event: UserEvent) {
  const base64 = event.Payload ?? '';
  const bytes = fromBase64(base64);
  return { base64, size: bytes.length, text: printableText(bytes) };
}

export const filtersOf = ({ NodeFilter, ServiceFilter, TagFilter }: UserEvent) =>
  Object.entries({ node: NodeFilter, service: ServiceFilter, tag: TagFilter })
    .filter(([, pattern]) => pattern)
    .map(([kind, pattern]) => `${kind}: ${pattern}`);

export const csvRows = (events: UserEvent[]): CsvCell[][] => [
  [
    'Time',
    'Name',
    'ID',
    'LTime',
    'Node filter',
    'Service filter',
    'Tag filter',
    'Payload',
    'Encoding',
  ],
  ...events.map((event) => {
    const { Time, Name, ID, LTime, NodeFilter, ServiceFilter, TagFilter } = event;
    const { text, base64 } = payloadOf(event);
    const payload = text === undefined ? [base64, 'base64'] : [text, 'text'];
    return [Time, Name, ID, LTime, NodeFilter, ServiceFilter, TagFilter, ...payload];
  }),
];
