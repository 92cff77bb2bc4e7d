package tests

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"ibid/ditto"
)

func TestAnAttachmentIsReadAcrossSeveralCalls(t *testing.T) {
	store := open(t).Store()
	data := bytes.Repeat([]byte("photo"), 900_000) // more than one read has
	created := must(store.NewAttachmentFromBytes(data, map[string]string{"name": "a.jpg"}))
	document := ditto.QueryArguments{"car": ditto.Document{"photo": created}}
	must(store.Execute("INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS (:car)", document))
	created.Close()
	wantError(t, errorOf(created.Data()), ditto.ErrStoreAttachmentNotFound)

	result := must(store.Execute("SELECT * FROM COLLECTION cars (photo ATTACHMENT)"))
	token := must(ditto.UnmarshalItems[struct{ Photo ditto.AttachmentToken }](result))[0].Photo
	fetched := must(store.FetchAttachmentContext(t.Context(), token))
	wantEqual(t, fetched.Token(), created.Token())
	wantEqual(t, bytes.Equal(must(fetched.Data()), data), true)
	reader := fetched.Reader()
	must(reader.Seek(-7, io.SeekEnd))
	wantEqual(t, string(must(io.ReadAll(reader))), "tophoto")
	wantEqual(t, must(must(store.NewAttachmentFromBytes(nil, nil)).Data()), []byte{})
}

func TestAFetchWithoutASourceCanBeCancelled(t *testing.T) {
	token := must(open(t).Store().NewAttachmentFromBytes([]byte("far away"), nil)).Token()
	store := open(t).Store()
	ends := make(chan ditto.FetchEventType)
	fetcher := must(store.FetchAttachment(token, func(event *ditto.AttachmentFetchEvent) {
		if event.Type != ditto.FetchEventTypeProgress {
			ends <- event.Type
		}
	}))
	wantEqual(t, store.AttachmentFetchers()[0] == fetcher, true)
	fetcher.Cancel()
	wantEqual(t, receive(t, ends), ditto.FetchEventTypeCanceled)

	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	wantError(t, errorOf(store.FetchAttachmentContext(ctx, token)), context.DeadlineExceeded)
	wantError(t, errorOf(store.FetchAttachmentContext(t.Context(), "no token")), ditto.ErrStoreAttachmentTokenInvalid)
}

func TestAHandlerDecidesWhoConnects(t *testing.T) {
	hub, till := open(t), open(t)
	check(hub.SetTransportConfig(ditto.NewTransportConfig())) // keeps the hub off the network
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	address := listener.Addr().(*net.TCPAddr)
	requests, decisions := make(chan *ditto.ConnectionRequest, 100), make(chan ditto.ConnectionRequestAuthorization)
	check(hub.Presence().SetConnectionRequestHandler(func(asked *ditto.ConnectionRequest) ditto.ConnectionRequestAuthorization {
		requests <- asked
		return <-decisions
	}))
	defer close(decisions)
	check(hub.UpdateTransportConfig(func(config *ditto.TransportConfig) {
		config.Listen.TCP = ditto.TCPListenConfig{Enabled: true, InterfaceIP: "127.0.0.1", Port: address.Port}
	}))
	conditions := make(chan ditto.TransportConditionEvent, 100)
	hub.ObserveTransportConditions(func(event ditto.TransportConditionEvent) { conditions <- event })
	wantError(t, hub.Sync().Start(), ditto.ErrTransportListenFailed)
	check(listener.Close())
	must(hub.Sync().RegisterSubscription("SELECT * FROM cars"))
	check(hub.Sync().Start())
	for receive(t, conditions) != (ditto.TransportConditionEvent{Source: ditto.ConditionSourceTCP, Condition: ditto.TransportConditionOK}) {
		continue
	}

	dialling := ditto.Connect{TCPServers: []string{address.String()}, WebsocketURLs: []string{}, RetryInterval: time.Second}
	check(till.SetTransportConfig(&ditto.TransportConfig{Connect: dialling}))
	wantEqual(t, till.TransportConfig().Connect, dialling)
	check(till.Presence().SetPeerMetadata(ditto.Document{"till": 7}))
	check(till.Sync().Start())
	commitID, _ := must(insert(till.Store(), car("a"))).CommitID()

	request := receive(t, requests)
	wantEqual(t, request.PeerKey, till.PeerKey())
	wantEqual(t, request.PeerMetadata, ditto.Document{"till": int64(7)})
	decisions <- ditto.ConnectionRequestAuthorizationDeny
	receive(t, requests)
	wantCars(t, hub.Store())
	decisions <- ditto.ConnectionRequestAuthorizationAllow
	check(receive(t, inBackground(func() error { return till.Sync().WhenSynced(t.Context(), commitID, hub.PeerKey()) })))
	wantCars(t, hub.Store(), "a")
	await(t, "the hub sees the till", func() bool { return len(hub.Presence().Graph().RemotePeers) == 1 })
}

