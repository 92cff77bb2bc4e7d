package main

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
	"weak"

	"ibid/ditto"
)

func (c command) run(transaction *ditto.Transaction) (any, error) {
	switch c.Op {
	case "open":
		return c.keep(c.open())
	case "wait":
		signalled := make(chan struct{})
		signals.Store(c.ID, sync.OnceFunc(func() { close(signalled) }))
		c.write("event", nil)
		<-signalled
		return nil, nil
	case "signal":
		lookUp[func()](&signals, c.Target)()
		return nil, nil
	case "cancel":
		lookUp[interface{ Cancel() }](&created, c.Target).Cancel()
		return nil, nil
	case "executeLate":
		return describeResult(lookUp[*ditto.Transaction](&transactions, c.Target).Execute(c.Query))
	case "listen":
		c.listen(lookUp[stream](&created, c.Target))
		return nil, nil
	case "repeat":
		for range c.Times {
			if _, err := c.Command.run(transaction); err != nil {
				return nil, err
			}
		}
		return nil, nil
	}
	if kept, ok := lookUp[any](&created, c.DB).(keptStore); ok {
		return c.runOnStore(kept)
	}
	return c.runOn(lookUp[*ditto.Ditto](&created, c.DB), transaction)
}

func (c command) runOn(db *ditto.Ditto, transaction *ditto.Transaction) (any, error) {
	args := fromNotation(c.Args).(object)
	switch c.Op {
	case "close":
		return nil, db.Close()
	case "execute":
		if c.InTransaction {
			return describeResult(transaction.Execute(c.Query, args))
		}
		return describeResult(db.Store().Execute(c.Query, args))
	case "resave":
		result, err := db.Store().Execute(c.Query)
		if err != nil {
			return nil, err
		}
		return describeResult(db.Store().Execute(c.Statement, object{"doc": result.Item(0).Value()}))
	case "transaction":
		return nil, c.transact(db.Store())
	case "keepOnlyStore":
		created.Store(c.DB, keptStore{db.Store(), weak.Make(db)})
		runtime.GC()
		return nil, nil
	case "stream":
		return c.keep(stream{db.Store(), c.Query}, nil)
	case "observe":
		return c.keep(c.observe(db.Store(), args))
	case "observeOnce":
		for result, err := range db.Store().Observe(context.Background(), c.Query, args) {
			if err != nil {
				return nil, err
			}
			return object{"rows": rowsOf(result)}, nil
		}
		return nil, errors.New("the observer has ended without a result")
	case "subscribe":
		if c.Priority == "" {
			return c.keep(db.Sync().RegisterSubscription(c.Query, args))
		}
		options := &ditto.SyncSubscriptionOptions{Priority: c.Priority}
		return c.keep(db.Sync().RegisterSubscriptionWithOptions(c.Query, options, args))
	case "transports":
		return nil, db.UpdateTransportConfig(c.editTransports)
	case "sync":
		if c.Active {
			return nil, db.Sync().Start()
		}
		return nil, db.Sync().Stop()
	case "awaitComplete":
		return nil, db.Sync().WhenSubscriptionsComplete(context.Background())
	case "awaitSynced":
		return nil, db.Sync().WhenSyncedToServer(context.Background(), c.Commit)
	case "login":
		clientInfo, err := db.Auth().Login(c.Token, c.Provider)
		return object{"clientInfo": nullIfEmpty(clientInfo)}, err
	case "onExpiration":
		return nil, db.Auth().SetExpirationHandler(c.expirationHandler())
	case "logout":
		return nil, db.Auth().Logout()
	case "remember":
		return nil, db.Auth().Remember(c.Secret)
	case "lock":
		return nil, db.Auth().Lock()
	case "switchTo":
		return nil, db.Auth().SwitchTo(c.User, c.Secret)
	case "remembered":
		users, err := db.Auth().RememberedUsers()
		return object{"users": users}, err
	case "status":
		var userID string
		if auth := db.Auth(); auth != nil {
			userID = auth.Status().UserID
		}
		return object{"userID": nullIfEmpty(userID), "isSyncActive": db.Sync().IsActive()}, nil
	case "attach":
		attachment, err := db.Store().NewAttachment(c.Path, c.Metadata)
		if err != nil {
			return nil, err
		}
		created.Store(c.ID, attachment)
		return object{"id": attachment.ID(), "len": attachment.Len()}, nil
	case "fetch":
		result, err := db.Store().Execute(c.Query)
		if err != nil {
			return nil, err
		}
		return c.keep(db.Store().FetchAttachment(result.Item(0).Value()[c.Field], c.reportFetch))
	case "describe":
		metadata := ditto.Document{}
		for name, value := range c.Metadata {
			metadata[name] = value
		}
		return nil, errors.Join(db.SetDeviceName(c.Name), db.Presence().SetPeerMetadata(metadata))
	case "presence":
		observer := db.Presence().Observe(c.reportGraph)
		return c.keep(observer, observer.Err())
	}
	return nil, fmt.Errorf("unknown operation %q", c.Op)
}

