package ditto

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"
)

// openExample opens a database in a temporary folder.
func openExample() (db *Ditto, remove func()) {
	folder, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Fatal(err)
	}
	db, err = Open(DefaultDittoConfig().WithDatabaseID("shop").WithPersistenceDirectory(folder))
	if err != nil {
		log.Fatal(err)
	}
	return db, func() {
		if err := errors.Join(db.Close(), os.RemoveAll(folder)); err != nil {
			log.Fatal(err)
		}
	}
}

func Example() {
	db, remove := openExample()
	defer remove()

	type Car struct {
		ID    string `json:"_id"`
		Doors int    `json:"doors"`
	}
	_, err := db.Store().Execute("INSERT INTO cars DOCUMENTS (:car)", QueryArguments{"car": Car{"a", 4}})
	if err != nil {
		log.Fatal(err)
	}
	result, err := db.Store().Execute("SELECT * FROM cars WHERE doors > :n", QueryArguments{"n": 2})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(UnmarshalItems[Car](result))
	// Output: [{a 4}] <nil>
}

func ExampleStore_Observe() {
	db, remove := openExample()
	defer remove()

	for result, err := range db.Store().Observe(context.Background(), "SELECT * FROM cars") {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println("cars:", result.ItemCount())
		if result.ItemCount() > 0 {
			break
		}
		if _, err := db.Store().Execute("INSERT INTO cars DOCUMENTS ({'doors': 4})"); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// cars: 0
	// cars: 1
}

func ExampleTransactionWithResult() {
	db, remove := openExample()
	defer remove()

	count, err := TransactionWithResult(db.Store(), nil, func(tx *Transaction) (int, error) {
		if _, err := tx.Execute("INSERT INTO cars DOCUMENTS ({'doors': 2}), ({'doors': 4})"); err != nil {
			return 0, err
		}
		result, err := tx.Execute("SELECT * FROM cars")
		if err != nil {
			return 0, err
		}
		return result.ItemCount(), nil
	})
	fmt.Println(count, err)
	// Output: 2 <nil>
}

func ExampleDittoError() {
	db, remove := openExample()
	defer remove()

	_, err := db.Store().Execute("SELEKT")
	if failure, ok := errors.AsType[*DittoError](err); ok {
		fmt.Println(failure.Code, errors.Is(err, ErrQueryInvalid))
	}
	// Output: query/invalid true
}

func ExampleAuthenticator_SetExpirationHandler() {
	server := &DittoConfigConnectServer{URL: "http://127.0.0.1:8080"}
	db, err := Open(DefaultDittoConfig().WithDatabaseID("shop").WithConnect(server))
	if err != nil {
		log.Fatal(err)
	}
	defer db.Close()

	err = db.Auth().SetExpirationHandler(func(db *Ditto, _ time.Duration) {
		if _, err := db.Auth().Login("PASTE_TOKEN", DevelopmentAuthenticationProvider()); err != nil {
			log.Print(err)
		}
	})
	if err := errors.Join(err, db.Sync().Start()); err != nil {
		log.Print(err)
	}
}
