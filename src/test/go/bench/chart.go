package main

import (
	"fmt"
	"math"
	"strings"
)

// The layout of the chart, in pixels.
const (
	chartWidth = 820
	axisLeft   = 250
	decade     = 125 // from 1 ms to 10 s
	firstRow   = 64
	rowHeight  = 42
	barHeight  = 14
)

var systemColors = map[string]string{"Sampo": "#1769aa", "etcd": "#d98a2b"}

func xOf(millis float64) float64 { return axisLeft + decade*math.Log10(max(1, millis)) }

// drawChart returns an SVG image with a bar for each heavy client and system: the highest p99 of the modest client's
// puts, reads and keep-alives.
func drawChart(systems []system, heavies []heavyClient, results [][]neighbourResult) string {
	var svg strings.Builder
	draw := func(format string, arguments ...any) { fmt.Fprintf(&svg, format+"\n", arguments...) }
	bottom := firstRow + rowHeight*len(heavies)
	draw(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" font-family="sans-serif" font-size="13" fill="#222">`,
		chartWidth, bottom+30)
	draw(`<rect width="100%%" height="100%%" fill="#fff"/>`)
	draw(`<text x="12" y="24" font-size="15" font-weight="bold">A modest client beside a heavy one</text>`)
	draw(`<text x="12" y="44">p99 of its slowest kind of request (put, read, keep-alive); logarithmic</text>`)
	for i, s := range systems {
		draw(`<rect x="%d" y="33" width="12" height="12" fill="%s"/>`, 650+80*i, systemColors[s.name])
		draw(`<text x="%d" y="44">%s</text>`, 667+80*i, s.name)
	}
	for i, label := range []string{"1 ms", "10 ms", "100 ms", "1 s", "10 s"} {
		x := axisLeft + decade*i
		draw(`<path d="M%d %dV%d" stroke="#ddd"/>`, x, firstRow-6, bottom)
		draw(`<text x="%d" y="%d" text-anchor="middle">%s</text>`, x, bottom+18, label)
	}
	for row, heavy := range heavies {
		top := firstRow + rowHeight*row
		draw(`<text x="%d" y="%d" text-anchor="end">%s</text>`, axisLeft-10, top+barHeight+5, heavy.label)
		for i, s := range systems {
			modest, y := results[row][i].modest, top+(barHeight+1)*i
			worst := max(p99(modest[0].millis), p99(modest[1].millis), p99(modest[2].millis))
			label := rounded(worst) + " ms"
			if worst >= requestTimeout.Seconds()*1000 {
				label = "timeouts"
			}
			draw(`<rect x="%d" y="%d" width="%.0f" height="%d" fill="%s"/>`, axisLeft, y, xOf(worst)-axisLeft, barHeight, systemColors[s.name])
			draw(`<text x="%.0f" y="%d" font-size="12">%s</text>`, xOf(worst)+5, y+barHeight-3, label)
		}
	}
	draw(`</svg>`)
	return svg.String()
}
