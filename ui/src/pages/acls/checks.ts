// Read-only requests that use POST, which the shared hooks do not cover.
import { useEffect, useState } from 'preact/hooks';
import { api, need, useCan, useDebounced, useFetch, useToken, type ApiError } from '../../lib';
import type { AclObject } from './model';

const REPEAT_MS = 5000;

interface Result<T> {
  data?: T;
  error?: ApiError;
  /** The result is missing, or belongs to an earlier body. */
  pending: boolean;
}

/** Posts `json` after a pause in typing. Repeats after a transient failure, or if `repeat` is set. */
function usePosted<T>(path: string | null, json: unknown, repeat = false): Result<T> {
  const token = useToken();
  const wanted = JSON.stringify(json);
  const body = useDebounced(wanted);
  const [last, setLast] = useState<{ body: string; token: string; data?: T; error?: ApiError }>();
  useEffect(() => {
    if (path === null) return;
    const controller = new AbortController();
    const { signal } = controller;
    let timer: ReturnType<typeof setTimeout>;
    async function load() {
      const result = await api.post<T>(path!, { body, token, signal }).then(
        (data) => ({ data, error: undefined }),
        (error: ApiError) => ({ error }),
      );
      if (signal.aborted) return;
      setLast({ body, token, ...result });
      if (repeat || result.error?.transient) schedule(result.error?.retryMs);
    }
    function schedule(retryMs = 0) {
      timer = setTimeout(
        () => (document.hidden ? schedule() : void load()),
        Math.max(REPEAT_MS, retryMs),
      );
    }
    void load();
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [path, body, token, repeat]);
  if (last?.token !== token) return { pending: true };
  return { data: last.data, error: last.error, pending: last.body !== wanted };
}

export interface Permission {
  Resource: string;
  Segment: string;
  Access: string;
}

export type Subject = { Rules: string } | { AccessorID: string };

interface Decision {
  Allow: boolean;
  Source: string;
  Rule: string;
  Reason: string;
}

/** A token's decision is repeated, because its policies and roles can change. */
export const useDecision = (subject: Subject, permission: Permission) =>
  usePosted<Decision>('/v1/acl/explain', { ...subject, ...permission }, 'AccessorID' in subject);

export const isSyntaxError = (error?: ApiError) =>
  error?.message.startsWith('Failed to parse ACL rules') ?? false;

/** Undefined while the permission loads. */
export const useCanWrite = (resource: 'acl' | 'operator' = 'acl') =>
  useCan(need(`${resource}:write`));

/** The token that is logged in. */
export const useSelf = () => useFetch<AclObject>(useToken() ? '/v1/acl/token/self' : null).data;