func (c command) open() (*ditto.Ditto, error) {
	config := ditto.DefaultDittoConfig().WithDatabaseID(c.DatabaseID).WithPersistenceDirectory(c.Directory)
	if c.URL != "" {
		config.WithConnect(&ditto.DittoConfigConnectServer{URL: c.URL, ServerCAFile: c.CAFile})
	} else if c.PrivateKey != "" {
		config.WithConnect(&ditto.DittoConfigConnectSmallPeersOnly{PrivateKey: []byte(c.PrivateKey)})
	}
	if c.EncryptionKey != "" {
		config.WithEncryptionKey(must(hex.DecodeString(c.EncryptionKey)))
	}
	db, err := ditto.Open(config)
	if err != nil {
		return nil, err
	}
	return db, db.UpdateTransportConfig(func(config *ditto.TransportConfig) { config.SetAllPeerToPeerEnabled(false) })
}

// A keptStore does not keep its Ditto, but can close that while the SDK does.
type keptStore struct {
	*ditto.Store
	db weak.Pointer[ditto.Ditto]
}

func (c command) runOnStore(store keptStore) (any, error) {
	if c.Op == "execute" {
		return describeResult(store.Execute(c.Query, fromNotation(c.Args).(object)))
	}
	if db := store.db.Value(); db != nil {
		return nil, db.Close()
	}
	return nil, nil
}

type canceller context.CancelFunc

func (cancel canceller) Cancel() { cancel() }

// A stream is a call of Store.Observe that waits for the context of its listener.
type stream struct {
	store *ditto.Store
	query string
}

func (c command) listen(results stream) {
	ctx, cancel := context.WithCancel(context.Background())
	resumed := make(chan struct{}, 1)
	created.Store(c.ID, canceller(cancel))
	signals.Store(c.ID, func() { resumed <- struct{}{} })
	go func() {
		for result, err := range results.store.Observe(ctx, results.query) {
			if err != nil {
				return
			}
			c.write("event", object{"rows": rowsOf(result)})
			select {
			case <-resumed:
			case <-ctx.Done():
			}
		}
	}()
}

func (c command) transact(store *ditto.Store) (err error) {
	options := &ditto.TransactionOptions{IsReadOnly: c.ReadOnly}
	if c.Cancellable {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		created.Store(c.ID, canceller(cancel))
		c.write("event", nil)
		_, err = store.TransactionContext(ctx, options, c.runSteps)
		return err
	}
	if c.BlocksUI {
		runtime.LockOSThread() // as Go's toolkits do with the thread of their user interface
		defer runtime.UnlockOSThread()
		c.write("event", nil)
	}
	_, err = store.Transaction(options, c.runSteps)
	return err
}

func (c command) runSteps(transaction *ditto.Transaction) (ditto.TransactionCompletionAction, error) {
	transactions.Store(c.ID, transaction)
	for _, step := range c.Steps {
		step.answer(transaction)
	}
	switch c.End {
	case "rollback":
		return ditto.TransactionCompletionActionRollback, nil
	case "throw":
		return ditto.TransactionCompletionActionCommit, errApp
	}
	return ditto.TransactionCompletionActionCommit, nil
}

func (c command) observe(store *ditto.Store, args object) (*ditto.StoreObserver, error) {
	report := func(result *ditto.QueryResult) { c.write("event", object{"rows": rowsOf(result)}) }
	if !c.Manual {
		return store.RegisterObserver(c.Query, args, report)
	}
	return store.RegisterObserverWithSignalNext(c.Query, args, func(result *ditto.QueryResult, signalNext func()) {
		signals.Store(c.ID, signalNext)
		report(result)
	})
}

func (c command) editTransports(config *ditto.TransportConfig) {
	config.PeerToPeer.LAN.Enabled, config.PeerToPeer.LAN.MDNSEnabled = c.LAN, c.LAN
	config.Connect.TCPServers = c.Connect
	config.Listen.TCP.Enabled = false
	if c.Listen != nil {
		config.Listen.TCP = ditto.TCPListenConfig{Enabled: true, InterfaceIP: "127.0.0.1", Port: *c.Listen}
	}
}

func (c command) expirationHandler() ditto.AuthenticationExpirationHandler {
	var calls atomic.Int64
	return func(db *ditto.Ditto, left time.Duration) {
		var err error
		if len(c.Tokens) > 0 {
			_, err = db.Auth().Login(c.Tokens[min(int(calls.Add(1)), len(c.Tokens))-1], c.Provider)
		}
		c.write("event", object{"secondsLeft": left.Seconds(), "error": codeOf(err)})
	}
}

func (c command) reportFetch(event *ditto.AttachmentFetchEvent) {
	err := event.Err
	switch event.Type {
	case ditto.FetchEventTypeProgress:
		c.write("event", object{"type": "progress", "downloaded": event.DownloadedBytes, "total": event.TotalBytes})
	case ditto.FetchEventTypeCompleted:
		defer event.Attachment.Close()
		if err = event.Attachment.CopyToPath(c.Path); err == nil {
			c.write("event", object{"type": "completed", "metadata": event.Attachment.Metadata()})
		}
	}
	if errors.Is(event.Err, ditto.ErrStoreAttachmentNotFound) {
		c.write("event", object{"type": "deleted"})
	} else if err != nil {
		c.write("event", object{"type": "failed", "code": codeOf(err)})
	}
}

func (c command) reportGraph(graph *ditto.PresenceGraph) {
	describe := func(peer *ditto.Peer) object {
		return object{
			"key":                 peer.PeerKey,
			"name":                peer.DeviceName,
			"metadata":            peer.PeerMetadata,
			"isConnectedToServer": peer.IsConnectedToDittoServer,
		}
	}
	remote := []object{}
	for _, peer := range graph.RemotePeers {
		remote = append(remote, describe(peer))
	}
	c.write("event", object{"local": describe(graph.LocalPeer), "remote": remote})
}
