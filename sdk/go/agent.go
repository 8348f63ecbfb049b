package konsul

import (
	"context"
	"encoding/json"
	"net/http"

	"konsul.io/sdk/go/api"
)

// Agent manages the services of the client's current agent, which changes on a failover. With
// several addresses, use [Client.Register] instead.
type Agent struct{ c *Client }

// Services returns the agent's services by ID.
func (a Agent) Services(ctx context.Context, params ...Param) (map[string]api.AgentService, error) {
	return listQuery[map[string]api.AgentService](a.c, "/v1/agent/services", params).get(ctx)
}

// Register adds or replaces a service and its checks.
func (a Agent) Register(ctx context.Context, service ServiceDefinition) error {
	_, err := a.c.JSON(ctx, registerRequest(), service, nil)
	return err
}

// Deregister removes a service and its checks. An unknown ID is not an error.
func (a Agent) Deregister(ctx context.Context, serviceID string) error {
	return a.send(ctx, serviceID, deregisterRequest(serviceID))
}

// UpdateTTL sets a TTL check to passing, warning or critical, and restarts its TTL.
func (a Agent) UpdateTTL(ctx context.Context, checkID, status, output string) error {
	return a.send(ctx, checkID, updateRequest(checkID, status, output))
}

func (a Agent) send(ctx context.Context, id string, r Request) error {
	if err := checkName(id); err != nil {
		return err
	}
	_, err := a.c.Do(ctx, r)
	return err
}

func registerRequest() Request {
	return Request{Method: "PUT", Path: "/v1/agent/service/register", Idempotent: true}
}

func deregisterRequest(serviceID string) Request {
	return Request{Method: "PUT", Path: "/v1/agent/service/deregister/" + Escape(serviceID),
		Accept: []int{http.StatusNotFound}, Idempotent: true}
}

func updateRequest(checkID, status, output string) Request {
	body, _ := json.Marshal(map[string]string{"Status": status, "Output": output})
	return Request{Method: "PUT", Path: "/v1/agent/check/update/" + Escape(checkID), Body: body, Idempotent: true}
}
