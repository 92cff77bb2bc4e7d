package ditto

import (
	"fmt"

	"github.com/fxamacker/cbor/v2"
)

// callsVersion is the version of the library's calls that this SDK speaks.
const callsVersion = 1

// DittoConfig describes the database that [Open] opens. Its With methods change it, and return it for the next one.
type DittoConfig struct {
	// DatabaseID names the database. Only peers with the same id sync.
	DatabaseID string
	// Connect decides whom the device trusts. Nil means small peers only, without a key.
	Connect DittoConfigConnect
	// PersistenceDirectory is the folder of the database. The default is "ditto-" and the id.
	PersistenceDirectory string
	// EncryptionKey has 32 bytes, and encrypts the folder. Nil leaves it unencrypted.
	EncryptionKey []byte
	// SystemParameters are settings by name, which are in force before anything starts.
	SystemParameters map[string]any
}

// DittoConfigConnect is a [*DittoConfigConnectServer] or a [*DittoConfigConnectSmallPeersOnly].
type DittoConfigConnect interface {
	options() fields
}

// DittoConfigConnectServer makes the device log in at a server, and sync with it and with its other devices.
type DittoConfigConnectServer struct {
	// URL is the server's address, such as "https://sync.example.com".
	URL string
	// ServerCAFile is the path of a PEM file with the server's certificate authority. Empty means those of the system.
	ServerCAFile string
}

func (c DittoConfigConnectServer) options() fields {
	return fields{"mode": "server", "url": c.URL, "serverCaFile": absentIfEmpty(c.ServerCAFile)}
}

// DittoConfigConnectSmallPeersOnly makes the device sync with other devices, without a server.
type DittoConfigConnectSmallPeersOnly struct {
	// PrivateKey is the key that the devices share, in PEM, Base64 or DER. With nil, they sync on one machine only.
	PrivateKey []byte
}

func (c DittoConfigConnectSmallPeersOnly) options() fields {
	return fields{"mode": "smallPeersOnly", "privateKey": c.PrivateKey}
}

// DefaultDatabaseID returns the id of [DefaultDittoConfig].
func DefaultDatabaseID() string {
	return "00000000-0000-0000-0000-000000000000"
}

// DefaultDittoConfig returns a new configuration with the default id, for small peers only.
func DefaultDittoConfig() *DittoConfig {
	return &DittoConfig{DatabaseID: DefaultDatabaseID(), Connect: &DittoConfigConnectSmallPeersOnly{}}
}

// WithDatabaseID sets DatabaseID.
func (c *DittoConfig) WithDatabaseID(id string) *DittoConfig {
	c.DatabaseID = id
	return c
}

// WithConnect sets Connect.
func (c *DittoConfig) WithConnect(connect DittoConfigConnect) *DittoConfig {
	c.Connect = connect
	return c
}

// WithPersistenceDirectory sets PersistenceDirectory.
func (c *DittoConfig) WithPersistenceDirectory(path string) *DittoConfig {
	c.PersistenceDirectory = path
	return c
}

// WithEncryptionKey sets EncryptionKey.
func (c *DittoConfig) WithEncryptionKey(key []byte) *DittoConfig {
	c.EncryptionKey = key
	return c
}

// WithSystemParameter adds one of the SystemParameters.
func (c *DittoConfig) WithSystemParameter(name string, value any) *DittoConfig {
	if c.SystemParameters == nil {
		c.SystemParameters = map[string]any{}
	}
	c.SystemParameters[name] = value
	return c
}

// String describes the configuration without its keys.
func (c DittoConfig) String() string {
	return fmt.Sprintf("the database %q in %q", c.DatabaseID, c.PersistenceDirectory)
}

func (c *DittoConfig) orDefault() *DittoConfig {
	if c == nil {
		return DefaultDittoConfig()
	}
	return c
}

func (c *DittoConfig) location() fields {
	c = c.orDefault()
	return fields{"databaseID": c.DatabaseID, "directory": absentIfEmpty(c.PersistenceDirectory)}
}

func (c *DittoConfig) options() (fields, error) {
	parameters, err := encodeValue(c.SystemParameters, "The system parameters", ErrValidationInvalid)
	if err != nil {
		return nil, err
	}
	options := c.location()
	options["callsVersion"] = callsVersion
	options["language"] = "Go"
	options["encryptionKey"] = c.EncryptionKey
	options["systemParameters"] = cbor.RawMessage(parameters)
	if c.Connect != nil {
		options["connect"] = c.Connect.options()
	}
	return options, nil
}

func (c *DittoConfig) hasServer() bool {
	return c.Connect != nil && c.Connect.options()["mode"] == "server"
}

func absentIfEmpty(text string) any {
	if text == "" {
		return nil
	}
	return text
}
