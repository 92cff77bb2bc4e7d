import { javaString as literal } from '../literals.js';

/** @type {import('../snippets.js').Sdk} */
export const go = {
  id: 'go',
  label: 'Go',
  needs: 'Go 1.27 or newer and a C compiler on Linux x64',
  install: (version) => `tar -xzf ~/ibid-release/ibid-go-${version}-linux-x64.tar.gz
go mod init hello
go mod edit -replace example.com/ibid=./ibid-go`,
  file: 'main.go',
  literal,
  program: ({ url, database, provider, needsToken }) => `package main

import (
	"fmt"
	"log"${needsToken ? '\n\t"os"' : ''}
	"time"

	"example.com/ibid/ditto"
)

func main() {
	token := ${needsToken ? 'os.Getenv("TOKEN")' : '"any token"'}
	server := &ditto.DittoConfigConnectServer{URL: ${literal(url)}}
	db, err := ditto.Open(ditto.DefaultDittoConfig().WithDatabaseID(${literal(database)}).WithConnect(server))
	check(err)
	defer db.Close()

	// Called whenever the app needs a login.
	check(db.Auth().SetExpirationHandler(func(db *ditto.Ditto, _ time.Duration) {
		if _, err := db.Auth().Login(token, ${provider === null ? 'ditto.DevelopmentAuthenticationProvider()' : literal(provider)}); err != nil {
			log.Println(err)
		}
	}))
	_, err = db.Sync().RegisterSubscription("SELECT * FROM notes")
	check(err)
	check(db.Sync().Start())

	// Called whenever the notes change, here or on another peer.
	_, err = db.Store().RegisterObserver("SELECT * FROM notes", nil, func(result *ditto.QueryResult) {
		for _, item := range result.Items() {
			fmt.Println(item.JSONString())
		}
	})
	check(err)
	note := map[string]any{"text": "Hello from Go"}
	_, err = db.Store().Execute("INSERT INTO notes DOCUMENTS (:note)", ditto.QueryArguments{"note": note})
	check(err)
	fmt.Scanln() // Enter ends the program.
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}`,
  run: 'go mod tidy && go run .',
  caOption: 'ServerCAFile',
};
