partition "default" {
  mesh = "read"
  namespace "default" { agent_prefix "" { policy = "read" } }
  namespace_prefix "team-" {
    acl = "write"
    policy = "read"
    node_prefix "" { policy = "read" }
  }
}