func TestTheDeviceKeepsItsSettings(t *testing.T) {
	db := open(t)
	check(db.SetDeviceName("till 1"))
	wantEqual(t, db.DeviceName(), "till 1")
	check(db.Presence().SetPeerMetadataJSONString(`{"n":1.5}`))
	wantEqual(t, db.Presence().PeerMetadata(), ditto.Document{"n": 1.5})
	wantError(t, db.SetOfflineOnlyLicenseToken(" "), ditto.ErrActivationLicenseTokenVerificationFailed)

	info := db.SmallPeerInfo()
	wantEqual(t, info.IsEnabled(), true)
	check(info.SetMetadata(ditto.Document{"shop": 3}))
	wantEqual(t, info.MetadataJSONString(), `{"shop":3}`)
	check(info.SetSyncScope(ditto.SmallPeerInfoSyncScopeLocalPeerOnly))
	wantEqual(t, info.SyncScope(), ditto.SmallPeerInfoSyncScopeLocalPeerOnly)
	check(info.SetEnabled(false))
	wantEqual(t, info.IsEnabled(), false)

	items := make(chan *ditto.DiskUsageItem, 100)
	db.DiskUsage().Observe(func(item *ditto.DiskUsageItem) { items <- item })
	for _, item := range []*ditto.DiskUsageItem{must(db.DiskUsage().Item()), receive(t, items)} {
		if item.Type != ditto.FileSystemTypeDirectory || item.SizeInBytes == 0 || len(item.Children) == 0 {
			t.Errorf("the folder is %+v", item)
		}
	}
	wantError(t, db.DiskUsage().Observe(nil).Err(), ditto.ErrValidationInvalid)
}

func TestAClosedDatabaseIsEncryptedAndDeleted(t *testing.T) {
	config, key := newConfig(t), bytes.Repeat([]byte{7}, 32)
	db := must(ditto.Open(config))
	must(insert(db.Store(), car("a")))
	wantError(t, ditto.DeleteStore(config), ditto.ErrStorePersistenceDirectoryLocked)
	check(db.Close())

	check(ditto.ChangeEncryptionKey(config, key))
	wantError(t, errorOf(ditto.Open(config)), ditto.ErrEncryptionKeyRequired)
	db = must(ditto.Open(config.WithEncryptionKey(key)))
	wantCars(t, db.Store(), "a")
	check(db.Close())
	wantEqual(t, strings.Contains(fmt.Sprint(config), "7 7"), false)

	check(ditto.DeleteStore(config))
	wantError(t, errorOf(ditto.Open(newConfig(t).WithSystemParameter("no_such", 1))), ditto.ErrValidationInvalid)
	db = must(ditto.Open(config.WithEncryptionKey(nil)))
	wantCars(t, db.Store())
	check(db.Close())
}

func TestTheLogReachesItsCallbackAndItsFiles(t *testing.T) {
	open(t)
	lines, folder := captureLog(t), t.TempDir()
	check(ditto.SetLogFile(filepath.Join(folder, "app.log")))
	ditto.SetMinimumLogLevel(ditto.LogLevelWarning)
	defer ditto.SetMinimumLogLevel(ditto.LogLevelInfo)
	wantEqual(t, ditto.MinimumLogLevel(), ditto.LogLevelWarning)
	ditto.LogInfo("a line of little weight")
	ditto.LogWarningF("a line of weight %d", 2)
	await(t, "a line of the app arrives", func() bool {
		line := receive(t, lines)
		wantEqual(t, strings.Contains(line, "little weight"), false)
		return strings.HasPrefix(line, "Warning: ") && strings.Contains(line, "a line of weight 2")
	})
	await(t, "the file has the line", func() bool {
		return bytes.Contains(must(os.ReadFile(filepath.Join(folder, "app.log"))), []byte("a line of weight 2"))
	})
	check(ditto.SetLogFile(""))

	archive := filepath.Join(folder, "log.gz")
	wantEqual(t, int64(must(ditto.ExportLog(archive))), must(os.Stat(archive)).Size())
	wantError(t, errorOf(ditto.ExportLog(archive)), fs.ErrExist)
}

func TestTheHeapsLimitIsFixedOnceTheLibraryRuns(t *testing.T) {
	wantEqual(t, strings.Count(ditto.Version(), "."), 2)
	wantError(t, ditto.SetHeapLimit(77<<20), ditto.ErrValidationInvalid)
}

// A lineWriter passes on each write of a logger.
type lineWriter chan string

func (lines lineWriter) Write(line []byte) (int, error) {
	lines <- string(line)
	return len(line), nil
}

func TestTheLogReachesASlogLogger(t *testing.T) {
	lines := make(lineWriter, 10_000)
	check(ditto.SetLogger(slog.New(slog.NewTextHandler(lines, nil))))
	defer func() { check(ditto.SetLogger(nil)) }()
	ditto.LogWarning("a line for slog")
	await(t, "the line arrives", func() bool {
		line := receive(t, lines)
		return strings.Contains(line, "level=WARN") && strings.Contains(line, "a line for slog")
	})
}

func TestTrimmingTheMemoryKeepsTheDocuments(t *testing.T) {
	store := openWithCar(t).Store()
	check(ditto.TrimMemory())
	wantCars(t, store, "a")
}

func TestARelativeFileLiesInThePresentWorkingDirectory(t *testing.T) {
	store := open(t).Store()
	t.Chdir(t.TempDir())
	check(os.Mkdir("photos", 0o700))
	check(os.WriteFile("photos/given", []byte("pixels"), 0o600))
	check(must(store.NewAttachment("photos/given", nil)).CopyToPath("photos/copy"))
	wantEqual(t, string(must(os.ReadFile("photos/copy"))), "pixels")
}

func TestARelativeFolderNamesOneDatabaseInEveryWorkingDirectory(t *testing.T) {
	config := newConfig(t).WithPersistenceDirectory(must(filepath.Rel(must(os.Getwd()), t.TempDir())))
	db := must(ditto.Open(config))
	deeper := filepath.Join(t.TempDir(), must(os.Getwd()))
	check(os.MkdirAll(deeper, 0o700))
	t.Chdir(deeper)
	must(insert(db.Store(), car("a")))
	check(db.Close())
	db = must(ditto.Open(config))
	wantCars(t, db.Store(), "a")
	check(db.Close())
}
