package ditto

import (
	"sync"
	"sync/atomic"
)

var (
	processOpening sync.Mutex
	processHandle  atomic.Uint64 // 0 until the queue is open
)

// processQueue serves the calls that need no database. They block, so it needs no goroutine. A failure to open it may
// pass, so the next call tries again.
func processQueue() (queue, error) {
	if processHandle.Load() == 0 {
		processOpening.Lock()
		defer processOpening.Unlock()
		if processHandle.Load() == 0 {
			q, err := openQueue()
			if err != nil {
				return 0, err
			}
			processHandle.Store(uint64(q))
		}
	}
	return queue(processHandle.Load()), nil
}

func callProcess[T any](method string, arguments any) (reply T, err error) {
	request, err := encodeRequest(method, arguments)
	if err != nil {
		return reply, err
	}
	q, err := processQueue()
	if err != nil {
		return reply, err
	}
	body, err := bodyOf(q.call(method, request))
	if err != nil {
		return reply, err
	}
	return decode[T](body)
}

func doInProcess(method string, arguments any) error {
	_, err := callProcess[any](method, arguments)
	return err
}

// SetHeapLimit limits the heap of the library, which all databases of the process share and which is separate from
// Go's. The default is the variable IBID_HEAP_MB, or 512 MiB. It fails once any other function has started the library.
func SetHeapLimit(bytes uint64) error {
	if err := loadLibrary(); err != nil {
		return err
	}
	return startError(library.setHeapLimit(bytes))
}

// TrimMemory empties the caches of all databases, and returns the library's unused memory to the system.
func TrimMemory() error {
	return doInProcess("process.trimMemory", nil)
}

type processInfo struct {
	Version       string `cbor:"version"`
	RootDirectory string `cbor:"rootDirectory"`
}

func describeProcess() processInfo {
	info, err := callProcess[processInfo]("process.info", nil)
	logFailure("Describing the library", err)
	return info
}

// Version returns the release of the library, such as "0.7.0".
func Version() string {
	return describeProcess().Version
}

// DefaultRootDirectory returns the folder that contains default and relative persistence directories.
func DefaultRootDirectory() string {
	return describeProcess().RootDirectory
}

// DeleteStore deletes a closed database with its attachments and logins. It needs no key, and does nothing if there is
// no database. It fails with [ErrSyncUndelivered] if it finds work that the server lacks.
func DeleteStore(config *DittoConfig) error {
	arguments := config.location()
	arguments["encryptionKey"] = config.orDefault().EncryptionKey
	return doInProcess("database.delete", arguments)
}

// DiscardStore is like [DeleteStore], but also deletes a database with undelivered work, which is then lost.
func DiscardStore(config *DittoConfig) error {
	arguments := config.location()
	arguments["discardsUndelivered"] = true
	return doInProcess("database.delete", arguments)
}

// ChangeEncryptionKey encrypts a closed database with a key of 32 bytes. The configuration has the present key, if any.
func ChangeEncryptionKey(config *DittoConfig, newKey []byte) error {
	arguments := config.location()
	arguments["encryptionKey"] = config.orDefault().EncryptionKey
	arguments["newKey"] = newKey
	return doInProcess("database.changeKey", arguments)
}
