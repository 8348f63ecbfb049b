package konsul

import (
	"context"

	"konsul.io/sdk/go/api"
)

func listQuery[T any](c *Client, path string, params []Param) query[T] {
	return query[T]{c, Request{Path: path, Query: values(params)}, nil, decodeAs[T]}
}

func namedQuery[T any](c *Client, path, name string, params []Param) query[T] {
	q := listQuery[T](c, path+Escape(name), params)
	q.err = checkName(name)
	return q
}

// Catalog lists nodes and services, and registers those that have no agent.
type Catalog struct{ c *Client }

// Services returns the tags of each service, by name.
func (c Catalog) Services(ctx context.Context, params ...Param) (map[string][]string, error) {
	return listQuery[map[string][]string](c.c, "/v1/catalog/services", params).get(ctx)
}

// Service returns the instances of a service, whether healthy or not.
func (c Catalog) Service(ctx context.Context, name string, params ...Param) ([]api.ServiceNode, error) {
	return namedQuery[[]api.ServiceNode](c.c, "/v1/catalog/service/", name, params).get(ctx)
}

// Nodes returns all nodes.
func (c Catalog) Nodes(ctx context.Context, params ...Param) ([]api.Node, error) {
	return listQuery[[]api.Node](c.c, "/v1/catalog/nodes", params).get(ctx)
}

// Register adds or updates a node, with an optional service and checks.
func (c Catalog) Register(ctx context.Context, request api.RegisterRequest) error {
	_, err := c.c.JSON(ctx, Request{Method: "PUT", Path: "/v1/catalog/register"}, request, nil)
	return err
}

// Deregister removes a service or a check, or else the whole node.
func (c Catalog) Deregister(ctx context.Context, request api.DeregisterRequest) error {
	_, err := c.c.JSON(ctx, Request{Method: "PUT", Path: "/v1/catalog/deregister"}, request, nil)
	return err
}

// Health reports service instances with their checks.
type Health struct{ c *Client }

// Service returns the instances of a service. Pass [Passing] to get only the healthy ones.
func (h Health) Service(ctx context.Context, name string, params ...Param) ([]Instance, error) {
	return namedQuery[[]Instance](h.c, "/v1/health/service/", name, params).get(ctx)
}

// WatchService watches the result of [Health.Service].
func (h Health) WatchService(name string, options WatchOptions, params ...Param) *Watch[[]Instance] {
	return namedQuery[[]Instance](h.c, "/v1/health/service/", name, params).watch(options)
}
