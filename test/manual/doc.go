// Package manual checks the shape of the documentation: its menus, its limits of length, and the links that lead into it.
package manual
