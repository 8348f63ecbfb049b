key_prefix "app/" { policy = "write" }
key "app/secret" { policy = "deny" }
key_glob "app/*/config/**" { policy = "list" }
service_prefix "" { policy = "read" intentions = "write" }
operator = "read"
