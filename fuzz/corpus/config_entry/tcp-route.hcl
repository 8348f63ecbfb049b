Kind = "tcp-route"
Name = "db"
Namespace = "shop"
Parents = [{ Name = "edge", Namespace = "default", SectionName = "sql" }]
Services = [{ Name = "db" }]
