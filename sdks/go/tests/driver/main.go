// The driver runs the commands of the shared scenarios through the SDK. sdks/scenarios/README.md has its protocol.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"sync"

	"ibid/ditto"
)

type object = map[string]any

// A command has the fields of all operations. encoding/json matches their names without regard to case.
type command struct {
	ID, DB, Target int
	Op             string

	Directory, DatabaseID, URL, CAFile, PrivateKey, EncryptionKey string

	Query, Statement, End           string
	Args                            object
	InTransaction, ReadOnly, Manual bool
	Cancellable, BlocksUI           bool
	Steps                           []command
	Priority                        ditto.SyncSubscriptionPriority

	LAN, Active bool
	Listen      *int
	Connect     []string
	Commit      uint64

	Token, Provider string
	User, Secret    string
	Tokens          []string

	Path, Field, Name string
	Metadata          map[string]string

	Times   int
	Command *command
}

var (
	// created has the object of each command, and signals the function that the operation signal calls for it.
	created, signals sync.Map
	// transactions has what the function of each transaction has received.
	transactions sync.Map
	output       sync.Mutex
	errApp       = errors.New("the callback has failed")
)

func main() {
	for input := json.NewDecoder(os.Stdin); ; {
		var next command
		if err := input.Decode(&next); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			log.Fatal(err)
		}
		go next.answer(nil)
	}
	for _, value := range created.Range {
		if db, ok := value.(*ditto.Ditto); ok {
			if err := db.Close(); err != nil {
				log.Fatal(err)
			}
		}
	}
}

func lookUp[T any](table *sync.Map, id int) T {
	value, _ := table.Load(id)
	return value.(T)
}

func (c command) write(kind string, value any) {
	output.Lock()
	defer output.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(object{"id": c.ID, kind: value}); err != nil {
		log.Fatal(err)
	}
}

func (c command) answer(transaction *ditto.Transaction) {
	defer func() {
		if value := recover(); value != nil {
			c.write("error", object{"code": "driver", "message": fmt.Sprint(value)})
		}
	}()
	if value, err := c.run(transaction); err != nil {
		failure := &ditto.DittoError{Message: err.Error()}
		errors.As(err, &failure)
		c.write("error", object{"code": codeOf(err), "message": failure.Message})
	} else {
		c.write("ok", value)
	}
}

func codeOf(err error) any {
	var failure *ditto.DittoError
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errApp):
		return "app"
	case errors.Is(err, context.Canceled):
		return "cancelled"
	case errors.As(err, &failure):
		return failure.Code
	}
	return "driver"
}

// keep stores what the command has created.
func (c command) keep(value any, err error) (any, error) {
	if err == nil {
		created.Store(c.ID, value)
	}
	return nil, err
}
