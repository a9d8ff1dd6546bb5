package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// printTable prints a Markdown table. Rows that take long to measure can follow with printRow.
func printTable(header []string, rows [][]string) {
	fmt.Println()
	for _, row := range slices.Concat([][]string{header, slices.Repeat([]string{"---"}, len(header))}, rows) {
		printRow(row...)
	}
}

func printRow(cells ...string) { fmt.Println("| " + strings.Join(cells, " | ") + " |") }

// thousands formats a whole number with commas.
func thousands(number float64) string {
	text := fmt.Sprintf("%.0f", number)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}

// rounded formats a figure with a decimal if it is small.
func rounded(number float64) string {
	if number < 9.95 {
		return fmt.Sprintf("%.1f", number)
	}
	return thousands(number)
}

// decimals formats a figure with a fixed number of decimals.
func decimals(number float64, count int) string { return strconv.FormatFloat(number, 'f', count, 64) }

// exact formats a median with the digits that it has, and without the noise of binary fractions.
func exact(number float64) string { return fmt.Sprintf("%.10g", number) }

func pairOf(figures []float64) string { return strings.Join(mapped(figures, rounded), " : ") }

// ratioOf divides the first figure by the second one, if there is one above zero.
func ratioOf(figures []float64) string {
	if len(figures) < 2 || figures[1] <= 0 {
		return "-"
	}
	return decimals(figures[0]/figures[1], 2)
}

func sumOf(figures []float64) (sum float64) {
	for _, each := range figures {
		sum += each
	}
	return sum
}

func mean(figures []float64) float64 { return sumOf(figures) / float64(len(figures)) }

// median returns one of the samples: of an even number, the upper one of the two in the middle.
func median(samples []float64) float64 { return slices.Sorted(slices.Values(samples))[len(samples)/2] }

// medianOfRounds averages the two figures in the middle of an even number. With two rounds, median would be the maximum.
func medianOfRounds(figures []float64) float64 {
	sorted := slices.Sorted(slices.Values(figures))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
