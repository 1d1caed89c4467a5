// Package spelling compares a name with the names that may be meant.
package spelling

// Distance returns the number of typing mistakes that turn a into b. A mistake inserts, removes or replaces a byte, or
// swaps two neighbours.
func Distance(a, b string) int {
	// The rows contain the distances of three consecutive prefixes of a to each prefix of b.
	beforePrevious, previous, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		beforePrevious, previous, row = previous, row, beforePrevious
		row[0] = i + 1
		for j := range len(b) {
			replaced := previous[j]
			if a[i] != b[j] {
				replaced++
			}
			row[j+1] = min(replaced, row[j]+1, previous[j+1]+1)
			if i > 0 && j > 0 && endsSwapped(a[:i+1], b[:j+1]) {
				row[j+1] = min(row[j+1], beforePrevious[j-1]+1)
			}
		}
	}
	return row[len(b)]
}

// endsSwapped reports whether the last two bytes of a are those of b in the other order.
func endsSwapped(a, b string) bool {
	return a[len(a)-1] == b[len(b)-2] && a[len(a)-2] == b[len(b)-1]
}
