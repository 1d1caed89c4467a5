#!/bin/sh
# In place of cat. A change that must fail has a short limit for health, and so has each wait while a disk is full.
if [ "$*" = health-timeout ]; then
	[ ! -e short-timeout ] || [ ! -e phase.check ] || set -- short-timeout
	[ ! -e /run/full ] || set -- /run/full
fi
exec /usr/bin/cat "$@"
