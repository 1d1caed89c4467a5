// Package reach finds dead ends in the graph of a model.
package reach

import "slices"

// FirstDeadEnd returns the first of n states that can't reach a goal, -1 for none. sources returns the states that reach
// a state in one move.
func FirstDeadEnd(n int, isGoal func(state int32) bool, sources func(state int32) []int32) int32 {
	reaches := make([]bool, n)
	var queue []int32
	for i := range reaches {
		reaches[i] = isGoal(int32(i))
		if reaches[i] {
			queue = append(queue, int32(i))
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, source := range sources(queue[0]) {
			if !reaches[source] {
				reaches[source] = true
				queue = append(queue, source)
			}
		}
	}
	return int32(slices.Index(reaches, false))
}
