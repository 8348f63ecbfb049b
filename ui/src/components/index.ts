import { lazy } from './lazy';

export * from './Button';
export * from './Can';
export * from './Conflict';
export * from './Fields';
export * from './Form';
export * from './Layout';
export * from './List';
export * from './Meter';
export * from './Modal';
export * from './ObjectEditor';
export * from './PagedTable';
export * from './States';
export * from './Status';
export * from './Table';
export { ErrorBoundary, lazy } from './lazy';
export { toast } from './Toast';
export type { Diagnostic, Language } from '../editor/types';

export const Editor = lazy(() => import('../editor/Editor'));
export const Diff = lazy(() => import('../editor/Diff'));
