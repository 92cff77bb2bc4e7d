package ditto

import (
	"os"
	"path/filepath"
	"runtime"
	"sync"
)

// This package imports no other package of its module, and so builds under any module path that a go.mod gives it.

// libraryFile is the name of the library on this system, and loaderVariable lists the folders that its loader searches.
var libraryFile, loaderVariable = func() (string, string) {
	switch runtime.GOOS {
	case "windows":
		return "ibid.dll", "PATH"
	case "darwin":
		return "libibid.dylib", "DYLD_LIBRARY_PATH"
	default:
		return "libibid.so", "LD_LIBRARY_PATH"
	}
}()

// A status is the kind of a message. It has the numbers of ibid.h.
type status int32

const (
	statusReply status = iota
	statusError
	statusEvent
	statusPending
	statusClosed
)

// A nativeMessage is an answer of the library. Its body belongs to Go.
type nativeMessage struct {
	status status
	body   []byte
}

// library is loaded at run time, so that the module builds without any file of it.
var library cLibrary

var loading struct {
	sync.Mutex
	path string // empty until the library is loaded
}

// loadLibrary looks beside the executable, then beside the sources of this package, and then asks the system's loader.
func loadLibrary() error {
	loading.Lock()
	defer loading.Unlock()
	if loading.path != "" {
		return nil
	}
	path := libraryFile
	for _, candidate := range []string{besideExecutable(), besideSources()} {
		if _, err := os.Stat(candidate); err == nil {
			path = candidate
			break
		}
	}
	if err := library.load(path); err != nil {
		return newError(ErrSDKUnsupported,
			"Loading Ibid has failed. Copy %s for %s/%s beside the executable, or name its folder in %s. "+
				"A clone has no library: run ./ibid package --sdk go there, and use the module that it writes. %v",
			libraryFile, runtime.GOOS, runtime.GOARCH, loaderVariable, err)
	}
	loading.path = path
	return nil
}

// besideExecutable returns "" if the system does not know the executable.
func besideExecutable() string {
	executable, err := os.Executable()
	if err != nil {
		return ""
	}
	return filepath.Join(filepath.Dir(executable), libraryFile)
}

// besideSources serves "go run" and "go test". It returns "" in a build with -trimpath, which has no path of the build.
func besideSources() string {
	_, source, _, _ := runtime.Caller(0)
	if !filepath.IsAbs(source) {
		return ""
	}
	return filepath.Join(filepath.Dir(source), libraryFile)
}

// logIfUnshipped makes a forgotten copy of the library show on the machine of the build. The library must be loaded.
var logIfUnshipped = sync.OnceFunc(func() {
	if loading.path == besideSources() {
		LogInfoF("This program uses %s of its build. To ship it, copy that file beside the executable", loading.path)
	}
})

type semaphore chan struct{}

func (s semaphore) acquire() { s <- struct{}{} }
func (s semaphore) release() { <-s }

// A goroutine occupies a thread while it is in C, so two semaphores bound the goroutines there. Calls that may wait for
// a transaction have one of their own, and so never keep out the call that ends the transaction.
var (
	shortCalls   = make(semaphore, 32)
	waitingCalls = make(semaphore, 16)
)

// A queue is one client of the library. It passes bytes, and knows nothing of their meaning.
type queue uint64

// openQueue opens a queue. The first one starts the runtime.
func openQueue() (queue, error) {
	if err := loadLibrary(); err != nil {
		return 0, err
	}
	shortCalls.acquire()
	defer shortCalls.release()
	q, message := library.openQueue()
	return q, startError(message)
}

// close ends the calls of the queue, after which its next message has statusClosed.
func (q queue) close() {
	shortCalls.acquire()
	defer shortCalls.release()
	library.closeQueue(q)
}

// call runs a request that never waits for the app.
func (q queue) call(method string, request []byte) nativeMessage {
	shortCalls.acquire()
	defer shortCalls.release()
	return library.call(q, method, request)
}

// tryCall runs a request that may wait for long. It returns false, and does nothing, if too many threads already wait.
func (q queue) tryCall(method string, request []byte) (nativeMessage, bool) {
	select {
	case waitingCalls <- struct{}{}:
		defer waitingCalls.release()
		return library.call(q, method, request), true
	default:
		return nativeMessage{}, false
	}
}

// send starts a request. With statusPending, next returns the answer later.
func (q queue) send(id uint64, method string, request []byte) nativeMessage {
	shortCalls.acquire()
	defer shortCalls.release()
	return library.send(q, id, method, request)
}

// watch starts a watch. With statusPending, the library has accepted it, and next returns its events.
func (q queue) watch(id uint64, method string, request []byte) nativeMessage {
	shortCalls.acquire()
	defer shortCalls.release()
	return library.watch(q, id, method, request)
}

// cancel ends a watch or a request. A message for it may still follow.
func (q queue) cancel(id uint64) {
	shortCalls.acquire()
	defer shortCalls.release()
	library.cancel(q, id)
}

// next waits for the next message, and returns it with the id of its call. Only one goroutine may read a queue.
func (q queue) next() (uint64, nativeMessage) {
	return library.next(q)
}
