package tests

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"os/signal"
	"runtime"
	"runtime/pprof"
	"strconv"
	"syscall"
	"testing"
	"time"

	"ibid/ditto"
)

func openWithCar(t *testing.T) *ditto.Ditto {
	db := open(t)
	must(insert(db.Store(), car("a")))
	return db
}

func TestTheAppRecoversFromANilPointer(t *testing.T) {
	store := openWithCar(t).Store()
	defer func() {
		var failure runtime.Error
		err, _ := recover().(error)
		wantEqual(t, errors.As(err, &failure), true)
		wantCars(t, store, "a")
	}()
	// The thread of a transaction has run the library's code.
	must(ditto.TransactionWithResult(store, nil, func(tx *ditto.Transaction) (ditto.Document, error) {
		return must(insert(tx, car("b"))).Item(0).Value(), nil
	}))
}

// signalEachThread also reaches the threads of the library.
func signalEachThread(number syscall.Signal) {
	for _, thread := range must(os.ReadDir("/proc/self/task")) {
		if err := syscall.Tgkill(os.Getpid(), must(strconv.Atoi(thread.Name())), number); err != syscall.ESRCH {
			check(err)
		}
	}
}

func TestSignalsReachTheApp(t *testing.T) {
	store := openWithCar(t).Store()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	signalEachThread(syscall.SIGPIPE) // as after a write to a lost peer; it must not end the app
	wantCars(t, store, "a")
	for _, number := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE} {
		caught := make(chan os.Signal, 1)
		signal.Notify(caught, number)
		check(syscall.Tgkill(os.Getpid(), syscall.Gettid(), number))
		wantEqual[os.Signal](t, receive(t, caught), number)
		signal.Stop(caught)
	}
	// The channel stays registered: a thread may take its signal after this test, and Go would then end the process.
	caught := make(chan os.Signal, 1000)
	signal.Notify(caught, syscall.SIGUSR1)
	signalEachThread(syscall.SIGUSR1)
	receive(t, caught)
	wantCars(t, store, "a")
}

func TestTheProfilerSamplesCallsOfTheLibrary(t *testing.T) {
	store := openWithCar(t).Store()
	await(t, "a profile has a call", func() bool {
		var profile bytes.Buffer
		check(pprof.StartCPUProfile(&profile))
		for start := time.Now(); time.Since(start) < 300*time.Millisecond; {
			wantCars(t, store, "a")
		}
		pprof.StopCPUProfile()
		return bytes.Contains(must(io.ReadAll(must(gzip.NewReader(&profile)))), []byte("ibid_call"))
	})
}
