Kind = "service-intentions"
Name = "api"
JWT { Providers = [{ Name = "idp" }] }
Sources = [{
  Name = "web"
  Permissions = [
    { Action = "allow", HTTP { PathPrefix = "/admin" },
      JWT { Providers = [{ Name = "idp", VerifyClaims = [{ Path = ["role"], Value = "admin" }] }] } },
    { Action = "allow", HTTP { PathPrefix = "/" } },
  ]
}]
