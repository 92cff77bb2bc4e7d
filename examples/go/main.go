// Tasks is a to-do list that several terminals share. Each terminal stores the whole list, works offline too, and shows
// the others' changes as soon as they arrive. A removed task is only marked, so it stays removed if another user ticks
// it off at the same time.
package main

import (
	"bufio"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"example.com/ibid/ditto"
)

const help = "add TEXT · done N · undo N · remove N · list · quit"

var (
	data    = flag.String("data", "./tasks", "the `folder` of the database")
	keyFile = flag.String("shared-key", "", "the `file` of a key, with which terminals find each other")
	listen  = flag.Int("listen", 0, "a `port` for other terminals on this machine")
	connect = flag.Int("connect", 0, "the `port` of another terminal on this machine")
	server  = flag.String("server", "", "the `URL` of a server")
	token   = flag.String("token", "PASTE_TOKEN", "the server's development `token`")
)

type task struct {
	ID        string `json:"_id"`
	Title     string `json:"title"`
	Done      bool   `json:"done"`
	Deleted   bool   `json:"deleted"`
	CreatedAt int64  `json:"createdAt"`
}

type list struct {
	store *ditto.Store

	mu    sync.Mutex
	shown []task // the tasks as they are numbered on the screen
}

func main() {
	flag.Parse()
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	db, err := open()
	if err != nil {
		return err
	}
	defer db.Close()
	if err := startSync(db); err != nil {
		return err
	}
	fmt.Println(help)
	tasks := &list{store: db.Store()}
	query := "SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id"
	if _, err := db.Store().RegisterObserver(query, nil, tasks.show); err != nil {
		return err
	}
	input := bufio.NewScanner(os.Stdin)
	for input.Scan() && strings.TrimSpace(input.Text()) != "quit" {
		if err := tasks.execute(input.Text()); err != nil {
			fmt.Println(err)
		}
	}
	return input.Err()
}

func open() (*ditto.Ditto, error) {
	config := ditto.DefaultDittoConfig().WithDatabaseID("tasks").WithPersistenceDirectory(*data)
	if *server != "" {
		config.WithConnect(&ditto.DittoConfigConnectServer{URL: *server})
	} else if *keyFile != "" {
		key, err := os.ReadFile(*keyFile)
		if err != nil {
			return nil, err
		}
		config.WithConnect(&ditto.DittoConfigConnectSmallPeersOnly{PrivateKey: key})
	}
	return ditto.Open(config)
}

func startSync(db *ditto.Ditto) error {
	if auth := db.Auth(); auth != nil {
		err := auth.SetExpirationHandler(func(*ditto.Ditto, time.Duration) {
			if _, err := auth.Login(*token, ditto.DevelopmentAuthenticationProvider()); err != nil {
				log.Print(err)
			}
		})
		if err != nil {
			return err
		}
	}
	err := db.UpdateTransportConfig(func(config *ditto.TransportConfig) {
		if *listen != 0 {
			config.Listen.TCP = ditto.TCPListenConfig{Enabled: true, InterfaceIP: "127.0.0.1", Port: *listen}
		}
		if *connect != 0 {
			config.Connect.TCPServers = []string{fmt.Sprint("127.0.0.1:", *connect)}
		}
	})
	if err != nil {
		return err
	}
	if _, err := db.Sync().RegisterSubscription("SELECT * FROM tasks"); err != nil {
		return err
	}
	return db.Sync().Start()
}

// show prints the list after a local or a remote change.
func (l *list) show(result *ditto.QueryResult) {
	tasks, err := ditto.UnmarshalItems[task](result)
	if err != nil {
		log.Print(err)
		return
	}
	l.mu.Lock()
	l.shown = tasks
	l.mu.Unlock()
	l.print()
}

func (l *list) print() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.shown) == 0 {
		fmt.Println("(nothing to do)")
	}
	for index, task := range l.shown {
		mark := " "
		if task.Done {
			mark = "x"
		}
		fmt.Printf("%d [%s] %s\n", index+1, mark, task.Title)
	}
}

func (l *list) execute(line string) error {
	word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
	rest = strings.TrimSpace(rest)
	switch word {
	case "":
		return nil
	case "add":
		return l.add(rest)
	case "done":
		return l.change(rest, "done", true)
	case "undo":
		return l.change(rest, "done", false)
	case "remove":
		return l.change(rest, "deleted", true)
	case "list":
		l.print()
		return nil
	}
	return errors.New(help)
}

func (l *list) add(title string) error {
	if title == "" {
		return errors.New("add needs a text")
	}
	added := task{ID: rand.Text(), Title: title, CreatedAt: time.Now().UnixMilli()}
	_, err := l.store.Execute("INSERT INTO tasks DOCUMENTS (:task)", ditto.QueryArguments{"task": added})
	return err
}

func (l *list) change(number, field string, value bool) error {
	l.mu.Lock()
	shown := l.shown
	l.mu.Unlock()
	position, err := strconv.Atoi(number)
	if err != nil || position < 1 || position > len(shown) {
		return fmt.Errorf("there is no task %s", number)
	}
	args := ditto.QueryArguments{"value": value, "id": shown[position-1].ID}
	_, err = l.store.Execute("UPDATE tasks SET "+field+" = :value WHERE _id = :id", args)
	return err
}
