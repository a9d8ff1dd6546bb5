// Command links runs a device of package links for ops/torture, until its standard input ends.
//
//	links DEVICE
//
// Each line of the input sets a link: FROM TO DELAY-IN-MICROSECONDS BITS-PER-SECOND LOSS-IN-PERCENT. The command prints a
// line when the device exists, and after each link.
package main

import (
	"fmt"
	"io"
	"log"
	"net/netip"
	"os"
	"time"

	"sampo/test/links"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: links DEVICE")
	}
	device, err := links.Open(os.Args[1])
	for err == nil {
		fmt.Println("ready")
		var from, to string
		var micros, bits, percent int
		if _, err = fmt.Scanln(&from, &to, &micros, &bits, &percent); err == nil {
			device.Set(netip.MustParseAddr(from), netip.MustParseAddr(to),
				links.Link{Delay: time.Duration(micros) * time.Microsecond, BitsPerSecond: bits, Loss: float64(percent) / 100})
		}
	}
	if err != io.EOF {
		log.Fatal(err)
	}
}
