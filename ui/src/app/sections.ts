import {
  Activity,
  ArrowRightLeft,
  Bell,
  Blocks,
  BookUser,
  Boxes,
  Braces,
  Coins,
  Cpu,
  DatabaseBackup,
  FileCog,
  FlaskConical,
  FolderTree,
  GitBranch,
  Globe,
  Handshake,
  HeartPulse,
  LayoutDashboard,
  LockKeyhole,
  Network,
  Radar,
  Radio,
  Server,
  ShieldCheck,
  TextSearch,
  TrendingUp,
  Truck,
  Waypoints,
  Workflow,
  type LucideIcon,
} from 'lucide-preact';
import type { ComponentType } from 'preact';
import { lazy } from '../components/lazy';
import { hasFeature, need, useAgent, useDecisions, type Need } from '../lib';
import { useMigrating } from '../pages/migration/model';

export interface Section {
  /** The URL segment after the datacenter. */
  id: string;
  label: string;
  icon: LucideIcon;
  /** The key that opens the section after `g`, or ''. */
  key: string;
  /** The name in `disable_features` that hides the section. */
  feature?: string;
  Page: ComponentType;
}

const FEATURES: Record<string, string> = {
  alerts: 'alerts',
  anomalies: 'anomalies',
  capacity: 'anomalies',
  edge: 'edge',
  portal: 'portal',
  remediation: 'remediation',
  usage: 'metering',
};

const section = (
  id: string,
  label: string,
  icon: LucideIcon,
  key: string,
  load: () => Promise<{ default: ComponentType }>,
): Section => ({ id, label, icon, key, feature: FEATURES[id], Page: lazy(load) });

/** The first group is always visible; one of the others is open at a time. */
export const GROUPS: Record<string, Section[]> = {
  '': [
    section('overview', 'Overview', LayoutDashboard, 'o', () => import('../pages/overview')),
    section('services', 'Services', Boxes, 's', () => import('../pages/services')),
    section('nodes', 'Nodes', Server, 'n', () => import('../pages/nodes')),
    section('kv', 'Key/Value', FolderTree, 'k', () => import('../pages/kv')),
    section('search', 'Key search', TextSearch, 'q', () => import('../pages/kv')),
    section('gitops', 'GitOps', GitBranch, '', () => import('../pages/gitops')),
    section('acls', 'Access control', ShieldCheck, 'a', () => import('../pages/acls')),
    section('migration', 'Migration', Truck, '', () => import('../pages/migration')),
  ],
  Incidents: [
    section('alerts', 'Alerts', Bell, 'r', () => import('../pages/alerts')),
    section('anomalies', 'Anomalies', Radar, 'y', () => import('../pages/anomalies')),
    section('remediation', 'Remediation', HeartPulse, 'v', () => import('../pages/remediation')),
    section('metrics', 'Metrics', Activity, 'm', () => import('../pages/metrics')),
    section('capacity', 'Capacity', TrendingUp, 'p', () => import('../pages/capacity')),
  ],
  Traffic: [
    section('dependencies', 'Dependencies', Workflow, 'd', () => import('../pages/dependencies')),
    section('mesh', 'Service mesh', Waypoints, 'h', () => import('../pages/mesh')),
    section('intentions', 'Intentions', ArrowRightLeft, 'i', () => import('../pages/intentions')),
    section('config', 'Config entries', FileCog, 'j', () => import('../pages/config')),
  ],
  Teams: [
    section('portal', 'Portal', BookUser, 'g', () => import('../pages/portal')),
    section('namespaces', 'Namespaces', Blocks, 't', () => import('../pages/namespaces')),
    section('segments', 'Segments', Network, 'w', () => import('../pages/segments')),
    section('usage', 'Usage', Coins, 'u', () => import('../pages/usage')),
  ],
  Sites: [
    section('federation', 'Federation', Globe, 'f', () => import('../pages/federation')),
    section('peers', 'Peers', Handshake, 'z', () => import('../pages/peers')),
    section('edge', 'Edge', Cpu, 'b', () => import('../pages/edge')),
  ],
  Tools: [
    section('backups', 'Backups', DatabaseBackup, '', () => import('../pages/backups')),
    section('sessions', 'Sessions', LockKeyhole, 'l', () => import('../pages/sessions')),
    section('events', 'Events', Radio, 'e', () => import('../pages/events')),
    section('chaos', 'Chaos results', FlaskConical, 'c', () => import('../pages/chaos')),
    section('api', 'API explorer', Braces, 'x', () => import('../pages/api')),
  ],
};

export const SECTIONS = Object.values(GROUPS).flat();

export const enabledSections = () => SECTIONS.filter(({ feature }) => hasFeature(feature));

/**
 * The enabled sections that the token can use. Only sections that need one known permission are
 * hidden: the others list what the token may read, which can be a single key or service.
 * Migration is listed only during a migration.
 */
export function useSections(): Section[] {
  const operator = need('operator:read');
  const needs: Record<string, Need> = {
    backups: operator,
    chaos: operator,
    federation: operator,
    metrics: need('agent:read', useAgent().Node),
    peers: need('peering:read'),
    segments: operator,
  };
  const decisions = useDecisions(Object.values(needs));
  const hidden = Object.keys(needs).filter((_, i) => !decisions[i]);
  if (!useMigrating()) hidden.push('migration');
  return enabledSections().filter(({ id }) => !hidden.includes(id));
}
