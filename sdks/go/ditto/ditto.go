package ditto

import (
	"context"
	"sync"
)

// Ditto is an open database.
type Ditto struct {
	client   *client
	identity identity
	store    *Store
	auth     *Authenticator
	presence *Presence

	closing          sync.Once
	transportUpdates sync.Mutex
}

type identity struct {
	DatabaseID string `cbor:"databaseID"`
	Directory  string `cbor:"directory"`
	PeerKey    string `cbor:"peerKey"`
}

// Open opens a database, and creates it if there is none. Only one Ditto can have a folder open at a time.
func Open(config *DittoConfig) (*Ditto, error) {
	return OpenContext(context.Background(), config)
}

// OpenContext is like [Open], and gives up when the context ends. The context does not govern the open database.
func OpenContext(ctx context.Context, config *DittoConfig) (*Ditto, error) {
	config = config.orDefault()
	options, err := config.options()
	if err != nil {
		return nil, err
	}
	c, err := newClient()
	if err != nil {
		return nil, err
	}
	opened, err := call[identity](ctx, c, "database.open", options)
	if err != nil {
		c.close()
		return nil, err
	}
	logIfUnshipped()
	d := &Ditto{client: c, identity: opened, store: &Store{client: c}, presence: &Presence{client: c}}
	if config.hasServer() {
		d.auth = &Authenticator{ditto: d}
	}
	return d, nil
}

// Close stops sync, ends the observers, rolls back the open transactions, and returns once the folder is unlocked.
// Writes that have reached the library finish, and other calls in flight fail with [ErrStoreClosed]. A second Close
// waits for the first, and returns nil.
func (d *Ditto) Close() (err error) {
	d.closing.Do(func() {
		// The reply takes the queue, so that the answers of finished writes reach their callers before it.
		_, err = d.client.send(context.Background(), "database.close", nil)
		d.client.close()
	})
	return err
}

// IsClosed reports whether Close has finished.
func (d *Ditto) IsClosed() bool {
	select {
	case <-d.client.stopped:
		return true
	default:
		return false
	}
}

// Store returns the local documents.
func (d *Ditto) Store() *Store { return d.store }

// Sync returns the control of sync and subscriptions.
func (d *Ditto) Sync() *Sync { return &Sync{d.client} }

// Auth returns the logins, or nil if the configuration has no server.
func (d *Ditto) Auth() *Authenticator { return d.auth }

// Presence returns the view of the other devices.
func (d *Ditto) Presence() *Presence { return d.presence }

// SmallPeerInfo returns the control of what the device reports to a server about itself.
func (d *Ditto) SmallPeerInfo() *SmallPeerInfo { return &SmallPeerInfo{d.client} }

// DiskUsage returns the view of the folder's size.
func (d *Ditto) DiskUsage() *DiskUsage { return &DiskUsage{d.client} }

// DatabaseID returns the id of the database.
func (d *Ditto) DatabaseID() string { return d.identity.DatabaseID }

// AbsolutePersistenceDirectory returns the folder of the database.
func (d *Ditto) AbsolutePersistenceDirectory() string { return d.identity.Directory }

// PeerKey returns the key by which other peers know this device.
func (d *Ditto) PeerKey() string { return d.identity.PeerKey }

// DeviceName returns the name that other devices see in their presence graph.
func (d *Ditto) DeviceName() string {
	return get[struct{ Name string }](d.client, "device.get").Name
}

// SetDeviceName sets the name that other devices see from the next start of sync.
func (d *Ditto) SetDeviceName(name string) error {
	return d.client.do("device.set", fields{"name": name})
}

// SetOfflineOnlyLicenseToken accepts any token that is not blank. Ibid needs no licence.
func (d *Ditto) SetOfflineOnlyLicenseToken(token string) error {
	return d.client.do("device.setLicense", fields{"token": token})
}

// IsActivated reports true, because Ibid needs no licence.
func (d *Ditto) IsActivated() bool { return true }
