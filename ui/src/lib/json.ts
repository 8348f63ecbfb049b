/**
 * Parses a response. KV `Flags` and chaos seeds are uint64, so those that a number cannot hold
 * become strings. The pattern cannot match inside a string, where quotes are escaped.
 */
export const parseJson = (text: string): unknown =>
  JSON.parse(text.replace(/([{,]"(?:Flags|seed)":)(\d{16,})(?=[,}])/g, '$1"$2"'));
