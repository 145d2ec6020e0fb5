// Counts page hits, and logs the total once a second. Without -fixed, the logger reads the total without its lock.
package main

import (
	"flag"
	"fmt"
	"log"
	"net/http"
	"sync"
	"time"
)

var (
	mutex sync.Mutex
	hits  int
)

func main() {
	fixed := flag.Bool("fixed", false, "take the lock before reading the total")
	flag.Parse()

	go func() {
		for range time.Tick(time.Second) {
			log.Printf("%d hits", total(*fixed))
		}
	}()
	http.HandleFunc("POST /hits", countHit)
	log.Fatal(http.ListenAndServe(":8000", nil))
}

func countHit(w http.ResponseWriter, _ *http.Request) {
	mutex.Lock()
	defer mutex.Unlock()
	hits++
	fmt.Fprint(w, hits)
}

func total(locked bool) int {
	if locked {
		mutex.Lock()
		defer mutex.Unlock()
	}
	return hits
}
