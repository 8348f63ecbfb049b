export type Language = 'text' | 'json' | 'yaml' | 'hcl';

/** Located by character offsets (`from`, `to`) or by `line` and `column`, which start at 1. */
export interface Diagnostic {
  message: string;
  severity?: 'error' | 'warning' | 'info';
  from?: number;
  to?: number;
  line?: number;
  column?: number;
}
