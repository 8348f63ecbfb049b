import { CloudOff, Radio, RefreshCw, TriangleAlert } from 'lucide-preact';
import { useLayoutEffect } from 'preact/hooks';
import { Notice } from '../components';
import { currentDc, route, useDc, usePolled } from '../lib';
import { FALLBACK_POLL_MS, leaderless } from '../lib/follow';
import { socketOpen, startSocket } from '../lib/socket';
import { useStore } from '../lib/store';

const STATES = {
  live: [Radio, 'passing', 'Live', 'Changes appear as they happen.'],
  polling: [RefreshCw, 'neutral', 'Polling', 'No WebSocket. Data is refreshed every few seconds.'],
  leaderless: [
    TriangleAlert,
    'warning',
    'No leader',
    'Writes fail and data may be out of date until the servers elect a leader.',
  ],
  unreachable: [
    CloudOff,
    'critical',
    'Datacenter unreachable',
    'The agent cannot reach a server in this datacenter. Retrying automatically.',
  ],
  offline: [
    CloudOff,
    'critical',
    'Disconnected',
    'The agent is not responding. Showing the last known data and retrying automatically.',
  ],
} as const;

export type Connection = keyof typeof STATES;

/** Watches the agent and the selected datacenter's leader. Used once, by the frame. */
export function useConnection(): Connection {
  const open = useStore(socketOpen);
  const { data, error, refresh } = usePolled<string>('/v1/status/leader', FALLBACK_POLL_MS);
  const noLeader = error ? error.noLeader : data === '';
  useLayoutEffect(() => {
    startSocket();
    return socketOpen.subscribe(refresh);
  }, [refresh]);
  useLayoutEffect(() => leaderless.set(noLeader), [noLeader]);
  // The next datacenter's page sends its requests before the effect above runs again.
  const dc = useDc();
  useLayoutEffect(() => route.subscribe(() => currentDc() === dc || leaderless.set(false)), [dc]);
  if (noLeader) return 'leaderless';
  if (error?.status === 500) return 'unreachable';
  if (error?.transient && error.status !== 429) return 'offline';
  return open ? 'live' : 'polling';
}

export function ConnectionIndicator({ connection }: { connection: Connection }) {
  const [Icon, tone, label, detail] = STATES[connection];
  return (
    <span class={`badge connection tone-${tone}`} title={detail} data-connection={connection}>
      <Icon size={13} aria-hidden />
      <span class="wide-only">{label}</span>
    </span>
  );
}

export function ConnectionBanner({ connection }: { connection: Connection }) {
  const dc = useDc();
  if (connection === 'live' || connection === 'polling') return null;
  const [, tone, label, detail] = STATES[connection];
  return (
    <Notice tone={tone} title={connection === 'offline' ? `${label}.` : `${label} (${dc}).`}>
      {detail}
    </Notice>
  );
}
