#!/bin/sh
# In place of the program with the same name. If the arguments match the pattern in /hold, the program never runs.
if [ -e /hold ] && echo "$*" | grep -qf /hold; then
	rm /hold
	: >/run/held
	exec sleep infinity
fi
exec "/usr/bin/${0##*/}" "$@"
