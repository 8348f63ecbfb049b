Kind    = "http-route"
Name    = "api"
Parents = [{ Name = "edge" }]
Rules = [{
  Matches  = [{ Path { Match = "prefix", Value = "/v1" } }]
  Filters  = { URLRewrite { Path = "/" } }
  Services = [{ Name = "api" }]
}]
