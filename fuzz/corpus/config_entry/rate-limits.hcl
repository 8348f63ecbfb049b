Kind     = "service-defaults"
Name     = "api"
Protocol = "http"
RateLimits {
  InstanceLevel {
    RequestsPerSecond = 1000
    RequestsMaxBurst  = 1500
    Routes            = [{ PathPrefix = "/login", RequestsPerSecond = 10 }]
  }
}
