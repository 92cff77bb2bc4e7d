package ditto

import (
	"cmp"
	"context"
	"maps"
)

// Sync exchanges documents with other peers. The collections system:data_sync_info, system:sync_peers and
// system:undelivered show its status.
type Sync struct {
	client *client
}

// A SyncSubscription asks other peers for documents until it is cancelled or the database closes.
type SyncSubscription struct {
	queryWatch
}

// A SyncSubscriptionPriority is how urgently a device wants the first transfer of a subscription. Later changes arrive
// in one order for all priorities.
type SyncSubscriptionPriority string

// The priorities, most urgent first.
const (
	SyncSubscriptionPriorityHigh   SyncSubscriptionPriority = "High"
	SyncSubscriptionPriorityNormal SyncSubscriptionPriority = "Normal"
	SyncSubscriptionPriorityLow    SyncSubscriptionPriority = "Low"
	SyncSubscriptionPriorityBulk   SyncSubscriptionPriority = "Bulk"
)

// SyncSubscriptionOptions describe a subscription. Nil means the defaults.
type SyncSubscriptionOptions struct {
	// Priority is Normal if it is empty.
	Priority SyncSubscriptionPriority
}

// Start begins to connect, and reconnects by itself. With a server, the expiration handler must be set before.
func (s *Sync) Start() error {
	return s.client.do("sync.start", nil)
}

// Stop ends all connections. The subscriptions stay, and the store keeps working.
func (s *Sync) Stop() error {
	return s.client.do("sync.stop", nil)
}

// IsActive reports whether sync has started, and neither Stop nor a logout has ended it.
func (s *Sync) IsActive() bool {
	return get[bool](s.client, "sync.isActive")
}

// Reconnect reports that the network has changed, so that every backoff ends and discovery starts again.
func (s *Sync) Reconnect() error {
	return s.client.do("sync.reconnect", nil)
}

// RegisterSubscription asks for the documents that "SELECT * FROM collection [WHERE condition]" selects.
func (s *Sync) RegisterSubscription(query string, args ...QueryArguments) (*SyncSubscription, error) {
	return s.RegisterSubscriptionWithOptions(query, nil, args...)
}

// RegisterSubscriptionWithOptions is like [Sync.RegisterSubscription], with a priority: remote peers complete the more
// urgent subscriptions first.
func (s *Sync) RegisterSubscriptionWithOptions(
	query string, options *SyncSubscriptionOptions, args ...QueryArguments,
) (*SyncSubscription, error) {
	merged := maps.Clone(merge(args))
	request, err := newStatement(query, merged)
	if err != nil {
		return nil, err
	}
	if options != nil {
		request.Priority = string(options.Priority)
	}
	subscription := &SyncSubscription{queryWatch{s.client.newWatch("sync.subscribe", keepLatest), query, merged}}
	if err := subscription.start(subscription, &request); err != nil {
		return nil, err
	}
	return subscription, nil
}

// Subscriptions returns the subscriptions that have not ended.
func (s *Sync) Subscriptions() []*SyncSubscription {
	return active[*SyncSubscription](s.client)
}

// WhenSubscriptionsComplete waits until this device has all that its subscriptions select of what its remote peers had
// at connection. It keeps waiting while the device is offline.
func (s *Sync) WhenSubscriptionsComplete(ctx context.Context) error {
	return s.awaitArrival(ctx, "sync.completion", fields{})
}

// WhenSyncedToServer waits until a server has stored everything up to the commit, with its attachments. It keeps
// waiting while the device is offline.
func (s *Sync) WhenSyncedToServer(ctx context.Context, commitID uint64) error {
	return s.awaitArrival(ctx, "sync.arrival", fields{"commit": commitID})
}

// WhenSynced is like [Sync.WhenSyncedToServer], for one peer of the presence graph.
func (s *Sync) WhenSynced(ctx context.Context, commitID uint64, peerKey string) error {
	return s.awaitArrival(ctx, "sync.arrival", fields{"commit": commitID, "peerKey": peerKey})
}

func (s *Sync) awaitArrival(ctx context.Context, method string, arguments fields) error {
	w := s.client.newWatch(method, keepLatest)
	if err := w.start(w, arguments); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, w.Cancel)()
	for hasArrived := range events[bool](w) {
		if hasArrived {
			return nil
		}
	}
	return cmp.Or(w.Err(), ctx.Err())
}
