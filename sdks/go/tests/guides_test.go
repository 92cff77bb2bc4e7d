package tests

import (
	"fmt"
	"net"
	"testing"

	"ibid/ditto"
)

// These tests make the calls that Ditto's guides on sync scopes and on the sync status show.

func openOffline(t *testing.T) *ditto.Ditto {
	db := open(t)
	check(db.SetTransportConfig(ditto.NewTransportConfig()))
	return db
}

func describePeers(result *ditto.QueryResult) (peers string) {
	defer result.Close()
	for _, item := range result.Items() {
		peer := item.Value()
		if documents, ok := peer["documents"].(map[string]any); ok {
			peers += fmt.Sprintf("%s: %s", peer["_id"].(string), documents["sync_session_status"].(string))
		}
	}
	return peers
}

func TestASyncScopeIsSetBeforeTheStart(t *testing.T) {
	db := openOffline(t)
	scopes := ditto.QueryArguments{"syncScopes": ditto.Document{"local_mesh_orders": "SmallPeersOnly"}}
	must(db.Store().Execute("ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :syncScopes", scopes)).Close()
	check(db.Sync().Start())
	shown := must(db.Store().Execute("SHOW USER_COLLECTION_SYNC_SCOPES")).Item(0).JSONString()
	wantEqual(t, shown, `{"user_collection_sync_scopes":{"local_mesh_orders":"SmallPeersOnly"}}`)
}

func TestTheSyncStatusIsReadAndObserved(t *testing.T) {
	hub, till := openOffline(t), openOffline(t)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	address := listener.Addr().(*net.TCPAddr)
	check(listener.Close())
	check(hub.UpdateTransportConfig(func(config *ditto.TransportConfig) {
		config.Listen.TCP = ditto.TCPListenConfig{Enabled: true, InterfaceIP: "127.0.0.1", Port: address.Port}
	}))
	check(till.UpdateTransportConfig(func(config *ditto.TransportConfig) {
		config.Connect.TCPServers = []string{address.String()}
	}))
	check(hub.Sync().Start())
	check(till.Sync().Start())

	observed, want := make(chan string, 1000), hub.PeerKey()+": Connected"
	observer := must(till.Store().RegisterObserver("SELECT * FROM system:data_sync_info", nil, func(result *ditto.QueryResult) {
		observed <- describePeers(result)
	}))
	defer observer.Cancel()
	await(t, "the hub is connected", func() bool { return receive(t, observed) == want })
	wantEqual(t, describePeers(must(till.Store().Execute("SELECT * FROM system:data_sync_info"))), want)
}

func TestAMutationHasACommitID(t *testing.T) {
	store := open(t).Store()
	earlier, _ := must(insert(store, car("123"))).CommitID()
	commitID, ok := must(store.Execute("UPDATE cars SET color = 'blue' WHERE _id = '123'")).CommitID()
	wantEqual(t, ok && commitID > earlier, true)
}
