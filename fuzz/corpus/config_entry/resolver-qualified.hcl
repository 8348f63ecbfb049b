Kind = "service-resolver"
Name = "db"
Namespace = "shop"
Failover = { "*" = { Targets = [{ Peer = "east" }, { Namespace = "default", Datacenter = "dc2" }] } }
