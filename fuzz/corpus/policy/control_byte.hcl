key_prefix "app'" { policy = "write" }
key "hp/app/secre*" { policy = "list" }
ser = "read"
