// Package ditto is the Go SDK of Ibid, an offline-first document database with sync. It has the API of Ditto's Go SDK.
//
// [Open] opens a database. Its [Store] runs statements and observers on the local documents, and its [Sync] exchanges
// them with servers and other devices.
//
// # Values
//
// An argument is stored as encoding/json would write it: by the tag json with all its options, and through
// json.Marshaler and encoding.TextMarshaler. Unlike in JSON, bytes stay bytes, and an integer stays distinct from a
// float. A time.Time becomes ISO 8601 text in UTC, with milliseconds. A value that would change in any other way fails
// with [ErrQueryArgumentsInvalid] and its path. The tag cbor and cbor.Marshaler take precedence over those of JSON.
//
// A decoded value is nil, a bool, an int64, a float64, a string, a []byte, a []any or a map[string]any.
//
// # The library
//
// The package needs cgo, and loads the library at its first use. It looks beside the executable, then in the folder of
// its own sources unless it was built with -trimpath, and then asks the system's loader.
//
// # Errors
//
// The library's errors are of the type [*DittoError], and errors.Is compares them with an [ErrorCode]. A call that its
// context has ended returns the context's error. After [Ditto.Close], calls fail with [ErrStoreClosed], and getters
// without an error return the zero value.
//
// # Goroutines
//
// Any goroutine may call any method. Each observer has a goroutine of its own, on which its handler gets one call at a
// time. A handler may block, and may call anything, also Cancel and [Ditto.Close]. Neither of the two waits for a
// handler that is running. The panic of a handler is logged with its stack, and the observer continues.
package ditto
