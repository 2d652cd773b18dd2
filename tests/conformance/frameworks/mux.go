// mux PORT TEMPLATE...: the router of net/http. Each handler names itself and the headers that it reads.
package main

import (
	"log"
	"net/http"
	"os"
	"strings"
)

func main() {
	for _, template := range os.Args[2:] {
		http.HandleFunc("GET "+strings.Replace(template, "*", "{rest...}", 1), func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("X-Handler", template)
			w.Header().Set("X-Role", r.Header.Get("X-Role"))
			w.Header().Set("X-Tenant", r.Header.Get("X-Tenant"))
		})
	}
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Args[1], nil))
}
