import { currentDc, currentNs, DEFAULT_NS, href } from '../../lib';

/** A service in the mesh. The name and namespace may be `*`; no namespace is the default one. */
export interface MeshName {
  name: string;
  ns?: string;
  peer?: string;
  dc?: string;
}

/** `[peer:PEER/][NAMESPACE/]NAME`. A local service of the selected namespace has only its name. */
export function nameText({ name, ns, peer }: MeshName): string {
  const full = `${ns || DEFAULT_NS}/${name}`;
  if (peer) return `peer:${peer}/${full}`;
  return (ns || DEFAULT_NS) === currentNs() ? name : full;
}

/** Links to the service, or to the peer that has it. */
export function ServiceLink(service: MeshName) {
  const { name, peer } = service;
  const [ns, dc] = [service.ns || DEFAULT_NS, service.dc || currentDc()];
  const text = nameText(service);
  if (name === '*') return <span>{text} (all services)</span>;
  if (peer) return <a href={href(['peers', peer])}>{text}</a>;
  return (
    <a href={href(['services', name], undefined, { ns, dc })}>
      {text}
      {dc !== currentDc() && ` in ${dc}`}
    </a>
  );
}
