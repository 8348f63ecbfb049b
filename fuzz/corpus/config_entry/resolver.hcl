kind            = "service-resolver"
name            = "web"
default_subset  = "v1"
connect_timeout = 90000000000

subsets "v1" {
  filter       = "Service.Meta.version == v1"
  only_passing = true
}
subsets "all" {}

failover = {
  "v1" = {
    targets { service_subset = "all" }
    targets { service = "old" }
  }
  "*" = { datacenters = "dc2", namespace = "default" }
}

load_balancer = [{
  policy = "ring_hash"
  ring_hash_config { minimum_ring_size = "2048" }
  hash_policies = [
    { field = "cookie", field_value = "id", cookie_config { ttl = "1m" } },
    { source_ip = true },
  ]
}]
