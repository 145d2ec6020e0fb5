// Issues numbered tickets, and logs each one to a file. With -sync, the line is on disk before the reply.
package main

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

func main() {
	durable := flag.Bool("sync", false, "sync the log before each reply")
	flag.Parse()

	file, err := os.OpenFile("tickets.log", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	check(err)
	// A new file is durable only once its folder has been synced.
	folder, err := os.Open(".")
	check(err)
	check(folder.Sync())
	issued, err := io.ReadAll(file)
	check(err)
	last := bytes.Count(issued, []byte("\n"))

	var mutex sync.Mutex
	http.HandleFunc("POST /tickets", func(w http.ResponseWriter, _ *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		last++
		_, err := fmt.Fprintln(file, last)
		check(err)
		if *durable {
			check(file.Sync())
		}
		fmt.Fprint(w, last)
	})
	log.Printf("continuing after ticket %d", last)
	check(http.ListenAndServe(":8000", nil))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
