Kind = "exported-services"
Name = "default"
Services = [{ Name = "*", Namespace = "shop", Consumers = [{ Peer = "east" }] }]
