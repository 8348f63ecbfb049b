// Package konsul is a client for Konsul with failover between agents, safe retries, resumable
// watches, locks with fencing tokens, self-renewing registration and login.
//
// Start with [New]. [Client.Do] and [Client.JSON] reach every other endpoint, and package
// [konsul.io/sdk/go/api] has the types of their requests and responses. The behaviour that all
// Konsul SDKs share is described in docs/guides/sdks.md of the repository.
package konsul

import "konsul.io/sdk/go/api"

// KVEntry is a key with its value.
type KVEntry = api.KvEntry

// KVOp is one operation of a transaction.
type KVOp = api.KvOp

// TxnFailure is a failed operation of a transaction.
type TxnFailure = api.TxnFailure

// ServiceDefinition is a service instance to register with an agent.
type ServiceDefinition = api.ServiceDefinition

// Instance is a service instance with its node and checks.
type Instance = api.Instance
