// Package manual checks the shape of the documentation: its menus, its terms, and the links that lead into it.
// It also reports the lengths of pages.
package manual
